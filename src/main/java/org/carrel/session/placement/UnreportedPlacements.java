package org.carrel.session.placement;

import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.placement.PlacementOutcome;
import org.carrel.domain.placement.PlacementState;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;

/// Keeps the placements that succeeded between two polls, until their clients ask again.
///
/// Otherwise, the next poll would start another placement, which would report a new session as an existing one. In a
/// burst, that placement would also wait behind all others, and could again finish between two polls.
final class UnreportedPlacements {
    private record Entry(Placement placement, Instant until) {}

    private final Views views;
    private final InstantSource time;
    private final SequencedMap<Placements.Ticket, Entry> entries = new LinkedHashMap<>();

    UnreportedPlacements(Views views, InstantSource time) {
        this.views = views;
        this.time = time;
    }

    synchronized void add(Placements.Ticket ticket, Placement placement) {
        if (placement.unreportedResult().isEmpty()) return;
        removeExpired();
        entries.putLast(ticket, new Entry(placement, time.instant().plus(PlacementState.RENEWAL_TIMEOUT)));
        if (entries.size() > Placements.MAX_PLACEMENTS) entries.pollFirstEntry();
    }

    /// Removes and returns the ticket's result, unless its session has since stopped or become unreachable.
    synchronized Optional<PlacementOutcome.Placed> take(Placements.Ticket ticket) {
        removeExpired();
        return Optional.ofNullable(entries.remove(ticket))
                .flatMap(entry -> entry.placement().unreportedResult())
                .flatMap(this::withCurrentState);
    }

    private Optional<PlacementOutcome.Placed> withCurrentState(PlacementOutcome.Placed placed) {
        View view = views.current();
        // A new session on another node takes a moment to appear in the view.
        Session session = view.session(placed.session().id()).orElse(placed.session());
        boolean isUsable = session.state().isLive()
                && !(session.state() instanceof SessionState.Draining)
                && view.unreachableSince(session).isEmpty();
        return isUsable
                ? Optional.of(new PlacementOutcome.Placed(placed.node(), session, placed.isNew()))
                : Optional.empty();
    }

    private void removeExpired() {
        Instant now = time.instant();
        while (!entries.isEmpty() && now.isAfter(entries.firstEntry().getValue().until())) entries.pollFirstEntry();
    }
}
