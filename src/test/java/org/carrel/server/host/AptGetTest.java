package org.carrel.server.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.support.ChildJvm;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the real installation code with a fake `apt-get` on the path. The header of the fake script lists the behavior
/// that it reproduces.
@Needs(Thing.ROOT)
class AptGetTest {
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
    void installs_without_prompting_and_updates_the_lists_until_that_has_worked() throws Exception {
        Files.writeString(bin.resolve("failing-updates"), "once\n");
        assertThat(ensure()).endsWith("status 0");
        String options = "-q -y -o DPkg::Lock::Timeout=300 -o Acquire::http::Timeout=";
        String update = options + "10 -o Acquire::Retries=0 update";
        String install = options + "15 -o Acquire::Retries=1 " + String.join(" ", SystemPackages.SKIP_MANUAL_INDEX)
                + " install --no-install-recommends ";
        assertThat(Files.readAllLines(bin.resolve("calls")))
                .containsExactly(update, update, install + "r-base-core r-cran-shiny", install + "r-cran-plumber");
    }

    @Test
    void shows_the_apt_error_if_no_package_lists_are_available() throws Exception {
        Files.writeString(bin.resolve("failing-updates"), "once\ntwice\nthrice\n");
        assertThat(ensure()).contains("E: Unable to locate package r-base-core").endsWith("status 100");
    }

    /// Runs the installer in a child JVM and returns its output. The last line is the exit status.
    private String ensure() throws Exception {
        Process child = ChildJvm.start(Ensure.class, Map.of("PATH", bin.toString()));
        List<String> output = child.inputReader().readAllLines();
        assertThat(child.waitFor()).as("%s", output).isZero();
        return String.join("\n", output);
    }

    static final class Ensure {
        public static void main(String[] arguments) throws Exception {
            var packages = new SystemPackages(SystemPackages.machine(System.out::println), System.out::println);
            int status = packages.install(SystemPackages.SHINY);
            System.out.println("status " + (status == 0 ? packages.install(List.of("r-cran-plumber")) : status));
        }
    }
}
