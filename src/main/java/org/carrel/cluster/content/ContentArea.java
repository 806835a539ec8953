package org.carrel.cluster.content;

import java.time.Duration;
import java.util.Set;
import org.carrel.cluster.trust.Role;

/// A set of content with its own directory and its own call between nodes.
public enum ContentArea {
    /// Published apps and their outputs, environments, and read-only folders. No build takes two days.
    ARCHIVES(64L << 30, Duration.ofDays(2)),
    /// The apps of revisions, and the settings for agents.
    REVISIONS(1L << 30, Duration.ofHours(1)),
    /// The settings for gateways, which contain secrets. The limit is `SharedSettings.MAX_BYTES`.
    GATEWAY_SETTINGS(8L << 20, Duration.ofHours(1));

    private final long maxBytes;
    private final Duration minAge;

    ContentArea(long maxBytes, Duration minAge) {
        this.maxBytes = maxBytes;
        this.minAge = minAge;
    }

    /// Returns the size limit of a download. It is not a setting, because another node has already accepted the file.
    public long maxBytes() {
        return maxBytes;
    }

    /// Returns how long a new file is kept although no record refers to it.
    public Duration minAge() {
        return minAge;
    }

    /// Returns the roles that may ask for this content and serve it.
    public Set<Role> roles() {
        return this == GATEWAY_SETTINGS ? Set.of(Role.GATEWAY) : Role.ALL;
    }
}
