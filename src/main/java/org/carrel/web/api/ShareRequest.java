package org.carrel.web.api;

import org.jspecify.annotations.Nullable;

/// A request to create a link with which other users can join the caller's session.
/// @param role `view` or `work`; defaults to `work`
/// @param minutes the time until the link and the access that it grants expire, at most 1440; defaults to 60
/// @param people the number of users who can join, at most 20; defaults to 1
public record ShareRequest(
        @Nullable String role,
        @Nullable Integer minutes,
        @Nullable Integer people) {}
