package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.base.file.WriteFault;
import org.carrel.base.json.Json;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;

/// Maintains the unpacked archives that sessions and builds read. Only Carrel's user writes these files, and missing
/// files are recreated from the archives. Other users cannot list the directories, so they can reach only paths that
/// they know.
///
/// | Path | Content |
/// |---|---|
/// | `trees/<digest>/` | an unpacked archive |
/// | `releases/<name>/app` | a link to the tree with the release's files |
/// | `releases/<name>/library/` | links to the top-level entries of the release's package trees |
/// | `cache/<key>` | the digest of the package that any node installed for this key |
/// | `outputs/<name>` | a link to the tree with a version's newest output |
/// | `runs/` | the output files of runs in progress, which outlast a restart |
/// | `passing/` | temporary files from unpacking and from builds |
public final class ReleaseFiles {
    private final Path directory;
    private final SharedContent archives;
    private final long maxOutputBytes;
    private final InstantSource time;

    /// Opens the directory and deletes any temporary files that an earlier Carrel process left behind.
    public ReleaseFiles(Path directory, SharedContent archives, long maxOutputBytes, InstantSource time)
            throws IOException {
        this.directory = directory;
        this.archives = archives;
        this.maxOutputBytes = maxOutputBytes;
        this.time = time;
        PrivateDirectory.remove(directory.resolve("passing"));
    }

    Path trees() {
        return directory.resolve("trees");
    }

    Path releases() {
        return directory.resolve("releases");
    }

    Path outputs() {
        return directory.resolve("outputs");
    }

    /// Returns the path of the link to a version's newest output. The link exists only after a successful run.
    Path outputLink(String guid, AppVersion version) {
        return outputs()
                .resolve(ArchiveStore.digest(guid + " " + version.id() + " "
                                + version.bundle().value())
                        .value());
    }

    /// Makes the version's sessions serve this output from their next request on.
    public void linkOutput(String guid, AppVersion version, Digest output) throws IOException {
        Path link = outputLink(guid, version);
        Path tree = tree(output);
        if (Files.isSymbolicLink(link) && Files.readSymbolicLink(link).equals(tree)) return;
        Path fresh = PrivateDirectory.makeTraversable(outputs()).resolve(link.getFileName() + AtomicFile.TEMP_SUFFIX);
        Files.deleteIfExists(fresh);
        Files.move(Files.createSymbolicLink(fresh, tree), link, StandardCopyOption.ATOMIC_MOVE);
    }

    /// Removes the version's link, unless it points to one of the kept outputs.
    public void unlinkOutputUnless(String guid, AppVersion version, Set<Digest> kept) throws IOException {
        Path link = outputLink(guid, version);
        if (!Files.isSymbolicLink(link)) return;
        Path tree = Files.readSymbolicLink(link);
        if (kept.stream().noneMatch(it -> tree.endsWith(it.value()))) Files.deleteIfExists(link);
    }

    /// Lets the next cleanup delete an archive and its tree, however recent they are, unless they are still needed.
    public void expire(Digest archive) throws IOException {
        for (Path path : List.of(archives.path(archive), trees().resolve(archive.value())))
            if (Files.exists(path)) Files.setLastModifiedTime(path, FileTime.from(Instant.EPOCH));
    }

    Path cache() {
        return directory.resolve("cache");
    }

    Path directory(Release release) {
        return releases().resolve(release.name());
    }

    /// Returns the path of the release's app directory, which may not exist yet.
    Path app(Release release) {
        return directory(release).resolve("app");
    }

    Path library(Release release) {
        return app(release).resolveSibling("library");
    }

    boolean has(Release release) {
        return Files.exists(app(release));
    }

    /// Returns the directory with the archive's content, and unpacks the archive first if necessary.
    /// @param archive an archive that is stored on this node
    public Path tree(Digest archive) throws IOException {
        Path tree = trees().resolve(archive.value());
        if (Files.exists(tree)) return tree;
        Path temporary = createTemporaryDirectory();
        try {
            archives.local()
                    .requireFreeSpace(BundleArchive.check(archives.path(archive), PublishingRules.MAX_SIZE_BYTES)
                            .bytes());
            BundleArchive.unpack(archives.path(archive), temporary, PublishingRules.MAX_SIZE_BYTES);
            return put(temporary, tree);
        } catch (PublishRefusal refused) {
            throw new IOException(refused.reason(), refused);
        } finally {
            PrivateDirectory.remove(temporary);
        }
    }

    /// Reads a bundle's manifest without unpacking the bundle, which is downloaded first if necessary.
    public byte[] manifest(Digest bundle) throws IOException, PublishRefusal, InterruptedException {
        return BundleArchive.check(archives.fetch(bundle), PublishingRules.MAX_SIZE_BYTES)
                .manifest()
                .orElse(new byte[0]);
    }

    /// @param release a release whose archives are stored on this node
    void install(Release release) throws IOException {
        if (has(release)) return;
        Path temporary = PrivateDirectory.makeReadable(createTemporaryDirectory());
        try {
            Files.createSymbolicLink(temporary.resolve("app"), tree(release.files()));
            Path library = PrivateDirectory.makeReadable(temporary.resolve("library"));
            for (Digest archive : packages(release).stream()
                    .flatMap(it -> it.archive().stream())
                    .toList())
                for (Path top : PrivateDirectory.list(tree(archive))) {
                    Path link = library.resolve(String.valueOf(top.getFileName()));
                    if (!Files.isSymbolicLink(link)) Files.createSymbolicLink(link, top);
                }
            if (release.libraryLink().isPresent())
                Files.createSymbolicLink(temporary.resolve(release.libraryLink().get()), Path.of("library"));
            AtomicFile.sync(library);
            AtomicFile.sync(temporary);
            put(temporary, directory(release));
        } finally {
            PrivateDirectory.remove(temporary);
        }
    }

    /// Moves a directory into place. If two threads create the same target concurrently, the first result is kept.
    private Path put(Path temporary, Path target) throws IOException {
        PrivateDirectory.makeTraversable(target.resolveSibling(""));
        try {
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failed) {
            if (Files.notExists(target)) throw failed;
        }
        return target;
    }

    /// Deletes a directory. It is moved away first, so that it disappears atomically.
    void discard(Path target) throws IOException {
        Path temporary = createTemporaryDirectory();
        Files.move(target, temporary.resolve("gone"), StandardCopyOption.ATOMIC_MOVE);
        PrivateDirectory.remove(temporary);
    }

    private Path createTemporaryDirectory() throws IOException {
        PrivateDirectory.makeTraversable(directory);
        Path passing = PrivateDirectory.makeTraversable(directory.resolve("passing"));
        return PrivateDirectory.makeTraversable(
                passing.resolve(UUID.randomUUID().toString()));
    }

    /// Creates an empty file for the result of a build step. The step runs as another system user, so any user who
    /// knows the path can write the file. Only Carrel can read it.
    ///
    /// The caller must later pass the file to `storeOutput` or `discardOutput`.
    public Path createOutputFile() throws IOException {
        return createWritable(createTemporaryDirectory().resolve("outlet"));
    }

    /// Like `createOutputFile`, but the file is kept when Carrel restarts.
    /// @param name a random UUID
    public Path createRunOutputFile(String name) throws IOException {
        PrivateDirectory.makeTraversable(directory);
        PrivateDirectory.makeTraversable(directory.resolve("runs"));
        PrivateDirectory.makeTraversable(runOutputFile(name).resolveSibling(""));
        return createWritable(runOutputFile(name));
    }

    public List<String> runOutputNames() throws IOException {
        return PrivateDirectory.list(directory.resolve("runs")).stream()
                .map(path -> String.valueOf(path.getFileName()))
                .toList();
    }

    public Path runOutputFile(String name) {
        return directory.resolve("runs").resolve(name).resolve("outlet");
    }

    private static Path createWritable(Path outputFile) throws IOException {
        Files.createFile(outputFile);
        WriteFault.ensurePermissions(outputFile, "rw--w--w-");
        return outputFile;
    }

    /// Validates the untrusted `tar.gz` archive in an output file, and stores it.
    public Digest storeOutput(Path outputFile) throws IOException, PublishRefusal {
        try (InputStream from = Files.newInputStream(outputFile)) {
            return BundleArchive.store(
                            archives, from, maxOutputBytes, archive -> BundleArchive.check(archive, maxOutputBytes))
                    .digest();
        } finally {
            discardOutput(outputFile);
        }
    }

    public void discardOutput(Path outputFile) throws IOException {
        PrivateDirectory.remove(outputFile.resolveSibling(""));
    }

    /// Returns the cached package for the key, and marks the entry as recently used so that it is not cleaned up.
    public Optional<Digest> cached(Digest key) throws IOException {
        Optional<Digest> archive = readCacheEntry(cache().resolve(key.value())).filter(archives::has);
        if (archive.isPresent()) Files.setLastModifiedTime(cache().resolve(key.value()), FileTime.from(time.instant()));
        return archive;
    }

    static Optional<Digest> readCacheEntry(Path entry) throws IOException {
        try {
            return Optional.of(Files.readString(entry))
                    .filter(Digest::isWellFormed)
                    .map(Digest::new);
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    public void cache(Digest key, Digest archive) throws IOException {
        PrivateDirectory.makeTraversable(directory);
        if (cached(key).isEmpty())
            AtomicFile.replace(
                    PrivateDirectory.make(cache()).resolve(key.value()),
                    archive.value().getBytes(StandardCharsets.UTF_8));
    }

    /// Stores a package list and returns its digest, for `Release.packages`.
    public Digest storePackageList(List<InstalledPackage> packages) throws IOException {
        return archives.put(Json.bytes(packages));
    }

    /// @param release a release whose package list is stored on this node
    public List<InstalledPackage> packages(Release release) throws IOException {
        return List.of(
                Json.readResponse(Files.readAllBytes(archives.path(release.packages())), InstalledPackage[].class));
    }

    /// Returns the archives of a release. They include its packages once the package list is stored on this node.
    List<Digest> archivesOf(Release release) throws IOException {
        List<Digest> all = new ArrayList<>(List.of(release.packages(), release.files()));
        if (archives.has(release.packages()))
            packages(release).forEach(one -> one.archive().ifPresent(all::add));
        return all;
    }

    Set<Digest> archivesOf(Collection<Release> releases) throws IOException {
        Set<Digest> all = new HashSet<>();
        for (Release release : releases) all.addAll(archivesOf(release));
        return all;
    }
}
