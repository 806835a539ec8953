package org.carrel.launch.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.launch.process.SystemAccounts.Account;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a session's user a name: in the session, `/etc/passwd` and `/etc/group` have a line more than on the machine.
/// Without one ssh, git over ssh, psql and others refuse to work.
///
/// Both files are mounted over the machine's, in a mount namespace of the session's own. So nobody gets an account of
/// the machine by it, and no module for name services is needed. What the machine mounts later appears in the session
/// too, where its mounts are shared, as systemd makes them.
///
/// Programs like useradd replace those files, which unmounts ours; then they are mounted anew (`renew`).
/// Source: mount_namespaces(7), "Restrictions on mount namespaces" and what it says of rename(2).
final class SessionNames {
    private static final Logger log = LoggerFactory.getLogger(SessionNames.class);
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final String PASSWD = "passwd";
    private static final String GROUP = "group";
    private static final List<String> NAMESPACE = List.of("unshare", "--mount", "--propagation", "slave");

    /// A session without a name is better than none.
    private static final String MOUNT = """
            { mount --bind "$1/.passwd" "$2/passwd" && mount --bind "$1/.group" "$2/group"; } 2>/dev/null
            shift 2
            exec "$@"
            """;

    /// Never in the machine's own namespace, which is `$3`: the pid may be somebody else's by now.
    private static final String RENEW = """
            [ "$(readlink /proc/self/ns/mnt)" != "$3" ] || exit 0
            for file in passwd group; do
              grep -qF " $2/$file " /proc/self/mountinfo || mount --bind "$1/.$file" "$2/$file" || exit 1
            done
            """;

    private final Path etc;
    private Optional<Boolean> possible = Optional.empty();

    /// @param etc where the machine has its files, `/etc`
    SessionNames(Path etc) {
        this.etc = etc;
    }

    Path etc() {
        return etc;
    }

    /// @param user how the session is to see its user
    /// @return words to stand before the session's command while it is root; none where nobody may mount anything
    List<String> before(SessionDirectory session, Account user) throws IOException, InterruptedException {
        if (!isPossible()) return List.of();
        write(session, PASSWD, NameFiles.passwd(user, read(PASSWD)));
        // the group of an account has a name there
        write(session, GROUP, Uids.isOurs(user.gid()) ? NameFiles.group(user, read(GROUP)) : read(GROUP));
        List<String> words = new ArrayList<>(NAMESPACE);
        words.addAll(List.of(
                "/bin/sh", "-c", MOUNT, "carrel-names", session.directory().toString(), etc.toString()));
        return words;
    }

    /// Mounts again what isn't there any more.
    void renew(long leader, SessionDirectory session) throws IOException, InterruptedException {
        Optional<String> machines = Proc.link(ProcessHandle.current().pid(), "ns/mnt");
        if (machines.isEmpty() || Proc.link(leader, "ns/mnt").equals(machines) || isNamed(leader)) return;
        for (String file : List.of(PASSWD, GROUP)) {
            Path own = file(session, file);
            if (Files.notExists(own)) return;
            write(session, file, NameFiles.renewed(Files.readString(own, StandardCharsets.ISO_8859_1), read(file)));
        }
        int status = run(List.of(
                "nsenter",
                "--mount=/proc/" + leader + "/ns/mnt",
                "/bin/sh",
                "-c",
                RENEW,
                "carrel-names",
                session.directory().toString(),
                etc.toString(),
                machines.get()));
        if (status != 0)
            log.warn("could not update the passwd and group files inside a session pid={} status={}", leader, status);
    }

    private boolean isNamed(long leader) {
        return Proc.mounts(leader)
                .filter(mounts -> mounts.contains(" " + etc.resolve(PASSWD) + " ")
                        && mounts.contains(" " + etc.resolve(GROUP) + " "))
                .isPresent();
    }

    /// Containers are often forbidden to mount anything.
    private synchronized boolean isPossible() throws IOException, InterruptedException {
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

    /// As a whole, since the one before may be mounted and read.
    private static void write(SessionDirectory session, String file, String text) throws IOException {
        Path fresh = session.directory().resolve("." + file + ".new");
        Files.writeString(fresh, text, StandardCharsets.ISO_8859_1);
        SessionDirectory.mode(fresh, 0644);
        Files.move(fresh, file(session, file), StandardCopyOption.ATOMIC_MOVE);
    }

    private static int run(List<String> command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .directory(Path.of("/").toFile());
        builder.environment().clear();
        builder.environment().put("PATH", Spawn.PATH);
        Process process = builder.start();
        try {
            return process.waitFor(PATIENCE) ? process.exitValue() : -1;
        } finally {
            process.destroyForcibly();
        }
    }
}
