package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Source;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.build.DirectoryLauncher;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.Signal;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests real Shiny, Rserve and Jupyter processes, started by the real launcher.
class RealWorkloadsTest {
    @TempDir
    Path temporary;

    private Directories directories;
    private ProcessLauncher launcher;
    private final SessionId id = newId();
    private Optional<Handle> launched = Optional.empty();

    @BeforeEach
    void open() throws Exception {
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwx--x--x"));
        directories = Directories.below(temporary.resolve("state"), runDirectory());
        launcher = ProcessLauncher.ofOneUid(directories);
    }

    @AfterEach
    void leaveNothing() throws Exception {
        if (launched.isPresent()) launcher.clean(id, launched.get());
        launcher.close();
    }

    private static SessionId newId() {
        byte[] random = new byte[10];
        new SecureRandom().nextBytes(random);
        return SessionId.of(random);
    }

    /// Returns the longest directory that a node accepts, because the programs create further sockets in it.
    private Path runDirectory() {
        return temporary.resolve("r".repeat(75 - (temporary + "/").length()));
    }

    private Endpoint endpoint() {
        return new Endpoint.Unix(runDirectory() + "/" + id + "/s");
    }

    private Plan start(KindDriver driver, App app) throws Exception {
        Site site = new Site(id, launcher.directory(id).toString(), endpoint(), "/s/" + id, KindContract.SECRET);
        Plan plan = driver.plan(app, site);
        launched = Optional.of(launcher.launch(new LaunchSpec(
                id,
                new UserId("ada"),
                plan.argv(),
                plan.environment(),
                plan.directory(),
                endpoint(),
                plan.files(),
                app.limits())));
        Await.until("a true answer; log: " + launcher.log(id), Duration.ofSeconds(60), () -> {
            if (!(launcher.status(launched.get()) instanceof WorkloadStatus.Alive))
                throw new AssertionError("it ended: " + Files.readString(launcher.log(id)));
            return answers(plan.probe());
        });
        return plan;
    }

    private boolean answers(Probe probe) {
        return switch (probe) {
            case KindDriver.Probe.None _ -> throw new AssertionError("only jobs have no probe");
            case Probe.Get(var path, var from, var to) -> status(path) == from;
            case Probe.Greeting(var prefix, var bytes) -> {
                try (RawRserveClient qap = RawRserveClient.connect(endpoint())) {
                    yield qap.greeting().startsWith(prefix) && qap.greeting().length() == bytes;
                } catch (IOException notYet) {
                    yield false;
                }
            }
        };
    }

    private int status(String path) {
        try {
            return SocketHttp.get(endpoint(), path, "X-A: b", Duration.ofSeconds(5))
                    .status();
        } catch (IOException e) {
            return 0;
        }
    }

    private App shiny(String source) throws IOException {
        Path directory = Files.createDirectory(temporary.resolve("an app's dir"));
        Files.writeString(directory.resolve("app.R"), source);
        return KindContract.app(new ShinyDriver(false), Optional.of(directory.toString()), List.of());
    }

    /// This also covers flexdashboards. With the second runtime, the document is rendered before the first request.
    @ParameterizedTest
    @ValueSource(strings = {"shiny", "shiny_prerendered"})
    @Needs({Needs.Thing.R, Needs.Thing.RMARKDOWN})
    void an_r_markdown_document_is_an_app(String runtime) throws Exception {
        Path directory = Files.createDirectory(temporary.resolve("report"));
        Files.writeString(
                directory.resolve("report.Rmd"),
                "---\ntitle: Lake\noutput: html_document\nruntime: " + runtime
                        + "\n---\n```{r}\ntextOutput('a')\n```\n```{r, context='server'}\noutput$a <- renderText('b')\n```\n");
        App app = KindContract.app(new ShinyDriver(false), Optional.of(directory.toString()), List.of());
        assertThat(new ShinyDriver(false).startProblem(app)).isEmpty();
        start(new ShinyDriver(false), app);
        assertThat(SocketHttp.get(endpoint(), "/", "X-A: b", Duration.ofSeconds(5))
                        .status())
                .isEqualTo(200);
    }

    @Test
    @Needs(Needs.Thing.R)
    void shiny_responds_on_its_socket_outlives_its_launcher_and_stops_gracefully() throws Exception {
        start(
                new ShinyDriver(false),
                shiny("library(shiny); shinyApp(fluidPage('hi there'), function(input, output) {})"));
        Handle handle = launched.orElseThrow();

        launcher.close();
        launcher = ProcessLauncher.ofOneUid(directories);
        assertThat(launcher.scan()).extracting("handle").containsExactly(handle);
        assertThat(SocketHttp.get(endpoint(), "/", "X-A: b", Duration.ofSeconds(5))
                        .body())
                .contains("hi there");

        assertThat(launcher.usage(handle).pssBytes()).isBetween(20L << 20, 400L << 20);
        launcher.signal(handle, Signal.INT);
        Await.until("its end", () -> !(launcher.status(handle) instanceof WorkloadStatus.Alive));
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Exited(1));
        assertThat(launcher.directory(id).resolve("tmp"))
                .as("R's own directory is gone")
                .isEmptyDirectory();
        launcher.clean(id, handle);
        assertThat(runDirectory()).isEmptyDirectory();
    }

    @Test
    @Needs(Needs.Thing.R)
    void an_app_that_crashes_at_its_start_leaves_status_and_reason() throws Exception {
        App app = shiny("stop('the data are not there')");
        Plan plan = new ShinyDriver(false)
                .plan(
                        app,
                        new Site(id, launcher.directory(id).toString(), endpoint(), "/s/" + id, KindContract.SECRET));
        Handle handle = launcher.launch(new LaunchSpec(
                id,
                new UserId("ada"),
                plan.argv(),
                plan.environment(),
                plan.directory(),
                endpoint(),
                plan.files(),
                app.limits()));
        launched = Optional.of(handle);
        Await.until("its end", () -> !(launcher.status(handle) instanceof WorkloadStatus.Alive));
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Exited(1));
        assertThat(Files.readString(launcher.log(id))).contains("the data are not there");
    }

    @Test
    @Needs(Needs.Thing.RSERVE)
    void rserve_evaluates_opens_no_port_and_ends_with_its_children() throws Exception {
        RserveDriver driver = new RserveDriver();
        Path directory = Files.createDirectory(temporary.resolve("engine"));
        Files.writeString(directory.resolve(RserveDriver.STARTUP_SCRIPT), "answer <- 42");
        start(driver, KindContract.app(driver, Optional.of(directory.toString()), List.of()));
        Handle handle = launched.orElseThrow();
        try (RawRserveClient one = RawRserveClient.connect(endpoint());
                RawRserveClient other = RawRserveClient.connect(endpoint())) {
            assertThat(one.evalNumber("answer + 1")).isEqualTo(43);
            assertThat(one.evalNumber("answer <- 7")).isEqualTo(7);
            assertThat(other.evalNumber("answer")).as("in another connection").isEqualTo(42);
            assertThat(listeningInodes()).doesNotContainAnyElementsOf(socketsOf(handle));
            assertThat(launcher.usage(handle).processes()).isGreaterThanOrEqualTo(3);
            launcher.signal(handle, Signal.TERM);
            Await.until("its end", () -> launcher.usage(handle).processes() == 0);
        }
    }

    @Test
    @Needs(Needs.Thing.JUPYTER)
    void jupyter_answers_on_its_socket_and_its_kernels_open_no_port() throws Exception {
        JupyterDriver driver = new JupyterDriver();
        List<String> command =
                Stream.ofNullable(System.getProperty("carrel.jupyter")).toList();
        start(driver, KindContract.app(driver, Optional.empty(), command));
        Handle handle = launched.orElseThrow();
        assertThat(status("/s/" + id + "/api/kernels")).as("without the token").isEqualTo(403);
        assertThat(driver.isWorking(
                        new KindDriver.RunningSession(endpoint(), KindContract.SECRET, Optional.empty()),
                        _ -> Map.of()))
                .isFalse();

        assertThat(post("/s/" + id + "/api/kernels", "{\"name\":\"ir\"}")).startsWith("HTTP/1.1 201");
        Await.until("the kernel's five sockets", () -> {
            try (Stream<String> sockets = Files.lines(Path.of("/proc/net/unix"))) {
                return sockets.filter(it -> it.contains(id + "/j/")).count() >= 5;
            }
        });
        assertThat(listeningInodes()).doesNotContainAnyElementsOf(socketsOf(handle));

        assertThat(post("/s/" + id + "/api/shutdown", "")).startsWith("HTTP/1.1 200");
        Await.until("its end", () -> !(launcher.status(handle) instanceof WorkloadStatus.Alive));
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Exited(0));
        assertThat(launcher.usage(handle).processes()).isZero();
    }

    @Test
    @Needs(Needs.Thing.JUPYTER)
    void jupyter_opens_in_the_home_which_has_the_apps_files_and_an_r_library() throws Exception {
        Path files = Files.createDirectory(temporary.resolve("lab"));
        Path home = Files.createDirectory(temporary.resolve("home"));
        for (String name : List.of("carrel.yaml", "lesson.ipynb")) Files.createFile(files.resolve(name));
        JupyterDriver driver = new JupyterDriver();
        start(
                driver,
                KindContract.app(driver, Optional.of(files.toString()), List.of())
                        .with(Map.of("HOME", home.toString())));
        assertThat(post("/s/" + id + "/api/contents", "{\"ext\":\".txt\"}")).startsWith("HTTP/1.1 201");
        assertThat(home.resolve("untitled.txt")).exists();
        assertThat(home.resolve("an-app-files/lesson.ipynb")).exists();
        Process r = new ProcessBuilder("env", "-i", "HOME=" + home, "Rscript", "-e", "cat(.libPaths()[1])").start();
        assertThat(r.inputReader().readLine()).startsWith(home + "/R/");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Needs(Needs.Thing.JUPYTER)
    void a_terminal_of_jupyter_is_bash_in_the_home(boolean hasDirectory) throws Exception {
        Path files = Files.createDirectory(temporary.resolve("lab"));
        Files.createFile(files.resolve("carrel.yaml"));
        Path home = Files.createDirectory(temporary.resolve("home"));
        Files.writeString(home.resolve(".bash_profile"), "pwd >~/new && mv ~/new ~/opened");
        JupyterDriver driver = new JupyterDriver();
        List<String> command =
                Stream.ofNullable(System.getProperty("carrel.jupyter")).toList();
        App app = KindContract.app(driver, Optional.of(files.toString()).filter(_ -> hasDirectory), command);
        start(driver, app.with(Map.of("HOME", home.toString())));
        assertThat(post("/s/" + id + "/api/terminals", "{}")).startsWith("HTTP/1.1 200");
        Await.until("bash has read its profile", () -> Files.exists(home.resolve("opened")));
        assertThat(home.resolve("opened")).hasContent(home.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"image", "source", "workspace"})
    @Needs(Needs.Thing.JUPYTER)
    void jupyter_saves_in_a_writable_app_directory_only_if_that_is_kept(
            String type, @TempDir(factory = OnRootFileSystem.class) Path files) throws Exception {
        Path home = Files.createDirectory(temporary.resolve("home"));
        JupyterDriver driver = new JupyterDriver();
        App app = KindContract.app(driver, Optional.of(files.toString()), List.of())
                .with(Map.of("HOME", home.toString()));
        start(
                driver,
                switch (type) {
                    case "image" -> app.withLaunching(app.launching().withContainer(new Container("lab")));
                    case "source" ->
                        app.withSource(new Source(
                                "/a.git", "", List.of(), "", Optional.of(new Source.Branch("main", Optional.empty()))));
                    default -> app;
                });
        post("/s/" + id + "/api/contents", "{\"ext\":\".txt\"}");
        assertThat((type.equals("workspace") ? files : home).resolve("untitled.txt"))
                .exists();
    }

    @Test
    @Needs(Needs.Thing.RMARKDOWN)
    void a_document_in_a_directory_is_rendered_and_served_without_its_source() throws Exception {
        Path files = Files.createDirectory(temporary.resolve("report"));
        Files.writeString(files.resolve("a.Rmd"), "---\noutput: html_fragment\n---\n`r 40 + 2`\n");
        WebDriver driver = new WebDriver(new DirectoryLauncher(), false);
        start(driver, KindContract.app(driver, Optional.of(files.toString()), List.of()));
        assertThat(status("/a.html")).isEqualTo(200);
        assertThat(status("/a.Rmd")).isEqualTo(404);
        assertThat(files.resolve("a.html")).doesNotExist();
    }

    @Test
    @Needs(Needs.Thing.JUPYTER)
    void jupyter_refuses_to_open_a_file_that_would_exhaust_its_memory() throws Exception {
        Path home = Files.createDirectory(temporary.resolve("home"));
        Files.writeString(home.resolve("small.csv"), "rainfall");
        for (String name : List.of("big.csv", "big.ipynb"))
            try (RandomAccessFile sparse =
                    new RandomAccessFile(home.resolve(name).toFile(), "rw")) {
                sparse.setLength(300_000_000);
            }
        startJupyter(Map.of("HOME", home.toString()));
        for (String name : List.of("big.csv", "big.ipynb"))
            assertThat(getFromJupyter("/api/contents/" + name)).contains("too large to open", "limit of 512 MiB");
        assertThat(getFromJupyter("/api/contents/small.csv")).contains("rainfall");
    }

    @Test
    @Needs(Needs.Thing.JUPYTER)
    void jupyter_answers_with_its_own_settings_except_for_those_that_lock_the_gateway_out() throws Exception {
        Path home = Files.createDirectory(temporary.resolve("home"));
        Path own = Files.createDirectory(home.resolve(".jupyter"));
        Path course = Files.createDirectory(temporary.resolve("course"));
        Path broken = Files.createDirectory(temporary.resolve("broken"));
        Files.writeString(home.resolve(".gitignore"), "rainfall");
        String oldServer = """
                for old in c.ServerApp, c.NotebookApp:
                    old.update(port=9999, base_url='/old/', token='old', certfile='/missing', password_required=True)
                """;
        for (String name : List.of("jupyter_config.py", "jupyter_lab_config.py"))
            Files.writeString(own.resolve(name), oldServer);
        for (String name : List.of("jupyter_server_config.py", "jupyter_notebook_config.py")) {
            Files.writeString(own.resolve(name), oldServer + "c.ContentsManager.allow_hidden = True");
            Files.writeString(course.resolve(name), "c.MappingKernelManager.default_kernel_name = 'course'");
            Files.writeString(
                    broken.resolve(name),
                    "c.ServerApp.kernel_spec_manager_class = c.NotebookApp.kernel_spec_manager_class = 'no.Such'");
        }
        startJupyter(Map.of(
                "HOME", home.toString(), "JUPYTER_CONFIG_PATH", course + ":" + broken, EditorSettings.VARIABLE, "1"));
        assertThat(getFromJupyter("/api/contents/.gitignore")).contains("rainfall");
        assertThat(getFromJupyter("/api/kernelspecs")).contains("\"default\": \"course\"");
        assertThat(status("/s/" + id + "/api/kernels")).as("without the token").isEqualTo(403);
        assertThat(Files.readString(launcher.log(id))).contains("Ignored the settings file " + broken);
    }

    private void startJupyter(Map<String, String> variables) throws Exception {
        JupyterDriver driver = new JupyterDriver();
        List<String> command =
                Stream.ofNullable(System.getProperty("carrel.jupyter")).toList();
        start(driver, KindContract.app(driver, Optional.empty(), command).with(variables));
    }

    private String getFromJupyter(String path) throws IOException {
        String token = "Authorization: token " + KindContract.SECRET.value();
        return SocketHttp.get(endpoint(), "/s/" + id + path, token, Duration.ofSeconds(20))
                .body();
    }

    /// JupyterLab 2 is built on the classic notebook server.
    @Test
    @Needs(Needs.Thing.JUPYTER)
    void a_lab_on_the_classic_server_listens_too() throws Exception {
        start(new JupyterDriver(), lab("notebook.notebookapp", "NotebookApp"));
        assertThat(status("/s/" + id + "/api/kernels")).as("without the token").isEqualTo(403);
    }

    @Test
    @Needs(Needs.Thing.JUPYTER)
    void a_jupyter_without_unix_socket_support_exits_immediately_with_a_reason() throws Exception {
        assertThatThrownBy(() -> start(new JupyterDriver(), lab("jupyter_core.application", "JupyterApp")))
                .hasMessageContaining("install jupyter-server 1.9");
    }

    private App lab(String module, String server) throws IOException {
        Path program = Files.writeString(temporary.resolve("jupyter-lab"), """
                #!/usr/bin/python3
                from %s import %s
                class LabApp(%2$s): pass
                LabApp.launch_instance()
                """.formatted(module, server));
        assertThat(program.toFile().setExecutable(true)).isTrue();
        return KindContract.app(new JupyterDriver(), Optional.empty(), List.of(program.toString()));
    }

    @Test
    @Needs(Needs.Thing.JUPYTER)
    void a_jupyter_that_is_killed_leaves_no_kernel() throws Exception {
        JupyterDriver driver = new JupyterDriver();
        start(driver, KindContract.app(driver, Optional.empty(), List.of()));
        Handle handle = launched.orElseThrow();
        post("/s/" + id + "/api/kernels", "{\"name\":\"ir\"}");
        Await.until("the kernel", () -> launcher.usage(handle).processes() >= 3);
        launcher.signal(handle, Signal.KILL);
        assertThat(launcher.usage(handle).processes()).isZero();
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Exited(137));
    }

    private String post(String path, String body) throws Exception {
        Process curl = new ProcessBuilder(
                        "curl",
                        "-si",
                        "--max-time",
                        "20",
                        "--unix-socket",
                        ((Endpoint.Unix) endpoint()).path(),
                        "-XPOST",
                        "-H",
                        "Authorization: token " + KindContract.SECRET.value(),
                        "-d",
                        body,
                        "http://localhost" + path)
                .start();
        return new String(curl.getInputStream().readAllBytes());
    }

    private static List<String> listeningInodes() throws IOException {
        return Files.readAllLines(Path.of("/proc/net/tcp")).stream()
                .map(line -> line.strip().split("\\s+"))
                .filter(fields -> fields[3].equals("0A"))
                .map(fields -> "socket:[" + fields[9] + "]")
                .toList();
    }

    private List<String> socketsOf(Handle handle) throws Exception {
        Process find = new ProcessBuilder(
                        "sh",
                        "-c",
                        "for p in $(grep -lz \"CARREL_SESSION=$1\" /proc/[0-9]*/environ | cut -d/ -f3); do"
                                + " ls -l /proc/$p/fd; done | grep -o 'socket:.*'",
                        "sh",
                        id.value())
                .start();
        List<String> sockets =
                new String(find.getInputStream().readAllBytes()).lines().toList();
        assertThat(sockets).as("of the session %s", handle).isNotEmpty();
        return sockets;
    }
}
