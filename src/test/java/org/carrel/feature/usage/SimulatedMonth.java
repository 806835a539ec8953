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

/// A month of three machines and a pool of rented ones from a seed: users come and go, programs end by themselves,
/// Carrel is killed and started again, machines lose their power. The same key begins on two of them at times, as
/// across a partition.
final class SimulatedMonth {
    static final Instant FROM = Instant.parse("2026-11-01T00:00:00Z");
    static final Instant UNTIL = Instant.parse("2026-12-01T00:00:00Z");
    private static final List<String> USERS = List.of("ada", "ben", "cleo", "dora", "emil", "fay");
    private static final List<String> APPS = List.of("faithful", "notebook", "rstudio");

    private record Due(Instant at, long order, Runnable what) {}

    final List<SimulatedNode> nodes;
    final SimulatedPool pool;
    private final PriorityQueue<Due> due =
            new PriorityQueue<>(Comparator.comparing(Due::at).thenComparing(Due::order));
    private final Random random;
    private Instant now = FROM;
    private long order;
    int crashes;
    int deaths;

    SimulatedMonth(long seed, Path directory) {
        random = new Random(seed);
        nodes = List.of("n1", "n2", "n3").stream()
                .map(name -> new SimulatedNode(name, directory, () -> now, this::in))
                .toList();
        pool = new SimulatedPool(nodes.subList(0, 2), seed, () -> now);
    }

    void run() {
        for (SimulatedNode node : nodes) {
            node.start();
            in(minutes(1, 24 * 60), () -> trouble(node));
            in(minutes(15, 40), () -> look(node));
        }
        in(minutes(1, 60), this::arrival);
        in(SimulatedPool.TURN, this::manage);
        while (!due.isEmpty() && due.peek().at().isBefore(UNTIL)) {
            Due next = due.poll();
            now = next.at();
            next.what().run();
        }
        now = UNTIL;
        for (SimulatedNode node : nodes) {
            if (!node.isUp()) node.start();
            node.look();
        }
    }

    private void in(Duration delay, Runnable what) {
        due.add(new Due(now.plus(delay), order++, what));
    }

    private void manage() {
        pool.turn();
        in(SimulatedPool.TURN, this::manage);
    }

    private void arrival() {
        SessionKey key = new SessionKey(
                new UserId(USERS.get(random.nextInt(USERS.size()))),
                new AppId(APPS.get(random.nextInt(APPS.size()))),
                SessionKey.DEFAULT_NAME);
        int first = random.nextInt(nodes.size());
        begin(nodes.get(first), key);
        if (random.nextInt(20) == 0) begin(nodes.get((first + 1) % nodes.size()), key);
        in(minutes(1, 60), this::arrival);
    }

    private void begin(SimulatedNode node, SessionKey key) {
        byte[] id = new byte[10];
        random.nextBytes(id);
        node.begin(key, SessionId.of(id)).ifPresent(session -> {
            for (int i = random.nextInt(6); i > 0; i--) in(minutes(1, 120), () -> node.use(session));
            boolean stopped = random.nextBoolean();
            in(minutes(1, 300), () -> {
                if (stopped) node.stop(session);
                else node.exit(session);
            });
            // who was stopped while nobody was there ends by itself in the end
            in(minutes(300, 400), () -> node.exit(session));
        });
    }

    /// An agent looks every 10 s; here it looks less often, and always shortly before it can look no more.
    private void look(SimulatedNode node) {
        node.look();
        in(minutes(15, 40), () -> look(node));
    }

    private void trouble(SimulatedNode node) {
        node.look();
        boolean power = random.nextInt(3) == 0;
        in(Duration.ofMillis(random.nextInt((int) SessionLedger.WRITE_EVERY.toMillis())), () -> {
            if (power) node.die();
            else node.crash();
            if (power) deaths++;
            else crashes++;
            in(minutes(0, power ? 600 : 20).plusSeconds(2), () -> {
                node.start();
                in(minutes(1, 24 * 60), () -> trouble(node));
            });
        });
    }

    private Duration minutes(int least, int most) {
        return Duration.ofMillis(least * 60_000L + random.nextInt((most - least) * 60_000));
    }
}
