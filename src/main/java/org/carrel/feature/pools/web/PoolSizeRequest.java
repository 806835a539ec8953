package org.carrel.feature.pools.web;

import org.jspecify.annotations.Nullable;

/// The body of `POST /api/v1/pools/{name}/resize`. Omitted fields keep their values.
public record PoolSizeRequest(
        @Nullable Integer minFree, @Nullable Integer max) {}
