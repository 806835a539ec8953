package org.carrel.peer.legacy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// One kind of shared state, as the earlier versions store and exchange it.
public interface LegacyState {
    /// The files or directories of the earlier versions, relative to the state directory. They need not exist.
    List<Path> files();

    /// Merges the old files into the replicated store, and leaves the files unchanged. Until an upgrade succeeds,
    /// Carrel repeats the import at every startup. The earlier Carrel version may have modified the files between
    /// two imports.
    /// @param stateDirectory contains the [#files]
    void importFiles(Path stateDirectory) throws IOException;

    List<LegacyCall<?, ?>> calls();
}
