package org.carrel.api;

import org.jspecify.annotations.Nullable;

/// A request to create a link with which other users can join the caller's session.
/// @param role `view` or `work`; defaults to `work`
/// @param minutes the link's lifetime, at most 1440; defaults to 60. When the link expires, the users who joined with
///     it lose access
/// @param people the number of users who can join, at most 20; defaults to 1
public record ShareRequest(
        @Nullable String role,
        @Nullable Integer minutes,
        @Nullable Integer people) {}
