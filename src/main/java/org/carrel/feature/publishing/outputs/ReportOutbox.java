package org.carrel.feature.publishing.outputs;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the unsent emails about runs across a restart, because a long list of subscribers takes many minutes. Each
/// email is an empty file whose name describes it.
record ReportOutbox(Path directory) {
    private static final Logger log = LoggerFactory.getLogger(ReportOutbox.class);

    /// @param topic `FAILED`, `UPDATED`, or the ID of the run that has written the email. Equal emails are sent once
    record Unsent(String guid, int version, String topic, UserId user) {
        static final String FAILED = "failed";
        static final String UPDATED = "updated";

        boolean isOfRun() {
            return !topic.equals(FAILED) && !topic.equals(UPDATED);
        }

        private static Unsent parse(String fileName) {
            String[] fields = fileName.split(" ", 4);
            if (fields.length < 4) throw new IllegalArgumentException("too few fields");
            return new Unsent(fields[0], Integer.parseInt(fields[1]), fields[2], new UserId(fields[3]));
        }

        private String fileName() {
            return guid + " " + version + " " + topic + " " + user.value();
        }
    }

    /// A full disk must not keep the email from being sent, so a failure is only logged.
    void add(Unsent email, Instant now) {
        try {
            Path file = Files.createDirectories(directory).resolve(email.fileName());
            Files.setLastModifiedTime(Files.writeString(file, ""), FileTime.from(now));
        } catch (IOException failed) {
            log.warn("could not save an unsent email app={} cause={}", email.guid, failed.toString());
        }
    }

    void remove(Unsent email) throws IOException {
        Files.deleteIfExists(directory.resolve(email.fileName()));
    }

    /// Returns the wanted emails that were added since this time, and deletes the others.
    List<Unsent> retainSince(Instant oldest, Predicate<Unsent> isWanted) throws IOException {
        List<Unsent> emails = new ArrayList<>();
        if (!Files.isDirectory(directory)) return emails;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files)
                try {
                    Unsent email = Unsent.parse(file.getFileName().toString());
                    if (!isWanted.test(email)
                            || Files.getLastModifiedTime(file).toInstant().isBefore(oldest)) remove(email);
                    else emails.add(email);
                } catch (NoSuchFileException _) {
                    // The email has just been sent.
                } catch (IllegalArgumentException _) {
                    log.warn("ignored an unknown file among the unsent emails file={}", file);
                }
        }
        return emails;
    }
}
