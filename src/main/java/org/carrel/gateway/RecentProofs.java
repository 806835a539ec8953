package org.carrel.gateway;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.route.Origin;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.auth.identity.Identities.Identity;

/// What the bytes of `Cookie` and `Authorization` have lately proved on one connection, so that the same cookie isn't
/// checked for every picture of a page. By origin: over HTTP/2 one connection serves all of a browser's sessions.
final class RecentProofs {
    /// Proofs also end with time.
    private static final long LIFE_NANOS = TimeUnit.SECONDS.toNanos(3);
    /// One more, and all are forgotten.
    static final int MOST_ORIGINS = 32;
    /// Longer ones are remembered for one origin only: a stranger's connection keeps little more than one head.
    private static final int SHORT_PROOF_BYTES = 2048;

    private record Proved(byte[] proof, Identity identity) {}

    private final Map<Origin, Proved> proved = new HashMap<>(2);
    private long since;
    private long version;

    /// @param current version of all identities: after any revocation nothing is remembered
    Optional<Identity> find(RawRequest request, Origin origin, long current, long now) {
        if (current != version || now - since > LIFE_NANOS || proved.isEmpty()) {
            proved.clear();
            version = current;
            since = now;
        }
        Proved found = proved.get(origin);
        return found != null && request.hasProof(found.proof) ? Optional.of(found.identity) : Optional.empty();
    }

    /// What `find` has just not found.
    void remember(RawRequest request, Origin origin, Identity identity) {
        byte[] proof = request.proof();
        if (proved.size() == MOST_ORIGINS || proof.length > SHORT_PROOF_BYTES) proved.clear();
        proved.put(origin, new Proved(proof, identity));
    }
}
