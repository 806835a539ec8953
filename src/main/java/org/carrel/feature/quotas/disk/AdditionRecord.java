package org.carrel.feature.quotas.disk;

import java.time.Duration;
import java.time.Instant;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.replication.Latest;

/// What Carrel itself has added to a home. The key is the account ID. The record is replicated, because with shared
/// homes one node may add the files while another node runs the session.
record AdditionRecord(Latest<State> state) {
    private static final Duration RETENTION = Duration.ofDays(30);

    static final RecordType<AdditionRecord> TYPE = RecordType.of(
                    "home-additions", AdditionRecord.class, AdditionRecord::merged, UserRegistry.MAX_USERS)
            .writtenBy(NodeGroup.ALL_NODES)
            .readBy(NodeGroup.ALL_NODES)
            .keptUntil(record -> record.state().value().runsUntil().plus(RETENTION));

    /// @param completed when the last successful addition ended
    /// @param runsUntil a time in the future while an addition is running
    record State(Instant completed, Instant runsUntil) {
        static final State NONE = new State(Instant.EPOCH, Instant.EPOCH);
    }

    AdditionRecord merged(AdditionRecord other) {
        return new AdditionRecord(state.merged(other.state));
    }
}
