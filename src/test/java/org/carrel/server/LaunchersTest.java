package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;
import org.carrel.config.Configuration;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.Settings;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Needs(Needs.Thing.ROOT)
class LaunchersTest {
    @TempDir
    private Path temp;

    /// As when the word `up` came out of a file of words, so that nothing was begun before they were read.
    @Test
    void as_root_nothing_is_launched_with_roots_own_uid_whatever_was_begun_ahead() throws Exception {
        Settings settings = settings();
        try (Launchers launchers = Launchers.begin(Optional.empty(), settings, temp.resolve("uids"))) {
            assertThatThrownBy(launchers::launcher).hasMessageContaining("root privileges have not been dropped");
        }
    }

    @Test
    void what_docker_login_wrote_for_root_alone_can_be_read_after_root_was_given_up() throws Exception {
        Path login = Files.writeString(temp.resolve("docker.json"), "{}");
        Files.setAttribute(login, "unix:mode", 0600);
        Settings settings = settings();
        try (Launchers launchers = Launchers.begin(Optional.empty(), settings, temp.resolve("uids"))) {
            launchers.giveAway(settings);
        }
        Object carrels = Files.getAttribute(Launchers.agentDirectory(settings), "unix:gid");
        assertThat(Files.getAttribute(login, "unix:gid")).isEqualTo(carrels);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(login)))
                .isEqualTo("rw-r-----");
    }

    @Test
    void names_of_accounts_may_be_written_in_any_encoding() throws Exception {
        Path passwd = Files.write(
                temp.resolve("passwd"),
                "jm:x:1000:1000:J\u00fcrgen M:/home/jm:/bin/sh\ncarrel:x:990:991::/:/bin/false\n"
                        .getBytes(StandardCharsets.ISO_8859_1));
        assertThat(Launchers.account(passwd)).isEqualTo(new Launchers.Account(990, 991));
    }

    private Settings settings() throws Exception {
        Path file = Files.writeString(temp.resolve("carrel.yaml"), """
                state-directory: state
                run-directory: r
                node: {docker: {login: docker.json}}
                """);
        return switch (Configuration.here(Optional.of(file), Map.of(), new KindRegistry(false).traits())
                .load()) {
            case Loaded.Usable(var settings, var _) -> settings;
            case Loaded.Unusable(var report) -> throw new AssertionError(report.pretty());
        };
    }
}
