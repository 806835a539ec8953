package org.carrel.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.support.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Defines the tests that every local launcher must pass, using real programs and signals.
public abstract class LauncherContract<L extends LocalLauncher> {
    protected static final UserId ADA = new UserId("ada");
    protected static final UserId BEN = new UserId("ben");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    protected Path temporary;

    protected L launcher;
    protected final Map<SessionId, Handle> launched = new HashMap<>();

    /// Opens a launcher on directories below `temporary`. A test may open several launchers there, one after
    /// another.
    protected abstract L open() throws Exception;

    /// Returns the directory for the session's socket.
    protected abstract Path sockets(SessionId id);

    /// Lets a subclass add launcher-specific parts to the specification, such as a container image.
    protected LaunchSpec completed(LaunchSpec spec) {
        return spec;
    }

    @BeforeEach
    void openIt() throws Exception {
        // Other system users must be able to traverse the directory.
        Files.setAttribute(temporary, "unix:mode", 0711);
        launcher = open();
    }

    @AfterEach
    void leaveNothing() throws Exception {
        for (var entry : launched.entrySet()) launcher.clean(entry.getKey(), entry.getValue());
        launcher.close();
        closeMore();
    }

    protected void closeMore() throws Exception {}

    public static SessionId newId() {
        byte[] random = new byte[10];
        new SecureRandom().nextBytes(random);
        return SessionId.of(random);
    }

    protected LaunchSpec spec(Owner user, String... argv) {
        SessionId id = newId();
        return spec(id, user, List.of(argv), "", new Endpoint.Unix(sockets(id) + "/s"));
    }

    protected LaunchSpec spec(SessionId id, Owner user, List<String> argv, String directory, Endpoint endpoint) {
        return completed(new LaunchSpec(
                id,
                user,
                argv,
                Map.of("GREETING", "good day"),
                directory,
                endpoint,
                Map.of("note", "for its user only"),
                ResourceLimits.NONE));
    }

    protected LaunchSpec shell(String script) {
        return spec(ADA, "/bin/sh", "-c", script);
    }

    protected Handle launch(LaunchSpec spec) throws Exception {
        Handle handle = launcher.launch(spec);
        launched.put(spec.id(), handle);
        return handle;
    }

    protected String log(LaunchSpec spec) throws Exception {
        return Files.readString(launcher.log(spec.id()));
    }

    protected void awaitLog(LaunchSpec spec, String text) throws Exception {
        Await.until("\"" + text + "\" in the log", TIMEOUT, () -> log(spec).contains(text));
    }

    protected WorkloadStatus awaitEnd(Handle handle) throws Exception {
        Await.until("its end", TIMEOUT, () -> !(launcher.status(handle) instanceof WorkloadStatus.Alive));
        return launcher.status(handle);
    }

    @Test
    void secrets_arrive_unchanged_and_do_not_replace_the_apps_variables() throws Exception {
        SecretValue secret = new SecretValue("pa$$word ${X} it's\nü");
        LaunchSpec spec = shell("printf '%s|%s' \"$DB\" \"$GREETING\"");

        launch(PrivateEnvironment.add(spec, Map.of("DB", secret, "GREETING", secret), launcher.directory(spec.id())));

        awaitLog(spec, secret.value() + "|good day");
    }

    @Test
    void its_exit_code_is_recorded() throws Exception {
        assertThat(awaitEnd(launch(shell("exit 3")))).isEqualTo(new WorkloadStatus.Exited(3));
        assertThat(awaitEnd(launch(shell("exit 0")))).isEqualTo(new WorkloadStatus.Exited(0));
    }

    @Test
    void an_end_by_a_signal_is_recorded_as_128_and_the_signal() throws Exception {
        for (var expected :
                Map.of(Signal.INT, 130, Signal.TERM, 143, Signal.KILL, 137).entrySet()) {
            // Wait for output rather than for the process, because a signal can be lost between the shell's fork and
            // exec.
            LaunchSpec spec = shell("echo here; exec sleep 60");
            Handle handle = launch(spec);
            awaitLog(spec, "here");
            launcher.signal(handle, expected.getKey());
            assertThat(awaitEnd(handle))
                    .as("%s", expected.getKey())
                    .isEqualTo(new WorkloadStatus.Exited(expected.getValue()));
        }
    }

    @Test
    void a_handle_finds_its_workload_after_the_launcher_was_closed_and_opened_again() throws Exception {
        LaunchSpec spec = shell("echo here; exec sleep 60");
        Handle handle = launch(spec);
        awaitLog(spec, "here");
        launcher.close();
        launcher = open();
        assertThat(launcher.status(handle)).isEqualTo(new WorkloadStatus.Alive());
        launcher.signal(handle, Signal.TERM);
        assertThat(awaitEnd(handle)).isEqualTo(new WorkloadStatus.Exited(143));
    }

    @Test
    void a_scan_finds_only_running_sessions() throws Exception {
        LaunchSpec runs = shell("sleep 60");
        Handle handle = launch(runs);
        LaunchSpec ended = shell("exit 0");
        awaitEnd(launch(ended));
        assertThat(launcher.scan()).containsExactly(new Launcher.Found(runs.id(), handle));
    }

    @Test
    void session_files_are_readable_only_by_the_sessions_user() throws Exception {
        LaunchSpec spec = shell("cat $TMPDIR/../note; stat -c %a $TMPDIR/../note; exit 0");
        awaitEnd(launch(spec));
        assertThat(log(spec)).isEqualTo("for its user only" + "400\n");
    }

    @Test
    void only_the_supplied_session_files_can_be_replaced_while_the_session_runs() throws Exception {
        LaunchSpec spec = shell("echo here; until grep new $TMPDIR/../note; do sleep 0.1; done;"
                + " stat -c %a-%u $TMPDIR/../note; id -u; exit 0");
        Handle handle = launch(spec);
        awaitLog(spec, "here");
        launcher.replaceFile(spec.id(), "note", "new text\n");
        assertThatThrownBy(() -> launcher.replaceFile(spec.id(), "other", "text"))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> launcher.replaceFile(spec.id(), "log", "text"))
                .hasMessageContaining("reserved for Carrel");
        awaitEnd(handle);
        String[] lines = log(spec).split("\n");
        assertThat(lines).containsExactly("here", "new text", "400-" + lines[3], lines[3]);
    }

    @Test
    void the_log_can_be_truncated_while_it_is_written() throws Exception {
        LaunchSpec spec = shell("i=0; while [ $i -lt 200 ]; do echo line $i; i=$((i+1)); sleep 0.01; done");
        Handle handle = launch(spec);
        awaitLog(spec, "line 10");
        Files.write(launcher.log(spec.id()), new byte[0]);
        awaitEnd(handle);
        // The log is opened for appending, so truncating it leaves no hole of zero bytes.
        assertThat(log(spec)).doesNotContain("\0").doesNotContain("line 1\n").endsWith("line 199\n");
    }

    @Test
    void reports_a_missing_working_directory() {
        LaunchSpec spec = shell("exit 0");
        LaunchSpec lost = spec(spec.id(), ADA, spec.program().argv(), "/nowhere/at/all", spec.endpoint());
        assertThatThrownBy(() -> launch(lost))
                .isInstanceOf(LaunchException.class)
                .hasMessageContaining("/nowhere/at/all");
        assertThat(launcher.directory(spec.id())).doesNotExist();
        assertThat(sockets(spec.id())).doesNotExist();
    }

    @Test
    void a_session_is_started_once_only() throws Exception {
        LaunchSpec spec = shell("sleep 60");
        launch(spec);
        assertThatThrownBy(() -> launcher.launch(spec))
                .isInstanceOf(LaunchException.class)
                .hasMessageContaining("was already started");
    }

    @Test
    void rejects_a_socket_outside_the_sessions_socket_directory() {
        LaunchSpec spec = shell("exit 0");
        LaunchSpec strange = spec(spec.id(), ADA, spec.program().argv(), "", new Endpoint.Unix("/run/docker.sock"));
        assertThatThrownBy(() -> launch(strange)).isInstanceOf(LaunchException.class);
    }

    @Test
    void cleaning_keeps_the_log_and_forgetting_does_not() throws Exception {
        LaunchSpec spec = shell("echo word; mkdir -p $TMPDIR/a/b; chmod 0 $TMPDIR/a; exec sleep 60");
        Handle handle = launch(spec);
        awaitLog(spec, "word");
        launcher.clean(spec.id(), handle);
        assertThat(log(spec)).startsWith("word\n");
        assertThat(launcher.directory(spec.id()).resolve("note")).doesNotExist();
        assertThat(launcher.directory(spec.id()).resolve("tmp")).isEmptyDirectory();
        assertThat(sockets(spec.id())).doesNotExist();
        launcher.clean(spec.id(), handle);
        launcher.forget(spec.id());
        launcher.forget(spec.id());
        assertThat(launcher.directory(spec.id())).doesNotExist();
    }

    @Test
    void refuses_to_forget_a_running_session() throws Exception {
        LaunchSpec spec = shell("sleep 60");
        launch(spec);
        assertThatThrownBy(() -> launcher.forget(spec.id())).hasMessageContaining("is still running");
    }

    @Test
    void the_environment_has_the_standard_variables_and_inherits_none_from_carrel() throws Exception {
        LaunchSpec spec = shell("env; exit 0");
        awaitEnd(launch(spec));
        assertThat(log(spec).lines().map(line -> line.split("=")[0]))
                .contains("GREETING", "HOME", "USER", "LOGNAME", "PATH", "TMPDIR")
                .doesNotContain("JAVA_HOME", "MAVEN_CMD_LINE_ARGS");
    }

    @Test
    void the_home_directory_outlives_the_session() throws Exception {
        awaitEnd(launch(shell("echo dear > ~/kept; exit 0")));
        LaunchSpec again = shell("cat ~/kept; exit 0");
        awaitEnd(launch(again));
        assertThat(log(again)).isEqualTo("dear\n");
    }

    @Test
    void reports_cpu_memory_and_process_usage() throws Exception {
        Handle burner = launch(shell("while :; do :; done"));
        Await.until(
                "half a second of CPU", TIMEOUT, () -> launcher.usage(burner).cpuNanos() > 500_000_000L);
        assertThat(launcher.usage(burner).pssBytes()).isGreaterThan(50_000);
        assertThat(launcher.usage(burner).processes()).isPositive();
    }
}
