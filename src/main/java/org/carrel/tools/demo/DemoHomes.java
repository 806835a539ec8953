package org.carrel.tools.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.domain.user.UserId;

/// Puts ada's home on a node that can be stopped, and ben's on the first node, so that he can teach meanwhile. This
/// runs at every start, because a failover may have left ada's home on the first node.
record DemoHomes(LiveDemoCluster cluster, DemoNode first, List<SupervisedNode> others) {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    void place() throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        // A node that has not joined yet may know of a more recent move.
        while (!others.stream().allMatch(other -> cluster.isUp(other.node().name())) && System.nanoTime() < deadline) {
            // The terminal has already reported why a node has exited.
            if (!others.stream().allMatch(SupervisedNode::isRunning)) return;
            Thread.sleep(POLL_INTERVAL);
        }
        if (cluster.homeOf(DemoUsers.ADA).orElse(first.name()).equals(first.name()))
            move(DemoUsers.ADA, first.others().getFirst(), deadline);
        if (cluster.homeOf(DemoUsers.BEN).isEmpty()) move(DemoUsers.BEN, first, deadline);
    }

    /// The demo continues with the home where it is if the move fails.
    private void move(UserId user, DemoNode to, long deadline) throws InterruptedException {
        String failure = "the move did not finish in time";
        do {
            // A user who was quicker than the demo has a session, and a home that is in use cannot move.
            if (cluster.sessions().stream().anyMatch(it -> it.owner().equals(user) && it.writesFiles())) return;
            try {
                requestUnlessCopying(user, to);
            } catch (IOException refused) {
                failure = String.valueOf(refused.getMessage());
            }
            Thread.sleep(POLL_INTERVAL);
            if (cluster.homeOf(user).equals(Optional.of(to.name()))) return;
        } while (System.nanoTime() < deadline);
        DemoCommand.print("could not move the home directory of " + user + " to " + to.name() + ": " + failure);
    }

    private void requestUnlessCopying(UserId user, DemoNode to) throws IOException {
        ApiClient admin = cluster.clientOf(DemoUsers.ADMIN);
        String path = ApiProtocol.HOMES + "/" + user;
        JsonNode home = admin.get(path, JsonNode.class);
        String state = home.path("moveState").asText();
        if (state.equals("copying")
                || state.equals("done") && home.path("moveTo").asText().equals(to.name())) return;
        admin.post(path + "/move", Map.of("to", to.name()));
    }
}
