package org.carrel.feature.publishing.runs;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The recent runs of one app, newest first. Successful runs are counted separately, so that a series of failures never
/// removes the last good output.
public record RunHistory(List<Run> runs) {
    public static final int RUNS_KEPT = 30;
    public static final int SUCCESSES_KEPT = 30;
    public static final RunHistory EMPTY = new RunHistory(List.of());

    public RunHistory {
        runs = List.copyOf(runs);
    }

    public Optional<Run> find(String id) {
        return runs.stream().filter(run -> run.id().equals(id)).findFirst();
    }

    /// Returns the newest run of this version that produced an output.
    public Optional<Run> latestOutput(int version) {
        return runs.stream()
                .filter(run -> run.version() == version && run.output().isPresent())
                .findFirst();
    }

    /// Returns when the last run of this version ended, if that run failed. A run in progress does not count.
    Optional<Instant> failedAt(int version) {
        return runs.stream()
                .filter(run -> run.version() == version)
                .flatMap(run -> run.result().stream())
                .findFirst()
                .filter(result -> !result.succeeded())
                .map(RunResult::at);
    }

    /// Returns the oldest run in progress. There can be several after a partition.
    public Optional<Run> active() {
        return runs.reversed().stream().filter(Run::isRunning).findFirst();
    }

    RunHistory with(Run run) {
        return merged(new RunHistory(List.of(run)));
    }

    long nextSequence() {
        return runs.isEmpty() ? 1 : runs.getFirst().sequence() + 1;
    }

    public RunHistory merged(RunHistory other) {
        Map<String, Run> byId = Stream.concat(runs.stream(), other.runs.stream())
                .collect(Collectors.toMap(Run::id, run -> run, Run::merged));
        List<Run> all = byId.values().stream()
                .sorted(Comparator.comparingLong(Run::sequence)
                        .thenComparing(Run::due)
                        .thenComparing(Run::id)
                        .reversed())
                .toList();
        return new RunHistory(Stream.concat(
                        all.stream().limit(RUNS_KEPT),
                        all.stream().filter(Run::succeeded).limit(SUCCESSES_KEPT))
                .distinct()
                .toList());
    }
}
