package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.feature.backup.model.HomeChoice;
import org.carrel.feature.backup.model.HomeChoice.Directory;
import org.carrel.launch.storage.HomeFiles;

/// Restores home directories from a backup. No directory that contains files is discarded. It either becomes the user's
/// home directory or is kept under another name.
///
/// An archive can only be read from start to end. Restoring several nodes therefore takes up to three passes:
/// `Survey.add`, `restoreOutdated` and `restoreCurrent`. Restoring a single node needs only `restoreCurrent`.
public final class HomeRestore {
    private final HomeFiles files;
    private final RestoredOwners owners;
    private final Map<Owner, HomeChoice> choices;
    private final Set<Owner> inUse;
    private final Set<Owner> existing;
    private final Set<Owner> kept = new HashSet<>();
    private final List<SetAside> setAside = new ArrayList<>();
    private int restored;

    /// A user's directory that the restore kept under another name.
    /// @param from the backed-up node that had the directory. Empty if the directory was on this machine before the
    ///     restore
    public record SetAside(Owner owner, Optional<NodeName> from) {}

    /// @param restored the number of homes that were restored
    /// @param kept     the number of homes on this machine that were left in place because sessions may use them
    public record Result(int restored, int kept, List<SetAside> setAside) {
        public static final Result NOTHING = new Result(0, 0, List.of());
    }

    /// Collects the directories that each user has in the backup.
    public static final class Survey {
        private final Map<Owner, List<Directory>> directories = new HashMap<>();

        public void add(NodeName node, Owner owner, long bytes, InputStream tar) throws IOException {
            // A home may contain sparse files, which `Tarballs.reader` rejects.
            TarArchiveInputStream entries = new TarArchiveInputStream(tar);
            entries.getNextEntry(); // Skip the entry for the directory itself.
            boolean hasFiles = entries.getNextEntry() != null;
            directories.computeIfAbsent(owner, _ -> new ArrayList<>()).add(new Directory(node, hasFiles ? bytes : 0));
        }

        public Map<Owner, HomeChoice> choose(HomeLocations locations) {
            Map<Owner, HomeChoice> choices = new HashMap<>();
            directories.forEach((owner, found) -> choices.put(owner, HomeChoice.of(found, locations.of(owner))));
            return choices;
        }
    }

    /// @param choices the directory to restore for each user who has several directories in the backup
    /// @param inUse the users whose homes on this machine are newer than the backup and must be kept
    public HomeRestore(HomeFiles files, RestoredOwners owners, Map<Owner, HomeChoice> choices, Set<Owner> inUse)
            throws IOException {
        this.files = files;
        this.owners = owners;
        this.choices = Map.copyOf(choices);
        this.inUse = Set.copyOf(inUse);
        this.existing = new HashSet<>(files.present());
    }

    /// Returns whether `restoreOutdated` has anything to do.
    public boolean hasOutdated() {
        return choices.values().stream().anyMatch(choice -> !choice.setAside().isEmpty());
    }

    /// Unpacks an outdated copy of the user's home directory and keeps it under another name.
    public void restoreOutdated(NodeName node, Owner owner, InputStream tar) throws IOException, InterruptedException {
        HomeChoice choice = choices.get(owner);
        if (choice == null || !choice.setAside().contains(node) || inUse.contains(owner)) return;
        unpack(owner, tar);
        files.setAside(owner, false);
        setAside.add(new SetAside(owner, Optional.of(node)));
    }

    public void restoreCurrent(NodeName node, Owner owner, InputStream tar) throws IOException, InterruptedException {
        HomeChoice choice = choices.get(owner);
        if (choice != null && !choice.current().equals(node)) return;
        if (inUse.contains(owner)) kept.add(owner);
        else {
            unpack(owner, tar);
            owners.label(owner);
            restored++;
        }
    }

    private void unpack(Owner owner, InputStream tar) throws IOException, InterruptedException {
        // This sets the existing directory aside, but only after the new one is complete.
        files.unpack(owner, tar);
        if (existing.remove(owner)) setAside.add(new SetAside(owner, Optional.empty()));
    }

    public Result result() {
        return new Result(restored, kept.size(), List.copyOf(setAside));
    }
}
