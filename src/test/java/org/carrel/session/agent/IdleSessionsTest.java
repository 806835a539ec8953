package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.Quota;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.session.kind.ShinyDriver;
import org.carrel.cluster.view.Sample;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// When sessions are stopped by themselves, and when not.
class IdleSessionsTest {
    @TempDir
    Path root;

    @Test
    void the_rule_of_the_owners_group_holds_while_others_keep_the_apps() throws Exception {
        try (AgentBench bench = new AgentBench(root)) {
            bench.app("desk", "answers");
            bench.rules = new GroupRules(
                    Map.of("ada", new GroupRule(Optional.of(Duration.ofMinutes(10)), Optional.empty(), Quota.NONE)));
            try (Agent agent = bench.open()) {
                Session ofGroup = bench.ready(agent, "ada", "desk");
                Session usual = bench.ready(agent, "ben", "desk");
                awaitWrittenDown(bench, ofGroup);
                bench.pushed.set(Duration.ofMinutes(30));
                assertThat(reason(agent, ofGroup)).startsWith("the session has been idle for 30 min");
                assertThat(agent.current()
                                .session(usual.id())
                                .orElseThrow()
                                .state()
                                .word())
                        .isEqualTo("ready");
            }
        }
    }

    @Test
    void a_restart_of_carrel_neither_begins_the_idle_time_anew_nor_counts_itself() throws Exception {
        try (AgentBench bench = new AgentBench(root)) {
            bench.app("desk", "answers");
            Session session;
            try (Agent agent = bench.open()) {
                session = bench.ready(agent, "ada", "desk");
                awaitWrittenDown(bench, session);
                bench.pushed.set(Duration.ofMinutes(90));
                awaitVerdict(agent, session, " 1 h 30 min ago");
            }
            bench.pushed.set(Duration.ofHours(9));
            try (Agent agent = bench.open()) {
                awaitVerdict(agent, session, " 1 h 30 min ago");
                bench.pushed.set(Duration.ofHours(9).plusMinutes(31));
                assertThat(reason(agent, session)).startsWith("the session has been idle for 2 h");
            }
        }
    }

    /// The session may be unused for an hour, and R computes for two.
    @Test
    @Needs(Thing.R)
    void an_r_that_computes_is_not_idle_before_it_is_done() throws Exception {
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
        try (RealBench bench = new RealBench(root.resolve("state"))) {
            bench.memoryBytes = 512L << 20;
            bench.idle = new IdlePolicy(Optional.of(Duration.ofHours(1)), Duration.ZERO, Optional.empty());
            bench.app("desk", new ShinyDriver(false), Optional.of(app), Duration.ofSeconds(60));
            try (Agent agent = bench.open()) {
                Session session = bench.granted(agent, "ada", "desk");
                AgentBench.await(agent, session.id(), "ready", AgentBench.R_PATIENCE);
                for (int minutes = 20; minutes <= 120; minutes += 20) {
                    bench.pushed.set(Duration.ofMinutes(minutes));
                    // the first may have been judged before the time was pushed
                    for (int samples = 0; samples < 2; samples++) awaitComputingAnew(agent, session);
                }
                Files.createFile(enough);
                awaitVerdict(agent, session, "the session was last busy just now");
                Await.until("it is stopped", () -> {
                    bench.pushed.updateAndGet(it -> it.plusMinutes(1));
                    return !(agent.current().session(session.id()).orElseThrow().state() instanceof Ready);
                });
                assertThat(reason(agent, session)).startsWith("the session has been idle for");
            }
        }
    }

    private static void awaitComputingAnew(Agent agent, Session session) throws InterruptedException {
        Optional<Sample> before = agent.current().sample(session.id());
        AgentBench.await(
                agent,
                view -> !view.sample(session.id()).equals(before)
                        && view.sample(session.id())
                                .filter(sample -> sample.verdict().reason().startsWith("the session is using"))
                                .isPresent());
    }

    /// Before time is pushed: its age is counted from what stands there.
    private static void awaitWrittenDown(AgentBench bench, Session session) throws Exception {
        Path record = bench.state.resolve("journal/" + session.id()).resolve(Journal.RECORD);
        Await.until(
                "its start is written down",
                () -> RecordFormat.read(Files.readAllBytes(record)).readyAt().isPresent());
    }

    private static void awaitVerdict(Agent agent, Session session, String reason) throws InterruptedException {
        AgentBench.await(
                agent,
                view -> view.sample(session.id())
                        .filter(sample -> sample.verdict().reason().endsWith(reason))
                        .isPresent());
    }

    private static String reason(Agent agent, Session session) throws InterruptedException {
        Ended ended = (Ended) AgentBench.await(agent, session.id(), "ended").state();
        assertThat(ended.end()).isInstanceOf(End.Idle.class);
        return ((End.Idle) ended.end()).why();
    }
}
