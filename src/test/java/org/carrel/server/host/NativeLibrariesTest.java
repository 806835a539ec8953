package org.carrel.server.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.carrel.base.child.ChildProgram;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeLibrariesTest {
    @Test
    @Needs(Needs.Thing.NAMESPACES)
    void a_directory_that_is_mounted_with_noexec_is_skipped(@TempDir Path hardened, @TempDir Path plain)
            throws Exception {
        run("mount", "-t", "tmpfs", "-o", "noexec", "tmpfs", hardened.toString());
        try {
            assertThat(NativeLibraries.firstUsable(List.of(plain.resolve("missing"), hardened, plain)))
                    .contains(plain);
            assertThat(hardened).isEmptyDirectory();
        } finally {
            run("umount", "--lazy", hardened.toString());
        }
    }

    private static void run(String... command) throws Exception {
        ChildProgram.of(List.of(command)).run(Duration.ofSeconds(30)).requireSuccess(command[0] + " failed");
    }
}
