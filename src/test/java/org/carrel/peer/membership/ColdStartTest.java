package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests nodes on a bridged network that start simultaneously and discover each other only through multicast.
@Tag("slow")
@Needs(Needs.Thing.NAMESPACES)
class ColdStartTest {
    private static final int ROUNDS = Integer.getInteger("carrel.rounds", 1);

    @Test
    void three_nodes_that_start_simultaneously_form_one_cluster() throws Exception {
        try (VirtualLan lan = new VirtualLan(3, 0)) {
            for (int round = 1; round <= ROUNDS; round++)
                try (MemberProcesses members = new MemberProcesses(lan, true)) {
                    long startedAt = System.nanoTime();
                    List<MemberProcess> three = List.of(members.start(1), members.start(2), members.start(3));
                    MemberProcesses.awaitOneCluster(three, 60);
                    Set<String> islands = new HashSet<>();
                    for (MemberProcess member : three)
                        member.lines().stream()
                                .filter(MemberProcess.Line::isMember)
                                .forEach(line -> islands.add(line.island()));
                    System.out.printf(
                            "cold start %d of %d: one cluster after %.1f s, islands on the way: %d%n",
                            round,
                            ROUNDS,
                            TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedAt) / 1000.0,
                            islands.size());
                }
        }
    }

    @Test
    void a_node_that_starts_later_joins_automatically() throws Exception {
        try (VirtualLan lan = new VirtualLan(2, 0);
                MemberProcesses members = new MemberProcesses(lan, true)) {
            MemberProcess first = members.start(1);
            first.await(0, MemberProcess.Line::isMember, 60);
            MemberProcess second = members.start(2);
            String island = MemberProcesses.awaitOneCluster(List.of(first, second), 60);
            assertThat(first.lines().stream().filter(MemberProcess.Line::isMember))
                    .allMatch(line -> line.island().equals(island));
        }
    }
}
