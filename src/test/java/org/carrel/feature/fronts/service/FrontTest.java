package org.carrel.feature.fronts.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.carrel.domain.app.FrontRules;
import org.carrel.session.kind.RawRserveClient;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rosuda.REngine.Rserve.RConnection;

/// Tests a real TCP front with real Rserve servers.
@Needs(Needs.Thing.RSERVE)
@Timeout(120)
class FrontTest {
    @TempDir
    Path state;

    @Test
    void the_java_client_works_through_the_front_and_connections_are_balanced() throws Exception {
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 2, RserveFrontFixture.rules())) {
            Map<Integer, Integer> byParent = new HashMap<>();
            List<RConnection> open = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                RConnection connection =
                        new RConnection("127.0.0.1", bench.address().getPort());
                open.add(connection);
                assertThat(connection.eval("6 * 7").asInteger()).isEqualTo(42);
                byParent.merge(parent(connection), 1, Integer::sum);
            }
            assertThat(byParent)
                    .hasSize(2)
                    .allSatisfy((parent, children) -> assertThat(children).isEqualTo(5));
            double[] numbers = new double[1_000_000];
            open.getFirst().assign("x", numbers);
            assertThat(open.getFirst().eval("length(x)").asInteger()).isEqualTo(numbers.length);
            assertThat(open.getFirst().eval("x + 1").asDoubles())
                    .hasSize(numbers.length)
                    .contains(1.0);
            open.forEach(RConnection::close);
            Await.until("all are closed", () -> bench.counts().open() == 0);
            assertThat(bench.counts().closedCount(FrontCloseReason.CLIENT)).isEqualTo(10);
        }
    }

    private static int parent(RConnection connection) throws Exception {
        return connection
                .eval("as.integer(strsplit(readLines('/proc/self/stat'), ' ')[[1]][4])")
                .asInteger();
    }

    @Test
    void one_rserve_serves_400_concurrent_clients_without_rejecting_any() throws Exception {
        FrontRules defaults = RserveFrontFixture.rules();
        FrontRules wide = new FrontRules(
                defaults.port(), List.of(), 400, 10, defaults.queueTimeout(), defaults.idle(), defaults.maxLife());
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, wide)) {
            assertThat(together(400, () -> {
                        try (RawRserveClient qap = RawRserveClient.connect(bench.address())) {
                            return qap.evalNumber("1 + 1");
                        }
                    }))
                    .hasSize(400)
                    .containsOnly(2.0);
            assertThat(bench.counts().retries()).isZero();
        }
    }

    /// Starts `count` runs of the task simultaneously and returns their results.
    private static <T> List<T> together(int count, Callable<T> task) throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            CountDownLatch go = new CountDownLatch(1);
            List<Future<T>> running = new ArrayList<>();
            for (int i = 0; i < count; i++)
                running.add(threads.submit(() -> {
                    go.await();
                    return task.call();
                }));
            go.countDown();
            List<T> done = new ArrayList<>();
            for (Future<T> one : running) done.add(one.get(60, TimeUnit.SECONDS));
            return done;
        }
    }

    @Test
    void server_wide_commands_are_rejected_and_the_connection_stays_open() throws Exception {
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, RserveFrontFixture.rules());
                RawRserveClient qap = RawRserveClient.connect(bench.address())) {
            for (int command : List.of(RawRserveClient.SHUTDOWN, 0x30, 0x42, 0x44, 0x45)) {
                qap.send(command, RawRserveClient.string("x"));
                RawRserveClient.Response answer = qap.readResponse();
                assertThat(answer.isOk()).isFalse();
                assertThat(answer.status()).as("disabled").isEqualTo(0x61);
            }
            assertThat(qap.evalNumber("40 + 2")).isEqualTo(42);
            assertThat(bench.counts().refusedCommands()).isEqualTo(5);
            assertThat(bench.ready()).hasSize(1);
        }
    }

    @Test
    void an_oversized_message_is_rejected_and_a_partial_header_blocks_nobody() throws Exception {
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, RserveFrontFixture.rules());
                RawRserveClient half = RawRserveClient.connect(bench.address());
                RawRserveClient large = RawRserveClient.connect(bench.address());
                RawRserveClient other = RawRserveClient.connect(bench.address())) {
            half.write(ByteBuffer.wrap(new byte[] {3, 0, 0}));
            large.write(RawRserveClient.header(RawRserveClient.EVAL, 1L << 40));
            assertThat(large.readResponse().status()).isEqualTo(0x4b);
            assertThat(large.isAtEnd()).isTrue();
            assertThat(other.evalNumber("1")).isEqualTo(1);
        }
    }

    @Test
    void excess_clients_are_queued_and_get_an_rserve_error_when_the_queue_is_full() throws Exception {
        FrontRules defaults = RserveFrontFixture.rules();
        FrontRules narrow = new FrontRules(
                defaults.port(), List.of(), 2, 1, defaults.queueTimeout(), defaults.idle(), defaults.maxLife());
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, narrow);
                RawRserveClient first = RawRserveClient.connect(bench.address());
                RawRserveClient second = RawRserveClient.connect(bench.address())) {
            ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
            Future<Double> third = threads.submit(() -> {
                try (RawRserveClient qap = RawRserveClient.connect(bench.address())) {
                    return qap.evalNumber("3");
                }
            });
            Await.until("the third stands in line", () -> bench.counts().waiting() == 1);
            try (RawRserveClient fourth = RawRserveClient.connect(bench.address())) {
                assertThat(fourth.eval("4").status()).as("unavailable").isEqualTo(0x62);
                assertThat(fourth.isAtEnd()).isTrue();
            }
            first.close();
            assertThat(third.get(20, TimeUnit.SECONDS)).isEqualTo(3);
            threads.close();
            assertThat(second.evalNumber("2")).isEqualTo(2);
            assertThat(bench.counts().closedCount(FrontCloseReason.UNAVAILABLE)).isEqualTo(1);
        }
    }

    @Test
    void a_full_front_closes_an_idle_connection_for_a_queued_client_and_never_a_busy_one() throws Exception {
        FrontRules defaults = RserveFrontFixture.rules();
        FrontRules full = new FrontRules(
                        defaults.port(), List.of(), 2, 1, defaults.queueTimeout(), defaults.idle(), defaults.maxLife())
                .withIdleWhenFull(Duration.ofSeconds(1));
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, full);
                RawRserveClient busy = RawRserveClient.connect(bench.address())) {
            busy.send(
                    RawRserveClient.EVAL,
                    RawRserveClient.string("while (!file.exists(file.path(tempdir(), 'done'))) Sys.sleep(0.1)"));
            try (RawRserveClient idle = RawRserveClient.connect(bench.address());
                    RawRserveClient queued = RawRserveClient.connect(bench.address())) {
                assertThat(queued.eval("file.create(file.path(tempdir(), 'done'))")
                                .isOk())
                        .isTrue();
                assertThat(idle.isAtEnd()).isTrue();
                assertThat(busy.readResponse().isOk()).isTrue();
                assertThat(bench.counts().closedCount(FrontCloseReason.DISPLACED))
                        .isEqualTo(1);
            }
        }
    }

    @Test
    void a_queued_client_is_served_when_a_client_of_another_gateway_disconnects() throws Exception {
        FrontRules defaults = RserveFrontFixture.rules();
        FrontRules one = new FrontRules(
                defaults.port(), List.of(), 1, 10, defaults.queueTimeout(), defaults.idle(), defaults.maxLife());
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, one);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                RawRserveClient first = RawRserveClient.connect(bench.openAnotherFront(one))) {
            Future<Double> second = threads.submit(() -> {
                try (RawRserveClient qap = RawRserveClient.connect(bench.address())) {
                    return qap.evalNumber("2");
                }
            });
            Await.until("it stands in line", () -> bench.counts().waiting() == 1);
            first.close();
            assertThat(second.get(60, TimeUnit.SECONDS)).isEqualTo(2);
        }
    }

    @Test
    void limits_connections_per_address_and_accepts_a_new_one_after_a_close() throws Exception {
        FrontRules defaults = RserveFrontFixture.rules();
        FrontRules two = defaults.withClientLimits(2, defaults.stall());
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, two);
                RawRserveClient first = RawRserveClient.connect(bench.address());
                RawRserveClient second = RawRserveClient.connect(bench.address())) {
            try (RawRserveClient third = RawRserveClient.connect(bench.address())) {
                assertThat(third.eval("3").status()).as("unavailable").isEqualTo(0x62);
                assertThat(third.isAtEnd()).isTrue();
            }
            assertThat(bench.counts().closedCount(FrontCloseReason.PER_CLIENT)).isEqualTo(1);
            assertThat(second.evalNumber("2")).isEqualTo(2);
            first.close();
            Await.until("one is closed", () -> bench.counts().open() == 1);
            Await.until("there is room again", () -> {
                try (RawRserveClient fourth = RawRserveClient.connect(bench.address())) {
                    return fourth.eval("4").isOk();
                }
            });
        }
    }

    @Test
    void a_stalled_reader_is_disconnected_and_its_r_process_killed_but_a_slow_reader_is_not() throws Exception {
        FrontRules defaults = RserveFrontFixture.rules();
        FrontRules brief = defaults.withClientLimits(defaults.perClient(), Duration.ofSeconds(4));
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, brief);
                RawRserveClient stalled = RawRserveClient.connect(bench.address());
                RawRserveClient other = RawRserveClient.connect(bench.address())) {
            double child = stalled.evalNumber("as.numeric(Sys.getpid())");
            stalled.send(RawRserveClient.EVAL, RawRserveClient.string("numeric(8e6)"));
            Await.until("it is ended", () -> bench.counts().closedCount(FrontCloseReason.STALLED) == 1);
            Await.until(
                    "its R has ended",
                    () -> ProcessHandle.of((long) child)
                            .filter(ProcessHandle::isAlive)
                            .isEmpty());
            assertThat(other.evalNumber("2")).isEqualTo(2);
            assertThat(other.evalNumber("{ x <- numeric(8e6); sum(x) }")).isZero();
            other.send(RawRserveClient.EVAL, RawRserveClient.string("numeric(8e6)"));
            assertThat(other.readResponse(64 << 10, Duration.ofMillis(6)).isOk())
                    .isTrue();
            assertThat(bench.counts().closedCount(FrontCloseReason.STALLED)).isEqualTo(1);
        }
    }

    @Test
    void an_idle_client_is_disconnected_but_one_waiting_for_a_response_is_not() throws Exception {
        FrontRules defaults = RserveFrontFixture.rules();
        FrontRules brief = new FrontRules(
                defaults.port(),
                List.of(),
                10,
                10,
                defaults.queueTimeout(),
                Optional.of(Duration.ofSeconds(4)),
                defaults.maxLife());
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, brief);
                RawRserveClient idle = RawRserveClient.connect(bench.address());
                RawRserveClient busy = RawRserveClient.connect(bench.address())) {
            assertThat(busy.evalNumber("{ Sys.sleep(7); 5 }")).isEqualTo(5);
            assertThat(idle.isAtEnd()).isTrue();
            assertThat(bench.counts().closedCount(FrontCloseReason.IDLE)).isGreaterThanOrEqualTo(1);
        }
    }

    @Test
    void a_dying_replica_closes_only_its_own_connections_and_new_ones_go_elsewhere() throws Exception {
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 2, RserveFrontFixture.rules())) {
            RawRserveClient one = RawRserveClient.connect(bench.address());
            RawRserveClient other = RawRserveClient.connect(bench.address());
            String parents = "as.numeric(strsplit(readLines('/proc/self/stat'), ' ')[[1]][4])";
            assertThat(one.eval(parents).isOk()).isTrue();
            bench.agent.stop(bench.ready().getFirst().id(), new org.carrel.domain.session.End.Stopped("a test"));
            Await.until("one of them is closed", () -> bench.counts().open() == 1);
            RawRserveClient survivor = isAlive(one) ? one : other;
            assertThat(survivor.evalNumber("1")).isEqualTo(1);
            try (RawRserveClient fresh = RawRserveClient.connect(bench.address())) {
                assertThat(fresh.evalNumber("2")).isEqualTo(2);
            }
            one.close();
            other.close();
        }
    }

    private static boolean isAlive(RawRserveClient qap) {
        try {
            return qap.evalNumber("1") == 1;
        } catch (java.io.IOException gone) {
            return false;
        }
    }
}
