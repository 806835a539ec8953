package org.carrel.domain.quota;

import java.time.Duration;
import java.util.List;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;

/// A request to the quota server. All calls are idempotent and may be resent.
public sealed interface QuotaCall {
    SessionKey key();

    /// Requests a permit to start a session. The caller repeats this call as long as the user waits, either for the
    /// permit or for a node with free capacity.
    /// @param requestId the idempotency key of the request
    /// @param limits all limits that apply to the session
    /// @param waits whether to queue the request if a limit has been reached
    /// @param waited how long the user has waited
    /// @param retryInterval the time within which a queued request is repeated, at most 10 seconds
    record Acquire(
            SessionKey key,
            String requestId,
            List<Limit> limits,
            boolean waits,
            Duration waited,
            Duration retryInterval)
            implements QuotaCall {
        public Acquire {
            limits = List.copyOf(limits);
        }
    }

    /// Tells the quota server that the request started this session. The request's permit counts toward the limits
    /// until the session appears in its node's report.
    record Started(SessionKey key, String requestId, SessionId session) implements QuotaCall {}

    /// Releases the permit of a request that will not start a session.
    record Release(SessionKey key, String requestId) implements QuotaCall {}
}
