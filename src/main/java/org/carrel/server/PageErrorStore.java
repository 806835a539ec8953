package org.carrel.server;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.SessionId;
import org.carrel.session.PageErrors;

/// Keeps the errors of sessions' web pages in the replicated store. Each node writes the errors of its own sessions,
/// and gateways read the errors of all sessions (docs/adr/0064).
final class PageErrorStore implements PageErrors {
    private static final int MAX_SESSIONS = 50_000;
    private static final Duration RETENTION = Duration.ofDays(32);
    /// The records are keyed by session ID.
    private static final RecordType<PageError> TYPE = RecordType.of(
                    "page-errors", PageError.class, PageError::merged, MAX_SESSIONS)
            .writtenBy(NodeGroup.ALL_NODES)
            .keptUntil(error -> error.last().plus(RETENTION))
            .validIf((id, _) -> SessionId.isWellFormed(id));

    private final ReplicatedMap<PageError> errors;

    PageErrorStore(ReplicatedStore store) throws IOException {
        errors = store.map(TYPE);
    }

    @Override
    public Optional<PageError> of(SessionId session) {
        return errors.get(session.value());
    }

    void report(SessionId session, PageError error) throws IOException {
        errors.enforce(
                session.value(),
                known -> known.filter(it -> it.mark() == error.mark()).orElse(error));
    }
}
