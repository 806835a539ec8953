package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.StartMode;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.user.Owner.Role;
import org.carrel.session.agent.warm.ForkParentSupervisor;
import org.carrel.session.kind.ShinyDriver;
import org.carrel.session.kind.ShinyResumeCheck;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests Shiny sessions that are forked from a parent R process, using the real launcher and R.
@Needs(Thing.R)
@Tag("real")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ForkTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private Path root;
    private Path app;
    private RealAgentFixture bench;

    @BeforeEach
    void setUp(@TempDir Path directory) throws IOException {
        root = directory;
        app = Files.createDirectory(root.resolve("desk"));
        bench = new RealAgentFixture(root.resolve("state"));
        bench.memoryBytes = 1L << 30;
        bench.capacity = new Capacity(new Resources(100_000, 64L << 30), 100, 2);
    }

    @AfterEach
    void tearDown() throws IOException {
        bench.close();
    }

    private void writeApp(String loaded) throws IOException {
        Files.writeString(app.resolve("app.R"), """
                library(shiny)
                %s
                shinyApp(function(req) fluidPage(paste0("pid:", Sys.getpid(), " seed:", runif(1), " loaded:", loaded, ";")),
                  function(input, output) {})
                """.formatted(loaded));
    }

    private RealAgentFixture forked() throws IOException {
        return bench.app("desk", new ShinyDriver(false), Optional.of(app), TIMEOUT)
                .withStartMode("desk", StartMode.FORK);
    }

    private static boolean isReadyParent(Session session) {
        return session.owner().is(Role.ITSELF) && session.state() instanceof Ready;
    }

    private static Session parent(Agent agent) throws InterruptedException {
        return await(agent, view -> view.sessions().values().stream().anyMatch(ForkTest::isReadyParent))
                .sessions()
                .values()
                .stream()
                .filter(ForkTest::isReadyParent)
                .findFirst()
                .orElseThrow();
    }

    private SessionId parentOfAnotherAgent() throws Exception {
        try (Agent agent = forked().open()) {
            return parent(agent).id();
        }
    }

    /// Waits for a matching view. The wait is as long as the app's start timeout, because test machines are often
    /// busy.
    private static View await(Agent agent, Predicate<View> condition) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (Feed<View> views = agent.follow()) {
            while (System.nanoTime() < deadline) {
                Optional<View> view = views.next(Duration.ofSeconds(1));
                if (view.isPresent() && condition.test(view.get())) return view.get();
            }
        }
        throw new AssertionError("never came: " + agent.current().sessions());
    }

    private static Session await(Agent agent, SessionId id, String stateName) throws InterruptedException {
        Predicate<Session> there = session -> session.state().word().equals(stateName);
        return await(agent, view -> view.session(id).filter(there).isPresent())
                .session(id)
                .orElseThrow();
    }

    private Session ready(Agent agent, String owner) throws Exception {
        return await(agent, bench.startGranted(agent, owner, "desk").id(), "ready");
    }

    private static String pageValue(String page, String name) {
        int at = page.indexOf(name + ":") + name.length() + 1;
        int end = at;
        while (" ;<".indexOf(page.charAt(end)) < 0) end++;
        return page.substring(at, end);
    }

    private static String page(Session session) throws IOException {
        Endpoint.Unix endpoint = (Endpoint.Unix) RealAgentFixture.endpoint(session);
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(endpoint.path()))) {
            channel.write(StandardCharsets.US_ASCII.encode("GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"));
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void sessions_share_what_was_loaded_once_and_nothing_else() throws Exception {
        writeApp("loaded <- Sys.getpid()");
        try (Agent agent = forked().open()) {
            Session parent = parent(agent);
            Session one = ready(agent, "ada");
            Session other = ready(agent, "ben");
            String first = page(one);
            String second = page(other);
            assertThat(pageValue(first, "loaded")).isEqualTo(pageValue(second, "loaded"));
            assertThat(pageValue(first, "pid"))
                    .isNotEqualTo(pageValue(second, "pid"))
                    .isNotEqualTo(pageValue(first, "loaded"));
            assertThat(pageValue(first, "seed")).isNotEqualTo(pageValue(second, "seed"));
            assertThat(agent.log(one.id(), 100)).anyMatch(line -> line.contains("Listening on"));

            // Ending one session does not affect the others.
            long pid = Long.parseLong(pageValue(first, "pid"));
            ProcessHandle.of(pid).orElseThrow().destroyForcibly();
            End end = ((Ended) await(agent, one.id(), "ended").state()).end();
            assertThat(end).isInstanceOf(End.Exited.class);
            assertThat(pageValue(page(other), "pid")).isEqualTo(pageValue(second, "pid"));
            agent.stop(parent.id(), new End.Stopped("a test"));
            await(agent, parent.id(), "ended");
            assertThat(pageValue(page(other), "pid")).isEqualTo(pageValue(second, "pid"));
            agent.stop(other.id(), new End.Stopped("ben"));
            await(agent, other.id(), "ended");
            Await.until(
                    "its R's end",
                    TIMEOUT,
                    () -> ProcessHandle.of(Long.parseLong(pageValue(second, "pid")))
                            .isEmpty());
        }
    }

    @Test
    void pages_of_forked_sessions_resume_after_a_lost_connection() throws Exception {
        app = ShinyResumeCheck.APP.toAbsolutePath();
        try (Agent agent = forked().open()) {
            parent(agent);
            for (String owner : List.of("ada", "ben")) {
                Session session = ready(agent, owner);
                assertThat(agent.log(session.id(), 100)).noneMatch(line -> line.contains("not forked"));
                ShinyResumeCheck.assertResumes(Path.of(((Endpoint.Unix) RealAgentFixture.endpoint(session)).path()));
            }
        }
    }

    @Test
    void warm_sessions_are_still_forked_after_the_app_changes() throws Exception {
        writeApp("loaded <- 0");
        try (Agent agent = bench.app("desk", new ShinyDriver(false), Optional.of(app), TIMEOUT)
                .warm("desk", 1)
                .withStartMode("desk", StartMode.FORK)
                .open()) {
            agent.keepWarm(_ -> OptionalInt.of(1));
            Optional<SessionId> before = Optional.empty();
            for (int version = 1; version <= 4; version++) {
                writeApp("loaded <- " + version);
                SessionId warm = warm(agent, before);
                assertThat(agent.log(warm, 100)).isNotEmpty().noneMatch(line -> line.contains("not forked"));
                before = Optional.of(warm);
            }
        }
    }

    /// Waits for a warm session to become ready and returns its ID.
    /// @param excluded a session to ignore
    private static SessionId warm(Agent agent, Optional<SessionId> excluded) throws InterruptedException {
        Predicate<Session> isIt = one ->
                one.owner().is(Role.WARM) && one.state() instanceof Ready && !excluded.equals(Optional.of(one.id()));
        return await(agent, view -> view.sessions().values().stream().anyMatch(isIt)).sessions().values().stream()
                .filter(isIt)
                .findFirst()
                .orElseThrow()
                .id();
    }

    @Test
    void an_app_that_opens_a_socket_while_loading_is_not_forked_and_raises_an_alert() throws Exception {
        writeApp("loaded <- 1; listener <- serverSocket(0L + sample(20000:30000, 1))");
        try (Agent agent = forked().open()) {
            Await.until(
                    "it is told", TIMEOUT, () -> !agent.alerts().activeAlerts().isEmpty());
            assertThat(agent.alerts().activeAlerts().getFirst().what())
                    .contains("desk start without forking", "open after loading: a connection");
            Session session = ready(agent, "ada");
            assertThat(agent.log(session.id(), 100))
                    .anyMatch(line -> line.startsWith(
                            "carrel: this session was not forked because the app left files or connections open"));
        }
    }

    @Test
    void a_parent_is_adopted_and_replaced_when_the_app_changes() throws Exception {
        writeApp("loaded <- 'old'");
        SessionId before = parentOfAnotherAgent();
        try (Agent agent = forked().open()) {
            assertThat(parent(agent).id()).isEqualTo(before);
            Session eve = ready(agent, "eve");
            writeApp("loaded <- 'brand-new'");
            // New sessions get the new code immediately, even if the new parent is not ready yet.
            Session ada = ready(agent, "ada");
            assertThat(pageValue(page(ada), "loaded")).isEqualTo("brand-new");
            await(
                    agent,
                    view -> view.sessions().values().stream()
                            .anyMatch(one -> isReadyParent(one) && !one.id().equals(before)));
            Session ben = ready(agent, "ben");
            assertThat(pageValue(page(ben), "loaded")).isEqualTo("brand-new");
            assertThat(agent.log(ben.id(), 100)).noneMatch(line -> line.contains("not forked"));
            // The old parent stops after all sessions that may have been forked from it have ended.
            assertThat(agent.current().session(before).orElseThrow().state().isLive())
                    .isTrue();
            for (Session session : List.of(eve, ada, ben)) agent.stop(session.id(), new End.Stopped("a test"));
            await(agent, before, "ended");
        }
    }

    @Test
    void a_parent_older_than_a_day_is_replaced() throws Exception {
        writeApp("loaded <- 0");
        try (Agent agent = forked().open()) {
            SessionId old = parent(agent).id();
            bench.clockOffset.set(ForkParentSupervisor.MAX_AGE.plusMinutes(1));
            await(
                    agent,
                    view -> view.sessions().values().stream()
                            .anyMatch(one -> isReadyParent(one) && !one.id().equals(old)));
            await(agent, old, "ended");
        }
    }

    @Test
    @Needs(Thing.ROOT)
    void with_user_isolation_forked_sessions_run_as_the_app_user_in_separate_cgroups() throws Exception {
        writeApp("loaded <- Sys.getpid()");
        Files.setAttribute(root, "unix:mode", 0711);
        bench.close();
        bench = RealAgentFixture.withUserIsolation(root.resolve("apart"));
        bench.memoryBytes = 1L << 30;
        try (Agent agent = bench.app("desk", new ShinyDriver(true), Optional.of(app), TIMEOUT)
                .withStartMode("desk", StartMode.FORK)
                .open()) {
            Session parent = parent(agent);
            for (String owner : List.of("ada", "ben")) {
                Session session = ready(agent, owner);
                String page = page(session);
                String pid = pageValue(page, "pid");
                assertThat(pid).as("forked").isNotEqualTo(pageValue(page, "loaded"));
                assertThat(bench.uids())
                        .contains(Role.ITSELF.of("desk") + " " + Files.getAttribute(Path.of("/proc", pid), "unix:uid"));
                // This check applies only if cgroups are writable. The forked process moves into its own cgroup after
                // it has responded.
                if (cgroups(pageValue(page, "loaded")).contains(parent.id().value()))
                    Await.until(
                            "it has left its parent's group for its own",
                            () -> cgroups(pid).contains(session.id().value())
                                    && !cgroups(pid).contains(parent.id().value()));
            }
        }
    }

    private static String cgroups(String pid) throws IOException {
        return Files.readString(Path.of("/proc", pid, "cgroup"));
    }

    /// Starts forked and ordinary sessions alternately and measures both in the same run. Use
    /// `-Dcarrel.sessions=30` for the full benchmark.
    @Test
    void a_forked_session_is_ready_sooner_and_smaller() throws Exception {
        int sessions = Integer.getInteger("carrel.sessions", 3);
        for (int megabytes : List.of(0, 160)) {
            writeApp("loaded <- 1; data <- runif(" + megabytes * 131_072 + ")");
            Measurements forked = new Measurements();
            Measurements ordinary = new Measurements();
            bench.app("plain", new ShinyDriver(false), Optional.of(app), TIMEOUT);
            try (Agent agent = forked().open()) {
                Session parent = parent(agent);
                for (int i = 0; i < sessions; i++) {
                    ordinary.measureStart(agent, bench, "plain", "u" + i);
                    forked.measureStart(agent, bench, "desk", "u" + i);
                }
                ordinary.measureMemory(bench);
                forked.measureMemory(bench);
                System.out.printf(
                        "%d MB of data, %d sessions each: ready %.0f ms by fork, %.0f ms ordinary (%.2f); PSS %.0f MB, %.0f MB (%.2f);"
                                + " parent %.0f MB%n",
                        megabytes,
                        sessions,
                        forked.readyMs(),
                        ordinary.readyMs(),
                        forked.readyMs() / ordinary.readyMs(),
                        forked.pssMb(),
                        ordinary.pssMb(),
                        forked.pssMb() / ordinary.pssMb(),
                        Measurements.pss(bench, parent));
                if (sessions < 30) assertThat(forked.pssMb() / ordinary.pssMb()).isLessThan(megabytes > 0 ? 0.5 : 0.9);
                else {
                    assertThat(forked.readyMs() / ordinary.readyMs()).isLessThanOrEqualTo(0.25);
                    assertThat(forked.pssMb() / ordinary.pssMb()).isLessThanOrEqualTo(megabytes > 0 ? 0.2 : 0.6);
                }
                agent.stopAll(new End.Stopped("a test"), Duration.ofSeconds(60));
            }
        }
    }

    private static final class Measurements {
        private final List<Double> ready = new ArrayList<>();
        private final List<Session> sessions = new ArrayList<>();
        private final List<Double> pss = new ArrayList<>();

        void measureStart(Agent agent, RealAgentFixture bench, String app, String owner) throws Exception {
            long startedAt = System.nanoTime();
            sessions.add(await(agent, bench.startGranted(agent, owner, app).id(), "ready"));
            ready.add((System.nanoTime() - startedAt) / 1e6);
        }

        void measureMemory(RealAgentFixture bench) throws IOException {
            for (Session session : sessions) pss.add(pss(bench, session));
        }

        static double pss(RealAgentFixture bench, Session session) throws IOException {
            return bench.launcher
                            .usage(((Ready) session.state()).workload().handle())
                            .pssBytes()
                    / 1e6;
        }

        double readyMs() {
            return median(ready);
        }

        double pssMb() {
            return median(pss);
        }

        private static double median(List<Double> all) {
            return all.stream().sorted().toList().get(all.size() / 2);
        }
    }
}
