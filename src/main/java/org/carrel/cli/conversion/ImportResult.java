package org.carrel.cli.conversion;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.domain.user.UserId;

/// The result of converting another system's configuration to Carrel settings.
/// @param settings the text of a `carrel.yaml` file, which contains no secrets
/// @param apps the number of apps in the settings
/// @param people the users who could sign in to the other system
/// @param notes advice about everything that was not imported or that behaves differently in Carrel
public record ImportResult(String settings, int apps, List<Person> people, List<Note> notes) {
    /// The memory in bytes to reserve for a session if the imported configuration specifies none. An R process
    /// rarely uses less.
    public static final long DEFAULT_RESERVED_MEMORY = 100L << 20;

    public ImportResult {
        people = List.copyOf(people);
        notes = List.copyOf(notes);
    }

    /// @param password the password as written in the imported file
    public record Person(UserId user, String password, Set<String> groups) {
        @Override
        public String toString() {
            return "Person[" + user + "]";
        }
    }

    private static final int MAX_LISTED_LINES = 20;

    /// @param lines the numbers of the affected lines in ascending order, or empty if the note applies to the whole
    ///     file
    public record Note(String source, List<Integer> lines, String message) {
        /// Formats the note like a compiler message: `application.yml:12: …`.
        @Override
        public String toString() {
            String first = lines.isEmpty() ? source : source + ":" + lines.getFirst();
            if (lines.size() < 2) return first + ": " + message;
            String listed = lines.stream()
                    .skip(1)
                    .limit(MAX_LISTED_LINES)
                    .map(String::valueOf)
                    .collect(Collectors.joining(", "));
            int omitted = lines.size() - 1 - MAX_LISTED_LINES;
            String more = (lines.size() == 2 ? " (also on line " : " (also on lines ") + listed
                    + (omitted > 0 ? " and " + omitted + " more" : "") + ")";
            return first + ": " + message + more;
        }
    }

    /// Collects notes, and merges identical notes about several lines into one.
    public static final class Notes {
        private final Map<String, Set<Integer>> linesOf = new LinkedHashMap<>();
        private final String source;

        public Notes(String source) {
            this.source = source;
        }

        public void add(SourcePosition sourcePosition, String message) {
            linesOf.computeIfAbsent(message, _ -> new TreeSet<>()).add(sourcePosition.line());
        }

        /// Returns the notes sorted by line number.
        public List<Note> all() {
            List<Note> notes = new ArrayList<>();
            linesOf.forEach((message, lines) -> notes.add(new Note(source, List.copyOf(lines), message)));
            notes.sort(Comparator.comparing(note -> note.lines().getFirst()));
            return notes;
        }
    }
}
