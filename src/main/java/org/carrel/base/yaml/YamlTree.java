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
import org.carrel.base.file.TextFile;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTree.Items;
import org.carrel.base.yaml.SettingsTree.Text;
import org.carrel.base.file.Reader;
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

/// Reads YAML as the parser's events, so that every part keeps its line and nothing is ever turned into an object of a
/// class the file names. Keeps the bounds: 1 MiB, 20,000 parts, 12 deep. An alias shares the part it means and is never
/// copied, and readers only walk what the settings know, so nested aliases can't blow up.
public final class YamlTree {
    public static final int BYTES_MOST = 1 << 20;
    private static final int PARTS_MOST = 20_000;
    private static final int DEPTH_MOST = 12;
    private static final char HARD_BLANK = '\u00a0';

    private final String source;
    private final SettingsReport.Collector findings;
    private final Iterator<Event> events;
    private final Map<String, SettingsTree> anchors = new HashMap<>();
    /// sections may take up others by `<<`, and the file may hold several documents
    private final boolean lenient;

    private int parts;

    private YamlTree(String source, Iterator<Event> events, boolean lenient, SettingsReport.Collector findings) {
        this.source = source;
        this.events = events;
        this.lenient = lenient;
        this.findings = findings;
    }

    /// @param named the file as messages call it
    /// @return its top section; empty when findings now hold an error that leaves nothing to read
    public static Optional<Fields> file(Path file, String named, SettingsReport.Collector findings) {
        return read(file, named, findings).flatMap(text -> text(text, named, findings));
    }

    /// The sections of a file that other programs read: it may hold several, and merge keys.
    /// @return empty when findings now hold an error that leaves nothing to read
    public static List<Fields> documents(Path file, String named, SettingsReport.Collector findings) {
        Optional<String> text = read(file, named, findings);
        if (text.isEmpty()) return List.of();
        findings.excerpt(named, text.get().lines().toList());
        return parsed(text.get(), named, true, findings).stream()
                .flatMap(settingsTree -> section(settingsTree, findings).stream())
                .toList();
    }

    private static Optional<String> read(Path file, String named, SettingsReport.Collector findings) {
        try {
            return Optional.of(TextFile.read(file, BYTES_MOST));
        } catch (TextFile.UnfitException unfit) {
            findings.error(
                    unfit.line() == 0 ? SourcePosition.of(named) : new SourcePosition(named, unfit.line(), 1),
                    (unfit.line() == 0 ? "the file " : "this line ") + unfit.what());
        } catch (NoSuchFileException absent) {
            findings.error(SourcePosition.of(named), "no such file");
        } catch (AccessDeniedException closed) {
            findings.error(SourcePosition.of(named), Reader.refused(file));
        } catch (IOException unreadable) {
            findings.error(SourcePosition.of(named), "could not read the file: " + unreadable);
        }
        return Optional.empty();
    }

    static Optional<Fields> text(String text, String named, SettingsReport.Collector findings) {
        findings.excerpt(named, text.lines().toList());
        return document(text, named, findings).flatMap(settingsTree -> section(settingsTree, findings));
    }

    private static Optional<Fields> section(SettingsTree settingsTree, SettingsReport.Collector findings) {
        return switch (settingsTree) {
            case Fields fields -> Optional.of(fields);
            case Text nothing when nothing.isNothing() -> Optional.of(Fields.empty(nothing.where()));
            case Text other -> notASection(other, findings);
            case Items other -> notASection(other, findings);
        };
    }

    private static Optional<Fields> notASection(SettingsTree settingsTree, SettingsReport.Collector findings) {
        findings.error(settingsTree.where(), "the file must contain \"key: value\" lines, not " + settingsTree.shape());
        return Optional.empty();
    }

    /// Any one value; for variables and flags too.
    public static Optional<SettingsTree> document(String text, String named, SettingsReport.Collector findings) {
        return parsed(text, named, false, findings).stream().findFirst();
    }

    private static List<SettingsTree> parsed(
            String text, String named, boolean lenient, SettingsReport.Collector findings) {
        try {
            Yaml yaml = new Yaml(new LoaderOptions());
            return new YamlTree(named, yaml.parse(new StringReader(text)).iterator(), lenient, findings).documents();
        } catch (Stop stopped) {
            findings.error(stopped.where, stopped.what);
        } catch (MarkedYAMLException broken) {
            Mark mark = broken.getProblemMark();
            SourcePosition where = mark == null
                    ? SourcePosition.of(named)
                    : new SourcePosition(named, mark.getLine() + 1, mark.getColumn() + 1);
            String context = broken.getContext() == null ? "" : " (" + broken.getContext() + ")";
            findings.error(where, "invalid YAML: " + broken.getProblem() + context + hard(text, mark));
        } catch (YAMLException broken) {
            findings.error(
                    SourcePosition.of(named),
                    "invalid YAML: " + SettingsTree.shown(String.valueOf(broken.getMessage())));
        }
        return List.of();
    }

    /// What is copied from a page on the web may hold blanks that look like one and aren't.
    private static String hard(String text, @Nullable Mark broken) {
        int at = broken == null ? -1 : text.lastIndexOf(HARD_BLANK, broken.getIndex());
        if (at < 0) return "";
        long before = text.chars().limit(at).filter(each -> each == '\n').count();
        return "; line " + (before + 1) + " contains a non-breaking space, which must be replaced with a normal space";
    }

    /// @return at least one; an empty text is nothing
    private List<SettingsTree> documents() throws Stop {
        List<SettingsTree> settingsTrees = new ArrayList<>();
        while (events.hasNext()) {
            if (!(events.next() instanceof DocumentStartEvent start)) continue;
            if (!lenient && !settingsTrees.isEmpty())
                throw new Stop(at(start), "a second YAML document starts here; the file can contain only one");
            anchors.clear();
            Event first = events.next();
            settingsTrees.add(first instanceof DocumentEndEvent ? new Text(at(start), "", false) : part(first, 0));
        }
        return settingsTrees.isEmpty() ? List.of(new Text(new SourcePosition(source, 1, 1), "", false)) : settingsTrees;
    }

    private SettingsTree part(Event event, int depth) throws Stop {
        SourcePosition where = at(event);
        if (++parts > PARTS_MOST) throw new Stop(where, "the file has more than " + PARTS_MOST + " values");
        if (depth > DEPTH_MOST) throw new Stop(where, "values are nested more than " + DEPTH_MOST + " levels deep");
        if (event instanceof AliasEvent alias) {
            SettingsTree meant = anchors.get(alias.getAnchor());
            if (meant == null)
                throw new Stop(where, "the YAML alias \"*" + alias.getAnchor() + "\" is undefined or refers to itself");
            return meant;
        }
        SettingsTree settingsTree = switch (event) {
            case ScalarEvent scalar -> {
                refuseTag(scalar.getTag(), where);
                yield new Text(where, scalar.getValue(), scalar.getScalarStyle() != ScalarStyle.PLAIN);
            }
            case SequenceStartEvent list -> items(list, where, depth);
            case MappingStartEvent section -> fields(section, where, depth);
            default -> throw new Stop(where, "unexpected " + event.getEventId());
        };
        if (event instanceof NodeEvent node && node.getAnchor() != null) anchors.put(node.getAnchor(), settingsTree);
        return settingsTree;
    }

    private Items items(CollectionStartEvent start, SourcePosition where, int depth) throws Stop {
        refuseTag(start.getTag(), where);
        List<SettingsTree> items = new ArrayList<>();
        for (Event next = events.next(); !next.is(Event.ID.SequenceEnd); next = events.next())
            items.add(part(next, depth + 1));
        return new Items(where, items);
    }

    private Fields fields(CollectionStartEvent start, SourcePosition where, int depth) throws Stop {
        refuseTag(start.getTag(), where);
        Map<String, SettingsTree> values = new LinkedHashMap<>();
        Map<String, SourcePosition> places = new LinkedHashMap<>();
        List<SettingsTree> taken = new ArrayList<>();
        for (Event next = events.next(); !next.is(Event.ID.MappingEnd); next = events.next()) {
            SourcePosition keyWhere = at(next);
            SettingsTree key = part(next, depth + 1);
            SettingsTree value = part(events.next(), depth + 1);
            if (!(key instanceof Text text)) {
                findings.error(keyWhere, "a key must be a string, not " + key.shape());
            } else if (text.value().equals("<<") && !text.quoted()) {
                if (lenient) taken.add(value);
                else
                    findings.error(keyWhere, "YAML merge keys (\"<<\") are not supported; repeat the settings instead");
            } else if (values.containsKey(text.value())) {
                findings.error(
                        keyWhere,
                        "duplicate key \"" + SettingsTree.shown(text.value()) + "\"; it first appears on line "
                                + places.getOrDefault(text.value(), where).line());
            } else {
                values.put(text.value(), value);
                places.put(text.value(), keyWhere);
            }
        }
        for (SettingsTree other : taken) merge(other, values, places);
        return new Fields(where, values, places);
    }

    /// Takes over what isn't there: a section, or a list of them of which the first counts most
    /// (yaml.org/type/merge.html).
    private void merge(SettingsTree other, Map<String, SettingsTree> values, Map<String, SourcePosition> places)
            throws Stop {
        switch (other) {
            case Fields fields -> {
                parts += fields.values().size();
                if (parts > PARTS_MOST)
                    throw new Stop(fields.where(), "the file has more than " + PARTS_MOST + " values");
                fields.values().forEach((key, value) -> {
                    if (values.putIfAbsent(key, value) == null)
                        places.put(key, fields.keyWhere().getOrDefault(key, value.where()));
                });
            }
            case Items several -> {
                for (SettingsTree one : several.items()) merge(one, values, places);
            }
            case Text text -> findings.error(text.where(), "\"<<\" must refer to a section, not " + text.shape());
        }
    }

    private void refuseTag(String tag, SourcePosition where) {
        if (tag != null) findings.error(where, "YAML tags (\"" + SettingsTree.shown(tag) + "\") are not allowed");
    }

    private SourcePosition at(Event event) {
        Mark mark = event.getStartMark();
        return new SourcePosition(source, mark.getLine() + 1, mark.getColumn() + 1);
    }

    /// Nothing after this point can be understood.
    private static final class Stop extends Exception {
        private final SourcePosition where;
        private final String what;

        Stop(SourcePosition where, String what) {
            super(what);
            this.where = where;
            this.what = what;
        }
    }
}
