package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.Needs.Thing.BOOT;
import static org.carrel.support.Needs.Thing.PERL;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.auth.file.PasswordHash;
import org.carrel.support.BootedLinux;
import org.carrel.support.Needs;
import org.carrel.support.ProgramJar;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Boots a Linux machine with systemd and cgroup v2, and checks the behavior that the installation guide describes.
@Needs({BOOT, PERL})
@Tag("slow")
class BootedMachineTest {
    static final String PASSWORD = "three-quiet-desks";
    private static final String MEMORY = "32M";
    private static final String OWN_LIMIT = "ran out of memory: it reached its limit of 32 MiB";
    private static final ObjectMapper JSON = new ObjectMapper();

    /// Replaces the `carrel` launcher script, and uses the startup caches that the tests have already built.
    private static final String PROGRAM = """
            #!/bin/sh
            case $1 in
            up) exec %s "$@" ;;
            *) exec %s "$@" ;;
            esac
            """;

    /// A unit that mounts a virtual disk as the state directory. Unlike the host's file system, the disk records
    /// which user created a file. Its contents survive a restart.
    private static final String DISK_UNIT = """
            [Unit]
            DefaultDependencies=no
            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=/bin/mount /dev/ubda /var/lib/carrel
            """;

    /// JVM options that map the startup cache at its original address. Relocating the cache costs one page fault
    /// per page on every start.
    private static final List<String> FAST_START_OPTIONS =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0");

    private static final String SETTINGS = """
            listen: 127.0.0.1:8080
            apps:
              taker: {kind: web, command: [perl, /srv/taker.pl, "{socket}"], memory: %s}
              large: {kind: web, command: [perl, /srv/taker.pl, "{socket}"], memory: 32M, memory-limit: 8G}
            """.formatted(MEMORY);

    /// Whether to wrap each Carrel session in a PAM session, using systemd's PAM module. This is off by default.
    private static final boolean WITH_PAM = Boolean.getBoolean("carrel.pam");

    private static final String UNITS =
            WITH_PAM ? "dbus.service systemd-logind.service carrel.service" : "carrel.service";

    private static final String PAM_SETTINGS = "sessions: {accounts: {ada: ada}, pam-service: carrel-session}\n";
    private static final String PAM_SERVICE = """
            account required pam_unix.so
            session required pam_loginuid.so
            session required pam_systemd.so
            """;
    private static final Map<String, String> ACCOUNT =
            Map.of("passwd", "ada:x:1234:1234::/:/bin/sh\n", "group", "ada:x:1234:\n", "shadow", "ada:*:19000::::::\n");

    /// Additional ways to replace the running Carrel process. Each takes minutes, so they run only with
    /// `-Dcarrel.ends=true`.
    private static final List<String> RESTART_COMMANDS = List.of(
            "systemctl reload carrel",
            "systemctl stop carrel && systemctl start carrel",
            // After the kill, systemd restarts the service.
            "old=$(systemctl show -P MainPID carrel); kill -9 $old && tail --pid=$old -f /dev/null");

    @Test
    @LongScenario("booted-service")
    void sessions_outlive_the_service_and_have_limits_of_their_own() throws Exception {
        try (BootedLinux machine = BootedLinux.boot(UNITS, BootedMachineTest::install)) {
            machine.run(". /srv/user.sh; carrel_is_ready; sign_in ada:" + PASSWORD);
            List<String> sessions = new ArrayList<>();
            for (int number = 1; number <= 5; number++) sessions.add(startSession(machine, "s" + number, "true"));
            for (String session : sessions) awaitState(machine, session, "ready");

            if (WITH_PAM)
                assertThat(machine.run("grep -l CLASS=background /run/systemd/sessions/*[0-9]")
                                .lines())
                        .hasSameSizeAs(sessions);

            List<String> five = List.copyOf(sessions);
            String before = processes(machine, five);

            // Restart Carrel while this session is being launched.
            sessions.add(startSession(machine, "s6", "systemctl restart carrel"));
            machine.run("carrel_is_ready");
            for (String session : sessions) awaitState(machine, session, "ready");

            assertThat(processes(machine, five)).as("the very same ones").isEqualTo(before);
            String processes = processes(machine, sessions);
            assertThat(processes.lines()).hasSizeGreaterThanOrEqualTo(sessions.size());
            for (String end : Boolean.getBoolean("carrel.ends") ? RESTART_COMMANDS : List.<String>of()) {
                assertThat(machine.run(end + " && echo done")).endsWith("done");
                machine.run("carrel_is_ready");
                for (String session : sessions) awaitState(machine, session, "ready");
                assertThat(processes(machine, sessions)).as("after " + end).isEqualTo(processes);
            }

            String hungry = sessions.removeFirst();
            String forking = sessions.removeFirst();
            String others = processes(machine, sessions);
            machine.run("ask /s/" + hungry + "/memory");
            assertThat(awaitState(machine, hungry, "ended").path("reason").asText())
                    .contains(OWN_LIMIT);

            String group = cgroupOf(forking);
            assertThat(machine.run("cat " + group + "/pids.max")).isEqualTo("2048");
            machine.run("ask /s/" + forking + "/forks -m 1; until [ $(cat " + group + "/pids.current) -gt 50 ]; do"
                    + " sleep 1; done");
            for (String session : sessions)
                assertThat(machine.run("ask /s/" + session + "/"))
                        .as("beside a fork bomb")
                        .isEqualTo("ok");
            machine.run("ask /api/v1/sessions/" + forking + " -X DELETE");
            awaitState(machine, forking, "ended");
            // The session's remaining processes are killed after the session is marked as ended.
            machine.run("while [ -e " + group + " ]; do sleep 1; done");
            assertThat(processes(machine, sessions)).isEqualTo(others);
        }
    }

    @Test
    @LongScenario("booted-service")
    void the_kernels_counters_tell_which_memory_limit_was_reached() throws Exception {
        try (BootedLinux machine = BootedLinux.boot(UNITS, BootedMachineTest::install)) {
            machine.run(". /srv/user.sh; carrel_is_ready; sign_in ada:" + PASSWORD);
            String survivor = startAndAwaitReady(machine, "taker");
            machine.run("ask /s/" + survivor + "/child");
            assertThat(awaitText(machine, "/api/v1/sessions/" + survivor, "outOfMemory"))
                    .contains(OWN_LIMIT, "\"state\":\"ready\"");
            assertThat(machine.run("ask /api/v1/troubles"))
                    .doesNotContain("ran out of memory", "without their memory limit");

            machine.run("systemctl set-property --runtime carrel.slice MemoryMax=64M");
            assertThat(exhaustMemory(machine, "large")).endsWith("all sessions together reached their limit of 64 MiB");
            machine.run("systemctl set-property --runtime carrel.slice MemoryMax=4G");
            // A file takes most of the memory, because User-mode Linux cannot map that much into one process.
            machine.run(
                    "mount -t ramfs ballast /mnt; head -c $(awk '/MemAvailable/ {print $2 - 150000}' /proc/meminfo)K"
                            + " /dev/zero >/mnt/ballast");
            assertThat(exhaustMemory(machine, "large"))
                    .as("%s", machine.run("umount /mnt; dmesg | tail"))
                    .endsWith("the machine's memory was exhausted");

            machine.run("systemctl set-property --runtime carrel-" + survivor + ".scope MemoryMax=infinity");
            assertThat(awaitText(machine, "/api/v1/troubles", "without their memory limit: taker"))
                    .contains("their limit of 64 MiB", "memory was exhausted");
            machine.run("kill -9 $(sort -n " + cgroupOf(survivor) + "/cgroup.procs | tail -n 1)");
            assertThat(awaitState(machine, survivor, "ended").path("reason").asText())
                    .isEqualTo("the process was killed (exit status 137)");
            assertThat(exhaustMemory(machine, "taker")).endsWith(OWN_LIMIT);

            // The scope is certainly gone before Carrel can read it.
            String unwatched = startAndAwaitReady(machine, "taker");
            machine.run("systemctl stop carrel; curl -s --unix-socket $(grep -om1 '/.*" + unwatched
                    + "/s' /proc/net/unix) http://localhost/memory");
            machine.run("while [ -e " + cgroupOf(unwatched) + " ]; do sleep 1; done");
            machine.run("systemctl start carrel; carrel_is_ready");
            assertThat(awaitState(machine, unwatched, "ended").path("reason").asText())
                    .endsWith(OWN_LIMIT);
        }
    }

    /// Returns the reason for the end of a new session that takes all the memory it can get.
    private static String exhaustMemory(BootedLinux machine, String app) throws Exception {
        String session = startAndAwaitReady(machine, app);
        machine.run("ask /s/" + session + "/memory");
        return awaitState(machine, session, "ended").path("reason").asText();
    }

    static String startAndAwaitReady(BootedLinux machine, String app) throws Exception {
        String session = JSON.readTree(machine.run("ask /api/v1/sessions -d '{\"app\":\"" + app + "\"}'"))
                .required("id")
                .asText();
        awaitState(machine, session, "ready");
        return session;
    }

    static String awaitText(BootedLinux machine, String path, String text) throws Exception {
        return machine.run("until ask " + path + " | grep '" + text + "'; do sleep 1; done");
    }

    static void install(Path root) throws Exception {
        Path program = Files.createDirectories(root.resolve("opt/carrel")).resolve("carrel");
        List<String> server = new ArrayList<>(ProgramJar.java());
        server.addAll(1, FAST_START_OPTIONS);
        Files.writeString(program, PROGRAM.formatted(String.join(" ", server), String.join(" ", ProgramJar.command())));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path units = root.resolve("etc/systemd/system");
        Files.writeString(
                units.resolve("carrel.service"),
                new ServiceUnit(Path.of("/opt/carrel/carrel"), Optional.empty(), Optional.empty()).systemd());
        Files.writeString(units.resolve("disk.service"), DISK_UNIT);
        Path more = Files.createDirectory(units.resolve("carrel.service.d"));
        Files.writeString(more.resolve("disk.conf"), "[Unit]\nRequires=disk.service\nAfter=disk.service\n");
        Files.createDirectories(root.resolve("var/lib/carrel"));
        Path settings = Files.createDirectories(root.resolve("etc/carrel"));
        Files.writeString(settings.resolve("carrel.yaml"), WITH_PAM ? SETTINGS + PAM_SETTINGS : SETTINGS);
        if (WITH_PAM) installPam(settings.resolveSibling("pam.d"));
        Files.writeString(
                settings.resolve("users"), "ada:" + PasswordHash.of(PASSWORD).text() + ":admin\n");
        Path served = Files.createDirectories(root.resolve("srv"));
        for (String file : List.of("taker.pl", "user.sh"))
            Files.copy(Path.of("src/test/resources/machine", file), served.resolve(file));
    }

    private static void installPam(Path services) throws Exception {
        Files.writeString(Files.createDirectories(services).resolve("carrel-session"), PAM_SERVICE);
        for (var file : ACCOUNT.entrySet())
            Files.writeString(
                    services.resolveSibling(file.getKey()),
                    Files.readString(Path.of("/etc", file.getKey())) + file.getValue());
    }

    /// Starts a session and returns its ID.
    /// @param nextCommand a shell command to run immediately after the request; it must print nothing
    private static String startSession(BootedLinux machine, String name, String nextCommand) throws Exception {
        String body = "{\"app\":\"taker\",\"name\":\"" + name + "\"}";
        return JSON.readTree(machine.run("ask /api/v1/sessions -d '" + body + "'; " + nextCommand))
                .path("id")
                .asText();
    }

    static JsonNode awaitState(BootedLinux machine, String session, String state) throws Exception {
        JsonNode found = JSON.readTree(machine.run("session_is " + session + " " + state));
        assertThat(found.path("state").asText()).as("%s", found).isEqualTo(state);
        return found;
    }

    private static String processes(BootedLinux machine, List<String> sessions) throws Exception {
        String processes = machine.run(sessions.stream()
                .map(session -> cgroupOf(session) + "/cgroup.procs")
                .collect(Collectors.joining(" ", "cat ", "")));
        assertThat(processes.lines()).as("each has a group").allMatch(line -> line.matches("[0-9]+"));
        return processes;
    }

    private static String cgroupOf(String session) {
        return "/sys/fs/cgroup/carrel.slice/*/carrel-" + session + ".scope";
    }
}
