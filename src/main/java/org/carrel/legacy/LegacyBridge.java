package org.carrel.legacy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// All kinds of shared state that this node imports from the earlier versions and exchanges with them.
public final class LegacyBridge {
    private final Path stateDirectory;
    private final List<Path> files = new ArrayList<>();
    private final List<LegacyCall<?, ?>> calls = new ArrayList<>();

    public LegacyBridge(Path stateDirectory) {
        this.stateDirectory = stateDirectory;
    }

    /// Imports the state's files. Add users before anything that belongs to users.
    public void add(LegacyState state) throws IOException {
        state.importFiles(stateDirectory);
        files.addAll(state.files());
        calls.addAll(state.calls());
    }

    public List<LegacyCall<?, ?>> calls() {
        return List.copyOf(calls);
    }

    public Optional<LegacyCall<?, ?>> call(String path) {
        return calls.stream().filter(call -> call.path().equals(path)).findFirst();
    }
}
