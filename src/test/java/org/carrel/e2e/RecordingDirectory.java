package org.carrel.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;

/// Exclusive use of the directory in which releases are recorded. Its path is fixed, because a state directory contains
/// absolute paths and a backup always restores to the paths that it was made from.
/// @param destination receives the contents when the directory is given up
record RecordingDirectory(Path destination) implements AutoCloseable {
    static final Path PATH = Path.of("/tmp/carrel-recording");

    /// Waits while another test run uses the directory.
    static RecordingDirectory acquire(Path destination) throws Exception {
        RunningCarrel.await(PATH + " to be free (delete it if no other test is running)", PATH.toFile()::mkdir);
        Files.setPosixFilePermissions(PATH, PosixFilePermissions.fromString("rwxr-xr-x"));
        return new RecordingDirectory(destination);
    }

    /// Published apps contain absolute symbolic links, which must follow when a recorded state is used elsewhere.
    static void redirectLinks(Path copy) throws IOException {
        try (Stream<Path> files = Files.walk(copy)) {
            for (Path link : files.filter(Files::isSymbolicLink).toList()) {
                Path target = Files.readSymbolicLink(link);
                if (!target.startsWith(PATH)) continue;
                Files.delete(link);
                Files.createSymbolicLink(link, copy.resolve(PATH.relativize(target)));
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> entries = Files.list(PATH)) {
            for (Path entry : entries.toList())
                Files.move(entry, destination.resolve(entry.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
        Files.delete(PATH);
    }
}
