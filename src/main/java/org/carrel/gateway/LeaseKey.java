package org.carrel.gateway;

import org.carrel.domain.session.SessionId;
import org.carrel.gateway.restart.Message.Holder;
import org.carrel.session.access.AccessRequest.Traffic;
import org.carrel.auth.identity.Identities.Identity.Known;

/// What a lease is for: one user's traffic of one kind to one session.
/// @param by all of it: the same user may hold proofs that allow less, or end sooner
record LeaseKey(SessionId session, Known by, Traffic kind) {
    /// Few users share a session, so its name tells nearly all; the sets of a principal are slow to hash.
    @Override
    public int hashCode() {
        return 31 * session.hashCode() + kind.ordinal();
    }

    /// as it is told to another Carrel
    Holder holder() {
        return Holder.of(session, by, kind);
    }
}
