package org.carrel.feature.homes.service;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.carrel.base.file.AtomicFile;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.user.Owner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records which homes may have changes that are only in memory, with one file for each. A file from an earlier
/// boot means that the machine may have lost those changes, so the home is in doubt (ADR 134).
public final class UnflushedHomes {
    private static final Logger log = LoggerFactory.getLogger(UnflushedHomes.class);

    private final Path directory;
    private final String boot;
    private final BooleanSupplier isShuttingDown;
    private final Map<Owner, Mark> marks = new ConcurrentHashMap<>();
    /// A session can start during a transfer. Each home has its own lock, so that other starts do not wait.
    private final Map<Owner, Object> locks = new ConcurrentHashMap<>();

    /// @param flushed the last generation that was both replicated and flushed
    /// @param latest the last generation that a transfer may have sent
    record Mark(String boot, Lineage flushed, Lineage latest) {
        /// Returns false if the home has since been replaced, for example from a backup.
        boolean describes(Lineage home) {
            return home.equals(latest) || latest.includes(home) && home.includes(flushed);
        }
    }

    /// @param boot a line of text that changes whenever the machine starts
    /// @param isShuttingDown whether the whole machine is shutting down
    public UnflushedHomes(Path directory, String boot, BooleanSupplier isShuttingDown) {
        this.directory = directory;
        this.boot = boot;
        this.isShuttingDown = isShuttingDown;
        if (Files.notExists(directory)) return;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[!.]*")) {
            for (Path file : files) read(file);
        } catch (IOException failed) {
            log.error("could not list the unflushed home directories cause={}", failed.toString());
        }
    }

    private void read(Path file) {
        try {
            List<String> lines = Files.readAllLines(file);
            if (lines.size() < 3) throw new IOException("the file is incomplete");
            marks.put(
                    Owner.parse(String.valueOf(file.getFileName())),
                    new Mark(lines.get(0), Lineage.parse(lines.get(1)), Lineage.parse(lines.get(2))));
        } catch (IOException | IllegalArgumentException failed) {
            log.error("could not read the record of an unflushed home file={} cause={}", file, failed.toString());
        }
    }

    String boot() {
        return boot;
    }

    /// Returns the home's record if it is from an earlier boot.
    Optional<Mark> inDoubt(Owner user) {
        return Optional.ofNullable(marks.get(user)).filter(mark -> !mark.boot().equals(boot));
    }

    /// Call this method before the home's label gets the generation `next`.
    void recordAdvance(Owner user, Lineage current, Lineage next) throws IOException {
        synchronized (lockOf(user)) {
            Lineage flushed = Optional.ofNullable(marks.get(user))
                    .filter(mark -> mark.describes(current))
                    .map(Mark::flushed)
                    .orElse(current);
            write(user, new Mark(boot, flushed, next));
        }
    }

    /// Records that a session can change the home. A failure is only logged, because a home on a full
    /// disk must still be replicated.
    void recordUse(Owner user, Lineage current) {
        synchronized (lockOf(user)) {
            Mark known = marks.get(user);
            if (known == null || !known.describes(current)) writeUse(user, current);
        }
    }

    /// Works like `recordUse`, but keeps any existing record, because a transfer may have outdated `current`.
    void recordIfAbsent(Owner user, Lineage current) {
        synchronized (lockOf(user)) {
            if (!marks.containsKey(user)) writeUse(user, current);
        }
    }

    /// Records that a home has been replicated and flushed. Its record stays only if it is still in use.
    void recordFlush(Owner user, Lineage flushed, Predicate<Owner> isInUse) {
        synchronized (lockOf(user)) {
            if (isInUse.test(user)) writeUse(user, flushed);
            else remove(user);
        }
    }

    /// Returns false if a generation may have been sent without a flush after it.
    boolean isLastTransferFlushed(Owner user) {
        Mark mark = marks.get(user);
        return mark == null || mark.flushed().equals(mark.latest());
    }

    /// Records that a home has not changed since it was flushed. Its record stays only if it is still in use.
    void recordUnchanged(Owner user, Predicate<Owner> isInUse) {
        synchronized (lockOf(user)) {
            if (!isInUse.test(user)) remove(user);
        }
    }

    private Object lockOf(Owner user) {
        return locks.computeIfAbsent(user, _ -> new Object());
    }

    private void writeUse(Owner user, Lineage flushed) {
        try {
            write(user, new Mark(boot, flushed, flushed));
        } catch (IOException failed) {
            // The previous record stays, because it still protects the replica.
            log.warn("could not record an unflushed home user={} cause={}", user, failed.toString());
        }
    }

    /// Removes the records that only say that a home is in use, if the machine shuts down. After a regular
    /// reboot, they would give each user a folder of outdated files. Otherwise a power cut can still follow.
    void removeUsesAtShutdown() {
        if (marks.isEmpty() || !isShuttingDown.getAsBoolean()) return;
        marks.forEach((user, mark) -> {
            if (mark.boot().equals(boot) && mark.flushed().equals(mark.latest())) remove(user);
        });
    }

    private void write(Owner user, Mark mark) throws IOException {
        String text =
                String.join("\n", boot, mark.flushed().text(), mark.latest().text()) + "\n";
        if (Files.notExists(directory))
            AtomicFile.sync(Files.createDirectories(directory).resolve(".."));
        AtomicFile.replace(directory.resolve(user.value()), text.getBytes(StandardCharsets.UTF_8));
        marks.put(user, mark);
    }

    /// A failure is only logged. The remaining file causes at most a needless comparison.
    void remove(Owner user) {
        synchronized (lockOf(user)) {
            if (marks.remove(user) == null) return;
            try {
                Files.deleteIfExists(directory.resolve(user.value()));
                AtomicFile.sync(directory);
            } catch (IOException failed) {
                log.warn("could not remove the record of an unflushed home user={} cause={}", user, failed.toString());
            }
        }
    }

    void retain(Predicate<Owner> isRelevant) {
        for (Owner user : List.copyOf(marks.keySet())) if (!isRelevant.test(user)) remove(user);
    }
}
