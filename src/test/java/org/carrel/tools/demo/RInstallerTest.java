package org.carrel.tools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.server.host.SystemPackages;
import org.carrel.support.ChildJvm;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the real installation code with a fake `apt-get` on the path. The header of the fake script lists the behavior
/// that it reproduces.
@Needs(Thing.ROOT)
class RInstallerTest {
    @TempDir
    Path bin;

    @BeforeEach
    void installFakeAptGet() throws Exception {
        Files.copy(Path.of("src/test/sh/apt-get-stand-in.sh"), bin.resolve("apt-get"));
        Files.setAttribute(bin.resolve("apt-get"), "unix:mode", 0755);
        for (String tool : List.of("sh", "dirname", "sed", "chmod"))
            Files.createSymbolicLink(bin.resolve(tool), Path.of("/bin", tool).toRealPath());
    }

    @Test
    void installs_r_without_prompting_even_if_the_first_update_fails() throws Exception {
        Files.writeString(bin.resolve("failing-updates"), "once\n");
        assertThat(ensure()).endsWith("Installed[]");
        assertThat(Files.readAllLines(bin.resolve("calls")))
                .containsExactly(
                        "-q -y -o DPkg::Lock::Timeout=300 update",
                        "-q -y -o DPkg::Lock::Timeout=300 update",
                        "-q -y -o DPkg::Lock::Timeout=300 install --no-install-recommends r-base-core r-cran-shiny"
                                + " r-cran-plumber");
    }

    @Test
    void shows_the_apt_error_and_continues_if_no_package_lists_are_available() throws Exception {
        Files.writeString(bin.resolve("failing-updates"), "once\ntwice\nthrice\n");
        assertThat(ensure())
                .contains("E: Unable to locate package r-base-core")
                .contains("apt-get install failed with exit status 100", RInstaller.MANUAL_INSTALL_COMMAND);
    }

    /// Runs the installer in a child JVM and returns its output. The last line is the outcome.
    private String ensure() throws Exception {
        Process child = ChildJvm.start(Ensure.class, Map.of("PATH", bin.toString()));
        List<String> output = child.inputReader().readAllLines();
        assertThat(child.waitFor()).as("%s", output).isZero();
        return String.join("\n", output);
    }

    static final class Ensure {
        public static void main(String[] arguments) throws InterruptedException {
            System.out.println(new RInstaller(SystemPackages.machine(System.out::println), System.out::println)
                    .ensureInstalled(true));
        }
    }
}
