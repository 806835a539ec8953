package org.carrel.feature.files.api;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/// A sequence of entries with their contents.
@FunctionalInterface
public interface FileEntries {
    /// @param content the bytes of a regular file, which are available until the next item is requested. For
    ///     a link, the content is its target, or empty if the target is unknown
    record Item(FileEntry entry, InputStream content) {}

    Optional<Item> next() throws IOException;
}
