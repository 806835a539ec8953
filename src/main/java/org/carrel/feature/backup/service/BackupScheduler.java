package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.file.WriteFault;
import org.carrel.feature.backup.age.AgeRecipient;
import org.carrel.feature.backup.model.Completeness;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a backup whenever one is due, and then deletes the expired ones. All state is in the `BackupDirectory`.
public final class BackupScheduler implements AlertSource, AutoCloseable {
    private static final AlertType FAILED = AlertType.error(
            "backup.failed",
            "could not write a backup to {directory}: {cause}",
            "fix the cause, and check that the directory is owned by the user that Carrel runs as. Carrel"
                    + " tries again within an hour; to create a backup now, run: carrel backup FILE");
    private static final AlertType INCOMPLETE = AlertType.error(
                    "backup.incomplete",
                    "the backup {file} is incomplete: {missing}",
                    "see the log for a full list of what was not backed up. Fix the cause,"
                            + " then create a new backup with: carrel backup FILE")
            // An unreadable file must not hide the later loss of a whole home or node.
            .per("completeness");

    private static final Logger log = LoggerFactory.getLogger(BackupScheduler.class);
    /// The delay between startup and the first check for a due backup. It gives this node time to join its cluster.
    private static final Duration INITIAL_DELAY = Duration.ofMinutes(5);

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);
    /// The delay doubles with each failure in a row.
    private static final Duration FIRST_RETRY_DELAY = Duration.ofMinutes(2);
    private static final Duration MAX_RETRY_DELAY = Duration.ofHours(1);

    private final Plan plan;
    private final BackupDirectory directory;
    private final Writer writer;
    private final InstantSource time;
    private final Loop loop = Loop.of("backup-calendar", FIRST_RETRY_DELAY, this::runRound);
    private Duration retryDelay = FIRST_RETRY_DELAY;
    private volatile Optional<Alert> alert = Optional.empty();
    private volatile boolean hasChecked;
    private volatile Optional<Instant> lastComplete = Optional.empty();

    /// @param to the directory to which backups are written
    /// @param keep the number of newest backups to keep
    public record Plan(BackupSchedule times, Path to, AgeRecipient lock, int keep) {}

    /// Writes an unencrypted archive of the whole cluster.
    public interface Writer {
        BackupOutcome write(OutputStream to) throws IOException, InterruptedException;
    }

    public static BackupScheduler open(Plan plan, Writer writer, InstantSource time) {
        BackupScheduler scheduler = new BackupScheduler(plan, writer, time);
        scheduler.loop.startAfter(Trigger.event(() -> {
            scheduler.findLastComplete();
            Thread.sleep(INITIAL_DELAY);
        }));
        return scheduler;
    }

    /// Creates a scheduler without a background thread. The caller must call `runIfDue`.
    BackupScheduler(Plan plan, Writer writer, InstantSource time) {
        this.plan = plan;
        this.directory = new BackupDirectory(plan.to());
        this.writer = writer;
        this.time = time;
    }

    private Trigger runRound() throws InterruptedException {
        if (runIfDue()) {
            retryDelay = FIRST_RETRY_DELAY;
            return Trigger.cadence(CHECK_INTERVAL);
        }
        Trigger retry = Trigger.pause(retryDelay);
        retryDelay = Collections.min(List.of(retryDelay.multipliedBy(2), MAX_RETRY_DELAY));
        return retry;
    }

    private void findLastComplete() {
        try {
            lastComplete = directory.backups().reversed().stream()
                    .filter(it -> directory.outcome(it).completeness() == Completeness.COMPLETE)
                    .findFirst();
        } catch (IOException | UncheckedIOException unreadable) {
            log.debug("could not list the backups target_directory={}", plan.to(), unreadable);
        }
    }

    /// Returns the time since the last complete backup started, or infinity if none is known.
    public double ageSeconds() {
        return lastComplete
                .map(it -> (double) it.until(time.instant()).toSeconds())
                .orElse(Double.POSITIVE_INFINITY);
    }

    /// Creates a backup if one is due.
    /// @return false if the backup failed
    boolean runIfDue() throws InterruptedException {
        try {
            if (directory.backups().ceiling(plan.times().lastDueTime(time.instant())) == null) createBackup();
            // Read from the directory, so that the alert survives a restart.
            alert = directory.backups().reversed().stream().findFirst().flatMap(this::alertIfIncomplete);
            findLastComplete();
            return true;
        } catch (IOException | RuntimeException failed) {
            log.error("backup failed target_directory={} cause=\"{}\"", plan.to(), failed.toString());
            alert = Optional.of(FAILED.with("directory", plan.to(), "cause", cause(failed)));
            return false;
        } finally {
            hasChecked = true;
        }
    }

    private static String cause(Exception failed) {
        return failed instanceof IOException io ? WriteFault.describe(io) : String.valueOf(failed.getMessage());
    }

    private void createBackup() throws IOException, InterruptedException {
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

    private Optional<Alert> alertIfIncomplete(Instant started) {
        BackupOutcome outcome = directory.outcome(started);
        List<String> missing = BackupOutcome.failures(outcome.missing());
        if (missing.isEmpty()) return Optional.empty();
        String more = missing.size() == 1 ? "" : ", and " + (missing.size() - 1) + " more";
        return Optional.of(INCOMPLETE.with(
                "file",
                directory.file(started),
                "missing",
                missing.getFirst() + more,
                "completeness",
                outcome.completeness()));
    }

    @Override
    public List<Alert> activeAlerts() {
        return alert.stream().toList();
    }

    @Override
    public boolean hasChecked() {
        return hasChecked;
    }

    @Override
    public void close() {
        loop.stop();
    }
}
