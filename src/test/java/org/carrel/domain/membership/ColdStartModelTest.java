package org.carrel.domain.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.membership.JoinKnowledge.ProbeStatus;
import org.carrel.domain.membership.JoinKnowledge.ReceivedClaim;
import org.carrel.domain.membership.JoinPlan.Move;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Simulates many cold starts with a virtual clock. Nodes start within seconds of each other and respond slowly.
/// Discovery is delayed at random, and may work in only one direction.
///
/// A failure message includes the random seed.
@Tag("slow")
class ColdStartModelTest {
    private static final int SEEDS = Integer.getInteger("carrel.rounds", 60);
    private static final int STEP_MILLIS = 250;

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 6})
    void nodes_that_discover_each_other_in_time_never_form_two_islands(int nodes) {
        for (int seed = 0; seed < SEEDS; seed++) {
            World world = new World(nodes, seed, 2_500, false);
            world.run(60_000);
            assertThat(world.founded).as("seed %d", seed).isEqualTo(1);
            assertThat(world.islands()).as("seed %d", seed).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 6})
    void nodes_with_late_or_one_way_discovery_still_form_one_island(int nodes) {
        for (int seed = 0; seed < SEEDS; seed++) {
            World world = new World(nodes, seed, 30_000, true);
            world.run(180_000);
            assertThat(world.islands()).as("seed %d", seed).hasSize(1);
        }
    }

    private static final class World {
        final SplittableRandom random;
        final List<Machine> machines = new ArrayList<>();
        int founded;
        int now;

        World(int nodes, int seed, int maxDiscoveryMillis, boolean oneWay) {
            random = new SplittableRandom(seed);
            for (int i = 0; i < nodes; i++) machines.add(new Machine(this, i, random.nextInt(8_000)));
            for (Machine one : machines)
                for (Machine other : machines)
                    if (one != other && (!oneWay || one.number < other.number || random.nextInt(2) == 0))
                        one.discoversAt.put(
                                other, Math.max(one.startsAt, other.startsAt) + random.nextInt(maxDiscoveryMillis));
        }

        void run(int millis) {
            for (; now < millis; now += STEP_MILLIS)
                for (Machine machine : machines) if (now >= machine.startsAt) machine.step();
        }

        Set<String> islands() {
            Set<String> ids = new HashSet<>();
            for (Machine machine : machines) ids.add(machine.island == null ? "none" : machine.island.id);
            return ids;
        }
    }

    /// An island as the membership engine represents it: a single member list on which all members agree.
    private static final class SimulatedIsland {
        final String id;
        final List<Machine> members = new ArrayList<>();

        SimulatedIsland(String id) {
            this.id = id;
        }
    }

    private static final class Machine {
        final World world;
        final int number;
        final int startsAt;
        final Map<Machine, Integer> discoversAt = new HashMap<>();
        final Map<Machine, Integer> asked = new HashMap<>();
        final Map<Machine, Integer> answerAt = new HashMap<>();
        final Map<Machine, TimedClaim> received = new HashMap<>();
        int since;
        int run;
        SimulatedIsland island;
        Machine joining;
        int joinedAt;

        record TimedClaim(MembershipClaim claim, int at) {}

        Machine(World world, int number, int startsAt) {
            this.world = world;
            this.number = number;
            this.startsAt = startsAt;
            this.since = startsAt;
        }

        void step() {
            for (Machine other : List.copyOf(answerAt.keySet()))
                if (answerAt.get(other) <= world.now) {
                    answerAt.remove(other);
                    received.put(other, new TimedClaim(other.claim(), world.now));
                }
            if (joining != null && joinedAt <= world.now) {
                if (joining.island != null) enter(joining.island);
                joining = null;
            }
            JoinPlan joinPlan = ClusterFormation.decide(known());
            for (Candidate peer : joinPlan.toProbe()) {
                Machine other = world.machines.get(Integer.parseInt(peer.host().substring(1)));
                asked.put(other, world.now);
                if (other.startsAt > world.now) continue;
                other.received.put(this, new TimedClaim(claim(), world.now));
                answerAt.put(other, world.now + world.random.nextInt(800));
            }
            if (joining != null) return;
            switch (joinPlan.move()) {
                case Move.CreateCluster() -> {
                    world.founded++;
                    enter(new SimulatedIsland("i" + number + "-" + world.now));
                }
                case Move.Join(var address, var _) -> join(address);
                case Move.Merge(var address, var _) -> {
                    island.members.remove(this);
                    island = null;
                    run++;
                    since = world.now;
                    join(address);
                }
                case Move.Stay() -> {}
                case Move.Wait(var _) -> {}
            }
        }

        private void join(String address) {
            joining = world.machines.get(Integer.parseInt(address.substring(1, address.indexOf(':'))));
            joinedAt = world.now + 500 + world.random.nextInt(3_000);
        }

        private void enter(SimulatedIsland shared) {
            island = shared;
            shared.members.add(this);
            since = world.now;
        }

        MembershipClaim claim() {
            Optional<Island> seen = Optional.ofNullable(island).map(shared -> {
                Set<String> all = new HashSet<>();
                for (Machine member : shared.members) all.add("n" + member.number + ":7444#" + member.run);
                Machine oldest = shared.members.getFirst();
                return new Island(shared.id, all.size(), "n" + oldest.number + ":7444#" + oldest.run, all);
            });
            return new MembershipClaim(
                    new NodeId("%016x".formatted(number + 1)),
                    new NodeName("n" + number),
                    "lab",
                    "n" + number + ":7444",
                    String.valueOf(run),
                    new Candidate("n" + number, 7443),
                    seen);
        }

        private JoinKnowledge known() {
            Map<Candidate, ProbeStatus> candidates = new HashMap<>();
            int newest = startsAt;
            for (Map.Entry<Machine, Integer> other : discoversAt.entrySet()) {
                if (other.getValue() > world.now) continue;
                newest = Math.max(newest, other.getValue());
                Machine machine = other.getKey();
                if (island != null && island.members.contains(machine)) continue;
                Integer at = asked.get(machine);
                TimedClaim latest = received.get(machine);
                candidates.put(
                        machine.claim().peer(),
                        at == null
                                ? ProbeStatus.NEVER
                                : new ProbeStatus(
                                        false,
                                        latest == null || latest.at < at ? 1 : 0,
                                        Optional.of(Duration.ofMillis(world.now - at)),
                                        answerAt.containsKey(machine)));
            }
            Map<String, ReceivedClaim> claims = new HashMap<>();
            received.values().stream()
                    .sorted(Comparator.comparingInt(TimedClaim::at))
                    .forEach(latest -> claims.put(
                            latest.claim.address(),
                            new ReceivedClaim(latest.claim, Duration.ofMillis(world.now - latest.at), Duration.ZERO)));
            return new JoinKnowledge(
                    claim(),
                    Duration.ofMillis(world.now - since),
                    world.now - startsAt < 4_000,
                    Duration.ofMillis(world.now - newest),
                    Optional.empty(),
                    candidates,
                    claims);
        }
    }
}
