package org.carrel.feature.pools.web;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/pools/{name}/slots/{slot}/retire`.
/// @param now true to retire the instance immediately, even if its user loses unsaved work; by default, the instance is
///     retired once it is unused
public record RetireRequest(@Nullable Boolean now) {}
