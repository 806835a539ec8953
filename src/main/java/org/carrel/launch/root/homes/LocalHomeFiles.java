package org.carrel.launch.root.homes;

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
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.carrel.base.file.Durable;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.protocol.HomeRequest;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.accounts.UserFileDeleter;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.LabelHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, packs and unpacks the homes on this node's disk. tar runs with the user's rights, because a user could
/// prepare files that would harm root. `HomesDirectory` describes the layout.
/// @param separateUids whether each user has a separate uid
public record LocalHomeFiles(
        Path homes,
        HomesDirectory directory,
        boolean separateUids,
        Owners owners,
        HomePaths homePaths,
        SystemAccountMapping accounts,
        Optional<UidLabels> uidLabels,
        ForeignHomes foreignHomes,
        UserFileDeleter removal)
        implements HomeFiles {
    private static final Logger log = LoggerFactory.getLogger(LocalHomeFiles.class);
    /// The exit status with which GNU tar reports that files changed while they were read. Source: GNU tar manual,
    /// "Status codes".
    private static final int FILES_CHANGED = 1;

    public interface Owners {
        FileOwner of(Owner user) throws IOException;
    }

    public interface HomePaths {
        Path of(Owner user) throws IOException;
    }

    /// Returns the path of the user's home, which may not exist yet.
    public Path pathOf(Owner user) throws IOException {
        return homePaths.of(user);
    }

    /// Returns the home directory for a new session. Creates and labels the directory if necessary.
    /// @throws IOException if this node still has the files of another account that had the same user name
    public Path home(HomeRequest request) throws IOException {
        Owner user = request.user();
        Path home = pathOf(user);
        FileOwner owner = owners.of(user);
        if (!exists(home, owner)) return directory.labels().locked(user, () -> create(request, home, owner));
        HomeLabel label = checkedLabel(request);
        if (separateUids) requireOwnedBy(home, request, owner);
        HomeLabel wanted = completed(label, request);
        if (wanted.equals(label)) return home;
        try {
            directory.relabel(new StoredCopy(user, Kind.HOME, Content.FILES, label), wanted);
        } catch (IOException diskFull) {
            // Start the session anyway, because the user needs a session to free disk space.
            log.warn("could not label a home directory user={} cause={}", user, diskFull.toString());
        }
        return home;
    }

    /// Returns the label of the user's home directory. If the home or its replica belongs to another account with
    /// the same user name, the method fails. Both accounts would have the same uid, so the new session could read
    /// the other account's files.
    private HomeLabel checkedLabel(HomeRequest request) throws IOException {
        HomeLabel home = directory.labels().read(request.user().value());
        HomeLabel replica = directory.labels().read(HomesDirectory.replicaName(request.user()));
        boolean isOthersHome =
                home.isOfOtherAccountThan(request.account()) && !directory.isOfSystemAccount(pathOf(request.user()));
        if (isOthersHome || replica.isOfOtherAccountThan(request.account())) throw otherAccountsFiles(request.user());
        return home;
    }

    static IOException otherAccountsFiles(Owner user) {
        return new IOException("this node still has the files of another account that was also named " + user
                + ". Carrel must move them away first; try again in a minute");
    }

    /// Works like `home`, but changes nothing, and returns empty if the home does not exist.
    public Optional<Path> existingHome(HomeRequest request) throws IOException {
        Path home = pathOf(request.user());
        if (Files.notExists(home)) return Optional.empty();
        FileOwner owner = owners.of(request.user());
        if (!exists(home, owner)) throw new IOException(home + " is not a directory");
        checkedLabel(request);
        if (separateUids) requireOwnedBy(home, request, owner);
        return Optional.of(home);
    }

    private static HomeLabel completed(HomeLabel label, HomeRequest request) {
        if (request.account().isEmpty()) return label;
        HomeLabel owned = label.with(request.account().get());
        return request.keepsFiles() && label.lineage().isEmpty() ? owned.with(Lineage.start(UUID.randomUUID())) : owned;
    }

    private Path create(HomeRequest request, Path home, FileOwner owner) throws IOException {
        checkedLabel(request);
        // Another session of the user may have created the home in the meantime.
        if (exists(home, owner)) return home;
        // A label that is left from a lost directory must not make the new directory look like the old home.
        directory.labels().write(request.user().value(), completed(HomeLabel.NONE, request));
        Path fresh = Files.createTempDirectory(home.resolveSibling(""), ".fresh.");
        owner.chown(fresh);
        SessionDirectory.chmod(fresh, SessionDirectory.MODE_SESSION_ONLY);
        try {
            Files.move(fresh, home, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException present) {
            // COMPAT(c597d6f5): A node with an earlier Carrel version does not lock shared homes, and may have just
            // created this one.
            Files.delete(fresh);
            if (!Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS)) throw present;
        }
        return home;
    }

    /// Returns whether the home exists. The home of a personal system account may be a symbolic link, because only
    /// root could have created the link.
    private static boolean exists(Path home, FileOwner owner) {
        return Uids.isInCarrelRange(owner.uid())
                ? Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS)
                : Files.isDirectory(home);
    }

    /// Checks that the user's current uid owns the home directory. After a change to the setting
    /// `sessions.accounts`, or a copy from another machine, the files may belong to another uid.
    private void requireOwnedBy(Path home, HomeRequest request, FileOwner owner) throws IOException {
        Owner user = request.user();
        int present = (int) Files.getAttribute(home, "unix:uid");
        if (present == owner.uid()) {
            foreignHomes.forget(home);
            return;
        }
        Optional<OwnedDirectory> wrong = OwnedDirectory.read(home, user, Kind.HOME)
                .filter(it -> it.isLocked() || Uids.isInCarrelRange(owner.uid()));
        if (wrong.isPresent())
            throw new IOException(home + " is owned by uid " + wrong.get().uid() + ", but " + user + " has uid "
                    + owner.uid() + ". An administrator can correct this with: carrel storage --repair");
        if (Uids.isInCarrelRange(present) && !Uids.isInCarrelRange(owner.uid()))
            throw new IOException(home + " is owned by uid " + present + ", which Carrel assigned to " + user
                    + " earlier. The user now has a system account. To transfer the"
                    + " files to the system account, run: carrel accounts --adopt");
        if (Uids.isInCarrelRange(owner.uid())
                && SystemAccounts.of(present).filter(Account::isPersonal).isPresent())
            throw foreignHomes.refuse(
                    home,
                    present,
                    home + " is owned by a system account (uid " + present
                            + "); in sessions.accounts, assign that account to the user " + user);
        if (!request.keepsFiles()) return;
        if (!foreignHomes.isUsable(home, owner))
            throw foreignHomes.refuse(
                    home,
                    present,
                    home + " is owned by uid " + present + ", so " + user + " cannot write to it. An administrator"
                            + " can move the directory to /srv, and then run: carrel home import " + user + " /srv/"
                            + home.getFileName() + " --yes");
        foreignHomes.forget(home);
    }

    @Override
    public void pack(Owner user, OutputStream to) throws IOException, InterruptedException {
        Path home = filesOf(user);
        if (!Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS)) return;
        LabelHeader.write(directory.labels().read(user.value()), to);
        try (UserProgram tar =
                packer(user, List.of("--create", "--sparse", "--file=-", "--directory=" + home, "."), _ -> {})) {
            tar.output().transferTo(to);
            tar.awaitSuccess("could not read all files of the user " + user);
        }
    }

    @Override
    public List<String> packInUse(Owner user, OutputStream to) throws IOException, InterruptedException {
        Path home = filesOf(user);
        if (Files.isSymbolicLink(home)) throw new IOException(home + " is a symbolic link, which is not followed");
        if (!Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS)) {
            if (directory.labels().read(user.value()).lineage().isEmpty()) return List.of();
            throw new IOException("the home directory " + home + " is missing");
        }
        LabelHeader.write(directory.labels().read(user.value()), to);
        UnreadableFiles unreadable = new UnreadableFiles();
        List<String> arguments =
                List.of("--create", "--sparse", "--ignore-failed-read", "--file=-", "--directory=" + home, ".");
        try (UserProgram tar = packer(user, arguments, unreadable)) {
            tar.output().transferTo(to);
            String errorMessage = "could not read the files of the user " + user;
            int status = tar.awaitExit(errorMessage);
            if (status > FILES_CHANGED) throw tar.failure(errorMessage, status);
            if (status != 0)
                log.info(
                        "some of a user's files changed while tar was reading them tar_output=\"{}\"",
                        tar.errorOutput());
            tar.awaitErrorLines();
        }
        return unreadable.messages();
    }

    @Override
    public List<Owner> present() throws IOException {
        Set<Owner> present = new LinkedHashSet<>(directory.folders().protectedOwners());
        Map<Path, Owner> listed = new LinkedHashMap<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(homes)) {
            for (Path home : all) {
                String name = home.getFileName().toString();
                if (!name.startsWith(".") && Files.isDirectory(home, LinkOption.NOFOLLOW_LINKS))
                    ownerOfHome(home).ifPresent(owner -> listed.put(home, owner));
            }
        }
        Map<Owner, Path> nested = nestedHomes(Set.copyOf(listed.values()));
        for (Map.Entry<Path, Owner> home : listed.entrySet())
            if (!NestedHomes.isGroupOf(home.getKey(), nested.values())) present.add(home.getValue());
        present.addAll(nested.keySet());
        return List.copyOf(present);
    }

    private Map<Owner, Path> nestedHomes(Set<Owner> known) throws IOException {
        return new NestedHomes(homes, directory.labels(), accounts, homePaths).find(known);
    }

    /// The home of a system account has the account's name, such as `jupyter-ada` or `Anna.B`.
    private Optional<Owner> ownerOfHome(Path home) throws IOException {
        String name = home.getFileName().toString();
        Optional<UserId> mapped = accounts.userOf(name).filter(it -> !name.equals(it.value()));
        if (mapped.isPresent() && mayBeHomeOf(mapped.get(), home)) return Optional.of(mapped.get());
        Optional<Owner> named = ownerOf(name);
        if (named.filter(accounts::usesAffix).isEmpty()) return named;
        // With `jupyter-*`, an account such as `ubuntu` belongs to no user, and no user can read its home.
        int uid = (int) Files.getAttribute(home, "unix:uid");
        boolean isOfOtherAccount = SystemAccounts.isInPersonalRange(uid)
                && SystemAccounts.nameOf(uid).equals(Optional.of(name));
        return isOfOtherAccount ? Optional.empty() : named;
    }

    private boolean mayBeHomeOf(UserId user, Path home) {
        try {
            return pathOf(user).equals(home);
        } catch (IOException unknown) {
            // A backup then reports the failure for this user, and still includes the other homes.
            return true;
        }
    }

    /// Returns the owner that a home directory is named after. If the name is not a valid owner name, returns
    /// empty. For example, an administrator may have created an unrelated directory.
    private static Optional<Owner> ownerOf(String name) {
        try {
            return Optional.of(Owner.parse(name));
        } catch (IllegalArgumentException nobody) {
            return Optional.empty();
        }
    }

    @Override
    public void unpack(Owner user, InputStream archive) throws IOException, InterruptedException {
        Path home = pathOf(user);
        createParents(home);
        Path staging = directory.stagingFor(home);
        Path arriving = staging.resolve(".arriving." + user);
        discard(arriving, owners.of(user));
        PushbackInputStream from = new PushbackInputStream(archive, LabelHeader.BLOCK);
        HomeLabel label = LabelHeader.read(from);
        // A backup may replace the home of another account.
        if (uidLabels.isPresent() && !uidLabels.get().hasOtherAccountsFiles(user, label.account()))
            uidLabels.get().claim(user, label.account());
        FileOwner owner = owners.of(user);
        Files.createDirectory(arriving);
        owner.chown(arriving);
        SessionDirectory.chmod(arriving, SessionDirectory.MODE_SESSION_ONLY);
        try {
            byte[] first = from.readNBytes(1);
            // An empty archive means that the user had no home.
            if (first.length > 0)
                try (UserProgram tar = tar(
                        user, List.of("--extract", "--preserve-permissions", "--file=-", "--directory=" + arriving))) {
                    from.unread(first);
                    tar.feedAndAwaitSuccess(
                            Durable.flushingWhileRead(from, staging), "could not write all files of the user " + user);
                }
            Durable.flushTrees(List.of(staging));
            if (groupsOtherHomes(home, owner)) {
                log.warn("set restored files aside, because their directory contains other homes directory={}", home);
                directory.keepAside(user, arriving, label);
            } else directory.install(user, arriving, label);
        } catch (IOException | InterruptedException failed) {
            discard(arriving, owner);
            throw failed;
        }
    }

    /// A new machine may lack the directories above a nested home.
    private void createParents(Path home) throws IOException {
        Path parent = home.resolveSibling("");
        if (parent.equals(homes) || Files.exists(parent)) return;
        createParents(parent);
        Directories.create(parent, true);
    }

    /// COMPAT(0.17.0): Backups of 0.17.0 and earlier contain a directory such as `/home/staff` as the home of the user
    /// `staff`. Replacing that directory would take the homes inside it away from their users.
    private boolean groupsOtherHomes(Path home, FileOwner owner) throws IOException {
        return Files.isDirectory(home)
                && (int) Files.getAttribute(home, "unix:uid") != owner.uid()
                && NestedHomes.isGroupOf(home, nestedHomes(Set.of()).values());
    }

    @Override
    public void setAside(Owner user, boolean isRedundant) throws IOException {
        directory.setAside(user, isRedundant);
    }

    private void discard(Path arriving, FileOwner owner) throws IOException {
        if (!Files.isDirectory(arriving, LinkOption.NOFOLLOW_LINKS)) return;
        removal.deleteContents(arriving, owner.uid());
        Files.delete(arriving);
    }

    private Path filesOf(Owner user) throws IOException {
        if (!directory.hasMembers(user)) return pathOf(user);
        Path folder = directory.folders().verifiedHomeOf(user);
        // Only root can have replaced a folder with a link.
        return Files.exists(folder) ? folder.toRealPath() : folder;
    }

    /// Only root can read the files of all members of a group folder. GNU tar opens each entry relative to its parent
    /// and with `O_NOFOLLOW`, so a link cannot lead it out of the folder.
    private UserProgram packer(Owner user, List<String> arguments, Consumer<String> errorLines) throws IOException {
        if (!directory.hasMembers(user)) return tar(user, arguments, errorLines);
        String modes = FolderFiles.prepareCopy(filesOf(user));
        List<String> command = new ArrayList<>(List.of("/bin/tar", "--numeric-owner", "--mode=" + modes));
        command.addAll(arguments);
        return UserProgram.start(OptionalInt.empty(), command, Map.of(), errorLines);
    }

    private UserProgram tar(Owner user, List<String> arguments) throws IOException {
        return tar(user, arguments, _ -> {});
    }

    private UserProgram tar(Owner user, List<String> arguments, Consumer<String> errorLines) throws IOException {
        List<String> command = new ArrayList<>(List.of("/bin/tar"));
        command.addAll(arguments);
        return UserProgram.start(
                separateUids ? OptionalInt.of(owners.of(user).uid()) : OptionalInt.empty(),
                command,
                Map.of(),
                errorLines);
    }
}
