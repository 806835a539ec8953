package org.carrel.web.api;

import org.jspecify.annotations.Nullable;

/// `POST /api/v1/quotas/<user>/grants`: time, sessions, or both.
/// @param seconds   more in each calendar week, up to 5,184,000
/// @param sessions  more at once, up to 1000
/// @param expiresIn seconds, 60 to 31,536,000; 604,800 (a week) when left out
public record GrantRequest(
        @Nullable Long seconds,
        @Nullable Integer sessions,
        @Nullable Long expiresIn) {}
