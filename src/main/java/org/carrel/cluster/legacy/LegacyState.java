package org.carrel.cluster.legacy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// One kind of shared state, as the earlier versions store and exchange it.
public interface LegacyState {
    /// The files or directories of the earlier versions, relative to the state directory. They need not exist.
    List<Path> files();

    /// Merges the files into the store without changing them. This is repeated at every start until an upgrade has
    /// succeeded, and the earlier version may have changed the files in between.
    /// @param stateDirectory contains the [#files]
    void importFiles(Path stateDirectory) throws IOException;

    List<LegacyCall<?, ?>> calls();
}
