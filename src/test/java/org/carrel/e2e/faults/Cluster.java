package org.carrel.e2e.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.ThreeMachines.NUMBERS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.carrel.e2e.RunningCarrel;
import org.carrel.e2e.SimpleHttp;
import org.carrel.e2e.ThreeMachines;
import org.carrel.e2e.faults.Gateway.Refused;
import org.carrel.support.Await;
import org.carrel.support.SmallDisk;

/// Three real nodes, each with its own network and its own disk, and the means to break and repair them.
final class Cluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    /// Files in these directories belong to a transfer that has not finished.
    private static final String UNFINISHED = ".*/(incoming|returned|\\.arriving\\.[^/]*)/.*";

    final List<Gateway> gateways = new ArrayList<>();

    private final Path directory;
    private final ThreeMachines machines = new ThreeMachines(0);
    private final List<SmallDisk> disks = new ArrayList<>();

    /// @param directory for the disks and the backups
    Cluster(Path directory) throws Exception {
        this.directory = directory;
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path passphrase = Files.writeString(directory.resolve("passphrase"), "three quiet desks\n");
        Files.setPosixFilePermissions(passphrase, PosixFilePermissions.fromString("rw-------"));
    }

    /// @param program the command of another version, or an empty list for this version
    void start(List<String> program) throws Exception {
        for (int number : NUMBERS) {
            Path state = machines.node(number).state();
            machines.node(number).program = program;
            disks.add(newDisk(number));
            Files.createSymbolicLink(state.resolve("n"), disks.getLast().at());
            Files.writeString(
                    state.resolve("carrel.yaml"),
                    "  notes: " + AppSession.appSettings() + "\nhomes: {replicas: {every: 5s}}\n",
                    StandardOpenOption.APPEND);
        }
        machines.start();
        for (int number : NUMBERS) {
            RunningCarrel node = machines.node(number);
            gateways.add(new Gateway(number, node, new SimpleHttp(node.portal()), node.token("admin")));
        }
    }

    private SmallDisk newDisk(int number) {
        return new SmallDisk(directory.resolve("disk" + number), 256, 500_000);
    }

    List<Gateway> allBut(Gateway node) {
        return gateways.stream().filter(other -> other != node).toList();
    }

    SmallDisk diskOf(Gateway node) {
        return disks.get(node.number() - 1);
    }

    void isolate(Gateway node) throws Exception {
        for (Gateway other : allBut(node)) {
            machines.lan.dropPackets(node.number(), other.number(), 1);
            machines.lan.dropPackets(other.number(), node.number(), 1);
        }
        awaitMissed(node);
        for (Gateway other : allBut(node)) awaitState(node, other, false);
    }

    void reconnect() throws Exception {
        for (int number : NUMBERS) machines.lan.reconnect(number);
    }

    void cutPower(Gateway node) throws Exception {
        machines.cutPower(node.number());
    }

    void powerOn(Gateway node) throws Exception {
        reconnect();
        node.node().startAgain();
    }

    /// Restarts Carrel on the node. Its sessions keep running.
    void setClock(Gateway node, Duration offset) throws Exception {
        node.node().kill9();
        node.node().environment.clear();
        if (!offset.isZero())
            node.node()
                    .environment
                    .putAll(Map.of(
                            "LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1",
                            "FAKETIME", "%+d".formatted(offset.toSeconds()),
                            "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                            "FAKETIME_FORCE_MONOTONIC_FIX", "0"));
        node.node().startAgain();
        awaitAllUp();
    }

    /// The node must be switched off.
    void replaceDisk(Gateway node) throws IOException {
        diskOf(node).close();
        disks.set(node.number() - 1, newDisk(node.number()));
    }

    /// Replaces the previous backup.
    void backUp(Gateway node) throws Exception {
        Files.deleteIfExists(directory.resolve("backup.age"));
        withBackup(node, "backup");
    }

    void restore(Gateway node) throws Exception {
        withBackup(node, "restore", "--yes", "--node=" + node, "--keep-settings");
    }

    private void withBackup(Gateway node, String... command) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.add(directory.resolve("backup.age").toString());
        arguments.add("--passphrase-file=" + directory.resolve("passphrase"));
        RunningCarrel.CommandResult result = node.node().command(arguments.toArray(String[]::new));
        assertThat(result.status()).as(result.output()).isZero();
    }

    /// The users' files that are stored on the node's disk, in a home or in a copy.
    Set<String> filesOn(Gateway node) throws IOException {
        Set<String> files = new HashSet<>();
        for (String path : pathsOn(node))
            if (!path.matches(UNFINISHED)) files.add(Path.of(path).getFileName().toString());
        return files;
    }

    /// Uses find(1), which continues when a running node renames or deletes a directory.
    List<String> pathsOn(Gateway node) throws IOException {
        String homes = diskOf(node).at().resolve("homes").toString();
        Process find = new ProcessBuilder("find", homes, "-name", AppSession.FILE_PREFIX + "*", "-size", "+0")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (var output = find.inputReader()) {
            return output.lines().toList();
        }
    }

    /// Waits until the other nodes have noticed that this node does not respond.
    void awaitMissed(Gateway node) throws Exception {
        for (Gateway other : allBut(node)) awaitState(other, node, false);
    }

    void awaitAllUp() throws Exception {
        for (Gateway observer : gateways) for (Gateway node : gateways) awaitState(observer, node, true);
    }

    private static void awaitState(Gateway observer, Gateway node, boolean up) throws Exception {
        Await.until(observer + " sees " + node + (up ? " up" : " down"), TIMEOUT, () -> {
            try {
                return observer.stateOf(node).filter("up"::equals).isPresent() == up;
            } catch (Refused tokenNotReceivedYet) {
                return false;
            }
        });
    }

    @Override
    public void close() throws Exception {
        try (machines) {
            for (Gateway gateway : gateways) gateway.http().close();
        } finally {
            for (SmallDisk disk : disks) disk.close();
        }
    }
}
