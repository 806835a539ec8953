package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Compares the traffic between three nodes in a small and in a large installation. The network interfaces
/// count the bytes, so the figures include TLS, TCP and the membership protocol, but no traffic to users.
@LongScenario("growth")
@Needs({Thing.NAMESPACES, Thing.IPTABLES, Thing.RSYNC})
class NodeTrafficTest {
    private static final int USERS = Integer.getInteger("carrel.users", 5_000);
    private static final int HOMES = Integer.getInteger("carrel.homes", 1_000);
    /// Use a multiple of `ROUND`, so that both measurements contain the same number of rounds.
    private static final Duration WINDOW = Duration.ofSeconds(Integer.getInteger("carrel.seconds", 60));

    private static final Duration ROUND = Duration.ofSeconds(15);
    private static final int FEW_USERS = 100;
    private static final int VISITS = 100;
    /// The requests of the page Home. The visitor is the same in both installations, and has no home.
    private static final List<String> HOME_PAGE =
            List.of("me", "apps", "sessions", "history", "machines", "homes/ada", "quotas/ada");

    private record Traffic(double idleBytesPerMinute, double visitBytes) {}

    @Test
    @Timeout(1200)
    void the_traffic_between_nodes_does_not_grow_with_users_and_homes() throws Exception {
        Traffic small;
        try (ThreeMachines machines = new ThreeMachines(0)) {
            small = measure(machines, FEW_USERS, 0);
        }
        Traffic large;
        try (ThreeMachines machines = new ThreeMachines(0)) {
            large = measure(machines, USERS, HOMES);
            measureRestart(machines);
        }
        double visit = large.visitBytes() / small.visitBytes();
        double idle = large.idleBytesPerMinute() / small.idleBytesPerMinute();
        System.out.printf(Locale.ROOT, "| large / small | a visit to Home %.2fx | an idle node %.2fx |%n", visit, idle);
        assertThat(visit).as("the growth of a visit to Home").isLessThanOrEqualTo(1.2);
        assertThat(idle).as("the growth of an idle node's traffic").isLessThanOrEqualTo(1.5);
    }

    private static Traffic measure(ThreeMachines machines, int users, int homes) throws Exception {
        new SeededState(users, homes, 0).writeTo(machines);
        machines.start();
        if (homes > 0) awaitReplicas(machines.node(1));
        visitHome(machines.node(1), VISITS / 10);
        // Every node needs one round to get its first lists.
        Thread.sleep(ROUND.plusSeconds(2));
        long atStart = machines.sentBytes();
        Thread.sleep(WINDOW);
        long afterIdling = machines.sentBytes();
        visitHome(machines.node(1), VISITS);
        Traffic traffic = new Traffic(
                (afterIdling - atStart) * 60.0 / WINDOW.toSeconds() / ThreeMachines.NUMBERS.size(),
                (double) (machines.sentBytes() - afterIdling) / VISITS);
        System.out.printf(
                Locale.ROOT,
                "| %,d users, %,d homes | a visit to Home %,.1f kB | an idle node sends %,.1f kB a minute |%n",
                users,
                homes,
                traffic.visitBytes() / 1e3,
                traffic.idleBytesPerMinute() / 1e3);
        return traffic;
    }

    /// Without this check, the measurement would also pass if the nodes ignored the homes.
    private static void awaitReplicas(RunningCarrel node) throws Exception {
        String path = "/api/v1/homes/" + SeededState.name(0);
        ThreeMachines.awaitLong(
                "the nodes list their replicas",
                () -> node.get("admin", path).path("replicas").size() == 2);
    }

    private static void visitHome(RunningCarrel node, int visits) throws Exception {
        for (int visit = 0; visit < visits; visit++)
            for (String path : HOME_PAGE) {
                int status = node.send("ada", "GET", "/api/v1/" + path, "").statusCode();
                if (path.startsWith("homes")) assertThat(status).isEqualTo(200);
            }
    }

    private static void measureRestart(ThreeMachines machines) throws Exception {
        RunningCarrel node = machines.node(3);
        long before = machines.sentBytes();
        node.stop();
        node.startAgain();
        machines.awaitUp();
        Thread.sleep(ROUND.plusSeconds(2));
        System.out.printf(
                Locale.ROOT,
                "| a node restarts with %,.0f kB of user records | all nodes send %,.0f kB |%n",
                Files.size(node.state().resolve("n/store/users.jsonl")) / 1e3,
                (machines.sentBytes() - before) / 1e3);
    }
}
