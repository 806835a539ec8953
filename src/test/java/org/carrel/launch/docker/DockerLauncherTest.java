package org.carrel.launch.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.reflect.Proxy;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.carrel.base.http.client.HttpExchange;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Container.Pull;
import org.carrel.domain.app.Container.Volume;
import org.carrel.domain.app.Launching;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.ContainerHost;
import org.carrel.launch.ContainerSpec;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.MemoryControlChecks;
import org.carrel.launch.Signal;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.process.StarterProcess;
import org.carrel.launch.root.host.Directories;
import org.carrel.support.AccountFiles;
import org.carrel.support.Await;
import org.carrel.support.Dockerd;
import org.carrel.support.Needs;
import org.carrel.support.RStudioServerDouble;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the launcher contract against a real Docker engine. Requests go through the privileged starter and its API
/// filter, as they do when Carrel is started as root.
@Needs({Needs.Thing.DOCKER, Needs.Thing.PERL})
class DockerLauncherTest extends LauncherContract<DockerLauncher> {
    private static final String TAKE_MEMORY = "dd if=/dev/zero of=/dev/null bs=256M count=1";

    @TempDir
    private static Path root;

    private static Dockerd engine;
    private static Directories directories;
    private static StarterProcess starter;
    private static ProcessLauncher processLauncher;

    @BeforeAll
    static void startEngine() throws Exception {
        Files.setAttribute(root, "unix:mode", 0711);
        starter = StarterProcess.start();
        engine = Dockerd.open();
        directories =
                Directories.below(root.resolve("state"), root.resolve("run")).withEngine(engine.socket());
        starter.configure(directories, root.resolve("uids"), 0, 0);
        processLauncher = starter.launcher(directories);
    }

    @AfterAll
    static void nothingIsLeft() throws Exception {
        try (Dockerd ending = engine;
                StarterProcess _ = starter;
                ProcessLauncher _ = processLauncher) {
            assertThat(ending.docker("ps", "--all", "--quiet")).isEmpty();
            assertThat(ending.docker("volume", "ls", "--quiet")).isEmpty();
        }
    }

    @Override
    protected DockerLauncher open() {
        return new DockerLauncher(processLauncher, Optional.empty());
    }

    @Override
    protected Path sockets(SessionId id) {
        return directories.run().resolve(id.value());
    }

    @Override
    protected LaunchSpec completed(LaunchSpec spec) {
        return in(new Container(Dockerd.TINY), spec, Map.of());
    }

    private static LaunchSpec in(Container container, LaunchSpec spec, Map<String, String> labels) {
        return new LaunchSpec(
                spec.id(),
                spec.user(),
                new LaunchSpec.Program(
                        spec.program().argv(),
                        spec.program().environment(),
                        spec.program().directory(),
                        spec.program().files()),
                spec.endpoint(),
                spec.limits(),
                new LaunchSpec.Options(
                        spec.options().account(),
                        spec.options().port(),
                        Optional.of(container),
                        labels,
                        spec.options().gpus(),
                        Optional.empty()),
                new LaunchSpec.Storage(spec.storage().keepsFiles(), List.of()));
    }

    @Test
    @Needs(Needs.Thing.CGROUPS)
    void the_cap_on_all_sessions_spares_a_session_within_its_guarantee() throws Exception {
        new MemoryControlChecks(this).capSparesTheGuarantee();
    }

    @Test
    @LongScenario("swap")
    void with_swap_a_sleeper_keeps_its_data_and_its_limit() throws Exception {
        new MemoryControlChecks(this).sleepKeepsTheDataAndTheLimit();
    }

    @Test
    @LongScenario("swap")
    void with_swap_the_cap_kills_nothing() throws Exception {
        new MemoryControlChecks(this).capSwapsBeforeItKills();
    }

    @Test
    void keeps_the_health_check_of_the_image() throws Exception {
        LaunchSpec spec = shell("sleep 100");
        launch(spec);
        assertThat(engine.docker("inspect", "--format={{json .Config}}", ContainerSpec.name(spec.id())))
                .contains(Dockerd.TINY)
                .doesNotContain("Healthcheck");
    }

    @Test
    void applies_labels_but_rejects_carrels_reserved_prefix() throws Exception {
        Map<String, String> own = Map.of("team", "the statisticians", "example.org/of", "the app");
        Container container = new Container(Dockerd.TINY, Pull.NEVER, 80, Optional.empty(), List.of(), own);
        launch(in(container, shell("sleep 100"), Map.of("example.org/of", "ada")));
        assertThat(engine.docker(
                        "ps",
                        "--quiet",
                        "--filter",
                        "label=example.org/of=ada",
                        "--filter",
                        "label=team=the statisticians"))
                .hasLineCount(1);
        LaunchSpec posing = in(new Container(Dockerd.TINY), shell("sleep 100"), Map.of("org.carrel.session", "x"));
        assertThatThrownBy(() -> launch(posing))
                .isInstanceOf(LaunchException.class)
                .hasMessageContaining("the prefix that is reserved for Carrel");
    }

    @Test
    void reports_a_program_that_is_missing_from_the_image() throws Exception {
        LaunchSpec spec = spec(ADA, "no-such-program");
        assertThat(awaitEnd(launch(spec))).isEqualTo(new WorkloadStatus.Exited(127));
        assertThat(log(spec)).startsWith("the program no-such-program was not found in the image");
    }

    @Test
    void a_container_over_its_memory_limit_is_killed_and_the_user_sees_the_reason() throws Exception {
        Handle handle = launch(withMemoryLimit("exec " + TAKE_MEMORY));
        assertThat(awaitEnd(handle)).isEqualTo(new WorkloadStatus.Exited(137));
        awaitKill(handle, 1, MemoryCounters.NONE);
    }

    @Test
    void counts_the_kill_of_a_child_and_then_of_the_main_process() throws Exception {
        Handle handle = launch(withMemoryLimit(
                "trap 'exec " + TAKE_MEMORY + "' USR1; " + TAKE_MEMORY + "; while :; do sleep 1; done"));
        MemoryCounters first = awaitKill(handle, 1, MemoryCounters.NONE);
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Alive());
        launcher.signal(handle, Signal.USR1);
        awaitEnd(handle);
        awaitKill(handle, 2, first);
    }

    @Test
    void a_signal_is_not_counted_as_a_memory_kill() throws Exception {
        Handle handle = launch(withMemoryLimit("sleep 600"));
        assertThat(launcher.memoryCounters(handle).own().limitBytes()).isEqualTo(32L << 20);
        launcher.signal(handle, Signal.KILL);
        awaitEnd(handle);
        assertThat(launcher.memoryCounters(handle).kills()).isZero();
    }

    private MemoryCounters awaitKill(Handle handle, int count, MemoryCounters before) throws Exception {
        Await.until("the kill is counted", () -> launcher.memoryCounters(handle).kills() >= count);
        MemoryCounters counters = launcher.memoryCounters(handle);
        assertThat(counters.explainKill(List.of(before), Instant.EPOCH).cause().text())
                .isEqualTo("it reached its limit of 32 MiB");
        return counters;
    }

    private LaunchSpec withMemoryLimit(String script) {
        LaunchSpec greedy = shell(script);
        return completed(new LaunchSpec(
                greedy.id(),
                greedy.user(),
                greedy.program().argv(),
                greedy.program().environment(),
                greedy.program().directory(),
                greedy.endpoint(),
                greedy.program().files(),
                new ResourceLimits(100, 500, 32L << 20)));
    }

    @Test
    void reports_a_command_in_a_terminal() throws Exception {
        LaunchSpec spec = shell("sleep 600");
        Handle handle = launch(spec);
        assertThat(launcher.usage(handle).runsTerminalCommand()).isFalse();
        engine.docker("exec", "--detach", "--tty", ContainerSpec.name(spec.id()), "sleep", "600");
        Await.until("the command is seen", () -> launcher.usage(handle).runsTerminalCommand());
    }

    private static App app(Container container) {
        return new App(
                        new AppId("page"),
                        new KindId("web"),
                        "Page",
                        "",
                        Optional.empty(),
                        List.of(),
                        Map.of(),
                        Resources.NONE,
                        Audience.EVERYBODY,
                        IdlePolicy.DEFAULT,
                        App.DEFAULT_START_TIMEOUT)
                .withLaunching(Launching.ORDINARY.withContainer(container));
    }

    @Test
    void pulls_a_missing_image_with_valid_credentials_and_reports_progress() throws Exception {
        try (Dockerd another = Dockerd.open();
                StarterProcess own = StarterProcess.start()) {
            Container container = new Container(another.startRegistry());
            Directories there = Directories.below(temporary.resolve("s"), temporary.resolve("r"))
                    .withEngine(another.socket());
            own.configure(there, root.resolve("uids"), 0, 0);
            try (ProcessLauncher rights = own.launcher(there)) {
                DockerLauncher stranger = new DockerLauncher(rights, Optional.empty());
                assertThatThrownBy(() -> stranger.prepare(app(container), percent -> {}))
                        .isInstanceOf(LaunchException.class)
                        .hasMessageContaining("could not pull the image")
                        .hasMessageContaining("auth");
                DockerLauncher reader = new DockerLauncher(rights, Optional.of(another.login()));
                List<Integer> percents = new ArrayList<>();
                reader.prepare(app(container), percents::add);
                assertThat(percents)
                        .isSorted()
                        .doesNotHaveDuplicates()
                        .startsWith(0)
                        .endsWith(100);
                percents.clear();
                reader.prepare(app(container), percents::add);
                assertThat(percents).isEmpty();
                assertThat(reader.problem(app(container))).isEmpty();

                another.close();
                assertThat(reader.problem(app(container)).orElseThrow())
                        .contains("the container engine is unreachable");
                assertThat(reader.status(new Handle("docker", 1, Map.of("session", newId().value()))))
                        .as("nobody knows that it has ended")
                        .isEqualTo(new WorkloadStatus.Alive());
            }
        }
    }

    /// Sends an arbitrary request through the API filter, as a compromised unprivileged Carrel process could.
    private static String sendToEngine(String method, String path, String body) throws Exception {
        try (HttpExchange exchange = HttpExchange.send(
                processLauncher.engine(),
                method,
                path,
                List.of(),
                body.getBytes(StandardCharsets.UTF_8),
                Duration.ofSeconds(60))) {
            return exchange.status() + " " + new String(exchange.body().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void the_api_filter_rejects_requests_that_sessions_do_not_need() throws Exception {
        engine.docker("run", "--detach", "--name", "somebodys", Dockerd.TINY, "sleep", "1000");
        try {
            assertThat(sendToEngine("GET", "/version", "")).startsWith("200");
            for (String path : List.of(
                    "/containers/somebodys/json",
                    "/containers/json?all=1",
                    "/images/../containers/somebodys/json",
                    "/images/json",
                    "/v1.41/containers/somebodys/json",
                    "/containers/carrel-aaaaaaaaaaaaaaaa/archive?path=/etc",
                    "/info")) assertThat(sendToEngine("GET", path, "")).as(path).startsWith("403");
            for (String path : List.of(
                    "/containers/somebodys/kill?signal=SIGKILL",
                    "/containers/carrel-aaaaaaaaaaaaaaaa/exec",
                    "/containers/carrel-aaaaaaaaaaaaaaaa/update",
                    "/images/create?fromSrc=-",
                    "/volumes/create",
                    "/build"))
                assertThat(sendToEngine("POST", path, "{}")).as(path).startsWith("403");
            assertThat(sendToEngine("DELETE", "/containers/somebodys?force=1&v=1", ""))
                    .startsWith("403");
        } finally {
            engine.docker("rm", "--force", "somebodys");
        }
    }

    @Test
    void the_api_filter_rejects_or_drops_unsafe_container_options() throws Exception {
        SessionId id = newId();
        Path secret = Files.createDirectories(root.resolve("closed/open"));
        Files.setAttribute(root.resolve("closed"), "unix:mode", 0700);
        Path own = Files.createDirectories(root.resolve("own/replaced"));
        Files.setAttribute(own.getParent(), "unix:uid", 70_000);
        Path everybodys = Files.createDirectories(root.resolve("everybodys/replaced"));
        Files.setAttribute(everybodys.getParent(), "unix:mode", 0777);
        Path users = Files.createDirectories(root.resolve("sticky/replaced"));
        Files.setAttribute(users.getParent(), "unix:mode", 01777);
        Files.setAttribute(users, "unix:uid", 70_000);
        for (String[] change : new String[][] {
            {"\"User\":\"70000:70000\"", "\"User\":\"0:0\""},
            {"\"User\":\"70000:70000\"", "\"User\":\"1000:1000\""},
            // This could be the docker group, whose members are effectively root.
            {"\"User\":\"70000:70000\"", "\"User\":\"70000:999\""},
            {"\"NetworkMode\":\"none\"", "\"NetworkMode\":\"host\""},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"" + secret + "\",\"Target\":\"/x\"}]"},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"/run/docker.sock\",\"Target\":\"/x\"}]"},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"" + engine.socket().getParent() + "\",\"Target\":\"/x\"}]"},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"/\",\"Target\":\"/x\"}]"},
            // The user could replace these directories with symbolic links before they are mounted.
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"" + own + "\",\"Target\":\"/x\"}]"},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"" + everybodys + "\",\"Target\":\"/x\"}]"},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"" + users + "\",\"Target\":\"/x\"}]"},
            {"\"Init\":true", "\"CgroupParent\":\"/elsewhere\""},
            {"\"OomScoreAdj\":500", "\"OomScoreAdj\":-1000"},
            {id.value(), newId().value()}
        }) {
            String body = contained(id).json().toString();
            assertThat(body).contains(change[0]);
            assertThat(sendToEngine(
                            "POST",
                            "/containers/create?name=" + ContainerSpec.name(id),
                            body.replace(change[0], change[1])))
                    .as(change[1])
                    .startsWith("403");
        }
        ObjectNode more = contained(id).json();
        ((ObjectNode) more.path("HostConfig"))
                .put("Privileged", true)
                .put("PidMode", "host")
                .putArray("CapAdd")
                .add("SYS_ADMIN");
        ((ObjectNode) more.path("HostConfig")).putArray("Binds").add("/:/host");
        assertThat(sendToEngine("POST", "/containers/create?name=" + ContainerSpec.name(id), more.toString()))
                .startsWith("201");
        String made = engine.docker("inspect", ContainerSpec.name(id));
        engine.docker("rm", ContainerSpec.name(id));
        assertThat(made)
                .contains("\"Privileged\": false", "\"PidMode\": \"\"", "\"CapAdd\": null", "no-new-privileges")
                .doesNotContain("/host");
    }

    private WorkloadStatus in(List<Path> volumes, String script) throws Exception {
        List<Volume> all = new ArrayList<>();
        for (Path volume : volumes) all.add(Volume.of(volume + ":/x" + (all.isEmpty() ? "" : "/nologin")));
        return awaitEnd(launch(in(
                new Container(Dockerd.TINY, Pull.NEVER, 80, Optional.of("none"), all, Map.of()),
                shell(script),
                Map.of())));
    }

    /// The engine runs as root, and creates the mount point of a nested mount on the host.
    @Test
    void a_volume_cannot_be_modified_without_write_permission() throws Exception {
        Path roots = Files.createDirectories(root.resolve("volumes/roots"));
        Path empty = Files.createFile(root.resolve("volumes/empty"));
        assertThatThrownBy(() -> in(List.of(roots, empty), "exit 0")).isInstanceOf(LaunchException.class);
        assertThat(roots).isEmptyDirectory();
        Path everybodys = Files.createDirectories(root.resolve("volumes/everybodys"));
        Files.setAttribute(everybodys, "unix:mode", 0777);
        assertThat(in(List.of(everybodys), "touch /x/new")).isEqualTo(new WorkloadStatus.Exited(0));
        assertThat(everybodys.resolve("new")).exists();
    }

    private static ContainerSpec contained(SessionId id) {
        return new ContainerSpec(
                id,
                directories.sessions().toString(),
                Dockerd.TINY,
                new ContainerSpec.Program(List.of(), List.of("sh"), Map.of(), ""),
                new ContainerSpec.User(70_000, 70_000, List.of()),
                "none",
                List.of(),
                ContainerSpec.Allocation.NONE,
                Map.of(),
                false);
    }

    @Test
    void a_scan_finds_an_interrupted_start_and_reports_no_exit_status() throws Exception {
        LaunchSpec spec = shell("sleep 60");
        ContainerSpec contained = contained(spec.id());
        String made = "/containers/create?name=" + ContainerSpec.name(spec.id());
        assertThat(sendToEngine("POST", made, contained.json().toString())).startsWith("201");
        assertThat(launcher.scan()).extracting(Launcher.Found::id).containsExactly(spec.id());
        Handle handle = launcher.scan().getFirst().handle();
        assertThat(launcher.status(handle)).isInstanceOf(WorkloadStatus.Vanished.class);
        launcher.clean(spec.id(), handle);
        assertThat(launcher.scan()).isEmpty();
    }

    @Test
    void a_container_that_started_while_the_engine_timed_out_can_be_stopped_by_its_handle() throws Exception {
        LaunchSpec spec = shell("echo here; sleep 1000");
        String container = "/containers/" + ContainerSpec.name(spec.id());
        AtomicBoolean unresponsive = new AtomicBoolean();
        ContainerHost faltering = (ContainerHost) Proxy.newProxyInstance(
                ContainerHost.class.getClassLoader(), new Class<?>[] {ContainerHost.class}, (_, method, with) -> {
                    if (method.getName().equals("engine")) {
                        boolean made =
                                sendToEngine("GET", container + "/json", "").startsWith("200");
                        if (made && !unresponsive.getAndSet(true)) sendToEngine("POST", container + "/start", "");
                        if (unresponsive.get()) throw new SocketTimeoutException("no answer");
                    }
                    return method.invoke(processLauncher, with);
                });
        Handle handle = new DockerLauncher(faltering, Optional.empty()).launch(spec);
        awaitLog(spec, "here");
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Alive());
        launcher.signal(handle, Signal.KILL);
        assertThat(awaitEnd(handle)).isEqualTo(new WorkloadStatus.Exited(137));
        launcher.clean(spec.id(), handle);
        launcher.forget(spec.id());
        assertThat(launcher.directory(spec.id())).doesNotExist();
    }

    @Test
    void another_image_of_the_same_name_is_another_edition() throws Exception {
        App app = app(new Container("changing"));
        assertThat(launcher.contentVersion(app)).isEmpty();
        engine.docker("tag", Dockerd.TINY, "changing");
        Optional<String> first = launcher.contentVersion(app);
        engine.load(Files.createDirectories(root.resolve("empty")), "changing", "ENV A=b");
        assertThat(launcher.contentVersion(app)).isPresent().isNotEqualTo(first);
    }

    @Test
    void uses_the_host_uid_even_if_the_engine_remaps_uids() throws Exception {
        try (Dockerd remapping = Dockerd.remapping();
                StarterProcess own = StarterProcess.start()) {
            Directories there = Directories.below(temporary.resolve("s"), temporary.resolve("r"))
                    .withEngine(remapping.socket());
            own.configure(there, root.resolve("uids"), 0, 0);
            try (ProcessLauncher rights = own.launcher(there)) {
                DockerLauncher sessions = new DockerLauncher(rights, Optional.empty());
                SessionId id = newId();
                Endpoint socket = new Endpoint.Unix(there.run().resolve(id.value()) + "/s");
                Handle handle =
                        sessions.launch(spec(id, ADA, List.of("sh", "-c", "id -u; touch $HOME/new"), "", socket));
                Await.until(
                        "it has ended",
                        Duration.ofSeconds(60),
                        () -> sessions.status(handle) instanceof WorkloadStatus.Exited);
                assertThat(sessions.log(id)).hasContent("70000");
                assertThat(there.homes().resolve("ada/new")).exists();
                sessions.clean(id, handle);
            }
        }
    }

    @Test
    void an_app_stored_in_a_home_starts_for_its_owner_and_for_other_users() throws Exception {
        String files = directories.homes().resolve("ada/files").toString();
        awaitEnd(launch(shell(
                "mkdir $HOME/files; echo good day >$HOME/files/note; chmod 711 $HOME; chmod -R a+rX $HOME/files")));
        for (UserId user : List.of(ADA, BEN)) {
            SessionId id = newId();
            LaunchSpec spec = spec(id, user, List.of("cat", "note"), files, new Endpoint.Unix(sockets(id) + "/s"));
            awaitEnd(launch(spec));
            assertThat(log(spec)).as("%s", user).isEqualTo("good day\n");
        }
    }

    @Test
    void the_session_user_has_a_name_in_the_container() throws Exception {
        LaunchSpec spec = shell("id; echo ~; grep -c . /etc/passwd; exit 0");
        awaitEnd(launch(spec));
        assertThat(log(spec))
                .startsWith("uid=70000(ada) gid=70000(ada)")
                .contains(directories.homes().resolve("ada").toString());
    }

    /// The user keeps the account's groups, and no socket or file is opened up to other members of those groups.
    @Test
    void a_user_with_a_system_account_keeps_that_identity_in_a_container() throws Exception {
        String account = "carrel-t-contained";
        Path homes = Files.createDirectories(root.resolve("people"));
        RStudioServerDouble.makeAccount(account, homes);
        Process joining = new ProcessBuilder(
                        AccountFiles.withLock("sh", "-c", "usermod --append --groups games $0 && id -G $0", account))
                .start();
        String groups = joining.inputReader().readAllAsString();
        Directories there = Directories.below(temporary.resolve("s"), temporary.resolve("r"))
                .withHomes(homes)
                .withEngine(engine.socket())
                .withAccounts(new SystemAccountMapping(Map.of("ada", account)));
        try (StarterProcess own = StarterProcess.start()) {
            own.configure(there, temporary.resolve("uids"), 0, 0);
            try (ProcessLauncher rights = own.launcher(there)) {
                DockerLauncher sessions = new DockerLauncher(rights, Optional.empty());
                SessionId id = newId();
                Endpoint socket = new Endpoint.Unix(there.run().resolve(id.value()) + "/s");
                Handle handle = sessions.launch(
                        spec(id, ADA, List.of("sh", "-c", "id -un; id -G; umask; touch ~/new"), "", socket));
                Await.until(
                        "it has ended",
                        Duration.ofSeconds(60),
                        () -> sessions.status(handle) instanceof WorkloadStatus.Exited);
                assertThat(sessions.log(id)).hasContent(account + "\n" + groups + "0022");
                assertThat(Files.getOwner(homes.resolve(account + "/new"))).hasToString(account);
                sessions.clean(id, handle);
            }
        } finally {
            RStudioServerDouble.removeAccount(account);
        }
    }

    @Test
    void a_container_has_no_more_privileges_than_its_user() throws Exception {
        LaunchSpec spec =
                shell("id -u; grep -E 'CapEff|CapBnd|NoNewPrivs' /proc/self/status; ls /sys/class/net; exit 0");
        LaunchSpec alone = in(
                new Container(Dockerd.TINY, Pull.NEVER, 80, Optional.of("none"), List.of(), Map.of()), spec, Map.of());
        awaitEnd(launch(alone));
        assertThat(log(alone).lines().map(line -> line.replaceAll("\\s+", " ")))
                .containsExactly(
                        "70000", "CapEff: 0000000000000000", "CapBnd: 0000000000000000", "NoNewPrivs: 1", "lo");
    }
}
