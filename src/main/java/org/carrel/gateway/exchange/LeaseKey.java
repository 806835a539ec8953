package org.carrel.gateway.exchange;

import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.domain.session.SessionId;
import org.carrel.gateway.restart.HandoverMessage.Holder;
import org.carrel.session.access.AccessRequest.Traffic;

/// Identifies a `HeldLease` by session, user and kind of traffic.
/// @param by the user and the credential. The user name alone is not enough, because one user's credentials can differ
///     in scopes and expiry
public record LeaseKey(SessionId session, Known by, Traffic kind) {
    /// Leaves the user's identity (`by`) out of the hash, because its sets of groups and scopes are slow to hash.
    /// Few users share a session, so collisions are rare.
    @Override
    public int hashCode() {
        return 31 * session.hashCode() + kind.ordinal();
    }

    /// Returns this key in the form that is sent to the new process in a hot restart.
    public Holder holder() {
        return Holder.of(session, by, kind);
    }
}
