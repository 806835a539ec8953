package org.carrel.feature.folders;

import static org.carrel.launch.GroupFolder.CURRENT;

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
import org.carrel.base.archive.TarArchive;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.FileModes;
import org.carrel.base.file.WriteFault;
import org.carrel.cluster.content.ContentUser;
import org.carrel.cluster.content.SharedContent;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.Digest;
import org.carrel.launch.GroupFolder;

/// Keeps this node's copies of the read-only folders up to date. A folder's directory contains the extracted archive,
/// named by its digest, and the link `current`. Replacing that link switches all sessions to a complete new version.
final class ReadOnlyCopies implements ContentUser {
    private static final String EMPTY = "empty";

    final FolderProblems problems = new FolderProblems(FolderProblems.OUTDATED);
    private final ReplicatedMap<FolderContent> contents;
    private final SharedContent archives;
    private final FolderDirectories directories;
    private final boolean storesFolders;
    private final Map<String, FolderContent.Archive> installed = new ConcurrentHashMap<>();

    /// @param storesFolders false if this node only keeps the uploads that it has received
    ReadOnlyCopies(
            ReplicatedMap<FolderContent> contents,
            SharedContent archives,
            FolderDirectories directories,
            boolean storesFolders) {
        this.contents = contents;
        this.archives = archives;
        this.directories = directories;
        this.storesFolders = storesFolders;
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

    @Override
    public List<Digest> needed() {
        return contents.all().values().stream()
                .map(it -> new Digest(it.archive().digest()))
                .toList();
    }

    @Override
    public List<Digest> wanted() {
        return storesFolders ? needed() : List.of();
    }

    @Override
    public boolean install() throws InterruptedException {
        if (!storesFolders) return true;
        boolean isComplete = true;
        for (var entry : contents.all().entrySet()) {
            String name = entry.getKey();
            FolderContent.Archive archive = entry.getValue().archive();
            if (archive.equals(installed.get(name))) continue;
            installed.remove(name);
            try {
                if (!install(archive, directories.prepare(new GroupFolder(name, false)))) continue;
                installed.put(name, archive);
                problems.clear(name);
            } catch (IOException failed) {
                problems.report(name, failed);
                isComplete = false;
            }
        }
        return isComplete;
    }

    /// @return false if the archive is still to be downloaded
    private boolean install(FolderContent.Archive archive, Path directory) throws IOException {
        Path version = Path.of(archive.digest());
        deleteUnused(directory);
        if (Files.readSymbolicLink(current(directory)).equals(version)) return true;
        Digest digest = new Digest(archive.digest());
        if (!archives.isReady(List.of(digest))) return false;
        archives.local().requireFreeSpace(archive.bytes());
        try {
            Path into = Files.createDirectory(directory.resolve(version), FileModes.PRIVATE_DIRECTORY);
            TarArchive.unpack(archives.path(digest), into, archive.bytes());
            Files.move(
                    Files.createSymbolicLink(directory.resolve("next"), version),
                    directory.resolve(CURRENT),
                    StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.sync(directory);
            return true;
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
