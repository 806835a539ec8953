package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.support.MachineAccount;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests sign-in with a system account, whose password is checked after Carrel has dropped root privileges.
@Needs({Thing.ROOT, Thing.PERL, Thing.PYTHON})
class MachineUserTest {
    private static final String NAME = "carrel-t-cleo";

    /// All checks share one Carrel process, because starting one is slow.
    @Test
    void a_system_group_grants_access_and_a_pam_session_lasts_as_long_as_the_app_session(@TempDir Path directory)
            throws Exception {
        Path pamLog = directory.resolve("heard");
        Path pamHook = Files.writeString(directory.resolve("tell"), "echo $PAM_TYPE >>" + pamLog);
        Path service = Files.writeString(Path.of("/etc/pam.d", NAME), """
                auth required pam_unix.so
                account required pam_unix.so
                session required pam_exec.so /bin/sh %s
                """.formatted(pamHook));
        try (MachineAccount cleo = MachineAccount.open(NAME, RunningCarrel.PASSWORD, directory);
                RunningCarrel carrel =
                        RunningCarrel.upWithSettings((place, port) -> write(place, port, cleo.group()))) {
            var session = carrel.start(NAME, "lab", "default");
            assertThat(session.get("owner").asText()).isEqualTo(NAME);

            String id = session.get("id").asText();
            carrel.kill9();
            carrel.startAgain();
            carrel.awaitState(NAME, id, "ready");
            assertThat(pamLog).hasContent("open_session");
            carrel.send(NAME, "DELETE", "/api/v1/sessions/" + id, "");
            carrel.awaitState(NAME, id, "ended");
            RunningCarrel.await("the end for PAM", () -> text(pamLog).endsWith("close_session\n"));
        } finally {
            Files.delete(service);
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path directory, int port, String group) throws Exception {
        Files.writeString(directory.resolve("users"), "");
        Files.writeString(directory.resolve("carrel.yaml"), """
                listen: 127.0.0.1:%d
                state-directory: n
                run-directory: r
                sessions: {accounts: {"*": "*"}, pam-service: %s}
                apps:
                  lab: %ssign-in:
                  providers:
                    machine: {kind: pam, service: %s, groups: {stats: [%s]}}
                """.formatted(
                        port, NAME, StubApp.settings("groups: [stats], "), NAME, group));
    }
}
