package org.carrel.gateway;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.domain.route.Origin;
import org.carrel.gateway.http1.RawRequest;

/// Caches the identity for the `Cookie` and `Authorization` headers on one connection, so that the same cookie is not
/// verified for every image on a page. Entries are kept per origin, because one HTTP/2 connection serves all of a
/// browser's sessions.
final class ConnectionIdentityCache {
    /// Entries are short-lived, because credentials can expire.
    private static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(3);
    /// The cache is cleared when it would exceed this number of origins.
    static final int MAX_ORIGINS = 32;
    /// A longer credential replaces all other entries. This limits the memory for an unauthenticated connection to
    /// little more than one request head.
    private static final int SHORT_CREDENTIAL_BYTES = 2048;

    private record CacheEntry(byte[] credential, Identity identity) {}

    private final Map<Origin, CacheEntry> entries = new HashMap<>(2);
    private long since;
    private long version;

    /// @param current the version of the identity data, which changes on every revocation and then clears the cache
    Optional<Identity> find(RawRequest request, Origin origin, long current, long now) {
        if (current != version || now - since > TTL_NANOS || entries.isEmpty()) {
            entries.clear();
            version = current;
            since = now;
        }
        CacheEntry found = entries.get(origin);
        return found != null && request.hasCredentials(found.credential)
                ? Optional.of(found.identity)
                : Optional.empty();
    }

    /// Caches an identity after `find` has returned empty.
    void put(RawRequest request, Origin origin, Identity identity) {
        byte[] credential = request.credentials();
        if (entries.size() == MAX_ORIGINS || credential.length > SHORT_CREDENTIAL_BYTES) entries.clear();
        entries.put(origin, new CacheEntry(credential, identity));
    }
}
