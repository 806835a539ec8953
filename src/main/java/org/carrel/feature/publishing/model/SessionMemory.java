package org.carrel.feature.publishing.model;

import java.util.Optional;

/// The memory of each session of one published app.
/// @param limitBytes the use at which Carrel stops the session, or 0 for no limit
public record SessionMemory(long reservedBytes, long limitBytes) {
    /// The lowest limit that an owner can set.
    public static final long MIN_BYTES = 16L << 20;

    /// The highest value of any memory setting.
    public static final long MAX_BYTES = 1L << 50;

    /// Applies an owner's limit to the settings. Memory above the default limit is reserved in full, so that an owner
    /// cannot overcommit a node further than the administrator did.
    /// @param chosenLimit 0 for the default. It is capped, because the administrator may have lowered the maximum
    public static SessionMemory of(PublishingRules rules, long chosenLimit) {
        long reserved = rules.sessions().demand().memoryBytes();
        long defaultLimit = defaultLimit(rules);
        if (chosenLimit == 0) return new SessionMemory(reserved, defaultLimit);
        long limit = Math.min(chosenLimit, maxLimit(rules).orElse(MAX_BYTES));
        long extra = defaultLimit == 0 ? 0 : Math.max(0, limit - defaultLimit);
        return new SessionMemory(Math.min(limit, reserved + extra), limit);
    }

    /// Returns the limit of an app whose owners have not set one, or 0 for no limit.
    public static long defaultLimit(PublishingRules rules) {
        return rules.sessions().memoryLimit().orElse(rules.sessions().demand().memoryBytes());
    }

    /// Returns the highest limit that an owner can set, or empty if sessions are unlimited by default.
    public static Optional<Long> maxLimit(PublishingRules rules) {
        return Optional.of(rules.sessions().maxMemory().orElse(defaultLimit(rules)))
                .filter(it -> it > 0);
    }
}
