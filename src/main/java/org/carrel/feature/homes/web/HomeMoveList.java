package org.carrel.feature.homes.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The distribution of the home directories over the nodes, and their moves.
/// @param local false if all nodes share the homes. The lists are then empty
/// @param nodes the nodes that store homes or accept replicas, sorted by name
/// @param moves the running moves, and then the latest of the other moves
/// @param automaticMovesOff why homes do not move automatically; only for administrators
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HomeMoveList(
        boolean local,
        List<NodeHomeCount> nodes,
        List<HomeMoveInfo> moves,
        @Nullable String automaticMovesOff,
        @Nullable Message automaticMovesOffMessage) {

    /// @param replicas only for administrators, and only if the node responds and accepts replicas. The count
    ///     includes earlier replicas that the node still stores, so a home may be counted on several nodes
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record NodeHomeCount(
            String node, int homes, @Nullable Integer replicas) {}

    /// @param from absent if the user had no home before
    /// @param state `copying`, `done` or `failed`; more values may be added
    /// @param bytes the data that was sent
    /// @param at when a move that is done ended, or when another move started
    /// @param percent the progress of a running move, or 0 if it is unknown
    /// @param reason why a move that is done was made: `manual`, `evacuation`, `draining`, `unsuitable`, `full` or
    ///     `busy`; more values may be added
    /// @param problem the error message of a failed move
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record HomeMoveInfo(
            String user,
            @Nullable String from,
            String to,
            String state,
            long bytes,
            Instant at,
            @Nullable Integer percent,
            @Nullable String reason,
            @Nullable String problem) {}
}
