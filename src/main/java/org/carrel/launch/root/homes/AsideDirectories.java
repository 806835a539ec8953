package org.carrel.launch.root.homes;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.Owner;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.storage.FormerCopies;

/// Lists and deletes the `.aside.*` directories of a `HomesDirectory`.
/// @param separateUids whether each user has a separate uid
public record AsideDirectories(HomesDirectory homes, boolean separateUids) implements FormerCopies {
    /// The starter must respond in time. A larger directory keeps its labels, so the next attempt deletes the rest.
    private static final Duration DELETE_TIMEOUT = Duration.ofMinutes(1);

    /// No user can enter a directory that was set aside, so this process deletes it with its own rights. Giving it
    /// back to the user's uid would expose the files to a new user with the same name. `rm` follows no links.
    private static final String DELETE = "exec rm -rf --one-file-system -- \"$1\"";

    /// Without root, a folder must be accessible before it can be emptied.
    private static final String UNLOCK = "find \"$1\" -xdev -type d ! -perm -u+rwx -exec chmod u+rwx {} \\; ; ";

    /// Returns the name of the label that records a directory's account. Unlike the directory's own label, this label
    /// does not cause the directory to be returned to the user. It has a lineage if another directory has taken
    /// this one's place as the home.
    static String accountLabel(String directory) {
        return ".account" + directory;
    }

    /// Returns the name of the mark for a directory that has no work of its own, such as a snapshot or the source of a
    /// completed move. The mark has no effect while the directory waits to be returned.
    public static String redundantMark(String directory) {
        return ".redundant" + directory;
    }

    @Override
    public List<StoredCopy> formerCopies() throws IOException {
        return list(_ -> true);
    }

    /// Reads only this user's labels, because a session's start may wait for the result.
    List<StoredCopy> formerCopiesOf(Owner user) throws IOException {
        return list(name -> name.startsWith(HomesDirectory.ASIDE + user + ".")).stream()
                .filter(copy -> copy.user().equals(user))
                .toList();
    }

    private List<StoredCopy> list(Predicate<String> isWanted) throws IOException {
        List<StoredCopy> all = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(homes.resolve(""), HomesDirectory.ASIDE + "*")) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (!isWanted.test(name)) continue;
                HomeLabel label = labelOf(name);
                HomesDirectory.parse(name)
                        .ifPresent(copy -> all.add(new StoredCopy(
                                copy.user(), copy.kind(), copy.time(), StoredCopy.Content.FILES, label)));
            }
        }
        return all;
    }

    private HomeLabel labelOf(String name) throws IOException {
        HomeLabel own = homes.labels().read(name);
        HomeLabel recorded = homes.labels().read(accountLabel(name));
        if (!own.equals(HomeLabel.NONE)) return recorded.lineage().isPresent() ? recorded : own;
        // COMPAT(0.10.0): Versions up to 0.10.0 did not record why they set a directory aside.
        boolean isRedundant = homes.labels().hasMark(redundantMark(name))
                || HomesDirectory.content(homes.resolve(name)) == StoredCopy.Content.EMPTY;
        return isRedundant ? recorded.accountOnly() : recorded.with(UNKNOWN);
    }

    @Override
    public void erase(StoredCopy former) throws IOException, InterruptedException {
        String name = HomesDirectory.name(former);
        Path directory = homes.resolve(name);
        if (former.kind() != StoredCopy.Kind.HELD)
            throw new IOException("refused to delete " + directory + ", because it has not been set aside");
        List<String> command =
                List.of("/bin/sh", "-c", separateUids ? DELETE : UNLOCK + DELETE, "carrel-erase", directory.toString());
        UserProgram.describe(OptionalInt.empty(), command)
                .named("deleting " + directory)
                .run(DELETE_TIMEOUT)
                .requireSuccess("could not delete " + directory);
        homes.forget(name);
    }
}
