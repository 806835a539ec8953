package org.carrel.base.audit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Consumer;

/// The lines of a file as it was when opened, the last first, in `BLOCK` bytes of memory. A longer line comes in
/// pieces.
final class LinesBackwards {
    static final int BLOCK = 64 * 1024;

    private LinesBackwards() {}

    static void read(Path file, Consumer<String> each) throws IOException {
        try (FileChannel in = FileChannel.open(file)) {
            ByteBuffer block = ByteBuffer.allocate(BLOCK);
            long end = in.size();
            while (end > 0) {
                long start = Math.max(0, end - BLOCK);
                block.clear().limit((int) (end - start));
                // it ends early where half an entry was cut off meanwhile
                while (block.hasRemaining()) if (in.read(block, start + block.position()) < 0) break;
                int first = allButFirst(block.array(), block.position(), each);
                // the first line may begin before this block: it is the last of the next one
                boolean isReadAgain = start > 0 && first < block.position();
                if (!isReadAgain) each.accept(new String(block.array(), 0, first, StandardCharsets.UTF_8));
                end = isReadAgain ? start + first : start;
            }
        }
    }

    /// @return the length of the first line
    private static int allButFirst(byte[] bytes, int length, Consumer<String> each) {
        int end = length;
        for (int at = length - 1; at >= 0; at--) {
            if (bytes[at] != '\n') continue;
            each.accept(new String(bytes, at + 1, end - at - 1, StandardCharsets.UTF_8));
            end = at;
        }
        return end;
    }
}
