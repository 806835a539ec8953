package org.carrel.feature.homes.web;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Where a user's files are, and the latest move to that node, or to the node they are on their way to.
/// @param node        absent: nowhere yet; the first session with files makes a home
/// @param moveFrom    absent where there was no home before, as what follows where there was no move
/// @param moveState   `copying`, `done`, `failed`; the list may grow
/// @param moveBytes   that have come so far
/// @param moveProblem of a failure, a sentence
/// @param silentSince since when the machine with the files doesn't answer; absent while it does
/// @param replicas    copies on other machines, the newest first
/// @param returnedFrom the machine that was dead when its user went on with a copy, and has come back since with other
///                     files
/// @param returnedIn  the folder in the home where these are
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

    /// @param silentSince empty when its machine answers
    public HomeInfo with(Optional<Instant> silentSince, List<HomeReplicaInfo> replicas) {
        return new HomeInfo(
                user,
                node,
                moveFrom,
                moveTo,
                moveState,
                moveBytes,
                moveProblem,
                moveSince,
                silentSince.orElse(null),
                List.copyOf(replicas),
                returnedFrom,
                returnedIn);
    }

    /// @param folder in the home, with files that came back from that machine
    public HomeInfo returned(String from, String folder) {
        return new HomeInfo(
                user,
                node,
                moveFrom,
                moveTo,
                moveState,
                moveBytes,
                moveProblem,
                moveSince,
                silentSince,
                replicas,
                from,
                folder);
    }
}
