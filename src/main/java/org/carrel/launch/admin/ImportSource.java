package org.carrel.launch.admin;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.carrel.base.file.MountPoints;
import org.carrel.launch.root.accounts.UserProgram;

/// A directory that is to become a home (docs/adr/0145). Only programs with the rights of the directory's
/// owner read it, because that owner can replace any folder with a link while the import runs.
///
/// `find` decides which entries are copied, and tar packs exactly those. A preview is therefore the same code
/// without tar.
public final class ImportSource {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(20);
    /// What `find` prints after an entry's type: the mode, the size, the device and the relative path.
    private static final String FIELDS = " %m %s %D %P\\0";

    private static final String MOUNT = "M";
    private static final String UNREADABLE = "U";
    private static final int SETUID_AND_SETGID = 06000;

    private final Path directory;
    private final int uid;
    private final long device;

    /// The number of regular files that are copied, and their total size.
    public record Size(long files, long bytes) {}

    /// An entry that is not copied, or that loses a permission bit.
    /// @param path the path below the directory, which can contain control characters
    public record Omission(String path, String reason) {}

    /// @throws IOException if the directory cannot be imported
    public ImportSource(Path path) throws IOException {
        if (Files.isSymbolicLink(path))
            throw new IOException(path + " is a symbolic link, which is not followed; import its target instead");
        if (Files.notExists(path)) throw new IOException(path + " does not exist");
        // One call reads the type and the owner, so that a link cannot make the import use another uid.
        Map<String, Object> stat = Files.readAttributes(path, "unix:uid,dev,isDirectory", LinkOption.NOFOLLOW_LINKS);
        if (!Objects.equals(stat.get("isDirectory"), true)) throw new IOException(path + " is not a directory");
        this.directory = path.toRealPath();
        this.uid = (int) Objects.requireNonNull(stat.get("uid"));
        this.device = (long) Objects.requireNonNull(stat.get("dev"));
        if (uid == 0)
            throw new IOException(directory + " belongs to root, and Carrel does not read users' files as root;"
                    + " give the files to another account first, for example with `chown -hR nobody`");
        List<String> check = List.of("test", "-r", directory.toString(), "-a", "-x", directory.toString());
        int status = UserProgram.describe(OptionalInt.of(uid), check)
                .runAsIo(CHECK_TIMEOUT)
                .status();
        if (status != 0)
            throw new IOException("the owner of " + directory + " (uid " + uid + ") cannot open that directory;"
                    + " check its permissions, or move it to a place that all users can enter, such as /srv");
    }

    public Path directory() {
        return directory;
    }

    /// Reports what an import would copy and leave out.
    public Size preview(Consumer<Omission> omissions) throws IOException, InterruptedException {
        return list(OutputStream.nullOutputStream(), omissions);
    }

    /// Starts tar, which reads the names from `list` on its input, and writes the archive to its output.
    UserProgram startPacker() throws IOException {
        List<String> command = new ArrayList<>(List.of("/bin/tar", "--create", "--sparse", "--mode=a-s", "--file=-"));
        command.add("--directory=" + directory);
        command.addAll(List.of("--no-recursion", "--no-unquote", "--null", "--files-from=-"));
        return UserProgram.start(OptionalInt.of(uid), command, Map.of());
    }

    /// Writes the name of each entry that is to be copied, followed by a NUL byte.
    Size list(OutputStream names, Consumer<Omission> omissions) throws IOException, InterruptedException {
        long files = 0;
        long bytes = 0;
        try (UserProgram find = UserProgram.start(OptionalInt.of(uid), findCommand(), Map.of())) {
            InputStream output = new BufferedInputStream(find.output());
            for (String entry = readEntry(output); !entry.isEmpty(); entry = readEntry(output)) {
                String[] fields = entry.split(" ", 5);
                byte[] name = ("./" + fields[4]).getBytes(StandardCharsets.ISO_8859_1);
                String path = new String(name, 2, name.length - 2, StandardCharsets.UTF_8);
                // A Btrfs subvolume is another device, but no mount point.
                boolean isOtherDevice = fields[0].equals("d") && Long.parseUnsignedLong(fields[3]) != device;
                Optional<String> reason = reasonToLeaveOut(isOtherDevice ? MOUNT : fields[0]);
                if (reason.isPresent()) {
                    omissions.accept(new Omission(path, reason.get()));
                    continue;
                }
                names.write(name);
                names.write(0);
                if (!fields[0].equals("f")) continue;
                files++;
                bytes += Long.parseLong(fields[2]);
                if ((Integer.parseInt(fields[1], 8) & SETUID_AND_SETGID) != 0)
                    omissions.accept(new Omission(path, "only the setuid or setgid bit; the file is copied"));
            }
            find.awaitSuccess("could not list the files in " + directory);
        }
        return new Size(files, bytes);
    }

    /// @param type `MOUNT`, `UNREADABLE`, or a letter from the option `-type` in find(1)
    private static Optional<String> reasonToLeaveOut(String type) {
        return switch (type) {
            case "f", "d", "l" -> Optional.empty();
            case MOUNT -> Optional.of("another file system");
            case UNREADABLE -> Optional.of("not readable by the directory's owner");
            default -> Optional.of("a device, socket or named pipe");
        };
    }

    private List<String> findCommand() throws IOException {
        List<String> command = new ArrayList<>(List.of("find", directory.toString()));
        command.addAll(List.of("-mindepth", "1", "-xdev", "-ignore_readdir_race"));
        // `-xdev` does not notice a bind mount from the same file system.
        for (String mount : MountPoints.below(directory.toString())) {
            String pattern = mount.replaceAll("[\\\\*?\\[]", "\\\\$0");
            command.addAll(List.of("-path", pattern, "-printf", MOUNT + FIELDS, "-prune", "-o"));
        }
        command.addAll(List.of("(", "-type", "f", "!", "-readable", "-o"));
        command.addAll(List.of("-type", "d", "!", "(", "-readable", "-executable", ")", ")"));
        command.addAll(List.of("-printf", UNREADABLE + FIELDS, "-prune", "-o", "-printf", "%y" + FIELDS));
        return command;
    }

    /// Returns one character for each byte, because a file name need not be UTF-8.
    /// @return an empty string at the end of the output
    private static String readEntry(InputStream output) throws IOException {
        StringBuilder entry = new StringBuilder();
        for (int next = output.read(); next != 0; next = output.read()) {
            if (next < 0) return "";
            entry.append((char) next);
        }
        return entry.toString();
    }
}
