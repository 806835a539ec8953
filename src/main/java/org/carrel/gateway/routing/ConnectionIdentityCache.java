package org.carrel.gateway.routing;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.domain.route.Origin;
import org.carrel.gateway.http1.RawRequest;

/// Caches the user identity that results from the `Cookie` and `Authorization` headers on one connection. The gateway
/// then need not verify the same cookie for every image on a page.
///
/// Each web origin has its own entry, because a browser reaches the web origins of all its sessions over one HTTP/2
/// connection.
final class ConnectionIdentityCache {
    /// Entries are short-lived, because credentials can expire.
    private static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(3);
    /// The maximum number of web origins in the cache. Adding one more clears the cache.
    static final int MAX_ORIGINS = 32;
    /// If a credential is longer than this, the cache drops all other entries before storing it. An unauthenticated
    /// client can therefore occupy little more memory than one request head.
    private static final int SHORT_CREDENTIAL_BYTES = 2048;

    private record CacheEntry(byte[] credential, Identity identity) {}

    private final Map<Origin, CacheEntry> entries = new HashMap<>(2);
    private long since;
    private long version;

    /// @param current the current version of the identity data. Every revocation changes the version, and a changed
    ///     version clears the cache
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
