package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.Signal;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.AccountFiles;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.carrel.support.RStudioServerDouble;
import org.carrel.support.SshServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what users with and without a system account can do from within a session. All home directories are in one
/// directory, as on a file server.
@Needs({Needs.Thing.NAMESPACES, Needs.Thing.PERL, Needs.Thing.GIT, Needs.Thing.SSH_SERVER})
class SystemAccountSessionTest {
    private static final String ACCOUNT = "carrel-t-person";
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    /// The UID that represents the unprivileged Carrel process.
    private static final int GATEWAY = 69_999;

    @TempDir
    Path temporary;

    private Path homes;
    private Directories directories;
    private ProcessLauncher launcher;

    @BeforeEach
    void open() throws Exception {
        SessionDirectory.chmod(temporary, 0711);
        homes = Files.createDirectory(temporary.resolve("homes"));
        SessionDirectory.chmod(homes, 0755);
        RStudioServerDouble.makeAccount(ACCOUNT, homes);
        directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"))
                .withHomes(homes)
                .withAccounts(new SystemAccountMapping(Map.of("ada", ACCOUNT)));
        launcher = open(directories);
    }

    private ProcessLauncher open(Directories directories) throws Exception {
        return ProcessLauncher.of(
                directories,
                LocalProcessControl.ofRoot(
                        directories,
                        new FileOwner(GATEWAY, GATEWAY),
                        new Uids(temporary.resolve("state/uids")),
                        Cgroups.none()));
    }

    @AfterEach
    void close() throws Exception {
        for (Launcher.Found left : launcher.scan()) launcher.clean(left.id(), left.handle());
        launcher.close();
        RStudioServerDouble.removeAccount(ACCOUNT);
    }

    @Test
    void users_with_and_without_an_account_edit_the_same_file_in_a_group_folder() throws Exception {
        GroupFolder folder = new GroupFolder("lab", true);
        Path file = launcher.prepareFolder(folder).resolve("notes");
        for (UserId user : List.of(ADA, BEN)) {
            SessionId id = new SessionId(user + "groupfolderaa");
            List<String> command = List.of("sh", "-c", "echo " + user + " >>" + file);
            Handle handle = launcher.launch(new LaunchSpec(
                            id,
                            user,
                            command,
                            Map.of(),
                            "",
                            new Endpoint.Unix(directories.socketDirectory(id) + "/s"),
                            Map.of(),
                            ResourceLimits.NONE)
                    .withFolders(List.of(folder)));
            Await.until("the command ends", () -> !Proc.isAlive(SessionLeader.of(handle), Proc.bootId()));
            launcher.clean(id, handle);
        }
        assertThat(file).hasContent("ada\nben");
        assertThat(launcher.copies().all())
                .noneMatch(copy -> copy.user().value().contains("folders"));
    }

    @Test
    void a_capped_session_of_a_system_account_has_its_own_shared_memory() throws Exception {
        SessionId id = LauncherContract.newId();
        run(id, ADA, ResourceLimits.NONE.underCap(1L << 30, 0), "stat", "--format=%d", "/dev/shm");
        Await.until("the device is logged", () -> log(id).endsWith("\n"));
        assertThat(Long.valueOf(log(id).strip())).isNotEqualTo(Files.getAttribute(Path.of("/dev/shm"), "unix:dev"));
    }

    private Handle run(SessionId id, UserId user, String... command) throws Exception {
        return run(id, user, ResourceLimits.NONE, command);
    }

    private Handle run(SessionId id, UserId user, ResourceLimits limits, String... command) throws Exception {
        return launcher.launch(new LaunchSpec(
                id,
                user,
                List.of(command),
                Map.of(),
                "",
                new Endpoint.Unix(directories.socketDirectory(id) + "/s"),
                Map.of(),
                limits));
    }

    private String log(SessionId id) throws Exception {
        return Files.readString(launcher.log(id));
    }

    @Test
    void ssh_and_git_work_with_and_without_a_system_account() throws Exception {
        try (SshServer server = SshServer.start(temporary, ACCOUNT, homes.resolve(ACCOUNT));
                AccountFiles _ = AccountFiles.lock()) {
            for (UserId user : List.of(ADA, BEN)) {
                SessionId id = LauncherContract.newId();
                Handle handle = run(id, user, "/bin/sh", "-c", """
                        cd; whoami; echo "$USER $HOME"; getent passwd "$(id -u)" | cut -d: -f6
                        ssh %1$s -T %2$s echo by ssh
                        GIT_SSH_COMMAND="ssh %1$s" git clone -q ssh://%2$s:%3$d%4$s copy && cat copy/file
                        stat -c %%U copy; echo done""".formatted(
                                server.options(), server.target(), server.port(), server.repository()));
                Await.until("its words", () -> log(id).contains("done\n"));
                String name = user.equals(ADA) ? ACCOUNT : "ben";
                Path home = homes.resolve(name);
                assertThat(log(id).lines().filter(line -> !line.startsWith("Warning: Permanently added")))
                        .containsExactly(name, name + " " + home, home.toString(), "by ssh", "in git", name, "done");
                launcher.clean(id, handle);
            }
        }
        assertThat((int) Files.getAttribute(homes, "unix:mode") & 07777).isEqualTo(0755);
        assertThat(Files.getAttribute(homes.resolve(ACCOUNT + "/copy"), "unix:uid"))
                .isEqualTo(SystemAccounts.named(ACCOUNT).orElseThrow().uid());
    }

    /// The session has the same groups, umask and shell as a terminal login, and only Carrel can connect to its
    /// socket.
    @Test
    void a_session_has_the_accounts_login_environment_and_is_adopted_after_a_settings_change() throws Exception {
        command("usermod", "--append", "--groups", "games", "--shell", "/bin/bash", ACCOUNT);
        Files.writeString(homes.resolve(ACCOUNT + "/.bash_profile"), "echo noise; export FROM_PROFILE=yes\n");
        SessionId id = LauncherContract.newId();
        Handle handle = run(id, ADA, "perl", "-e", """
                use Socket; $|=1; print `id -Gn`, "$ENV{FROM_PROFILE} $ENV{SHELL} ", sprintf("%03o", umask), "\\n";
                socket(S,AF_UNIX,SOCK_STREAM,0); bind(S,sockaddr_un($ARGV[0])) or die $!; listen(S,9); print "listening\\n";
                while(accept(C,S)){ sysread(C,$b,4096); print C "HTTP/1.0 200 OK\\r\\n\\r\\nada's page"; close C; }""", directories.socketDirectory(id) + "/s");
        Await.until("its words", () -> log(id).contains("listening"));
        assertThat(log(id)).contains("games", "yes /bin/bash 022").doesNotContain("noise");
        String ask = "curl -sS --max-time 5 --unix-socket " + directories.socketDirectory(id) + "/s http://x/";
        Await.until("an answer", () -> StarterLauncherTest.runAs(GATEWAY, ask).contains("ada's page"));
        assertThat(StarterLauncherTest.runAs(GATEWAY + 1, ask)).doesNotContain("ada's page");

        launcher.close();
        launcher = open(directories.withAccounts(SystemAccountMapping.NONE));
        assertThat(launcher.scan()).extracting("handle").containsExactly(handle);
        launcher.signal(handle, Signal.TERM);
        Await.until("its end", () -> !(launcher.status(handle) instanceof WorkloadStatus.Alive));
        launcher.clean(id, handle);
    }

    @Test
    void a_login_script_that_replaces_the_shell_leads_to_a_safe_start() throws Exception {
        command("usermod", "--shell", "/bin/bash", ACCOUNT);
        Path profile = Files.writeString(homes.resolve(ACCOUNT + "/.bash_profile"), "exec sh\n");
        try {
            SessionId id = LauncherContract.newId();
            Handle handle = run(id, ADA, "sh", "-c", "echo safe=$CARREL_SAFE_START");
            Await.until("its end", () -> !(launcher.status(handle) instanceof WorkloadStatus.Alive));
            assertThat(log(id)).contains("skipped the user's login script", "safe=1");
            launcher.clean(id, handle);
        } finally {
            Files.delete(profile);
        }
    }

    /// An attacker who controls the unprivileged Carrel process could specify any PID.
    @Test
    void cannot_signal_a_users_processes_outside_the_session() throws Exception {
        SessionId id = LauncherContract.newId();
        Handle handle = run(id, ADA, "sleep", "60");
        Process beside = new ProcessBuilder("setpriv", "--reuid=" + ACCOUNT, "--clear-groups", "sleep", "60").start();
        Await.until("it is theirs", () -> Proc.uid(beside.pid()).orElse(0) != 0);
        try {
            SessionLeader session = SessionLeader.of(handle);
            long start = Proc.stat(beside.pid()).orElseThrow().start();
            SessionLeader forged = new SessionLeader(id, beside.pid(), start, session.boot(), session.uid());
            assertThat(catchThrowable(() -> launcher.signal(forged.handle(), Signal.KILL)))
                    .hasMessageContaining("does not belong to this session");
            assertThat(beside.isAlive()).isTrue();
        } finally {
            beside.destroyForcibly();
        }
        launcher.clean(id, handle);
    }

    private static void command(String... arguments) throws Exception {
        assertThat(new ProcessBuilder(AccountFiles.withLock(arguments))
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
    }
}
