package org.carrel.feature.pools.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A pool of cloud instances. Amounts are in the currency of the configured hourly price.
/// @param minFree the number of instances to keep ready for users, unless the pool is drained
/// @param max the maximum number of instances
/// @param free the number of instances that are ready and unassigned
/// @param assigned the number of instances that are assigned to users
/// @param plan a sentence that explains how many instances should be warm, and why
/// @param draining whether the pool has stopped assigning instances
/// @param spent the cost so far in this month (UTC)
/// @param ceiling the monthly spending limit; absent if there is none
/// @param slots the slots, sorted by number
@JsonInclude(JsonInclude.Include.NON_NULL)
public record PoolInfo(
        String name,
        int minFree,
        int max,
        int free,
        int assigned,
        String plan,
        boolean draining,
        double spent,
        @Nullable Double ceiling,
        List<SlotInfo> slots) {
    public PoolInfo {
        slots = List.copyOf(slots);
    }
}
