package org.carrel.base;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.domain.Excerpts;

/// An immutable table of what Carrel does with the fields of another product's format (ADR 113). Every field that the
/// table does not list as honored produces a note, so a forgotten field is never dropped silently.
public final class ForeignFields {
    /// Only unknown fields need a limit. They never displace the note about a known field.
    private static final int MAX_UNKNOWN_FIELDS = 20;

    private static final int MAX_NAME_LENGTH = 80;

    private final List<String> honored;
    private final List<Note> ignored;

    /// Fields that Carrel ignores for the same reason.
    /// @param isWarning whether the fields hide or restrict something
    /// @param advice sentences that say what happens instead, or what to do
    public record Note(List<String> fields, boolean isWarning, String advice) {
        public String text(String source) {
            return "Carrel ignores `" + String.join("`, `", fields) + "` in " + source + ". " + advice;
        }

        /// Returns the text with its severity, for a build log.
        public String line(String source) {
            return (isWarning ? "Warning: " : "Note: ") + text(source);
        }
    }

    private ForeignFields(List<String> honored, List<Note> ignored) {
        this.honored = honored;
        this.ignored = ignored;
    }

    /// @param names the fields that Carrel applies or refuses. A nested field is written as `outer.inner`
    public static ForeignFields honoring(String... names) {
        return new ForeignFields(List.of(names), List.of());
    }

    /// Returns a table that reports these fields, even if this table honors them.
    public ForeignFields ignoring(String advice, String... names) {
        return with(new Note(List.of(names), false, advice));
    }

    /// Like `ignoring`, for fields that hide or restrict something.
    public ForeignFields warningAbout(String advice, String... names) {
        return with(new Note(List.of(names), true, advice));
    }

    private ForeignFields with(Note note) {
        return new ForeignFields(
                honored, Stream.concat(ignored.stream(), Stream.of(note)).toList());
    }

    /// Reviews the fields of a JSON object, except those that are null, false or empty.
    public List<Note> review(JsonNode object) {
        return review(namesIn(object, "").toList());
    }

    /// Returns the notes about these fields, with the warnings first.
    public List<Note> review(Collection<String> names) {
        List<Note> notes = new ArrayList<>();
        for (Note note : ignored)
            notes.add(
                    new Note(note.fields().stream().filter(names::contains).toList(), note.isWarning(), note.advice()));
        List<String> unknown = names.stream()
                .filter(name -> known().noneMatch(name::equals))
                .limit(MAX_UNKNOWN_FIELDS)
                .map(name -> Excerpts.printable(name, MAX_NAME_LENGTH))
                .toList();
        notes.add(new Note(unknown, false, "Unknown fields have no effect."));
        return notes.stream()
                .filter(note -> !note.fields().isEmpty())
                .sorted(Comparator.comparing(note -> !note.isWarning()))
                .toList();
    }

    private Stream<String> namesIn(JsonNode object, String prefix) {
        return object.properties().stream()
                .filter(field -> isSet(field.getValue()))
                .flatMap(field -> {
                    String name = prefix + field.getKey();
                    boolean isSection =
                            field.getValue().isObject() && known().anyMatch(it -> it.startsWith(name + "."));
                    return isSection ? namesIn(field.getValue(), name + ".") : Stream.of(name);
                });
    }

    private static boolean isSet(JsonNode value) {
        if (value.isContainerNode()) return !value.isEmpty();
        return value.isBoolean() ? value.asBoolean() : !value.asText("").isEmpty();
    }

    private Stream<String> known() {
        return Stream.concat(honored.stream(), ignored.stream().flatMap(note -> note.fields().stream()));
    }
}
