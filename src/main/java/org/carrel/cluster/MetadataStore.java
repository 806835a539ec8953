package org.carrel.cluster;

import java.io.IOException;
import org.carrel.domain.node.Metadata;

/// Stores this node's metadata on its own disk; see `Node.change`.
public interface MetadataStore {
    Metadata change(Metadata.Change change) throws IOException;
}
