package org.carrel.domain.user;

import static org.carrel.domain.Require.require;

import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A person's details from a class list. An unknown value is `""`. The component names are stored on disk and must not
/// change.
/// @param name the real name, such as `Ada Müller`
/// @param number the student number
public record UserProfile(String name, String email, String number) {
    public static final int MAX_LENGTH = 254;
    public static final UserProfile NONE = new UserProfile("", "", "");

    public UserProfile {
        require(fits(name) && fits(email) && fits(number), "a value in a user's profile is too long");
    }

    public static boolean fits(String value) {
        return value.length() <= MAX_LENGTH;
    }

    /// Returns a copy in which missing values are taken from `other`.
    public UserProfile or(UserProfile other) {
        return new UserProfile(
                name.isEmpty() ? other.name : name,
                email.isEmpty() ? other.email : email,
                number.isEmpty() ? other.number : number);
    }

    /// Returns whether the given field is set in both profiles and is equal, ignoring case.
    public boolean agreesOn(Function<UserProfile, String> value, UserProfile other) {
        return !value.apply(this).isEmpty() && value.apply(this).equalsIgnoreCase(value.apply(other));
    }

    /// Returns whether the given field is set in both profiles and differs, ignoring case.
    public boolean differsIn(Function<UserProfile, String> value, UserProfile other) {
        return !value.apply(this).isEmpty() && !value.apply(other).isEmpty() && !agreesOn(value, other);
    }

    public boolean contradicts(UserProfile other) {
        return differsIn(UserProfile::name, other)
                || differsIn(UserProfile::email, other)
                || differsIn(UserProfile::number, other);
    }

    /// Formats the profile for messages, for example `Ada Müller, ada@uni.example`.
    public String describe() {
        return Stream.of(name, email, number).filter(it -> !it.isEmpty()).collect(Collectors.joining(", "));
    }
}
