package org.carrel.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.config.DefaultPaths;
import org.carrel.config.MachineSize;
import org.carrel.config.Settings;
import org.carrel.server.host.StateDirectory;
import org.carrel.support.ChildJvm;
import org.carrel.tools.demo.DemoNode;
import org.carrel.tools.demo.DemoSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupChecksTest {
    private static final StartupChecks.OptionHints OPTION_HINTS =
            new StartupChecks.OptionHints("--state DIR", "--port PORT");

    @TempDir
    Path temporary;

    @Test
    void successful_checks_leave_no_files() throws Exception {
        Settings settings = settings(temporary, 0);
        StartupChecks.run(settings, OPTION_HINTS, List.of());
        try (var left = Files.list(StateDirectory.AGENT.in(settings))) {
            assertThat(left).isEmpty();
        }
    }

    @Test
    void reports_an_unwritable_state_directory_with_the_remedy() throws Exception {
        Path file = Files.createFile(temporary.resolve("file"));
        assertThatThrownBy(() -> StartupChecks.run(settings(file, 0), OPTION_HINTS, List.of()))
                .isInstanceOf(StartException.class)
                .hasMessageContainingAll("could not write to " + file, "--state DIR");
    }

    @Test
    void detects_another_process_that_uses_the_same_state_directory() throws Exception {
        Settings settings = settings(temporary, 0);
        Path lock = Files.createDirectories(StateDirectory.AGENT.in(settings)).resolve("lock");
        Process other = ChildJvm.start(Holder.class, Map.of(), lock.toString());
        try {
            assertThat(other.inputReader().readLine()).isEqualTo("held");
            assertThatThrownBy(() -> StartupChecks.run(settings, OPTION_HINTS, List.of()))
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll(
                            "already running with the state directory " + settings.stateDirectory(),
                            "systemctl reload carrel",
                            "carrel upgrade",
                            "--state DIR");
        } finally {
            other.getOutputStream().close();
            other.waitFor();
        }
        StartupChecks.run(settings, OPTION_HINTS, List.of());
    }

    @Test
    void reports_a_port_in_use_with_a_diagnostic_command_and_the_remedy() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            int port = taken.getLocalPort();
            assertThatThrownBy(() -> StartupChecks.run(settings(temporary, port), OPTION_HINTS, List.of()))
                    .isInstanceOf(StartException.class)
                    .hasMessageContainingAll(":" + port, "ss -ltnp", "--port PORT");
        }
    }

    @Test
    void the_users_file_must_exist_and_be_a_regular_file() throws Exception {
        Path file = temporary.resolve("users");
        assertThatThrownBy(() -> StartupChecks.checkUsersFile(file))
                .hasMessageContainingAll("the users file " + file + " does not exist", "carrel user add");
        Files.createDirectory(file);
        assertThatThrownBy(() -> StartupChecks.checkUsersFile(file)).hasMessageContaining("is not a regular file");
        Files.delete(file);
        Files.createFile(file);
        StartupChecks.checkUsersFile(file);
    }

    private static Settings settings(Path state, int port) {
        DefaultPaths defaultPaths = new DefaultPaths(state, state, state.resolve("r"));
        return DemoSettings.of(
                        DemoNode.STANDALONE, port, Optional.of("secret"), defaultPaths, MachineSize.detect(), false)
                .settings();
    }

    /// Locks the file named by the first argument, as an agent does, until standard input is closed. A child
    /// process is needed because file locks apply only between processes.
    static final class Holder {
        public static void main(String[] arguments) throws IOException {
            try (FileChannel channel = FileChannel.open(
                            Path.of(arguments[0]), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    FileLock lock = channel.lock()) {
                System.out.println(lock.isValid() ? "held" : "not held");
                while (System.in.read() >= 0) continue;
            }
        }
    }
}
