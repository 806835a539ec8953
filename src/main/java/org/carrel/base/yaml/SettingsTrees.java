package org.carrel.base.yaml;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.base.json.Json;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Text;

/// Rewrites and prints whole settings trees. Each operation limits its work, because YAML aliases can expand
/// exponentially, and throws an `IllegalArgumentException` at the limit.
public final class SettingsTrees {
    private static final int MAX_VALUES = 100_000;
    private static final int MAX_DEPTH = 32;
    /// Matches all scalars whose meaning depends on the absence of quotes; see [JsonConverter].
    private static final Pattern PLAIN = Pattern.compile("[-+]?[A-Za-z0-9._]+");

    private int count;

    private SettingsTrees() {}

    /// Replaces each scalar that is not inside a list. The function receives the scalar's dotted path.
    public static Fields replace(Fields tree, BiFunction<String, Text, Text> replacement) {
        return new SettingsTrees().replace(tree, "", replacement, 0);
    }

    /// Returns YAML that parses to the same values in the same order.
    public static String toYaml(Fields tree) {
        return new SettingsTrees().print(tree, 0);
    }

    /// Like [#toYaml], but with indented sections, for a file that people edit.
    public static String toBlockYaml(Fields tree) {
        return new SettingsTrees().printBlock(tree, 0);
    }

    /// Returns each value by its dotted path, in a form that does not depend on layout or quotes.
    public static SortedMap<String, String> flatten(Fields tree) {
        SortedMap<String, String> values = new TreeMap<>();
        SettingsTrees walk = new SettingsTrees();
        tree.values().forEach((key, value) -> walk.flatten(value, key, values, 0));
        return values;
    }

    private Fields replace(Fields tree, String prefix, BiFunction<String, Text, Text> replacement, int depth) {
        Map<String, SettingsTree> values = new LinkedHashMap<>();
        tree.values().forEach((key, value) -> {
            visit(depth);
            values.put(
                    key,
                    switch (value) {
                        case Fields inner -> replace(inner, prefix + key + ".", replacement, depth + 1);
                        case Text text -> replacement.apply(prefix + key, text);
                        case SettingsTree.Items items -> items;
                    });
        });
        return new Fields(tree.where(), values, tree.keyPositions());
    }

    private void flatten(SettingsTree tree, String path, Map<String, String> values, int depth) {
        visit(depth);
        switch (tree) {
            case Text text ->
                values.merge(path, text.isNull() ? "" : text.value(), (first, next) -> first + "\n" + next);
            case SettingsTree.Items(var _, var items) -> {
                if (items.isEmpty()) values.putIfAbsent(path, "");
                for (int i = 0; i < items.size(); i++)
                    flatten(items.get(i), items.get(i) instanceof Text ? path : path + "." + i, values, depth + 1);
            }
            case Fields fields -> {
                if (fields.values().isEmpty()) values.putIfAbsent(path, "");
                fields.values().forEach((key, value) -> flatten(value, path + "." + key, values, depth + 1));
            }
        }
    }

    private String print(SettingsTree tree, int depth) {
        visit(depth);
        return switch (tree) {
            case Text text when text.isNull() -> "null";
            case Text text ->
                !text.quoted() && PLAIN.matcher(text.value()).matches() ? text.value() : Json.text(text.value());
            case SettingsTree.Items list ->
                list.items().stream().map(item -> print(item, depth + 1)).collect(Collectors.joining(", ", "[", "]"));
            case Fields fields ->
                fields.values().entrySet().stream()
                        .map(entry -> Json.text(entry.getKey()) + ": " + print(entry.getValue(), depth + 1))
                        .collect(Collectors.joining(",\n", "{", "}"));
        };
    }

    private String printBlock(Fields section, int depth) {
        visit(depth);
        StringBuilder text = new StringBuilder();
        section.values()
                .forEach((key, value) -> text.repeat("  ", depth)
                        .append(key.matches("\\w[\\w-]*") ? key : Json.text(key))
                        .append(
                                value instanceof Fields inner && !inner.values().isEmpty()
                                        ? ":\n" + printBlock(inner, depth + 1)
                                        : ": " + print(value, depth + 1).replace('\n', ' ') + "\n"));
        return text.toString();
    }

    private void visit(int depth) {
        if (++count > MAX_VALUES || depth > MAX_DEPTH)
            throw new IllegalArgumentException("the settings are too large once their YAML aliases are expanded");
    }
}
