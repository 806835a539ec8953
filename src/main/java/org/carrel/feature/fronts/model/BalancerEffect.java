package org.carrel.feature.fronts.model;

import java.time.Duration;
import org.carrel.domain.session.SessionId;

/// What a front is to do.
public sealed interface BalancerEffect {
    /// Try to open a connection; followed by `Seated` and one day `Left`, or by `Refused`.
    record Ask(long client, SessionId copy) implements BalancerEffect {}

    /// Nothing was free for it in time.
    record TurnAway(long client) implements BalancerEffect {}

    /// Ask to be notified by `Room` when the copy may have some.
    /// @param waited by the first in the queue
    record LeaveWord(SessionId copy, Duration waited) implements BalancerEffect {}

    record TakeWordBack(SessionId copy) implements BalancerEffect {}
}
