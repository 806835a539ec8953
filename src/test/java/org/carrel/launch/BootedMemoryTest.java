package org.carrel.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.process.Directories;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.support.BootedLinux;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;

/// Runs `MemoryControlChecks` on cgroup v2, inside a booted Linux.
@Needs(Needs.Thing.BOOT)
@LongScenario("booted-swap")
class BootedMemoryTest {
    private static final String PASSED = "all checks passed";

    @Test
    void sleep_the_cap_and_guarantees_work_with_and_without_systemd() throws Exception {
        String classPath = Arrays.stream(System.getProperty("java.class.path").split(":"))
                .map(it -> Path.of(it).toAbsolutePath().toString())
                .collect(Collectors.joining(":"));
        String script = "exec %s/bin/java -XX:TieredStopAtLevel=1 -cp %s %s"
                .formatted(
                        System.getProperty("java.home"), classPath, getClass().getName());
        try (BootedLinux machine = BootedLinux.boot("", root -> Files.writeString(root.resolve("checks"), script))) {
            machine.run("mount /dev/ubda /var/tmp");
            assertThat(machine.run("sh /checks")).as("in systemd's scopes").endsWith(PASSED);
            assertThat(machine.run("unshare --mount sh -c 'mount -t tmpfs none /run/systemd && sh /checks'"))
                    .as("in Carrel's own cgroups")
                    .endsWith(PASSED);
        }
    }

    /// Runs in the guest.
    static void main() throws Throwable {
        run(MemoryControlChecks::capSparesTheGuarantee);
        run(MemoryControlChecks::sleepKeepsTheDataAndTheLimit);
        run(MemoryControlChecks::capSwapsBeforeItKills);
        System.out.println(PASSED);
    }

    private static void run(ThrowingConsumer<MemoryControlChecks> check) throws Throwable {
        LauncherContract<ProcessLauncher> test = new LauncherContract<>() {
            @Override
            protected ProcessLauncher open() throws Exception {
                return ProcessLauncher.ofOneUid(
                        Directories.below(temporary.resolve("state"), temporary.resolve("run")));
            }

            @Override
            protected Path sockets(SessionId id) {
                return launcher.sockets(id);
            }
        };
        test.temporary = Files.createTempDirectory(Path.of("/var/tmp"), "checks");
        test.openIt();
        check.accept(new MemoryControlChecks(test));
        test.leaveNothing();
    }
}
