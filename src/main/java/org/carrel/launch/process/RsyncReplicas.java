package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.domain.user.Owner;
import org.carrel.file.AtomicFile;
import org.carrel.launch.process.SessionDirectory.FileOwner;
import org.carrel.port.ReplicaFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replicas made by rsync, which runs with the rights of their user at both ends. The home's end is rsync's daemon,
/// which serves the home to be read (rsyncd.conf(5)); the replica's end decides where everything goes. They talk over
/// their standard input and output, so no port is opened.
///
/// | name beside the homes | what |
/// |---|---|
/// | `.replica.<user>/files` | the replica |
/// | `.replica.<user>/older/<date>` | what was replaced or deleted there on that day |
/// | `.replica.<user>/returned` | what is on its way into the home; of no use to anybody |
/// | `.rsyncd.conf` | settings of the daemon |
final class RsyncReplicas implements ReplicaFiles {
    private static final Logger log = LoggerFactory.getLogger(RsyncReplicas.class);
    private static final Path RSYNC = Path.of("/usr/bin/rsync");
    private static final int OLDER_DAYS = 7;
    /// from the last that an end hears of the other to its own end
    private static final Duration GOODBYE = Duration.ofSeconds(5);

    /// Some files could not be read; the others are there. Source: rsync(1), "EXIT VALUES".
    private static final int PARTLY = 23;
    /// Files vanished while they were being listed, as they do in a home in use.
    private static final int VANISHED = 24;

    /// The daemon would become "nobody" when it is root, even where everything runs as root. Links stay as they are:
    /// only the end that receives could be led astray by them.
    private static final String SETTINGS = """
            uid = %CARREL_UID%
            use chroot = no
            munge symlinks = no
            read only = yes
            list = no
            reverse lookup = no
            log file = /dev/null
            timeout = 120
            [home]
            path = %CARREL_HOME%
            """;

    /// Standard input and output are the connection; the program that rsync starts for one leads there.
    private static final String OVER_PIPES = """
            exec 3<&0 4>&1 </dev/null >&2
            export RSYNC_CONNECT_PROG='cat <&3 4>&- & exec cat >&4 3<&-'
            exec rsync "$@" rsync://replica/home/ "$CARREL_INTO"
            """;

    /// Devices, sockets and pipes are left out, and so are caches.
    private static final List<String> ALWAYS = List.of(
            "--quiet",
            "--recursive",
            "--links",
            "--perms",
            "--times",
            "--hard-links",
            "--sparse",
            "--timeout=120",
            "--exclude=/.cache/");

    private final Path homes;
    private final boolean apart;
    private final LocalHomeFiles.Owners owners;
    private final UserRemoval removal;
    private final LocalHomeFiles homeFiles;

    /// @param apart every user has a uid of their own
    RsyncReplicas(
            Path homes, boolean apart, LocalHomeFiles.Owners owners, UserRemoval removal, LocalHomeFiles homeFiles) {
        this.homes = homes;
        this.apart = apart;
        this.owners = owners;
        this.removal = removal;
        this.homeFiles = homeFiles;
    }

    @Override
    public Optional<String> obstacle() {
        return missing();
    }

    static Optional<String> missing() {
        return Files.isExecutable(RSYNC)
                ? Optional.empty()
                : Optional.of("rsync is not installed; run: apt install rsync");
    }

    @Override
    public void serve(Owner user, InputStream from, OutputStream to) throws IOException, InterruptedException {
        Path settings = homes.resolve(".rsyncd.conf");
        if (Files.notExists(settings) || !Files.readString(settings).equals(SETTINGS))
            AtomicFile.replace(settings, SETTINGS.getBytes(StandardCharsets.UTF_8), "rw-r--r--");
        try (UserProgram rsync = start(
                user,
                List.of(RSYNC.toString(), "--server", "--daemon", "--config=" + settings, "."),
                Map.of(
                        "CARREL_UID", Integer.toString(owners.of(user).uid()),
                        "CARREL_HOME", homeFiles.home(user).toString()))) {
            talk(rsync, from, to);
            // the other end knows whether it got everything, and says so
        }
    }

    @Override
    public String receive(Owner user, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        directory(user, "older");
        forgetOldest(user);
        Path older = replica(user).resolve("older/" + LocalDate.now(ZoneOffset.UTC));
        return receive(
                user,
                directory(user, "files"),
                bytesPerSecond,
                List.of(
                        // users leave out more by a `.rsync-filter`
                        "-F",
                        "--delete",
                        "--delete-excluded",
                        // all at the end: until then the replica is what it was
                        "--delete-after",
                        "--delay-updates",
                        "--backup",
                        "--backup-dir=" + older),
                from,
                to);
    }

    @Override
    public boolean receiveBeside(Owner user, String directory, long bytesPerSecond, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        Path home = homeFiles.home(user);
        Path returned = directory(user, "returned");
        String missing = receive(user, returned, bytesPerSecond, List.of("--compare-dest=" + home), from, to);
        // whoever misses them finds them in the old home, which is kept
        if (!missing.isEmpty())
            log.warn(
                    "could not recover all files from the user's previous home directory user={} missing=\"{}\"",
                    user,
                    missing);
        run(user, "exec find \"$1\" -mindepth 1 -type d -empty -delete", returned);
        if (isEmpty(returned)) {
            Files.delete(returned);
            return false;
        }
        Files.move(returned, home.resolve(directory), StandardCopyOption.ATOMIC_MOVE);
        return true;
    }

    @Override
    public void restore(Owner user) throws IOException, InterruptedException {
        Path files = replica(user).resolve("files");
        if (!Files.isDirectory(files, LinkOption.NOFOLLOW_LINKS))
            throw new IOException("this node has no replica of the home directory of " + user);
        // what had come of a transfer that broke off; rsync(1), "--delay-updates"
        run(user, "exec find \"$1\" -type d -name .~tmp~ -prune -exec rm -rf {} +", files);
        homeFiles.setAside(user);
        Files.move(files, homes.resolve(user.value()), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void discard(Owner user) throws IOException {
        Path replica = replica(user);
        if (!Files.isDirectory(replica, LinkOption.NOFOLLOW_LINKS)) return;
        for (String name : List.of("files", "older", "returned")) {
            removal.empty(replica.resolve(name), owners.of(user).uid());
            Files.deleteIfExists(replica.resolve(name));
        }
        Files.delete(replica);
    }

    private Path replica(Owner user) {
        return homes.resolve(".replica." + user);
    }

    /// In a directory of root's, so that the user's other programs can't put a link in its place.
    private Path directory(Owner user, String name) throws IOException {
        Path replica = replica(user);
        if (!Files.isDirectory(replica, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectory(replica);
            SessionDirectory.mode(replica, apart ? 0711 : 0700);
        }
        Path directory = replica.resolve(name);
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectory(directory);
            owners.of(user).take(directory);
            SessionDirectory.mode(directory, SessionDirectory.MODE_SESSION_ONLY);
        }
        return directory;
    }

    private String receive(
            Owner user, Path into, long bytesPerSecond, List<String> more, InputStream from, OutputStream to)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", OVER_PIPES, "carrel-receive"));
        command.addAll(ALWAYS);
        command.add("--bwlimit=" + Math.max(1, bytesPerSecond >> 10));
        command.addAll(more);
        String otherwise = "could not copy the home directory of " + user;
        try (UserProgram rsync = start(user, command, Map.of("CARREL_INTO", into + "/"))) {
            talk(rsync, from, to);
            int status = rsync.status(otherwise);
            return switch (status) {
                case 0, VANISHED -> "";
                case PARTLY -> rsync.said();
                default -> throw rsync.failure(otherwise, status);
            };
        }
    }

    /// Until the program has said all it had to say.
    private static void talk(UserProgram rsync, InputStream from, OutputStream to) throws IOException {
        Thread.ofPlatform().daemon().name("replica-in").start(() -> {
            feed(rsync, from);
            try {
                // it would wait for more until its timeout
                rsync.endWithin(GOODBYE);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        });
        try (InputStream output = rsync.output();
                to) {
            output.transferTo(to);
        }
    }

    private static void feed(UserProgram rsync, InputStream from) {
        try (OutputStream input = rsync.input()) {
            byte[] bytes = new byte[64 << 10];
            for (int read = from.read(bytes); read >= 0; read = from.read(bytes)) {
                input.write(bytes, 0, read);
                input.flush();
            }
        } catch (IOException over) {
            // one of both has ended; the other side hears of it by its own end
        }
    }

    private void forgetOldest(Owner user) throws IOException, InterruptedException {
        run(
                user,
                "exec find \"$1\" -mindepth 1 -maxdepth 1 -mtime +" + OLDER_DAYS + " -exec rm -rf {} +",
                replica(user).resolve("older"));
    }

    private void run(Owner user, String script, Path directory) throws IOException, InterruptedException {
        try (UserProgram program =
                start(user, List.of("/bin/sh", "-c", script, "carrel-replica", directory.toString()), Map.of())) {
            program.end("could not clean up the replica of the home directory of " + user);
        }
    }

    private UserProgram start(Owner user, List<String> command, Map<String, String> environment) throws IOException {
        FileOwner owner = owners.of(user);
        return UserProgram.start(apart ? OptionalInt.of(owner.uid()) : OptionalInt.empty(), command, environment);
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (var files = Files.newDirectoryStream(directory)) {
            return !files.iterator().hasNext();
        }
    }
}
