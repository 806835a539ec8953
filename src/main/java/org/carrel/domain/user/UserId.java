package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.domain.Require;

/// The name with which a user signs in. Names are lower case, so that two users cannot differ only in capitalization.
/// @param value 1 to 64 characters from `a-z 0-9 _ . @ -`, starting with a letter or `_`; must not be reserved for
///     another kind of `Owner`
public record UserId(String value) implements Owner {
    static final Pattern SHAPE = Pattern.compile("[a-z_][a-z0-9_.@-]{0,63}");

    public UserId {
        Require.matching(SHAPE, value, "a user name");
        require(Owner.parseReserved(value).isEmpty(), value + " is a reserved name and cannot be used to sign in");
    }

    public static boolean isWellFormed(String name) {
        return SHAPE.matcher(name).matches() && Owner.parseReserved(name).isEmpty();
    }

    /// Converts a user name from another system, such as a UUID. A name that starts with a digit is prefixed with
    /// `_`. The mapping is one-to-one.
    /// @return empty if the name cannot be converted to a valid user name
    public static Optional<UserId> fromExternalName(String name) {
        boolean isNumber = !name.isEmpty() && isDigit(name.charAt(0));
        String own = isNumber ? "_" + name : name;
        boolean isTaken = !isNumber && name.length() > 1 && name.charAt(0) == '_' && isDigit(name.charAt(1));
        return isTaken || !isWellFormed(own) ? Optional.empty() : Optional.of(new UserId(own));
    }

    /// Parses a user name that a person typed. For a student number, both `12345` and the stored form `_12345` are
    /// accepted.
    public static Optional<UserId> ofTyped(String name) {
        return isWellFormed(name) ? Optional.of(new UserId(name)) : fromExternalName(name);
    }

    /// Returns the name that other systems use for this user. This is the inverse of `fromExternalName`.
    public String externalName() {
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
