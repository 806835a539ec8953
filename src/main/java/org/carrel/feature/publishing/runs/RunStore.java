package org.carrel.feature.publishing.runs;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.model.PublishedApp;

/// The runs of published apps in the replicated store, by GUID. Only gateways write them. Every node reads them, to
/// fetch and serve their outputs.
public record RunStore(ReplicatedMap<RunHistory> records) {
    private static final int MAX_RECORDS = 5000;

    public static final RecordType<RunHistory> TYPE = RecordType.of(
                    "published-runs", RunHistory.class, RunHistory::merged, MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES)
            .pruning();

    public RunHistory of(String guid) {
        return records.get(guid).orElse(RunHistory.EMPTY);
    }

    /// Returns when the last run of the app's live version ended, if that run failed.
    public Optional<Instant> failedAt(PublishedApp app) {
        return records.get(app.guid()).flatMap(runs -> app.history().live().flatMap(live -> runs.failedAt(live.id())));
    }

    /// Adds a run, unless the app already has that run or a run in progress.
    /// @return whether the run was added
    /// @throws IOException if the disk is full, which leaves the run to another gateway
    public boolean save(String guid, Run run) throws IOException {
        AtomicBoolean isAdded = new AtomicBoolean();
        records.update(guid, known -> {
            RunHistory history = known.orElse(RunHistory.EMPTY);
            isAdded.set(history.active().isEmpty() && history.find(run.id()).isEmpty());
            return isAdded.get() ? history.with(run.withSequence(history.nextSequence())) : history;
        });
        records.awaitReplication();
        return isAdded.get();
    }

    /// Records that a run must stop, even if the disk is full. The gateway that follows the run then stops its
    /// execution.
    public void stop(String guid, Run run, Message reason) throws WriteRefused {
        records.enforce(
                guid,
                known -> known.map(it -> it.with(run.withStopReason(Optional.of(reason))))
                        .orElse(RunHistory.EMPTY));
        records.awaitReplication();
    }

    /// Replaces the record of a run unless it has changed, and waits briefly until the other nodes have the new record.
    /// @return whether the new record is in effect, which is false if another gateway's record has won
    public boolean replace(String guid, Run seen, Run next) throws WriteRefused {
        records.enforce(
                guid,
                known -> known.map(it -> it.runs().contains(seen) ? it.with(next) : it)
                        .orElse(RunHistory.EMPTY));
        records.awaitReplication();
        return of(guid).runs().contains(next);
    }

    /// Deletes a run's output, even if the disk is full. The run and its log are kept.
    public void deleteOutput(String guid, Run run) throws WriteRefused {
        records.enforce(guid, known -> known.orElse(RunHistory.EMPTY).with(run.withoutOutput()));
        records.awaitReplication();
    }
}
