package org.carrel.domain.home;

import static org.carrel.domain.Require.require;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.domain.Require;

/// The ID and the history of a home directory. They show which of two copies is older, without relying on clocks.
///
/// The home node increments a generation number before each replication. After a restore from a backup, the same
/// numbers occur again with different files. To tell these apart, each generation also records a writer ID. The writer
/// ID changes whenever Carrel starts or the home directory moves. It plays the role of a term in Raft (Ongaro and
/// Ousterhout, 2014, section 5.3).
/// @param home the ID of the home directory, which is never reused
/// @param runs the last `MAX_RUNS` writers, oldest first. A copy from an even older writer counts as unrelated. Carrel
///     returns an unrelated copy to the user and does not overwrite it
public record Lineage(String home, List<Run> runs) {
    static final int MAX_RUNS = 12;
    private static final Pattern ID = Pattern.compile("[0-9a-z.]{1,40}");
    private static final String FORMER_HOME = "former.";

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

    /// Returns the lineage to give a replica when the home node's disk is too full to record a new generation.
    ///
    /// The replica does not count as newer than the home directory. The replica may still have files that a backup
    /// lacks, so this lineage prevents a backup from overwriting it.
    public Lineage unrecorded(String writer) {
        return writtenBy(writer + ".u", generation());
    }

    /// Returns a lineage that diverges from this one and from all later ones. A replica with those is then
    /// returned to the user instead of being overwritten.
    public Lineage branch(String writer) {
        if (runs.isEmpty()) return next(writer);
        return writtenBy(runs.getLast().writer(), generation() - 1).writtenBy(writer, generation() + 1);
    }

    /// Returns the lineage for a former home's replica. It is unrelated to the current home, which the replica
    /// can therefore never replace. It also changes with the boot of the former home's node, so that a
    /// directory that a power cut may have damaged never replaces its replica.
    public Lineage asFormerHome(String boot) {
        return new Lineage(FORMER_HOME + Integer.toHexString((text() + " " + boot).hashCode()), List.of());
    }

    public boolean isOfFormerHome() {
        return home.startsWith(FORMER_HOME);
    }

    private Lineage writtenBy(String writer, long generation) {
        List<Run> next = new ArrayList<>(runs);
        if (wasLastWrittenBy(writer)) next.removeLast();
        if (next.size() == MAX_RUNS) next.removeFirst();
        next.add(new Run(writer, generation));
        return new Lineage(home, next);
    }

    /// Returns whether `other` describes the same home directory, in the same or an earlier state. Only then may
    /// this copy replace the other copy.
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
