package org.carrel.domain.sharing;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// An administrator's request to join a session, which the session's owner must approve.
/// @param until when an unanswered request counts as refused
/// @param account the administrator's account, or empty until `Sharing.boundTo` has recorded it
public record JoinRequest(UserId by, ShareRole role, Instant until, Optional<AccountId> account) {
    public static final Duration TTL = Duration.ofMinutes(10);

    JoinRequest boundTo(Optional<AccountId> other) {
        return account.isPresent() ? this : new JoinRequest(by, role, until, other);
    }

    /// Returns the administrator as a participant, after the request was approved.
    Participant granted(Instant now) {
        return new Participant(by, role, now.plus(Sharing.DEFAULT_DURATION), false, Optional.empty(), account);
    }
}
