package org.carrel.gateway;

import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.domain.session.SessionId;
import org.carrel.gateway.restart.HandoverMessage.Holder;
import org.carrel.session.access.AccessRequest.Traffic;

/// Identifies a lease by session, user and kind of traffic.
/// @param by the full identity, because one user's credentials can differ in scopes and expiry
record LeaseKey(SessionId session, Known by, Traffic kind) {
    /// Omits the identity, whose sets are slow to hash. Few users share a session, so collisions are rare.
    @Override
    public int hashCode() {
        return 31 * session.hashCode() + kind.ordinal();
    }

    /// Returns this key in the form that is sent to the new process in a hot restart.
    Holder holder() {
        return Holder.of(session, by, kind);
    }
}
