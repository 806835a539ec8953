package org.carrel.backup;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.carrel.age.AgeOutput;
import org.carrel.age.Lock;
import org.carrel.port.Troubles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a backup whenever one is due, and deletes the oldest when there are more than are to be kept. Which ones there
/// are is read from the directory, so nothing else has to be remembered.
public final class BackupCalendar implements Troubles, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackupCalendar.class);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("'carrel-'yyyyMMdd'T'HHmmss'Z.age'").withZone(ZoneOffset.UTC);
    private static final String UNFINISHED = ".part";
    /// By then the other machines are known: a backup without them would look whole.
    private static final Duration FIRST_LOOK = Duration.ofMinutes(5);

    private static final Duration LOOK = Duration.ofSeconds(30);
    /// after one that failed
    private static final Duration AGAIN = Duration.ofHours(1);

    private final Plan plan;
    private final Part all;
    private final InstantSource time;
    private Optional<Thread> thread = Optional.empty();
    private volatile Optional<Trouble> trouble = Optional.empty();

    /// @param to   directory
    /// @param keep how many stay
    public record Plan(BackupTimes times, Path to, Lock lock, int keep) {}

    /// @param all of the whole cluster
    public static BackupCalendar open(Plan plan, Part all, InstantSource time) {
        BackupCalendar calendar = new BackupCalendar(plan, all, time);
        calendar.thread = Optional.of(Thread.ofVirtual().name("backup-calendar").start(calendar::run));
        return calendar;
    }

    /// Looks when it is told to.
    BackupCalendar(Plan plan, Part all, InstantSource time) {
        this.plan = plan;
        this.all = all;
        this.time = time;
    }

    private void run() {
        try {
            Thread.sleep(FIRST_LOOK);
            while (true) Thread.sleep(look() ? LOOK : AGAIN);
        } catch (InterruptedException closing) {
            // a backup that was under way stays unfinished, and the next run deletes it
        }
    }

    /// @return false when it failed
    boolean look() throws InterruptedException {
        try {
            if (isDue()) make();
            return true;
        } catch (IOException | RuntimeException failed) {
            log.error("backup failed target_directory={} cause=\"{}\"", plan.to(), failed.toString());
            trouble = Optional.of(new Trouble(
                    "backup",
                    "could not write a backup to " + plan.to() + ": " + why(failed),
                    "fix the cause, and check that the directory is owned by the user that Carrel runs as."
                            + " Carrel tries again in one hour; to create a backup now, run: carrel backup FILE"));
            return false;
        }
    }

    /// The messages of the JDK's exceptions about files are bare paths.
    private static String why(Exception failed) {
        return failed instanceof FileSystemException file && file.getReason() == null
                ? file.getClass().getSimpleName() + " at " + file.getFile()
                : String.valueOf(failed.getMessage());
    }

    private boolean isDue() throws IOException {
        TreeMap<Instant, Path> archives = archives();
        Instant newest = archives.isEmpty() ? Instant.MIN : archives.lastKey();
        return newest.isBefore(plan.times().latest(time.instant()));
    }

    private void make() throws IOException, InterruptedException {
        deleteUnfinished();
        Instant began = time.instant();
        Path file = plan.to().resolve(TIME.format(began));
        Path unfinished = file.resolveSibling(file.getFileName() + UNFINISHED);
        Files.createFile(
                unfinished, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        List<String> missing;
        try {
            try (OutputStream archive = new AgeOutput(
                    new BufferedOutputStream(Files.newOutputStream(unfinished), 256 << 10), plan.lock())) {
                missing = all.write(archive);
            }
            Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(unfinished);
        }
        log.info(
                "backup created file={} bytes={} missing={} took_s={}",
                file,
                Files.size(file),
                missing.size(),
                Duration.between(began, time.instant()).toSeconds());
        missing.forEach(what -> log.warn("backup is incomplete: {}", what));
        trouble = missing.isEmpty()
                ? Optional.empty()
                : Optional.of(new Trouble(
                        "backup",
                        "the backup " + file + " is incomplete: " + missing.getFirst()
                                + (missing.size() == 1 ? "" : ", and " + (missing.size() - 1) + " more"),
                        "see the log for a full list of what was not backed up. Fix the"
                                + " cause, then create a new backup with: carrel backup FILE"));
        deleteOld();
    }

    /// Of a program that was ended meanwhile.
    private void deleteUnfinished() throws IOException {
        try (DirectoryStream<Path> left = Files.newDirectoryStream(plan.to(), "carrel-*.age" + UNFINISHED)) {
            for (Path file : left) Files.delete(file);
        }
    }

    private void deleteOld() throws IOException {
        TreeMap<Instant, Path> archives = archives();
        while (archives.size() > plan.keep())
            Files.deleteIfExists(archives.pollFirstEntry().getValue());
    }

    /// By when they were begun; other files are somebody else's.
    private TreeMap<Instant, Path> archives() throws IOException {
        TreeMap<Instant, Path> archives = new TreeMap<>();
        try (Stream<Path> files = Files.list(plan.to())) {
            for (Path file : files.toList())
                try {
                    archives.put(TIME.parse(file.getFileName().toString(), Instant::from), file);
                } catch (DateTimeException other) {
                    // not one of these
                }
        }
        return archives;
    }

    @Override
    public List<Trouble> present() {
        return trouble.stream().toList();
    }

    @Override
    public void close() {
        thread.ifPresent(Thread::interrupt);
    }
}
