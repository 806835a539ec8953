package org.carrel.launch.root.homes;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.carrel.launch.root.accounts.Uids;

/// Finds the homes of system accounts that a listing of the homes directory misses, such as `/home/staff/pia`.
///
/// Name services cannot be listed, so the candidates have two sources. The labels name the users who have
/// worked in Carrel, wherever their homes are. A search adds the accounts that have no label.
record NestedHomes(Path homes, HomeLabels labels, SystemAccountMapping accounts, LocalHomeFiles.HomePaths paths) {
    /// The number of levels below the homes directory that are searched.
    private static final int MAX_DEPTH = 4;
    /// The number of levels that are searched behind a symbolic link, which may lead to a large data directory.
    private static final int MAX_DEPTH_BEHIND_LINK = 2;

    /// Reads the owner of a directory entry, as `ownerOf` does.
    interface OwnerLookup {
        OptionalInt of(Path entry) throws IOException;
    }

    /// Returns each user's home. If a user's account cannot be looked up, the map has the default path, so
    /// that a backup reports the failure.
    /// @param known the users who need no lookup
    Map<Owner, Path> find(Collection<Owner> known) throws IOException {
        return find(known, NestedHomes::ownerOf);
    }

    Map<Owner, Path> find(Collection<Owner> known, OwnerLookup owners) throws IOException {
        Map<Owner, Path> found = new LinkedHashMap<>();
        if (accounts.isEmpty()) return found;
        Set<UserId> candidates = new LinkedHashSet<>();
        for (String name : labels.names()) if (UserId.isWellFormed(name)) candidates.add(new UserId(name));
        search(homes, MAX_DEPTH, owners, candidates);
        for (UserId user : candidates) {
            if (known.contains(user)) continue;
            Path standard = homes.resolve(user.value());
            try {
                Path home = paths.of(user);
                // A home that is itself a link is listed too, so that the backup reports it.
                if (!home.equals(standard) && Files.isDirectory(home)) found.put(user, home);
            } catch (IOException unknown) {
                found.put(user, standard);
            }
        }
        return found;
    }

    /// Never enters a directory that belongs to a user, because the user controls its content.
    private void search(Path directory, int levels, OwnerLookup owners, Set<UserId> candidates) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                OptionalInt owner = name.startsWith(".") ? OptionalInt.empty() : ownerIfReadable(entry, owners);
                if (owner.isEmpty()) continue;
                int uid = owner.getAsInt();
                if (uid < SystemAccounts.MIN_UID && levels > 1) {
                    int below = Files.isSymbolicLink(entry) ? Math.min(levels - 1, MAX_DEPTH_BEHIND_LINK) : levels - 1;
                    search(entry, below, owners, candidates);
                } else if (!directory.equals(homes) && SystemAccounts.isInPersonalRange(uid))
                    accounts.userOf(name).ifPresent(candidates::add);
            }
        } catch (AccessDeniedException | NoSuchFileException closed) {
            // A file server may refuse root. The labels still name the users who have worked in Carrel.
        }
    }

    /// An entry that has vanished or is closed to root must not end the search of the other entries.
    private static OptionalInt ownerIfReadable(Path entry, OwnerLookup owners) throws IOException {
        try {
            return owners.of(entry);
        } catch (AccessDeniedException | NoSuchFileException unreadable) {
            return OptionalInt.empty();
        }
    }

    /// Returns the uid that owns a directory, or empty for any other file. A link is followed only if it
    /// belongs to the system.
    private static OptionalInt ownerOf(Path entry) throws IOException {
        if (!Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && !Files.isSymbolicLink(entry))
            return OptionalInt.empty();
        int uid = (int) Files.getAttribute(entry, "unix:uid", LinkOption.NOFOLLOW_LINKS);
        if (uid >= SystemAccounts.MIN_UID) return OptionalInt.of(uid);
        // An automount point belongs to root until a path leads through it. That access mounts the home, even
        // if the file server then refuses root.
        boolean isDirectory = Files.isDirectory(entry.resolve(".")) || Files.isDirectory(entry);
        return isDirectory ? OptionalInt.of((int) Files.getAttribute(entry, "unix:uid")) : OptionalInt.empty();
    }

    /// Returns whether the directory only groups some of the homes, as `/home/staff` does. Such a directory is
    /// not the home of a user named `staff`.
    static boolean isGroupOf(Path directory, Collection<Path> homes) throws IOException {
        if (homes.stream().noneMatch(home -> home.startsWith(directory) && !home.equals(directory))) return false;
        int uid = (int) Files.getAttribute(directory, "unix:uid");
        return !Uids.isInCarrelRange(uid)
                && SystemAccounts.of(uid)
                        .filter(owner -> owner.home().equals(directory))
                        .isEmpty();
    }
}
