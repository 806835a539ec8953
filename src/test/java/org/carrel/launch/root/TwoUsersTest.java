package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.build.DirectoryLauncher;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.Signal;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.process.StarterProcess;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.WebDriver;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Verifies that ben's session cannot access or disturb ada's session.
///
/// The tests use the real starter in its own JVM. Ada's session is a small server, and ben's session is a shell. As a
/// control, ada or the gateway makes each attempt too, and must succeed.
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL})
class TwoUsersTest {
    /// The uid of the unprivileged part of Carrel. Any uid that belongs to neither root nor a session is suitable.
    private static final int GATEWAY = 69_999;

    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");

    private static final String SERVE = """
            use Socket; unlink $ARGV[0]; socket(S,AF_UNIX,SOCK_STREAM,0); bind(S,sockaddr_un($ARGV[0])) or die $!; listen(S,9);
            open(F,">","$ENV{TMPDIR}/work"); print F "secret work"; close F; $|=1; print "serving\\n";
            while(accept(C,S)){ sysread(C,$b,4096); print "asked\\n"; print C "HTTP/1.0 200 OK\\r\\n\\r\\nada's page"; close C; }""";

    @TempDir
    Path temporary;

    private Directories directories;
    private StarterProcess starter;
    private ProcessLauncher launcher;
    private final SessionId id = LauncherContract.newId();
    private Handle ada;

    @BeforeEach
    void start() throws Exception {
        SessionDirectory.chmod(temporary, 0711);
        directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"));
        starter = StarterProcess.start();
        starter.configure(directories, temporary.resolve("state/uids"), GATEWAY, GATEWAY);
        // This test runs as root and not as the gateway, so it uses its own launcher on the same directories.
        starter.close();
        launcher = ProcessLauncher.of(
                directories,
                LocalProcessControl.ofRoot(
                        directories,
                        new FileOwner(GATEWAY, GATEWAY),
                        new Uids(temporary.resolve("state/uids")),
                        Cgroups.none()));
        ada = launcher.launch(new LaunchSpec(
                id,
                ADA,
                List.of("perl", "-e", SERVE, socket()),
                Map.of("MOOD", "private"),
                "",
                new Endpoint.Unix(socket()),
                Map.of("token", "hidden token"),
                ResourceLimits.NONE));
        Await.until("ada's page", () -> Files.readString(launcher.log(id)).contains("serving"));
    }

    @AfterEach
    void cleanUp() throws Exception {
        if (ada != null) launcher.clean(id, ada);
        launcher.close();
        starter.close();
    }

    private String socket() {
        return directories.socketDirectory(id) + "/s";
    }

    private String pid() {
        return Long.toString(SessionLeader.of(ada).pid());
    }

    private int adasUid() {
        return SessionLeader.of(ada).uid();
    }

    private int bensUid() throws Exception {
        int uid = new Uids(temporary.resolve("state/uids")).of(BEN);
        assertThat(uid).isNotEqualTo(adasUid());
        return uid;
    }

    private void assertOnlyAdaCanRun(String script) throws Exception {
        assertThat(StarterLauncherTest.runAs(adasUid(), script + " && echo MAY"))
                .as("ada: %s", script)
                .contains("MAY");
        assertThat(StarterLauncherTest.runAs(bensUid(), script + " && echo MAY"))
                .as("ben: %s", script)
                .doesNotContain("MAY");
    }

    @Test
    void the_gateway_can_connect_to_the_socket_but_ben_cannot() throws Exception {
        String ask = "curl -sS --max-time 5 --unix-socket " + socket() + " http://x/";
        assertThat(StarterLauncherTest.runAs(GATEWAY, ask)).contains("ada's page");
        assertOnlyAdaCanRun(ask);
    }

    @Test
    void ben_cannot_read_the_environment_memory_or_file_descriptors() throws Exception {
        assertOnlyAdaCanRun("cat /proc/" + pid() + "/environ >/dev/null");
        assertOnlyAdaCanRun("ls /proc/" + pid() + "/fd");
        assertOnlyAdaCanRun("head -c 1 /proc/" + pid() + "/maps >/dev/null");
    }

    @Test
    void ben_cannot_read_the_log_temporary_files_or_secrets() throws Exception {
        Path box = launcher.directory(id);
        assertOnlyAdaCanRun("ls " + box + "/tmp");
        assertOnlyAdaCanRun("cat " + box + "/tmp/work");
        assertOnlyAdaCanRun("cat " + box + "/token");
        assertOnlyAdaCanRun("ls " + directories.homes() + "/ada");
        assertThat(StarterLauncherTest.runAs(bensUid(), "cat " + launcher.log(id)))
                .contains("Permission denied");
        assertThat(StarterLauncherTest.runAs(GATEWAY, "cat " + launcher.log(id)))
                .contains("serving");
        assertThat(StarterLauncherTest.runAs(bensUid(), "ls " + directories.sessions() + " " + directories.run()))
                .contains("Permission denied")
                .doesNotContain(id.value());
    }

    @Test
    void only_the_gateway_can_truncate_a_log_and_the_session_keeps_writing_to_it() throws Exception {
        Path log = launcher.log(id);
        for (int uid : List.of(adasUid(), bensUid()))
            assertThat(StarterLauncherTest.runAs(uid, ": > " + log)).contains("Permission denied");
        assertThat(StarterLauncherTest.runAs(GATEWAY, ": > " + log + " && echo emptied"))
                .isEqualTo("emptied\n");
        assertThat(log).isEmptyFile();
        assertThat(StarterLauncherTest.runAs(GATEWAY, "curl -sS --max-time 5 --unix-socket " + socket() + " http://x/"))
                .contains("ada's page");
        Await.until("new lines", () -> Files.readString(log).equals("asked\n"));
    }

    @Test
    void ben_cannot_signal_the_session_or_create_files_in_its_directories() throws Exception {
        assertOnlyAdaCanRun("kill -0 " + pid());
        assertOnlyAdaCanRun("touch " + directories.socketDirectory(id) + "/x");
        assertThat(StarterLauncherTest.runAs(
                        bensUid(), "touch " + directories.sessions() + "/x " + directories.run() + "/x"))
                .contains("Permission denied");
        assertThat(launcher.status(ada)).isEqualTo(new WorkloadStatus.Alive());
    }

    @Test
    void a_session_cannot_gain_privileges() throws Exception {
        assertThat(StarterLauncherTest.runAs(
                        adasUid(), "grep -E '^(NoNewPrivs|CapBnd|CapEff|Groups)' /proc/" + pid() + "/status"))
                .contains("NoNewPrivs:\t1", "CapBnd:\t0000000000000000", "CapEff:\t0000000000000000", "Groups:\t \n");
    }

    @Test
    void a_user_keeps_the_same_uid() throws Exception {
        int uid = new Uids(temporary.resolve("state/uids")).of(ADA);
        assertThat(uid).isEqualTo(adasUid());
        assertThat(Uids.isInCarrelRange(uid)).isTrue();
    }

    @Test
    void the_starter_serves_the_gateway_from_a_separate_process() throws Exception {
        starter = StarterProcess.start();
        starter.configure(directories, temporary.resolve("state/uids"), 0, 0);
        try (ProcessLauncher remote = starter.launcher(directories)) {
            assertThat(remote.scan()).extracting("handle").containsExactly(ada);
            assertThat(remote.usage(ada).processes()).isEqualTo(2);
            starter.close();
            assertThat(remote.status(ada)).isEqualTo(new WorkloadStatus.Alive());
        }
    }

    @Test
    void a_starter_that_refuses_a_directory_reports_the_reason_and_the_remedy() throws Exception {
        Path open = Files.createDirectory(temporary.resolve("open"));
        SessionDirectory.chmod(open, 0777);
        Directories below = Directories.below(open.resolve("state"), temporary.resolve("run"));
        starter = StarterProcess.start();
        starter.configure(below, open.resolve("state/uids"), 0, 0);
        assertThatThrownBy(() -> starter.launcher(below)).hasMessageContaining("chmod 755 " + open);
    }

    @Test
    void a_killed_starter_is_restarted_with_the_same_configuration() throws Exception {
        starter = StarterProcess.start();
        starter.configure(directories, temporary.resolve("state/uids"), 0, 0);
        try (ProcessLauncher remote = starter.launcher(directories)) {
            ProcessHandle first = starterJvm();
            first.destroyForcibly();
            first.onExit().join();
            assertThat(remote.scan()).extracting("handle").containsExactly(ada);
            assertThat(starterJvm()).isNotEqualTo(first);
            ProcessHandle second = starterJvm();
            starter.close();
            second.onExit().join();
        }
    }

    /// Returns the starter's JVM, which is a child of the shell that restarts it.
    private ProcessHandle starterJvm() {
        return starter.process().children().findFirst().orElseThrow();
    }

    @Test
    void a_port_in_a_network_namespace_is_reachable_only_through_the_relay() throws Exception {
        String serve = """
                use Socket; socket(S,AF_INET,SOCK_STREAM,0); bind(S,sockaddr_in(8000,INADDR_LOOPBACK)) or die $!; listen(S,9);
                $|=1; print "port open\\n"; while(accept(C,S)){ sysread(C,$b,4096); print C "HTTP/1.0 200 OK\\r\\n\\r\\nhi"; close C }""";
        SessionId other = LauncherContract.newId();
        String path = directories.socketDirectory(other) + "/s";
        App app = new App(
                new AppId("ported"),
                WebDriver.ID,
                "Ported",
                "",
                Optional.empty(),
                List.of("perl", "-e", serve, "{port}"),
                Map.of(),
                Resources.NONE,
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                App.DEFAULT_START_TIMEOUT);
        var plan = new WebDriver(new DirectoryLauncher(), true)
                .plan(
                        app,
                        new KindDriver.Site(
                                other, "", new Endpoint.Unix(path), "/s/" + other, new KindDriver.Secret("x")));
        Handle handle = launcher.launch(new LaunchSpec(
                other,
                ADA,
                new LaunchSpec.Program(plan.argv(), plan.environment(), "", Map.of()),
                new Endpoint.Unix(path),
                ResourceLimits.NONE,
                new LaunchSpec.Options(
                        Optional.empty(), plan.port(), Optional.empty(), Map.of(), List.of(), Optional.empty()),
                new LaunchSpec.Storage(false, List.of())));
        try {
            Await.until("the port", () -> Files.readString(launcher.log(other)).contains("port open"));
            Await.until("the relay", () -> Files.exists(Path.of(path)));
            assertThat(StarterLauncherTest.runAs(GATEWAY, "curl -sS --max-time 5 --unix-socket " + path + " http://x/"))
                    .contains("hi");
            assertThat(StarterLauncherTest.runAs(adasUid(), "curl -sS --max-time 5 http://127.0.0.1:8000/"))
                    .doesNotContain("hi");
            launcher.signal(handle, Signal.TERM);
            Await.until("its end", () -> !(launcher.status(handle) instanceof WorkloadStatus.Alive));
            assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Exited(143));
        } finally {
            launcher.clean(other, handle);
        }
    }
}
