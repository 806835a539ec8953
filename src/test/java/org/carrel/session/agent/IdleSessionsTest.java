package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.view.Sample;
import org.carrel.domain.app.Quota;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.idle.IdleDecision;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.session.End;
import org.carrel.domain.session.EndParts;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.session.agent.storage.LastUseFile;
import org.carrel.session.agent.storage.SessionJournal;
import org.carrel.session.agent.storage.SessionRecordFormat;
import org.carrel.session.kind.ShinyDriver;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests when idle sessions are stopped automatically.
class IdleSessionsTest {
    @TempDir
    Path root;

    @Test
    void a_group_idle_timeout_overrides_the_app_timeout_only_for_members() throws Exception {
        try (AgentFixture bench = new AgentFixture(root)) {
            bench.app("desk", "answers");
            bench.rules = new GroupRules(
                    Map.of("ada", new GroupRule(Optional.of(Duration.ofMinutes(10)), Optional.empty(), Quota.NONE)));
            try (Agent agent = bench.open()) {
                Session ofGroup = bench.startAndAwaitReady(agent, "ada", "desk");
                Session ordinary = bench.startAndAwaitReady(agent, "ben", "desk");
                awaitReadyInJournal(bench, ofGroup);
                bench.clockOffset.set(Duration.ofMinutes(30));
                assertThat(awaitIdleReason(agent, ofGroup)).startsWith("the session has been idle for 30 min");
                assertThat(agent.current()
                                .session(ordinary.id())
                                .orElseThrow()
                                .state()
                                .word())
                        .isEqualTo("ready");
            }
        }
    }

    @Test
    void a_restart_neither_resets_the_idle_time_nor_counts_downtime_as_idle() throws Exception {
        try (AgentFixture bench = new AgentFixture(root)) {
            bench.app("desk", "answers");
            Session session;
            try (Agent agent = bench.open()) {
                session = bench.startAndAwaitReady(agent, "ada", "desk");
                awaitReadyInJournal(bench, session);
                bench.clockOffset.set(Duration.ofMinutes(90));
                awaitVerdict(agent, session, " 1 h 30 min ago");
            }
            bench.clockOffset.set(Duration.ofHours(9));
            try (Agent agent = bench.open()) {
                awaitVerdict(agent, session, " 1 h 30 min ago");
                bench.clockOffset.set(Duration.ofHours(9).plusMinutes(31));
                assertThat(awaitIdleReason(agent, session)).startsWith("the session has been idle for 2 h");
            }
        }
    }

    @Test
    void a_terminal_command_keeps_a_session_for_a_day_and_the_user_is_warned() throws Exception {
        try (AgentFixture bench = new AgentFixture(root)) {
            bench.app("desk", "answers");
            try (Agent agent = bench.open()) {
                Session session = startWithTerminalCommand(bench, agent);
                bench.clockOffset.set(Duration.ofHours(24).minusMinutes(4));
                awaitVerdict(agent, session, "although a background job or a terminal command is running");
                assertThat(agent.current().sample(session.id()).orElseThrow().verdict())
                        .isInstanceOf(IdleVerdict.Warn.class);
                bench.clockOffset.set(Duration.ofHours(24));
                assertThat(awaitIdleReason(agent, session)).endsWith("or a terminal command is running");
            }
        }
    }

    @Test
    void the_idle_timeout_starts_when_a_terminal_command_ends() throws Exception {
        try (AgentFixture bench = new AgentFixture(root)) {
            bench.app("desk", "answers");
            try (Agent agent = bench.open()) {
                Session session = startWithTerminalCommand(bench, agent);
                bench.clockOffset.set(Duration.ofHours(9));
                Path journal = bench.state.resolve("journal/" + session.id());
                Await.until(
                        "a sample after nine hours",
                        () -> LastUseFile.read(journal).sinceInput().toHours() == 9);
                bench.machine.processes.values().forEach(it -> it.runsTerminalCommand = false);
                awaitVerdict(agent, session, "the session was last busy just now");
            }
        }
    }

    @Test
    void a_short_terminal_idle_does_not_shorten_the_idle_timeout() {
        IdlePolicy policy = new IdlePolicy(
                Optional.of(Duration.ofHours(2)),
                Duration.ZERO,
                Optional.empty(),
                false,
                Optional.of(Duration.ofMinutes(1)),
                Optional.empty());
        Duration hour = Duration.ofHours(1);
        assertThat(IdleDecision.decide(policy, new ActivitySignals(hour, hour, 0, false, 0, hour, true), Instant.EPOCH))
                .isInstanceOf(IdleVerdict.Keep.class);
    }

    private static Session startWithTerminalCommand(AgentFixture bench, Agent agent) throws Exception {
        Session session = bench.startAndAwaitReady(agent, "ada", "desk");
        awaitReadyInJournal(bench, session);
        bench.machine.processes.values().forEach(it -> it.runsTerminalCommand = true);
        awaitVerdict(agent, session, "a terminal command is running");
        return session;
    }

    /// The idle timeout is one hour, and R computes for two hours.
    @Test
    @Needs(Thing.R)
    void an_r_process_is_not_idle_while_it_computes() throws Exception {
        Path app = Files.createDirectory(root.resolve("app"));
        Path enough = root.resolve("enough");
        Files.writeString(app.resolve("app.R"), """
                library(shiny)
                compute <- function() {
                  for (i in 1:1000) sum(sqrt(1:10000))
                  if (!file.exists("%s")) later::later(compute, 0.001)
                }
                later::later(compute)
                shinyApp(fluidPage("hi"), function(input, output) {})
                """.formatted(enough));
        try (RealAgentFixture bench = new RealAgentFixture(root.resolve("state"))) {
            bench.memoryBytes = 512L << 20;
            bench.idle = new IdlePolicy(Optional.of(Duration.ofHours(1)), Duration.ZERO, Optional.empty());
            bench.app("desk", new ShinyDriver(false), Optional.of(app), Duration.ofSeconds(60));
            try (Agent agent = bench.open()) {
                Session session = bench.startGranted(agent, "ada", "desk");
                AgentFixture.await(agent, session.id(), "ready", AgentFixture.R_START_TIMEOUT);
                for (int minutes = 20; minutes <= 120; minutes += 20) {
                    bench.clockOffset.set(Duration.ofMinutes(minutes));
                    // Wait for two samples, because the first may have been evaluated before the clock was advanced.
                    for (int samples = 0; samples < 2; samples++) awaitNextBusySample(agent, session);
                }
                Files.createFile(enough);
                awaitVerdict(agent, session, "the session was last busy just now");
                Await.until("it is stopped", () -> {
                    bench.clockOffset.updateAndGet(it -> it.plusMinutes(1));
                    return !(agent.current().session(session.id()).orElseThrow().state() instanceof Ready);
                });
                assertThat(awaitIdleReason(agent, session)).startsWith("the session has been idle for");
            }
        }
    }

    private static void awaitNextBusySample(Agent agent, Session session) throws InterruptedException {
        Optional<Sample> before = agent.current().sample(session.id());
        AgentFixture.await(
                agent,
                view -> !view.sample(session.id()).equals(before)
                        && view.sample(session.id())
                                .filter(sample -> sample.verdict().reason().startsWith("the session is using"))
                                .isPresent());
    }

    /// Waits until the journal records the session as ready. Call this before advancing the clock, because the
    /// session's age is measured from the recorded time.
    private static void awaitReadyInJournal(AgentFixture bench, Session session) throws Exception {
        Path record = bench.state.resolve("journal/" + session.id()).resolve(SessionJournal.RECORD);
        Await.until(
                "its start is written down",
                () -> SessionRecordFormat.read(Files.readAllBytes(record))
                        .progress()
                        .readyAt()
                        .isPresent());
    }

    private static void awaitVerdict(Agent agent, Session session, String reason) throws InterruptedException {
        AgentFixture.await(
                agent,
                view -> view.sample(session.id())
                        .filter(sample -> sample.verdict().reason().endsWith(reason))
                        .isPresent());
    }

    private static String awaitIdleReason(Agent agent, Session session) throws InterruptedException {
        Ended ended = (Ended) AgentFixture.await(agent, session.id(), "ended").state();
        assertThat(ended.end()).isInstanceOf(End.Idle.class);
        assertThat(ended.end()).isInstanceOf(End.Idle.class);
        return EndParts.of(ended.end()).text();
    }
}
