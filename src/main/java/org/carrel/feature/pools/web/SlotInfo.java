package org.carrel.feature.pools.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A slot of a pool and the cloud instance that occupies it.
/// @param state `empty`, `launching`, `booting`, `ready`, `assigned`, `draining`, `terminating` or `stopped`; more
///     values may be added
/// @param since when the slot entered this state, if known
/// @param user the user to whom the instance is assigned or for whom it is being launched
/// @param why a sentence that explains why the instance is being removed, or describes its usage
/// @param machine the instance ID at the cloud provider
/// @param type the instance type, such as `t3.large`
/// @param began when the instance was launched
@JsonInclude(JsonInclude.Include.NON_NULL)
public record SlotInfo(
        int number,
        String state,
        @Nullable Instant since,
        @Nullable String user,
        @Nullable String why,
        @Nullable String machine,
        @Nullable String type,
        @Nullable Instant began) {}
