package org.carrel.feature.compat.maat;

import static org.carrel.domain.Require.require;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Tracks the users whom a Maât load balancer has sent to this node. The load balancer registers a request for each
/// user. The request stays pending until it expires or the user starts a process. One new process clears all of that
/// user's earlier requests.
///
/// This class reads no clock and is not thread-safe.
final class PendingUsers {
    static final int MAX_REQUESTS = 10_000;
    static final int MAX_REQUESTS_PER_USER = 100;
    /// A load balancer reports how many processes and pending requests it believes this node has. If that count is
    /// off by this much or more, its request is refused as stale.
    static final int STALE_THRESHOLD = 3;
    /// The precision of a process's creation time: one kernel clock tick plus one tick of the uptime counter.
    static final Duration PRECISION = Duration.ofMillis(20);

    /// The limits for pending requests.
    /// @param processesPerUser the maximum number of processes and pending requests per user, from 1 to 1000
    /// @param requestTimeout how long a request stays pending
    record Rules(int processesPerUser, Duration requestTimeout) {
        Rules {
            require(
                    processesPerUser >= 1 && processesPerUser <= 1_000,
                    "the number of processes per user must be from 1 to 1000, not " + processesPerUser);
            require(requestTimeout.isPositive(), "the timeout for a pending Maât request must be greater than 0");
        }
    }

    enum Outcome {
        GRANTED,
        /// The user already has the maximum number of processes and requests.
        AT_MAXIMUM,
        /// The load balancer's count of this node's processes and pending requests is off by at least
        /// `STALE_THRESHOLD`.
        STALE,
        /// `MAX_REQUESTS` or `MAX_REQUESTS_PER_USER` has been reached. A load balancer cannot override these
        /// limits by forcing the request.
        CROWDED
    }

    private final Rules rules;
    private final SortedMap<String, List<Instant>> pending = new TreeMap<>();
    private Instant lastChanged = Instant.EPOCH;

    PendingUsers(Rules rules) {
        this.rules = rules;
    }

    /// Tries to register a pending request for the user. Returns `GRANTED` on success.
    /// @param reportedCount the total number of processes and requests according to the load balancer
    /// @param forced whether to ignore the per-user maximum and `reportedCount`
    /// @param processes the creation times of the running processes, by user
    Outcome register(
            String user, long reportedCount, boolean forced, Map<String, List<Instant>> processes, Instant now) {
        removeFinished(processes, now);
        int requested = pending.getOrDefault(user, List.of()).size();
        if (!forced) {
            int running = processes.getOrDefault(user, List.of()).size();
            if (requested + running >= rules.processesPerUser()) return Outcome.AT_MAXIMUM;
            long present = count() + count(processes);
            if (reportedCount <= present - STALE_THRESHOLD || reportedCount >= present + STALE_THRESHOLD)
                return Outcome.STALE;
        }
        if (requested >= MAX_REQUESTS_PER_USER || count() >= MAX_REQUESTS) return Outcome.CROWDED;
        pending.computeIfAbsent(user, _ -> new ArrayList<>()).add(now);
        lastChanged = now;
        return Outcome.GRANTED;
    }

    /// Removes each pending request that has expired or whose user has since started a process.
    void removeFinished(Map<String, List<Instant>> processes, Instant now) {
        for (Iterator<Map.Entry<String, List<Instant>>> users =
                        pending.entrySet().iterator();
                users.hasNext(); ) {
            Map.Entry<String, List<Instant>> user = users.next();
            List<Instant> created = processes.getOrDefault(user.getKey(), List.of());
            boolean removed = user.getValue().removeIf(requestedAt -> isFinished(requestedAt, created, now));
            if (removed) lastChanged = now;
            if (user.getValue().isEmpty()) users.remove();
        }
    }

    private boolean isFinished(Instant requestedAt, List<Instant> created, Instant now) {
        if (!now.isBefore(requestedAt.plus(rules.requestTimeout()))) return true;
        // Expire requests dated far in the future, which occur when the clock is set back.
        if (requestedAt.isAfter(now.plus(rules.requestTimeout()))) return true;
        return created.stream().anyMatch(at -> !at.plus(PRECISION).isBefore(requestedAt));
    }

    int count() {
        return pending.values().stream().mapToInt(List::size).sum();
    }

    static int count(Map<String, List<Instant>> processes) {
        return processes.values().stream().mapToInt(List::size).sum();
    }

    /// Returns a copy of the times of the pending requests, by user.
    SortedMap<String, List<Instant>> pending() {
        SortedMap<String, List<Instant>> copy = new TreeMap<>();
        pending.forEach((user, requestedAt) -> copy.put(user, List.copyOf(requestedAt)));
        return Collections.unmodifiableSortedMap(copy);
    }

    /// Returns the time at which a request was last added or removed, or the epoch if there has been none.
    Instant lastChanged() {
        return lastChanged;
    }
}
