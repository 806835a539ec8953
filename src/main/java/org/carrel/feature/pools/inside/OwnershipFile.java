package org.carrel.feature.pools.inside;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.carrel.feature.pools.model.Ownership;
import org.carrel.feature.pools.model.OwnershipRecord;
import org.carrel.domain.user.UserId;
import org.carrel.base.file.AtomicFile;
import org.carrel.feature.pools.service.OrderWords;
import org.jspecify.annotations.Nullable;

/// The ownership record on the machine's disk, replaced as a whole. It outlives the agent and each time the machine is
/// off.
public final class OwnershipFile {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;

    /// @param directory made when it isn't there
    public OwnershipFile(Path directory) throws IOException {
        Files.createDirectories(directory);
        this.file = directory.resolve("claim.json");
    }

    /// @param boot  since which the machine is on
    /// @param since when it became whose it is
    record Page(String boot, OwnershipRecord book, Instant since) {}

    record Line(
            String boot, long epoch, String whose, @Nullable String user, String since) {}

    /// @throws IOException when it is there and can't be read: then nobody knows whose the machine is
    Optional<Page> read() throws IOException {
        if (Files.notExists(file)) return Optional.empty();
        Line line = JSON.readValue(file.toFile(), Line.class);
        Ownership whose = switch (line.whose()) {
            case "preparing" -> new Ownership.Preparing();
            case "free" -> new Ownership.Free();
            case "held" -> new Ownership.Held(new UserId(String.valueOf(line.user())));
            case "resting" -> new Ownership.Resting();
            case "retired" -> new Ownership.Retired();
            default -> throw new IOException(file + " is damaged");
        };
        return Optional.of(
                new Page(line.boot(), new OwnershipRecord(line.epoch(), whose), Instant.parse(line.since())));
    }

    void write(Page page) throws IOException {
        OwnershipRecord book = page.book();
        String user = book.whose() instanceof Ownership.Held(var holder) ? holder.value() : null;
        Line line = new Line(
                page.boot(),
                book.epoch(),
                OrderWords.word(book.whose()),
                user,
                page.since().toString());
        AtomicFile.replace(file, JSON.writeValueAsBytes(line), "rw-r--r--");
    }
}
