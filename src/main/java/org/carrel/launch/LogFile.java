package org.carrel.launch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import org.carrel.domain.Excerpts;

/// A log in a file on this machine. Symbolic links are never followed, because they could point to another user's
/// files.
public record LogFile(Path file) implements WorkloadLog {
    private static final int MAX_LINE_LENGTH = 2_000;
    private static final int MAX_TAIL_BYTES = 4 << 20;
    private static final int BYTES_PER_LINE = 400;

    @Override
    public long size() {
        try {
            BasicFileAttributes it = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return it.isRegularFile() ? it.size() : 0;
        } catch (IOException none) {
            return 0;
        }
    }

    @Override
    public List<String> tail(int lines) throws IOException {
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

    /// Adds a line of Carrel's own to the workload's output.
    public void append(String line) throws IOException {
        Files.writeString(file, line + "\n", StandardOpenOption.APPEND, LinkOption.NOFOLLOW_LINKS);
    }

    private static List<String> lastLines(String text, boolean startsMidLine, int lines) {
        List<String> all =
                text.lines().map(line -> Excerpts.of(line, MAX_LINE_LENGTH)).toList();
        int from = Math.max(startsMidLine && all.size() > 1 ? 1 : 0, all.size() - lines);
        return List.copyOf(all.subList(from, all.size()));
    }
}
