package org.carrel.feature.backup.service;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.Durable;
import org.carrel.base.file.FileModes;
import org.carrel.base.json.Json;
import org.carrel.feature.backup.age.AgeOutputStream;
import org.carrel.feature.backup.age.AgeRecipient;
import org.carrel.feature.backup.model.BackupRetention;
import org.carrel.feature.backup.model.Completeness;

/// The directory of scheduled backups. Files with other names are never touched.
///
///     carrel-TIME.age         a backup
///     carrel-TIME.age.part    a backup that is being written
///     .carrel-TIME.age.json   its `BackupOutcome`, stored separately because Carrel cannot decrypt the backup
record BackupDirectory(Path path) {
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("'carrel-'yyyyMMdd'T'HHmmss'Z.age'").withZone(ZoneOffset.UTC);
    private static final String UNFINISHED = ".part";

    /// Returns the start times of the backups.
    NavigableSet<Instant> backups() throws IOException {
        NavigableSet<Instant> backups = new TreeSet<>();
        try (Stream<Path> files = Files.list(path)) {
            for (Path file : files.toList())
                try {
                    backups.add(NAME.parse(file.getFileName().toString(), Instant::from));
                } catch (DateTimeException other) {
                    // This file is not a scheduled backup.
                }
        }
        return backups;
    }

    Path file(Instant started) {
        return path.resolve(NAME.format(started));
    }

    private Path outcomeFile(Instant started) {
        return path.resolve("." + NAME.format(started) + ".json");
    }

    BackupOutcome outcome(Instant started) {
        try {
            return Json.readResponse(Files.readAllBytes(outcomeFile(started)), BackupOutcome.class);
        } catch (IOException missingOrDamaged) {
            return BackupOutcome.UNKNOWN;
        }
    }

    BackupOutcome write(Instant started, AgeRecipient lock, BackupScheduler.Writer writer)
            throws IOException, InterruptedException {
        deleteUnfinished();
        Path unfinished = path.resolve(NAME.format(started) + UNFINISHED);
        Files.createFile(unfinished, FileModes.PRIVATE_FILE);
        try {
            BackupOutcome outcome;
            try (OutputStream archive =
                    new AgeOutputStream(new BufferedOutputStream(Files.newOutputStream(unfinished), 256 << 10), lock)) {
                outcome = writer.write(archive);
            }
            // Older backups are deleted next, so this one must survive a power failure.
            Durable.rename(unfinished, file(started));
            AtomicFile.replace(outcomeFile(started), Json.bytes(outcome));
            return outcome;
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private void deleteUnfinished() throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path, "carrel-*.age" + UNFINISHED)) {
            for (Path file : files) Files.delete(file);
        }
    }

    void deleteExpired(int keep) throws IOException {
        Map<Instant, Completeness> backups = new HashMap<>();
        for (Instant started : backups()) backups.put(started, outcome(started).completeness());
        for (Instant started : BackupRetention.expired(backups, keep)) {
            Files.deleteIfExists(file(started));
            Files.deleteIfExists(outcomeFile(started));
        }
    }
}
