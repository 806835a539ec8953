package org.carrel.cluster.trust;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.AtomicFile;
import org.carrel.domain.machine.NodeId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's ID, which is generated once and stored with a fingerprint of the machine. If the disk is cloned, the
/// fingerprint does not match on the clone, which then gets a new ID. The file `id` has these lines:
///
/// ```
/// node <16 hex digits>
/// machine-id <16 hex digits>     at most once
/// hardware <16 hex digits>       any number of times
/// ```
///
/// @param copiedFrom the original node's ID if the disk was cloned; otherwise empty
public record NodeIdentity(NodeId id, Optional<NodeId> copiedFrom) {
    private static final Logger log = LoggerFactory.getLogger(NodeIdentity.class);
    private static final String FILE = "id";

    /// @param directory the node's private state directory, which is created if necessary
    /// @throws IOException if the file is damaged or cannot be read or written; the message says what to do
    public static NodeIdentity open(Path directory) throws IOException {
        return open(directory, MachineFingerprint.ofThisMachine());
    }

    static NodeIdentity open(Path directory, MachineFingerprint here) throws IOException {
        if (!Files.isDirectory(directory)) SecretFiles.makeDirectory(directory);
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            NodeIdentity fresh = new NodeIdentity(newId(), Optional.empty());
            write(file, fresh.id, here);
            log.info("node identity created node_id={}", fresh.id);
            return fresh;
        }
        StoredIdentity stored = read(file);
        if (here.mayBeSameMachine(stored.machine)) {
            MachineFingerprint both = here.merge(stored.machine);
            if (!both.equals(stored.machine)) write(file, stored.id, both);
            return new NodeIdentity(stored.id, Optional.empty());
        }
        Files.move(file, directory.resolve(FILE + ".of-" + stored.id), StandardCopyOption.REPLACE_EXISTING);
        NodeIdentity own = new NodeIdentity(newId(), Optional.of(stored.id));
        write(file, own.id, here);
        log.warn(
                "created a new identity for this node, because its disk was"
                        + " cloned from another machine node_id={} copied_from={}",
                own.id,
                stored.id);
        return own;
    }

    private record StoredIdentity(NodeId id, MachineFingerprint machine) {}

    private static StoredIdentity read(Path file) throws IOException {
        Optional<NodeId> id = Optional.empty();
        Optional<String> installed = Optional.empty();
        Set<String> hardware = new TreeSet<>();
        for (String line : new String(SecretFiles.read(file), StandardCharsets.ISO_8859_1)
                .lines()
                .toList()) {
            String[] fields = line.split(" ", -1);
            if (fields.length != 2 || !fields[1].matches("[0-9a-f]{16}")) throw damaged(file);
            switch (fields[0]) {
                case "node" -> id = Optional.of(new NodeId(fields[1]));
                case "machine-id" -> installed = Optional.of(fields[1]);
                case "hardware" -> hardware.add(fields[1]);
                default -> throw damaged(file);
            }
        }
        return new StoredIdentity(id.orElseThrow(() -> damaged(file)), new MachineFingerprint(installed, hardware));
    }

    private static IOException damaged(Path file) {
        return new IOException(file + " is damaged. Delete the file to give this node a new identity. The node"
                + " will keep its sessions, but other nodes will see it as a new node."
                + " Afterward, remove the old identity from the cluster with `carrel forget`");
    }

    private static void write(Path file, NodeId id, MachineFingerprint machine) throws IOException {
        StringBuilder text = new StringBuilder("node " + id + "\n");
        machine.machineId()
                .ifPresent(it -> text.append("machine-id ").append(it).append('\n'));
        new TreeSet<>(machine.hardware())
                .forEach(it -> text.append("hardware ").append(it).append('\n'));
        AtomicFile.replace(file, text.toString().getBytes(StandardCharsets.US_ASCII));
    }

    private static NodeId newId() {
        return NodeId.of(RandomBytes.next(8));
    }
}
