package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.carrel.peer.membership.MemberProcess.Line;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests membership with several JVMs on loopback addresses, which find each other through a peer list.
@Tag("slow")
class MembershipTest {
    private static final int ROUNDS = Integer.getInteger("carrel.rounds", 1);

    @Test
    void nodes_with_a_peer_list_form_one_cluster_that_detects_a_kill_and_tolerates_a_pause() throws Exception {
        try (MemberProcesses members = new MemberProcesses(MemberProcesses.LOOPBACK, false)) {
            List<MemberProcess> three = new ArrayList<>();
            for (int number = 1; number <= 3; number++) three.add(members.start(number, 1, 2, 3));
            MemberProcesses.awaitOneCluster(three, MemberProcesses.TIMEOUT_SECONDS);
            assertKilledNodeIsDetectedAndRejoins(members, three);
            // The pauses come last, so that they do not affect the measured detection times.
            assertThreeSecondPauseMakesNoNodeSuspect(three);
        }
    }

    /// Replaces each killed member in `three` with its restarted process.
    private static void assertKilledNodeIsDetectedAndRejoins(MemberProcesses members, List<MemberProcess> three)
            throws Exception {
        List<Long> seconds = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            int victim = round % 3;
            String name = three.get(victim).name;
            TimeUnit.SECONDS.sleep(5); // Let the failure detectors collect heartbeat samples.
            long killed = System.currentTimeMillis();
            three.get(victim).kill();
            for (MemberProcess other : three)
                if (other != three.get(victim)) {
                    Line line = other.await(
                            killed, it -> !it.state(name).startsWith("up"), MemberProcesses.TIMEOUT_SECONDS);
                    other.await(killed, it -> it.state(name).equals("unreachable"), MemberProcesses.TIMEOUT_SECONDS);
                    seconds.add(line.millis() - killed);
                }
            three.set(victim, members.start(victim + 1, (victim + 1) % 3 + 1, (victim + 2) % 3 + 1));
            MemberProcesses.awaitOneCluster(three, MemberProcesses.TIMEOUT_SECONDS);
        }
        Collections.sort(seconds);
        System.out.printf(
                "kill -9 known after, ms: min %d, median %d, max %d of %d%n",
                seconds.getFirst(), seconds.get(seconds.size() / 2), seconds.getLast(), seconds.size());
        if (ROUNDS >= 6) {
            assertThat(seconds.get(seconds.size() / 2)).isLessThanOrEqualTo(6_000);
            assertThat(seconds.getLast()).isLessThanOrEqualTo(10_000);
        }
    }

    private static void assertThreeSecondPauseMakesNoNodeSuspect(List<MemberProcess> three) throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            TimeUnit.SECONDS.sleep(5);
            long stopped = System.currentTimeMillis();
            three.getFirst().pause(3);
            TimeUnit.SECONDS.sleep(6);
            for (MemberProcess member : three)
                assertThat(member.lines().stream().filter(line -> line.millis() >= stopped))
                        .as(member.name)
                        .isEmpty();
        }
    }

    @Test
    void the_survivor_of_two_nodes_can_admit_a_third() throws Exception {
        try (MemberProcesses members = new MemberProcesses(MemberProcesses.LOOPBACK, false)) {
            MemberProcess first = members.start(1);
            first.await(0, Line::isMember, MemberProcesses.TIMEOUT_SECONDS);
            MemberProcess second = members.start(2, 1);
            MemberProcesses.awaitOneCluster(List.of(first, second), MemberProcesses.TIMEOUT_SECONDS);
            first.kill();
            second.await(0, line -> line.state("n1").equals("unreachable"), MemberProcesses.TIMEOUT_SECONDS);

            MemberProcess third = members.start(3, 2);
            second.await(0, line -> line.state("n3").equals("up"), MemberProcesses.TIMEOUT_SECONDS);
            third.await(0, line -> line.isMember() && line.state("n2").equals("up"), MemberProcesses.TIMEOUT_SECONDS);
            assertThat(second.last().state("n1")).isEqualTo("unreachable");

            assertThat(second.forget("n3")).isEqualTo("Reachable");
            assertThat(second.forget("n1")).isEqualTo("Done");
            second.await(0, line -> line.state("n1").equals("absent"), MemberProcesses.TIMEOUT_SECONDS);
            third.await(0, line -> line.state("n1").equals("absent"), MemberProcesses.TIMEOUT_SECONDS);
        }
    }

    @Test
    void a_stopped_node_leaves_gracefully() throws Exception {
        try (MemberProcesses members = new MemberProcesses(MemberProcesses.LOOPBACK, false)) {
            List<MemberProcess> two = List.of(members.start(1, 2), members.start(2, 1));
            MemberProcesses.awaitOneCluster(two, MemberProcesses.TIMEOUT_SECONDS);
            two.getFirst().stop();
            two.getLast().await(0, line -> line.state("n1").equals("absent"), MemberProcesses.TIMEOUT_SECONDS);
            assertThat(two.getLast().lines()).noneMatch(line -> line.state("n1").equals("unreachable"));
        }
    }

    @Test
    @LongScenario("membership")
    void nodes_can_restart_while_another_node_is_unreachable() throws Exception {
        try (MemberProcesses members = new MemberProcesses(MemberProcesses.LOOPBACK, false)) {
            MemberProcess first = members.start(1, 2, 3);
            MemberProcess second = members.start(2, 1, 3);
            MemberProcess frozen = members.start(3, 1, 2);
            MemberProcesses.awaitOneCluster(List.of(first, second, frozen), MemberProcesses.TIMEOUT_SECONDS);
            long formed = System.currentTimeMillis();
            frozen.freeze();
            second.stop();
            second = awaitRejoined(members.start(2, 1, 3), first);
            frozen.resume();
            TimeUnit.SECONDS.sleep(8); // Until its failure detector reacts, n3 also reports the old run of n2 as up.
            MemberProcesses.awaitOneCluster(List.of(first, second, frozen), MemberProcesses.TIMEOUT_SECONDS);

            // This time, every run that n3 knows has ended when it resumes.
            frozen.freeze();
            awaitState(first, System.currentTimeMillis(), "n3", "unreachable"); // No more gossip is queued for n3.
            second.kill();
            second = awaitRejoined(members.start(2, 1, 3), first);
            assertThat(first.lines())
                    .noneMatch(
                            line -> line.millis() >= formed && line.state("n3").equals("absent"));
            first.kill();
            first = awaitRejoined(members.start(1, 2, 3), second);
            long resumed = System.currentTimeMillis();
            frozen.resume();
            awaitState(frozen, resumed, "n1", "unreachable");
            MemberProcesses.awaitOneCluster(List.of(first, second, frozen), MemberProcesses.TIMEOUT_SECONDS);
        }
    }

    /// Waits until both nodes see each other as up, and the restarted node has the last status of the unreachable n3.
    private static MemberProcess awaitRejoined(MemberProcess restarted, MemberProcess witness) throws Exception {
        long joined = awaitState(restarted, 0, witness.name, "up");
        awaitState(witness, joined, restarted.name, "up");
        awaitState(restarted, joined, "n3", "unreachable");
        return restarted;
    }

    /// Kills n2 between its first join request, which only removes its old run, and the retry a second later.
    @Test
    @LongScenario("membership")
    void a_node_that_fails_while_it_rejoins_stays_listed_until_it_is_forgotten() throws Exception {
        try (MemberProcesses members = new MemberProcesses(MemberProcesses.LOOPBACK, false)) {
            List<MemberProcess> two = List.of(members.start(1, 2), members.start(2, 1));
            MemberProcesses.awaitOneCluster(two, MemberProcesses.TIMEOUT_SECONDS);
            MemberProcess witness = two.getFirst();
            long killed = System.currentTimeMillis();
            two.getLast().kill();
            MemberProcess restarted = members.start(2, 1);
            long rejoining = awaitState(witness, killed, "n2", "joining");
            restarted.kill();
            awaitState(witness, rejoining, "n2", "unreachable");

            MemberProcess newcomer = members.start(3, 1);
            long listed = awaitState(newcomer, 0, "n2", "unreachable");
            assertThat(witness.lines())
                    .noneMatch(
                            line -> line.millis() >= killed && line.state("n2").equals("absent"));
            assertThat(newcomer.forget("n2")).isEqualTo("Done");
            awaitState(newcomer, listed, "n2", "absent");
            awaitState(witness, listed, "n2", "absent");
        }
    }

    /// Returns the time at which the observer reported the state.
    private static long awaitState(MemberProcess observer, long sinceMillis, String node, String state)
            throws Exception {
        return observer.await(sinceMillis, line -> line.state(node).equals(state), MemberProcesses.TIMEOUT_SECONDS)
                .millis();
    }

    /// In CI, only `MembershipRunTest` covers this case, because a node that cannot leave cleanly takes 30 seconds
    /// to exit.
    @Test
    @LongScenario("membership")
    void a_node_can_leave_while_another_node_is_unreachable() throws Exception {
        try (MemberProcesses members = new MemberProcesses(MemberProcesses.LOOPBACK, false)) {
            List<MemberProcess> three = List.of(members.start(1, 2, 3), members.start(2, 1, 3), members.start(3, 1, 2));
            MemberProcesses.awaitOneCluster(three, MemberProcesses.TIMEOUT_SECONDS);
            MemberProcess witness = three.get(1);
            three.getFirst().kill();
            witness.await(0, line -> line.state("n1").equals("unreachable"), MemberProcesses.TIMEOUT_SECONDS);
            three.getLast().stop();
            witness.await(0, line -> line.state("n3").equals("absent"), MemberProcesses.TIMEOUT_SECONDS);
            assertThat(witness.last().state("n1")).isEqualTo("unreachable");
        }
    }
}
