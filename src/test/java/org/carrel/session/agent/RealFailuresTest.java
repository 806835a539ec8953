package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.build.DirectoryLauncher;
import org.carrel.launch.Launcher.EndpointType;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.session.StartResult;
import org.carrel.session.agent.start.ReadinessProbe;
import org.carrel.session.agent.storage.SessionJournal;
import org.carrel.session.agent.storage.SessionRecordFormat;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.session.kind.ShinyDriver;
import org.carrel.session.kind.StateFiles;
import org.carrel.session.kind.WebDriver;
import org.carrel.session.kind.WithoutPrograms;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.SmallDisk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests app and machine failures with real processes. Each failure must report its cause and the last log lines, and
/// must leave nothing behind.
@Needs(Thing.PERL)
class RealFailuresTest {
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(6);

    private Path root;
    private RealAgentFixture bench;

    @BeforeEach
    void setUp(@TempDir Path directory) throws IOException {
        root = directory;
        bench = new RealAgentFixture(root.resolve("state"));
    }

    @AfterEach
    void tearDown() throws IOException {
        bench.close();
    }

    private Path shinyApp(String source) throws IOException {
        Path app = Files.createDirectory(root.resolve("app"));
        Files.writeString(app.resolve("app.R"), source);
        return app;
    }

    @Test
    void without_R_a_start_is_rejected_with_installation_instructions() throws Exception {
        bench.app("desk", WithoutPrograms.shiny(), Optional.of(shinyApp("stop()")), LONG_TIMEOUT);
        try (Agent agent = bench.open()) {
            assertThat(bench.start(agent, "ada", "desk"))
                    .isEqualTo(
                            new StartResult.Impossible(
                                    Message.plain(
                                            "R is not installed; run apt-get install r-base-core r-cran-shiny, or install your system's R packages")));
            assertThat(bench.run).isEmptyDirectory();
        }
    }

    @Test
    @Needs({Thing.PERL, Thing.R})
    void an_app_that_crashes_at_startup_shows_the_R_error() throws Exception {
        bench.app(
                "desk", new ShinyDriver(false), Optional.of(shinyApp("stop('the data are not there')")), LONG_TIMEOUT);
        try (Agent agent = bench.open()) {
            End.Failed end = bench.startAndAwaitFailure(agent, "ada", "desk");
            assertThat(end.sentence()).isEqualTo("the process exited with status 1 before the app was ready");
            assertThat(end.lastLines()).anyMatch(line -> line.contains("the data are not there"));
        }
    }

    @Test
    void an_app_that_never_responds_times_out_and_shows_its_output() throws Exception {
        bench.app(
                "mute",
                new WebDriver(new DirectoryLauncher(), false),
                Optional.empty(),
                SHORT_TIMEOUT,
                "sh",
                "-c",
                "echo reading all the data; sleep 60; : {socket}");
        try (Agent agent = bench.open()) {
            End.Failed end = bench.startAndAwaitFailure(agent, "ada", "mute");
            assertThat(end.sentence())
                    .isEqualTo("the app was not ready within 6 s: the app is not listening for connections");
            assertThat(end.lastLines()).containsExactly("reading all the data");
        }
    }

    @Test
    void a_restore_counts_only_sessions_that_may_still_have_processes() throws Exception {
        bench.app(
                "serve",
                new WebDriver(new DirectoryLauncher(), false),
                Optional.empty(),
                LONG_TIMEOUT,
                "perl",
                "-e",
                RealAgentFixture.PERL_HTTP_SERVER,
                "{socket}");
        Path state = root.resolve("state/agent");
        try (Agent agent = bench.open()) {
            SessionId id = bench.startGranted(agent, "ada", "serve").id();
            AgentFixture.await(agent, id, "ready");
            Path record = state.resolve("journal/" + id).resolve(SessionJournal.RECORD);
            Path restored =
                    Files.createDirectories(root.resolve("journal/" + id)).resolve(SessionJournal.RECORD);
            Files.write(restored, Files.readAllBytes(record));
            assertThat(SessionJournal.mayHaveRunningSessions(state, ProcessLauncher::hasExited))
                    .isTrue();

            agent.stop(id, new End.Stopped("ada"));
            Await.until("its end is written", () -> !SessionJournal.mayHaveRunningSessions(state, _ -> false));
            assertThat(record).exists();
            // An interrupted restore leaves the records of sessions that ran during the backup.
            Await.until(
                    "its processes are gone",
                    () -> !SessionJournal.mayHaveRunningSessions(root, ProcessLauncher::hasExited));
            Files.writeString(restored, "torn");
            assertThat(SessionJournal.mayHaveRunningSessions(root, _ -> true)).isTrue();
        }
    }

    @Test
    void an_unused_app_port_is_not_reported_as_taken() throws Exception {
        bench.app(
                "deaf",
                new WebDriver(new DirectoryLauncher(), false),
                Optional.empty(),
                SHORT_TIMEOUT,
                "sh",
                "-c",
                "sleep 60; : {port}");
        try (Agent agent = bench.open()) {
            assertThat(bench.startAndAwaitFailure(agent, "ada", "deaf").sentence())
                    .isEqualTo("the app was not ready within 6 s: the app is not listening for connections");
        }
    }

    @Test
    void an_app_whose_port_is_taken_shows_the_bind_error() throws Exception {
        String bind = "use Socket; socket(S,AF_INET,SOCK_STREAM,0);"
                + " bind(S,sockaddr_in($ARGV[0],INADDR_LOOPBACK)) or die \"bind: $!\"";
        try (PortOccupyingDriver thief = new PortOccupyingDriver()) {
            bench.app("dies", thief, Optional.empty(), LONG_TIMEOUT, "perl", "-e", bind, "{port}");
            try (Agent agent = bench.open()) {
                End.Failed end = bench.startAndAwaitFailure(agent, "ada", "dies");
                assertThat(end.sentence()).startsWith("the process exited with status ");
                assertThat(end.lastLines()).anyMatch(line -> line.contains("Address already in use"));
            }
        }
    }

    @Test
    void a_start_fails_if_another_process_listens_on_the_apps_port() throws Exception {
        try (PortOccupyingDriver thief = new PortOccupyingDriver()) {
            bench.app(
                    "waits",
                    thief,
                    Optional.empty(),
                    SHORT_TIMEOUT,
                    "sh",
                    "-c",
                    "echo no port yet; sleep 60; : {port}");
            try (Agent agent = bench.open()) {
                End.Failed end = bench.startAndAwaitFailure(agent, "ada", "waits");
                assertThat(end.sentence()).contains("port ", " is in use by another process");
                assertThat(end.lastLines()).containsExactly("no port yet");
            }
        }
    }

    @Test
    void a_wrong_or_missing_app_directory_is_named_in_the_error() throws Exception {
        Path empty = Files.createDirectory(root.resolve("empty"));
        bench.app("desk", new ShinyDriver(false), Optional.of(empty), LONG_TIMEOUT);
        bench.app(
                "lost",
                new WebDriver(new DirectoryLauncher(), false),
                Optional.of(root.resolve("lost")),
                LONG_TIMEOUT,
                "true",
                "{socket}");
        try (Agent agent = bench.open()) {
            assertThat(bench.start(agent, "ada", "desk"))
                    .isEqualTo(new StartResult.Impossible(Message.plain("wrong directory: " + empty
                            + " contains neither app.R, nor ui.R and server.R, nor an R Markdown document"
                            + " with `runtime: shiny` in its header")));
            bench.clearProblem("lost");
            assertThat(bench.startAndAwaitFailure(agent, "ada", "lost").sentence())
                    .contains(root.resolve("lost") + "");
        }
    }

    @Test
    void an_app_that_floods_its_log_keeps_running_and_its_log_stays_bounded() throws Exception {
        bench.app(
                "flood",
                new WebDriver(new DirectoryLauncher(), false),
                Optional.empty(),
                LONG_TIMEOUT,
                "sh",
                "-c",
                "(while :; do head -c 30000 /dev/zero | tr '\\0' x; echo; echo last words; sleep 0.01; done) &"
                        + " exec perl -e '" + RealAgentFixture.PERL_HTTP_SERVER + "' {socket}");
        try (Agent agent = bench.open()) {
            Session session = bench.startGranted(agent, "ada", "flood");
            AgentFixture.await(agent, session.id(), "ready");
            Path copies = bench.rotatedLogDirectory(session.id());
            Await.until("two rotations", () -> Files.exists(copies.resolve("log.2")));
            assertThat(Files.size(copies.resolve("log.1"))).isLessThanOrEqualTo(bench.logBytes);
            assertThat(Files.size(copies.resolve("log.2"))).isLessThanOrEqualTo(bench.logBytes);
            assertThat(copies.resolve("log.3")).doesNotExist();
            Await.until(
                    "its log is read by its owner across a rotation",
                    () -> agent.log(session.id(), 10_000).contains("last words"));
            assertThat(agent.current()
                            .session(session.id())
                            .orElseThrow()
                            .state()
                            .word())
                    .isEqualTo("ready");
        }
    }

    @Test
    @Needs({Thing.PERL, Thing.NAMESPACES})
    void a_node_with_a_full_disk_rejects_only_new_sessions_and_recovers_automatically() throws Exception {
        try (SmallDisk disk = new SmallDisk(root.resolve("disk"));
                RealAgentFixture small = new RealAgentFixture(disk.at().resolve("state"))) {
            small.app(
                    "serve",
                    new WebDriver(new DirectoryLauncher(), false),
                    Optional.empty(),
                    LONG_TIMEOUT,
                    "perl",
                    "-e",
                    RealAgentFixture.PERL_HTTP_SERVER,
                    "{socket}");
            try (Agent agent = small.open()) {
                SessionId old = small.startGranted(agent, "ada", "serve").id();
                Session running = AgentFixture.await(agent, old, "ready");

                disk.fill();
                assertThat(small.start(agent, "ben", "serve"))
                        .isEqualTo(new StartResult.Impossible(
                                Message.plain("the disk of n1 is full: 0 MiB is free and at least 1 MiB is required;"
                                        + " free up space on the disk that contains "
                                        + disk.at().resolve("state/agent"))));
                assertThat(small.start(agent, "ada", "serve")).isInstanceOf(StartResult.Existing.class);
                assertThat(ReadinessProbe.requestStatus("GET", RealAgentFixture.endpoint(running), "/", List.of()))
                        .isEqualTo(200);

                disk.free();
                SessionId next = small.startGranted(agent, "ben", "serve").id();
                AgentFixture.await(agent, next, "ready");
                assertThat(small.launcher.scan()).extracting("id").containsExactlyInAnyOrder(old, next);
            }
        }
    }

    @Test
    @Needs({Thing.PERL, Thing.NAMESPACES})
    void a_session_end_on_a_full_disk_is_recorded_once_space_is_free() throws Exception {
        try (SmallDisk disk = new SmallDisk(root.resolve("disk"));
                RealAgentFixture small = new RealAgentFixture(disk.at().resolve("state"))) {
            small.diskReserve = 0;
            small.app(
                    "serve",
                    new WebDriver(new DirectoryLauncher(), false),
                    Optional.empty(),
                    LONG_TIMEOUT,
                    "perl",
                    "-e",
                    RealAgentFixture.PERL_HTTP_SERVER,
                    "{socket}");
            End why = new End.Stopped("ada");
            SessionId id;
            try (Agent agent = small.open()) {
                id = small.startGranted(agent, "ada", "serve").id();
                AgentFixture.await(agent, id, "ready");
                disk.fill();
                agent.stop(id, why);
                AgentFixture.await(agent, id, "ended");
                disk.free();
                Path record = disk.at()
                        .resolve("state/agent/journal")
                        .resolve(id.value())
                        .resolve(SessionJournal.RECORD);
                Await.until(
                        "its end is written",
                        () -> SessionRecordFormat.read(Files.readAllBytes(record))
                                .progress()
                                .endedAt()
                                .isPresent());
            }
            try (Agent next = small.open()) {
                assertThat(AgentFixture.await(next, id, "ended").state())
                        .isInstanceOfSatisfying(
                                Ended.class, ended -> assertThat(ended.end()).isEqualTo(why));
            }
        }
    }

    @Test
    @Needs({Thing.PERL, Thing.NAMESPACES})
    void a_start_that_fails_on_a_full_disk_leaves_nothing_behind() throws Exception {
        try (SmallDisk disk = new SmallDisk(root.resolve("disk"));
                RealAgentFixture small = new RealAgentFixture(disk.at().resolve("state"))) {
            small.diskReserve = 0;
            small.app(
                    "serve",
                    new WebDriver(new DirectoryLauncher(), false),
                    Optional.empty(),
                    LONG_TIMEOUT,
                    "perl",
                    "-e",
                    RealAgentFixture.PERL_HTTP_SERVER,
                    "{socket}");
            try (Agent agent = small.open()) {
                disk.fill();
                assertThat(small.startAndAwaitFailure(agent, "ada", "serve").sentence())
                        .startsWith("could not write to the disk of n1: ")
                        .endsWith("contact an administrator");
                assertThat(small.run).isEmptyDirectory();
                assertThat(small.start(agent, "ada", "serve")).isInstanceOf(StartResult.Impossible.class);

                disk.free();
                AgentFixture.await(
                        agent, small.startGranted(agent, "ada", "serve").id(), "ready");
            }
        }
    }

    /// A driver that binds the app's assigned port before the app can bind it.
    private static final class PortOccupyingDriver implements KindDriver, AutoCloseable {
        private final WebDriver web = new WebDriver(new DirectoryLauncher(), false);
        private Optional<ServerSocket> taken = Optional.empty();

        @Override
        public Plan plan(App app, Site site) {
            try {
                int port = ((Endpoint.Tcp) site.endpoint()).port();
                taken = Optional.of(new ServerSocket(port, 5, InetAddress.getLoopbackAddress()));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
            return web.plan(app, site);
        }

        @Override
        public KindId id() {
            return web.id();
        }

        @Override
        public ProxyRules rules() {
            return web.rules();
        }

        @Override
        public EndpointType endpointType(App app) {
            return web.endpointType(app);
        }

        @Override
        public Optional<String> startProblem(App app) {
            return web.startProblem(app);
        }

        @Override
        public boolean isWorking(RunningSession served, StateFiles files) {
            return false;
        }

        @Override
        public List<StopStep> stopSteps(RunningSession served) {
            return web.stopSteps(served);
        }

        @Override
        public void close() throws IOException {
            if (taken.isPresent()) taken.get().close();
        }
    }
}
