package org.carrel.base.yaml;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.file.FileAccessProbe;
import org.carrel.base.file.TextFile;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Items;
import org.carrel.base.yaml.SettingsTree.Text;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.DocumentEndEvent;
import org.yaml.snakeyaml.events.DocumentStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;

/// Parses YAML into a [SettingsTree]. The tree is built from the YAML library's low-level events, which carry line
/// numbers and never instantiate a class.
///
/// A file is limited to 1 MiB, 20,000 values and 24 levels of nesting. Nested aliases cannot expand exponentially: an
/// alias shares its target instead of copying it, and Carrel traverses only the settings that it knows.
public final class YamlTreeParser {
    public static final int MAX_BYTES = 1 << 20;
    private static final int MAX_VALUES = 20_000;
    private static final int MAX_DEPTH = 24;
    private static final char NON_BREAKING_SPACE = '\u00a0';

    private final String source;
    private final SettingsReport.Collector findings;
    private final Iterator<Event> events;
    private final Map<String, SettingsTree> anchors = new HashMap<>();
    /// Whether merge keys (`<<`) and multiple documents are allowed.
    private final boolean lenient;

    private int valueCount;

    private YamlTreeParser(String source, Iterator<Event> events, boolean lenient, SettingsReport.Collector findings) {
        this.source = source;
        this.events = events;
        this.lenient = lenient;
        this.findings = findings;
    }

    /// @param sourceName the file name to use in messages
    /// @return the top-level section, or empty if a fatal error was reported
    public static Optional<Fields> file(Path file, String sourceName, SettingsReport.Collector findings) {
        return read(file, sourceName, findings).flatMap(text -> text(text, sourceName, findings));
    }

    /// Parses another program's file, which may contain multiple documents and merge keys.
    /// @return the top-level section of each document, or an empty list if a fatal error was reported
    public static List<Fields> documents(Path file, String sourceName, SettingsReport.Collector findings) {
        Optional<String> text = read(file, sourceName, findings);
        if (text.isEmpty()) return List.of();
        findings.excerpt(sourceName, text.get().lines().toList());
        return parse(text.get(), sourceName, true, findings).stream()
                .flatMap(settingsTree -> section(settingsTree, findings).stream())
                .toList();
    }

    private static Optional<String> read(Path file, String sourceName, SettingsReport.Collector findings) {
        try {
            return Optional.of(TextFile.read(file, MAX_BYTES));
        } catch (TextFile.InvalidTextException unfit) {
            findings.error(
                    unfit.line() == 0 ? SourcePosition.of(sourceName) : new SourcePosition(sourceName, unfit.line(), 1),
                    (unfit.line() == 0 ? "the file " : "this line ") + unfit.problem());
        } catch (NoSuchFileException absent) {
            findings.error(SourcePosition.of(sourceName), "no such file");
        } catch (AccessDeniedException closed) {
            findings.error(SourcePosition.of(sourceName), FileAccessProbe.explainDenial(file));
        } catch (IOException unreadable) {
            findings.error(SourcePosition.of(sourceName), "could not read the file: " + unreadable);
        }
        return Optional.empty();
    }

    public static Optional<Fields> text(String text, String sourceName, SettingsReport.Collector findings) {
        findings.excerpt(sourceName, text.lines().toList());
        if (!text.isEmpty() && !text.endsWith("\n")) findings.noteMissingLineBreak();
        return document(text, sourceName, findings).flatMap(settingsTree -> section(settingsTree, findings));
    }

    private static Optional<Fields> section(SettingsTree tree, SettingsReport.Collector findings) {
        if (tree instanceof Fields fields) return Optional.of(fields);
        if (tree instanceof Text text && text.isNull()) return Optional.of(Fields.empty(text.where()));
        findings.error(tree.where(), "the file must contain \"key: value\" lines, not " + tree.describe());
        return Optional.empty();
    }

    /// Parses a single YAML value of any type, such as the value of an environment variable or a flag.
    public static Optional<SettingsTree> document(String text, String sourceName, SettingsReport.Collector findings) {
        return parse(text, sourceName, false, findings).stream().findFirst();
    }

    private static List<SettingsTree> parse(
            String text, String sourceName, boolean lenient, SettingsReport.Collector findings) {
        try {
            Yaml yaml = new Yaml(new LoaderOptions());
            return new YamlTreeParser(
                            sourceName, yaml.parse(new StringReader(text)).iterator(), lenient, findings)
                    .documents();
        } catch (FatalSyntaxException stopped) {
            findings.error(stopped.where, stopped.problem);
        } catch (MarkedYAMLException broken) {
            Mark mark = broken.getProblemMark();
            SourcePosition where = mark == null
                    ? SourcePosition.of(sourceName)
                    : new SourcePosition(sourceName, mark.getLine() + 1, mark.getColumn() + 1);
            String context = broken.getContext() == null ? "" : " (" + broken.getContext() + ")";
            findings.error(where, "invalid YAML: " + broken.getProblem() + context + nonBreakingSpaceHint(text, mark));
        } catch (YAMLException broken) {
            findings.error(
                    SourcePosition.of(sourceName),
                    "invalid YAML: " + SettingsTree.forDisplay(String.valueOf(broken.getMessage())));
        }
        return List.of();
    }

    /// Returns a hint if a non-breaking space precedes the error. Text copied from web pages often contains such
    /// spaces.
    private static String nonBreakingSpaceHint(String text, @Nullable Mark broken) {
        int at = broken == null ? -1 : text.lastIndexOf(NON_BREAKING_SPACE, broken.getIndex());
        if (at < 0) return "";
        long before = text.chars().limit(at).filter(each -> each == '\n').count();
        return "; line " + (before + 1) + " contains a non-breaking space, which must be replaced with a normal space";
    }

    /// Returns at least one document. Empty input is parsed as a null value.
    private List<SettingsTree> documents() throws FatalSyntaxException {
        List<SettingsTree> settingsTrees = new ArrayList<>();
        while (events.hasNext()) {
            if (!(events.next() instanceof DocumentStartEvent start)) continue;
            if (!lenient && !settingsTrees.isEmpty())
                throw new FatalSyntaxException(
                        at(start), "a second YAML document starts here; the file can contain only one");
            anchors.clear();
            Event first = events.next();
            settingsTrees.add(
                    first instanceof DocumentEndEvent ? new Text(at(start), "", false) : parseValue(first, 0));
        }
        return settingsTrees.isEmpty() ? List.of(new Text(new SourcePosition(source, 1, 1), "", false)) : settingsTrees;
    }

    private SettingsTree parseValue(Event event, int depth) throws FatalSyntaxException {
        SourcePosition where = at(event);
        if (++valueCount > MAX_VALUES)
            throw new FatalSyntaxException(where, "the file has more than " + MAX_VALUES + " values");
        if (depth > MAX_DEPTH)
            throw new FatalSyntaxException(where, "values are nested more than " + MAX_DEPTH + " levels deep");
        if (event instanceof AliasEvent alias) {
            SettingsTree target = anchors.get(alias.getAnchor());
            if (target == null)
                throw new FatalSyntaxException(
                        where, "the YAML alias \"*" + alias.getAnchor() + "\" is undefined or refers to itself");
            return target;
        }
        SettingsTree settingsTree = switch (event) {
            case ScalarEvent scalar -> {
                refuseTag(scalar.getTag(), where);
                yield new Text(where, scalar.getValue(), scalar.getScalarStyle() != ScalarStyle.PLAIN);
            }
            case SequenceStartEvent list -> items(list, where, depth);
            case MappingStartEvent section -> fields(section, where, depth);
            default -> throw new FatalSyntaxException(where, "unexpected " + event.getEventId());
        };
        if (event instanceof NodeEvent node && node.getAnchor() != null) anchors.put(node.getAnchor(), settingsTree);
        return settingsTree;
    }

    private Items items(CollectionStartEvent start, SourcePosition where, int depth) throws FatalSyntaxException {
        refuseTag(start.getTag(), where);
        List<SettingsTree> items = new ArrayList<>();
        for (Event next = events.next(); !next.is(Event.ID.SequenceEnd); next = events.next())
            items.add(parseValue(next, depth + 1));
        return new Items(where, items);
    }

    private Fields fields(CollectionStartEvent start, SourcePosition where, int depth) throws FatalSyntaxException {
        refuseTag(start.getTag(), where);
        Map<String, SettingsTree> values = new LinkedHashMap<>();
        Map<String, SourcePosition> positions = new LinkedHashMap<>();
        List<SettingsTree> taken = new ArrayList<>();
        for (Event next = events.next(); !next.is(Event.ID.MappingEnd); next = events.next()) {
            SourcePosition keyWhere = at(next);
            SettingsTree key = parseValue(next, depth + 1);
            SettingsTree value = parseValue(events.next(), depth + 1);
            if (!(key instanceof Text text)) {
                findings.error(keyWhere, "a key must be a string, not " + key.describe());
            } else if (text.value().equals("<<") && !text.quoted()) {
                if (lenient) taken.add(value);
                else
                    findings.error(keyWhere, "YAML merge keys (\"<<\") are not supported; repeat the settings instead");
            } else if (values.containsKey(text.value())) {
                findings.error(
                        keyWhere,
                        "duplicate key \"" + SettingsTree.forDisplay(text.value()) + "\"; it first appears on line "
                                + positions.getOrDefault(text.value(), where).line());
            } else {
                values.put(text.value(), value);
                positions.put(text.value(), keyWhere);
            }
        }
        for (SettingsTree other : taken) merge(other, values, positions);
        return new Fields(where, values, positions);
    }

    /// Applies a YAML merge key (`<<`): copies entries from `other` to `values`, except for keys that are already
    /// present. If `other` is a list of sections, earlier sections take precedence. Source:
    /// yaml.org/type/merge.html.
    private void merge(SettingsTree other, Map<String, SettingsTree> values, Map<String, SourcePosition> positions)
            throws FatalSyntaxException {
        switch (other) {
            case Fields fields -> {
                valueCount += fields.values().size();
                if (valueCount > MAX_VALUES)
                    throw new FatalSyntaxException(fields.where(), "the file has more than " + MAX_VALUES + " values");
                fields.values().forEach((key, value) -> {
                    if (values.putIfAbsent(key, value) == null)
                        positions.put(key, fields.keyPositions().getOrDefault(key, value.where()));
                });
            }
            case Items several -> {
                for (SettingsTree one : several.items()) merge(one, values, positions);
            }
            case Text text -> findings.error(text.where(), "\"<<\" must refer to a section, not " + text.describe());
        }
    }

    private void refuseTag(String tag, SourcePosition where) {
        if (tag != null) findings.error(where, "YAML tags (\"" + SettingsTree.forDisplay(tag) + "\") are not allowed");
    }

    private SourcePosition at(Event event) {
        Mark mark = event.getStartMark();
        return new SourcePosition(source, mark.getLine() + 1, mark.getColumn() + 1);
    }

    /// Thrown for an error after which parsing cannot continue.
    private static final class FatalSyntaxException extends Exception {
        private final SourcePosition where;
        private final String problem;

        FatalSyntaxException(SourcePosition where, String problem) {
            super(problem);
            this.where = where;
            this.problem = problem;
        }
    }
}
