package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.backup.age.Lock;
import org.carrel.base.Troubles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a backup whenever one is due, and then deletes the expired ones. All state is in the `BackupDirectory`.
public final class BackupCalendar implements Troubles, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(BackupCalendar.class);
    /// Gives this node time to join its cluster.
    private static final Duration FIRST_CHECK = Duration.ofMinutes(5);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);
    private static final Duration RETRY_INTERVAL = Duration.ofHours(1);

    private final Plan plan;
    private final BackupDirectory directory;
    private final Writer writer;
    private final InstantSource time;
    private Optional<Thread> thread = Optional.empty();
    private volatile Optional<Trouble> trouble = Optional.empty();

    /// @param to   the directory
    /// @param keep the number of newest backups to keep
    public record Plan(BackupTimes times, Path to, Lock lock, int keep) {}

    /// Writes an unencrypted archive of the whole cluster.
    public interface Writer {
        BackupOutcome write(OutputStream to) throws IOException, InterruptedException;
    }

    public static BackupCalendar open(Plan plan, Writer writer, InstantSource time) {
        BackupCalendar calendar = new BackupCalendar(plan, writer, time);
        calendar.thread = Optional.of(Thread.ofVirtual().name("backup-calendar").start(calendar::run));
        return calendar;
    }

    /// Starts no thread; the caller calls `look`.
    BackupCalendar(Plan plan, Writer writer, InstantSource time) {
        this.plan = plan;
        this.directory = new BackupDirectory(plan.to());
        this.writer = writer;
        this.time = time;
    }

    private void run() {
        try {
            Thread.sleep(FIRST_CHECK);
            while (true) Thread.sleep(look() ? CHECK_INTERVAL : RETRY_INTERVAL);
        } catch (InterruptedException closing) {
            // The next backup deletes an unfinished file.
        }
    }

    /// Makes a backup if one is due.
    /// @return false if it failed
    boolean look() throws InterruptedException {
        try {
            if (directory.backups().ceiling(plan.times().latest(time.instant())) == null) make();
            // Read from the directory, so that the alert survives a restart.
            trouble = directory.backups().reversed().stream().findFirst().flatMap(this::incomplete);
            return true;
        } catch (IOException | RuntimeException failed) {
            log.error("backup failed target_directory={} cause=\"{}\"", plan.to(), failed.toString());
            trouble = Optional.of(new Trouble(
                    "backup",
                    "could not write a backup to " + plan.to() + ": " + cause(failed),
                    "fix the cause, and check that the directory is owned by the user that Carrel runs as."
                            + " Carrel tries again in one hour; to create a backup now, run: carrel backup FILE"));
            return false;
        }
    }

    /// The message of a `FileSystemException` is often only a path.
    private static String cause(Exception failed) {
        return failed instanceof FileSystemException file && file.getReason() == null
                ? file.getClass().getSimpleName() + " at " + file.getFile()
                : String.valueOf(failed.getMessage());
    }

    private void make() throws IOException, InterruptedException {
        Instant started = time.instant();
        List<String> missing = directory.write(started, plan.lock(), writer).missing();
        log.info(
                "backup created file={} bytes={} missing={} took_s={}",
                directory.file(started),
                Files.size(directory.file(started)),
                missing.size(),
                Duration.between(started, time.instant()).toSeconds());
        missing.forEach(what -> log.warn("backup is incomplete: {}", what));
        directory.deleteExpired(plan.keep());
    }

    private Optional<Trouble> incomplete(Instant started) {
        List<String> missing = directory.outcome(started).missing();
        if (missing.isEmpty()) return Optional.empty();
        return Optional.of(new Trouble(
                "backup",
                "the backup " + directory.file(started) + " is incomplete: " + missing.getFirst()
                        + (missing.size() == 1 ? "" : ", and " + (missing.size() - 1) + " more"),
                "see the log for a full list of what was not backed up. Fix the"
                        + " cause, then create a new backup with: carrel backup FILE"));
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
