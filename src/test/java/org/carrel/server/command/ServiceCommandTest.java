package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Runs `carrel service` with a temporary root directory, and checks the generated files with systemd and a shell.
class ServiceCommandTest {
    private static final Path ANALYZE = Path.of("/usr/bin/systemd-analyze");

    /// A script that replaces Carrel. Its `up` command runs until it is killed, and its `upgrade` command replaces
    /// the running process with a new one.
    private static final String PROGRAM = """
            #!/bin/sh
            here=$(dirname "$0")
            case $1 in
            up)
                [ ! -f "$here/wrong" ] || { sleep 2; echo "carrel: not started: no users"; exit 1; }
                echo "Carrel is at http://localhost:8080/"
                while :; do sleep 0.1; done ;;
            upgrade)
                "$here/carrel" up --take-over >/dev/null 2>&1 </dev/null &
                echo "carrel: ready; taking over the connections"
                echo "carrel: $! took over from $(cat "$here/pid"); $(cat "$here/pid") finishes 0 requests"
                kill "$(cat "$here/pid")" ;;
            esac
            """;

    @TempDir
    private Path temp;

    private final PrintStream console = System.out;
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private Path unit = Path.of("/");
    private Path script = Path.of("/");
    private Path program = Path.of("/");

    @BeforeEach
    void setUp() throws IOException {
        unit = temp.resolve("root/etc/systemd/system/carrel.service");
        script = temp.resolve("root/etc/init.d/carrel");
        program = executable("opt/carrel", PROGRAM);
        System.setProperty("carrel.program", program.toString());
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void tearDown() {
        System.setOut(console);
        System.clearProperty("carrel.program");
    }

    @Test
    void writes_a_unit_and_prints_the_next_command() throws IOException {
        assertThat(run("install", "--init", "systemd")).isZero();
        assertThat(output())
                .contains("wrote " + unit, "Next: systemctl --root=" + temp.resolve("root") + " enable carrel");
        assertThat(Files.readAllLines(unit))
                .contains(
                        "KillMode=process", "Restart=always", "OOMPolicy=continue", "Delegate=yes", "TasksMax=infinity")
                .contains("ExecStart=/usr/bin/env " + program + " up --take-over", "NotifyAccess=exec")
                .noneMatch(line -> line.matches("Exec\\w+=(?!/usr/bin/env ).*"))
                .noneMatch(line -> line.startsWith("Private") || line.startsWith("Protect"))
                .noneMatch(line -> line.startsWith("RuntimeDirectory"));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(unit)))
                .isEqualTo("rw-r--r--");
        out.reset();
        assertThat(run("install", "--init", "systemd")).isZero();
        assertThat(output()).contains("nothing to do");
    }

    @Test
    @Needs(Needs.Thing.SYSTEMD)
    void the_unit_passes_systemd_verification() throws Exception {
        run("install", "--init", "systemd", "--config", "/etc/carrel/carrel.yaml");
        assertThat(verifyUnit()).isEmpty();
        Files.writeString(unit, Files.readString(unit).replace("KillMode=process", "KillMode=proces"));
        assertThat(verifyUnit()).as("it would have said so").contains("kill mode");
    }

    @Test
    void a_file_not_written_by_carrel_is_replaced_only_with_force() throws IOException {
        Files.createDirectories(unit.getParent());
        Files.writeString(unit, "[Unit]\n");
        assertThat(run("install", "--init", "systemd")).isNotZero();
        assertThat(run("uninstall", "--init", "systemd")).isNotZero();
        assertThat(Files.readString(unit)).isEqualTo("[Unit]\n");
        assertThat(run("install", "--init", "systemd", "--force")).isZero();
        assertThat(Files.readString(unit)).startsWith(ServiceUnit.MARKER);
    }

    @Test
    void a_masked_unit_stays_masked() throws IOException {
        Files.createDirectories(unit.getParent());
        Files.createSymbolicLink(unit, Path.of("/dev/null"));
        assertThat(run("install", "--init", "systemd")).isNotZero();
        assertThat(unit).isSymbolicLink();
    }

    @Test
    void dry_run_and_print_change_nothing() throws IOException {
        assertThat(run("install", "--init", "systemd", "--dry-run")).isZero();
        assertThat(output()).contains("would write " + unit);
        out.reset();
        assertThat(run("install", "--init", "systemd", "--print")).isZero();
        assertThat(output()).startsWith(ServiceUnit.MARKER).endsWith("WantedBy=multi-user.target\n");
        assertThat(temp.resolve("root")).doesNotExist();
        run("install", "--init", "systemd");
        assertThat(run("uninstall", "--init", "systemd", "--dry-run")).isZero();
        assertThat(unit).exists();
    }

    @Test
    void uninstall_removes_the_unit_and_the_link_that_enables_it() throws IOException {
        run("install", "--init", "systemd");
        Path link = unit.resolveSibling("multi-user.target.wants/carrel.service");
        Files.createDirectories(link.getParent());
        Files.createSymbolicLink(link, Path.of("/etc/systemd/system/carrel.service"));
        assertThat(run("uninstall", "--init", "systemd")).isZero();
        assertThat(unit).doesNotExist();
        assertThat(Files.exists(link, LinkOption.NOFOLLOW_LINKS)).isFalse();
        assertThat(run("uninstall", "--init", "systemd")).isZero();
        assertThat(output()).contains("nothing to do");
    }

    @Test
    void installs_an_init_script_if_systemd_is_absent() throws IOException {
        assertThat(run("install")).isZero();
        assertThat(script).isExecutable().content().contains("# Provides:          carrel", "### END INIT INFO");
        assertThat(unit).doesNotExist();
        Files.createDirectories(temp.resolve("root/usr/lib/systemd/systemd"));
        assertThat(run("install")).isZero();
        assertThat(unit).exists();
    }

    @Test
    void the_init_script_starts_upgrades_and_stops() throws Exception {
        run("install", "--init", "lsb");
        assertThat(runInitScript("status")).isEqualTo(3);
        assertThat(runInitScript("reload")).isEqualTo(7);
        try {
            assertThat(runInitScript("start")).isZero();
            String first = Files.readString(pidFile());
            assertThat(runInitScript("start")).as("a second time").isZero();
            assertThat(Files.readString(pidFile())).isEqualTo(first);
            assertThat(runInitScript("reload")).isZero();
            assertThat(Files.readString(pidFile())).isNotEqualTo(first);
            assertThat(runInitScript("status")).isZero();
        } finally {
            assertThat(runInitScript("stop")).isZero();
        }
        assertThat(runInitScript("status")).isEqualTo(3);
        assertThat(runInitScript("sing")).isEqualTo(2);
    }

    @Test
    void reports_the_reason_for_a_delayed_startup_failure() throws Exception {
        run("install", "--init", "lsb");
        Files.createFile(program.resolveSibling("wrong"));
        Files.writeString(temp.resolve("log"), "Carrel is at http://of-yesterday/\n");
        assertThat(runInitScript("start")).isEqualTo(1);
        assertThat(Files.readString(temp.resolve("said"))).endsWith("carrel: not started: no users\n");
        assertThat(runInitScript("status")).isEqualTo(3);
    }

    @Test
    void does_not_kill_another_process_that_reused_the_pid() throws Exception {
        run("install", "--init", "lsb");
        Process other = new ProcessBuilder("sleep", "60").start();
        try {
            Files.writeString(pidFile(), other.pid() + "\n");
            assertThat(runInitScript("status")).isEqualTo(3);
            assertThat(runInitScript("stop")).isZero();
            assertThat(other.isAlive()).isTrue();
        } finally {
            other.destroy();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b", "a%n", "a$HOME", "a\"", "a\nExecStart=", "ä"})
    void rejects_a_program_path_that_needs_quoting(String name) {
        System.setProperty(
                "carrel.program", temp.resolve(name).resolve("carrel").toString());
        assertThat(run("install", "--init", "systemd")).isNotZero();
        assertThat(unit).doesNotExist();
    }

    private Path pidFile() {
        return program.resolveSibling("pid");
    }

    private int runInitScript(String action) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", script.toString(), action)
                .redirectError(temp.resolve("said").toFile());
        builder.environment().put("CARREL_PIDFILE", pidFile().toString());
        builder.environment().put("CARREL_LOGFILE", temp.resolve("log").toString());
        return builder.start().waitFor();
    }

    private String verifyUnit() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(ANALYZE.toString(), "verify", "--man=no", unit.toString())
                .redirectErrorStream(true)
                .start();
        String all = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return all.lines().filter(line -> line.contains("carrel.service")).reduce("", String::concat);
    }

    private int run(String action, String... arguments) {
        CommandLine line = new CommandLine(new ServiceCommand());
        line.setExecutionExceptionHandler((_, _, _) -> 1);
        String[] all = new String[arguments.length + 3];
        all[0] = action;
        all[1] = "--root";
        all[2] = temp.resolve("root").toString();
        System.arraycopy(arguments, 0, all, 3, arguments.length);
        return line.execute(all);
    }

    private String output() {
        return out.toString(StandardCharsets.UTF_8);
    }

    private Path executable(String directory, String text) throws IOException {
        Path file = Files.createDirectories(temp.resolve(directory)).resolve("carrel");
        Files.writeString(file, text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
        return file;
    }
}
