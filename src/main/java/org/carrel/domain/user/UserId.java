package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// The name a user signs in with. Lower case, so that two spellings can't be two users.
/// @param value 1 to 64 of `a-z 0-9 _ . @ -`, first a letter or `_`; not what another `Owner` is called
public record UserId(String value) implements Owner {
    static final Pattern SHAPE = Pattern.compile("[a-z_][a-z0-9_.@-]{0,63}");

    public UserId {
        Require.matching(SHAPE, value, "a user name");
        require(Owner.withoutAccount(value).isEmpty(), value + " is a reserved name and cannot be used to sign in");
    }

    public static boolean isWellFormed(String name) {
        return SHAPE.matcher(name).matches() && Owner.withoutAccount(name).isEmpty();
    }

    /// Who is meant by a name that another system gives to its users, such as a UUID, which may begin with a digit:
    /// that one gets a `_` in front. One name is never two users, nor two names one.
    /// @return empty when no user can have it
    public static Optional<UserId> ofClient(String name) {
        boolean isNumber = !name.isEmpty() && isDigit(name.charAt(0));
        String own = isNumber ? "_" + name : name;
        boolean isTaken = !isNumber && name.length() > 1 && name.charAt(0) == '_' && isDigit(name.charAt(1));
        return isTaken || !isWellFormed(own) ? Optional.empty() : Optional.of(new UserId(own));
    }

    /// The user whom a person means by this name. A student number is accepted with or without its underscore.
    public static Optional<UserId> ofTyped(String name) {
        return isWellFormed(name) ? Optional.of(new UserId(name)) : ofClient(name);
    }

    /// the name that `ofClient` was given
    public String forClients() {
        return value.length() > 1 && value.charAt(0) == '_' && isDigit(value.charAt(1)) ? value.substring(1) : value;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    @Override
    public String toString() {
        return value;
    }
}
