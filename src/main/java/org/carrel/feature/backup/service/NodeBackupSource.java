package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.base.ProgramVersion;
import org.carrel.base.Troubles;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.view.Views;
import org.carrel.config.LiveAppCatalog;
import org.carrel.config.Settings;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.feature.backup.age.Lock;
import org.carrel.feature.backup.service.BackupDesk.Content;
import org.carrel.feature.usage.UsageLedger;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.server.Launchers;

/// Provides this node's parts of a backup, and backups of the whole cluster. `NodeRestore` puts the parts back.
public final class NodeBackupSource implements NodeBackup.Source, AutoCloseable {
    private final Settings settings;
    private final Path file;
    private final LiveAppCatalog catalog;
    private final Optional<HomeFiles> homes;
    private final UsageLedger ledger;
    private final NodeBackup own;
    private Optional<NodeBackup> cluster = Optional.empty();
    private Optional<BackupCalendar> calendar = Optional.empty();

    /// @param file the settings file
    public NodeBackupSource(Settings settings, Path file, LiveAppCatalog catalog, Optional<HomeFiles> homes, UsageLedger ledger) {
        this.settings = settings;
        this.file = file;
        this.catalog = catalog;
        this.homes = homes;
        this.ledger = ledger;
        this.own = new NodeBackup(this);
    }

    /// This node's parts, for the node that makes the backup.
    public BackupDesk own() {
        return own;
    }

    private static BackupCalendar.Plan plan(BackupSettings wanted) {
        return new BackupCalendar.Plan(
                new BackupTimes(wanted.at(), wanted.every(), ZoneId.systemDefault()),
                wanted.to(),
                Lock.of(wanted.recipient()),
                wanted.keep());
    }

    /// Scheduled backups that failed or are incomplete.
    public Troubles troubles() {
        return () -> calendar.map(BackupCalendar::present).orElse(List.of());
    }

    /// Starts the backup schedule, and returns a service whose only part is an archive of all nodes.
    public BackupDesk ofCluster(
            Views views, Nodes nodes, Supplier<HomeLocations> locations, Optional<ClusterKey> key, InstantSource time)
            throws IOException {
        Optional<KeyPart> ofCluster =
                key.isPresent() ? Optional.of(new KeyPart(key.get().files())) : Optional.empty();
        ClusterBackup all = new ClusterBackup(views, nodes, locations, ofCluster, time);
        calendar = settings.backup().map(wanted -> BackupCalendar.open(plan(wanted), all, time));
        NodeBackup opened = new NodeBackup(NodeBackup.only(to -> all.write(to).missing()));
        cluster = Optional.of(opened);
        return opened;
    }

    @Override
    public Content content() throws IOException {
        List<String> parts = new ArrayList<>(List.of(PartNames.FILES, PartNames.LEDGER));
        if (homes.isPresent())
            for (Owner owner : homes.get().present())
                if (isKept(owner) && parts.size() < BackupDesk.PARTS_MOST) parts.add(PartNames.home(owner));
        return new Content(
                ProgramVersion.current().number(),
                file.toString(),
                settings.stateDirectory().toString(),
                settings.sharedHomes().isPresent(),
                parts);
    }

    /// The homes that are used to fetch apps and to keep sessions warm are created again when needed.
    private static boolean isKept(Owner owner) {
        return !owner.is(Owner.Role.ITSELF) && !owner.is(Owner.Role.WARM);
    }

    @Override
    public Part part(String name) throws IOException {
        if (name.equals(PartNames.FILES)) return this::writeFiles;
        if (name.equals(PartNames.LEDGER)) return this::writeLedger;
        if (!PartNames.isHome(name) || homes.isEmpty())
            throw new IOException("the backup of this node has no part named " + name);
        HomeFiles files = homes.get();
        Owner owner = PartNames.ownerOf(name).orElseThrow();
        return to -> files.packInUse(owner, to).stream()
                .map(message -> "could not read a file in the home directory of " + owner + ": " + message)
                .toList();
    }

    private List<String> writeFiles(OutputStream to) throws IOException, InterruptedException {
        LiveAppCatalog.Inputs inputs = catalog.inputs();
        List<String> missing =
                new ArrayList<>(new BackupScope(settings).files(inputs.paths()).write(to));
        if (!inputs.areValid())
            missing.add("the backup has no valid settings, because " + file + " has errors; see `carrel check`");
        return missing;
    }

    /// Reads a snapshot, because the ledger changes during the backup.
    private List<String> writeLedger(OutputStream to) throws IOException {
        Path copy = Launchers.ledgerDirectory(settings).resolve("backup.db");
        Files.deleteIfExists(copy);
        try {
            ledger.copy(copy);
            Files.copy(copy, to);
        } finally {
            Files.deleteIfExists(copy);
        }
        return List.of();
    }

    @Override
    public void close() {
        calendar.ifPresent(BackupCalendar::close);
        cluster.ifPresent(NodeBackup::close);
        own.close();
    }
}
