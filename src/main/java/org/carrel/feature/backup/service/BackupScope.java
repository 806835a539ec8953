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
import org.carrel.config.Settings;
import org.carrel.server.host.StateDirectory;

/// Decides which files of this node are backed up: every file that the settings name, and everything in the state
/// directory that is not excluded here. A new feature's files are therefore included without any change to this class.
public final class BackupScope {
    /// The paths that are not backed up, as glob patterns relative to the state directory.
    private static final List<PathMatcher> EXCLUDED = Stream.of(
                    // These are separate parts of the backup.
                    "homes",
                    "ledger/{ledger.db*,backup.db*,restore}",
                    // These belong to running processes.
                    "boxes",
                    "*.lock",
                    "agent/lock",
                    // These are half-written files.
                    "*/.*.new",
                    "publishing/**.new",
                    // These are fetched, unpacked or discovered again.
                    "agent/{fetches,builds}",
                    "published",
                    "cluster",
                    // A restored machine gets a new identity, and assigns uids as it unpacks the homes.
                    "node/{id,id.*,certificate.pem}",
                    "{uids,uids-copy}",
                    // These are not part of the cluster's state.
                    "demo",
                    "node/demo-machines",
                    "lost+found",
                    "{*.age,*.age.part,.*.age.json}")
            .map(glob -> FileSystems.getDefault().getPathMatcher("glob:" + glob))
            .toList();

    private final Path state;
    private final Path clusterKey;
    /// The settings may place these inside the state directory or inside an app's directory.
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
        // Listing the entries one by one makes the backup follow those that are links to another disk.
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
            return Stream.of(StateDirectory.values()).map(it -> it.in(state)).toList();
        }
    }

    private boolean isExcluded(Path path) {
        return excludedDirectories.contains(path)
                || path.startsWith(state) && EXCLUDED.stream().anyMatch(glob -> glob.matches(state.relativize(path)));
    }
}
