package org.carrel.feature.fronts.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.FrontRules;
import org.carrel.feature.fronts.service.FrontConnectionList.AtFront;
import org.carrel.feature.fronts.service.FrontConnectionList.AtReplica;
import org.carrel.feature.fronts.service.FrontConnectionList.State;
import org.carrel.session.kind.RawRserveClient;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the R child process that serves each connection of a TCP front, using real Rserve servers.
@Needs(Needs.Thing.RSERVE)
@Timeout(120)
class ConnectionProcessesTest {
    @TempDir
    Path state;

    private static final String PID = "as.numeric(Sys.getpid())";

    private static FrontRules shortGraceRules() throws Exception {
        return RserveFrontFixture.rules().withGrace(Optional.of(Duration.ofSeconds(1)));
    }

    private static boolean isAlive(double pid) {
        return ProcessHandle.of((long) pid).filter(ProcessHandle::isAlive).isPresent();
    }

    @Test
    void an_abandoned_computation_is_killed_with_its_subprocesses_and_cleaned_up() throws Exception {
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, shortGraceRules());
                RawRserveClient staying = RawRserveClient.connect(bench.address())) {
            double other = staying.evalNumber(PID);
            RawRserveClient leaving = RawRserveClient.connect(bench.address());
            double child = leaving.evalNumber(PID);
            leaving.send(RawRserveClient.EVAL, RawRserveClient.string("system('sleep 1000')"));
            Await.until(
                    "it computes",
                    () -> bench.fronts.listConnections().stream().anyMatch(one -> one.state() == State.BUSY));
            leaving.close();
            Await.until("its R is ended", () -> !isAlive(child));
            Await.until("it is counted", () -> bench.children.terminatedOnDisconnect() == 1);
            assertThat(isAlive(other)).isTrue();
            assertThat(staying.evalNumber("2")).isEqualTo(2);
            assertThat(bench.children.gauge().sample())
                    .extracting(AtReplica::pid)
                    .containsExactly((long) other);
            Await.until("one directory is left", () -> bench.workDirectories() == 1);
        }
    }

    @Test
    void a_client_that_quits_or_leaves_early_does_not_delete_the_temporary_files_of_others() throws Exception {
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, RserveFrontFixture.rules());
                RawRserveClient staying = RawRserveClient.connect(bench.address())) {
            assertThat(staying.evalNumber("as.numeric(file.create(kept <- tempfile()))"))
                    .isEqualTo(1);
            for (String code : List.of("quit('no')", "numeric(1e7)")) {
                sendAndLeave(bench, code);
                assertThat(staying.evalNumber("as.numeric(file.exists(kept))"))
                        .as(code)
                        .isEqualTo(1);
            }
            sendAndLeave(bench, "unlink(tempdir(), recursive = TRUE)");
            try (RawRserveClient next = RawRserveClient.connect(bench.address())) {
                Await.until("the directory is back", () -> next.evalNumber("as.numeric(file.create(tempfile()))") == 1);
            }
        }
    }

    private static void sendAndLeave(RserveFrontFixture bench, String code) throws Exception {
        double child;
        try (RawRserveClient leaving = RawRserveClient.connect(bench.address())) {
            child = leaving.evalNumber(PID);
            leaving.send(RawRserveClient.EVAL, RawRserveClient.string(code));
        }
        Await.until("its R process has ended", () -> !isAlive(child));
    }

    @Test
    void connections_are_listed_with_client_and_r_process_and_can_be_closed_manually() throws Exception {
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 2, RserveFrontFixture.rules());
                RawRserveClient idle = RawRserveClient.connect(bench.address());
                RawRserveClient busy = RawRserveClient.connect(bench.address())) {
            double pid = busy.evalNumber(PID);
            idle.evalNumber("1");
            busy.send(RawRserveClient.EVAL, RawRserveClient.string("while (TRUE) {}"));
            Await.until(
                    "one is busy",
                    () -> bench.fronts.listConnections().stream().anyMatch(one -> one.state() == State.BUSY));
            List<AtFront> fronts = bench.fronts.listConnections();
            assertThat(fronts).extracting(AtFront::state).containsExactly(State.IDLE, State.BUSY);
            assertThat(fronts).allSatisfy(one -> {
                assertThat(one.client().address()).startsWith("127.0.0.1:");
                assertThat(one.client().gateway()).isEqualTo("n1");
                assertThat(one.received()).isPositive();
                assertThat(one.sent()).isGreaterThan(32);
            });
            List<AtReplica> copies = bench.children.gauge().sample();
            assertThat(copies)
                    .hasSize(2)
                    .allSatisfy(one -> assertThat(one.client()).isPresent())
                    .filteredOn(one -> one.pid() == (long) pid)
                    .singleElement()
                    .satisfies(one -> {
                        assertThat(one.client()).contains(fronts.getLast().client());
                        assertThat(one.memoryBytes()).isPositive();
                    });
            ChildProcessGauge gauge = bench.children.gauge();
            Await.until(
                    "it is seen to compute",
                    () -> gauge.sample().stream()
                            .anyMatch(one ->
                                    one.pid() == (long) pid && one.cpuPercent().orElse(0) > 0));
            assertThat(bench.children.terminate(1)).isFalse();
            assertThat(bench.children.terminate((long) pid)).isTrue();
            assertThat(busy.isAtEnd()).isTrue();
            assertThat(idle.evalNumber("3")).isEqualTo(3);
        }
    }

    @Test
    void idle_and_stalled_clients_are_disconnected_and_cleaned_up() throws Exception {
        FrontRules defaults = shortGraceRules();
        FrontRules strict = new FrontRules(
                        defaults.port(),
                        List.of(),
                        10,
                        10,
                        defaults.queueTimeout(),
                        Optional.of(Duration.ofSeconds(5)),
                        defaults.maxLife())
                .withClientLimits(10, Duration.ofSeconds(1));
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, strict);
                RawRserveClient idle = RawRserveClient.connect(bench.address());
                RawRserveClient stalled = RawRserveClient.connect(bench.address())) {
            stalled.send(RawRserveClient.EVAL, RawRserveClient.string("numeric(8e6)"));
            Await.until("both are ended", () -> bench.counts().open() == 0);
            assertThat(bench.counts().closedCount(FrontCloseReason.IDLE)).isEqualTo(1);
            assertThat(bench.counts().closedCount(FrontCloseReason.STALLED)).isEqualTo(1);
            assertThat(idle.isAtEnd()).isTrue();
            ChildProcessGauge gauge = bench.children.gauge();
            Await.until("no R is left", () -> gauge.sample().isEmpty());
            Await.until("no directory is left", () -> bench.workDirectories() == 0);
        }
    }

    @Test
    void a_process_abandoned_while_monitoring_was_down_is_killed_when_it_resumes() throws Exception {
        try (RserveFrontFixture bench = new RserveFrontFixture(state, 1, shortGraceRules())) {
            bench.children.close();
            RawRserveClient leaving = RawRserveClient.connect(bench.address());
            double child = leaving.evalNumber(PID);
            leaving.send(RawRserveClient.EVAL, RawRserveClient.string("while (TRUE) {}"));
            leaving.close();
            Await.until(
                    "its client is gone",
                    () -> bench.children.gauge().sample().stream().allMatch(AtReplica::left));
            assertThat(isAlive(child)).isTrue();
            try (ChildProcessSupervisor next = new ChildProcessSupervisor(bench.agent, bench.appCatalog, Map::of)) {
                Await.until("its R is ended", () -> !isAlive(child));
                Await.until("it is counted", () -> next.terminatedOnDisconnect() == 1);
            }
        }
    }
}
