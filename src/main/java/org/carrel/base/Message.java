package org.carrel.base;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A sentence for people to read. It travels as a key with values, by which pages translate it, and as English text,
/// for everything that does not know the key: logs, commands, mail and other versions of Carrel.
/// @param values the text of each placeholder, by name. Values are never translated
public record Message(String key, Map<String, String> values, String text) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    public Message {
        values = Map.copyOf(values);
    }

    /// @param template English text with placeholders, such as `could not read {file}`
    public static Message of(String key, String template, Map<String, String> values) {
        String text = PLACEHOLDER
                .matcher(template)
                .replaceAll(it -> Matcher.quoteReplacement(values.getOrDefault(it.group(1), it.group())));
        return new Message(key, values, text);
    }
}
