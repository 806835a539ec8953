package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.carrel.launch.Launcher;
import org.carrel.port.WrittenFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves what an ended session wrote to its working copy, before the copy is deleted. The files are read with the
/// session's own rights, so a link among them reveals nothing.
/// @param apart   every user has a separate uid
/// @param gateway reads the result
record WrittenFileCollector(boolean apart, SessionDirectory.FileOwner gateway) {
    private static final Logger log = LoggerFactory.getLogger(WrittenFileCollector.class);
    private static final int TIMEOUT_SECONDS = 20;

    /// A failure is only logged, because the session must be cleaned up in any case.
    void collect(SessionDirectory session, int uid) throws InterruptedIOException {
        if (!Files.exists(session.directory().resolve(Launcher.WORKING_COPY_SCRIPT)) || Files.exists(session.written()))
            return;
        Path unfinished = session.directory().resolve(".written");
        try (UserProgram collector =
                UserProgram.start(apart ? OptionalInt.of(uid) : OptionalInt.empty(), command(session), Map.of())) {
            CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(collector::kill);
            SessionDirectory.deleteFile(unfinished);
            try (OutputStream file = Files.newOutputStream(SessionDirectory.create(unfinished, 0600, ""))) {
                collector.output().transferTo(file);
            }
            collector.end("could not read the working copy");
            gateway.take(unfinished);
            Files.move(unfinished, session.written(), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failed) {
            log.warn(
                    "could not save the files that a session wrote session={} cause={}",
                    session.directory().getFileName(),
                    failed.toString());
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while saving the files that a session wrote");
        }
    }

    private static List<String> command(SessionDirectory session) throws IOException {
        try (InputStream script = WrittenFileCollector.class.getResourceAsStream("/workingcopy/collect.pl")) {
            if (script == null) throw new IOException("collect.pl is missing from this Carrel installation");
            return List.of(
                    "perl",
                    "-e",
                    new String(script.readAllBytes(), StandardCharsets.UTF_8),
                    session.tmp().toString(),
                    Integer.toString(WrittenFiles.MAX_FILES),
                    Integer.toString(WrittenFiles.MAX_BYTES));
        }
    }
}
