package org.carrel.base.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/// The attributes that show whether a file was changed or replaced.
public record FileStamp(Object fileKey, long modifiedMillis, long sizeBytes) {
    /// @return empty if the file is missing or cannot be accessed
    public static Optional<FileStamp> of(Path file) {
        try {
            BasicFileAttributes it = Files.readAttributes(file, BasicFileAttributes.class);
            return Optional.of(new FileStamp(it.fileKey(), it.lastModifiedTime().toMillis(), it.size()));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }
}
