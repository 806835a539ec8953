package org.carrel.feature.backup.service;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.file.Durable;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.config.Configuration;
import org.carrel.config.Configuration.Loaded;
import org.carrel.config.InstallationDefaults;
import org.carrel.config.Settings;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.Owner;
import org.carrel.feature.backup.service.BackupArchive.Checked;
import org.carrel.feature.backup.service.BackupArchive.CompletePart;
import org.carrel.feature.backup.service.BackupArchive.NodeEntry;
import org.carrel.feature.homes.api.StoredHomes;
import org.carrel.feature.usage.api.StoredLedger;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.homes.HomesStorage;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.peer.legacy.StoredUsers;
import org.carrel.server.FeatureSet;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.host.Privileges;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.lifecycle.StartupChecks;
import org.carrel.session.agent.storage.SessionJournal;
import org.jspecify.annotations.Nullable;

/// Restores one node from a backup onto this machine. The settings and state files come first, because the settings say
/// where everything else belongs.
///
/// If sessions may still be running on the machine, the existing journal, ledger and home directories are newer than
/// the backup. They are kept, so that Carrel can reconnect to the sessions.
///
/// This process drops root privileges before it restores home directories. The privileged starter unpacks them.
public final class NodeRestore implements AutoCloseable {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);
    /// A file that the backup lacks would stay in effect in these directories, such as a later order to erase a user.
    private static final List<StateDirectory> REPLACED_WHOLE = List.of(StateDirectory.STORE, StateDirectory.SETTINGS);

    private final NodeEntry node;
    private final Instant backupTime;
    private final Set<NodeName> others;
    private final Map<String, CompletePart> completeParts;
    private final HomeLocations movedHomes;
    private final boolean keepSettings;
    private final FeatureSet features;
    private final StoredHomes storedHomes;
    private final StoredLedger storedLedger;
    private final String suffix = FilesRestore.SUFFIX_START + TIME.format(Instant.now());
    private final HomeRestore.Survey survey = new HomeRestore.Survey();
    private final List<Path> formerState = new ArrayList<>();
    private final List<Path> readOnlyFiles = new ArrayList<>();
    private Optional<KeyPart> key = Optional.empty();
    private @Nullable Settings settings;
    private @Nullable PrivilegedStartup launchers;
    private @Nullable ProcessLauncher launcher;
    private @Nullable HomeRestore homes;
    private boolean hasSessions;
    private boolean hasOtherKey;
    private FilesRestore.Result restoredFiles = new FilesRestore.Result(0, List.of());

    /// @param formerState    the directories that now contain the previous store and shared settings
    /// @param suffix         what was appended to the names of existing files that differed from the backup
    /// @param homesDirectory where the homes are, including those that were set aside
    /// @param name           the node's name according to the restored settings on this machine
    /// @param readOnlyFiles  the files that were kept with the settings, because they are on a read-only mount
    /// @param hasOtherKey    whether this machine keeps a cluster key that differs from the key in the backup
    public record Result(
            HomeRestore.Result homes,
            FilesRestore.Result files,
            List<Path> formerState,
            String suffix,
            Path homesDirectory,
            NodeName name,
            List<Path> readOnlyFiles,
            boolean hasOtherKey) {}

    /// Provides the decrypted archive once for each reading pass. The implementation must close the archive after
    /// the restore.
    public interface Source {
        InputStream fromStart() throws IOException;
    }

    private interface PartAction {
        void run(NodeName of, String part, InputStream content) throws IOException, InterruptedException;
    }

    /// @param node the backed-up node to restore on this machine
    /// @param others further nodes, of which only the home directories and ledgers are restored
    /// @param keepSettings whether to keep this machine's settings file
    public NodeRestore(
            Checked archive, NodeEntry node, Set<NodeName> others, boolean keepSettings, FeatureSet features) {
        this.keepSettings = keepSettings;
        this.node = node;
        this.backupTime = archive.manifest().made();
        this.others = others.stream()
                .filter(other -> !other.value().equals(node.name()))
                .collect(Collectors.toSet());
        this.features = features;
        this.storedHomes = features.implementing(StoredHomes.class).getFirst();
        this.storedLedger = features.implementing(StoredLedger.class).getFirst();
        this.completeParts = archive.end().parts().stream().collect(Collectors.toMap(CompletePart::name, part -> part));
        this.movedHomes = archive.end().movedHomes();
    }

    /// @throws IOException if Carrel is running with the node's state directory
    public static void requireStopped(NodeEntry node) throws IOException {
        Path state = Path.of(node.state());
        if (StartupChecks.isInUse(StateDirectory.AGENT.in(state)))
            throw new IOException("Carrel is running with the state directory " + state
                    + ". Stop it first (sessions keep running): systemctl stop carrel");
    }

    public Result run(Source archive) throws IOException, InterruptedException {
        if (others.isEmpty()) read(archive, this::restoreFiles, this::restoreData);
        else {
            read(archive, this::restoreFiles, this::surveyHome);
            if (homes().hasOutdated()) read(archive, this::restoreOutdatedHome);
            read(archive, this::restoreData);
            // Do this last, so that a restore that is interrupted and repeated chooses the same homes.
            storedHomes.takeOver(restoredSettings(), others);
        }
        return new Result(
                homes == null ? HomeRestore.Result.NOTHING : homes.result(),
                restoredFiles,
                List.copyOf(formerState),
                suffix,
                PrivilegedStartup.directories(restoredSettings()).homes(),
                restoredSettings().node().name(),
                List.copyOf(readOnlyFiles),
                hasOtherKey);
    }

    /// Reads the archive once and applies the actions to each backup part. Skips incomplete parts and nodes that
    /// are not being restored.
    private void read(Source archive, PartAction... actions) throws IOException, InterruptedException {
        BackupArchive.read(archive.fromStart(), (name, content) -> {
            if (!completeParts.containsKey(name)) return;
            if (name.equals(BackupArchive.KEY)) key = Optional.of(KeyPart.read(content));
            int slash = name.indexOf('/');
            if (slash < 0) return;
            NodeName of = new NodeName(name.substring(0, slash));
            if (of.value().equals(node.name()) || others.contains(of))
                for (PartAction action : actions) action.run(of, name.substring(slash + 1), content);
        });
    }

    private void restoreFiles(NodeName of, String part, InputStream content) throws IOException, InterruptedException {
        if (of.value().equals(node.name()) && part.equals(PartNames.FILES)) files(content);
    }

    private void surveyHome(NodeName of, String part, InputStream content) throws IOException {
        Optional<Owner> owner = PartNames.ownerOf(part);
        CompletePart whole = completeParts.get(of + "/" + part);
        if (owner.isPresent() && whole != null) survey.add(of, owner.get(), whole.bytes(), content);
    }

    private void restoreOutdatedHome(NodeName of, String part, InputStream content)
            throws IOException, InterruptedException {
        Optional<Owner> owner = PartNames.ownerOf(part);
        if (owner.isPresent()) homes().restoreOutdated(of, owner.get(), content);
    }

    private void restoreData(NodeName of, String part, InputStream content) throws IOException, InterruptedException {
        Optional<Owner> owner = PartNames.ownerOf(part);
        if (owner.isPresent()) homes().restoreCurrent(of, owner.get(), content);
        else if (part.equals(PartNames.LEDGER)) restoreLedger(content);
    }

    private void files(InputStream from) throws IOException, InterruptedException {
        Path state = Path.of(node.state());
        hasSessions = SessionJournal.mayHaveRunningSessions(StateDirectory.AGENT.in(state), ProcessLauncher::hasExited);
        List<Path> kept = new ArrayList<>();
        if (hasSessions) {
            kept.addAll(List.of(StateDirectory.AGENT.in(state), StateDirectory.SESSION_LOGS.in(state)));
            kept.addAll(storedHomes.locationFiles(state));
        }
        if (keepSettings) kept.add(Path.of(node.settings()));
        kept.removeIf(Files::notExists);
        Set<Integer> trusted = trustedUids(state);
        Predicate<Path> isKept = path -> kept.stream().anyMatch(path::startsWith) || keepIfReadOnly(path);
        FilesRestore restore = new FilesRestore(isKept, suffix, Privileges.isRoot(), trusted::contains);
        for (StateDirectory whole : REPLACED_WHOLE)
            restore.setAsideContent(whole.in(state)).ifPresent(formerState::add);
        // COMPAT(0.10.0): The backup decides which defaults apply, and a backup of 0.10 or earlier lacks this file.
        Files.deleteIfExists(InstallationDefaults.file(state));
        restoredFiles = restore.restore(from);
        settings = load();
        if (!movedHomes.entries().isEmpty()) storedHomes.mergeLocations(settings, movedHomes);
        Path ledger = StateDirectory.LEDGER.in(settings);
        if (!hasSessions) storedLedger.moveLedger(ledger, ledger.resolve("ledger" + suffix));
        Path directory = settings.cluster().key();
        if (key.isPresent() && Files.notExists(directory)) {
            Files.createDirectories(directory.resolveSibling(""));
            ClusterKey.writeDirectory(directory, key.get().files());
            Durable.flushTrees(List.of(directory));
        }
        hasOtherKey = key.isPresent() && key.get().differsFrom(directory);
        new HomesStorage(PrivilegedStartup.directories(settings)).acceptIfMounted();
    }

    /// A container gets its settings, and the files that they name, from read-only mounts. A read-only state
    /// directory must still fail the restore.
    private boolean keepIfReadOnly(Path path) {
        if (!keepSettings || path.startsWith(node.state()) || !isOnReadOnlyMount(path)) return false;
        readOnlyFiles.add(path);
        return true;
    }

    private static boolean isOnReadOnlyMount(Path path) {
        Path parent = path.getParent();
        if (parent != null && Files.notExists(path)) return isOnReadOnlyMount(parent);
        try {
            return !Files.isWritable(path) && Files.getFileStore(path).isReadOnly();
        } catch (IOException reportedByTheWrite) {
            return false;
        }
    }

    /// Returns the uids of root, the user who runs the restore, and the user that Carrel has run as on this
    /// machine.
    private static Set<Integer> trustedUids(Path state) throws IOException {
        Set<Integer> uids = new HashSet<>(List.of(0, Privileges.uid()));
        Path agent = StateDirectory.AGENT.in(state);
        if (Files.exists(agent)) uids.add((int) Files.getAttribute(agent, "unix:uid"));
        return uids;
    }

    private Settings load() throws IOException {
        Path file = Path.of(node.settings());
        Configuration configuration = features.configuration(Files.exists(file) ? Optional.of(file) : Optional.empty());
        return switch (configuration.loadToJoin()) {
            case Loaded.Usable(var usable, var _) -> usable;
            case Loaded.Unusable(var report) ->
                throw new IOException("the settings were restored, but they are not valid on this machine; fix " + file
                        + " and run the restore again with --keep-settings:\n" + report.pretty());
        };
    }

    /// Merges a backed-up usage ledger into this machine's ledger. The local ledger may already have records from
    /// running sessions or from another restored node.
    private void restoreLedger(InputStream from) throws IOException {
        Path directory = StateDirectory.LEDGER.in(restoredSettings());
        Path staging = Files.createDirectories(directory.resolve("restore"));
        Path copy = staging.resolve(PartNames.LEDGER);
        try {
            Files.copy(from, copy, StandardCopyOption.REPLACE_EXISTING);
            storedLedger.mergeLedger(directory, staging);
            Durable.flushTrees(List.of(directory));
        } finally {
            for (String part : List.of("-wal", "-shm", "")) Files.deleteIfExists(Path.of(copy + part));
            Files.deleteIfExists(staging);
        }
    }

    private Settings restoredSettings() throws IOException {
        if (settings == null) throw new IOException("the backup contains no settings for node " + node.name());
        return settings;
    }

    private HomeRestore homes() throws IOException, InterruptedException {
        if (homes != null) return homes;
        Settings here = restoredSettings();
        HomeLocations locations = storedHomes.storedLocations(here);
        Accounts accounts = StoredUsers.accounts(StateDirectory.STORE.in(here));
        launchers = PrivilegedStartup.start(Optional.empty(), here, PrivilegedStartup.uids(here));
        launchers.dropRootPrivileges(here, features);
        launcher = launchers.launcher();
        HomeFiles files = launcher.homes();
        Set<Owner> inUse = new HashSet<>(hasSessions ? files.present() : List.of());
        // A directory on this machine is not the user's home if the home is on one of the other nodes.
        inUse.removeIf(owner -> locations.of(owner).filter(others::contains).isPresent());
        homes = new HomeRestore(
                files, new RestoredOwners(launcher.copies(), accounts, backupTime), survey.choose(locations), inUse);
        return homes;
    }

    @Override
    public void close() throws IOException {
        if (launcher != null) launcher.close();
        if (launchers != null) launchers.close();
    }
}
