package org.carrel.feature.pools.web;

import java.util.List;

/// `GET /api/v1/pools`
/// @param items  by name
/// @param silent nodes that manage other pools and don't answer
public record PoolsInfo(List<PoolInfo> items, List<String> silent) {
    public PoolsInfo {
        items = List.copyOf(items);
        silent = List.copyOf(silent);
    }
}
