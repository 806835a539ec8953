package org.carrel.launch.admin;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.carrel.base.file.Durable;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.user.UserId;
import org.carrel.launch.admin.ImportSource.Omission;
import org.carrel.launch.admin.ImportSource.Size;
import org.carrel.launch.root.accounts.ExtraUids;
import org.carrel.launch.root.accounts.SessionAccounts;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.accounts.UserFileDeleter;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.homes.HomeLabels;
import org.carrel.launch.root.homes.HomesDirectory;
import org.carrel.launch.root.homes.HomesStorage;
import org.carrel.launch.root.homes.UidsOnDisk;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;

/// Fills a user's empty home with a copy of another directory. This class runs only in the process of
/// `sudo carrel home import`. The starter must never offer it, because a compromised server could then read
/// the files of any account (docs/adr/0145).
public final class HomeImport {
    /// The file in `.labels` that keeps two imports from using the same directory.
    private static final String LOCK = ".import-lock";

    private final Path homes;
    private final HomesStorage storage;
    private final HomeLabels labels;
    private final SessionAccounts accounts;

    /// @param uidFile the file that records the uids that Carrel has assigned
    public HomeImport(Directories directories, Path uidFile) {
        ExtraUids.activate(directories);
        this.homes = directories.homes();
        this.storage = new HomesStorage(directories);
        this.labels = new HomeLabels(homes);
        Uids uids = new Uids(uidFile, Optional.empty(), new UidsOnDisk(directories, uidFile));
        this.accounts = new SessionAccounts(directories.accounts(), uids, homes);
    }

    /// Returns whether the user's home on this node contains anything.
    public boolean hasFiles(UserId user) throws IOException {
        storage.verify();
        return HomesDirectory.content(accounts.home(user)) == Content.FILES;
    }

    /// Returns the names of the users whose import was killed or is still running.
    public static List<String> unfinished(Path homes) throws IOException {
        List<String> users = new ArrayList<>();
        try (DirectoryStream<Path> partial = Files.newDirectoryStream(homes, HomesDirectory.IMPORTING + "*")) {
            for (Path directory : partial)
                users.add(directory.getFileName().toString().substring(HomesDirectory.IMPORTING.length()));
        }
        return users.stream().sorted().toList();
    }

    /// Refuses a home that has files, but lacks those of an interrupted import. It would otherwise look imported.
    public void requireNoLostImport(UserId user) throws IOException {
        if (Files.exists(homes.resolve(HomesDirectory.IMPORTING + user)) && hasFiles(user))
            throw new IOException("an earlier import was interrupted, and " + accounts.home(user) + " has received"
                    + " other files since then; stop the user's sessions, move these files away, and import again");
    }

    /// Copies the source into the user's home. The home gets all files at once, or stays as it is. The running
    /// Carrel should have created the home, because only Carrel knows the user's account.
    public Size copy(ImportSource source, UserId user, Consumer<Omission> omissions)
            throws IOException, InterruptedException {
        storage.verify();
        if (homes.toRealPath().startsWith(source.directory()))
            throw new IOException(source.directory() + " contains Carrel's home directories");
        // Carrel may have assigned or replaced the uid a moment ago.
        accounts.uids().read();
        FileOwner owner = accounts.of(user).owner();
        HomeLabel label = labels.read(user.value());
        Path files = homes.resolve(HomesDirectory.IMPORTING + user);
        labels.mark(LOCK, true);
        Path lock = homes.resolve(HomeLabels.DIRECTORY).resolve(LOCK);
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE);
                FileLock _ = channel.lock()) {
            discard(files, owner);
            Files.createDirectory(files);
            try {
                SessionDirectory.chmod(files, SessionDirectory.MODE_SESSION_ONLY);
                owner.chown(files);
                Size size = unpack(source, files, owner, omissions);
                Durable.flushTrees(List.of(homes));
                labels.locked(user, () -> install(files, user, label));
                return size;
            } finally {
                discard(files, owner);
            }
        }
    }

    private static Size unpack(ImportSource source, Path files, FileOwner owner, Consumer<Omission> omissions)
            throws IOException, InterruptedException {
        List<String> extract =
                List.of("/bin/tar", "--extract", "--preserve-permissions", "--file=-", "--directory=" + files);
        try (UserProgram packer = source.startPacker();
                UserProgram unpacker = UserProgram.start(OptionalInt.of(owner.uid()), extract, Map.of())) {
            FutureTask<Size> listing = new FutureTask<>(() -> {
                try (OutputStream names = packer.input()) {
                    return source.list(names, omissions);
                }
            });
            Thread.ofPlatform().daemon().name("import-listing").start(listing);
            unpacker.feedAndAwaitSuccess(packer.output(), "could not write all files");
            packer.awaitSuccess("could not read all files");
            // The packer has exited, so the listing has ended or fails at its next write.
            return listing.get();
        } catch (ExecutionException failed) {
            Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
            throw new IOException(cause.getMessage(), failed);
        }
    }

    /// @param label the home's label before the files were copied
    private boolean install(Path files, UserId user, HomeLabel label) throws IOException {
        if (label.account().isPresent() && !labels.read(user.value()).account().equals(label.account()))
            throw new IOException("the home directory of " + user + " was moved or set aside during the import");
        if (hasFiles(user)) throw new IOException("the home directory of " + user + " already contains files");
        // A session may save a file at this moment, but rename(2) replaces only an empty directory.
        Durable.rename(files, accounts.home(user));
        return true;
    }

    private static void discard(Path files, FileOwner owner) throws IOException {
        new UserFileDeleter(true).deleteContents(files, owner.uid());
        Files.deleteIfExists(files);
    }
}
