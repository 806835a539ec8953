package org.carrel.feature.fronts.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.session.agent.ChildGauge;
import org.carrel.session.agent.ChildKeeper;
import org.carrel.domain.app.FrontRules;
import org.carrel.session.kind.Qap;
import org.carrel.session.agent.Connections.AtCopy;
import org.carrel.session.agent.Connections.AtFront;
import org.carrel.session.agent.Connections.State;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The R behind each connection of a front: real Rserves.
@Needs(Needs.Thing.RSERVE)
@Timeout(120)
class ChildrenTest {
    @TempDir
    Path state;

    private static final String PID = "as.numeric(Sys.getpid())";

    private static FrontRules brief() throws Exception {
        return RserveBench.rules().withGrace(Optional.of(Duration.ofSeconds(1)));
    }

    private static boolean lives(double pid) {
        return ProcessHandle.of((long) pid).filter(ProcessHandle::isAlive).isPresent();
    }

    @Test
    void what_r_computes_for_a_client_that_is_gone_is_ended_with_all_it_has_begun_and_nothing_is_left()
            throws Exception {
        try (RserveBench bench = new RserveBench(state, 1, brief());
                Qap staying = Qap.connect(bench.address())) {
            double other = staying.number(PID);
            Qap leaving = Qap.connect(bench.address());
            double child = leaving.number(PID);
            leaving.send(Qap.EVAL, Qap.string("system('sleep 1000')"));
            Await.until(
                    "it computes", () -> bench.fronts.present().stream().anyMatch(one -> one.state() == State.BUSY));
            leaving.close();
            Await.until("its R is ended", () -> !lives(child));
            Await.until("it is counted", () -> bench.children.ended() == 1);
            assertThat(lives(other)).isTrue();
            assertThat(staying.number("2")).isEqualTo(2);
            assertThat(bench.children.gauge().present()).extracting(AtCopy::pid).containsExactly((long) other);
            Await.until("one directory is left", () -> bench.workDirectories() == 1);
        }
    }

    @Test
    void a_client_that_quits_or_leaves_early_does_not_delete_the_temporary_files_of_others() throws Exception {
        try (RserveBench bench = new RserveBench(state, 1, RserveBench.rules());
                Qap staying = Qap.connect(bench.address())) {
            assertThat(staying.number("as.numeric(file.create(kept <- tempfile()))"))
                    .isEqualTo(1);
            for (String code : List.of("quit('no')", "numeric(1e7)")) {
                sendAndLeave(bench, code);
                assertThat(staying.number("as.numeric(file.exists(kept))"))
                        .as(code)
                        .isEqualTo(1);
            }
            sendAndLeave(bench, "unlink(tempdir(), recursive = TRUE)");
            try (Qap next = Qap.connect(bench.address())) {
                Await.until("the directory is back", () -> next.number("as.numeric(file.create(tempfile()))") == 1);
            }
        }
    }

    private static void sendAndLeave(RserveBench bench, String code) throws Exception {
        double child;
        try (Qap leaving = Qap.connect(bench.address())) {
            child = leaving.number(PID);
            leaving.send(Qap.EVAL, Qap.string(code));
        }
        Await.until("its R process has ended", () -> !lives(child));
    }

    @Test
    void each_connection_is_shown_with_its_client_and_its_r_and_one_may_be_ended_by_hand() throws Exception {
        try (RserveBench bench = new RserveBench(state, 2, RserveBench.rules());
                Qap idle = Qap.connect(bench.address());
                Qap busy = Qap.connect(bench.address())) {
            double pid = busy.number(PID);
            idle.number("1");
            busy.send(Qap.EVAL, Qap.string("while (TRUE) {}"));
            Await.until(
                    "one is busy", () -> bench.fronts.present().stream().anyMatch(one -> one.state() == State.BUSY));
            List<AtFront> fronts = bench.fronts.present();
            assertThat(fronts).extracting(AtFront::state).containsExactly(State.IDLE, State.BUSY);
            assertThat(fronts).allSatisfy(one -> {
                assertThat(one.client().address()).startsWith("127.0.0.1:");
                assertThat(one.client().gateway()).isEqualTo("n1");
                assertThat(one.received()).isPositive();
                assertThat(one.sent()).isGreaterThan(32);
            });
            List<AtCopy> copies = bench.children.gauge().present();
            assertThat(copies)
                    .hasSize(2)
                    .allSatisfy(one -> assertThat(one.client()).isPresent())
                    .filteredOn(one -> one.pid() == (long) pid)
                    .singleElement()
                    .satisfies(one -> {
                        assertThat(one.client()).contains(fronts.getLast().client());
                        assertThat(one.memoryBytes()).isPositive();
                    });
            ChildGauge gauge = bench.children.gauge();
            Await.until(
                    "it is seen to compute",
                    () -> gauge.present().stream()
                            .anyMatch(one ->
                                    one.pid() == (long) pid && one.cpuPercent().orElse(0) > 0));
            assertThat(bench.children.end(1)).isFalse();
            assertThat(bench.children.end((long) pid)).isTrue();
            assertThat(busy.isAtEnd()).isTrue();
            assertThat(idle.number("3")).isEqualTo(3);
        }
    }

    @Test
    void whoever_says_nothing_or_stops_reading_is_freed_and_leaves_nothing() throws Exception {
        FrontRules usual = brief();
        FrontRules strict = new FrontRules(
                        usual.port(),
                        List.of(),
                        10,
                        10,
                        usual.patience(),
                        Optional.of(Duration.ofSeconds(5)),
                        usual.maxLife())
                .of(10, Duration.ofSeconds(1));
        try (RserveBench bench = new RserveBench(state, 1, strict);
                Qap silent = Qap.connect(bench.address());
                Qap deaf = Qap.connect(bench.address())) {
            deaf.send(Qap.EVAL, Qap.string("numeric(8e6)"));
            Await.until("both are ended", () -> bench.counts().open() == 0);
            assertThat(bench.counts().of(Ended.IDLE)).isEqualTo(1);
            assertThat(bench.counts().of(Ended.STALLED)).isEqualTo(1);
            assertThat(silent.isAtEnd()).isTrue();
            ChildGauge gauge = bench.children.gauge();
            Await.until("no R is left", () -> gauge.present().isEmpty());
            Await.until("no directory is left", () -> bench.workDirectories() == 0);
        }
    }

    @Test
    void what_was_left_while_nobody_looked_is_found_by_whoever_looks_next() throws Exception {
        try (RserveBench bench = new RserveBench(state, 1, brief())) {
            bench.children.close();
            Qap leaving = Qap.connect(bench.address());
            double child = leaving.number(PID);
            leaving.send(Qap.EVAL, Qap.string("while (TRUE) {}"));
            leaving.close();
            Await.until(
                    "its client is gone",
                    () -> bench.children.gauge().present().stream().allMatch(AtCopy::left));
            assertThat(lives(child)).isTrue();
            try (ChildKeeper next = bench.agent.keepChildren(Map::of)) {
                Await.until("its R is ended", () -> !lives(child));
                Await.until("it is counted", () -> next.ended() == 1);
            }
        }
    }
}
