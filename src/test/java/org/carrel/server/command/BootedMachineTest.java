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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the install guide promises of a machine with systemd and control groups of version 2, on one that boots.
@Needs({BOOT, PERL})
@Tag("slow")
class BootedMachineTest {
    private static final String PASSWORD = "three-quiet-desks";
    private static final String MEMORY = "32M";
    private static final ObjectMapper JSON = new ObjectMapper();

    /// What the script `carrel` would do, with the caches that tests have made already.
    private static final String PROGRAM = """
            #!/bin/sh
            case $1 in
            up) exec %s "$@" ;;
            *) exec %s "$@" ;;
            esac
            """;

    /// What users make belongs to them there, unlike on files of the host; and it is there after a restart.
    private static final String DISK = """
            [Unit]
            DefaultDependencies=no
            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=/bin/mount /dev/ubda /var/lib/carrel
            """;

    /// Each start costs a page fault for each page of the cache unless that lies where it was made for.
    private static final List<String> QUICKER =
            List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:ArchiveRelocationMode=0");

    private static final String SETTINGS = """
            listen: 127.0.0.1:8080
            apps:
              taker: {kind: web, command: [perl, /srv/taker.pl, "{socket}"], memory: %s}
            """.formatted(MEMORY);

    /// The same with a session of PAM around each of Carrel's, by systemd's own module: only when asked for.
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

    /// the other ways in which a Carrel ends that another follows: minutes for each, so only when asked for
    private static final List<String> ENDS = List.of(
            "systemctl reload carrel",
            "systemctl stop carrel && systemctl start carrel",
            // systemd brings it back
            "old=$(systemctl show -P MainPID carrel); kill -9 $old && tail --pid=$old -f /dev/null");

    @Test
    void sessions_outlive_the_service_and_have_limits_of_their_own() throws Exception {
        try (BootedLinux machine = BootedLinux.boot(UNITS, BootedMachineTest::install)) {
            machine.run(". /srv/user.sh; carrel_is_ready; sign_in ada:" + PASSWORD);
            List<String> sessions = new ArrayList<>();
            for (int number = 1; number <= 5; number++) sessions.add(begin(machine, "s" + number, "true"));
            for (String session : sessions) awaitState(machine, session, "ready");

            if (WITH_PAM)
                assertThat(machine.run("grep -l CLASS=background /run/systemd/sessions/*[0-9]")
                                .lines())
                        .hasSameSizeAs(sessions);

            List<String> five = List.copyOf(sessions);
            String before = processes(machine, five);

            // its launch and Carrel's end are under way at once
            sessions.add(begin(machine, "s6", "systemctl restart carrel"));
            machine.run("carrel_is_ready");
            for (String session : sessions) awaitState(machine, session, "ready");

            assertThat(processes(machine, five)).as("the very same ones").isEqualTo(before);
            String processes = processes(machine, sessions);
            assertThat(processes.lines()).hasSizeGreaterThanOrEqualTo(sessions.size());
            for (String end : Boolean.getBoolean("carrel.ends") ? ENDS : List.<String>of()) {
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
                    .contains("it exceeded its memory limit");

            String group = groupOf(forking);
            assertThat(machine.run("cat " + group + "/pids.max")).isEqualTo("2048");
            machine.run("ask /s/" + forking + "/forks -m 1; until [ $(cat " + group + "/pids.current) -gt 50 ]; do"
                    + " sleep 1; done");
            for (String session : sessions)
                assertThat(machine.run("ask /s/" + session + "/"))
                        .as("beside a fork bomb")
                        .isEqualTo("ok");
            machine.run("ask /api/v1/sessions/" + forking + " -X DELETE");
            awaitState(machine, forking, "ended");
            // what is left of it is killed once it counts as ended
            machine.run("while [ -e " + group + " ]; do sleep 1; done");
            assertThat(processes(machine, sessions)).isEqualTo(others);
        }
    }

    private static void install(Path root) throws Exception {
        Path program = Files.createDirectories(root.resolve("opt/carrel")).resolve("carrel");
        List<String> server = new ArrayList<>(ProgramJar.java());
        server.addAll(1, QUICKER);
        Files.writeString(program, PROGRAM.formatted(String.join(" ", server), String.join(" ", ProgramJar.command())));
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path units = root.resolve("etc/systemd/system");
        Files.writeString(
                units.resolve("carrel.service"),
                new ServiceUnit(Path.of("/opt/carrel/carrel"), Optional.empty(), Optional.empty()).systemd());
        Files.writeString(units.resolve("disk.service"), DISK);
        Path more = Files.createDirectory(units.resolve("carrel.service.d"));
        Files.writeString(more.resolve("disk.conf"), "[Unit]\nRequires=disk.service\nAfter=disk.service\n");
        Files.createDirectories(root.resolve("var/lib/carrel"));
        Path settings = Files.createDirectories(root.resolve("etc/carrel"));
        Files.writeString(settings.resolve("carrel.yaml"), WITH_PAM ? SETTINGS + PAM_SETTINGS : SETTINGS);
        if (WITH_PAM) installPam(settings.resolveSibling("pam.d"));
        Files.writeString(
                settings.resolve("users"), "ada:" + PasswordHash.of(PASSWORD).text() + ":\n");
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

    /// @param then what is done as soon as it was asked for; says nothing
    /// @return its id
    private static String begin(BootedLinux machine, String name, String then) throws Exception {
        String body = "{\"app\":\"taker\",\"name\":\"" + name + "\"}";
        return JSON.readTree(machine.run("ask /api/v1/sessions -d '" + body + "'; " + then))
                .path("id")
                .asText();
    }

    private static JsonNode awaitState(BootedLinux machine, String session, String state) throws Exception {
        return JSON.readTree(machine.run("session_is " + session + " " + state));
    }

    private static String processes(BootedLinux machine, List<String> sessions) throws Exception {
        String processes = machine.run(sessions.stream()
                .map(session -> groupOf(session) + "/cgroup.procs")
                .collect(Collectors.joining(" ", "cat ", "")));
        assertThat(processes.lines()).as("each has a group").allMatch(line -> line.matches("[0-9]+"));
        return processes;
    }

    private static String groupOf(String session) {
        return "/sys/fs/cgroup/carrel.slice/carrel-" + session + ".scope";
    }
}
