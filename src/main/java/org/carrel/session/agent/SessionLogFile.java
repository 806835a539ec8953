package org.carrel.session.agent;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Reads the tail of a session's log and rotates the log. Rotation copies and truncates the file, because the workload
/// keeps it open for appending. Symbolic links are never followed, because they could point to another user's files.
/// @param file the file to which the workload writes
/// @param rotatedDirectory the directory for rotated logs, of which `log.1` is the newest
/// @param maxBytes the size in bytes above which the log is rotated
/// @param maxRotatedFiles the number of rotated logs to keep
record SessionLogFile(Path file, Path rotatedDirectory, long maxBytes, int maxRotatedFiles) {
    static final int MAX_LINE_LENGTH = 2_000;
    static final int MAX_LINES = 10_000;
    private static final int MAX_TAIL_BYTES = 4 << 20;
    private static final int BYTES_PER_LINE = 400;

    /// Returns the last lines of the log, oldest first, or an empty list if there is no log. Long lines are
    /// truncated.
    /// @param lines the number of lines to return, capped at `MAX_LINES`
    List<String> tail(int lines) throws IOException {
        int wanted = Math.clamp(lines, 0, MAX_LINES);
        List<String> tail = tailOf(file, wanted);
        if (tail.size() >= wanted || maxRotatedFiles == 0) return tail;
        List<String> all = new ArrayList<>(tailOf(rotatedDirectory.resolve("log.1"), wanted - tail.size()));
        all.addAll(tail);
        return all;
    }

    /// Rotates the log if it exceeds the size limit. Output that is written between the copy and the truncation is
    /// lost.
    /// @return whether the log was rotated
    boolean rotate() throws IOException {
        if (size() <= maxBytes) return false;
        try {
            if (maxRotatedFiles > 0) {
                for (int i = maxRotatedFiles - 1; i >= 1; i--) shift(i, i + 1);
                copyTail(rotatedDirectory.resolve("log.1"));
            }
        } finally {
            // Truncate even if the copy failed. On a full disk, freeing space matters more than keeping the output.
            try (FileChannel log = FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                log.truncate(0);
            }
        }
        return true;
    }

    /// Returns the size of the log in bytes, or 0 if there is no log.
    long size() {
        try {
            BasicFileAttributes it = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return it.isRegularFile() ? it.size() : 0;
        } catch (IOException none) {
            return 0;
        }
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

    private void copyTail(Path to) throws IOException {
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

    private static List<String> tailOf(Path file, int lines) throws IOException {
        if (lines == 0 || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) return List.of();
        try (FileChannel in = FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            long size = in.size();
            // Assume that lines are short. If they are long, returning fewer lines than requested is acceptable.
            long want = Math.min(size, Math.min(MAX_TAIL_BYTES, (long) BYTES_PER_LINE * lines + MAX_LINE_LENGTH));
            ByteBuffer bytes = ByteBuffer.allocate((int) want);
            long at = size - want;
            while (bytes.hasRemaining()) {
                int read = in.read(bytes, at + bytes.position());
                if (read < 0) break;
            }
            String text = new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
            return lastLines(text, at > 0, lines);
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    private static List<String> lastLines(String text, boolean startsMidLine, int lines) {
        List<String> all = text.lines().map(SessionLogFile::truncate).toList();
        int from = Math.max(startsMidLine && all.size() > 1 ? 1 : 0, all.size() - lines);
        return List.copyOf(all.subList(from, all.size()));
    }

    private static String truncate(String line) {
        return line.length() > MAX_LINE_LENGTH ? line.substring(0, MAX_LINE_LENGTH) + "…" : line;
    }
}
