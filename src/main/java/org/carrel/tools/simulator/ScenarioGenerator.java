package org.carrel.tools.simulator;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.carrel.tools.simulator.Scenario.Machine;
import org.carrel.tools.simulator.Scenario.NetworkConditions;
import org.carrel.tools.simulator.Scenario.Setup;

/// Generates cluster scenarios from seeds. Each seed enables only some kinds of fault (swarm testing; Groce et al.,
/// 2012). Enabling all faults at once would hide some bugs, such as those that need a healthy network and a full
/// cluster.
final class ScenarioGenerator {
    static final int APPS = 2;
    static final long SECOND = 1_000_000;
    private static final long FAULTS_END = 65 * SECOND;
    private static final long LENGTH = 100 * SECOND;
    private static final int NEWCOMERS = 1000;

    private final SplittableRandom random;
    private final long seed;
    private final List<ClusterInput> inputs = new ArrayList<>();
    private int machines;
    private int gateways;
    private int requests;

    private ScenarioGenerator(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
    }

    static Scenario of(long seed) {
        return new ScenarioGenerator(seed).generate();
    }

    private Scenario generate() {
        machines = 3 + random.nextInt(4);
        gateways = 2 + random.nextInt(Math.min(machines, 4) - 1);
        List<Machine> all = new ArrayList<>();
        int size = 1 + random.nextInt(4);
        for (int i = 0; i < machines; i++)
            all.add(new Machine(
                    1 + random.nextInt(2 * size),
                    2 + random.nextInt(2 * size),
                    1 + random.nextInt(2),
                    random.nextInt(-300, 300),
                    i >= gateways && random.nextInt(8) == 0));
        addUsers();
        addFaults(all);
        if (random.nextInt(4) == 0) addPartitionRace(randomTime());
        inputs.sort(Comparator.comparingLong(ClusterInput::at));
        return new Scenario(seed, all, gateways, networkConditions(), setup(), inputs, FAULTS_END, LENGTH);
    }

    private Setup setup() {
        boolean homes = random.nextInt(4) == 0;
        int reservation = random.nextInt(4) == 0 ? 2 + random.nextInt(5) : 30;
        return new Setup(homes, reservation, false);
    }

    private NetworkConditions networkConditions() {
        return switch (random.nextInt(4)) {
            case 0 -> new NetworkConditions(random.nextInt(200), random.nextInt(100), 0, 0);
            case 1 -> new NetworkConditions(random.nextInt(50), random.nextInt(200), random.nextInt(100), slowest());
            default -> new NetworkConditions(0, random.nextInt(2) * 50, 0, 0);
        };
    }

    /// Picks the maximum message delay, either 2 or 8 seconds. With 8 seconds, a message can arrive after the
    /// sender's lock on the session key has expired.
    private long slowest() {
        return (random.nextBoolean() ? 2 : 8) * SECOND;
    }

    private void addUsers() {
        int users = 3 + random.nextInt(20);
        int requestCount = 15 + random.nextInt(50);
        boolean bursts = random.nextBoolean();
        long burst = randomTime();
        for (int i = 0; i < requestCount; i++) {
            if (random.nextInt(20) == 0) burst = randomTime();
            long at = bursts ? Math.min(FAULTS_END, burst + random.nextLong(3 * SECOND)) : randomTime();
            click(at, random.nextInt(users));
        }
    }

    private void click(long at, int user) {
        int app = random.nextInt(APPS);
        int chosen = random.nextInt(12) == 0 ? random.nextInt(machines) : -1;
        String requestId = "r" + requests++;
        inputs.add(new ClusterInput.Start(at, user, app, random.nextInt(gateways), requestId, chosen));
        switch (random.nextInt(10)) {
            // Simulate a double click or, in the next case, the same request arriving at another gateway.
            case 0, 1, 2 ->
                inputs.add(new ClusterInput.Start(
                        at + random.nextLong(400_000), user, app, random.nextInt(gateways), "r" + requests++, -1));
            case 3 ->
                inputs.add(new ClusterInput.Start(
                        at + random.nextLong(3 * SECOND), user, app, random.nextInt(gateways), requestId, chosen));
            case 4 -> inputs.add(new ClusterInput.Cancel(at + random.nextLong(200_000), requestId));
            case 5 -> inputs.add(new ClusterInput.Cancel(at + random.nextLong(20 * SECOND), requestId));
            case 6 -> inputs.add(new ClusterInput.Leave(at + random.nextLong(20 * SECOND), requestId));
            case 7 -> inputs.add(new ClusterInput.Elsewhere(at + SECOND + random.nextLong(20 * SECOND), requestId));
            default -> {}
        }
    }

    private void addFaults(List<Machine> all) {
        for (int i = 0; i < machines; i++) if (all.get(i).late()) inputs.add(new ClusterInput.Join(randomTime(), i));
        boolean[] kinds = new boolean[9];
        if (random.nextInt(5) > 0) for (int i = 0; i < kinds.length; i++) kinds[i] = random.nextInt(3) == 0;
        int number = random.nextInt(16);
        for (int i = 0; i < number; i++) {
            int kind = random.nextInt(kinds.length);
            long at = randomTime();
            if (kinds[kind]) addFault(kind, at);
        }
    }

    private void addFault(int kind, long at) {
        int machine = random.nextInt(machines);
        int gateway = random.nextInt(gateways);
        switch (kind) {
            case 0 -> inputs.add(new ClusterInput.CrashAgent(at, machine, random.nextLong(200_000, 10 * SECOND)));
            case 1 -> inputs.add(new ClusterInput.CrashGateway(at, gateway, random.nextLong(500_000, 10 * SECOND)));
            case 2 -> inputs.add(new ClusterInput.Reboot(at, machine, random.nextLong(5 * SECOND, 20 * SECOND)));
            case 3 -> inputs.add(new ClusterInput.PauseAgent(at, machine, random.nextLong(100_000, 20 * SECOND)));
            case 4 -> inputs.add(new ClusterInput.PauseGateway(at, gateway, random.nextLong(100_000, 20 * SECOND)));
            case 5 ->
                inputs.add(new ClusterInput.Cut(
                        at,
                        1 + random.nextInt((1 << machines) - 2),
                        random.nextBoolean(),
                        random.nextLong(300_000, 20 * SECOND)));
            case 6 -> inputs.add(new ClusterInput.SetClock(at, machine, random.nextLong(-3600, 3600) * SECOND));
            case 7 -> {
                inputs.add(new ClusterInput.Drain(at, machine, true));
                inputs.add(new ClusterInput.Drain(at + random.nextLong(30 * SECOND), machine, false));
            }
            default -> {
                int app = random.nextInt(APPS);
                inputs.add(new ClusterInput.Install(at, machine, app, false));
                inputs.add(new ClusterInput.Install(at + random.nextLong(20 * SECOND), machine, app, true));
            }
        }
    }

    /// Adds a one-way network partition, and session requests with worst-case timing. Some requests come just
    /// before the partition, so that their responses are in flight when it starts. Other requests come during the
    /// partition, and go to two gateways that disagree about the cluster's membership.
    private void addPartitionRace(long at) {
        int machineMask = 1 + random.nextInt((1 << machines) - 2);
        inputs.add(new ClusterInput.Cut(at, machineMask, true, random.nextLong(6 * SECOND, 20 * SECOND)));
        for (int i = 0; i < 6; i++) newcomer(at - random.nextLong(40_000), random.nextInt(gateways));
        for (int i = 0; i < 4; i++) {
            long later = at + 3_500_000 + random.nextLong(5 * SECOND);
            int gateway = random.nextInt(gateways);
            int user = newcomer(later, gateway);
            addRequest(later + random.nextLong(300_000), user, (gateway + 1) % gateways);
        }
    }

    /// Adds a session request from a new user, and returns the user's numeric ID.
    private int newcomer(long at, int gateway) {
        int user = NEWCOMERS + requests;
        addRequest(at, user, gateway);
        return user;
    }

    private void addRequest(long at, int user, int gateway) {
        inputs.add(new ClusterInput.Start(at, user, 0, gateway, "r" + requests++, -1));
    }

    private long randomTime() {
        return 8 * SECOND + random.nextLong(FAULTS_END - 10 * SECOND);
    }
}
