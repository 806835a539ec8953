package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.EngineOptions;
import org.carrel.domain.app.StartMode;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.build.DirectoryLauncher;
import org.carrel.launch.Launcher.EndpointType;
import org.carrel.session.access.SocketOwner;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.RunningSession;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.RStudioServerDouble;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Plans sessions on a node that has no programs, and runs the plans in the directory layout of an engine.
class EnginePlansTest {
    private static final InstalledPrograms NOTHING = new InstalledPrograms(List.of());
    private static final KindDriver SHINY = new ShinyDriver(NOTHING, false);
    private static final KindDriver JUPYTER = new JupyterDriver(NOTHING);
    private static final KindDriver RSTUDIO = new RStudioDriver(NOTHING, new RStudioCookieKeys(), true);
    private static final KindDriver VSCODE = new VsCodeDriver(NOTHING);
    private static final KindDriver WEB = new WebDriver(NOTHING, new DirectoryLauncher(), false);

    @TempDir
    Path root;

    private final List<Process> processes = new ArrayList<>();

    private record Job(Path directory, Process process) {
        Endpoint endpoint() {
            return new Endpoint.Unix(directory + "/run/s");
        }

        StateFiles files() {
            return new LocalStateFiles(directory.resolve("run"));
        }

        String output() throws IOException {
            return Files.readString(directory.resolve("log"));
        }

        String finalOutput() throws Exception {
            Await.until("the app exits", () -> !process.isAlive());
            return output();
        }

        void awaitSocket() throws Exception {
            Await.until("the app listens", () -> {
                assertThat(process.isAlive()).as(output()).isTrue();
                try {
                    SocketOwner.connect(endpoint()).close();
                    return true;
                } catch (IOException notYet) {
                    return false;
                }
            });
        }
    }

    @AfterEach
    void stopProcesses() throws InterruptedException {
        for (Process process : processes) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly().waitFor();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static App app(KindDriver driver, Optional<String> directory, List<String> command) {
        App app = KindContract.app(driver, directory, command);
        return app.withLaunching(app.launching().with(new EngineOptions("slurm", Map.of())));
    }

    private Job start(KindDriver driver, App app) throws IOException {
        String name = "job" + processes.size();
        Path directory = root.resolve(name);
        Files.createDirectories(directory.resolve("run"));
        Files.createDirectories(directory.resolve("tmp"));
        Plan plan = driver.plan(
                app,
                new Site(
                        KindContract.ID,
                        directory.toString(),
                        new Endpoint.Unix(directory + "/run/s"),
                        "/s/" + KindContract.ID,
                        KindContract.SECRET,
                        name));
        for (var file : plan.files().entrySet()) Files.writeString(directory.resolve(file.getKey()), file.getValue());
        ProcessBuilder builder = new ProcessBuilder(plan.argv())
                .directory(root.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        builder.environment().putAll(Map.of("HOME", root.toString(), "TMPDIR", root.toString()));
        builder.environment().putAll(plan.environment());
        processes.add(builder.start());
        return new Job(directory, processes.getLast());
    }

    @Test
    void no_kind_needs_its_program_or_directory_on_the_node() {
        for (KindDriver driver : List.of(SHINY, JUPYTER, RSTUDIO, VSCODE, WEB)) {
            App app = app(driver, Optional.of("/nowhere"), List.of("/no/program", "{port}"));
            assertThat(driver.startProblem(app)).as(driver.id().value()).isEmpty();
            assertThat(driver.endpointType(app)).isEqualTo(EndpointType.SOCKET);
            assertThat(driver.signOn(app, new UserId("ada"))).isEmpty();
        }
    }

    @Test
    void vscode_opens_the_home_of_the_job_or_names_the_missing_program() throws Exception {
        Job job = start(VSCODE, app(VSCODE, Optional.empty(), List.of("/bin/echo")));
        assertThat(job.finalOutput())
                .contains("--socket " + job.directory() + "/run/s ")
                .endsWith(" " + root + "\n");
        assertThat(start(VSCODE, app(VSCODE, Optional.empty(), List.of("no-editor")))
                        .finalOutput())
                .contains("could not find no-editor");
    }

    @Test
    void files_on_the_node_do_not_change_a_plan() throws IOException {
        App app = app(SHINY, Optional.of(root.toString()), List.of());
        Site site = KindContract.site(new Endpoint.Unix("/carrel/run/s"));
        Plan plan = SHINY.plan(app, site);
        Files.writeString(root.resolve("report.Rmd"), "---\nruntime: shiny\n---\n");
        Files.writeString(root.resolve(".Rprofile"), "");
        assertThat(WorkingCopy.wrap(SHINY.plan(app, site), SHINY, app, new UserId("ada"), site))
                .isEqualTo(plan);
        assertThat(new ShinyDriver(false).forking(app.withStartMode(StartMode.AUTO)))
                .isEmpty();
    }

    @Test
    void a_web_app_gets_a_private_port_and_needs_a_command() {
        Plan plan = WEB.plan(
                app(WEB, Optional.empty(), List.of("serve", "{port}")),
                KindContract.site(new Endpoint.Unix("/carrel/run/s")));
        assertThat(plan.argv()).containsExactly("serve", "8000");
        assertThat(plan.port()).hasValue(8000);
        assertThat(WEB.startProblem(app(WEB, Optional.of(root.toString()), List.of()))
                        .orElseThrow())
                .contains("`command` is missing")
                .doesNotContain("`path`");
    }

    @Test
    void jupyterlab_is_preferred_to_the_notebook_and_gets_no_port() throws Exception {
        App app = app(JUPYTER, Optional.empty(), List.of())
                .with(Map.of("PATH", root.toString(), "JUPYTER_PORT", "tcp://192.0.2.1:80"));
        for (String program : List.of("jupyter-notebook", "jupyter-lab")) {
            Path script = Files.writeString(root.resolve(program), "#!/bin/sh\necho \"$0 $JUPYTER_PORT$1\"\n");
            Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
            assertThat(start(JUPYTER, app).finalOutput()).startsWith(script + " --config=");
        }
    }

    @Test
    void the_log_names_a_missing_program() throws Exception {
        for (KindDriver driver : List.of(JUPYTER, RSTUDIO))
            assertThat(start(driver, app(driver, Optional.empty(), List.of("/no/program")))
                            .finalOutput())
                    .contains("could not find /no/program", "set `command`");
    }

    @Test
    void an_rstudio_without_unix_sockets_is_refused() throws Exception {
        List<String> command = new ArrayList<>(RStudioServerDouble.install(root.resolve("bin")));
        command.add("--without-sockets=1");
        assertThat(start(RSTUDIO, app(RSTUDIO, Optional.empty(), command)).finalOutput())
                .contains("use version 2024.12 or later");
    }

    @Test
    void two_rstudios_on_one_machine_report_their_own_account_and_state() throws Exception {
        App app = app(RSTUDIO, Optional.empty(), RStudioServerDouble.install(root.resolve("bin")));
        Path state = Files.createDirectories(
                root.resolve(".local/share/rstudio-apps/an-app/rstudio-job0/sessions/active/session-1/properites"));
        Files.writeString(state.resolve("running"), "1");
        Files.writeString(state.resolve("executing"), "1");
        Job busy = start(RSTUDIO, app);
        Job idle = start(RSTUDIO, app);
        RunningSession session = signIn(busy);
        Files.writeString(
                busy.directory().resolve("tmp/rstudio/r.pid"),
                ProcessHandle.current().pid() + "\n");
        Await.until("R is working", () -> RSTUDIO.isWorking(session, busy.files()));
        assertThat(RSTUDIO.isWorking(signIn(idle), idle.files())).isFalse();
        assertThat(Files.isSymbolicLink(busy.directory().resolve("run/state"))).isFalse();
        assertThat(root.resolve("rsession"))
                .as("nothing is in the shared TMPDIR")
                .doesNotExist();

        Files.move(state.resolve("..").normalize(), root.resolve("ended"));
        Await.until("the state of an ended R is gone", () -> !RSTUDIO.isWorking(session, busy.files()));
    }

    private static RunningSession signIn(Job job) throws Exception {
        job.awaitSocket();
        RunningSession session =
                new RunningSession(job.endpoint(), KindContract.SECRET, RSTUDIO.reportedSignOn(job.files()));
        assertThat(session.signOn().orElseThrow().account()).isEqualTo(System.getProperty("user.name"));
        assertThat(RSTUDIO.refusal(
                        session,
                        RSTUDIO.credential(session, Instant.now()).orElseThrow().inject()))
                .isEmpty();
        return session;
    }

    @Test
    void an_invalid_account_name_is_not_used() {
        for (String name : List.of("", "a\nb", "a".repeat(257)))
            assertThatThrownBy(() -> RSTUDIO.reportedSignOn(_ -> Map.of("account", name)))
                    .isInstanceOf(IOException.class);
    }

    @Test
    @Needs(Needs.Thing.R)
    void shiny_finds_its_app_and_adds_the_link_or_says_what_is_missing() throws Exception {
        App app = app(SHINY, Optional.of(root.toString()), List.of());
        assertThat(start(SHINY, app).finalOutput()).contains("could not find app.R", root.toString());
        Files.writeString(root.resolve("app.R"), "shinyApp(p('hello'), function(input, output) NULL)");
        Job job = start(SHINY, app);
        job.awaitSocket();
        assertThat(SocketHttp.get(job.endpoint(), "/", "Accept: text/html", Duration.ofSeconds(60))
                        .body())
                .contains("hello", "carrel-link");
    }

    @Test
    @Needs(Needs.Thing.RMARKDOWN)
    void shiny_recognizes_a_document() throws Exception {
        Files.writeString(root.resolve("report.Rmd"), "---\nruntime: shiny\n---\n");
        Job job = start(SHINY, app(SHINY, Optional.of(root.toString()), List.of()));
        job.awaitSocket();
        assertThat(SocketHttp.get(job.endpoint(), "/", "Accept: text/html", Duration.ofSeconds(60))
                        .body())
                .contains("__reactivedoc__");
    }
}
