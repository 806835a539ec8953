package org.carrel.cluster.trust;

import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.Digests;
import org.carrel.base.RandomBytes;

/// Tracks the join tokens that this node has issued. Each token admits one machine. Only digests of the secrets are
/// stored, and all tokens are lost when Carrel restarts.
///
/// Used and expired tokens are remembered for a day, so that a rejection can give the exact reason. This class is
/// thread-safe.
public final class JoinTokenRegistry {
    /// The maximum number of tokens that are valid at the same time.
    static final int MAX_VALID_TOKENS = 20;
    /// The maximum number of tracked tokens, including used and expired ones.
    static final int MAX_TRACKED_TOKENS = 200;

    public static final Duration MIN_LIFETIME = Duration.ofMinutes(1);
    public static final Duration MAX_LIFETIME = Duration.ofHours(24);
    private static final Duration RETENTION = Duration.ofDays(1);
    private static final int SECRET_BYTES = 16;
    private static final int ID_BYTES = 4;

    public enum RedeemResult {
        GOOD,
        /// This node did not issue the token, or the secret is wrong.
        UNKNOWN,
        USED,
        OLD
    }

    private static final class IssuedToken {
        final byte[] digest;
        final Instant expires;
        final Set<Role> roles;
        boolean used;

        IssuedToken(byte[] digest, Instant expires, Set<Role> roles) {
            this.digest = digest;
            this.expires = expires;
            this.roles = Set.copyOf(roles);
        }
    }

    private final String fingerprint;
    private final InstantSource time;
    private final Map<String, IssuedToken> issued = new LinkedHashMap<>();

    /// @param fingerprint the cluster's fingerprint, which is included in each token
    JoinTokenRegistry(String fingerprint, InstantSource time) {
        this.fingerprint = fingerprint;
        this.time = time;
    }

    /// Creates a token.
    /// @param lifetime the lifetime, from `MIN_LIFETIME` to `MAX_LIFETIME`
    /// @param roles the roles that the new node may have; at least one
    /// @param peerAddresses the peer addresses at which the token can be redeemed
    /// @return empty if there are too many tokens
    public synchronized Optional<JoinToken> create(Duration lifetime, Set<Role> roles, List<String> peerAddresses) {
        if (roles.isEmpty()) throw new IllegalArgumentException("a node must have at least one role");
        if (lifetime.compareTo(MIN_LIFETIME) < 0 || lifetime.compareTo(MAX_LIFETIME) > 0)
            throw new IllegalArgumentException("a join token's lifetime must be from 1 minute to 24 hours");
        Instant now = time.instant();
        purgeExpired(now);
        long alive = issued.values().stream()
                .filter(it -> !it.used && now.isBefore(it.expires))
                .count();
        if (alive >= MAX_VALID_TOKENS || issued.size() >= MAX_TRACKED_TOKENS) return Optional.empty();
        String id = RandomBytes.hex(ID_BYTES);
        String secret = RandomBytes.hex(SECRET_BYTES);
        Instant expires = now.plus(lifetime);
        issued.put(id, new IssuedToken(Digests.sha256(secret), expires, roles));
        return Optional.of(new JoinToken(fingerprint, id, secret, expires, peerAddresses));
    }

    /// Checks a token and marks it as used. The result is `GOOD` at most once per token.
    public synchronized RedeemResult redeem(String id, String secret) {
        Instant now = time.instant();
        purgeExpired(now);
        IssuedToken known = issued.get(id);
        if (known == null || !MessageDigest.isEqual(known.digest, Digests.sha256(secret))) return RedeemResult.UNKNOWN;
        if (known.used) return RedeemResult.USED;
        if (!now.isBefore(known.expires)) return RedeemResult.OLD;
        known.used = true;
        return RedeemResult.GOOD;
    }

    /// Returns the roles that the token allows, or an empty set if the token is unknown.
    synchronized Set<Role> roles(String id) {
        IssuedToken known = issued.get(id);
        return known == null ? Set.of() : known.roles;
    }

    /// Returns whether any token is still tracked. If not, clients without a certificate are rejected during the
    /// handshake.
    public synchronized boolean isAnyKnown() {
        purgeExpired(time.instant());
        return !issued.isEmpty();
    }

    private void purgeExpired(Instant now) {
        issued.values().removeIf(token -> now.isAfter(token.expires.plus(RETENTION)));
    }
}
