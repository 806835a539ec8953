package org.carrel.domain.content;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.Digest;

/// Remembers failed downloads, and decides when to repeat them. It is not thread-safe.
public final class DownloadSchedule {
    private final Map<Digest, Failures> failures = new HashMap<>();

    private record Failures(Instant first, Instant last) {}

    public void failed(Digest digest, Instant now) {
        failures.merge(digest, new Failures(now, now), (known, _) -> new Failures(known.first(), now));
    }

    public void forget(Digest digest) {
        failures.remove(digest);
    }

    /// Returns what to download now. New content comes first, so that slow failures cannot hold it up.
    public List<Digest> due(Collection<Digest> missing, RetryPace pace, Instant now) {
        return missing.stream()
                .filter(digest -> !nextAttempt(digest, pace).isAfter(now))
                .sorted(Comparator.comparing(digest -> nextAttempt(digest, pace)))
                .toList();
    }

    /// Returns how long to wait for the next attempt, or empty if nothing is missing.
    public Optional<Duration> pause(Collection<Digest> missing, RetryPace pace, Instant now) {
        return missing.stream()
                .map(digest -> pace.clamp(Duration.between(now, nextAttempt(digest, pace))))
                .min(Comparator.naturalOrder());
    }

    private Instant nextAttempt(Digest digest, RetryPace pace) {
        Failures known = failures.get(digest);
        if (known == null) return Instant.EPOCH;
        return known.last().plus(pace.clamp(Duration.between(known.first(), known.last())));
    }
}
