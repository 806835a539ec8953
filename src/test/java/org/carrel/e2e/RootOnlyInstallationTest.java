package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.carrel.support.Needs;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests an installation in a directory that only root can read, such as /root. After Carrel drops its root privileges,
/// lazily loaded code must come from files that are already open. This applies especially to the cluster membership
/// engine.
@Tag("real")
@Needs(Needs.Thing.ROOT)
class RootOnlyInstallationTest {
    private static final long TIMEOUT_SECONDS = 60;

    @TempDir
    Path temporary;

    @Test
    void a_node_starts_from_a_directory_that_only_root_can_read() throws Exception {
        Path closed = Files.createDirectory(temporary.resolve("closed"));
        List<String> classPath = new ArrayList<>();
        for (String jar : ProgramJar.classPath().split(File.pathSeparator))
            classPath.add(Files.copy(Path.of(jar), closed.resolve(Path.of(jar).getFileName()))
                    .toString());
        Files.setAttribute(closed, "unix:mode", 0700);
        Files.setAttribute(temporary, "unix:mode", 0711);

        Path key = temporary.resolve("key");
        run(classPath, "init", "--key", key.toString(), "--name", "closed").waitFor();
        Path users = Files.writeString(temporary.resolve("users"), "");
        Files.createDirectory(temporary.resolve("apps"));
        Path settings = Files.writeString(
                temporary.resolve("carrel.yaml"), """
                listen: 127.0.0.1:0
                sign-in: {file: %s}
                state-directory: %s/state
                run-directory: %s/run
                apps-directory: %s/apps
                node: {name: closed}
                cluster: {key: %s, address: 127.0.99.99, mdns: off}
                """.formatted(users, temporary, temporary, temporary, key));
        Process carrel = run(classPath, "up", "--config", settings.toString());
        List<String> output = new ArrayList<>();
        Thread watch = Thread.ofVirtual().start(() -> {
            if (!awaitExit(carrel)) carrel.destroyForcibly();
        });
        try {
            // If the line never appears, the loop ends when the process exits.
            for (String line : (Iterable<String>) carrel.inputReader().lines()::iterator) {
                output.add(line);
                if (line.contains(" cluster membership started ")) break;
            }
        } finally {
            carrel.destroy();
            watch.join();
        }
        assertThat(output).as("%s", output).anyMatch(line -> line.contains("dropped root privileges"));
        assertThat(output).as("%s", output).anyMatch(line -> line.contains(" cluster membership started "));
    }

    private static boolean awaitExit(Process process) {
        try {
            return process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            return false;
        }
    }

    private static Process run(List<String> classPath, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                String.join(File.pathSeparator, classPath),
                "org.carrel.main.Main"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }
}
