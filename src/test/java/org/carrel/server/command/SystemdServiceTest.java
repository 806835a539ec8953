package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.Needs.Thing.NAMESPACES;
import static org.carrel.support.Needs.Thing.ROOT;
import static org.carrel.support.Needs.Thing.SYSTEMD;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the service unit under a real systemd, which runs as PID 1 in separate namespaces and sees only the test's
/// units. A short shell script with one session replaces Carrel.
@Needs({ROOT, NAMESPACES, SYSTEMD})
@Tag("slow")
class SystemdServiceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final String PROGRAM = """
            #!/bin/sh
            here=$(dirname "$0")
            case $1 in
            up)
                [ -f "$here/session" ] || { setsid sleep 1000 & echo $! >"$here/session"; }
                echo $$ >"$here/current"
                trap 'exit 143' TERM
                trap 'exit 0' USR1
                while :; do sleep 0.1; done ;;
            upgrade)
                old=$(cat "$here/current")
                setsid "$0" up --take-over >/dev/null 2>&1 </dev/null &
                while [ "$(cat "$here/current")" = "$old" ]; do sleep 0.1; done
                echo "carrel: ready; taking over the connections"
                echo "carrel: $! took over from $old; $old finishes 0 requests"
                kill -USR1 "$old" ;;
            esac
            """;

    /// Mounts the cgroup v2 hierarchy privately. The test uses its own cgroup, so that it does not affect the host.
    private static final String MOUNT_CGROUPS = "mount --make-rprivate / && mount -t tmpfs tmpfs /sys/fs/cgroup"
            + " && mount -t cgroup2 none /sys/fs/cgroup && ";

    private static final String ENTER_NAMESPACES = MOUNT_CGROUPS + """
            mkdir "/sys/fs/cgroup/$1" && echo $$ >"/sys/fs/cgroup/$1/cgroup.procs" && shift && exec unshare --cgroup \
                --pid --mount --uts --net --ipc --fork --kill-child=KILL "$@"
            """;

    /// A script that starts systemd. Its first argument is the test's directory.
    private static final String START_SYSTEMD = MOUNT_CGROUPS + """
            mount -t tmpfs tmpfs /run && mkdir /run/systemd && mount -t proc proc /proc && hostname machine || exit
            export container=test SYSTEMD_PROC_CMDLINE=systemd.unified_cgroup_hierarchy=1
            export SYSTEMD_UNIT_PATH="$1/units" SYSTEMD_GENERATOR_PATH="$1/none"
            exec /usr/lib/systemd/systemd --unit=test.target --show-status=0 --default-standard-output=null
            """;

    private static final String REMOVE_CGROUPS = MOUNT_CGROUPS + """
            cd "/sys/fs/cgroup/$1" && while [ -n "$(find . -name cgroup.procs -exec cat {} +)" ]; do sleep 0.1; done
            cd .. && find "$1" -depth -type d -exec rmdir {} +
            """;

    /// A script in which a session falsely claims to be the service's main process.
    private static final String SPOOF_MAIN_PID = """
            echo $$ >/sys/fs/cgroup/system.slice/carrel.service/cgroup.procs || exit 9
            NOTIFY_SOCKET=/run/systemd/notify systemd-notify MAINPID=$$
            """;

    private Path directory = Path.of("/");
    private Optional<Process> machine = Optional.empty();

    @BeforeEach
    void startSystemd() throws Exception {
        directory = Files.createTempDirectory(Path.of("/tmp"), "c");
        Path program = directory.resolve("carrel");
        Files.writeString(program, PROGRAM);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path units = Files.createDirectory(directory.resolve("units"));
        for (String target : List.of("sysinit", "basic", "shutdown", "network-online", "remote-fs", "nss-user-lookup"))
            Files.writeString(units.resolve(target + ".target"), "[Unit]\nDefaultDependencies=no\n");
        Files.writeString(units.resolve("system.slice"), "[Unit]\nDefaultDependencies=no\n");
        Files.writeString(units.resolve("test.target"), "[Unit]\nWants=carrel.service\n");
        Files.writeString(
                units.resolve("carrel.service"),
                new ServiceUnit(program, Optional.empty(), Optional.empty()).systemd());
        List<String> command =
                new ArrayList<>(List.of("unshare", "--mount", "sh", "-c", ENTER_NAMESPACES, "sh", group()));
        command.addAll(List.of("sh", "-c", START_SYSTEMD, "sh", directory.toString()));
        machine = Optional.of(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("console").toFile())
                .start());
        Await.until("the service runs", TIMEOUT, () -> mainPid() > 0 && isSessionAlive());
    }

    @AfterEach
    void stopSystemd() throws Exception {
        if (machine.isEmpty()) return;
        machine.get().destroyForcibly().waitFor();
        Process after = new ProcessBuilder("unshare", "--mount", "sh", "-c", REMOVE_CGROUPS, "sh", group())
                .inheritIO()
                .start();
        assertThat(after.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("its processes are gone")
                .isTrue();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(each);
        }
    }

    @Test
    void a_session_outlives_crash_upgrade_and_stop_of_its_service() throws Exception {
        long first = mainPid();
        runInside("kill", "-9", Long.toString(first));
        Await.until("it is started again", TIMEOUT, () -> mainPid() > 0 && mainPid() != first);
        assertThat(isSessionAlive()).as("after a crash").isTrue();

        long second = mainPid();
        runInside("systemctl", "reload", "carrel");
        assertThat(mainPid()).as("the one that took over is the service").isNotEqualTo(second);
        assertThat(Files.readString(directory.resolve("current")).strip()).isEqualTo(Long.toString(mainPid()));
        assertThat(unitProperty("NRestarts")).as("only the crash").isEqualTo("1");

        long third = mainPid();
        runInside("kill", "-9", Long.toString(third));
        Await.until("that one is watched, too", TIMEOUT, () -> mainPid() > 0 && mainPid() != third);

        long fourth = mainPid();
        assertThat(runInside("sh", "-c", SPOOF_MAIN_PID + "echo sent")).isEqualTo("sent");
        assertThat(mainPid()).as("a session says that it is the service").isEqualTo(fourth);

        runInside("systemctl", "stop", "carrel");
        assertThat(unitProperty("ActiveState")).isEqualTo("inactive");
        assertThat(isSessionAlive()).as("after a stop").isTrue();
    }

    /// Returns the service's main PID in the test's namespace, or 0 if the service is not running.
    private long mainPid() throws IOException, InterruptedException {
        String shown = unitProperty("MainPID");
        return shown.isEmpty() ? 0 : Long.parseLong(shown);
    }

    private String unitProperty(String property) throws IOException, InterruptedException {
        return runInside("systemctl", "show", "carrel", "--value", "-p", property);
    }

    private boolean isSessionAlive() throws IOException, InterruptedException {
        Path session = directory.resolve("session");
        return Files.exists(session)
                && runInside(
                                "ps",
                                "-o",
                                "args=",
                                "-p",
                                Files.readString(session).strip())
                        .startsWith("sleep 1000");
    }

    private String runInside(String... arguments) throws IOException, InterruptedException {
        Optional<ProcessHandle> init = machine.orElseThrow().children().findFirst();
        if (init.isEmpty()) return "";
        List<String> command = new ArrayList<>(
                List.of("nsenter", "-t", Long.toString(init.get().pid())));
        command.addAll(List.of("-m", "-u", "-i", "-n", "-p", "-C", "--"));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String all = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return all.strip();
    }

    private String group() {
        return "carrel-test-" + directory.getFileName();
    }
}
