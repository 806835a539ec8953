package org.carrel.peer.rpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.ThreadLocalRandom;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.SessionChanges;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.jspecify.annotations.Nullable;

/// Provides other nodes with updates about this node's sessions. The first response lists all sessions. Later responses
/// list only the changes since the caller's cursor.
///
/// Full lists proved too expensive: when many sessions started at once, sending the lists cost more than starting the
/// sessions.
final class SessionUpdates {
    /// The maximum number of removed sessions to remember. A caller that has missed more removals receives the full
    /// list.
    static final int MAX_REMOVED_SESSIONS = 1_000;

    private final Views views;
    /// A random ID of this process, which is part of every cursor. A cursor with another ID is invalid, because the
    /// sequence numbers of changes begin again when Carrel restarts.
    private final String instanceId =
            Long.toHexString(ThreadLocalRandom.current().nextLong());

    private final SessionChanges sessionChanges = new SessionChanges();
    /// The sessions in the order of their last change.
    private final SequencedMap<SessionId, TrackedSession> present = new LinkedHashMap<>();
    private final Deque<RemovedSession> removed = new ArrayDeque<>();
    private long version = -1;
    private long sequence;
    private long oldestSequence;

    private record TrackedSession(Session session, long sequence) {}

    private record RemovedSession(SessionId id, long sequence) {}

    /// @param cursor the cursor for the next request
    /// @param isFullList whether `changed` is the full list, which replaces all earlier updates
    record Update(String cursor, boolean isFullList, List<Session> changed, List<SessionId> removed) {
        boolean hasChanges() {
            return isFullList || !changed.isEmpty() || !removed.isEmpty();
        }
    }

    /// @param views the views of this node's agent, not of the whole cluster
    SessionUpdates(Views views) {
        this.views = views;
    }

    /// Returns the changes since the cursor, waiting for a change if necessary. The result is empty if the timeout
    /// expires first.
    /// @param cursor the cursor from the previous response, or null to get the full list
    Update awaitChanges(@Nullable String cursor, Duration timeout) throws InterruptedException {
        Update update = changesSince(cursor);
        if (update.hasChanges()) return update;
        long deadline = System.nanoTime() + timeout.toNanos();
        try (Feed<View> changes = views.follow()) {
            while (!update.hasChanges() && !changes.ended() && System.nanoTime() < deadline) {
                changes.next(Duration.ofNanos(deadline - System.nanoTime()));
                update = changesSince(cursor);
            }
        }
        return update;
    }

    private synchronized Update changesSince(@Nullable String cursor) {
        refresh();
        long from = sequenceOf(cursor);
        List<Session> changed = present.reversed().values().stream()
                .takeWhile(it -> it.sequence > from)
                .map(TrackedSession::session)
                .toList()
                .reversed();
        List<SessionId> removedIds = removed.reversed().stream()
                .takeWhile(it -> from >= 0 && it.sequence > from)
                .map(RemovedSession::id)
                .toList()
                .reversed();
        return new Update(instanceId + "-" + sequence, from < 0, changed, removedIds);
    }

    /// Returns the sequence number in the cursor, or -1 if the cursor is missing, invalid or too old.
    private long sequenceOf(@Nullable String cursor) {
        if (cursor == null || !cursor.startsWith(instanceId + "-")) return -1;
        try {
            long from = Long.parseLong(cursor.substring(instanceId.length() + 1));
            return from < oldestSequence || from > sequence ? -1 : from;
        } catch (NumberFormatException none) {
            return -1;
        }
    }

    private void refresh() {
        View view = views.current();
        if (view.version() == version) return;
        version = view.version();
        sequence++;
        SessionChanges.Difference difference = sessionChanges.advanceTo(view);
        for (Session session : difference.changed())
            present.putLast(session.id(), new TrackedSession(session, sequence));
        for (SessionId id : difference.removed()) {
            present.remove(id);
            removed.add(new RemovedSession(id, sequence));
        }
        while (removed.size() > MAX_REMOVED_SESSIONS) oldestSequence = removed.remove().sequence;
    }
}
