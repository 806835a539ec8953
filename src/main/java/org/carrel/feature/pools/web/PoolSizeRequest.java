package org.carrel.feature.pools.web;

import org.jspecify.annotations.Nullable;

/// `POST /api/v1/pools/{name}/resize`. What is absent stays as it is.
public record PoolSizeRequest(
        @Nullable Integer minFree, @Nullable Integer max) {}
