package org.carrel.launch.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Consumer;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.user.Owner;
import org.carrel.launch.process.SessionDirectory.FileOwner;
import org.carrel.launch.process.SystemAccounts.Account;
import org.carrel.launch.storage.HomeFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, packs and unpacks the homes on this node's disk. tar runs with the user's rights, because a user could
/// prepare files that would harm root. `HomesDirectory` describes the layout.
final class LocalHomeFiles implements HomeFiles {
    private static final Logger log = LoggerFactory.getLogger(LocalHomeFiles.class);
    /// GNU tar's manual, "Status codes": some files changed while they were read
    private static final int FILES_CHANGED = 1;

    private final Path homes;
    private final HomesDirectory directory;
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
    LocalHomeFiles(
            Path homes, HomesDirectory directory, boolean apart, Owners owners, Places places, UserRemoval removal) {
        this.homes = homes;
        this.directory = directory;
        this.apart = apart;
        this.owners = owners;
        this.places = places;
        this.removal = removal;
    }

    /// where it is, or would be
    Path at(Owner user) throws IOException {
        return places.of(user);
    }

    /// The home for a new session. It is created and labeled if necessary.
    /// @throws IOException if this node still has files of another account under the user's name
    Path home(HomeRequest request) throws IOException {
        Owner user = request.user();
        Path home = at(user);
        FileOwner owner = owners.of(user);
        if (!isThere(home, owner)) return directory.labels().locked(user, () -> create(request, home, owner));
        HomeLabel label = checkedLabel(request);
        if (apart) requireTheirs(home, user, owner);
        HomeLabel wanted = completed(label, request);
        if (wanted.equals(label)) return home;
        try {
            directory.relabel(new StoredCopy(user, Kind.HOME, Content.FILES, label), wanted);
        } catch (IOException diskFull) {
            // The user needs a session to free some space.
            log.warn("could not label a home directory user={} cause={}", user, diskFull.toString());
        }
        return home;
    }

    /// The session would run with the same uid as the other account's sessions, and could read its replica too.
    private HomeLabel checkedLabel(HomeRequest request) throws IOException {
        HomeLabel home = directory.labels().read(request.user().value());
        HomeLabel replica = directory.labels().read(HomesDirectory.replicaName(request.user()));
        boolean isOthersHome =
                home.isOfOtherAccountThan(request.account()) && !directory.isOfSystemAccount(at(request.user()));
        if (isOthersHome || replica.isOfOtherAccountThan(request.account()))
            throw new IOException("this node still has the files of another account that was also named "
                    + request.user() + ". Carrel must move them away first; try again in a minute");
        return home;
    }

    private static HomeLabel completed(HomeLabel label, HomeRequest request) {
        if (request.account().isEmpty()) return label;
        HomeLabel owned = label.with(request.account().get());
        return request.keepsFiles() && label.lineage().isEmpty() ? owned.with(Lineage.start(UUID.randomUUID())) : owned;
    }

    private Path create(HomeRequest request, Path home, FileOwner owner) throws IOException {
        checkedLabel(request);
        // Another session of the user may have been first.
        if (isThere(home, owner)) return home;
        // A label that is left from a lost directory must not make the new directory look like the old home.
        directory.labels().write(request.user().value(), completed(HomeLabel.NONE, request));
        Path fresh = Files.createTempDirectory(home.resolveSibling(""), ".fresh.");
        owner.take(fresh);
        SessionDirectory.mode(fresh, SessionDirectory.MODE_SESSION_ONLY);
        try {
            Files.move(fresh, home, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException present) {
            // A node with an earlier version takes no lock on shared homes.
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
        LabelHeader.write(directory.labels().read(user.value()), to);
        try (UserProgram tar = tar(user, List.of("--create", "--sparse", "--file=-", "--directory=" + home, "."))) {
            tar.output().transferTo(to);
            tar.end("could not read all files of the user " + user);
        }
    }

    @Override
    public List<String> packInUse(Owner user, OutputStream to) throws IOException, InterruptedException {
        Path home = at(user);
        if (Files.isSymbolicLink(home)) throw new IOException(home + " is a symbolic link, which is not followed");
        if (!Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS)) {
            if (directory.labels().read(user.value()).lineage().isEmpty()) return List.of();
            throw new IOException("the home directory " + home + " is missing");
        }
        LabelHeader.write(directory.labels().read(user.value()), to);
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
    public void unpack(Owner user, InputStream archive) throws IOException, InterruptedException {
        FileOwner owner = owners.of(user);
        Path arriving = homes.resolve(".arriving." + user);
        discard(arriving, owner);
        Files.createDirectory(arriving);
        owner.take(arriving);
        SessionDirectory.mode(arriving, SessionDirectory.MODE_SESSION_ONLY);
        try {
            PushbackInputStream from = new PushbackInputStream(archive, LabelHeader.BLOCK);
            HomeLabel label = LabelHeader.read(from);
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
            directory.install(user, arriving, label);
        } catch (IOException | InterruptedException failed) {
            discard(arriving, owner);
            throw failed;
        }
    }

    @Override
    public void setAside(Owner user) throws IOException {
        directory.setAside(user);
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
