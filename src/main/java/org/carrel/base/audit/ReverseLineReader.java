package org.carrel.base.audit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Consumer;

/// Reads a file's lines from last to first, using a buffer of `BLOCK_BYTES` bytes. Data appended after the file is
/// opened is ignored. A line that exceeds the buffer is delivered in pieces.
final class ReverseLineReader {
    static final int BLOCK_BYTES = 64 * 1024;

    private ReverseLineReader() {}

    static void read(Path file, Consumer<String> consumer) throws IOException {
        try (FileChannel in = FileChannel.open(file)) {
            ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
            long end = in.size();
            while (end > 0) {
                long start = Math.max(0, end - BLOCK_BYTES);
                block.clear().limit((int) (end - start));
                // The file ends early if a partial entry was truncated concurrently.
                while (block.hasRemaining()) if (in.read(block, start + block.position()) < 0) break;
                int first = emitAllButFirst(block.array(), block.position(), consumer);
                // The first line may start before this block, so read it again with the next block.
                boolean isReadAgain = start > 0 && first < block.position();
                if (!isReadAgain) consumer.accept(new String(block.array(), 0, first, StandardCharsets.UTF_8));
                end = isReadAgain ? start + first : start;
            }
        }
    }

    /// @return the length of the first line
    private static int emitAllButFirst(byte[] bytes, int length, Consumer<String> consumer) {
        int end = length;
        for (int at = length - 1; at >= 0; at--) {
            if (bytes[at] != '\n') continue;
            consumer.accept(new String(bytes, at + 1, end - at - 1, StandardCharsets.UTF_8));
            end = at;
        }
        return end;
    }
}
