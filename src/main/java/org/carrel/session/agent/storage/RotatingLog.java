package org.carrel.session.agent.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.carrel.domain.app.ContentKey;
import org.carrel.launch.LogFile;
import org.carrel.launch.WorkloadLog;

/// Reads the tail of a session's log and rotates the log. Rotation copies and truncates the file, because the workload
/// keeps it open for appending. Symbolic links are never followed, because they could point to another user's files.
/// @param current the log to which the workload writes
/// @param rotatedDirectory the directory for rotated logs, of which `log.1` is the newest
/// @param maxBytes the size in bytes above which the log is rotated
/// @param maxRotatedFiles the number of rotated logs to keep
public record RotatingLog(WorkloadLog current, Path rotatedDirectory, long maxBytes, int maxRotatedFiles) {
    public static final int MAX_LINES = 10_000;

    /// Returns the last lines of the log, oldest first, or an empty list if there is no log. Long lines are
    /// truncated, and content keys are hidden.
    /// @param lines the number of lines to return, capped at `MAX_LINES`
    public List<String> tail(int lines) throws IOException {
        return read(Math.clamp(lines, 0, MAX_LINES)).stream()
                .map(ContentKey::redact)
                .toList();
    }

    private List<String> read(int wanted) throws IOException {
        List<String> tail = current.tail(wanted);
        if (tail.size() >= wanted || maxRotatedFiles == 0) return tail;
        List<String> all = new ArrayList<>(new LogFile(rotatedDirectory.resolve("log.1")).tail(wanted - tail.size()));
        all.addAll(tail);
        return all;
    }

    /// If the log exceeds the size limit, copies the log and then truncates it. Output that is written between
    /// these two steps is lost.
    /// @return whether the log was rotated
    public boolean rotate() throws IOException {
        // A launcher that stores logs elsewhere limits their size itself.
        if (!(current instanceof LogFile(var file)) || current.size() <= maxBytes) return false;
        try {
            if (maxRotatedFiles > 0) {
                for (int i = maxRotatedFiles - 1; i >= 1; i--) shift(i, i + 1);
                copyTail(file, rotatedDirectory.resolve("log.1"));
            }
        } finally {
            // Truncate even if the copy failed. On a full disk, freeing space matters more than keeping the output.
            try (FileChannel log = FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                log.truncate(0);
            }
        }
        return true;
    }

    private void shift(int from, int to) throws IOException {
        try {
            Files.move(
                    rotatedDirectory.resolve("log." + from),
                    rotatedDirectory.resolve("log." + to),
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (NoSuchFileException e) {
            // No rotated log with this number exists yet.
        }
    }

    private void copyTail(Path file, Path to) throws IOException {
        try (FileChannel in = FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
                FileChannel out = FileChannel.open(
                        to,
                        Set.of(
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.TRUNCATE_EXISTING))) {
            long end = in.size();
            long at = Math.max(0, end - maxBytes);
            while (at < end) {
                long moved = in.transferTo(at, end - at, out);
                if (moved <= 0) return;
                at += moved;
            }
        }
    }
}
