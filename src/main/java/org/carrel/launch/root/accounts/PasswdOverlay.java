package org.carrel.launch.root.accounts;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.child.ChildTimeoutException;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the session's user to the `/etc/passwd` and `/etc/group` that the session sees. Programs such as ssh, git over
/// ssh and psql fail if the uid has no name.
///
/// Each session has a private mount namespace, in which modified copies are bind-mounted over the two files. No system
/// account or name service module is needed. If the machine uses shared mounts, as systemd does, the session still sees
/// file systems that are mounted later.
///
/// When a program such as useradd replaces the original files, the kernel removes the bind mounts. `remount` restores
/// them. Source: mount_namespaces(7), "Restrictions on mount namespaces" and its notes on rename(2).
public final class PasswdOverlay {
    private static final Logger log = LoggerFactory.getLogger(PasswdOverlay.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final String PASSWD = "passwd";
    private static final String GROUP = "group";
    private static final List<String> NAMESPACE = List.of("unshare", "--mount", "--propagation", "slave");

    /// A script that mounts the session's passwd and group files and then runs the session's command. Mount errors
    /// are ignored, because a session without a user name is better than no session.
    ///
    /// glibc asks nscd before it reads these files, and nscd knows only the machine's. The script therefore
    /// hides the directory of nscd's socket. glibc then asks the name services itself.
    private static final String MOUNT_SCRIPT = """
            {
              mount --bind "$1/.passwd" "$2/passwd" && mount --bind "$1/.group" "$2/group" &&
                [ -d "$2/../var/run/nscd" ] && mount -t tmpfs -o ro,size=4k,mode=755 carrel "$2/../var/run/nscd"
            } 2>/dev/null
            shift 2
            exec "$@"
            """;

    /// A script that mounts the session's passwd and group files again, in the session's mount namespace.
    ///
    /// Carrel finds that namespace through a pid. If another process has reused the pid, the script may end up in
    /// the host's namespace (`$3`). It then does nothing.
    private static final String REMOUNT_SCRIPT = """
            [ "$(readlink /proc/self/ns/mnt)" != "$3" ] || exit 0
            for file in passwd group; do
              grep -qF " $2/$file " /proc/self/mountinfo || mount --bind "$1/.$file" "$2/$file" || exit 1
            done
            """;

    private final Path etc;
    private Optional<Boolean> possible = Optional.empty();

    /// @param etc the directory of the machine's passwd and group files, normally `/etc`
    public PasswdOverlay(Path etc) {
        this.etc = etc;
    }

    public Path etc() {
        return etc;
    }

    /// Writes the session's passwd and group files.
    /// @param user the account as the session should see it
    /// @return a command prefix that mounts the files. The prefix must run as root. If the machine does not allow
    ///     bind mounts, the list is empty.
    public List<String> prepare(SessionDirectory session, Account user) throws IOException, InterruptedException {
        if (!canMount()) return List.of();
        // The file can name a whole class, and `ps` shows the path of the session's directory to every user.
        write(session, PASSWD, PasswdFiles.passwd(user, read(PASSWD)), user.gid(), 0640);
        // The group of a system account already has a name on the machine.
        String groups = Uids.isInCarrelRange(user.gid()) ? PasswdFiles.group(user, read(GROUP)) : read(GROUP);
        write(session, GROUP, groups, user.gid(), 0644);
        List<String> prefix = new ArrayList<>(NAMESPACE);
        prefix.addAll(List.of(
                "/bin/sh",
                "-c",
                MOUNT_SCRIPT,
                "carrel-names",
                session.directory().toString(),
                etc.toString()));
        return prefix;
    }

    /// Returns a command prefix that only creates a mount namespace, or an empty list if the machine allows no mounts.
    public List<String> namespace() throws IOException, InterruptedException {
        return canMount() ? NAMESPACE : List.of();
    }

    /// Adds lines to the session's passwd file, unless the file already has them or does not exist. The file is
    /// changed in place, so a running session sees the lines through its bind mount.
    static void append(SessionDirectory session, String lines) throws IOException {
        Path passwd = file(session, PASSWD);
        try {
            if (!Files.readString(passwd, StandardCharsets.ISO_8859_1).contains("\n" + lines))
                Files.write(passwd, lines.getBytes(StandardCharsets.ISO_8859_1), StandardOpenOption.APPEND);
        } catch (NoSuchFileException _) {
            // The session has ended, or has no overlay.
        }
    }

    /// Restores the session's bind mounts if they were removed.
    public void remount(long leader, SessionDirectory session) throws IOException, InterruptedException {
        Optional<String> hostNamespace = Proc.link(ProcessHandle.current().pid(), "ns/mnt");
        if (hostNamespace.isEmpty() || Proc.link(leader, "ns/mnt").equals(hostNamespace)) return;
        // A file that is still mounted must not be replaced, or the session would miss later calls of `append`.
        List<String> unmounted = unmountedFiles(leader);
        if (unmounted.isEmpty()) return;
        for (String file : unmounted) {
            Path own = file(session, file);
            if (Files.notExists(own)) return;
            String text = PasswdFiles.refresh(Files.readString(own, StandardCharsets.ISO_8859_1), read(file));
            int mode = (int) Files.getAttribute(own, "unix:mode") & 0777;
            write(session, file, text, (int) Files.getAttribute(own, "unix:gid"), mode);
        }
        int status = run(List.of(
                "nsenter",
                "--mount=/proc/" + leader + "/ns/mnt",
                "/bin/sh",
                "-c",
                REMOUNT_SCRIPT,
                "carrel-names",
                session.directory().toString(),
                etc.toString(),
                hostNamespace.get()));
        if (status != 0)
            log.warn("could not update the passwd and group files inside a session pid={} status={}", leader, status);
    }

    /// @return the exit status, or -1 after a timeout, because a session also works without the overlay
    private static int run(List<String> command) throws IOException, InterruptedException {
        try {
            return ChildProgram.isolated(command).run(TIMEOUT).status();
        } catch (ChildTimeoutException _) {
            return -1;
        }
    }

    private List<String> unmountedFiles(long leader) {
        String mounts = Proc.mounts(leader).orElse("");
        return Stream.of(PASSWD, GROUP)
                .filter(file -> !mounts.contains(" " + etc.resolve(file) + " "))
                .toList();
    }

    /// Tests once whether bind mounts are permitted. Containers often prohibit them.
    private synchronized boolean canMount() throws IOException, InterruptedException {
        if (possible.isEmpty()) {
            List<String> trial = new ArrayList<>(NAMESPACE);
            String file = etc.resolve(PASSWD).toString();
            trial.addAll(List.of("mount", "--bind", file, file));
            possible = Optional.of(run(trial) == 0);
            if (!possible.get())
                log.info("this machine does not allow bind mounts, so programs inside"
                        + " sessions will show numeric uids instead of user names");
        }
        return possible.get();
    }

    private String read(String file) throws IOException {
        return Files.readString(etc.resolve(file), StandardCharsets.ISO_8859_1);
    }

    private static Path file(SessionDirectory session, String file) {
        return session.directory().resolve("." + file);
    }

    /// Replaces the file atomically, because the previous version may be mounted and in use.
    private static void write(SessionDirectory session, String file, String text, int gid, int mode)
            throws IOException {
        Path fresh = session.directory().resolve("." + file + ".new");
        Files.deleteIfExists(fresh);
        Files.setAttribute(SessionDirectory.createFile(fresh, mode, ""), "unix:gid", gid);
        Files.writeString(fresh, text, StandardCharsets.ISO_8859_1);
        Files.move(fresh, file(session, file), StandardCopyOption.ATOMIC_MOVE);
    }
}
