package org.carrel.web.api;

import org.jspecify.annotations.Nullable;

/// A link is wanted by which others come into one's session.
/// @param role    `view` or `work`; else `work`
/// @param minutes until the link and the stay of who came by it end, at most 1440; else 60
/// @param people  how many may come by it, at most 20; else 1
public record ShareRequest(
        @Nullable String role,
        @Nullable Integer minutes,
        @Nullable Integer people) {}
