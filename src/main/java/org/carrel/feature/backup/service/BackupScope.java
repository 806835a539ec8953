package org.carrel.feature.backup.service;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.config.InstallationDefaults;
import org.carrel.config.Settings;
import org.carrel.launch.root.homes.HomesStorage;
import org.carrel.server.host.StateDirectory;

/// Decides which files of this node are backed up. The backup includes every file that the settings refer to. It also
/// includes the whole state directory, except the paths in `EXCLUDED`. A new feature's state is therefore backed up
/// without any change to this class.
public final class BackupScope {
    /// The paths that are not backed up, as glob patterns relative to the state directory.
    private static final List<PathMatcher> EXCLUDED = Stream.of(
                    // These are separate parts of the backup.
                    "homes",
                    "ledger/{ledger.db*,backup.db*,restore}",
                    // These belong to running processes.
                    "boxes",
                    "starter-code",
                    "*.lock",
                    "agent/lock",
                    "agent/folder-grants",
                    "agent/runs",
                    "agent/outbox",
                    "agent/tls-in-use.pem",
                    "home/{unflushed,evacuation}",
                    // These are half-written files.
                    "*/.*.new",
                    "publishing/**.new",
                    // These are fetched, unpacked or discovered again.
                    "agent/{fetches,builds}",
                    "published",
                    "folders",
                    "cluster",
                    // A restored machine gets a new identity, and assigns uids as it unpacks the homes.
                    "node/{id,id.*,certificate.pem}",
                    "{uids,uids.extra,uids-copy,uids-copy.extra}",
                    HomesStorage.RECORD,
                    // With these, a restored copy would remove the newer pods or jobs of the original.
                    "agent/engines",
                    // With these, a restored copy would run a job again.
                    "agent/queued-jobs",
                    // These are not part of the cluster's state.
                    "{store/store,settings/settings}" + FilesRestore.SUFFIX_START + "*",
                    "demo",
                    "node/demo-machines",
                    "lost+found",
                    "{*.age,*.age.part,.*.age.json}")
            .map(glob -> FileSystems.getDefault().getPathMatcher("glob:" + glob))
            .toList();

    private final Path state;
    private final Path clusterKey;
    /// Configurable directories to skip, such as the run directory. They may be located inside a directory that is
    /// backed up, such as the state directory or an app's directory.
    private final Set<Path> excludedDirectories = new HashSet<>();

    public BackupScope(Settings settings) {
        state = settings.stateDirectory();
        // The cluster key must never be sent to another node; see `KeyPart`.
        clusterKey = settings.cluster().key();
        excludedDirectories.add(clusterKey);
        excludedDirectories.add(settings.storage().runDirectory());
        settings.storage().sharedHomes().ifPresent(excludedDirectories::add);
        settings.of(BackupSettings.SECTION).ifPresent(backup -> excludedDirectories.add(backup.to()));
    }

    /// @param configuredPaths the files and directories that the settings name
    public FilesPart files(Collection<Path> configuredPaths) throws IOException {
        // List the entries individually. An entry may be a link to another disk, and the backup follows only listed
        // links.
        Stream<Path> ofState = stateEntries().stream().filter(path -> !isExcluded(path));
        return new FilesPart(
                Stream.concat(configuredPaths.stream(), ofState).sorted().toList(),
                this::isExcluded,
                Optional.of(clusterKey));
    }

    private List<Path> stateEntries() throws IOException {
        try (Stream<Path> entries = Files.list(state)) {
            return entries.toList();
        } catch (AccessDeniedException onlyForRoot) {
            // Carrel cannot create entries in this directory either, so its only entries are those that root created
            // for it.
            return Stream.concat(
                            Stream.of(StateDirectory.values()).map(it -> it.in(state)),
                            Stream.of(InstallationDefaults.file(state)).filter(Files::exists))
                    .toList();
        }
    }

    private boolean isExcluded(Path path) {
        return excludedDirectories.contains(path)
                || path.startsWith(state) && EXCLUDED.stream().anyMatch(glob -> glob.matches(state.relativize(path)));
    }
}
