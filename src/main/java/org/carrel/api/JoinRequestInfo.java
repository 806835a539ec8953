package org.carrel.api;

import org.jspecify.annotations.Nullable;

/// An administrator's request to join another user's session.
/// @param role `view` or `work`; defaults to `view`
public record JoinRequestInfo(@Nullable String role) {}
