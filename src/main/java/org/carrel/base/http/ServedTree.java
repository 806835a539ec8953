package org.carrel.base.http;

import java.io.IOException;
import java.nio.file.Path;

/// A directory of files that never change, which this node may still have to download.
public interface ServedTree {
    /// Identifies the published item, whose trees share a limit on lookups. This method never blocks.
    String item();

    /// Returns a name for the content that is the same on all nodes. This method never blocks.
    String id();

    /// Makes the files available on this node. This method blocks.
    Local open() throws IOException, InterruptedException;

    /// @param id differs from the tree's ID if earlier files stand in for files that have not arrived
    /// @param directory contains no links
    /// @param startPage the relative name of the file for the path `/`, or an empty string for the index page
    record Local(String id, Path directory, String startPage) {}
}
