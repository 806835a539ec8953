package org.carrel.domain.user;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// Identifies one user account forever. A user name can pass to somebody else, but an account ID is never reused.
/// @param value the account's original user name, a `~` and up to 32 letters or digits; safe to use as a file name
public record AccountId(String value) implements Comparable<AccountId> {
    private static final Pattern SHAPE = Pattern.compile("(" + UserId.SHAPE + ")~(?:([0-9]{1,9})|[a-z0-9]{10,32})");

    public AccountId {
        Require.matching(SHAPE, value, "an account ID");
    }

    /// Returns an ID such as `ada~0`, which every node can compute by itself. Such IDs identify users from a users
    /// file and users from earlier Carrel versions.
    /// @param generation how many accounts had this name before
    public static AccountId derived(UserId name, int generation) {
        return new AccountId(name + "~" + generation);
    }

    /// The name under which the account was created.
    public UserId originalName() {
        return new UserId(value.substring(0, value.indexOf('~')));
    }

    /// Returns the owner if this ID labels the storage of an app, a course or a folder. Such an ID has no user name.
    public Optional<Owner> storageOwner() {
        return Owner.parseReserved(value.substring(0, value.indexOf('~'))).filter(Owner::hasPersistentHome);
    }

    /// Returns the generation of an ID that [#derived] created, such as 0 for `ada~0`. Returns empty for any other
    /// ID.
    public Optional<Integer> derivedGeneration() {
        Matcher parts = SHAPE.matcher(value);
        return parts.matches() ? Optional.ofNullable(parts.group(2)).map(Integer::valueOf) : Optional.empty();
    }

    @Override
    public int compareTo(AccountId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
