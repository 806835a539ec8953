package org.carrel.domain.content;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.carrel.domain.Digest;

/// Decides which stored content a node may delete. It is not thread-safe.
public final class ContentRetention {
    /// Protects an old file that was just stored or requested again, until the record that refers to it arrives.
    private static final Duration USE_PERIOD = Duration.ofMinutes(15);

    private final Duration minAge;
    private final Map<Digest, Instant> lastUses = new HashMap<>();
    private boolean hasAllUsers;

    /// What all users of the content need.
    /// @param changes how many changes the users had reported before they were asked
    public record Needs(Set<Digest> digests, long changes) {}

    /// What to do with one file.
    public enum Verdict {
        KEEP,
        DELETE,
        ASK_AGAIN
    }

    public ContentRetention(Duration minAge) {
        this.minAge = minAge;
    }

    /// Until this call, any file may belong to a feature that has not opened yet.
    public void markAllUsersAdded() {
        hasAllUsers = true;
    }

    public boolean hasAllUsers() {
        return hasAllUsers;
    }

    public void use(Digest digest, Instant now) {
        lastUses.put(digest, now);
    }

    /// Withdraws the protection of a recent use.
    public void release(Digest digest) {
        lastUses.remove(digest);
    }

    public void forgetOldUses(Instant now) {
        lastUses.values().removeIf(use -> use.plus(USE_PERIOD).isBefore(now));
    }

    /// @param changes how many changes the users have reported by now
    public Verdict decide(Digest digest, Instant storedAt, Needs needs, long changes, Instant now) {
        if (!hasAllUsers) return Verdict.KEEP;
        if (needs.digests().contains(digest) || storedAt.plus(minAge).isAfter(now)) return Verdict.KEEP;
        if (lastUses.containsKey(digest)) return Verdict.KEEP;
        return needs.changes() == changes ? Verdict.DELETE : Verdict.ASK_AGAIN;
    }
}
