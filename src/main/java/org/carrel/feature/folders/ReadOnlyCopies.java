package org.carrel.feature.folders;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.FileModes;
import org.carrel.base.file.WriteFault;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.feature.publishing.api.SharedArchives;
import org.carrel.launch.GroupFolder;

/// Keeps this node's copies of the read-only folders up to date. A folder's directory contains the extracted archive,
/// named by its digest, and the link `current`. Replacing that link switches all sessions to a complete new version.
final class ReadOnlyCopies {
    private static final String CURRENT = "current";
    private static final String EMPTY = "empty";

    final FolderProblems problems = new FolderProblems(FolderProblems.OUTDATED);
    private final ReplicatedMap<FolderContent> contents;
    private final SharedArchives archives;
    private final FolderDirectories directories;
    private final Map<String, SharedArchives.Stored> installed = new ConcurrentHashMap<>();

    ReadOnlyCopies(ReplicatedMap<FolderContent> contents, SharedArchives archives, FolderDirectories directories) {
        this.contents = contents;
        this.archives = archives;
        this.directories = directories;
    }

    /// Returns the path that sessions use. It leads to an empty directory until the first upload arrives.
    static Path current(Path directory) throws IOException {
        Path link = directory.resolve(CURRENT);
        if (Files.isSymbolicLink(link)) return link;
        WriteFault.ensurePermissions(Files.createDirectories(directory.resolve(EMPTY)), "rwxr-xr-x");
        try {
            return Files.createSymbolicLink(link, Path.of(EMPTY));
        } catch (FileAlreadyExistsException _) {
            return link;
        }
    }

    /// @return whether a folder is still out of date
    boolean update() throws InterruptedException {
        boolean isIncomplete = false;
        for (var entry : contents.all().entrySet()) {
            String name = entry.getKey();
            SharedArchives.Stored archive = entry.getValue().archive();
            if (archive.equals(installed.get(name))) continue;
            installed.remove(name);
            try {
                install(archive, directories.prepare(new GroupFolder(name, false)));
                installed.put(name, archive);
                problems.clear(name);
            } catch (IOException failed) {
                problems.report(name, failed);
                isIncomplete = true;
            }
        }
        return isIncomplete;
    }

    private void install(SharedArchives.Stored archive, Path directory) throws IOException, InterruptedException {
        Path version = Path.of(archive.digest());
        deleteUnused(directory);
        if (Files.readSymbolicLink(current(directory)).equals(version)) return;
        try {
            archives.extract(archive, Files.createDirectory(directory.resolve(version), FileModes.PRIVATE_DIRECTORY));
            Files.move(
                    Files.createSymbolicLink(directory.resolve("next"), version),
                    directory.resolve(CURRENT),
                    StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.sync(directory);
        } finally {
            deleteUnused(directory);
        }
    }

    /// Deletes earlier versions and whatever an interrupted update left behind.
    private static void deleteUnused(Path directory) throws IOException {
        List<Path> used = List.of(Path.of(CURRENT), Path.of(EMPTY), Files.readSymbolicLink(current(directory)));
        for (Path entry : list(directory)) if (!used.contains(entry.getFileName())) delete(entry);
    }

    private static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) for (Path entry : list(path)) delete(entry);
        Files.delete(path);
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }
}
