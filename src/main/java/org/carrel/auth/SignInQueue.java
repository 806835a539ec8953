package org.carrel.auth;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.carrel.auth.SignInService.Outcome;
import org.carrel.base.http.ClientNetwork;
import org.jspecify.annotations.Nullable;

/// Decides when a password is checked (ADR 154). Each address has its own line, and the lines take turns.
///
/// A name has one check at a time, and an address has no more checks at a time than it has wrong passwords left.
/// Simultaneous guesses therefore meet the throttle as if they had come one after another.
final class SignInQueue {
    /// A check may wait for an identity provider, so more checks run than there are threads for hashing.
    static final int MAX_RUNNING = 64;
    /// Limits how many hashes of one address the sign-in from another address must wait for.
    static final int MAX_RUNNING_PER_ADDRESS = 8;
    /// A waiting sign-in holds one of the gateway's 1,000 slots for page requests.
    static final int MAX_WAITING = 512;
    /// Browsers give up after five minutes. The class's first sessions start meanwhile, and slow the hashing down.
    static final Duration TIMEOUT = Duration.ofMinutes(4);

    /// No event marks the end of a delay, so the waiting attempts look for it at this interval.
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private static final Outcome BUSY = new Outcome.Busy(Duration.ofSeconds(2));

    private final LoginThrottle throttle;
    private final int maxWaiting;
    private final Duration timeout;
    /// The waiting attempts by address, in the order of the addresses' turns. No line is empty.
    private final Map<String, Deque<Attempt>> lines = new LinkedHashMap<>();
    /// The running attempts by the throttle's key for their name.
    private final Map<String, Attempt> running = new HashMap<>();

    /// Checks a password, and reports a wrong one to the throttle before it returns.
    @FunctionalInterface
    interface Check {
        Outcome run() throws InterruptedException;
    }

    private static final class Attempt {
        final String name;
        final String userKey;
        final InetAddress from;
        final String network;
        final BooleanSupplier isAbandoned;
        final CountDownLatch decided = new CountDownLatch(1);
        volatile @Nullable Outcome refusal;

        Attempt(String name, InetAddress from, BooleanSupplier isAbandoned) {
            this.name = name;
            this.userKey = LoginThrottle.userKey(name);
            this.from = from;
            this.network = ClientNetwork.of(from);
            this.isAbandoned = isAbandoned;
        }

        void refuse(Outcome outcome) {
            refusal = outcome;
            decided.countDown();
        }
    }

    SignInQueue(LoginThrottle throttle, int maxWaiting, Duration timeout) {
        this.throttle = throttle;
        this.maxWaiting = maxWaiting;
        this.timeout = timeout;
    }

    /// Waits for the attempt's turn, and runs the check on the calling thread.
    /// @param isAbandoned returns whether the client has disconnected; it must not block
    /// @return the check's outcome, or `Throttled` or `Busy` if the check did not run
    Outcome run(String name, InetAddress from, BooleanSupplier isAbandoned, Check check) throws InterruptedException {
        Attempt attempt = new Attempt(name, from, isAbandoned);
        try {
            enter(attempt);
            if (!awaitDecision(attempt)) return BUSY;
            Outcome refusal = attempt.refusal;
            return refusal == null ? check.run() : refusal;
        } finally {
            leave(attempt);
        }
    }

    private boolean awaitDecision(Attempt attempt) throws InterruptedException {
        long startNanos = System.nanoTime();
        long left = timeout.toNanos();
        while (!attempt.decided.await(Math.min(left, POLL_INTERVAL.toNanos()), TimeUnit.NANOSECONDS)) {
            left = timeout.toNanos() - (System.nanoTime() - startNanos);
            if (left <= 0) return false;
            startChecks();
        }
        return true;
    }

    synchronized int waiting() {
        return lines.values().stream().mapToInt(Deque::size).sum();
    }

    private synchronized void enter(Attempt attempt) {
        if (refuseIfPointless(attempt)) return;
        Deque<Attempt> line = lines.computeIfAbsent(attempt.network, _ -> new ArrayDeque<>());
        // A corrected password goes first, so that a class's typing errors are forgiven before they add up.
        if (throttle.hasFailed(attempt.name, attempt.from)) line.addFirst(attempt);
        else line.addLast(attempt);
        startChecks();
        if (waiting() > maxWaiting) refusePointlessAttempts();
        if (waiting() > maxWaiting) shortenLongestLine();
    }

    private synchronized void leave(Attempt attempt) {
        if (!running.remove(attempt.userKey, attempt)) {
            removeFromLine(attempt);
            return;
        }
        // If this check has started a delay, only the attempts of a class may stay.
        if (throttle.remainingWait(attempt.name, attempt.from).isPresent()) refusePointlessAttempts();
        startChecks();
    }

    private synchronized void startChecks() {
        while (running.size() < MAX_RUNNING) {
            Optional<Attempt> next = findNext();
            if (next.isEmpty()) return;
            Attempt attempt = next.get();
            removeFromLine(attempt);
            if (refuseIfPointless(attempt)) continue;
            running.put(attempt.userKey, attempt);
            attempt.decided.countDown();
            Deque<Attempt> rest = lines.remove(attempt.network);
            if (rest != null) lines.put(attempt.network, rest);
        }
    }

    private Optional<Attempt> findNext() {
        for (Deque<Attempt> line : lines.values()) {
            if (!addressHasRoom(line.getFirst())) continue;
            for (Attempt attempt : line) if (!running.containsKey(attempt.userKey)) return Optional.of(attempt);
        }
        return Optional.empty();
    }

    private boolean addressHasRoom(Attempt attempt) {
        long checks = running.values().stream()
                .filter(other -> other.network.equals(attempt.network))
                .count();
        return checks < Math.min(MAX_RUNNING_PER_ADDRESS, throttle.allowedChecks(attempt.from));
    }

    /// Refuses the attempt if it is throttled and should not wait, or if its client has disconnected.
    private boolean refuseIfPointless(Attempt attempt) {
        Optional<Duration> wait = throttle.remainingWait(attempt.name, attempt.from);
        if (wait.isPresent() && !throttle.isWorthWaiting(attempt.name, attempt.from))
            attempt.refuse(new Outcome.Throttled(wait.get()));
        else if (attempt.isAbandoned.getAsBoolean()) attempt.refuse(BUSY);
        return attempt.refusal != null;
    }

    private void refusePointlessAttempts() {
        for (Deque<Attempt> line : lines.values()) line.removeIf(this::refuseIfPointless);
        lines.values().removeIf(Deque::isEmpty);
    }

    /// An address that fills the queue cannot keep other addresses out. Of equally long lines, the last one loses.
    private void shortenLongestLine() {
        Comparator<Deque<Attempt>> byLength = Comparator.comparingInt(Deque::size);
        Attempt last = Collections.max(lines.values().stream().toList().reversed(), byLength)
                .getLast();
        removeFromLine(last);
        last.refuse(BUSY);
    }

    private void removeFromLine(Attempt attempt) {
        Deque<Attempt> line = lines.get(attempt.network);
        if (line != null && line.remove(attempt) && line.isEmpty()) lines.remove(attempt.network);
    }
}
