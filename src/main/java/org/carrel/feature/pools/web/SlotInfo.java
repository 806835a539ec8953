package org.carrel.feature.pools.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// One place of a pool, and the machine in it.
/// @param state   `empty`, `launching`, `booting`, `ready`, `assigned`, `draining`, `terminating`, `stopped`; the list
///                may grow
/// @param since   when it came to this state, where that is known
/// @param user    whose it is, or for whom it is launched
/// @param why     a sentence: why it goes, or what is known of its use
/// @param machine its id, as the engine calls it
/// @param type    of the machine, such as `t3.large`
/// @param began   when the machine was launched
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
