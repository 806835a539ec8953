package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.cluster.view.Sample;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.StopEffect;
import org.carrel.domain.session.Workspace;
import org.carrel.domain.user.UserId;
import org.carrel.session.kind.RStudioCookieKeys;
import org.carrel.session.kind.RStudioDriver;
import org.carrel.support.Await;
import org.carrel.support.FreePort;
import org.carrel.support.Needs;
import org.carrel.support.RStudioPage;
import org.carrel.support.RStudioServerDouble;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests what a user finds in a second RStudio session, with the double or a real server.
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL, Needs.Thing.R})
@Timeout(300)
class RStudioSuspensionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    @TempDir
    Path directory;

    private RealAgentFixture bench;
    private Agent agent;
    private SessionId id;
    private Duration startTimeout = TIMEOUT;

    @BeforeEach
    void open() throws Exception {
        Files.setAttribute(directory, "unix:mode", 0755);
        bench = RealAgentFixture.withUserIsolation(Files.createDirectory(directory.resolve("state")));
        bench.memoryBytes = 1L << 30;
        configure(Map.of());
        agent = bench.open();
    }

    @AfterEach
    void close() throws Exception {
        agent.close();
        bench.close();
    }

    @Test
    void a_resumed_r_has_the_current_settings_and_the_variables_that_its_user_has_set() throws Exception {
        configure(Map.of("DATA", "rainfall", "REMOVED", "1", "R_LIBS_USER", library("old-build")));
        start().type("Sys.setenv(MINE = \"mine\")");
        keepAndStop("kept");

        configure(Map.of("DATA", "harvest", "R_LIBS_USER", library("new-build"), "LD_LIBRARY_PATH", "/site"));
        RStudioPage page = start();
        assertThat(page.value("x")).isEqualTo("kept");
        assertThat(variable(page, "DATA")).isEqualTo("harvest");
        assertThat(variable(page, "REMOVED")).isEmpty();
        assertThat(variable(page, "MINE")).isEqualTo("mine");
        assertThat(variable(page, "CARREL_SESSION")).isEqualTo(id.value());
        assertThat(variable(page, "TMPDIR")).contains(id.value());
        assertThat(variable(page, "LD_LIBRARY_PATH")).contains("/R/lib", "/site");
        assertThat(page.value("toString(.libPaths())")).contains("new-build").doesNotContain("old-build");
        assertThat(page.value("getwd()")).isEqualTo(home().toString());
    }

    @Test
    void a_resumed_r_has_the_library_that_its_profile_adds() throws Exception {
        writeProfile(".libPaths(\"" + library("project-library") + "\")");
        start();
        keepAndStop("kept");
        assertThat(start().value("toString(.libPaths())")).contains("project-library");
    }

    @Test
    void a_workspace_from_0_10_0_resumes_without_its_variables() throws Exception {
        configure(Map.of("REMOVED", "1"));
        start();
        keepAndStop("kept");
        Files.delete(state().resolve("carrel-variables"));

        configure(Map.of());
        RStudioPage page = start();
        assertThat(page.value("x")).isEqualTo("kept");
        assertThat(variable(page, "REMOVED")).isEmpty();
    }

    @Test
    void each_version_of_r_resumes_only_its_own_workspace() throws Exception {
        start();
        keepAndStop("from 3.6");
        Files.writeString(saved().resolve("rversion"), "3.6.3");
        assertThat(start().value("exists(\"x\")")).isEqualTo("FALSE");
        keepAndStop("current");
        assertThat(state().resolve("workspaces/R-3.6/suspended-session-data/environment"))
                .exists();

        RStudioServerDouble.assumeDouble();
        configure(Map.of("DOUBLE_R_VERSION", "3.6.1"));
        assertThat(start().value("x")).isEqualTo("from 3.6");
        stop();
        configure(Map.of());
        assertThat(start().value("x")).isEqualTo("current");
    }

    @Test
    void the_saved_objects_are_deleted_when_the_user_has_removed_them() throws Exception {
        assumeTrue(RStudioServerDouble.isReal(), "RStudioScriptsTest covers this with plain R");
        start();
        keepAndStop("kept");
        RStudioPage page = start();
        assertThat(page.value("x")).isEqualTo("kept");
        assertThat(saved().resolve("environment")).exists();
        page.type("rm(x)");
        Await.until(
                "the file is deleted",
                () -> page.value("exists(\"x\")").equals("FALSE") && !Files.exists(saved().resolve("environment")));
    }

    @Test
    void a_waiting_r_is_busy_only_while_it_lives() throws Exception {
        RStudioPage page = start();
        long pid = Long.parseLong(page.value("Sys.getpid()"));
        page.type("Sys.sleep(600)");
        awaitBusy(true);
        assertThat(agent.current().sample(id).map(Sample::stopEffect)).contains(StopEffect.MAY_LOSE);
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
        awaitBusy(false);
        PerSessionRserverTest.page(agent, id);
        assertThat(saved().resolveSibling("properites/executing")).hasContent("0");
    }

    @Test
    void an_app_in_the_console_is_work_only_while_somebody_has_it_open() throws Exception {
        int port = FreePort.next();
        start().type("shiny::runApp(shiny::shinyApp('', function(input, output) {}), port = " + port + ")");
        Await.until("the app listens", () -> {
            try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
                awaitBusy(true);
                return true;
            } catch (ConnectException _) {
                return false;
            }
        });
        awaitBusy(false);
    }

    @Test
    void a_session_is_ready_only_when_r_has_started() throws Exception {
        writeProfile("Sys.sleep(1)");
        awaitReady();
        assertThat(saved().resolveSibling("properites/running")).hasContent("1");
    }

    @Test
    void slow_startup_code_does_not_lock_its_user_out() throws Exception {
        startTimeout = Duration.ofSeconds(12);
        configure(Map.of());
        writeProfile("Sys.sleep(600)");
        awaitReady();
    }

    @Test
    void an_r_that_cannot_start_fails_the_session_and_logs_the_cause() throws Exception {
        configure(Map.of(), "--rsession-which-r=/no/such/R");
        assertThat(bench.startAndAwaitFailure(agent, "ada", "rstudio").lastLines())
                .anyMatch(line -> line.contains("/no/such/R"));

        // A safe start skips only the user's own profile.
        Path profile = Files.writeString(directory.resolve("class.R"), "q(\"no\", 1)\n");
        configure(Map.of("R_PROFILE_USER", profile.toString()));
        assertThat(bench.startAndAwaitFailure(agent, "ada", "rstudio").sentence())
                .contains("R exited");
    }

    @Test
    void an_r_that_keeps_dying_ends_a_session_that_was_ready() throws Exception {
        Path profile = Files.writeString(directory.resolve("class.R"), "\n");
        configure(Map.of("R_PROFILE_USER", profile.toString()));
        RStudioPage page = start();
        long pid = Long.parseLong(page.value("Sys.getpid()"));
        Files.writeString(profile, "q(\"no\", 1)\n");
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();

        Await.until("the session has ended", TIMEOUT, () -> {
            // Each request makes the server start another R.
            var _ = catchThrowable(page::initialize);
            return agent.current().session(id).orElseThrow().state() instanceof SessionState.Ended;
        });
        assertThat(awaitEnd().sentence()).contains("even without your settings");
    }

    @Test
    void the_server_does_not_use_the_machines_keys() throws Exception {
        Files.createFile(
                Files.createDirectories(directory.resolve("etc/rstudio")).resolve("session-rpc-key"));
        configure(Map.of("XDG_CONFIG_DIRS", directory + "/etc"));
        assertThat(variable(start(), "XDG_CONFIG_DIRS"))
                .endsWith(directory + "/etc")
                .doesNotContain("/tmp/rstudio:");
    }

    @Test
    void a_drain_suspends_an_idle_session_and_the_result_survives_a_restart() throws Exception {
        start().value("\"started\"");
        agent.drain(true);
        End end = awaitEnd();
        assertThat(end.sentence()).contains("drained", "will restore");
        assertThat(end.workspace()).contains(new Workspace(true, Files.size(saved().resolve("environment"))));
        agent.close();
        agent = bench.open();
        assertThat(awaitEnd()).isEqualTo(end);
    }

    @Test
    void a_failed_save_is_reported_although_an_earlier_workspace_exists() throws Exception {
        start();
        keepAndStop("earlier");
        start().value("x");
        Files.setAttribute(saved(), "unix:mode", 0555);
        assertThat(keepAndStop("later").workspace()).contains(Workspace.LOST);
    }

    @Test
    void an_r_that_has_died_saves_nothing() throws Exception {
        ProcessHandle.of(Long.parseLong(start().value("Sys.getpid()")))
                .orElseThrow()
                .destroyForcibly();
        assertThat(stop().workspace()).contains(Workspace.LOST);
    }

    private void configure(Map<String, String> variables, String... options) throws Exception {
        String[] command = Stream.concat(
                        RStudioServerDouble.program(directory.resolve("bin")).stream(), Stream.of(options))
                .toArray(String[]::new);
        bench.app("rstudio", new RStudioDriver(new RStudioCookieKeys(), true), Optional.empty(), startTimeout, command)
                .withVariables("rstudio", variables);
    }

    private void awaitReady() throws Exception {
        id = bench.startGranted(agent, "ada", "rstudio").id();
        AgentFixture.await(agent, id, "ready", TIMEOUT);
    }

    private RStudioPage start() throws Exception {
        awaitReady();
        return PerSessionRserverTest.page(agent, id);
    }

    private End keepAndStop(String value) throws Exception {
        RStudioPage page = PerSessionRserverTest.page(agent, id);
        page.type("x <- \"" + value + "\"");
        page.value("x");
        return stop();
    }

    private End stop() throws Exception {
        agent.stop(id, new End.Stopped("ada"));
        return awaitEnd();
    }

    private End awaitEnd() throws Exception {
        return ((SessionState.Ended)
                        AgentFixture.await(agent, id, "ended", TIMEOUT).state())
                .end();
    }

    private void awaitBusy(boolean busy) throws Exception {
        Await.until(
                "busy is " + busy,
                () -> agent.current()
                        .sample(id)
                        .filter(it -> it.verdict().reason().equals("the session is busy") == busy)
                        .isPresent());
    }

    private static String variable(RStudioPage page, String name) throws Exception {
        return page.value("Sys.getenv(\"" + name + "\")");
    }

    private String library(String name) throws Exception {
        return Files.createDirectory(directory.resolve(name)).toString();
    }

    private void writeProfile(String code) throws Exception {
        bench.launcher.awaitHome(new UserId("ada"));
        Files.writeString(home().resolve(".Rprofile"), code + "\n");
    }

    private Path home() {
        return bench.launcher.home(new UserId("ada"));
    }

    private Path state() {
        return home().resolve(".local/share/rstudio-apps/rstudio/rstudio");
    }

    private Path saved() throws Exception {
        try (Stream<Path> sessions = Files.list(state().resolve("sessions/active"))) {
            return sessions.findFirst().orElseThrow().resolve("suspended-session-data");
        }
    }
}
