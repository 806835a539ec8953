package org.carrel.feature.usage;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;

/// Simulates one month of three nodes and a pool of cloud instances from a random seed.
///
/// Users start and stop sessions, programs exit, Carrel is killed and restarted, and machines lose power. Sometimes the
/// same session key starts on two nodes, as it can during a network partition.
final class SimulatedMonth {
    static final Instant FROM = Instant.parse("2026-11-01T00:00:00Z");
    static final Instant UNTIL = Instant.parse("2026-12-01T00:00:00Z");
    private static final List<String> USERS = List.of("ada", "ben", "cleo", "dora", "emil", "fay");
    private static final List<String> APPS = List.of("faithful", "notebook", "rstudio");

    private record ScheduledTask(Instant at, long order, Runnable what) {}

    final List<SimulatedNode> nodes;
    final SimulatedPool pool;
    private final PriorityQueue<ScheduledTask> due =
            new PriorityQueue<>(Comparator.comparing(ScheduledTask::at).thenComparing(ScheduledTask::order));
    private final Random random;
    private Instant now = FROM;
    private long order;
    int crashes;
    int powerFailures;

    SimulatedMonth(long seed, Path directory) {
        random = new Random(seed);
        nodes = List.of("n1", "n2", "n3").stream()
                .map(name -> new SimulatedNode(name, directory, () -> now, this::schedule))
                .toList();
        pool = new SimulatedPool(nodes.subList(0, 2), seed, () -> now);
    }

    void run() {
        for (SimulatedNode node : nodes) {
            node.start();
            schedule(minutes(1, 24 * 60), () -> injectFailure(node));
            schedule(minutes(15, 40), () -> poll(node));
        }
        schedule(minutes(1, 60), this::simulateArrival);
        schedule(SimulatedPool.STEP_INTERVAL, this::manage);
        while (!due.isEmpty() && due.peek().at().isBefore(UNTIL)) {
            ScheduledTask next = due.poll();
            now = next.at();
            next.what().run();
        }
        now = UNTIL;
        for (SimulatedNode node : nodes) {
            if (!node.isUp()) node.start();
            node.poll();
        }
    }

    private void schedule(Duration delay, Runnable what) {
        due.add(new ScheduledTask(now.plus(delay), order++, what));
    }

    private void manage() {
        pool.step();
        schedule(SimulatedPool.STEP_INTERVAL, this::manage);
    }

    private void simulateArrival() {
        SessionKey key = new SessionKey(
                new UserId(USERS.get(random.nextInt(USERS.size()))),
                new AppId(APPS.get(random.nextInt(APPS.size()))),
                SessionKey.DEFAULT_NAME);
        int first = random.nextInt(nodes.size());
        startSession(nodes.get(first), key);
        if (random.nextInt(20) == 0) startSession(nodes.get((first + 1) % nodes.size()), key);
        schedule(minutes(1, 60), this::simulateArrival);
    }

    private void startSession(SimulatedNode node, SessionKey key) {
        byte[] id = new byte[10];
        random.nextBytes(id);
        node.startSession(key, SessionId.of(id)).ifPresent(session -> {
            for (int i = random.nextInt(6); i > 0; i--) schedule(minutes(1, 120), () -> node.use(session));
            boolean stopped = random.nextBoolean();
            schedule(minutes(1, 300), () -> {
                if (stopped) node.stop(session);
                else node.exit(session);
            });
            // A stop request is lost if the agent is down, so every session eventually exits by itself.
            schedule(minutes(300, 400), () -> node.exit(session));
        });
    }

    /// Polls the node periodically. A real agent polls every 10 s. The simulation polls less often, but always
    /// polls shortly before a failure.
    private void poll(SimulatedNode node) {
        node.poll();
        schedule(minutes(15, 40), () -> poll(node));
    }

    private void injectFailure(SimulatedNode node) {
        node.poll();
        boolean power = random.nextInt(3) == 0;
        schedule(Duration.ofMillis(random.nextInt((int) SessionLedger.WRITE_INTERVAL.toMillis())), () -> {
            if (power) node.losePower();
            else node.crash();
            if (power) powerFailures++;
            else crashes++;
            schedule(minutes(0, power ? 600 : 20).plusSeconds(2), () -> {
                node.start();
                schedule(minutes(1, 24 * 60), () -> injectFailure(node));
            });
        });
    }

    private Duration minutes(int min, int max) {
        return Duration.ofMillis(min * 60_000L + random.nextInt((max - min) * 60_000));
    }
}
