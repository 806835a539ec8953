package org.carrel.feature.fronts.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.carrel.domain.app.FrontRules;
import org.carrel.session.kind.RawRserveClient;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `rserve-queue`: compares how long clients wait at three fronts that share the same Rserve processes
/// with how long they wait at a single front, which is a central queue. Both setups have their own Rserve processes
/// and get the same clients at the same times. The parameter `front.waits` is the duration in seconds. The figures of
/// a short run are not meaningful.
@Needs(Needs.Thing.RSERVE)
@LongScenario("rserve-queue")
class FrontWaitsTest {
    private static final int RSERVES = 3;
    private static final int SEATS = 10;
    private static final double LOAD = 0.85;
    /// The mean duration of a connection. R sleeps for this long, so that CPU speed has little effect on the
    /// result.
    private static final double SERVICE_SECONDS = 10;

    @TempDir
    Path state;

    @Test
    void three_fronts_let_clients_wait_at_most_twice_as_long_as_a_central_queue() throws Exception {
        long seconds = Long.getLong("carrel.front.waits");
        try (RserveFrontFixture spread =
                        new RserveFrontFixture(Files.createDirectory(state.resolve("a")), RSERVES, rules());
                RserveFrontFixture central =
                        new RserveFrontFixture(Files.createDirectory(state.resolve("b")), RSERVES, rules());
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<InetSocketAddress> fronts =
                    List.of(spread.address(), spread.openAnotherFront(rules()), spread.openAnotherFront(rules()));
            List<Future<Long>> ofThree = new ArrayList<>();
            List<Future<Long>> ofOne = new ArrayList<>();
            SplittableRandom random = new SplittableRandom(1);
            long next = System.nanoTime();
            long end = next + seconds * 1_000_000_000;
            while (next < end) {
                next += (long) (1e9 * exponential(random) * SERVICE_SECONDS / (RSERVES * SEATS * LOAD));
                Thread.sleep(Duration.ofNanos(Math.max(0, next - System.nanoTime())));
                double work = SERVICE_SECONDS * exponential(random);
                InetSocketAddress front = fronts.get(random.nextInt(fronts.size()));
                ofThree.add(threads.submit(() -> wait(front, work)));
                ofOne.add(threads.submit(() -> wait(central.address(), work)));
            }
            List<Long> three = sorted(ofThree);
            List<Long> one = sorted(ofOne);
            System.out.printf(
                    Locale.ROOT,
                    "%d connections each; wait p50, p90, p99 in ms: three fronts %s, central queue %s, p99 ratio %.2f%n",
                    three.size(),
                    figures(three),
                    figures(one),
                    (double) percentile(three, 0.99) / percentile(one, 0.99));
            assertThat(percentile(three, 0.99)).isLessThanOrEqualTo(2 * percentile(one, 0.99));
        }
    }

    private static FrontRules rules() throws IOException {
        FrontRules defaults = RserveFrontFixture.rules();
        return new FrontRules(
                        defaults.port(),
                        List.of(),
                        SEATS,
                        1000,
                        Duration.ofMinutes(5),
                        defaults.idle(),
                        defaults.maxLife())
                .withClientLimits(FrontRules.MAX_CONNECTIONS, defaults.stall());
    }

    /// Runs one client and returns how many nanoseconds it waited for the server's greeting.
    private static long wait(InetSocketAddress front, double work) throws IOException {
        long startNanos = System.nanoTime();
        try (RawRserveClient qap = RawRserveClient.connect(front)) {
            long waited = System.nanoTime() - startNanos;
            assertThat(qap.evalNumber("{ Sys.sleep(" + work + "); 1 }")).isEqualTo(1);
            return waited;
        }
    }

    private static double exponential(SplittableRandom random) {
        return -Math.log(1 - random.nextDouble());
    }

    private static List<Long> sorted(List<Future<Long>> running) throws Exception {
        List<Long> waits = new ArrayList<>();
        for (Future<Long> one : running) waits.add(one.get());
        Collections.sort(waits);
        return waits;
    }

    private static long percentile(List<Long> sorted, double part) {
        return sorted.get((int) (sorted.size() * part));
    }

    private static String figures(List<Long> sorted) {
        return percentile(sorted, 0.5) / 1_000_000 + ", " + percentile(sorted, 0.9) / 1_000_000 + ", "
                + percentile(sorted, 0.99) / 1_000_000;
    }
}
