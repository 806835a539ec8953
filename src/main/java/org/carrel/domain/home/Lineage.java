package org.carrel.domain.home;

import static org.carrel.domain.Require.require;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.domain.Require;

/// The identity and the history of a home, which tell without any clock whether one copy is older than another.
///
/// The home's node increases the generation before each replication. A number alone is not enough: a home that was
/// restored from a backup counts up to the same numbers again, with other files. So each generation also records its
/// writer, which is new whenever Carrel starts or the home moves. Terms do the same for the log in Raft (Ongaro and
/// Ousterhout, 2014, section 5.3).
///
/// @param home the id of the home, which is never reused
/// @param runs the last `MAX_RUNS` writers, oldest first. A copy from an earlier writer counts as unrelated, so its
///             files are returned to the user and not overwritten
public record Lineage(String home, List<Run> runs) {
    static final int MAX_RUNS = 12;
    private static final Pattern ID = Pattern.compile("[0-9a-z.]{1,40}");

    /// @param generation the last generation that this writer made
    public record Run(String writer, long generation) {
        public Run {
            Require.matching(ID, writer, "the id of a writer");
        }
    }

    public Lineage {
        Require.matching(ID, home, "the id of a home");
        runs = List.copyOf(runs);
        require(runs.size() <= MAX_RUNS, "the history of a home directory can list at most " + MAX_RUNS + " writers");
    }

    /// The lineage of a new home, at generation 0.
    public static Lineage start(UUID home) {
        return new Lineage(home.toString().replace("-", ""), List.of());
    }

    public long generation() {
        return runs.isEmpty() ? 0 : runs.getLast().generation();
    }

    public boolean wasLastWrittenBy(String writer) {
        return !runs.isEmpty() && runs.getLast().writer().equals(writer);
    }

    public Lineage next(String writer) {
        return writtenBy(writer, generation() + 1);
    }

    /// Returns the lineage for a replica that was sent while a full disk prevented the home from recording a new
    /// generation. Such a replica does not count as newer than the home. However, a backup of the home cannot
    /// overwrite the replica, because the backup may lack the replica's files.
    public Lineage unrecorded(String writer) {
        return writtenBy(writer + ".u", generation());
    }

    private Lineage writtenBy(String writer, long generation) {
        List<Run> next = new ArrayList<>(runs);
        if (wasLastWrittenBy(writer)) next.removeLast();
        if (next.size() == MAX_RUNS) next.removeFirst();
        next.add(new Run(writer, generation));
        return new Lineage(home, next);
    }

    /// Whether `other` is this state or an earlier state of the same home. Only then may this copy replace the other.
    public boolean includes(Lineage other) {
        return home.equals(other.home)
                && (other.runs.isEmpty()
                        || runs.stream()
                                .anyMatch(run -> other.wasLastWrittenBy(run.writer())
                                        && run.generation() >= other.generation()));
    }

    public boolean isNewerThan(Lineage other) {
        return includes(other) && generation() > other.generation();
    }

    /// Whether each of the two copies may have changes that the other lacks.
    public boolean divergesFrom(Lineage other) {
        return !includes(other) && !other.includes(this);
    }

    /// Formats the lineage, for example as `5f2c,a1.1:7,b3.2:9`.
    public String text() {
        return home
                + runs.stream()
                        .map(run -> "," + run.writer() + ":" + run.generation())
                        .collect(Collectors.joining());
    }

    public static Lineage parse(String text) {
        String[] parts = text.split(",", -1);
        return new Lineage(
                parts[0], Arrays.stream(parts).skip(1).map(Lineage::run).toList());
    }

    private static Run run(String text) {
        String[] parts = text.split(":", -1);
        require(parts.length == 2, "the history of a home directory must list each writer as WRITER:GENERATION");
        return new Run(parts[0], Long.parseLong(parts[1]));
    }
}
