package org.carrel.feature.fronts.model;

import java.util.Set;
import org.carrel.domain.session.SessionId;

/// An event that a TCP front reports to its `BalancerState`. Clients are numbered in order of arrival.
public sealed interface BalancerEvent {
    /// Reports the current set of replicas.
    /// @param accepting the replicas that are ready and accept new connections, according to the current view
    record ReplicasChanged(Set<SessionId> accepting) implements BalancerEvent {
        public ReplicasChanged {
            accepting = Set.copyOf(accepting);
        }
    }

    record ClientArrived(long client) implements BalancerEvent {}

    /// The connection to the replica was established for the client.
    record Connected(long client) implements BalancerEvent {}

    /// The replica did not accept the connection.
    /// @param full true if the replica has reached its limit on connections from all gateways together. False if
    ///     the replica is unreachable
    record Refused(long client, SessionId replica, boolean full) implements BalancerEvent {}

    /// A connection to the replica was closed. This event is also reported if the client disconnected while the
    /// connection was being opened.
    record ConnectionClosed(SessionId replica) implements BalancerEvent {}

    /// A client disconnected before it was connected to a replica.
    record ClientDisconnected(long client) implements BalancerEvent {}

    /// A replica reported that it can accept another connection. Another gateway may have used that capacity in the
    /// meantime.
    record CapacityAvailable(SessionId replica) implements BalancerEvent {}

    /// Some time has passed.
    record Tick() implements BalancerEvent {}
}
