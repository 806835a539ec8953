package org.carrel.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.domain.app.Container;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.docker.DockerLauncher;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.RootLaunchers;
import org.carrel.launch.root.host.Directories;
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
    private static final String START_DOCKER = """
            export PATH=/usr/sbin:/usr/bin:/sbin:/bin
            dockerd --data-root /var/tmp/docker --storage-driver vfs --bridge none --iptables=false >/var/tmp/log 2>&1 &
            mkdir -p /var/tmp/image/bin && cp /bin/busybox /var/tmp/image/bin
            chroot /var/tmp/image /bin/busybox --install -s /bin
            while kill -0 $! && ! grep -q 'API listen' /var/tmp/log; do sleep 3; done
            tar -C /var/tmp/image -c . | docker import - tiny:1
            tail -n 5 /var/tmp/log""";

    private BootedLinux boot(String units) throws Exception {
        String classPath = Arrays.stream(System.getProperty("java.class.path").split(":"))
                .map(it -> Path.of(it).toAbsolutePath().toString())
                .collect(Collectors.joining(":"));
        String script = "exec %s/bin/java -XX:TieredStopAtLevel=1 -cp %s %s"
                .formatted(
                        System.getProperty("java.home"), classPath, getClass().getName());
        return BootedLinux.boot(units, root -> Files.writeString(root.resolve("checks"), script + " \"$@\""));
    }

    @Test
    @Needs(Needs.Thing.DOCKER)
    void sleep_the_cap_and_guarantees_work_for_containers_under_systemd() throws Exception {
        try (BootedLinux machine = boot("dbus.service")) {
            machine.run("mount /dev/ubda /var/tmp");
            String setup = machine.run(START_DOCKER);
            assertThat(machine.run("sh /checks docker")).as(setup).endsWith(PASSED);
        }
    }

    @Test
    void sleep_the_cap_and_guarantees_work_with_and_without_systemd() throws Exception {
        try (BootedLinux machine = boot("")) {
            machine.run("mount /dev/ubda /var/tmp");
            assertThat(machine.run("sh /checks")).as("in systemd's scopes").endsWith(PASSED);
            assertThat(machine.run("unshare --mount sh -c 'mount -t tmpfs none /run/systemd && sh /checks'"))
                    .as("in Carrel's own cgroups")
                    .endsWith(PASSED);
        }
    }

    /// Runs in the guest. Any argument selects containers.
    static void main(String[] arguments) throws Throwable {
        boolean usesDocker = arguments.length > 0;
        run(usesDocker, MemoryControlChecks::capSparesTheGuarantee);
        run(usesDocker, MemoryControlChecks::sleepKeepsTheDataAndTheLimit);
        run(usesDocker, MemoryControlChecks::capSwapsBeforeItKills);
        System.out.println(PASSED);
    }

    private static void run(boolean usesDocker, ThrowingConsumer<MemoryControlChecks> check) throws Throwable {
        Path root = Files.createTempDirectory(Path.of("/var/tmp"), "checks");
        Directories directories = Directories.below(root.resolve("state"), root.resolve("run"));
        LauncherContract<LocalLauncher> test = new LauncherContract<>() {
            @Override
            protected LocalLauncher open() throws Exception {
                return usesDocker
                        ? new DockerLauncher(RootLaunchers.open(directories), Optional.empty())
                        : ProcessLauncher.ofOneUid(directories);
            }

            @Override
            protected Path sockets(SessionId id) {
                return launcher.sockets(id);
            }

            @Override
            protected LaunchSpec completed(LaunchSpec spec) {
                return usesDocker ? inContainer(spec) : spec;
            }
        };
        test.temporary = root;
        test.openIt();
        check.accept(new MemoryControlChecks(test));
        test.leaveNothing();
    }

    private static LaunchSpec inContainer(LaunchSpec spec) {
        var container = new Container("tiny:1", Container.Pull.NEVER, 80, Optional.of("none"), List.of(), Map.of());
        return new LaunchSpec(
                spec.id(),
                spec.user(),
                new LaunchSpec.Program(spec.program().argv(), Map.of(), "", Map.of()),
                spec.endpoint(),
                spec.limits(),
                new LaunchSpec.Options(
                        spec.options().account(),
                        spec.options().port(),
                        Optional.of(container),
                        Map.of(),
                        List.of(),
                        Optional.empty()),
                new LaunchSpec.Storage(false, List.of()));
    }
}
