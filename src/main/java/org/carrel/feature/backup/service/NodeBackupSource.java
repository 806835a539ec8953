package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.ProgramVersion;
import org.carrel.base.file.MountPoints;
import org.carrel.config.LiveAppCatalog;
import org.carrel.config.Settings;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.backup.service.BackupService.Content;
import org.carrel.feature.homes.api.AttachedHomes;
import org.carrel.feature.homes.api.HomeGuard;
import org.carrel.feature.usage.api.LedgerSnapshots;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.StoredCopies;
import org.carrel.server.host.StateDirectory;

/// Provides this node's parts of a backup. `NodeRestore` puts the parts back.
public record NodeBackupSource(
        Settings settings,
        Path settingsFile,
        LiveAppCatalog catalog,
        HomeFiles homes,
        HomeGuard guard,
        StoredCopies copies,
        LedgerSnapshots ledger,
        List<AttachedHomes> attached)
        implements NodeBackup.Source {
    private static final int MAX_AUTOMOUNT_NOTES = 10;

    @Override
    public Content content() throws IOException {
        Set<Owner> present = new LinkedHashSet<>(homes.present());
        List<String> parts = new ArrayList<>(partsFor(present));
        // A lost folder or home must fail as a whole part, so that the last backup with it is kept. Shared homes
        // have no recorded locations that would reveal the loss.
        if (settings.storage().sharedHomes().isPresent())
            for (StoredCopy copy : copies.all())
                if (isLostFolder(copy) || isLostHome(copy, present)) parts.add(PartNames.home(copy.user()));
        return new Content(
                ProgramVersion.current().number(),
                settingsFile.toString(),
                settings.stateDirectory().toString(),
                settings.storage().sharedHomes().isPresent(),
                parts);
    }

    static List<String> partsFor(Set<Owner> present) {
        List<String> parts = new ArrayList<>(List.of(PartNames.FILES, PartNames.LEDGER));
        for (Owner owner : present) if (isBackedUp(owner)) parts.add(PartNames.home(owner));
        return parts;
    }

    private static boolean isLostFolder(StoredCopy copy) {
        return GroupFolder.isOwner(copy.user())
                && copy.kind() == StoredCopy.Kind.HOME
                && !copy.exists()
                && copy.label().lineage().isPresent();
    }

    /// Returns whether a user has worked in the home of a system account that is missing or is a symbolic link.
    private boolean isLostHome(StoredCopy copy, Set<Owner> present) {
        return copy.user() instanceof UserId
                && copy.kind() == StoredCopy.Kind.HOME
                && copy.label().lineage().isPresent()
                && !present.contains(copy.user())
                && settings.sessions().accounts().accountOf(copy.user()).isPresent();
    }

    /// Returns whether the owner's home directory is backed up. Carrel's own directories for app downloads and warm
    /// sessions are skipped, because Carrel recreates them when needed.
    private static boolean isBackedUp(Owner owner) {
        return !owner.is(Owner.Role.ITSELF) && !owner.is(Owner.Role.WARM);
    }

    @Override
    public BackupPart part(String name) throws IOException {
        if (name.equals(PartNames.FILES)) return this::writeFiles;
        if (name.equals(PartNames.LEDGER)) return this::writeLedger;
        if (!PartNames.isHome(name)) throw new IOException("the backup of this node has no part named " + name);

        return new HomePart(
                PartNames.ownerOf(name).orElseThrow(), settings.node().name(), guard, homes, copies);
    }

    private List<String> writeFiles(OutputStream to) throws IOException, InterruptedException {
        LiveAppCatalog.Inputs inputs = catalog.inputs();
        List<String> missing =
                new ArrayList<>(new BackupScope(settings).files(inputs.paths()).write(to));
        if (!inputs.areValid())
            missing.add(
                    "the backup has no valid settings, because " + settingsFile + " has errors; see `carrel check`");
        for (AttachedHomes source : attached) missing.addAll(source.missingFromBackup());
        Optional<Path> shared = settings.storage().sharedHomes();
        if (shared.isPresent() && !settings.sessions().accounts().isEmpty())
            missing.addAll(automountNotes(shared.get(), MountPoints.types()));
        settings.node()
                .engine()
                .ifPresent(engine -> missing.add(AttachedHomes.NOTE + "the homes of sessions on " + engine
                        + " are not stored on this node; back them up separately"));
        return missing;
    }

    /// An automounter may not list the homes that are not mounted, so only their labels lead to them.
    /// @param mounts the file system type of each mount point
    static List<String> automountNotes(Path homes, Map<String, String> mounts) {
        return mounts.entrySet().stream()
                .filter(mount -> mount.getValue().equals("autofs"))
                .map(Map.Entry::getKey)
                .filter(point -> (point + "/").startsWith(homes + "/"))
                .limit(MAX_AUTOMOUNT_NOTES)
                .map(point -> AttachedHomes.NOTE + point + " is an automount point, so the backup may lack the"
                        + " homes there that were never used in Carrel; back them up on their file server")
                .toList();
    }

    /// Writes a snapshot of the usage ledger. The ledger itself keeps changing during the backup.
    private List<String> writeLedger(OutputStream to) throws IOException {
        Path copy = StateDirectory.LEDGER.in(settings).resolve("backup.db");
        Files.deleteIfExists(copy);
        try {
            ledger.copy(copy);
            Files.copy(copy, to);
        } finally {
            Files.deleteIfExists(copy);
        }
        return List.of();
    }
}
