package org.carrel.launch.root.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.root.LocalProcessControl;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.Await;
import org.carrel.support.MachineAccount;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the effects of PAM modules on sessions that run under a system account, using a dedicated PAM service.
@Needs({Needs.Thing.ROOT, Needs.Thing.PYTHON})
class PamSessionTest {
    private static final String ACCOUNT = "carrel-t-session";
    private static final Path SERVICE = Path.of("/etc/pam.d", ACCOUNT);
    private static final UserId ADA = new UserId("ada");

    @TempDir
    Path temporary;

    private MachineAccount account;
    private Directories directories;
    private ProcessLauncher launcher;

    @BeforeEach
    void open() throws Exception {
        SessionDirectory.chmod(temporary, 0711);
        Path homes = Files.createDirectory(temporary.resolve("homes"));
        SessionDirectory.chmod(homes, 0755);
        account = MachineAccount.open(ACCOUNT, "a password", homes);
        directories = Directories.below(temporary.resolve("state"), temporary.resolve("run"))
                .withHomes(homes)
                .withAccounts(new SystemAccountMapping(Map.of("ada", ACCOUNT)))
                .withPamService(Optional.of(ACCOUNT));
        launcher = launcher();
    }

    private ProcessLauncher launcher() throws Exception {
        FileOwner gateway = new FileOwner(69_999, 69_999);
        Uids uids = new Uids(temporary.resolve("state/uids"));
        return ProcessLauncher.of(
                directories, LocalProcessControl.ofRoot(directories, gateway, uids, Cgroups.ofThisMachine()));
    }

    @AfterEach
    void close() throws Exception {
        for (Launcher.Found left : launcher.scan()) launcher.clean(left.id(), left.handle());
        launcher.close();
        account.close();
        Files.deleteIfExists(SERVICE);
    }

    private Path pamLog() {
        return temporary.resolve("heard");
    }

    /// Writes the PAM service file.
    /// @param modules session modules in addition to the one that logs when a PAM session opens and closes
    private void service(String modules) throws Exception {
        Path pamHook =
                Files.writeString(temporary.resolve("tell"), "#!/bin/sh\necho $PAM_TYPE $PAM_USER >>" + pamLog());
        SessionDirectory.chmod(pamHook, 0755);
        Files.writeString(
                SERVICE, "account required pam_unix.so\nsession required pam_exec.so " + pamHook + "\n" + modules);
    }

    private Handle run(SessionId id, String script) throws Exception {
        return launcher.launch(new LaunchSpec(
                id,
                ADA,
                List.of("/bin/sh", "-c", script),
                Map.of("SECRET", "told to nobody"),
                "",
                new Endpoint.Unix(directories.socketDirectory(id) + "/s"),
                Map.of(),
                new ResourceLimits(1000, 0, 256 << 20)));
    }

    private String log(SessionId id) throws Exception {
        return Files.readString(launcher.log(id));
    }

    @Test
    void modules_give_variables_limits_groups_and_a_home() throws Exception {
        Path variables = Files.writeString(temporary.resolve("variables"), "COLOUR DEFAULT=blue\nSHELL OVERRIDE=x\n");
        Path limits = Files.writeString(temporary.resolve("limits"), ACCOUNT + " hard nofile 777\n");
        Path skeleton = Files.createDirectory(temporary.resolve("skeleton"));
        Files.writeString(skeleton.resolve("welcome"), "");
        service("""
                session required pam_env.so readenv=0 conffile=%s
                session required pam_limits.so conf=%s
                session required pam_umask.so umask=027
                session required pam_mkhomedir.so skel=%s
                """.formatted(variables, limits, skeleton));
        run("rm", "-r", directories.homes().resolve(ACCOUNT).toString());
        SessionId id = LauncherContract.newId();
        Handle handle = run(id, "cd; ls; echo $COLOUR $(ulimit -H -n) $(umask) $(whoami); id -Gn; echo done; sleep 60");
        Await.until("its words", () -> log(id).contains("done\n"));
        assertThat(log(id))
                .startsWith("welcome\nblue 777 0027 " + ACCOUNT + "\n")
                .contains(account.group());
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Alive());
        assertThat(run("ps", "-eo", "args")).contains("carrel-session").doesNotContain("told to nobody");
    }

    private static String run(String... command) throws Exception {
        Process run = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(run.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        assertThat(run.waitFor()).as(output).isZero();
        return output;
    }

    /// Otherwise `yes | head -n 1` would not be killed by SIGPIPE and would print an error.
    @Test
    void sigpipe_terminates_a_process_as_it_does_in_a_login_shell() throws Exception {
        service("");
        SessionId id = LauncherContract.newId();
        run(id, "sh -c 'kill -PIPE $$; echo deaf'; echo done; sleep 60");
        Await.until("its words", () -> log(id).contains("done\n"));
        assertThat(log(id)).doesNotContain("deaf");
    }

    /// The module pam_systemd moves sessions in this way.
    @Test
    void limits_apply_even_if_a_module_moves_the_session_to_another_cgroup() throws Exception {
        Path away = temporary.resolve("away");
        Files.writeString(away, """
                #!/bin/sh
                for group in $(find /sys/fs/cgroup -maxdepth 2 -name cgroup.procs); do echo $PPID >$group; done 2>/dev/null
                cat /proc/$PPID/cgroup >%s.seen
                """.formatted(away));
        SessionDirectory.chmod(away, 0755);
        service("session required pam_exec.so " + away + "\n");
        SessionId id = LauncherContract.newId();
        run(id, "cat /proc/self/cgroup; echo done; sleep 60");
        Await.until("its words", () -> log(id).contains("done\n"));
        assertThat(away.resolveSibling("away.seen")).content().doesNotContain(id.value());
        assertThat(log(id)).contains("/" + id);
    }

    /// This must be true even after the launcher that started the session has closed.
    @Test
    void the_pam_session_stays_open_as_long_as_the_session_runs() throws Exception {
        service("");
        SessionId id = LauncherContract.newId();
        Handle handle = run(id, "sleep 60");
        launcher.close();
        launcher = launcher();
        assertThat(launcher.scan()).extracting("handle").containsExactly(handle);
        assertThat(pamLog()).hasContent("open_session " + ACCOUNT);
        launcher.clean(id, handle);
        Await.until("its end", () -> Files.readString(pamLog()).endsWith("close_session " + ACCOUNT + "\n"));
    }

    @Test
    void an_account_check_opens_and_closes_a_pam_session() throws Exception {
        service("");
        assertThat(ProcessLauncher.describeAccount(directories, ADA)).matches(ACCOUNT + " \\(uid \\d+\\)");
        Await.until("its end", () -> Files.readString(pamLog()).endsWith("close_session " + ACCOUNT + "\n"));
    }

    @ParameterizedTest
    @CsvSource({"--expiredate=2001-01-01,Your account has expired", "--shell=/usr/sbin/nologin,no login shell"})
    void a_locked_account_cannot_submit_slurm_jobs_but_its_jobs_can_be_canceled(String lock, String reason)
            throws Exception {
        service("");
        var accounts = new SlurmAccounts(directories.withSlurm(true), new FileOwner(69_999, 69_999));
        String job = "carrel-aaaaaaaaaaaaaaaa-0123456789ab";
        var submit = new SlurmCommand.Submit(job, new SlurmCommand.Allocation("", "", "", 1, 1, 1, "", 0), "true");
        assertThat(accounts.authorize(ADA, submit).name()).isEqualTo(ACCOUNT);
        account.change("usermod", lock);
        assertThatThrownBy(() -> accounts.authorize(ADA, submit))
                .isInstanceOf(LaunchException.class)
                .hasMessageContaining(reason);
        assertThat(accounts.authorize(ADA, new SlurmCommand.Cancel(job)).name()).isEqualTo(ACCOUNT);
    }

    @Test
    void a_pam_failure_reports_its_reason() throws Exception {
        service("session required pam_deny.so\n");
        assertThat(ProcessLauncher.describeAccount(directories, ADA))
                .contains(
                        "but sessions cannot start: PAM refuses to open a session for " + ACCOUNT + ": ",
                        SERVICE.toString());
        assertThatThrownBy(() -> run(LauncherContract.newId(), "sleep 60"))
                .isInstanceOf(LaunchException.class)
                .hasMessageStartingWith("PAM refuses to open a session for " + ACCOUNT + ": ");
        account.change("usermod", "--expiredate", "2001-01-01");
        assertThatThrownBy(() -> run(LauncherContract.newId(), "sleep 60"))
                .hasMessageContaining("Your account has expired");
        account.change("usermod", "--expiredate", "");
        service("");
        run("rm", "-r", directories.homes().resolve(ACCOUNT).toString());
        assertThatThrownBy(() -> run(LauncherContract.newId(), "sleep 60")).hasMessageContaining("pam_mkhomedir");
        Files.delete(SERVICE);
        assertThatThrownBy(() -> run(LauncherContract.newId(), "sleep 60"))
                .hasMessageContaining(SERVICE + ", which does not exist");
    }

    @Test
    void a_user_whose_name_starts_with_a_digit_gets_the_account_of_that_name() throws Exception {
        try (MachineAccount _ = MachineAccount.open("2023-carrel-t", "a password", temporary.resolve("homes"))) {
            Directories byName = directories
                    .withAccounts(new SystemAccountMapping(Map.of("*", "*")))
                    .withPamService(Optional.empty());
            assertThat(SessionAccounts.describe(byName, new UserId("_2023-carrel-t")))
                    .startsWith("2023-carrel-t (uid");
        }
    }
}
