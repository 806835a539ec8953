package org.carrel.api;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/quotas/<user>/grants`, which grants extra time, extra sessions or both.
/// @param seconds the extra time per calendar week, up to 5,184,000
/// @param sessions the number of extra concurrent sessions, up to 1000
/// @param expiresIn the grant's lifetime in seconds, from 60 to 31,536,000; defaults to 604,800 (one week)
public record GrantRequest(
        @Nullable Long seconds,
        @Nullable Integer sessions,
        @Nullable Long expiresIn) {}
