package org.carrel.feature.files.api;

import java.time.Instant;
import org.carrel.domain.Require;

/// A file, folder, link or special file.
/// @param path relative to the folder that was listed or read
/// @param bytes the length of a regular file, and otherwise 0
public record FileEntry(HomePath path, Type type, long bytes, Instant modified, boolean isExecutable) {
    public enum Type {
        FILE,
        FOLDER,
        LINK,
        /// A FIFO, socket or device.
        OTHER,
        /// An entry of a tree that could not be opened, or a folder that is nested too deeply.
        UNREADABLE
    }

    public FileEntry {
        Require.require(bytes >= 0, "the size of a file cannot be negative");
    }

    public FileEntry withPath(HomePath other) {
        return new FileEntry(other, type, bytes, modified, isExecutable);
    }
}
