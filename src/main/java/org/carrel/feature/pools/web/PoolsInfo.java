package org.carrel.feature.pools.web;

import java.util.List;

/// The response to `GET /api/v1/pools`.
/// @param items the pools, sorted by name
/// @param silent the nodes that did not respond. The pools that they manage are missing from `items`
public record PoolsInfo(List<PoolInfo> items, List<String> silent) {
    public PoolsInfo {
        items = List.copyOf(items);
        silent = List.copyOf(silent);
    }
}
