package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.base.file.WriteFault;

/// Directories of Carrel's own user, whatever its umask is.
final class PrivateDirectory {
    private PrivateDirectory() {}

    /// Nobody else gets in.
    static Path make(Path directory) throws IOException {
        return make(directory, "rwx------");
    }

    /// Others get to what they know the name of.
    static Path passable(Path directory) throws IOException {
        return make(directory, "rwx--x--x");
    }

    static Path readable(Path directory) throws IOException {
        return make(directory, "rwxr-xr-x");
    }

    private static Path make(Path directory, String mode) throws IOException {
        WriteFault.permit(Files.createDirectories(directory), mode);
        return directory;
    }

    /// @return nothing where it isn't there
    static List<Path> list(Path directory) throws IOException {
        if (Files.notExists(directory)) return List.of();
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /// With all that is in it; links aren't followed.
    static void remove(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) for (Path inside : list(path)) remove(inside);
        Files.deleteIfExists(path);
    }
}
