package org.carrel.server.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.carrel.support.ChildJvm;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivilegesTest {
    private static final int NOBODY = 65_534;

    @TempDir
    Path temporary;

    @Test
    void refuses_to_drop_privileges_to_root() {
        assertThatThrownBy(() -> Privileges.dropTo(0, NOBODY))
                .hasMessageContaining("refusing to drop privileges to uid 0");
        assertThatThrownBy(() -> Privileges.dropTo(NOBODY, 0)).hasMessageContaining("gid 0");
    }

    @Test
    @Needs(Thing.ROOT)
    void every_thread_drops_root_privileges_permanently() throws Exception {
        Path secret = Files.writeString(temporary.resolve("secret"), "of root");
        Files.setAttribute(secret, "unix:mode", 0600);
        Process child = ChildJvm.start(Dropper.class, Map.of(), secret.toString());
        List<String> output = child.inputReader().readAllLines();
        assertThat(child.waitFor()).as("%s", output).isZero();
        String four = (NOBODY + "\t").repeat(4).strip();
        assertThat(output.stream().filter(line -> line.startsWith("Uid:")))
                .hasSizeGreaterThan(10)
                .allMatch(line -> line.equals("Uid:\t" + four));
        assertThat(output.stream().filter(line -> line.startsWith("Gid:")))
                .allMatch(line -> line.equals("Gid:\t" + four));
        assertThat(output.stream().filter(line -> line.startsWith("Groups:")).map(String::strip))
                .containsOnly("Groups:");
        // The flag is set only for the calling thread, because the kernel cannot set it for other threads. See
        // `Privileges`.
        assertThat(output).contains("NoNewPrivs:\t1");
        assertThat(output).contains("the secret stayed one");
    }

    /// Starts ten additional threads, drops root privileges, and prints the status of each thread.
    static final class Dropper {
        public static void main(String[] arguments) throws Exception {
            CountDownLatch end = new CountDownLatch(1);
            for (int i = 0; i < 10; i++)
                Thread.ofPlatform().daemon().start(() -> {
                    try {
                        end.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                });
            Privileges.dropTo(NOBODY, NOBODY);
            try (var threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
                for (Path thread : threads)
                    Files.readAllLines(thread.resolve("status")).forEach(System.out::println);
            }
            try {
                System.out.println(Files.readString(Path.of(arguments[0])));
            } catch (IOException denied) {
                System.out.println("the secret stayed one");
            }
        }
    }
}
