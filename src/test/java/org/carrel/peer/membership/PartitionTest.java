package org.carrel.peer.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.carrel.support.Needs;
import org.carrel.support.tier.FillsMachine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests a network that splits in two and heals. No node is removed from the cluster or restarted during the partition.
@Tag("slow")
@Needs(Needs.Thing.NAMESPACES)
@FillsMachine
class PartitionTest {
    /// The duration of the partition. Carrel promises to tolerate 60 seconds.
    private static final int PARTITION_SECONDS = Integer.getInteger("carrel.cut", 15);

    @Test
    void separate_islands_merge_and_the_cluster_recovers_from_a_later_partition() throws Exception {
        try (VirtualLan lan = new VirtualLan(2, 3);
                MemberProcesses members = new MemberProcesses(lan, true)) {
            lan.cut();
            List<MemberProcess> all = new ArrayList<>();
            for (int number = 1; number <= 5; number++) all.add(members.start(number));
            String island = assertIslandsMergeWhenConnected(lan, all);
            assertRecoversWhenPartitionHeals(lan, all, island);
        }
    }

    /// @return the ID of the merged island
    private static String assertIslandsMergeWhenConnected(VirtualLan lan, List<MemberProcess> all) throws Exception {
        MemberProcesses.awaitOneCluster(all.subList(0, 2), 90);
        String larger = MemberProcesses.awaitOneCluster(all.subList(2, 5), 90);
        lan.heal();
        long healed = System.currentTimeMillis();
        assertThat(MemberProcesses.awaitOneCluster(all, 120)).isEqualTo(larger);
        System.out.printf("islands of 2 and 3 merged after %d ms%n", System.currentTimeMillis() - healed);
        return larger;
    }

    private static void assertRecoversWhenPartitionHeals(VirtualLan lan, List<MemberProcess> all, String island)
            throws Exception {
        List<MemberProcess> left = all.subList(0, 2);
        List<MemberProcess> right = all.subList(2, 5);
        long cut = System.currentTimeMillis();
        lan.cut();
        for (MemberProcess member : left)
            member.await(cut, line -> line.count("unreachable") == 3 && line.count("up") == 1, 60);
        for (MemberProcess member : right)
            member.await(cut, line -> line.count("unreachable") == 2 && line.count("up") == 2, 60);
        TimeUnit.MILLISECONDS.sleep(Math.max(0, cut + PARTITION_SECONDS * 1000L - System.currentTimeMillis()));
        lan.heal();
        long healed = System.currentTimeMillis();
        assertThat(MemberProcesses.awaitOneCluster(all, 90)).isEqualTo(island);
        System.out.printf(
                "cut for %d s; one cluster again after %d ms%n",
                (healed - cut) / 1000, System.currentTimeMillis() - healed);
        for (MemberProcess member : all)
            assertThat(member.lines().stream().filter(line -> line.millis() >= cut))
                    .as(member.name)
                    .allMatch(line -> line.isMember() && line.island().equals(island));
    }
}
