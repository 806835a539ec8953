package org.carrel.tools.demo;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.user.UserId;

/// What the demo's controls need to know about the cluster, and what they ask of it.
interface DemoCluster {
    /// An app that the card links to.
    record AppLink(String id, String title) {}

    /// A session that has not ended.
    /// @param isReachable whether the session's node responds
    /// @param writesFiles whether the session is awake and has its owner's home
    record LiveSession(String id, UserId owner, String node, boolean isReachable, boolean writesFiles) {}

    /// Returns the first app that keeps files, if the machine has one.
    Optional<AppLink> editor();

    /// Returns the app that the class uses.
    AppLink classApp();

    /// Returns whether the node accepts sessions or is draining.
    boolean isUp(String node);

    /// Returns whether the other nodes have noticed that the node is down.
    boolean isUnreachable(String node);

    boolean isDraining(String node);

    void setDraining(String node, boolean isDraining) throws IOException;

    /// Returns the users' sessions. Warm sessions and services are left out.
    List<LiveSession> sessions();

    /// Returns the node that stores the user's home.
    Optional<String> homeOf(UserId user);

    /// Returns when the transfer of the user's newest reachable replica started.
    Optional<Instant> replicaTime(UserId user) throws IOException;

    /// Returns how many sessions of [#classApp] fit into the free memory.
    int freeSeats() throws IOException;

    /// Requests a session of [#classApp], without waiting until it is ready.
    void startSession(UserId student) throws IOException;

    void stopSession(LiveSession session) throws IOException;
}
