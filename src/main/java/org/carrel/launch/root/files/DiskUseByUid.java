package org.carrel.launch.root.files;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.host.Proc;

/// Finds out which uid uses the space in a place that several users share (docs/adr/0140).
public final class DiskUseByUid {
    /// A directory with very many files must not delay the guard of the whole disk.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// The unit of `%b`. Source: find(1), "-printf".
    private static final int BLOCK_BYTES = 512;

    private DiskUseByUid() {}

    /// Returns the disk space that each uid's files use. `find` follows no links, and prints no file names.
    public static Map<Integer, Long> filesIn(Path directory) throws IOException, InterruptedException {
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

    /// Returns the disk space of the deleted files that each uid's processes still have open for writing. In `/proc`,
    /// the permissions of a link show how its file was opened. Source: proc_pid_fd(5).
    /// @param device the file system, as in `st_dev`
    public static Map<Integer, Long> deletedFilesOn(long device) throws IOException, InterruptedException {
        Map<String, Integer> holders = new HashMap<>();
        for (long pid : Proc.userSpacePids()) Proc.uid(pid).ifPresent(uid -> holders.put("/proc/" + pid + "/fd", uid));
        List<String> command = new ArrayList<>(List.of("find"));
        command.addAll(holders.keySet());
        command.addAll(List.of("-lname", "* (deleted)", "-perm", "-u=w"));
        command.addAll(List.of("-exec", "stat", "-L", "-c", "%d %h %i %b %n", "{}", "+"));
        Map<Integer, Long> sizes = new HashMap<>();
        Set<String> counted = new HashSet<>();
        UserProgram.describe(OptionalInt.empty(), command).streamLines(TIMEOUT, line -> {
            if (!line.startsWith(device + " 0 ")) return;
            String[] fields = line.split(" ", 5);
            Integer uid = holders.get(fields[4].substring(0, fields[4].lastIndexOf('/')));
            if (uid != null && counted.add(uid + " " + fields[2]))
                sizes.merge(uid, Long.parseLong(fields[3]) * BLOCK_BYTES, Long::sum);
        });
        return sizes;
    }

    /// Returns how much each uid's running processes have written to any disk.
    public static Map<Integer, Long> writtenBytes() throws IOException {
        Map<Integer, Long> written = new HashMap<>();
        for (long pid : Proc.userSpacePids())
            Proc.uid(pid).ifPresent(uid -> written.merge(uid, Proc.writtenBytes(pid), Long::sum));
        return written;
    }
}
