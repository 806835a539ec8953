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
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountRule;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Boxes;
import org.carrel.launch.Contained;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.Life;
import org.carrel.launch.Launcher.Signal;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.process.Directories;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.process.StarterProcess;
import org.carrel.support.AccountFiles;
import org.carrel.support.Await;
import org.carrel.support.Dockerd;
import org.carrel.support.Needs;
import org.carrel.support.RStudioServerDouble;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The whole contract on a real engine, asked through the real privileged starter and its gate, as where Carrel was
/// started by root.
@Needs({Needs.Thing.DOCKER, Needs.Thing.PERL})
class DockerLauncherTest extends LauncherContract {
    @TempDir
    private static Path root;

    private static Dockerd engine;
    private static Directories directories;
    private static StarterProcess starter;
    private static ProcessLauncher hands;

    @BeforeAll
    static void startEngine() throws Exception {
        Files.setAttribute(root, "unix:mode", 0711);
        starter = StarterProcess.begin();
        engine = Dockerd.open();
        directories =
                Directories.below(root.resolve("state"), root.resolve("run")).withEngine(engine.socket());
        starter.tell(directories, root.resolve("uids"), 0, 0);
        hands = starter.launcher(directories);
    }

    @AfterAll
    static void nothingIsLeft() throws Exception {
        try (Dockerd ending = engine;
                StarterProcess _ = starter;
                ProcessLauncher _ = hands) {
            assertThat(ending.docker("ps", "--all", "--quiet")).isEmpty();
            assertThat(ending.docker("volume", "ls", "--quiet")).isEmpty();
        }
    }

    @Override
    protected Launcher open() {
        return new DockerLauncher(hands, Optional.empty());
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
                spec.argv(),
                spec.environment(),
                spec.directory(),
                spec.endpoint(),
                spec.files(),
                spec.limits(),
                spec.account(),
                spec.port(),
                Optional.of(container),
                spec.keepsFiles(),
                labels,
                spec.gpus());
    }

    @Test
    void labels_are_put_on_but_none_by_which_carrel_knows_its_own() throws Exception {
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
    void a_program_that_is_not_there_is_said_so() throws Exception {
        LaunchSpec spec = spec(ADA, "no-such-program");
        assertThat(awaitEnd(launch(spec))).isEqualTo(new Life.Exited(127));
        assertThat(log(spec)).startsWith("the program no-such-program was not found in the image");
    }

    @Test
    void one_that_takes_more_memory_than_it_may_is_ended_and_its_user_is_told_why() throws Exception {
        LaunchSpec greedy = shell("exec dd if=/dev/zero of=/dev/null bs=256M count=1");
        LaunchSpec limited = completed(new LaunchSpec(
                greedy.id(),
                greedy.user(),
                greedy.argv(),
                greedy.environment(),
                greedy.directory(),
                greedy.endpoint(),
                greedy.files(),
                new ResourceLimits(100, 500, 32L << 20)));
        Life end = awaitEnd(launch(limited));
        assertThat(end).isEqualTo(new Life.Exited(137));
        assertThat(new End.Exited(137, List.of()).sentence()).contains("exceeded its memory limit");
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
                .launched(Launching.ORDINARY.in(container));
    }

    @Test
    void an_image_is_fetched_when_it_is_missing_by_who_is_let_in_and_how_far_is_told() throws Exception {
        try (Dockerd another = Dockerd.open();
                StarterProcess own = StarterProcess.begin()) {
            Container container = new Container(another.registry());
            Directories there = Directories.below(temporary.resolve("s"), temporary.resolve("r"))
                    .withEngine(another.socket());
            own.tell(there, root.resolve("uids"), 0, 0);
            try (ProcessLauncher rights = own.launcher(there)) {
                Launcher stranger = new DockerLauncher(rights, Optional.empty());
                assertThatThrownBy(() -> stranger.prepare(app(container), percent -> {}))
                        .isInstanceOf(LaunchException.class)
                        .hasMessageContaining("could not pull the image")
                        .hasMessageContaining("auth");
                Launcher reader = new DockerLauncher(rights, Optional.of(another.login()));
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
                assertThat(reader.obstacle(app(container))).isEmpty();

                another.close();
                assertThat(reader.obstacle(app(container)).orElseThrow())
                        .contains("the container engine is unreachable");
                assertThat(reader.look(new Handle("docker", 1, Map.of("session", newId().value()))))
                        .as("nobody knows that it has ended")
                        .isEqualTo(new Life.Alive());
            }
        }
    }

    /// As the rest of Carrel would ask, had somebody taken it over.
    private static String asked(String method, String path, String body) throws Exception {
        try (HttpExchange exchange = HttpExchange.send(
                hands.engine(),
                method,
                path,
                List.of(),
                body.getBytes(StandardCharsets.UTF_8),
                Duration.ofSeconds(60))) {
            return exchange.status() + " " + new String(exchange.body().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void the_gate_lets_nothing_through_that_sessions_do_not_need() throws Exception {
        engine.docker("run", "--detach", "--name", "somebodys", Dockerd.TINY, "sleep", "1000");
        try {
            assertThat(asked("GET", "/version", "")).startsWith("200");
            for (String path : List.of(
                    "/containers/somebodys/json",
                    "/containers/json?all=1",
                    "/images/../containers/somebodys/json",
                    "/images/json",
                    "/v1.41/containers/somebodys/json",
                    "/containers/carrel-aaaaaaaaaaaaaaaa/archive?path=/etc",
                    "/info")) assertThat(asked("GET", path, "")).as(path).startsWith("403");
            for (String path : List.of(
                    "/containers/somebodys/kill?signal=SIGKILL",
                    "/containers/carrel-aaaaaaaaaaaaaaaa/exec",
                    "/containers/carrel-aaaaaaaaaaaaaaaa/update",
                    "/images/create?fromSrc=-",
                    "/volumes/create",
                    "/build")) assertThat(asked("POST", path, "{}")).as(path).startsWith("403");
            assertThat(asked("DELETE", "/containers/somebodys?force=1&v=1", "")).startsWith("403");
        } finally {
            engine.docker("rm", "--force", "somebodys");
        }
    }

    @Test
    void a_container_is_made_as_the_gate_understands_it_and_not_as_it_is_asked_for() throws Exception {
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
            // such as docker's, whose members are root
            {"\"User\":\"70000:70000\"", "\"User\":\"70000:999\""},
            {"\"NetworkMode\":\"none\"", "\"NetworkMode\":\"host\""},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"" + secret + "\",\"Target\":\"/x\"}]"},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"/run/docker.sock\",\"Target\":\"/x\"}]"},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"" + engine.socket().getParent() + "\",\"Target\":\"/x\"}]"},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"/\",\"Target\":\"/x\"}]"},
            // which its user could replace by a link before it is mounted
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"" + own + "\",\"Target\":\"/x\"}]"},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"" + everybodys + "\",\"Target\":\"/x\"}]"},
            {"\"Mounts\":[]", "\"Mounts\":[{\"Source\":\"" + users + "\",\"Target\":\"/x\"}]"},
            {id.value(), newId().value()}
        }) {
            String body = contained(id).json().toString();
            assertThat(body).contains(change[0]);
            assertThat(asked(
                            "POST",
                            "/containers/create?name=" + Contained.name(id),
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
        assertThat(asked("POST", "/containers/create?name=" + Contained.name(id), more.toString()))
                .startsWith("201");
        String made = engine.docker("inspect", Contained.name(id));
        engine.docker("rm", Contained.name(id));
        assertThat(made)
                .contains("\"Privileged\": false", "\"PidMode\": \"\"", "\"CapAdd\": null", "no-new-privileges")
                .doesNotContain("/host");
    }

    private Life in(List<Path> volumes, String script) throws Exception {
        List<Volume> all = new ArrayList<>();
        for (Path volume : volumes) all.add(Volume.of(volume + ":/x" + (all.isEmpty() ? "" : "/nologin")));
        return awaitEnd(launch(in(
                new Container(Dockerd.TINY, Pull.NEVER, 80, Optional.of("none"), all, Map.of()),
                shell(script),
                Map.of())));
    }

    /// The engine is root, and makes the place for a mount within another one on the machine itself.
    @Test
    void a_volume_is_changed_by_nobody_who_may_not_write_there() throws Exception {
        Path roots = Files.createDirectories(root.resolve("volumes/roots"));
        Path empty = Files.createFile(root.resolve("volumes/empty"));
        assertThatThrownBy(() -> in(List.of(roots, empty), "exit 0")).isInstanceOf(LaunchException.class);
        assertThat(roots).isEmptyDirectory();
        Path everybodys = Files.createDirectories(root.resolve("volumes/everybodys"));
        Files.setAttribute(everybodys, "unix:mode", 0777);
        assertThat(in(List.of(everybodys), "touch /x/new")).isEqualTo(new Life.Exited(0));
        assertThat(everybodys.resolve("new")).exists();
    }

    private static Contained contained(SessionId id) {
        return new Contained(
                id,
                directories.boxes().toString(),
                Dockerd.TINY,
                List.of(),
                List.of("sh"),
                Map.of(),
                70_000,
                70_000,
                List.of(),
                "",
                "none",
                List.of(),
                ResourceLimits.NONE,
                Map.of(),
                List.of());
    }

    @Test
    void a_start_that_was_broken_off_is_found_and_known_to_have_ended() throws Exception {
        LaunchSpec spec = shell("sleep 60");
        Contained contained = contained(spec.id());
        String made = "/containers/create?name=" + Contained.name(spec.id());
        assertThat(asked("POST", made, contained.json().toString())).startsWith("201");
        assertThat(launcher.scan()).extracting(Launcher.Found::id).containsExactly(spec.id());
        Handle handle = launcher.scan().getFirst().handle();
        assertThat(launcher.look(handle)).isInstanceOf(Life.Exited.class);
        launcher.clean(spec.id(), handle);
        assertThat(launcher.scan()).isEmpty();
    }

    @Test
    void a_container_that_started_while_the_engine_fell_silent_has_a_handle_by_which_it_is_ended() throws Exception {
        LaunchSpec spec = shell("echo here; sleep 1000");
        String container = "/containers/" + Contained.name(spec.id());
        AtomicBoolean silent = new AtomicBoolean();
        Boxes faltering = (Boxes) Proxy.newProxyInstance(
                Boxes.class.getClassLoader(), new Class<?>[] {Boxes.class}, (_, method, with) -> {
                    if (method.getName().equals("engine")) {
                        boolean made = asked("GET", container + "/json", "").startsWith("200");
                        if (made && !silent.getAndSet(true)) asked("POST", container + "/start", "");
                        if (silent.get()) throw new SocketTimeoutException("no answer");
                    }
                    return method.invoke(hands, with);
                });
        Handle handle = new DockerLauncher(faltering, Optional.empty()).launch(spec);
        awaitLog(spec, "here");
        assertThat(launcher.look(handle)).isEqualTo(new Life.Alive());
        launcher.signal(handle, Signal.KILL);
        assertThat(awaitEnd(handle)).isEqualTo(new Life.Exited(137));
        launcher.clean(spec.id(), handle);
        launcher.forget(spec.id());
        assertThat(launcher.directory(spec.id())).doesNotExist();
    }

    @Test
    void another_image_of_the_same_name_is_another_edition() throws Exception {
        App app = app(new Container("changing"));
        assertThat(launcher.edition(app)).isEmpty();
        engine.docker("tag", Dockerd.TINY, "changing");
        Optional<String> first = launcher.edition(app);
        engine.load(Files.createDirectories(root.resolve("empty")), "changing", "ENV A=b");
        assertThat(launcher.edition(app)).isPresent().isNotEqualTo(first);
    }

    @Test
    void its_user_is_the_machine_s_also_where_the_engine_gives_containers_other_uids() throws Exception {
        try (Dockerd remapping = Dockerd.remapping();
                StarterProcess own = StarterProcess.begin()) {
            Directories there = Directories.below(temporary.resolve("s"), temporary.resolve("r"))
                    .withEngine(remapping.socket());
            own.tell(there, root.resolve("uids"), 0, 0);
            try (ProcessLauncher rights = own.launcher(there)) {
                Launcher sessions = new DockerLauncher(rights, Optional.empty());
                SessionId id = newId();
                Endpoint socket = new Endpoint.Unix(there.run().resolve(id.value()) + "/s");
                Handle handle =
                        sessions.launch(spec(id, ADA, List.of("sh", "-c", "id -u; touch $HOME/new"), "", socket));
                Await.until("it has ended", Duration.ofSeconds(60), () -> sessions.look(handle) instanceof Life.Exited);
                assertThat(sessions.log(id)).hasContent("70000");
                assertThat(there.homes().resolve("ada/new")).exists();
                sessions.clean(id, handle);
            }
        }
    }

    @Test
    void an_app_whose_files_lie_in_a_home_starts_for_whose_it_is_and_for_others() throws Exception {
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
    void its_user_has_a_name_beside_those_of_the_image() throws Exception {
        LaunchSpec spec = shell("id; echo ~; grep -c . /etc/passwd; exit 0");
        awaitEnd(launch(spec));
        assertThat(log(spec))
                .startsWith("uid=70000(ada) gid=70000(ada)")
                .contains(directories.homes().resolve("ada").toString());
    }

    /// With their own groups, and no socket or file is open to others of them.
    @Test
    void a_person_is_themself_in_a_container() throws Exception {
        String account = "carrel-t-contained";
        Path homes = Files.createDirectories(root.resolve("people"));
        RStudioServerDouble.makeAccount(account, homes);
        Process joining = new ProcessBuilder(
                        AccountFiles.changedBy("sh", "-c", "usermod --append --groups games $0 && id -G $0", account))
                .start();
        String groups = joining.inputReader().readAllAsString();
        Directories there = Directories.below(temporary.resolve("s"), temporary.resolve("r"))
                .withHomes(homes)
                .withEngine(engine.socket())
                .withAccounts(new AccountRule(Map.of("ada", account)));
        try (StarterProcess own = StarterProcess.begin()) {
            own.tell(there, temporary.resolve("uids"), 0, 0);
            try (ProcessLauncher rights = own.launcher(there)) {
                Launcher sessions = new DockerLauncher(rights, Optional.empty());
                SessionId id = newId();
                Endpoint socket = new Endpoint.Unix(there.run().resolve(id.value()) + "/s");
                Handle handle = sessions.launch(
                        spec(id, ADA, List.of("sh", "-c", "id -un; id -G; umask; touch ~/new"), "", socket));
                Await.until("it has ended", Duration.ofSeconds(60), () -> sessions.look(handle) instanceof Life.Exited);
                assertThat(sessions.log(id)).hasContent(account + "\n" + groups + "0022");
                assertThat(Files.getOwner(homes.resolve(account + "/new"))).hasToString(account);
                sessions.clean(id, handle);
            }
        } finally {
            RStudioServerDouble.removeAccount(account);
        }
    }

    @Test
    void what_a_container_may_is_what_its_user_may() throws Exception {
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
