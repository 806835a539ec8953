package org.carrel.feature.fronts.model;

import java.time.Duration;
import org.carrel.domain.session.SessionId;

/// An action that a TCP front must perform for its load balancer.
public sealed interface BalancerEffect {
    /// Opens a connection to a replica. On failure, the TCP front reports `Refused`. On success, it reports
    /// `Connected` and later `ConnectionClosed`.
    record Connect(long client, SessionId replica) implements BalancerEffect {}

    /// Rejects a client because no replica had a free connection in time.
    record Reject(long client) implements BalancerEffect {}

    /// Requests a `CapacityAvailable` event as soon as the replica may accept another connection.
    /// @param waited how long the first client in the queue has waited
    record Subscribe(SessionId replica, Duration waited) implements BalancerEffect {}

    record Unsubscribe(SessionId replica) implements BalancerEffect {}
}
