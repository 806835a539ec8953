package org.carrel.launch.root.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.protocol.ProcessSpec;

/// The files of one session. The directory `<dir>` belongs to the launcher. The session's user can write only to `tmp/`
/// and can read the startup files.
///
/// | Path | Owner | Mode with separate uids / one uid |
/// |---|---|---|
/// | `<dir>/` | launcher | 0711 / 0700 |
/// | `<dir>/log`, `<dir>/exit`, `<dir>/written` | the unprivileged part of Carrel | 0600 |
/// | `<dir>/.cgroup` | launcher | 0400 |
/// | `<dir>/tmp/` | session's user | 0700 |
/// | `<dir>/<file>` | session's user | 0400 |
/// | `<run>/<id>/` | session's user, with the gateway's group | 2710 / 0700 |
public record SessionDirectory(Path directory, Path sockets) {
    public static final int MODE_SESSION_ONLY = 0700;
    /// The mode of a session's socket directory. The gateway's group may traverse the directory. The setgid bit
    /// makes new sockets belong to that group.
    static final int MODE_SESSION_AND_GATEWAY = 02710;

    public static SessionDirectory of(Directories directories, SessionId id) {
        return new SessionDirectory(directories.sessions().resolve(id.value()), directories.socketDirectory(id));
    }

    public Path log() {
        return directory.resolve("log");
    }

    public Path exit() {
        return directory.resolve("exit");
    }

    public Path written() {
        return directory.resolve("written");
    }

    public Path tmp() {
        return directory.resolve("tmp");
    }

    /// See `ProcessFinder`. The name of a startup file cannot start with a dot.
    public Path cgroupFile() {
        return directory.resolve(".cgroup");
    }

    /// @param owner the session's user
    /// @throws FileAlreadyExistsException if the session was already started
    public void initialize(FileOwner owner, FileOwner gateway, boolean separateUids, Map<String, String> files)
            throws IOException {
        Files.createDirectory(directory);
        chmod(directory, separateUids ? 0711 : 0700);
        gateway.chown(createFile(log(), 0600, ""));
        gateway.chown(createFile(exit(), 0600, ""));
        Files.createDirectory(tmp());
        owner.chown(tmp());
        chmod(tmp(), MODE_SESSION_ONLY);
        for (var file : files.entrySet())
            owner.chown(createFile(directory.resolve(file.getKey()), 0400, file.getValue()));
        Files.createDirectory(sockets);
        new FileOwner(owner.uid(), gateway.gid()).chown(sockets);
        chmod(sockets, separateUids ? MODE_SESSION_AND_GATEWAY : MODE_SESSION_ONLY);
    }

    /// Writes a file that only the launch needs, and that only its reader can open.
    public Path writeLaunchFile(LaunchFile file, FileOwner reader, String text) throws IOException {
        Path path = createFile(pathOf(file), 0400, text);
        reader.chown(path);
        return path;
    }

    public void deleteLaunchFiles() throws IOException {
        for (LaunchFile file : LaunchFile.values()) Files.deleteIfExists(pathOf(file));
    }

    /// The name of a startup file cannot start with a dot.
    private Path pathOf(LaunchFile file) {
        return directory.resolve("." + file.name().toLowerCase(Locale.ROOT));
    }

    /// Atomically replaces a startup file, and gives the new file the same owner as the old one. That owner can be
    /// trusted, because only the launcher writes to the session's directory.
    public void replace(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        FileOwner owner = new FileOwner((int) Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS), (int)
                Files.getAttribute(file, "unix:gid", LinkOption.NOFOLLOW_LINKS));
        Path next = directory.resolve(name + ".next");
        Files.deleteIfExists(next);
        owner.chown(createFile(next, 0400, text));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Deletes the session's files, but keeps the log, the exit status and the record of the cgroup.
    /// @param uid the uid of the session's user
    public void deleteAllButLog(int uid, Deleter removal) throws IOException {
        if (!exists()) return;
        for (Path emptied : List.of(tmp(), sockets)) removal.deleteContents(emptied, uid);
        Files.deleteIfExists(sockets);
        // The empty `tmp` directory is kept until the final deletion, because its owner identifies the session's uid.
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList())
                if (!ProcessSpec.RESERVED_FILES.contains(file.getFileName().toString()) && !file.equals(cgroupFile()))
                    Files.deleteIfExists(file);
        }
    }

    /// Deletes the remaining files and the directory. Call `deleteAllButLog` first.
    public void delete() throws IOException {
        for (Path path : List.of(tmp(), log(), exit(), written(), cgroupFile(), directory)) Files.deleteIfExists(path);
    }

    /// Returns the session's uid, which is the owner of its `tmp` directory.
    public OptionalInt uid() {
        try {
            return OptionalInt.of((int) Files.getAttribute(tmp(), "unix:uid", LinkOption.NOFOLLOW_LINKS));
        } catch (IOException e) {
            return OptionalInt.empty();
        }
    }

    /// Returns the exit code, or 128 plus the signal number. Returns empty if the program is still running or its
    /// exit was not recorded.
    public OptionalInt exitStatus() {
        try {
            return OptionalInt.of(Integer.parseInt(exitLine().split(" ", 2)[0]));
        } catch (NumberFormatException e) {
            return OptionalInt.empty();
        }
    }

    /// Returns the line that `Shim` writes last, or an empty string if the line is missing or incomplete.
    public String exitLine() {
        try {
            String text = Files.readString(exit());
            return text.endsWith("\n") ? text.strip() : "";
        } catch (IOException e) {
            return "";
        }
    }

    public boolean exists() {
        return Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS);
    }

    public static void chmod(Path path, int mode) throws IOException {
        int present = (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
        // Skip an unnecessary change, because it would fail on a read-only file system.
        if ((present & 07777) != mode) Files.setAttribute(path, "unix:mode", mode, LinkOption.NOFOLLOW_LINKS);
    }

    /// The file is private from the start, so that no other user can open it before it has its mode.
    public static Path createFile(Path file, int mode, String content) throws IOException {
        try (SeekableByteChannel channel = Files.newByteChannel(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
            chmod(file, mode);
            ByteBuffer bytes = ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8));
            while (bytes.hasRemaining()) channel.write(bytes);
        }
        return file;
    }

    /// Empties a directory with the privileges of the session's user.
    public interface Deleter {
        void deleteContents(Path directory, int uid) throws IOException;
    }

    /// The files from which the steps of `Spawn` read their commands.
    public enum LaunchFile {
        SETUP,
        PAM,
        APP
    }

    /// A uid and a gid.
    public record FileOwner(int uid, int gid) {
        public void chown(Path path) throws IOException {
            if ((int) Files.getAttribute(path, "unix:gid", LinkOption.NOFOLLOW_LINKS) != gid)
                Files.setAttribute(path, "unix:gid", gid, LinkOption.NOFOLLOW_LINKS);
            if ((int) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS) != uid)
                Files.setAttribute(path, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
        }

        /// Returns the uid and gid of the current process.
        public static FileOwner self() throws IOException {
            Path self = Path.of("/proc/self/stat");
            return new FileOwner(
                    (int) Files.getAttribute(self, "unix:uid"), (int) Files.getAttribute(self, "unix:gid"));
        }
    }
}
