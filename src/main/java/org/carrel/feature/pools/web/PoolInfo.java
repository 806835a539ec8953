package org.carrel.feature.pools.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A pool of rented machines. Money is in the currency in which the settings name the price of an hour.
/// @param minFree  wanted to wait for users at any time, unless it is drained
/// @param max      machines there ever are at once
/// @param free     that wait for users now
/// @param assigned that are somebody's
/// @param plan     a sentence: how many are to be warm, and why
/// @param draining nobody gets a machine of it any more
/// @param spent    this month (UTC), until now
/// @param ceiling  of a month; absent: none
/// @param slots    by number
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
