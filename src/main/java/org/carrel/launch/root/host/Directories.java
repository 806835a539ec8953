package org.carrel.launch.root.host;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UidRange;

/// The directories and host settings for sessions.
///
/// `sessions`, `homes` and `run` belong to the system user that starts processes. If that user is root, only root may
/// write to these directories and their ancestors. Otherwise another user could plant a symbolic link, which Carrel
/// would follow as root.
/// @param sessions the parent of the session directories, `<id>/{log,exit,tmp/,files}`
/// @param homes the parent of the home directories, `<user>/`, for users without a system home directory
/// @param run the parent of the sockets, `<id>/s`. This path has at most 75 bytes, because the kernel limits a full
///     socket path to 107 bytes.
/// @param engine the socket of the container engine, if one is installed
/// @param accounts maps users to the system accounts that run their sessions. The mapping requires root. If an
///     account's own home directory is below `homes`, sessions use that directory.
/// @param pamService the service in `/etc/pam.d` for sessions that run under system accounts, or empty to skip PAM
/// @param rservers the root-only sockets of already running RStudio Servers, at most `MAX_RSERVERS`
/// @param usesSlurm whether the privileged starter may run Slurm commands for users
/// @param hasPrivatePorts whether the privileged starter loads the firewall rules of `PrivatePorts`
/// @param hasPrivateTmp whether sessions see their own temporary directory at `/tmp`; see `TmpfsMounts`
/// @param extraUids the second range of uids; see `ExtraUids`
public record Directories(
        Path sessions,
        Path homes,
        Path run,
        Path engine,
        SystemAccountMapping accounts,
        Optional<String> pamService,
        List<String> rservers,
        boolean usesSlurm,
        boolean hasPrivatePorts,
        boolean hasPrivateTmp,
        Optional<UidRange> extraUids) {
    /// The name of the directory in `homes` that contains the writable group folders.
    public static final String FOLDERS = ".folders";

    static final int MAX_RSERVERS = 64;
    private static final Path DEFAULT_ENGINE_SOCKET = Path.of("/var/run/docker.sock");

    public Directories {
        require(
                sessions.isAbsolute() && homes.isAbsolute() && run.isAbsolute(),
                "the directories for sessions, homes and sockets must be absolute paths");
        rservers = List.copyOf(rservers);
        require(
                rservers.size() <= MAX_RSERVERS,
                "the apps' `rserver` settings can name at most " + MAX_RSERVERS + " different servers in total");
        require(
                run.toString().length() <= 75,
                "the directory path is too long for Unix sockets (at most 75 characters): " + run);
    }

    public Directories(Path sessions, Path homes, Path run) {
        this(
                sessions,
                homes,
                run,
                DEFAULT_ENGINE_SOCKET,
                SystemAccountMapping.NONE,
                Optional.empty(),
                List.of(),
                false,
                false,
                false,
                Optional.empty());
    }

    public static Directories below(Path state, Path run) {
        return new Directories(state.resolve("boxes"), state.resolve("homes"), run);
    }

    public Directories withHomes(Path others) {
        return new Directories(
                sessions,
                others,
                run,
                engine,
                accounts,
                pamService,
                rservers,
                usesSlurm,
                hasPrivatePorts,
                hasPrivateTmp,
                extraUids);
    }

    public Directories withEngine(Path other) {
        return new Directories(
                sessions,
                homes,
                run,
                other,
                accounts,
                pamService,
                rservers,
                usesSlurm,
                hasPrivatePorts,
                hasPrivateTmp,
                extraUids);
    }

    public Directories withRservers(List<String> sockets) {
        return new Directories(
                sessions,
                homes,
                run,
                engine,
                accounts,
                pamService,
                sockets,
                usesSlurm,
                hasPrivatePorts,
                hasPrivateTmp,
                extraUids);
    }

    public Directories withAccounts(SystemAccountMapping others) {
        return new Directories(
                sessions,
                homes,
                run,
                engine,
                others,
                pamService,
                rservers,
                usesSlurm,
                hasPrivatePorts,
                hasPrivateTmp,
                extraUids);
    }

    public Directories withPamService(Optional<String> other) {
        return new Directories(
                sessions,
                homes,
                run,
                engine,
                accounts,
                other,
                rservers,
                usesSlurm,
                hasPrivatePorts,
                hasPrivateTmp,
                extraUids);
    }

    public Directories withSlurm(boolean isUsed) {
        return new Directories(
                sessions,
                homes,
                run,
                engine,
                accounts,
                pamService,
                rservers,
                isUsed,
                hasPrivatePorts,
                hasPrivateTmp,
                extraUids);
    }

    public Directories withPrivatePorts(boolean arePrivate) {
        return new Directories(
                sessions,
                homes,
                run,
                engine,
                accounts,
                pamService,
                rservers,
                usesSlurm,
                arePrivate,
                hasPrivateTmp,
                extraUids);
    }

    public Directories withPrivateTmp(boolean isPrivate) {
        return new Directories(
                sessions,
                homes,
                run,
                engine,
                accounts,
                pamService,
                rservers,
                usesSlurm,
                hasPrivatePorts,
                isPrivate,
                extraUids);
    }

    public Directories withExtraUids(Optional<UidRange> range) {
        return new Directories(
                sessions,
                homes,
                run,
                engine,
                accounts,
                pamService,
                rservers,
                usesSlurm,
                hasPrivatePorts,
                hasPrivateTmp,
                range);
    }

    /// Creates a parent directory for the directories of sessions or users.
    /// @param separateUids whether each user has a separate uid and therefore needs permission to traverse the
    ///     directory
    public static void create(Path directory, boolean separateUids) throws IOException {
        Files.createDirectories(directory);
        SessionDirectory.chmod(directory, separateUids ? 0711 : 0700);
    }

    /// Checks that only root can modify the directory and its ancestors. Otherwise another user could plant a
    /// symbolic link that root would follow.
    /// @throws IllegalArgumentException with the name of the directory that other users can modify
    public static void requireOnlyRootWrites(Path directory) throws IOException {
        Path path = directory.toRealPath();
        while (path != null) {
            int owner = (int) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
            int mode = (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
            boolean sticky = (mode & 01000) != 0;
            require(
                    owner == 0 && ((mode & 022) == 0 || sticky),
                    path + " must be owned by root and writable only by root, because"
                            + " the privileged starter keeps files in this directory; run `"
                            + (owner == 0 ? "chmod 755 " : "chown root ") + path + "`, or use another directory");
            path = path.getParent();
        }
    }

    /// Returns the parent of the writable group folders, which is shared between machines if the homes are.
    public Path writableFolders() {
        return homes.resolve(FOLDERS);
    }

    /// Returns the state directory.
    public Path state() {
        return sessions.resolveSibling("");
    }

    public Path socketDirectory(SessionId id) {
        return run.resolve(id.value());
    }
}
