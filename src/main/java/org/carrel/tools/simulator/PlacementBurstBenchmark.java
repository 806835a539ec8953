package org.carrel.tools.simulator;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SplittableRandom;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.tools.simulator.Scenario.Machine;
import org.carrel.tools.simulator.Scenario.NetworkConditions;

/// Compares how evenly placement policies spread a burst of session starts.
///
/// Within ten seconds, 300 users request a session. The ten machines differ in size, and end up 90% full. Starting a
/// session uses one core for 2 s. Every tenth user repeats the request at a second gateway within 0.4 s, which may
/// create a duplicate session.
///
/// The policy "ours" runs Carrel's real placement code over a network with 0.2 to 8 ms of latency each way. The other
/// policies are simple models of common approaches, without message delays.
public final class PlacementBurstBenchmark {
    private static final int USERS = 300;
    private static final int GATEWAYS = 10;
    private static final int[] CORES = {4, 4, 4, 8, 8, 8, 8, 16, 16, 16};
    private static final int SLOTS_PER_CORE = 4;
    private static final double GOSSIP_AGE = 2.0;
    private static final double START_SECONDS = 2.0;
    /// One in this many users clicks twice.
    private static final int DOUBLE_CLICK_INTERVAL = 10;

    /// The results of one policy.
    /// @param imbalance the utilization of the fullest machine divided by the mean utilization
    /// @param readyP99 the 99th percentile of the time from the click until the session is ready, in seconds
    /// @param overCommits the number of sessions beyond a machine's capacity
    /// @param duplicates the number of duplicate sessions
    /// @param placedP99 the 99th percentile of the placement time, in milliseconds
    public record Row(
            String policy, double imbalance, double readyP99, double overCommits, double duplicates, double placedP99) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "| %-28s | %12.2f | %7.1f s | %12.1f | %10.1f | %7.0f ms |",
                    policy,
                    imbalance,
                    readyP99,
                    overCommits,
                    duplicates,
                    placedP99);
        }
    }

    public static final String TABLE_HEADER =
            "| policy                       | fullest/mean | ready p99 | over-commits | duplicates | placed p99 |\n"
                    + "|---|---|---|---|---|---|";

    /// A baseline policy for selecting a machine.
    private interface Policy {
        /// @param gossiped the session count of each machine, as the gateway last received it
        /// @param actual the actual session counts
        int choose(int gateway, int[] gossiped, int[] actual);
    }

    private final SplittableRandom random;
    private final long seed;

    private PlacementBurstBenchmark(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
    }

    /// Returns each policy's mean results over the given number of bursts.
    public static List<Row> table(int bursts) {
        List<List<Row>> all = new ArrayList<>();
        for (int seed = 1; seed <= bursts; seed++) all.add(new PlacementBurstBenchmark(seed).rows());
        List<Row> means = new ArrayList<>();
        for (int i = 0; i < all.getFirst().size(); i++) {
            int row = i;
            means.add(mean(all.stream().map(rows -> rows.get(row)).toList()));
        }
        return means;
    }

    private static Row mean(List<Row> rows) {
        return new Row(
                rows.getFirst().policy(),
                rows.stream().mapToDouble(Row::imbalance).average().orElseThrow(),
                rows.stream().mapToDouble(Row::readyP99).average().orElseThrow(),
                rows.stream().mapToDouble(Row::overCommits).average().orElseThrow(),
                rows.stream().mapToDouble(Row::duplicates).average().orElseThrow(),
                rows.stream().mapToDouble(Row::placedP99).average().orElseThrow());
    }

    private List<Row> rows() {
        double[] clicks = random.doubles(USERS, 0, 10).sorted().toArray();
        double[] secondClickDelays = random.doubles(USERS, 0, 0.4).toArray();
        int[] before = initialLoad();
        int[] turn = new int[GATEWAYS];
        return List.of(
                runCarrel(clicks, secondClickDelays, before),
                runBaseline(
                        "round robin",
                        clicks,
                        secondClickDelays,
                        before,
                        false,
                        (gateway, gossiped, actual) -> turn[gateway]++ % CORES.length),
                runBaseline(
                        "least loaded by gossip",
                        clicks,
                        secondClickDelays,
                        before,
                        false,
                        (gateway, gossiped, actual) -> leastLoaded(gossiped)),
                runBaseline(
                        "power of two on gossip",
                        clicks,
                        secondClickDelays,
                        before,
                        false,
                        (gateway, gossiped, actual) -> {
                            int one = random.nextInt(CORES.length);
                            int two = random.nextInt(CORES.length);
                            return utilization(gossiped, one) <= utilization(gossiped, two) ? one : two;
                        }),
                runBaseline(
                        "one serial decider (ideal)",
                        clicks,
                        secondClickDelays,
                        before,
                        true,
                        (gateway, gossiped, actual) -> leastLoaded(actual)));
    }

    /// Returns a random number of existing sessions for each machine. Together with the sessions of the burst, they
    /// fill the cluster to 90%.
    private int[] initialLoad() {
        int slots = Arrays.stream(CORES).sum() * SLOTS_PER_CORE;
        int[] filled = new int[CORES.length];
        for (int i = 0; i < slots * 9 / 10 - USERS; i++) {
            int lot = random.nextInt(slots);
            int machine = 0;
            while ((lot -= CORES[machine] * SLOTS_PER_CORE) >= 0) machine++;
            filled[machine]++;
        }
        return filled;
    }

    /// @param isCentralized whether one central scheduler knows all sessions. Such a scheduler never creates a
    ///     duplicate session
    private Row runBaseline(
            String name,
            double[] clicks,
            double[] secondClickDelays,
            int[] before,
            boolean isCentralized,
            Policy policy) {
        int[] actual = before.clone();
        int[][] gossiped = new int[GATEWAYS][];
        double[] next = new double[GATEWAYS];
        for (int i = 0; i < GATEWAYS; i++) {
            gossiped[i] = before.clone();
            next[i] = random.nextDouble(GOSSIP_AGE);
        }
        int[] chosen = new int[USERS];
        int duplicates = 0;
        for (int user = 0; user < USERS; user++) {
            int gateway = random.nextInt(GATEWAYS);
            while (next[gateway] < clicks[user]) {
                gossiped[gateway] = actual.clone();
                next[gateway] += GOSSIP_AGE;
            }
            chosen[user] = policy.choose(gateway, gossiped[gateway], actual);
            actual[chosen[user]]++;
            // The other gateway knows about the first click only if a gossip round occurred between the two clicks.
            double nextGossip = next[(gateway + 1) % GATEWAYS];
            while (nextGossip < clicks[user]) nextGossip += GOSSIP_AGE;
            if (!isCentralized
                    && user % DOUBLE_CLICK_INTERVAL == 0
                    && clicks[user] + secondClickDelays[user] < nextGossip) duplicates++;
        }
        return row(name, clicks, chosen, clicks, before, duplicates);
    }

    private Row runCarrel(double[] clicks, double[] secondClickDelays, int[] before) {
        List<Machine> machines = new ArrayList<>();
        for (int cores : CORES)
            machines.add(new Machine(cores * SLOTS_PER_CORE, cores * SLOTS_PER_CORE, cores, 0, false));
        List<ClusterInput> inputs = new ArrayList<>();
        int user = 0;
        for (int machine = 0; machine < before.length; machine++)
            for (int i = 0; i < before[machine]; i++)
                inputs.add(new ClusterInput.Start(2_000_000 + user * 1_000L, 1000 + user, 0, 0, "b" + user++, machine));
        long start = 10_000_000;
        for (int i = 0; i < USERS; i++) {
            int gateway = random.nextInt(GATEWAYS);
            long at = start + (long) (clicks[i] * 1e6);
            inputs.add(new ClusterInput.Start(at, i, 0, gateway, "c" + i, -1));
            long later = at + (long) (secondClickDelays[i] * 1e6);
            if (i % DOUBLE_CLICK_INTERVAL == 0)
                inputs.add(new ClusterInput.Start(later, i, 0, (gateway + 1) % GATEWAYS, "d" + i, -1));
        }
        Scenario scenario = new Scenario(
                seed,
                machines,
                GATEWAYS,
                new NetworkConditions(0, 0, 0, 0),
                new Scenario.Setup(false, 30, true),
                inputs,
                start + 30_000_000,
                start + 40_000_000);
        ClusterSimulation world = new ClusterSimulation(scenario);
        world.run();
        int[] chosen = new int[USERS];
        double[] placed = new double[USERS];
        for (int i = 0; i < USERS; i++) {
            SimulatedUsers.Placed found = world.users.placed("c" + i);
            chosen[i] = found.machine();
            placed[i] = (found.at() - start) / 1e6;
        }
        return row("ours: probe 3, reserve", clicks, chosen, placed, before, duplicates(world));
    }

    private static int duplicates(ClusterSimulation world) {
        Set<SessionKey> keys = new HashSet<>();
        int duplicates = 0;
        for (SimulatedAgent agent : world.agents)
            for (Session session : agent.state().sessions())
                if (session.state().isLive() && !keys.add(session.key())) duplicates++;
        return duplicates;
    }

    /// @param placed the time at which each session was placed, in seconds
    private static Row row(String name, double[] clicks, int[] chosen, double[] placed, int[] before, int duplicates) {
        int[] sessions = before.clone();
        int over = 0;
        for (int machine : chosen) if (++sessions[machine] > CORES[machine] * SLOTS_PER_CORE) over++;
        double mean =
                Arrays.stream(sessions).sum() / (double) (Arrays.stream(CORES).sum() * SLOTS_PER_CORE);
        double fullest = 0;
        for (int i = 0; i < CORES.length; i++) fullest = Math.max(fullest, utilization(sessions, i));
        List<Double> waits = new ArrayList<>();
        for (int i = 0; i < clicks.length; i++) waits.add((placed[i] - clicks[i]) * 1000);
        return new Row(name, fullest / mean, p99(ready(clicks, chosen, placed)), over, duplicates, p99(waits));
    }

    /// Returns each user's time until the session is ready. A machine starts one session per core at a time, in
    /// placement order.
    private static List<Double> ready(double[] clicks, int[] chosen, double[] placed) {
        List<PriorityQueue<Double>> free = new ArrayList<>();
        for (int cores : CORES) free.add(new PriorityQueue<>(Collections.nCopies(cores, 0.0)));
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < clicks.length; i++) order.add(i);
        order.sort((a, b) -> Double.compare(placed[a], placed[b]));
        List<Double> ready = new ArrayList<>();
        for (int user : order) {
            PriorityQueue<Double> cores = free.get(chosen[user]);
            double end = Math.max(placed[user], cores.remove()) + START_SECONDS;
            cores.add(end);
            ready.add(end - clicks[user]);
        }
        return ready;
    }

    private static double p99(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return sorted.get((int) Math.ceil(sorted.size() * 0.99) - 1);
    }

    private static int leastLoaded(int[] sessions) {
        int leastLoaded = 0;
        for (int i = 1; i < CORES.length; i++)
            if (utilization(sessions, i) < utilization(sessions, leastLoaded)) leastLoaded = i;
        return leastLoaded;
    }

    private static double utilization(int[] sessions, int machine) {
        return sessions[machine] / (double) (CORES[machine] * SLOTS_PER_CORE);
    }
}
