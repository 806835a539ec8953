package org.carrel.tools.demo;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// The state that the demo's card shows.
/// @param editor absent if no editor is installed
/// @param classApp the app in which the class works
/// @param students the number of the class's sessions on nodes that respond
/// @param classProblem why the latest arrival ended early
/// @param nodeProblem why the latest stop was given up
@JsonInclude(JsonInclude.Include.NON_NULL)
record DemoInfo(
        DemoCluster.@Nullable AppLink editor,
        DemoCluster.AppLink classApp,
        int students,
        boolean arriving,
        @Nullable Message classProblem,
        List<DemoNodeInfo> nodes,
        @Nullable Message nodeProblem) {

    /// @param state `up`, `stopping`, `stopped` or `starting`
    /// @param unreachable whether the cluster has noticed that the node is down, which takes a few seconds
    /// @param controllable whether the card can stop the node and bring it back
    /// @param sessions the number of users' sessions
    /// @param adasHome whether the node stores ada's home
    /// @param ownSession whether the caller has a session on the node
    record DemoNodeInfo(
            String name,
            String state,
            boolean unreachable,
            boolean draining,
            boolean controllable,
            int sessions,
            boolean adasHome,
            boolean ownSession) {}
}
