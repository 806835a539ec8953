package org.carrel.launch.root.files;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.carrel.base.Threads;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.storage.FileWorkers;

/// One run of `files.pl`. Separate threads use the worker's pipes, so the caller returns even if the worker hangs.
public final class FileWorkerProcess {
    /// The worker runs outside the session's control group, so it needs its own memory limit (256 MB).
    private static final String LAUNCH_SCRIPT = "ulimit -d 262144; exec perl -e \"$@\"";

    /// How long a canceled worker may take to clean up.
    private static final Duration EXIT_GRACE_PERIOD = Duration.ofSeconds(2);

    private final UserProgram program;
    private volatile long lastActivityNanos = System.nanoTime();
    /// The standard error of a worker that ended without any output. A running worker reports failures as frames.
    private volatile String startError = "";

    private FileWorkerProcess(UserProgram program) {
        this.program = program;
    }

    /// @param roots the directories in which the worker operates, by the time of their version
    public static FileWorkerProcess start(
            OptionalInt uid, OptionalInt folderGid, FileWorkers.Access access, Map<Instant, Path> roots)
            throws IOException {
        List<String> command =
                new ArrayList<>(List.of("/bin/sh", "-c", LAUNCH_SCRIPT, "carrel-files", script(), access.name()));
        roots.forEach((time, root) -> command.addAll(List.of(
                Long.toString(time.toEpochMilli()), root.toAbsolutePath().toString())));
        Map<String, String> environment = Map.of("LC_ALL", "C", "GROUP_FOLDER", folderGid.isPresent() ? "1" : "0");
        return new FileWorkerProcess(UserProgram.start(uid, folderGid, command, environment, _ -> {}));
    }

    private static String script() throws IOException {
        try (InputStream script = FileWorkerProcess.class.getResourceAsStream("/launch/root/files.pl")) {
            if (script == null) throw new IOException("files.pl is missing from this Carrel installation");
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// @param onExit runs when the worker is gone. On a hung disk, that can be long after this method has returned
    public void relay(InputStream from, OutputStream to, Runnable onExit) throws IOException, InterruptedException {
        Threads.startDaemon("files-in", () -> feed(from));
        Thread output = Threads.startDaemon("files-out", () -> {
            try (program) {
                if (!copy(program.output(), to)) startError = program.errorOutput();
            } catch (IOException canceled) {
                // The caller no longer wants the output.
            } finally {
                onExit.run();
            }
        });
        try {
            while (!output.join(EXIT_GRACE_PERIOD))
                if (System.nanoTime() - lastActivityNanos > FileWorkers.IDLE_TIMEOUT.toNanos())
                    throw new IOException("the file operation made no progress");
            if (!startError.isEmpty())
                throw new IOException("could not start the file worker (" + startError
                        + "); an administrator must make sure that Perl and its standard modules are installed");
        } finally {
            program.killAfter(Duration.ZERO);
        }
    }

    private void feed(InputStream from) throws InterruptedException {
        try (OutputStream input = program.input()) {
            copy(from, input);
        } catch (IOException ended) {
            // If the worker has failed, its output gives the reason.
        }
        program.killAfter(EXIT_GRACE_PERIOD);
    }

    /// @return false if there was nothing to copy
    private boolean copy(InputStream from, OutputStream to) throws IOException {
        boolean hasCopied = false;
        byte[] bytes = new byte[64 << 10];
        for (int read = from.read(bytes); read >= 0; read = from.read(bytes)) {
            to.write(bytes, 0, read);
            to.flush();
            lastActivityNanos = System.nanoTime();
            hasCopied = true;
        }
        return hasCopied;
    }
}
