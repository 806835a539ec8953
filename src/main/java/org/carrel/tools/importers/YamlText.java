package org.carrel.tools.importers;

import java.util.Collection;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.base.json.Json;

/// Writes settings for people to read and to change.
public final class YamlText {
    /// what YAML reads as it stands, in brackets too
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9/._][A-Za-z0-9 /._@+()=$%~;<>-]*");

    private final StringBuilder text = new StringBuilder();
    private String indent = "";

    public YamlText comment(String words) {
        words.lines()
                .forEach(line -> text.append(indent).append("# ").append(line).append('\n'));
        return this;
    }

    public YamlText open(String key) {
        text.append(indent).append(scalar(key)).append(":\n");
        indent += "  ";
        return this;
    }

    public YamlText close() {
        indent = indent.substring(2);
        return this;
    }

    public YamlText value(String key, String value) {
        return line(key, scalar(value));
    }

    public YamlText list(String key, Collection<String> values) {
        return line(key, values.stream().map(YamlText::scalar).collect(Collectors.joining(", ", "[", "]")));
    }

    YamlText map(String key, Map<String, String> values) {
        return line(
                key,
                values.entrySet().stream()
                        .map(entry -> scalar(entry.getKey()) + ": " + scalar(entry.getValue()))
                        .collect(Collectors.joining(", ", "{", "}")));
    }

    private YamlText line(String key, String value) {
        text.append(indent).append(scalar(key)).append(": ").append(value).append('\n');
        return this;
    }

    private static String scalar(String value) {
        boolean plain = PLAIN.matcher(value).matches()
                && !value.endsWith(" ")
                && !value.contains(" #")
                && !value.equals("~")
                && !value.equals("null");
        return plain ? value : Json.text(value); // each JSON text is one of YAML
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
