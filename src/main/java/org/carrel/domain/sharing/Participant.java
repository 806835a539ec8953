package org.carrel.domain.sharing;

import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// A user who has joined another user's session.
/// @param until when the participant's access expires
/// @param here whether the participant recently had a page open
/// @param link the ID of the share link that the participant used; empty for an administrator who asked to join
/// @param account the participant's account, or empty until `Sharing.boundTo` has recorded it
public record Participant(
        UserId user, ShareRole role, Instant until, boolean here, Optional<String> link, Optional<AccountId> account) {
    Participant here(boolean now) {
        return now == here ? this : new Participant(user, role, until, now, link, account);
    }

    Participant boundTo(Optional<AccountId> other) {
        return account.isPresent() ? this : new Participant(user, role, until, here, link, other);
    }
}
