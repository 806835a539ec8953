package org.carrel.feature.pools.web;

import org.jspecify.annotations.Nullable;

/// `POST /api/v1/pools/{name}/slots/{slot}/retire`
/// @param now also when somebody is at work there, who loses what isn't saved; absent: when it is unused
public record RetireRequest(@Nullable Boolean now) {}
