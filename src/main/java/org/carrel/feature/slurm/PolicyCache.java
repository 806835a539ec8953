package org.carrel.feature.slurm;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.SlurmCommand.Allocation;
import org.carrel.launch.protocol.SlurmRunner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps each user's [SlurmPolicy] for a few minutes. If Slurm does not answer in time, the policy is unknown. Users
/// then see all options, and Slurm decides when the job is submitted.
final class PolicyCache implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PolicyCache.class);
    static final Duration LIFETIME = Duration.ofMinutes(3);
    private static final Duration FAILURE_LIFETIME = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_USERS = 1000;
    /// Leaves the starter's other connections free for submitting and canceling jobs.
    private static final int MAX_CONCURRENT_READS = 8;

    private record Entry(Instant requestedAt, Future<SlurmPolicy> policy) {
        boolean hasExpired(Instant now) {
            return policy.isDone()
                    && now.isAfter(
                            requestedAt.plus(policy.state() == Future.State.SUCCESS ? LIFETIME : FAILURE_LIFETIME));
        }
    }

    private final SlurmRunner runner;
    private final InstantSource time;
    private final Map<UserId, Entry> entries = new HashMap<>();
    private final ExecutorService readers = Executors.newFixedThreadPool(
            MAX_CONCURRENT_READS, Thread.ofVirtual().name("slurm-policy").factory());
    private volatile Optional<SlurmPolicy> latest = Optional.empty();

    PolicyCache(SlurmRunner runner, InstantSource time) {
        this.runner = runner;
        this.time = time;
    }

    Optional<SlurmPolicy> of(UserId user) throws InterruptedException {
        Optional<Entry> entry = entry(user);
        if (entry.isEmpty()) return Optional.empty();
        // All callers share one deadline, because a page asks once for each combination of options.
        Duration left = Duration.between(time.instant(), entry.get().requestedAt.plus(TIMEOUT));
        try {
            return Optional.of(entry.get().policy.get(left.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException _) {
            return Optional.empty();
        }
    }

    /// Returns the resources to request. They depend only on the nodes, so an older policy or that of another user
    /// is good enough while Slurm is slow.
    Allocation request(UserId user, Allocation wanted) throws InterruptedException {
        return of(user).or(() -> latest).map(policy -> policy.request(wanted)).orElse(wanted);
    }

    private synchronized Optional<Entry> entry(UserId user) {
        Instant now = time.instant();
        entries.values().removeIf(entry -> entry.hasExpired(now));
        if (!entries.containsKey(user) && entries.size() < MAX_USERS && !readers.isShutdown())
            entries.put(user, new Entry(now, readers.submit(() -> read(user))));
        return Optional.ofNullable(entries.get(user));
    }

    /// The queries run as the user, because `PrivateData` can hide the answers from other accounts.
    private SlurmPolicy read(UserId user) throws IOException, LaunchException, InterruptedException {
        try {
            SlurmPolicy policy =
                    SlurmPolicy.read(query -> runner.runAs(user, query).textOrThrow());
            latest = Optional.of(policy);
            return policy;
        } catch (IOException | LaunchException | RuntimeException failed) {
            log.warn("could not read Slurm limits user={} reason={}", user, failed.toString());
            throw failed;
        }
    }

    @Override
    public synchronized void close() {
        readers.shutdownNow();
    }
}
