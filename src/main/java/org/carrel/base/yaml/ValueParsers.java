package org.carrel.base.yaml;

import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;

/// Parsers that several settings share. Each throws an [InvalidValueException] for a value that it does not accept.
public final class ValueParsers {
    private ValueParsers() {}

    /// Returns a parser that accepts text that matches the whole regular expression.
    /// @param requirement the start of the error message, such as "must be a port"
    public static Function<String, String> matching(String regex, String requirement) {
        return text -> {
            if (!text.matches(regex)) throw new InvalidValueException(requirement, text);
            return text;
        };
    }

    /// Returns a parser that accepts the given names, and suggests the closest one for any other text.
    public static Function<String, String> oneOf(Collection<String> names) {
        return text -> {
            if (names.contains(text)) return text;
            throw new InvalidValueException("must be one of " + String.join(", ", names), text, names);
        };
    }

    /// Parses a boolean in any spelling of YAML 1.2, section 10.3.2. Returns empty for other text.
    public static Optional<Boolean> asBoolean(String text) {
        return switch (text) {
            case "true", "True", "TRUE" -> Optional.of(true);
            case "false", "False", "FALSE" -> Optional.of(false);
            default -> Optional.empty();
        };
    }
}
