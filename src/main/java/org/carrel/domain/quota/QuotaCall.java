package org.carrel.domain.quota;

import java.time.Duration;
import java.util.List;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;

/// A request to the quota server. All calls are idempotent and may be resent.
public sealed interface QuotaCall {
    SessionKey key();

    /// Requests a permit to start a session. The call is repeated while the user waits, including while the user
    /// waits for capacity.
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

    /// Reports that the request started this session. The permit keeps counting until the session's node also
    /// reports the session.
    record Started(SessionKey key, String requestId, SessionId session) implements QuotaCall {}

    /// Releases the permit of a request that will not start a session.
    record Release(SessionKey key, String requestId) implements QuotaCall {}
}
