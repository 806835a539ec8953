package org.carrel.feature.homes.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.api.HomeReplicaInfo;
import org.carrel.feature.homes.service.ReplicaService.Returned;
import org.jspecify.annotations.Nullable;

/// The location of a user's home directory and the status of its current or latest move. The move fields are absent if
/// there has been no move.
/// @param node the home node; absent until a session has created the home directory
/// @param moveFrom the source node; absent if the user had no home directory before
/// @param moveState `copying`, `done` or `failed`; more values may be added
/// @param moveBytes the number of bytes transferred so far
/// @param moveProblem the error message of a failed move
/// @param silentSince when the home node became unreachable; absent if it is reachable
/// @param replicas the replicas on other nodes, newest first
/// @param returnedFrom a former home node that came back with differing files. The user had switched to a replica while
///     that node was down
/// @param returnedIn the folder in the home directory that contains the files from that node
@JsonInclude(JsonInclude.Include.NON_NULL)
public record HomeInfo(
        String user,
        @Nullable String node,
        @Nullable String moveFrom,
        @Nullable String moveTo,
        @Nullable String moveState,
        @Nullable Long moveBytes,
        @Nullable String moveProblem,
        @Nullable Instant moveSince,
        @Nullable Instant silentSince,
        @Nullable List<HomeReplicaInfo> replicas,
        @Nullable String returnedFrom,
        @Nullable String returnedIn) {

    public static HomeInfo at(String user, @Nullable String node) {
        return new HomeInfo(user, node, null, null, null, null, null, null, null, null, null, null);
    }

    /// @param unreachableSince empty if the home node is reachable
    /// @param returned the files that were recovered from a former home node
    public HomeInfo with(
            Optional<Instant> unreachableSince, List<HomeReplicaInfo> replicas, Optional<Returned> returned) {
        return new HomeInfo(
                user,
                node,
                moveFrom,
                moveTo,
                moveState,
                moveBytes,
                moveProblem,
                moveSince,
                unreachableSince.orElse(null),
                List.copyOf(replicas),
                returned.map(it -> it.from().value()).orElse(null),
                returned.map(Returned::folder).orElse(null));
    }
}
