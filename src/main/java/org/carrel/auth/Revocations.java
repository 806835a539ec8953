package org.carrel.auth;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.user.Owner;

/// Records which sign-ins have been revoked. A cookie's signature stays valid after a sign-out, so every gateway needs
/// these records to reject the cookie. A sign-out takes effect even if the disk is full.
public final class Revocations {
    public static final int MAX_SIGN_OUTS = 50_000;

    /// How long a sign-out is stored. A disconnected gateway may miss the sign-out and keep renewing the cookie, so
    /// the period covers the maximum age of a sign-in. The extra day allows for a clock that is behind.
    static final Duration RETENTION = PortalCookie.MAX_SIGN_IN_AGE.plusDays(1);

    private static final Pattern SIGN_IN_ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");
    private static final String CUTOFF_KEY = "cookies";
    private static final int MAX_USERS = 200_000;
    /// Dropping sorts all sign-outs and replicates a new cutoff, so it makes room for many more at once.
    private static final int KEPT_AFTER_DROP = MAX_SIGN_OUTS - 1_000;

    /// The time at which each sign-in ended, keyed by the sign-in ID or by the mark of its `ProviderSession`.
    private static final RecordType<Instant> SIGN_OUTS = RecordType.of(
                    "sign-outs", Instant.class, PortalCookie::earlier, 2 * MAX_SIGN_OUTS)
            .keptUntil(at -> at.plus(RETENTION))
            .validIf((id, _) -> SIGN_IN_ID.matcher(id).matches())
            .failingOnDamage();
    private static final RecordType<UserSignOuts> USER_SIGN_OUTS = RecordType.of(
                    "user-sign-outs", UserSignOuts.class, UserSignOuts::merged, MAX_USERS)
            .failingOnDamage();
    /// A cutoff time: all cookies that were issued earlier are refused. When more than `MAX_SIGN_OUTS` sign-outs
    /// are stored, the cutoff replaces the oldest ones.
    private static final RecordType<Instant> CUTOFF = RecordType.of(
                    "sign-out-cutoff",
                    Instant.class,
                    (Instant one, Instant other) -> one.isAfter(other) ? one : other,
                    1)
            .failingOnDamage();

    private final ReplicatedMap<Instant> signOuts;
    private final ReplicatedMap<UserSignOuts> userSignOuts;
    private final ReplicatedMap<Instant> cutoff;
    private final InstantSource clock;

    Revocations(ReplicatedStore store, InstantSource clock) throws IOException {
        this.signOuts = store.map(SIGN_OUTS);
        this.userSignOuts = store.map(USER_SIGN_OUTS);
        this.cutoff = store.map(CUTOFF);
        this.clock = clock;
        signOuts.warnNear("recent-sign-outs", MAX_SIGN_OUTS, this::countRecent);
    }

    /// Expired sign-outs stay in the store until its file is compacted.
    private int countRecent() {
        Instant oldest = clock.instant().minus(RETENTION);
        return (int) signOuts.all().values().stream().filter(oldest::isBefore).count();
    }

    /// @param providerMark the mark of the user's session at an identity provider
    String newSignInId(Owner user, Optional<String> providerMark) {
        return SignInId.create(signOutsOf(user).lastNumber(), providerMark);
    }

    public boolean isRevoked(String signInId, Instant issued) {
        Map<String, Instant> ended = signOuts.all();
        return cutoff.get(CUTOFF_KEY).filter(issued::isBefore).isPresent()
                || ended.containsKey(signInId)
                || ProviderSession.markOf(signInId).filter(ended::containsKey).isPresent();
    }

    boolean hasEnded(SignedIn signedIn) {
        return isRevoked(signedIn.login(), signedIn.issued())
                || !userSignOuts.all().isEmpty() && signOutsOf(signedIn.user()).ends(signedIn);
    }

    /// Increases after every sign-out.
    long version() {
        return signOuts.version() + userSignOuts.version() + cutoff.version();
    }

    /// Ends one sign-in. On an agent-only node, the sign-out takes effect locally, but other nodes do not accept
    /// it.
    public void revoke(String signInId) {
        signOuts.merge(Map.of(signInId, clock.instant()));
        if (signOuts.all().size() > MAX_SIGN_OUTS) dropOldest();
        signOuts.awaitReplication();
    }

    /// Ends all sign-ins of a user.
    /// @param spared a sign-in that stays valid
    void revokeAll(Owner user, Optional<String> spared) throws IOException {
        userSignOuts.enforce(
                UserSignOuts.keyOf(user),
                known -> known.orElse(UserSignOuts.NONE).plus(clock.instant(), UserSignOuts.exemptionKey(spared)));
        userSignOuts.awaitReplication();
    }

    /// Refuses every cookie that was issued before the given time. A time in the future is ignored, because it
    /// would lock out all users.
    public void refuseBefore(Instant time) {
        if (!time.isAfter(clock.instant())) cutoff.merge(Map.of(CUTOFF_KEY, time));
    }

    private void dropOldest() {
        Instant newestToDrop = signOuts.all().values().stream()
                .sorted()
                .limit(Math.max(1, signOuts.all().size() - KEPT_AFTER_DROP))
                .max(Instant::compareTo)
                .orElse(Instant.EPOCH);
        refuseBefore(PortalCookie.earlier(newestToDrop.plusSeconds(1), clock.instant()));
        cutoff.get(CUTOFF_KEY).ifPresent(refusedBefore -> signOuts.forget((_, at) -> at.isBefore(refusedBefore)));
    }

    private UserSignOuts signOutsOf(Owner user) {
        return userSignOuts.get(UserSignOuts.keyOf(user)).orElse(UserSignOuts.NONE);
    }

    public Records records() {
        return new Records(signOuts, userSignOuts, cutoff);
    }

    public record Records(
            ReplicatedMap<Instant> signOuts, ReplicatedMap<UserSignOuts> userSignOuts, ReplicatedMap<Instant> cutoff) {}
}
