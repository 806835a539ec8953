package org.carrel.feature.fronts.model;

import java.util.Set;
import org.carrel.domain.session.SessionId;

/// What a front tells its `BalancerState`. Clients are numbered in the order in which they came.
public sealed interface BalancerEvent {
    /// @param taking copies that are ready and take more, as the view of the moment shows them
    record Copies(Set<SessionId> taking) implements BalancerEvent {
        public Copies {
            taking = Set.copyOf(taking);
        }
    }

    record Came(long client) implements BalancerEvent {}

    /// It has the connection that was asked for.
    record Seated(long client) implements BalancerEvent {}

    /// The copy took it not.
    /// @param full it has as many connections as it may have, with those of other fronts; else it can't be reached
    record Refused(long client, SessionId copy, boolean full) implements BalancerEvent {}

    /// A connection to the copy is closed. Also one that was asked for, when its client had gone before it was there.
    record Left(SessionId copy) implements BalancerEvent {}

    /// A client without a connection hung up.
    record Gone(long client) implements BalancerEvent {}

    /// A copy notifies of room, which may be gone by now.
    record Room(SessionId copy) implements BalancerEvent {}

    /// Some time has passed.
    record Tick() implements BalancerEvent {}
}
