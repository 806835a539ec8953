package org.carrel.e2e.editors;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.support.Await;

/// A view of this machine with its own processes and network, in which Carrel can be installed in the standard places.
/// Changes to those places go to a temporary directory, and last through a [#reboot].
final class ScratchMachine implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String BOOT = """
            ip link set lo up
            for place in /etc /opt /usr/local/bin /var/lib /var/log /var/cache/apt; do
                mkdir -p "changes$place" "work$place"
                mount -t overlay overlay -o "lowerdir=$place,upperdir=changes$place,workdir=work$place" "$place"
            done
            for place in /etc/carrel /var/lib/carrel; do
                mkdir -p "$place" ".$place"
                mount --bind ".$place" "$place"
            done
            mount -t tmpfs -o mode=755 tmpfs /run
            echo booted
            # If the test dies, its pipe closes, and the kernel ends the namespace's processes.
            exec tini cat
            """;

    private final Path directory = Files.createTempDirectory(Path.of("/tmp"), "machine");
    private Process holder;
    private ProcessHandle init;

    ScratchMachine() throws IOException {
        boot();
    }

    private void boot() throws IOException {
        holder = new ProcessBuilder("unshare", "--net", "--pid", "--mount-proc", "--kill-child", "sh", "-ec", BOOT)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        assertThat(holder.inputReader().readLine()).isEqualTo("booted");
        init = holder.children().findFirst().orElseThrow();
    }

    /// Returns the path under which the test sees one of the machine's files.
    Path path(String inside) {
        return Path.of("/proc/" + init.pid() + "/root", inside);
    }

    Path network() {
        return Path.of("/proc/" + init.pid() + "/ns/net");
    }

    /// Runs a shell command as root, requires that it succeeds, and returns its output.
    String run(String command) throws Exception {
        Path output = Files.createTempFile(directory, "output", "");
        ProcessBuilder builder = new ProcessBuilder(
                        "nsenter", "--target=" + init.pid(), "--mount", "--net", "--pid", "sh", "-ec", command)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().clear();
        builder.environment().putAll(Map.of("PATH", "/usr/local/bin:/usr/sbin:/usr/bin", "LANG", "C.UTF-8"));
        Process process = builder.start();
        boolean succeeded = process.waitFor(TIMEOUT) && process.exitValue() == 0;
        String text = Files.readString(output);
        System.out.println("# " + command + "\n" + text);
        assertThat(succeeded).as("%s%n%s", command, text).isTrue();
        return text;
    }

    /// Ends all processes as an init system does, and starts with an empty `/run` and a new network.
    void reboot() throws Exception {
        List<ProcessHandle> processes = init.descendants().collect(Collectors.toCollection(ArrayList::new));
        // The first child keeps the namespace alive.
        processes.remove(firstChild());
        processes.forEach(ProcessHandle::destroy);
        Await.until(
                "all programs have exited", TIMEOUT, () -> init.descendants().count() == 1);
        powerOff();
        boot();
    }

    private ProcessHandle firstChild() {
        return init.children()
                .min(Comparator.comparing(child -> child.info().startInstant().orElse(Instant.MAX)))
                .orElseThrow();
    }

    private void powerOff() throws InterruptedException {
        init.destroyForcibly();
        assertThat(holder.waitFor(TIMEOUT)).isTrue();
    }

    @Override
    public void close() throws Exception {
        powerOff();
        new ProcessBuilder("rm", "-rf", directory.toString()).start().waitFor();
    }
}
