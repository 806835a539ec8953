package org.carrel.feature.pools.inside;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.carrel.base.file.AtomicFile;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.OwnershipRecord;
import org.carrel.feature.pools.service.MachineAgentProtocol;
import org.jspecify.annotations.Nullable;

/// Stores on a pool machine's disk who owns that machine. The record survives agent restarts and power cycles. The file
/// is replaced atomically.
public final class OwnershipFile {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;

    /// @param directory the file's directory, which is created if necessary
    public OwnershipFile(Path directory) throws IOException {
        Files.createDirectories(directory);
        this.file = directory.resolve("claim.json");
    }

    /// @param boot the ID of the boot during which the record was written
    /// @param since when the ownership last changed
    record State(String boot, OwnershipRecord ownership, Instant since) {}

    record Line(
            String boot, long epoch, String whose, @Nullable String user, String since) {}

    /// @throws IOException if the file exists but cannot be read, in which case the machine's owner is unknown
    Optional<State> read() throws IOException {
        if (Files.notExists(file)) return Optional.empty();
        Line line = JSON.readValue(file.toFile(), Line.class);
        Ownership whose = MachineAgentProtocol.ownership(line.whose(), line.user())
                .orElseThrow(() -> new IOException(file + " is damaged"));
        return Optional.of(
                new State(line.boot(), new OwnershipRecord(line.epoch(), whose), Instant.parse(line.since())));
    }

    void write(State state) throws IOException {
        OwnershipRecord ownership = state.ownership();
        String user = ownership.whose() instanceof Ownership.Held(var holder) ? holder.value() : null;
        Line line = new Line(
                state.boot(),
                ownership.epoch(),
                MachineAgentProtocol.word(ownership.whose()),
                user,
                state.since().toString());
        AtomicFile.replace(file, JSON.writeValueAsBytes(line), "rw-r--r--");
    }
}
