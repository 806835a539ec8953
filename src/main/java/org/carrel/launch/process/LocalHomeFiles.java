package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.carrel.domain.user.Owner;
import org.carrel.launch.process.SessionDirectory.FileOwner;
import org.carrel.launch.process.SystemAccounts.Account;
import org.carrel.port.HomeFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Homes on this machine's disk, read and written by tar with the rights of their user: what lies there was made by
/// them, and might be a trap for root.
///
/// | name | what |
/// |---|---|
/// | `<user>` | the home, if it isn't elsewhere among them as that of an account of the machine |
/// | `.arriving.<user>` | one that is being unpacked; of no use to anybody |
/// | `.aside.<user>.<time>` | one that is no longer a home: an administrator deletes it when nobody misses it |
final class LocalHomeFiles implements HomeFiles {
    private static final Logger log = LoggerFactory.getLogger(LocalHomeFiles.class);
    /// GNU tar's manual, "Status codes": some files changed while they were read
    private static final int FILES_CHANGED = 1;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS").withZone(ZoneOffset.UTC);

    private final Path homes;
    private final Owners owners;
    private final Places places;
    private final boolean apart;
    private final UserRemoval removal;

    interface Owners {
        FileOwner of(Owner user) throws IOException;
    }

    interface Places {
        Path of(Owner user) throws IOException;
    }

    /// @param apart every user has a uid of their own
    LocalHomeFiles(Path homes, boolean apart, Owners owners, Places places, UserRemoval removal) {
        this.homes = homes;
        this.apart = apart;
        this.owners = owners;
        this.places = places;
        this.removal = removal;
    }

    /// where it is, or would be
    Path at(Owner user) throws IOException {
        return places.of(user);
    }

    /// Made when it is missing.
    Path home(Owner user) throws IOException {
        Path home = at(user);
        FileOwner owner = owners.of(user);
        if (isThere(home, owner)) {
            if (apart) requireTheirs(home, user, owner);
            return home;
        }
        // two first sessions of one user may come at once: whoever is second finds it there, whole
        Path fresh = Files.createTempDirectory(home.resolveSibling(""), ".fresh.");
        owner.take(fresh);
        SessionDirectory.mode(fresh, SessionDirectory.MODE_SESSION_ONLY);
        try {
            Files.move(fresh, home, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException present) {
            Files.delete(fresh);
            if (!Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS)) throw present;
        }
        return home;
    }

    /// The home of a person's account may be a link: nobody but root could put it there.
    private static boolean isThere(Path home, FileOwner owner) {
        return Uids.isOurs(owner.uid()) ? Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS) : Files.isDirectory(home);
    }

    /// Where `sessions.accounts` has changed, the files may still be those of whom the user was before.
    private static void requireTheirs(Path home, Owner user, FileOwner owner) throws IOException {
        int present = (int) Files.getAttribute(home, "unix:uid");
        if (present == owner.uid()) return;
        if (Uids.isOurs(present) && !Uids.isOurs(owner.uid()))
            throw new IOException(home + " is owned by uid " + present + ", which Carrel assigned to " + user
                    + " earlier. The user now has a system account. To transfer the"
                    + " files to the system account, run: carrel accounts --adopt");
        if (Uids.isOurs(owner.uid())
                && SystemAccounts.of(present).filter(Account::isPersons).isPresent())
            throw new IOException(home + " is owned by a system account (uid " + present
                    + "); in sessions.accounts, assign that account to the user " + user);
    }

    @Override
    public void pack(Owner user, OutputStream to) throws IOException, InterruptedException {
        Path home = at(user);
        if (!Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS)) return;
        try (UserProgram tar = tar(user, List.of("--create", "--sparse", "--file=-", "--directory=" + home, "."))) {
            tar.output().transferTo(to);
            tar.end("could not read all files of the user " + user);
        }
    }

    @Override
    public List<String> packInUse(Owner user, OutputStream to) throws IOException, InterruptedException {
        Path home = at(user);
        if (!Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS)) return List.of();
        UnreadableFiles unreadable = new UnreadableFiles();
        List<String> arguments =
                List.of("--create", "--sparse", "--ignore-failed-read", "--file=-", "--directory=" + home, ".");
        try (UserProgram tar = tar(user, arguments, unreadable)) {
            tar.output().transferTo(to);
            String otherwise = "could not read the files of the user " + user;
            int status = tar.status(otherwise);
            if (status > FILES_CHANGED) throw tar.failure(otherwise, status);
            if (status != 0)
                log.info("some of a user's files changed while tar was reading them tar_output=\"{}\"", tar.said());
            tar.awaitErrorLines();
        }
        return unreadable.messages();
    }

    @Override
    public List<Owner> present() throws IOException {
        List<Owner> present = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(homes)) {
            for (Path home : all) {
                String name = home.getFileName().toString();
                if (!name.startsWith(".") && Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS))
                    ownerOf(name).ifPresent(present::add);
            }
        }
        return present;
    }

    /// What an administrator put there is nobody's home.
    private static Optional<Owner> ownerOf(String name) {
        try {
            return Optional.of(Owner.parse(name));
        } catch (IllegalArgumentException nobody) {
            return Optional.empty();
        }
    }

    @Override
    public void unpack(Owner user, InputStream from) throws IOException, InterruptedException {
        FileOwner owner = owners.of(user);
        Path arriving = homes.resolve(".arriving." + user);
        discard(arriving, owner);
        Files.createDirectory(arriving);
        owner.take(arriving);
        SessionDirectory.mode(arriving, SessionDirectory.MODE_SESSION_ONLY);
        try {
            byte[] first = from.readNBytes(1);
            // nothing at all: there was no home to be packed
            if (first.length > 0)
                try (UserProgram tar = tar(
                        user, List.of("--extract", "--preserve-permissions", "--file=-", "--directory=" + arriving))) {
                    try (OutputStream into = tar.input()) {
                        into.write(first);
                        from.transferTo(into);
                    } catch (IOException broken) {
                        tar.kill();
                        throw tar.said().isEmpty() ? broken : new IOException(tar.said(), broken);
                    }
                    tar.end("could not write all files of the user " + user);
                }
            setAside(user);
            Files.move(arriving, homes.resolve(user.value()), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | InterruptedException failed) {
            discard(arriving, owner);
            throw failed;
        }
    }

    @Override
    public void setAside(Owner user) throws IOException {
        Instant now = Instant.now();
        // A restore can set two directories of one user aside within a millisecond.
        while (Files.exists(aside(user, now), LinkOption.NOFOLLOW_LINKS)) now = now.plusMillis(1);
        try {
            Files.move(homes.resolve(user.value()), aside(user, now), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException none) {
            // there was no home
        }
    }

    private Path aside(Owner user, Instant time) {
        return homes.resolve(".aside." + user + "." + TIME.format(time));
    }

    private void discard(Path arriving, FileOwner owner) throws IOException {
        if (!Files.isDirectory(arriving, LinkOption.NOFOLLOW_LINKS)) return;
        removal.empty(arriving, owner.uid());
        Files.delete(arriving);
    }

    private UserProgram tar(Owner user, List<String> arguments) throws IOException {
        return tar(user, arguments, _ -> {});
    }

    private UserProgram tar(Owner user, List<String> arguments, Consumer<String> errorLines) throws IOException {
        List<String> command = new ArrayList<>(List.of("/bin/tar"));
        command.addAll(arguments);
        return UserProgram.start(
                apart ? OptionalInt.of(owners.of(user).uid()) : OptionalInt.empty(), command, Map.of(), errorLines);
    }
}
