package org.carrel.support;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/// A private User-mode Linux instance with systemd and cgroup v2, which runs the host's programs as an ordinary
/// process.
///
/// All writes are discarded when the instance is closed. The instance has only a loopback network and one core, and is
/// about ten times slower than the host. This class requires root.
public final class BootedLinux implements AutoCloseable {
    static final String KERNEL = "/usr/bin/linux.uml";
    private static final Path BOOT = Path.of("src/test/resources/machine/boot");
    /// The timeout of each command. On a busy host, starting Carrel takes minutes.
    private static final Duration TIMEOUT = Duration.ofMinutes(8);
    private static final String BOOTED = "booted";
    private static final String END = "end of command ";
    private static final int MAX_CONSOLE_CHARS = 8000;

    /// A systemd unit that runs a shell on the terminal that the guest kernel connects to this process.
    private static final String SHELL = """
            [Unit]
            DefaultDependencies=no
            [Service]
            ExecStart=/bin/sh -c 'stty -echo -onlcr; echo %s; PS1= PS2= exec sh'
            StandardInput=tty-force
            StandardOutput=tty
            StandardError=tty
            TTYPath=/dev/tty1
            """.formatted(BOOTED);

    /// The systemd units that normally run at boot but that the tests do not need.
    private static final List<String> MASKED_UNITS = List.of(
            "modprobe@.service",
            "systemd-journal-flush.service",
            "systemd-modules-load.service",
            "systemd-pcrphase-sysinit.service",
            "systemd-pcrphase.service",
            "systemd-random-seed.service",
            "systemd-remount-fs.service",
            "systemd-sysctl.service",
            "systemd-sysusers.service",
            "systemd-tmpfiles-setup-dev.service",
            "systemd-update-utmp.service");

    private final Path directory;
    private final Process process;
    private final BufferedWriter input;
    private final BufferedReader output;
    private int commands;

    private BootedLinux(Path directory, Process process) {
        this.directory = directory;
        this.process = process;
        this.input = process.outputWriter();
        this.output = process.inputReader();
    }

    /// Adds files to the guest in addition to the host's files.
    public interface FileProvisioner {
        /// @param root the root of the guest's own files, which contains only what is needed to boot
        void provision(Path root) throws Exception;
    }

    /// @param wanted the systemd units to start
    public static BootedLinux boot(String wanted, FileProvisioner provisioner) throws Exception {
        Path directory = Files.createTempDirectory("booted");
        Path units = Files.createDirectories(directory.resolve("files/etc/systemd/system"));
        for (String unit : MASKED_UNITS) Files.createSymbolicLink(units.resolve(unit), Path.of("/dev/null"));
        // Mask tmp.conf, because it would empty /tmp, which contains the host's files and possibly the program under
        // test.
        Files.createSymbolicLink(
                Files.createDirectories(directory.resolve("files/etc/tmpfiles.d"))
                        .resolve("tmp.conf"),
                Path.of("/dev/null"));
        Files.writeString(units.resolve("shell.service"), SHELL);
        Files.writeString(
                units.resolve("default.target"),
                "[Unit]\nRequires=basic.target\nAfter=basic.target\nWants=shell.service " + wanted + "\n");
        provisioner.provision(directory.resolve("files"));
        // When the guest powers off, its kernel signals its whole process group.
        Process process = new ProcessBuilder("setsid", "unshare", "--mount", BOOT.toString(), directory.toString())
                .redirectError(directory.resolve("console").toFile())
                .start();
        BootedLinux machine = new BootedLinux(directory, process);
        try {
            machine.readTo(BOOTED, TIMEOUT);
        } catch (Exception | AssertionError e) {
            machine.close();
            throw e;
        }
        return machine;
    }

    /// Runs the command in a root shell, and returns its standard output and standard error.
    public String run(String command) throws Exception {
        String end = END + ++commands;
        input.write("{ " + command + "\n} 2>&1 </dev/null; echo; echo " + end + "\n");
        input.flush();
        return readTo(end, TIMEOUT).strip();
    }

    /// Shuts the guest down in an orderly way, and waits until it is off.
    public void powerOff() throws Exception {
        input.write("systemctl --no-block start poweroff.target\n");
        input.flush();
        if (!process.waitFor(TIMEOUT)) throw new AssertionError("the machine did not power off" + console());
    }

    /// Reads a file from the disk of a guest that is off. A missing file is empty.
    public String readFromDisk(String path) throws IOException {
        Process debugfs = new ProcessBuilder("/usr/sbin/debugfs", "-R", "cat " + path, directory + "/disk").start();
        return debugfs.inputReader().readAllAsString();
    }

    /// Reads up to the given line and returns the preceding output.
    private String readTo(String last, Duration timeout) throws Exception {
        try (var reader = Executors.newVirtualThreadPerTaskExecutor()) {
            StringBuffer read = new StringBuffer();
            Future<Boolean> found = reader.submit(() -> {
                for (String line = output.readLine(); line != null; line = output.readLine()) {
                    if (line.strip().equals(last)) return true;
                    read.append(line).append('\n');
                }
                return false;
            });
            try {
                if (found.get(timeout.toSeconds(), TimeUnit.SECONDS)) return read.toString();
                throw new AssertionError("the machine ended: " + read + console());
            } catch (TimeoutException e) {
                // Without this, the reader thread would block forever, and so would closing the executor.
                kill();
                throw new AssertionError("not within " + timeout + ": " + last + "; so far: " + read + console(), e);
            } catch (ExecutionException e) {
                throw new IOException("can't read what the machine says", e.getCause());
            }
        }
    }

    private String console() throws IOException {
        String text = Files.readString(directory.resolve("console"));
        return "\nconsole:\n" + text.substring(Math.max(0, text.length() - MAX_CONSOLE_CHARS));
    }

    private void kill() throws InterruptedException {
        // The guest's programs are host processes, and not all of them exit with the guest kernel.
        List<ProcessHandle> programs = process.descendants().toList();
        process.destroyForcibly().waitFor();
        programs.forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() throws Exception {
        kill();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(each);
        }
    }
}
