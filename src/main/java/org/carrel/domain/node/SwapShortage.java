package org.carrel.domain.node;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.carrel.domain.machine.SwapSpace;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Sleep;

/// Decides which sessions give way when swap space runs short (docs/adr/0100).
public final class SwapShortage {
    private SwapShortage() {}

    /// Returns the sessions that lose their extended timeout so that a tenth of the swap space becomes free. These
    /// are the expendable sessions that have slept longest or, if those hold too little, all sessions.
    public static Set<SessionId> displaced(Collection<Session> sessions, SwapSpace swap) {
        long missingBytes = swap.totalBytes() / 10 - swap.freeBytes();
        if (missingBytes <= 0) return Set.of();
        Set<SessionId> displaced = new HashSet<>();
        List<Session> oldestFirst = sessions.stream()
                .filter(it -> it.state().isLive()
                        && it.sleep().filter(Sleep::isExpendable).isPresent())
                .sorted(Comparator.comparing(it -> it.sleep().orElseThrow().since()))
                .toList();
        for (Session session : oldestFirst) {
            displaced.add(session.id());
            missingBytes -= session.sleep().orElseThrow().swapBytes();
            if (missingBytes <= 0) return displaced;
        }
        sessions.forEach(session -> displaced.add(session.id()));
        return displaced;
    }
}
