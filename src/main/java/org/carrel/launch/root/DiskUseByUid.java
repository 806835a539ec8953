package org.carrel.launch.root;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/// Finds out which uid uses the space in a directory that several users share (docs/adr/0140).
final class DiskUseByUid {
    /// A directory with very many files must not delay the guard of the whole disk.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// The unit of `%b`. Source: find(1), "-printf".
    private static final int BLOCK_BYTES = 512;

    private DiskUseByUid() {}

    /// Returns the disk space that each uid's files use. `find` follows no links, and prints no file names.
    static Map<Integer, Long> filesIn(Path directory) throws IOException, InterruptedException {
        Map<Integer, Long> sizes = new HashMap<>();
        List<String> command = List.of("find", directory + "/", "-xdev", "-printf", "%U %b %n\\n");
        // The exit status is ignored, because files may vanish while users work.
        UserProgram.describe(OptionalInt.empty(), command).streamLines(TIMEOUT, line -> {
            String[] fields = line.split(" ", 3);
            // A file is listed once for each of its hard links.
            long bytes = Long.parseLong(fields[1]) * BLOCK_BYTES / Math.max(1, Long.parseLong(fields[2]));
            sizes.merge(Integer.parseUnsignedInt(fields[0]), bytes, Long::sum);
        });
        if (sizes.isEmpty()) throw new IOException("could not measure " + directory);
        return sizes;
    }

    /// Returns how much each uid's running processes have written to any disk.
    static Map<Integer, Long> writtenBytes() throws IOException {
        Map<Integer, Long> written = new HashMap<>();
        for (long pid : Proc.userSpacePids())
            Proc.uid(pid).ifPresent(uid -> written.merge(uid, Proc.writtenBytes(pid), Long::sum));
        return written;
    }
}
