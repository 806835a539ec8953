package org.carrel.tools.importers;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Items;
import org.carrel.base.yaml.SettingsTree.Text;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.cli.conversion.ImportResult.Notes;

/// Reads a section of a configuration with Spring's relaxed binding: `displayName` and `display-name` are the same key,
/// and `docker.url` is the key `url` in the section `docker`. Reading a key consumes it, so that unread keys can be
/// reported at the end.
final class SpringSection {
    private record Entry(String key, SourcePosition where, SettingsTree value) {}

    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final SpringPlaceholders placeholders;
    private final Notes notes;
    private final SourcePosition where;

    /// @param placeholders resolves the `${…}` placeholders in the section
    SpringSection(Fields fields, SpringPlaceholders placeholders, Notes notes) {
        this.placeholders = placeholders;
        this.notes = notes;
        this.where = fields.where();
        fields.values().forEach((key, value) -> {
            String[] path = key.split("\\.", 2);
            SourcePosition at = fields.keyPositions().getOrDefault(key, value.where());
            SettingsTree held =
                    path.length == 1 ? value : Fields.empty(value.where()).with(path[1], value);
            entries.merge(normalizeKey(path[0]), new Entry(path[0], at, held), SpringSection::merge);
        });
    }

    private static Entry merge(Entry one, Entry other) {
        if (!(one.value() instanceof Fields first) || !(other.value() instanceof Fields second)) return one;
        Fields both = first;
        for (Map.Entry<String, SettingsTree> more : second.values().entrySet())
            both = both.with(more.getKey(), more.getValue());
        return new Entry(one.key(), one.where(), both);
    }

    static String normalizeKey(String key) {
        return key.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
    }

    SourcePosition where() {
        return where;
    }

    /// Returns the key's position in the file. If the key is missing or was already read, returns the section's
    /// position.
    SourcePosition where(String key) {
        Entry entry = entries.get(normalizeKey(key));
        return entry == null ? where : entry.where();
    }

    boolean has(String key) {
        return entries.containsKey(normalizeKey(key));
    }

    Optional<SettingsTree> take(String key) {
        return Optional.ofNullable(entries.remove(normalizeKey(key))).map(Entry::value);
    }

    /// Consumes a key that is not imported, and adds the note if the key was present.
    /// @return whether the key was present
    boolean skip(String key, String note) {
        if (has(key)) notes.add(where(key), note);
        return take(key).isPresent();
    }

    SpringSection section(String key) {
        SourcePosition at = where(key);
        Fields fields = take(key).orElse(null) instanceof Fields given ? given : Fields.empty(at);
        return new SpringSection(fields, placeholders, notes);
    }

    List<SpringSection> sections(String key) {
        List<SpringSection> sections = new ArrayList<>();
        if (take(key).orElse(null) instanceof Items items)
            for (SettingsTree item : items.items())
                if (item instanceof Fields fields) sections.add(new SpringSection(fields, placeholders, notes));
        return sections;
    }

    /// Returns the key's value with all placeholders resolved. If only Spring could evaluate the value, adds a note
    /// and returns empty.
    Optional<String> text(String key) {
        SourcePosition at = where(key);
        return rawText(key).flatMap(text -> ifResolved(key, at, text.value()));
    }

    /// Returns the key's value, in which the placeholders that the file defines are resolved. Other `${…}`
    /// placeholders and `#{…}` expressions may remain.
    Optional<Text> rawText(String key) {
        return take(key)
                .flatMap(value -> value instanceof Text text && !text.isNull()
                        ? Optional.of(resolvePlaceholders(text))
                        : Optional.empty());
    }

    private Text resolvePlaceholders(Text text) {
        if (!text.value().contains("${")) return text;
        return text.with(placeholders.resolve(
                text.value(),
                name -> notes.add(
                        text.where(),
                        SettingsTree.forDisplay(name)
                                + " is not set in this file, so the placeholder's default value was used")));
    }

    List<String> texts(String key) {
        return rawTexts(key).stream()
                .flatMap(text -> ifResolved(key, text.where(), text.value()).stream())
                .toList();
    }

    /// Returns the items of a list or a comma-separated string. The items may still contain `#{…}` expressions.
    List<Text> rawTexts(String key) {
        List<Text> texts = new ArrayList<>();
        switch (take(key).orElse(null)) {
            case Items items -> {
                for (SettingsTree item : items.items())
                    if (item instanceof Text text) texts.add(resolvePlaceholders(text));
            }
            case Text text
            when !text.isNull() -> {
                for (String part : resolvePlaceholders(text).value().split(","))
                    if (!part.isBlank()) texts.add(text.with(part.strip()));
            }
            case null, default -> {}
        }
        return texts;
    }

    /// Returns the text values in the subsection `key`, by name. The names keep the spelling that they have in the
    /// file.
    Map<String, Text> namedTexts(String key) {
        Map<String, Text> named = new LinkedHashMap<>();
        if (take(key).orElse(null) instanceof Fields fields)
            fields.values().forEach((name, value) -> {
                if (value instanceof Text text) named.put(name, resolvePlaceholders(text));
                else
                    notes.add(
                            value.where(),
                            SettingsTree.forDisplay(name) + " was not imported: its value is not a simple string");
            });
        return named;
    }

    private Optional<String> ifResolved(String key, SourcePosition at, String text) {
        if (!text.contains("${") && !text.contains("#{")) return Optional.of(text);
        notes.add(
                at,
                key + " was not imported: it contains an expression; enter"
                        + " the final value in the new settings file");
        return Optional.empty();
    }

    /// Reads the subsection `key` as a map from user-defined names to lists.
    Map<String, List<String>> namedLists(String key) {
        Map<String, List<String>> lists = new LinkedHashMap<>();
        if (take(key).orElse(null) instanceof Fields fields)
            for (String name : fields.values().keySet())
                lists.put(name, new SpringSection(fields, placeholders, notes).texts(name));
        return lists;
    }

    /// Returns a copy in which every text value has been transformed.
    /// @param copyNotes receives the notes about the copy
    SpringSection with(UnaryOperator<String> change, Notes copyNotes) {
        SpringSection copy = new SpringSection(Fields.empty(where), placeholders, copyNotes);
        entries.forEach((key, entry) ->
                copy.entries.put(key, new Entry(entry.key(), entry.where(), changed(entry.value(), change))));
        return copy;
    }

    private static SettingsTree changed(SettingsTree tree, UnaryOperator<String> change) {
        return switch (tree) {
            case Text text -> text.with(change.apply(text.value()));
            case Items items ->
                new Items(
                        items.where(),
                        items.items().stream()
                                .map(item -> changed(item, change))
                                .toList());
            case Fields fields -> {
                Fields all = fields;
                for (Map.Entry<String, SettingsTree> one : fields.values().entrySet())
                    all = all.with(one.getKey(), changed(one.getValue(), change));
                yield all;
            }
        };
    }

    /// Removes the key if it has its default value, so that `reportUnread` adds no note for it.
    void dropIfDefault(String key, String defaultValue) {
        Entry entry = entries.get(normalizeKey(key));
        if (entry != null && entry.value() instanceof Text text && text.value().equals(defaultValue))
            entries.remove(normalizeKey(key));
    }

    /// Adds a note for every key that has not been read.
    /// @param advice the note for each key; an empty string means that the key can be dropped without a note
    void reportUnread(Map<String, String> advice, String defaultAdvice) {
        Map<String, String> plain = new LinkedHashMap<>();
        advice.forEach((key, message) -> plain.put(normalizeKey(key), message));
        entries.forEach((key, entry) -> {
            String message = plain.getOrDefault(key, defaultAdvice);
            if (!message.isEmpty()) notes.add(entry.where(), SettingsTree.forDisplay(entry.key()) + " " + message);
        });
        entries.clear();
    }
}
