package org.carrel.base.yaml;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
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

/// One section being read. A value that is wrong is reported and then treated as if it weren't there, so that one
/// reading finds everything. Call `done` at the end: keys nobody asked for are errors.
public final class SectionReader {
    private static final int ITEMS_MOST = 1_000;

    private final Fields fields;
    private final String path;
    private final SettingsReport.Collector findings;
    private final Set<String> known = new LinkedHashSet<>();

    /// @param path of the section, dotted; empty at the top
    public SectionReader(Fields fields, String path, SettingsReport.Collector findings) {
        this.fields = fields;
        this.path = path;
        this.findings = findings;
    }

    SourcePosition where() {
        return fields.where();
    }

    /// Where a setting stands; the section when it isn't there.
    SourcePosition where(String key) {
        return fields.get(key).map(SettingsTree::where).orElse(fields.where());
    }

    public boolean has(String key) {
        return fields.values().containsKey(key);
    }

    /// Whether it stands there and holds nothing, as when the last item of a list was taken out.
    public boolean isEmptied(String key) {
        return fields.get(key)
                .filter(tree -> tree instanceof Items items && items.items().isEmpty()
                        || tree instanceof Fields inner && inner.values().isEmpty()
                        || tree instanceof Text text && text.isNothing())
                .isPresent();
    }

    String nameOf(String key) {
        return path.isEmpty() ? key : path + "." + key;
    }

    /// A key that something is wrong with isn't an unknown one besides.
    public void error(String key, String what) {
        known.add(key);
        findings.error(where(key), nameOf(key) + " " + what);
    }

    public void warning(String key, String what) {
        findings.warning(where(key), nameOf(key) + " " + what);
    }

    /// The setting made into a value; an `IllegalArgumentException` of `make` is its message to the user.
    public <T> Optional<T> value(String key, Function<String, T> make) {
        return text(key).flatMap(text -> made(key, text.where(), text.value(), make));
    }

    public Optional<String> string(String key) {
        return value(key, Function.identity());
    }

    /// A setting that names a file or directory that Carrel reads. Backups include it.
    /// @param base the directory at which a relative path starts
    public Optional<Path> file(String key, Path base) {
        return value(key, text -> fileAt(base, text));
    }

    public Path file(String key, Path base, Path otherwise) {
        return file(key, base).orElseGet(() -> fileAt(base, otherwise.toString()));
    }

    /// The same for a setting that needs more parsing than `file` does.
    public Path fileAt(Path base, String text) {
        Path file = absolute(base, text);
        findings.addFile(file);
        return file;
    }

    /// A setting that names a path whose content backups leave out or collect separately, such as a socket.
    public Optional<Path> location(String key, Path base) {
        return value(key, text -> absolute(base, text));
    }

    private static Path absolute(Path base, String text) {
        try {
            return base.resolve(text).toAbsolutePath().normalize();
        } catch (InvalidPathException invalid) {
            throw new IllegalArgumentException("must be a path, not \"" + SettingsTree.shown(text) + "\"", invalid);
        }
    }

    public boolean flag(String key) {
        return value(key, word -> switch (word) {
                    case "true" -> true;
                    case "false" -> false;
                    default -> throw new InvalidValueException("must be `true` or `false`", word);
                })
                .orElse(false);
    }

    public int number(String key, int least, int most, int otherwise) {
        return value(key, word -> {
                    if (!word.matches("\\d{1,9}") || Integer.parseInt(word) < least || Integer.parseInt(word) > most)
                        throw new InvalidValueException("must be a whole number from " + least + " to " + most, word);
                    return Integer.parseInt(word);
                })
                .orElse(otherwise);
    }

    public Duration duration(String key, Duration least, Duration most, Duration otherwise) {
        return value(key, word -> {
                    Duration duration = Quantities.duration(word);
                    if (duration.compareTo(least) < 0 || duration.compareTo(most) > 0)
                        throw new InvalidValueException(
                                "must be from " + Quantities.words(least) + " to " + Quantities.words(most), word);
                    return duration;
                })
                .orElse(otherwise);
    }

    /// A duration, or `never` for an empty one.
    public Optional<Duration> durationOrNever(String key, Optional<Duration> otherwise) {
        return value(
                        key,
                        word -> word.equals("never")
                                ? Optional.<Duration>empty()
                                : Optional.of(positive(Quantities.duration(word), word)))
                .orElse(otherwise);
    }

    private static Duration positive(Duration duration, String word) {
        if (duration.isZero()) throw new InvalidValueException("must be a duration greater than 0, or `never`", word);
        return duration;
    }

    public long bytes(String key, long least, long most, long otherwise) {
        return value(key, word -> bounded(Quantities.bytes(word), least, most, word))
                .orElse(otherwise);
    }

    /// A size, or a share of `whole`.
    public long bytesOf(String key, long whole, long least, long otherwise) {
        return value(key, word -> bounded(Quantities.bytesOf(word, whole), least, Long.MAX_VALUE, word))
                .orElse(otherwise);
    }

    private static long bounded(long bytes, long least, long most, String word) {
        if (bytes < least) throw new InvalidValueException("must be at least " + Quantities.words(least), word);
        if (bytes > most) throw new InvalidValueException("must be at most " + Quantities.words(most), word);
        return bytes;
    }

    /// A list; a single text stands for a list of one, and from a variable or flag for items separated by commas.
    public <T> Optional<List<T>> list(String key, Function<String, T> make) {
        return tree(key).map(tree -> switch (tree) {
            case Text nothing when nothing.isNothing() -> List.<T>of();
            case Text text
            when !text.where().hasLine() -> {
                List<T> made = new ArrayList<>();
                for (String item : text.value().split(",", -1))
                    made(key, text.where(), item.strip(), make).ifPresent(made::add);
                yield made;
            }
            case Text text ->
                made(key, text.where(), text.value(), make).stream().toList();
            case Items items -> items(key, items, make);
            case Fields other -> {
                error(key, "must be a list, not " + other.shape());
                yield List.<T>of();
            }
        });
    }

    /// A list that must be written as one.
    public List<String> words(String key) {
        return tree(key)
                .map(tree -> switch (tree) {
                    case Items items -> items(key, items, Function.identity());
                    case Text text -> {
                        error(
                                key,
                                "must be a list such as ["
                                        + String.join(", ", text.value().strip().split("\\s+"))
                                        + "], because the command is not run by a shell");
                        yield List.<String>of();
                    }
                    case Fields other -> {
                        error(key, "must be a list, not " + other.shape());
                        yield List.<String>of();
                    }
                })
                .orElse(List.of());
    }

    /// A section of free names, each with a text.
    public Map<String, String> texts(String key) {
        Map<String, String> texts = new LinkedHashMap<>();
        section(key).ifPresent(inner -> {
            for (String name : inner.fields.values().keySet())
                inner.string(name).ifPresent(value -> texts.put(name, value));
        });
        return texts;
    }

    public boolean isSection(String key) {
        return fields.get(key).filter(Fields.class::isInstance).isPresent();
    }

    /// @return the form of a section; empty when it isn't there or isn't one (which is then reported)
    public Optional<SectionReader> section(String key) {
        return tree(key).flatMap(tree -> {
            if (tree instanceof Fields inner) return Optional.of(new SectionReader(inner, nameOf(key), findings));
            if (tree instanceof Text text && text.isNothing())
                return Optional.of(new SectionReader(Fields.empty(text.where()), nameOf(key), findings));
            error(key, "must be a section, not " + tree.shape());
            return Optional.empty();
        });
    }

    /// Like `section`, never absent: an empty form reads as all defaults.
    public SectionReader sectionOrEmpty(String key) {
        return section(key).orElseGet(() -> new SectionReader(Fields.empty(fields.where()), nameOf(key), findings));
    }

    public Set<String> keys() {
        return fields.values().keySet();
    }

    /// Where the key itself stands.
    public SourcePosition keyWhere(String key) {
        SourcePosition where = fields.keyWhere().get(key);
        return where == null ? fields.where() : where;
    }

    /// Reports the keys nobody asked for.
    public void done() {
        for (String key : fields.values().keySet()) {
            if (known.contains(key)) continue;
            String in = path.isEmpty() ? "" : " in " + path;
            findings.error(
                    keyWhere(key),
                    "unknown key \"" + SettingsTree.shown(key) + "\"" + in + Suggestion.hint(key, known));
        }
    }

    private Optional<SettingsTree> tree(String key) {
        known.add(key);
        return fields.get(key);
    }

    private Optional<Text> text(String key) {
        Optional<SettingsTree> tree = tree(key);
        if (tree.isEmpty()) return Optional.empty();
        if (tree.get() instanceof Text text && !text.isNothing()) return Optional.of(text);
        if (tree.get() instanceof Text) error(key, "has no value; remove the line to use the default");
        else error(key, "must be a single value, not " + tree.get().shape());
        return Optional.empty();
    }

    private <T> List<T> items(String key, Items items, Function<String, T> make) {
        List<T> made = new ArrayList<>();
        if (items.items().size() > ITEMS_MOST) {
            error(key, "can have at most " + ITEMS_MOST + " items");
            return made;
        }
        for (SettingsTree item : items.items()) {
            if (item instanceof Text text && !text.isNothing())
                made(key, text.where(), text.value(), make).ifPresent(made::add);
            else findings.error(item.where(), nameOf(key) + " must contain strings, not " + item.shape());
        }
        return made;
    }

    private <T> Optional<T> made(String key, SourcePosition where, String value, Function<String, T> make) {
        try {
            return Optional.of(make.apply(value));
        } catch (IllegalArgumentException wrong) {
            findings.error(where, nameOf(key) + " " + wrong.getMessage());
            return Optional.empty();
        }
    }
}
