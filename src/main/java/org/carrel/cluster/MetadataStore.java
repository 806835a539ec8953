package org.carrel.cluster;

import java.io.IOException;
import org.carrel.domain.node.Metadata;

/// What this machine remembers of itself, on its own disk. See `Node.change`.
public interface MetadataStore {
    Metadata change(Metadata.Change change) throws IOException;
}
