package org.carrel.launch.root.files;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.carrel.launch.WorkingCopyRules;
import org.carrel.launch.root.accounts.UserFileDeleter;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.host.PerlScript;
import org.carrel.launch.root.host.SessionDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the files that a session wrote to its working copy of an app. This happens after the session ends and before
/// the working copy is deleted. The files are read with the session's own privileges, so a symbolic link cannot expose
/// other users' files.
/// @param separateUids whether each user has a separate uid
/// @param gateway the system user who must be able to read the result
public record WrittenFileCollector(boolean separateUids, SessionDirectory.FileOwner gateway) {
    private static final Logger log = LoggerFactory.getLogger(WrittenFileCollector.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int MAX_NAMES = 50;
    /// A size limit that even an empty file exceeds, so that only file names are collected.
    private static final int NO_CONTENT = -1;

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private interface Content {
        void writeTo(OutputStream to) throws IOException, InterruptedException;
    }

    /// Saves the files that the session wrote, and then empties the session's directory even if saving failed.
    ///
    /// If the disk is full or too slow, the method saves only the file names. It writes the names after emptying
    /// the directory, when disk space is free again.
    public void collectAndEmpty(SessionDirectory session, int uid, UserFileDeleter deleter) throws IOException {
        ByteArrayOutputStream names = new ByteArrayOutputStream();
        if (Files.exists(session.directory().resolve(WorkingCopyRules.SCRIPT)) && !Files.exists(session.written())) {
            Content files =
                    to -> run(command(session, WorkingCopyRules.MAX_FILES, WorkingCopyRules.MAX_BYTES), uid, to);
            if (!attempt(session, () -> save(session, files)))
                attempt(session, () -> run(command(session, MAX_NAMES, NO_CONTENT), uid, names));
        }
        try {
            session.deleteAllButLog(uid, deleter::deleteContents);
        } finally {
            if (names.size() > 0) attempt(session, () -> save(session, names::writeTo));
        }
    }

    private void run(List<String> command, int uid, OutputStream to) throws IOException, InterruptedException {
        UserProgram.describe(separateUids ? OptionalInt.of(uid) : OptionalInt.empty(), command).stream(TIMEOUT, to)
                .requireSuccess("could not read the working copy");
    }

    private void save(SessionDirectory session, Content content) throws IOException, InterruptedException {
        Path unfinished = session.directory().resolve(".written");
        Files.deleteIfExists(unfinished);
        try (OutputStream file = Files.newOutputStream(SessionDirectory.createFile(unfinished, 0600, ""))) {
            content.writeTo(file);
        }
        gateway.chown(unfinished);
        Files.move(unfinished, session.written(), StandardCopyOption.ATOMIC_MOVE);
    }

    /// @return whether the step succeeded
    private static boolean attempt(SessionDirectory session, Step step) throws InterruptedIOException {
        try {
            step.run();
            return true;
        } catch (IOException failed) {
            log.warn(
                    "could not save the files that a session wrote session={} cause={}",
                    session.directory().getFileName(),
                    failed.toString());
            return false;
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while saving the files that a session wrote");
        }
    }

    private static List<String> command(SessionDirectory session, int maxFiles, int maxBytes) throws IOException {
        return PerlScript.command("collect.pl", session.tmp(), maxFiles, maxBytes);
    }
}
