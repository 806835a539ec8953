package org.carrel.peer.legacy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.view.MinimumVersion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Coordinates the shared state that this node imports from earlier versions of Carrel and exchanges with them.
public final class LegacyBridge implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LegacyBridge.class);
    private static final Duration RETRY = Duration.ofSeconds(2);

    private final Path stateDirectory;
    private final List<Path> files = new ArrayList<>();
    private final List<LegacyCall<?, ?>> calls = new ArrayList<>();
    private @Nullable Loop retrying;

    public LegacyBridge(Path stateDirectory) {
        this.stateDirectory = stateDirectory;
    }

    /// Imports the state's files. Add users before anything that belongs to users.
    public void add(LegacyState state) throws IOException {
        state.importFiles(stateDirectory);
        files.addAll(state.files());
        calls.addAll(state.calls());
    }

    /// Archives the imported files, and prevents earlier Carrel versions from starting with this state directory.
    /// If the disk is full, a background thread keeps retrying.
    ///
    /// Call this method once the upgrade can no longer fail, and before the node serves users.
    public void retireFiles(ReplicatedStore store) {
        if (tryToRetire(store)) return;
        log.error("could not finish converting the state directory to the new format (Carrel will"
                + " retry) next=\"free up disk space, and do not go back to an earlier version\"");
        Trigger retry = Trigger.pause(RETRY);
        retrying = Loop.of("retire-legacy-files", RETRY, () -> tryToRetire(store) ? Trigger.END : retry)
                .startAfter(retry);
    }

    private boolean tryToRetire(ReplicatedStore store) {
        try {
            if (!store.save()) return false;
            RetiredFiles.retire(stateDirectory, files);
            return true;
        } catch (IOException failed) {
            log.debug("could not move the files left by an earlier version of Carrel", failed);
            return false;
        }
    }

    /// Returns whether a Carrel version is too old to read the current format of the state directory.
    /// @param version the version as `--version` prints it
    public static boolean predatesStore(String version) {
        return !MinimumVersion.V0_3.isMetBy(version);
    }

    @Override
    public void close() {
        if (retrying != null) retrying.stop();
    }

    public List<LegacyCall<?, ?>> calls() {
        return List.copyOf(calls);
    }

    public Optional<LegacyCall<?, ?>> call(String path) {
        return calls.stream().filter(call -> call.path().equals(path)).findFirst();
    }
}
