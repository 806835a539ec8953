package org.carrel.server;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.age.Lock;
import org.carrel.api.ProgramVersion;
import org.carrel.backup.BackupCalendar;
import org.carrel.backup.BackupTimes;
import org.carrel.backup.ClusterBackup;
import org.carrel.backup.FilesPart;
import org.carrel.backup.KeyPart;
import org.carrel.backup.NodeBackup;
import org.carrel.backup.Part;
import org.carrel.backup.PartNames;
import org.carrel.config.BackupSettings;
import org.carrel.config.LedgerSettings;
import org.carrel.config.MailSettings;
import org.carrel.config.OidcSettings;
import org.carrel.config.Settings;
import org.carrel.domain.app.App;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.port.BackupDesk;
import org.carrel.port.BackupDesk.Content;
import org.carrel.port.HomeFiles;
import org.carrel.port.Nodes;
import org.carrel.port.Troubles;
import org.carrel.port.Views;
import org.carrel.publish.ArchiveStore;
import org.carrel.trust.ClusterKey;

/// What of this machine is in a backup, and backups of the whole cluster. `NodeRestore` puts it back.
///
/// | part | what |
/// |---|---|
/// | `files.tar` | the settings and the files they name, apps, and of the state what can't be made anew |
/// | `ledger.db` | who used what |
/// | `homes/<owner>.tar` | files of users and services |
final class BackupSide implements NodeBackup.Source, AutoCloseable {
    /// In the agent's directory: what belongs to a program that runs, and what is fetched again.
    private static final Set<String> PASSING = Set.of("lock", "control.sock", "local.sock", "fetches", "builds");

    private final Settings settings;
    private final Path file;
    private final Optional<HomeFiles> homes;
    private final UsageLedger ledger;
    private final NodeBackup own;
    private Optional<NodeBackup> cluster = Optional.empty();
    private Optional<BackupCalendar> calendar = Optional.empty();

    /// @param file of the settings
    BackupSide(Settings settings, Path file, Optional<HomeFiles> homes, UsageLedger ledger) {
        this.settings = settings;
        this.file = file;
        this.homes = homes;
        this.ledger = ledger;
        this.own = new NodeBackup(this);
    }

    /// What this node tells another.
    BackupDesk own() {
        return own;
    }

    private static BackupCalendar.Plan plan(BackupSettings wanted) {
        return new BackupCalendar.Plan(
                new BackupTimes(wanted.at(), wanted.every(), ZoneId.systemDefault()),
                wanted.to(),
                Lock.of(wanted.recipient()),
                wanted.keep());
    }

    /// Backups that the settings want and that weren't made.
    Troubles troubles() {
        return () -> calendar.map(BackupCalendar::present).orElse(List.of());
    }

    /// An archive of all nodes, whatever part is asked for. Those that the settings want are made from now on.
    /// @param book where users' files are
    BackupDesk ofCluster(
            Views views, Nodes nodes, Supplier<HomeLocations> book, Optional<ClusterKey> key, InstantSource time)
            throws IOException {
        Optional<KeyPart> ofCluster =
                key.isPresent() ? Optional.of(new KeyPart(key.get().files())) : Optional.empty();
        Part all = new ClusterBackup(views, nodes, book, ofCluster, time);
        calendar = settings.backup().map(wanted -> BackupCalendar.open(plan(wanted), all, time));
        NodeBackup opened = new NodeBackup(NodeBackup.only(all));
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

    /// What was fetched for an app, or waits for users, is made anew.
    private static boolean isKept(Owner owner) {
        return !owner.is(Owner.Role.ITSELF) && !owner.is(Owner.Role.WARM);
    }

    @Override
    public Part part(String name) throws IOException {
        if (name.equals(PartNames.FILES)) return files();
        if (name.equals(PartNames.LEDGER)) return this::writeLedger;
        if (!PartNames.isHome(name) || homes.isEmpty())
            throw new IOException("the backup of this node has no part named " + name);
        HomeFiles files = homes.get();
        Owner owner = PartNames.ownerOf(name).orElseThrow();
        return to -> files.packInUse(owner, to).stream()
                .map(message -> "could not read in the home directory of " + owner + ": " + message)
                .toList();
    }

    private Part files() {
        Path agent = Launchers.agentDirectory(settings);
        List<Path> paths = new ArrayList<>(List.of(file, settings.usersFile()));
        settings.tls().ifPresent(tls -> paths.addAll(List.of(tls.certificate(), tls.key())));
        settings.node().docker().login().ifPresent(paths::add);
        settings.ledger()
                .database()
                .flatMap(LedgerSettings.Database::passwordFile)
                .ifPresent(paths::add);
        settings.mail().flatMap(MailSettings::passwordFile).ifPresent(paths::add);
        settings.mail().flatMap(MailSettings::caFile).ifPresent(paths::add);
        settings.providers().forEach(provider -> paths.addAll(provider.way().files()));
        OidcSettings.of(settings.providers())
                .forEach(provider -> provider.secretFile().ifPresent(paths::add));
        settings.branding().logo().map(Path::of).ifPresent(paths::add);
        paths.add(settings.appsDirectory());
        settings.apps().stream()
                .filter(app -> app.source().isEmpty())
                .flatMap((App app) -> app.directory().stream())
                .map(Path::of)
                .forEach(paths::add);
        Stream.of(agent, Launchers.authDirectory(settings), Launchers.auditDirectory(settings))
                .forEach(paths::add);
        paths.add(Launchers.homeDirectory(settings));
        paths.add(Launchers.portalDirectory(settings));
        Path publishing = Launchers.publishingDirectory(settings);
        paths.add(publishing);
        paths.add(Launchers.nodeDirectory(settings).resolve(PoolSide.OWN_KEY));
        return new FilesPart(
                paths,
                path -> path.startsWith(publishing) && ArchiveStore.isUnfinished(path)
                        || agent.equals(path.getParent())
                                && PASSING.contains(path.getFileName().toString()));
    }

    /// From a copy beside it, since it changes while it is read.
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
