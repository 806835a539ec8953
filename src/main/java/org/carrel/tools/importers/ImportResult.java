package org.carrel.tools.importers;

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

/// What the settings of another system come to here.
/// @param settings text of a `carrel.yaml`, without any secret
/// @param apps     how many there are in it
/// @param people   who could sign in there
/// @param notes    all that isn't carried over, or means something else, with what to do
public record ImportResult(String settings, int apps, List<Person> people, List<Note> notes) {
    /// Bytes that are kept free for a session where nothing was kept free before. Hardly an R takes less.
    static final long COUNTED = 100L << 20;

    public ImportResult {
        people = List.copyOf(people);
        notes = List.copyOf(notes);
    }

    /// @param password as it stood there
    public record Person(UserId user, String password, Set<String> groups) {
        @Override
        public String toString() {
            return "Person[" + user + "]";
        }
    }

    private static final int LINES_MOST = 20;

    /// @param lines of the file it is about, in their order; none: it is about all
    public record Note(String source, List<Integer> lines, String what) {
        /// `application.yml:12: …`, as compilers write it
        @Override
        public String toString() {
            String first = lines.isEmpty() ? source : source + ":" + lines.getFirst();
            String more = lines.size() < 2
                    ? ""
                    : (lines.size() == 2 ? " (also on line " : " (also on lines ")
                            + lines.stream()
                                    .skip(1)
                                    .limit(LINES_MOST)
                                    .map(String::valueOf)
                                    .collect(Collectors.joining(", "))
                            + (lines.size() > LINES_MOST + 1 ? " and " + (lines.size() - LINES_MOST - 1) + " more" : "")
                            + ")";
            return first + ": " + what + more;
        }
    }

    /// Collects notes; the same one on several lines is said once.
    static final class Notes {
        private final Map<String, Set<Integer>> linesOf = new LinkedHashMap<>();
        private final String source;

        Notes(String source) {
            this.source = source;
        }

        void add(SourcePosition sourcePosition, String what) {
            linesOf.computeIfAbsent(what, _ -> new TreeSet<>()).add(sourcePosition.line());
        }

        /// by line
        List<Note> all() {
            List<Note> notes = new ArrayList<>();
            linesOf.forEach((what, lines) -> notes.add(new Note(source, List.copyOf(lines), what)));
            notes.sort(Comparator.comparing(note -> note.lines().getFirst()));
            return notes;
        }
    }
}
