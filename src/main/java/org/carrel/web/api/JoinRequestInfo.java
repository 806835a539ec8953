package org.carrel.web.api;

import org.jspecify.annotations.Nullable;

/// An administrator wants to come into somebody's session.
/// @param role `view` or `work`; else `view`
public record JoinRequestInfo(@Nullable String role) {}
