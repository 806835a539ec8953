package org.carrel.base.yaml;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Items;
import org.carrel.base.yaml.SettingsTree.Text;

/// Reads typed values from one section of the settings. An invalid value is reported and then treated as absent, so
/// that a single pass finds all errors. Call `rejectUnknownKeys` last, to report the keys that were never read.
public final class SectionReader {
    private static final int MAX_ITEMS = 1_000;

    private final Setting<?> declared;
    private final Fields fields;
    private final String path;
    private final SettingsReport.Collector findings;
    private final Set<String> known = new LinkedHashSet<>();

    /// One cached reader for each subsection. Carrel's core and a feature may read the same subsection. With
    /// separate readers, each would report the other's keys as unknown.
    private final Map<String, Optional<SectionReader>> subsections = new LinkedHashMap<>();

    /// @param declared the declaration of the section; reading any other key is a bug
    /// @param path the dotted path of the section, or an empty string for the top level
    public SectionReader(Setting<?> declared, Fields fields, String path, SettingsReport.Collector findings) {
        this.declared = declared;
        this.fields = fields;
        this.path = path;
        this.findings = findings;
    }

    /// Returns the position of the setting's value, or of the section if the setting is absent.
    SourcePosition position(Setting<?> key) {
        return fields.get(key.key()).map(SettingsTree::where).orElse(fields.where());
    }

    public boolean has(Setting<?> key) {
        return fields.values().containsKey(key.key());
    }

    /// Returns whether the setting is present but empty, such as a list whose last item was removed.
    public boolean isPresentButEmpty(Setting<?> key) {
        return fields.get(key.key())
                .filter(tree -> tree instanceof Items items && items.items().isEmpty()
                        || tree instanceof Fields inner && inner.values().isEmpty()
                        || tree instanceof Text text && text.isNull())
                .isPresent();
    }

    public String nameOf(Setting<?> key) {
        return path.isEmpty() ? key.key() : path + "." + key;
    }

    /// Reports an error about a setting. The key is marked as known, so that it is not also reported as unknown.
    public void error(Setting<?> key, String message) {
        known.add(key.key());
        findings.error(position(key), nameOf(key) + " " + message);
    }

    /// Reports the error for each of the keys that is present.
    public void forbid(List<? extends Setting<?>> keys, String message) {
        for (Setting<?> key : keys) if (has(key)) error(key, message);
    }

    public void warning(Setting<?> key, String message) {
        findings.warning(position(key), nameOf(key) + " " + message);
    }

    /// Reads a setting, and returns its default if the setting is absent or invalid.
    public <T> T get(Setting<T> key) {
        return find(key).orElse(key.defaultValue());
    }

    /// Reads a setting, and returns empty if the setting is absent or invalid.
    public <T> Optional<T> find(Setting<T> key) {
        return key.type().read(this, key);
    }

    /// Reads a value whose parser depends on other settings. If `parser` throws an `IllegalArgumentException`, its
    /// message is reported to the user.
    public <T> Optional<T> value(Setting<?> key, Function<String, T> parser) {
        return text(key).flatMap(text -> parse(key, text.where(), text.value(), parser));
    }

    /// Reads the path of a file or directory that Carrel reads, and records the path for backups.
    /// @param base the directory against which a relative path is resolved
    public Optional<Path> file(Setting<?> key, Path base) {
        return value(key, text -> fileAt(key, base, text));
    }

    public Path file(Setting<?> key, Path base, Path defaultValue) {
        return file(key, base).orElseGet(() -> fileAt(key, base, defaultValue.toString()));
    }

    /// Resolves a path and records it for backups. Use this method for settings that need more parsing than `file`
    /// does.
    public Path fileAt(Setting<?> key, Path base, String text) {
        findings.addFileKey(nameOf(key));
        Path file = absolute(base, text);
        findings.addFile(file);
        return file;
    }

    /// Reads a path without recording it for backups. Use this method for a socket, or for files that backups
    /// collect in another way.
    public Optional<Path> location(Setting<?> key, Path base) {
        return value(key, text -> absolute(base, text));
    }

    private static Path absolute(Path base, String text) {
        try {
            return base.resolve(text).toAbsolutePath().normalize();
        } catch (InvalidPathException invalid) {
            throw new IllegalArgumentException(
                    "must be a path, not \"" + SettingsTree.forDisplay(text) + "\"", invalid);
        }
    }

    /// Reads a list. A single value in the file is a list with one item. A value from an environment variable or a
    /// flag is split at commas.
    public <T> Optional<List<T>> list(Setting<?> key, Function<String, T> parser) {
        return tree(key).map(tree -> switch (tree) {
            case Text nothing when nothing.isNull() -> List.<T>of();
            case Text text
            when !text.where().hasLine() -> {
                List<T> parsed = new ArrayList<>();
                for (String item : text.value().split(",", -1))
                    parse(key, text.where(), item.strip(), parser).ifPresent(parsed::add);
                yield parsed;
            }
            case Text text ->
                parse(key, text.where(), text.value(), parser).stream().toList();
            case Items items -> items(key, items, parser);
            case Fields other -> {
                error(key, "must be a list, not " + other.describe());
                yield List.<T>of();
            }
        });
    }

    Optional<List<String>> arguments(Setting<?> key) {
        if (!(tree(key).orElse(null) instanceof Text text)) return list(key, Function.identity());
        String arguments = String.join(", ", text.value().strip().split("\\s+"));
        error(key, "must be a list such as [" + arguments + "], because the command is not run by a shell");
        return Optional.empty();
    }

    <T> Optional<Map<String, T>> map(Setting<?> key, ValueType<T> type) {
        return section(key).map(inner -> {
            Map<String, T> values = new LinkedHashMap<>();
            for (String name : inner.keys())
                type.read(inner, key.entry(name)).ifPresent(value -> values.put(name, value));
            return values;
        });
    }

    Optional<ObjectNode> json(Setting<?> key) {
        try {
            return section(key).map(inner -> JsonConverter.convert(inner.fields));
        } catch (IllegalArgumentException tooLarge) {
            error(key, String.valueOf(tooLarge.getMessage()));
            return Optional.empty();
        }
    }

    public boolean isSection(Setting<?> key) {
        return fields.get(key.key()).filter(Fields.class::isInstance).isPresent();
    }

    /// Returns a reader for a subsection, or empty if the key is absent. A value that is not a section is reported
    /// and treated as absent.
    public Optional<SectionReader> section(Setting<?> key) {
        return subsections.computeIfAbsent(key.key(), _ -> openSection(key));
    }

    private Optional<SectionReader> openSection(Setting<?> key) {
        return tree(key).flatMap(tree -> {
            if (tree instanceof Fields inner)
                return Optional.of(new SectionReader(declarationOf(key), inner, nameOf(key), findings));
            if (tree instanceof Text text && text.isNull())
                return Optional.of(
                        new SectionReader(declarationOf(key), Fields.empty(text.where()), nameOf(key), findings));
            error(key, "must be a section, not " + tree.describe());
            return Optional.empty();
        });
    }

    /// Returns a reader for a subsection. An absent subsection is treated as empty, so that all its settings have
    /// their defaults.
    public SectionReader sectionOrEmpty(Setting<?> key) {
        return section(key)
                .orElseGet(() ->
                        new SectionReader(declarationOf(key), Fields.empty(fields.where()), nameOf(key), findings));
    }

    public List<Setting<?>> declaredKeys() {
        return declared.children();
    }

    /// Returns the names of the entries in a section of another feature, which the program need not include.
    public Set<String> namesIn(String section) {
        return fields.section(section).values().keySet();
    }

    public Set<String> keys() {
        return fields.values().keySet();
    }

    /// Returns the position of the key, as opposed to its value.
    public SourcePosition keyPosition(String key) {
        return fields.keyPositions().getOrDefault(key, fields.where());
    }

    /// Reports every key that was never read as an error.
    public void rejectUnknownKeys() {
        for (String key : fields.values().keySet()) {
            if (known.contains(key)) continue;
            String in = path.isEmpty() ? "" : " in " + path;
            findings.error(
                    keyPosition(key),
                    "unknown key \"" + SettingsTree.forDisplay(key) + "\"" + in + Suggestion.hint(key, known));
        }
    }

    private Setting<?> declarationOf(Setting<?> key) {
        return declared.child(key.key())
                .orElseThrow(() -> new IllegalStateException("the setting is not declared: " + nameOf(key)));
    }

    private Optional<SettingsTree> tree(Setting<?> key) {
        known.add(declarationOf(key).key());
        return fields.get(key.key());
    }

    private Optional<Text> text(Setting<?> key) {
        Optional<SettingsTree> tree = tree(key);
        if (tree.isEmpty()) return Optional.empty();
        if (tree.get() instanceof Text text && !text.isNull()) return Optional.of(text);
        if (tree.get() instanceof Text) error(key, "has no value; remove the line to use the default");
        else error(key, "must be a single value, not " + tree.get().describe());
        return Optional.empty();
    }

    private <T> List<T> items(Setting<?> key, Items items, Function<String, T> parser) {
        List<T> parsed = new ArrayList<>();
        if (items.items().size() > MAX_ITEMS) {
            error(key, "can have at most " + MAX_ITEMS + " items");
            return parsed;
        }
        for (SettingsTree item : items.items()) {
            if (item instanceof Text text && !text.isNull())
                parse(key, text.where(), text.value(), parser).ifPresent(parsed::add);
            else findings.error(item.where(), nameOf(key) + " must contain strings, not " + item.describe());
        }
        return parsed;
    }

    private <T> Optional<T> parse(Setting<?> key, SourcePosition position, String value, Function<String, T> parser) {
        try {
            T parsed = parser.apply(value);
            // A limit such as `visitors` turns a boolean into a number.
            if (ValueParsers.asBoolean(value).isPresent() && (parsed instanceof Boolean || parsed instanceof Integer))
                findings.addBooleanKey(nameOf(key));
            return Optional.of(parsed);
        } catch (IllegalArgumentException wrong) {
            findings.error(position, nameOf(key) + " " + wrong.getMessage());
            return Optional.empty();
        }
    }
}
