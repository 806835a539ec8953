package org.carrel.e2e.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.e2e.ThreeMachines.NUMBERS;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.e2e.NamespacePortForwarder;
import org.carrel.e2e.RunningCarrel;
import org.carrel.e2e.ThreeMachines;
import org.carrel.e2e.faults.Gateway.Refused;
import org.carrel.support.Await;
import org.carrel.support.LoopDisk;
import org.carrel.support.SmtpServer;

/// Three real nodes, each with its own network and its own disk, and the means to break and repair them.
final class Cluster implements AutoCloseable {
    /// A user in the users file whose rights never change.
    static final String OBSERVER = "ada";

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final List<String> RESPONDING = List.of("up", "draining");
    private static final int SMTP_PORT = 2525;
    static final String MAIL_SETTINGS = "mail: {server: 'smtp://127.0.0.1:" + SMTP_PORT + "', from: c@lab.example}\n";
    private static final int DISK_MEGABYTES = 2048;

    final List<Gateway> gateways = new ArrayList<>();

    final Path directory;

    private final List<String> ownSettings = new ArrayList<>();
    private final ThreeMachines machines = new ThreeMachines(1);
    private final List<SmtpServer> mailServers = new ArrayList<>();
    private final List<LoopDisk> disks = new ArrayList<>();

    /// @param directory for the disks and the backups
    Cluster(Path directory) throws Exception {
        this.directory = directory;
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path passphrase = Files.writeString(directory.resolve("passphrase"), "three quiet desks\n");
        Files.setPosixFilePermissions(passphrase, PosixFilePermissions.fromString("rw-------"));
    }

    /// @param program the command of another version, or an empty list for this version
    /// @param settings more entries of the section `apps`, followed by other sections
    void start(List<String> program, String settings) throws Exception {
        for (int number : NUMBERS) {
            RunningCarrel node = machines.node(number);
            Log.line("n%d runs in %s", number, node.state());
            node.program = program;
            // The optimizing compiler would cost more than it saves before the next restart.
            node.environment.put("CARREL_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
            disks.add(newDisk(number));
            mailServers.add(new SmtpServer(
                    Optional.empty(), NamespacePortForwarder.listenIn(machines.lan.namespace(number), SMTP_PORT)));
            Files.createSymbolicLink(node.state().resolve("n"), disks.getLast().at());
            Path users = node.state().resolve("users");
            Files.writeString(
                    users,
                    Files.readString(users).replaceFirst("(?m)^" + OBSERVER + ":.*", "$0publishers," + Account.TEAM));
            ownSettings.add(Files.readString(node.state().resolve("carrel.yaml")));
            writeSettings(number, settings);
            node.startAgain(TIMEOUT);
            HttpClient http =
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
            gateways.add(new Gateway(number, node, http, node.token("admin")));
        }
        awaitAllUp();
    }

    /// Replaces the node's settings file in one step.
    void writeSettings(int number, String settings) throws IOException {
        Path file = machines.node(number).state().resolve("carrel.yaml");
        String text = ownSettings.get(number - 1) + settings + "\nhomes: {replicas: {every: 10s}}\n";
        Files.move(Files.writeString(file.resolveSibling("next"), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private LoopDisk newDisk(int number) throws IOException {
        Files.deleteIfExists(directory.resolve("disk" + number + ".img"));
        LoopDisk disk = new LoopDisk(directory.resolve("disk" + number), DISK_MEGABYTES);
        Files.delete(disk.at().resolve("lost+found"));
        Files.setPosixFilePermissions(disk.at(), PosixFilePermissions.fromString("rwx--x--x"));
        return disk;
    }

    /// Runs a command of the version that the node runs.
    RunningCarrel.CommandResult command(Gateway at, String... arguments) throws Exception {
        RunningCarrel node = at.node();
        return node.program.isEmpty() ? node.command(arguments) : node.commandOf(node.program, arguments);
    }

    /// Whether an administrator sees an alert that contains the name.
    boolean hasAlertAbout(String name) throws Exception {
        Pattern word = Pattern.compile("\\b" + Pattern.quote(name) + "\\b");
        for (Gateway gateway : gateways)
            if (word.matcher(gateway.list("troubles").toString()).find()) return true;
        return false;
    }

    List<Gateway> allBut(Gateway node) {
        return gateways.stream().filter(other -> other != node).toList();
    }

    List<String> mailsFrom(Gateway node) {
        return mailServers.get(node.number() - 1).mails();
    }

    LoopDisk diskOf(Gateway node) {
        return disks.get(node.number() - 1);
    }

    void isolate(Gateway node) throws Exception {
        disconnect(node);
        awaitMissed(node);
        for (Gateway other : allBut(node)) awaitState(node, other, false);
    }

    /// Works like `isolate`, but does not wait until the nodes have noticed.
    void disconnect(Gateway node) throws Exception {
        for (Gateway other : allBut(node)) {
            machines.lan.dropPackets(node.number(), other.number(), 1);
            machines.lan.dropPackets(other.number(), node.number(), 1);
        }
    }

    void reconnect() throws Exception {
        for (int number : NUMBERS) machines.lan.reconnect(number);
    }

    void cutPower(Gateway node) throws Exception {
        machines.cutPower(node.number());
        diskOf(node).cutPower();
        machines.changeBootId(node.number());
    }

    void powerOn(Gateway node) throws Exception {
        reconnect();
        node.node().startAgain(TIMEOUT);
    }

    /// Restarts Carrel on the node. Its sessions keep running.
    void setClock(Gateway node, Duration offset) throws Exception {
        node.node().kill9();
        node.node().environment.remove("LD_PRELOAD");
        if (!offset.isZero())
            node.node()
                    .environment
                    .putAll(Map.of(
                            "LD_PRELOAD", "/usr/$LIB/faketime/libfaketimeMT.so.1",
                            "FAKETIME", "%+d".formatted(offset.toSeconds()),
                            "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                            "FAKETIME_FORCE_MONOTONIC_FIX", "0"));
        node.node().startAgain(TIMEOUT);
        awaitAllUp();
    }

    /// The node must be switched off.
    void replaceDisk(Gateway node) throws IOException {
        diskOf(node).close();
        disks.set(node.number() - 1, newDisk(node.number()));
    }

    /// Replaces the previous backup, unless the command reports that the new one is incomplete.
    void backUp(Gateway node) throws Exception {
        Path next = directory.resolve("next.age");
        Files.deleteIfExists(next);
        var result = command(node, "backup", next.toString(), passphraseOption());
        if (result.status() != 0) throw new Refused(result.output());
        Files.move(next, directory.resolve("backup.age"), StandardCopyOption.REPLACE_EXISTING);
    }

    void restore(Gateway node) throws Exception {
        String backup = directory.resolve("backup.age").toString();
        var result = command(node, "restore", backup, "--yes", "--node=" + node, "--keep-settings", passphraseOption());
        assertThat(result.status()).as(result.output()).isZero();
    }

    private String passphraseOption() {
        return "--passphrase-file=" + directory.resolve("passphrase");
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
                return observer.stateOf(node).filter(RESPONDING::contains).isPresent() == up;
            } catch (Refused | IOException notReadyYet) {
                return false;
            }
        });
    }

    @Override
    public void close() throws Exception {
        try (machines) {
            for (Gateway gateway : gateways) gateway.http().shutdownNow();
            for (SmtpServer server : mailServers) server.close();
        } finally {
            for (LoopDisk disk : disks) disk.close();
        }
    }
}
