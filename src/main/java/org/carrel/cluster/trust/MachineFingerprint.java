package org.carrel.cluster.trust;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.base.Digests;

/// The identifiers that distinguish one machine from another. They are hashed, because a machine ID is confidential
/// (see machine-id(5)).
/// @param machineId the hash of `/etc/machine-id`, which is copied when a disk is cloned
/// @param hardware the hashes of the board's serial number and the physical MAC addresses, which cloning does not copy
record MachineFingerprint(Optional<String> machineId, Set<String> hardware) {
    /// A safety limit that is far above the number of network cards in a normal machine.
    private static final int MAX_NETWORK_CARDS = 64;

    MachineFingerprint {
        hardware = Set.copyOf(hardware);
    }

    static MachineFingerprint ofThisMachine() {
        return read(Path.of("/"));
    }

    /// @param root the directory that contains `/etc`, `/sys` and `/proc`
    static MachineFingerprint read(Path root) {
        Set<String> hardware = new TreeSet<>();
        text(root.resolve("proc/device-tree/serial-number")).ifPresent(it -> hardware.add(hash("serial", it)));
        try (DirectoryStream<Path> cards = Files.newDirectoryStream(root.resolve("sys/class/net"))) {
            for (Path card : cards) {
                // Skip virtual interfaces such as bridges and tunnels, which have no device and no stable address.
                if (!Files.exists(card.resolve("device")) || hardware.size() >= MAX_NETWORK_CARDS) continue;
                text(card.resolve("address"))
                        .filter(address -> !address.equals("00:00:00:00:00:00"))
                        .ifPresent(it -> hardware.add(hash("card", it)));
            }
        } catch (IOException none) {
            // No network cards are visible on this machine.
        }
        return new MachineFingerprint(text(root.resolve("etc/machine-id")).map(it -> hash("machine-id", it)), hardware);
    }

    /// Returns whether both fingerprints may belong to the same machine. They still match after a network card is
    /// added or the operating system is reinstalled. If they have no comparable identifiers, the result is true.
    boolean mayBeSameMachine(MachineFingerprint before) {
        if (!hardware.isEmpty() && !before.hardware.isEmpty())
            return hardware.stream().anyMatch(before.hardware::contains);
        return machineId.isEmpty() || before.machineId.isEmpty() || machineId.equals(before.machineId);
    }

    /// Adds the previously seen identifiers, because a removed network card may be installed again.
    MachineFingerprint merge(MachineFingerprint before) {
        Set<String> all = new TreeSet<>(hardware);
        before.hardware.stream()
                .limit(Math.max(0, MAX_NETWORK_CARDS - all.size()))
                .forEach(all::add);
        return new MachineFingerprint(machineId.or(before::machineId), all);
    }

    private static Optional<String> text(Path file) {
        try {
            String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .replace("\0", "")
                    .strip();
            return text.isEmpty() ? Optional.empty() : Optional.of(text);
        } catch (IOException unknown) {
            return Optional.empty();
        }
    }

    private static String hash(String kind, String value) {
        byte[] digest = Digests.sha256("carrel " + kind + " " + value);
        return HexFormat.of().formatHex(digest, 0, 8);
    }
}
