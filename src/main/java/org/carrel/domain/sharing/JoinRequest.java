package org.carrel.domain.sharing;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// An administrator asks a session's owner to be let in.
/// @param until when it counts as refused
/// @param account empty until `Sharing.boundTo` has recorded it
public record JoinRequest(UserId by, ShareRole role, Instant until, Optional<AccountId> account) {
    public static final Duration LIFE = Duration.ofMinutes(10);

    JoinRequest boundTo(Optional<AccountId> other) {
        return account.isPresent() ? this : new JoinRequest(by, role, until, other);
    }

    /// The administrator as a guest, after the request was granted.
    Participant granted(Instant now) {
        return new Participant(by, role, now.plus(Sharing.USUAL), false, Optional.empty(), account);
    }
}
