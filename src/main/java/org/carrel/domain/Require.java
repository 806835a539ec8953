package org.carrel.domain;

import java.util.regex.Pattern;
import org.carrel.domain.text.InvalidInput;
import org.carrel.domain.text.Message;

/// Argument checks for the constructors of value types. A failure's message states the actual and the expected value.
public final class Require {
    private Require() {}

    /// @throws IllegalArgumentException with `message` when `condition` is false
    public static void require(boolean condition, String message) {
        if (!condition) throw new IllegalArgumentException(message);
    }

    public static void require(boolean condition, Message message) {
        if (!condition) throw new InvalidInput(message);
    }

    /// Returns `value` if the pattern matches the entire string.
    /// @throws IllegalArgumentException if the pattern does not match
    public static String matching(Pattern pattern, String value, String description) {
        if (!pattern.matcher(value).matches())
            throw new IllegalArgumentException(
                    description + " must match " + pattern + ", not \"" + Excerpts.printable(value, 40) + "\"");
        return value;
    }
}
