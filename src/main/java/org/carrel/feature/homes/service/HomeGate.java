package org.carrel.feature.homes.service;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.user.Owner;

/// Delays a user's sessions until this node has compared the user's home with its replicas. Otherwise, a node with a
/// new disk or an old backup would start a session with the wrong files.
///
/// If no `Replicator` runs, sessions are not delayed, because nothing could be recovered.
final class HomeGate {
    /// How long a start request waits for the check of the user's home directory. The request is retried after a
    /// timeout. The wait must be shorter than the request's lock (`KeyLock.TOKEN_TTL`).
    private static final Duration TIMEOUT = Duration.ofMillis(1500);

    private final HomeRegistry registry;
    private final Map<Owner, Result> results = new ConcurrentHashMap<>();
    private final Set<Owner> created = ConcurrentHashMap.newKeySet();
    private volatile Optional<Checker> checker = Optional.empty();
    private volatile boolean isStarting;

    interface Checker {
        /// Whether there is no other node that could have a replica.
        boolean isAlone();

        /// Returns whether a completed check has asked each currently reachable node for its replicas.
        boolean hasAskedAll();

        void checkSoon();
    }

    /// The result of checking one home directory.
    /// @param location the directory's location at the time of the check. If the directory moves, the result no
    ///     longer applies
    private record Result(Entry location, Optional<String> problem) {}

    HomeGate(HomeRegistry registry) {
        this.registry = registry;
    }

    void setStarting(boolean starting) {
        isStarting = starting;
        roundFinished();
    }

    void checkWith(Checker running) {
        checker = Optional.of(running);
    }

    /// Waits until the user's home directory has been compared with its replicas.
    /// @return false on a timeout
    boolean awaitChecked(Owner user) throws InterruptedException {
        if (isChecked(user)) return true;
        checker.ifPresent(Checker::checkSoon);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        synchronized (this) {
            while (!isChecked(user)) {
                long left = deadline - System.nanoTime();
                if (left <= 0) return false;
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        }
        return true;
    }

    boolean isChecked(Owner user) {
        if (isStarting) return false;
        if (!user.hasPersistentHome() || checker.map(Checker::isAlone).orElse(true)) return true;
        // This also applies to a user without a home: a node with a new disk may not know the location yet.
        if (!checker.orElseThrow().hasAskedAll()) return false;
        return !registry.isHere(user) || result(user).isPresent();
    }

    Optional<String> problem(Owner user) {
        return checker.map(Checker::isAlone).orElse(true)
                ? Optional.empty()
                : result(user).flatMap(Result::problem);
    }

    private Optional<Result> result(Owner user) {
        return Optional.ofNullable(results.get(user))
                .filter(result -> registry.entry(user).equals(Optional.of(result.location())));
    }

    /// @param problem the reason why no session may start, including what to do about it
    void record(Owner user, Entry location, Optional<String> problem) {
        Result result = new Result(location, problem);
        // A round that started before the home moved must not replace the result for the new location.
        results.merge(user, result, (known, _) -> known.location().version() > location.version() ? known : result);
    }

    synchronized void roundFinished() {
        notifyAll();
    }

    /// Records that the user's first session is about to create the home directory. Until then, the missing
    /// directory does not count as data loss.
    void noteCreated(Owner user, Entry location) {
        created.add(user);
        record(user, location, Optional.empty());
    }

    /// Whether the home's directory has yet to be created for the first time.
    boolean isNotCreatedYet(StoredCopy home) {
        if (home.exists()) created.remove(home.user());
        return created.contains(home.user());
    }
}
