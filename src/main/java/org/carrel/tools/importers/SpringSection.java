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
import org.carrel.tools.importers.ImportResult.Notes;

/// A section of settings as Spring reads them: `displayName` and `display-name` are one key, and `docker.url` is `url`
/// in `docker`. What nobody took is told at the end.
final class SpringSection {
    private record Entry(String key, SourcePosition where, SettingsTree value) {}

    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final SpringAnswers answers;
    private final Notes notes;
    private final SourcePosition where;

    /// @param answers to what stands in it as `${…}`
    SpringSection(Fields fields, SpringAnswers answers, Notes notes) {
        this.answers = answers;
        this.notes = notes;
        this.where = fields.where();
        fields.values().forEach((key, value) -> {
            String[] path = key.split("\\.", 2);
            SourcePosition at = fields.keyWhere().getOrDefault(key, value.where());
            SettingsTree held =
                    path.length == 1 ? value : Fields.empty(value.where()).with(path[1], value);
            entries.merge(plain(path[0]), new Entry(path[0], at, held), SpringSection::together);
        });
    }

    private static Entry together(Entry one, Entry other) {
        if (!(one.value() instanceof Fields first) || !(other.value() instanceof Fields second)) return one;
        Fields both = first;
        for (Map.Entry<String, SettingsTree> more : second.values().entrySet())
            both = both.with(more.getKey(), more.getValue());
        return new Entry(one.key(), one.where(), both);
    }

    static String plain(String key) {
        return key.toLowerCase(Locale.ROOT).replaceAll("[-_]", "");
    }

    SourcePosition where() {
        return where;
    }

    /// Where a key stands that hasn't been taken yet.
    SourcePosition where(String key) {
        Entry entry = entries.get(plain(key));
        return entry == null ? where : entry.where();
    }

    boolean has(String key) {
        return entries.containsKey(plain(key));
    }

    Optional<SettingsTree> take(String key) {
        return Optional.ofNullable(entries.remove(plain(key))).map(Entry::value);
    }

    SpringSection section(String key) {
        SourcePosition at = where(key);
        return new SpringSection(
                take(key)
                        .filter(Fields.class::isInstance)
                        .map(Fields.class::cast)
                        .orElse(Fields.empty(at)),
                answers,
                notes);
    }

    List<SpringSection> sections(String key) {
        List<SpringSection> sections = new ArrayList<>();
        if (take(key).orElse(null) instanceof Items items)
            for (SettingsTree item : items.items())
                if (item instanceof Fields fields) sections.add(new SpringSection(fields, answers, notes));
        return sections;
    }

    /// A text as it will be used; one that only Spring can finish is told and not taken.
    Optional<String> text(String key) {
        SourcePosition at = where(key);
        return unfinishedText(key).flatMap(text -> finished(key, at, text.value()));
    }

    /// Filled in as far as the file has answers; expressions may be left.
    Optional<Text> unfinishedText(String key) {
        return take(key)
                .flatMap(value ->
                        value instanceof Text text && !text.isNothing() ? Optional.of(filled(text)) : Optional.empty());
    }

    private Text filled(Text text) {
        if (!text.value().contains("${")) return text;
        return text.with(answers.fill(
                text.value(),
                name -> notes.add(
                        text.where(),
                        SettingsTree.shown(name)
                                + " is not set in this file, so the placeholder's default value was used")));
    }

    List<String> texts(String key) {
        return unfinished(key).stream()
                .flatMap(text -> finished(key, text.where(), text.value()).stream())
                .toList();
    }

    /// A list, or a text with commas, which Spring reads as one; with their expressions.
    List<Text> unfinished(String key) {
        List<Text> texts = new ArrayList<>();
        switch (take(key).orElse(null)) {
            case Items items -> {
                for (SettingsTree item : items.items()) if (item instanceof Text text) texts.add(filled(text));
            }
            case Text text
            when !text.isNothing() -> {
                for (String part : filled(text).value().split(","))
                    if (!part.isBlank()) texts.add(text.with(part.strip()));
            }
            case null, default -> {}
        }
        return texts;
    }

    /// By name, each with its place; as they stand.
    Map<String, Text> named(String key) {
        Map<String, Text> named = new LinkedHashMap<>();
        if (take(key).orElse(null) instanceof Fields fields)
            fields.values().forEach((name, value) -> {
                if (value instanceof Text text) named.put(name, filled(text));
                else
                    notes.add(
                            value.where(),
                            SettingsTree.shown(name) + " was not imported: its value is not a simple string");
            });
        return named;
    }

    private Optional<String> finished(String key, SourcePosition at, String text) {
        if (!text.contains("${") && !text.contains("#{")) return Optional.of(text);
        notes.add(
                at,
                key + " was not imported: it contains an expression; enter"
                        + " the final value in the new settings file");
        return Optional.empty();
    }

    /// Lists of a section, by names of the user's own.
    Map<String, List<String>> sectionOfNames(String key) {
        Map<String, List<String>> lists = new LinkedHashMap<>();
        if (take(key).orElse(null) instanceof Fields fields)
            for (String name : fields.values().keySet())
                lists.put(name, new SpringSection(fields, answers, notes).texts(name));
        return lists;
    }

    /// A copy with texts made into others.
    /// @param told of what is wrong with them
    SpringSection with(UnaryOperator<String> change, Notes told) {
        SpringSection copy = new SpringSection(Fields.empty(where), answers, told);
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

    /// So that nothing is told of a value that would hold without being said.
    void dropUsual(String key, String usual) {
        Entry entry = entries.get(plain(key));
        if (entry != null && entry.value() instanceof Text text && text.value().equals(usual))
            entries.remove(plain(key));
    }

    /// Tells what is left.
    /// @param advice by key, what to do instead; empty: nothing is lost without it
    void rest(Map<String, String> advice, String otherwise) {
        Map<String, String> plain = new LinkedHashMap<>();
        advice.forEach((key, words) -> plain.put(plain(key), words));
        entries.forEach((key, entry) -> {
            String words = plain.getOrDefault(key, otherwise);
            if (!words.isEmpty()) notes.add(entry.where(), SettingsTree.shown(entry.key()) + " " + words);
        });
        entries.clear();
    }
}
