package org.carrel.session.agent.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.WriteFault;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores each session's record in two files, `journal/<id>/record` and `journal/<id>/record.bak`. Every update writes
/// the files one after the other, so a crash leaves at least one intact. A damaged file is repaired from the other
/// file.
///
/// `SessionRuntime.change` serializes the writes for each session.
public final class SessionJournal {
    private static final Logger log = LoggerFactory.getLogger(SessionJournal.class);
    private static final String SECRETS_MARKER = "has-secrets";
    public static final String RECORD = "record";
    public static final String BACKUP = "record.bak";

    private final Path root;
    private final Path state;
    private final Path epochFile;
    private final Path drainFile;

    /// The result of reading the journal.
    /// @param unreadable the sessions for which neither `record` nor `record.bak` could be read
    /// @param unwritten the sessions whose first record was never written. Nothing was launched for these sessions
    public record Contents(List<SessionRecord> records, List<SessionId> unreadable, List<SessionId> unwritten) {}

    private SessionJournal(Path root, Path state) {
        this.root = root;
        this.state = state;
        this.epochFile = state.resolve("epoch");
        this.drainFile = state.resolve("drained");
    }

    public static SessionJournal open(Path stateDirectory) throws IOException {
        Path root = stateDirectory.resolve("journal");
        Files.createDirectories(root);
        WriteFault.ensurePermissions(root, "rwx------");
        return new SessionJournal(root, stateDirectory);
    }

    /// Returns whether a stopped agent may have left sessions running. This changes no file, so root can call it.
    /// @param hasExited whether a launched session is known to have no processes
    public static boolean mayHaveRunningSessions(Path stateDirectory, Predicate<Handle> hasExited) throws IOException {
        Path root = stateDirectory.resolve("journal");
        if (!Files.isDirectory(root)) return false;
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(root, Files::isDirectory)) {
            for (Path directory : directories) {
                String name = directory.getFileName().toString();
                if (!SessionId.isWellFormed(name) || isEmpty(directory)) continue;
                boolean hasEnded = read(directory.resolve(RECORD), new SessionId(name), directory)
                        .filter(it -> it.progress().endedAt().isPresent()
                                || it.handle().filter(hasExited).isPresent())
                        .isPresent();
                if (!hasEnded) return true;
            }
        }
        return false;
    }

    /// Writes the record and syncs it to disk before returning.
    public void write(SessionRecord record) throws IOException {
        byte[] bytes = SessionRecordFormat.write(record);
        Path directory = root.resolve(record.id().value());
        if (!Files.isDirectory(directory)) {
            Files.createDirectory(directory);
            AtomicFile.sync(root);
        }
        AtomicFile.replace(directory.resolve(RECORD), directory.resolve(BACKUP), bytes);
    }

    /// Returns the directory for a session's records and rotated logs. The directory is created when the first
    /// record is written.
    public Path directory(SessionId id) {
        return root.resolve(id.value());
    }

    public void delete(SessionId id) throws IOException {
        Path directory = root.resolve(id.value());
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) Files.delete(file);
        } catch (NoSuchFileException e) {
            return;
        }
        Files.delete(directory);
    }

    /// Reads all records and repairs damaged files where possible. A damaged record does not prevent the others
    /// from being read.
    public Contents read() throws IOException {
        List<SessionRecord> records = new ArrayList<>();
        List<SessionId> unreadable = new ArrayList<>();
        List<SessionId> unwritten = new ArrayList<>();
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(root, Files::isDirectory)) {
            for (Path directory : directories) {
                String name = directory.getFileName().toString();
                if (!SessionId.isWellFormed(name)) {
                    log.warn("ignored an unexpected directory in the session journal name={}", name);
                    continue;
                }
                SessionId id = new SessionId(name);
                removeUnfinished(directory);
                if (isEmpty(directory)) {
                    unwritten.add(id);
                    continue;
                }
                Optional<SessionRecord> record = read(directory, id);
                record.ifPresentOrElse(records::add, () -> unreadable.add(id));
            }
        }
        return new Contents(records, unreadable, unwritten);
    }

    /// Deletes the temporary files of writes that a crash interrupted. Those writes were never committed.
    private static void removeUnfinished(Path directory) {
        try (DirectoryStream<Path> unfinished = Files.newDirectoryStream(directory, "*" + AtomicFile.TEMP_SUFFIX)) {
            for (Path file : unfinished) Files.delete(file);
        } catch (IOException | DirectoryIteratorException e) {
            log.warn(
                    "could not delete incomplete session record session={} cause={}",
                    directory.getFileName(),
                    e.toString());
        }
    }

    /// Records that the session receives personal secrets, but nothing about them.
    public void recordSecrets(SessionId id) throws IOException {
        AtomicFile.replace(directory(id).resolve(SECRETS_MARKER), new byte[0]);
    }

    public boolean hasSecrets(SessionId id) {
        return Files.exists(directory(id).resolve(SECRETS_MARKER));
    }

    /// Returns whether an administrator has drained this node.
    public boolean isDrained() {
        return Files.exists(drainFile);
    }

    /// Saves the drain state and syncs it to disk before returning.
    public void setDrained(boolean on) throws IOException {
        if (on) AtomicFile.replace(drainFile, "drained by an administrator\n".getBytes(StandardCharsets.US_ASCII));
        else if (Files.deleteIfExists(drainFile)) AtomicFile.sync(state);
    }

    /// Increments and returns the number of times that the agent has started on this node. The new value is
    /// returned even if it cannot be saved.
    /// @param onWriteFailure receives the exception if the value cannot be saved
    public long incrementEpoch(Consumer<IOException> onWriteFailure) {
        long before = 0;
        try {
            before = Long.parseLong(
                    Files.readString(epochFile, StandardCharsets.US_ASCII).trim());
        } catch (NoSuchFileException e) {
            log.info(
                    "assuming that this node is starting for the first time, because its restart counter was not"
                            + " found file={}",
                    epochFile);
        } catch (IOException | NumberFormatException e) {
            log.warn("could not read this node's restart counter file={} cause={}", epochFile, e.toString());
        }
        try {
            AtomicFile.replace(epochFile, Long.toString(before + 1).getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            onWriteFailure.accept(e);
            log.warn("could not write this node's restart counter file={} cause={}", epochFile, e.toString());
        }
        return before + 1;
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            return !files.iterator().hasNext();
        }
    }

    private Optional<SessionRecord> read(Path directory, SessionId id) {
        Optional<SessionRecord> primary = read(directory.resolve(RECORD), id, directory);
        Optional<SessionRecord> backup = read(directory.resolve(BACKUP), id, directory);
        if (primary.isPresent() && primary.equals(backup)) return primary;
        // The primary file is written before the backup, so the primary is newer if they differ.
        Optional<SessionRecord> good = primary.or(() -> backup);
        good.ifPresent(record -> {
            try {
                write(record);
                log.warn(
                        "repaired a damaged session record by using its backup copy session={} from={}",
                        id,
                        primary.isPresent() ? RECORD : BACKUP);
            } catch (IOException e) {
                log.warn("could not repair session record session={} cause={}", id, e.toString());
            }
        });
        return good;
    }

    private static Optional<SessionRecord> read(Path file, SessionId id, Path directory) {
        try (InputStream in = Files.newInputStream(file)) {
            SessionRecord record = SessionRecordFormat.read(in.readNBytes(SessionRecordFormat.MAX_BYTES + 64));
            if (!record.id().equals(id)) throw new IOException("the record belongs to session " + record.id());
            return Optional.of(record);
        } catch (IOException e) {
            log.warn(
                    "could not read session record session={} file={} cause={}",
                    id,
                    directory.relativize(file),
                    e.toString());
            return Optional.empty();
        }
    }
}
