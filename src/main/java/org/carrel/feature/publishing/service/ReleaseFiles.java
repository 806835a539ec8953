package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.carrel.base.json.Json;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.WriteFault;

/// Archives as sessions and builds read them. All of it is written by Carrel's own user and by nobody else, and is made
/// anew from the archives where it is missing. Others get only to what they know the name of.
///
/// | name | what |
/// |---|---|
/// | `trees/<digest>/` | an archive, unpacked |
/// | `releases/<name>/app` | a link to the tree of its files |
/// | `releases/<name>/library/` | links to the top entries of its packages' trees |
/// | `cache/<key>` | the digest of the package that was installed for this key, here or elsewhere |
/// | `passing/` | what is being unpacked, or written by a build |
public final class ReleaseFiles {
    private final Path directory;
    private final ArchiveStore archives;
    private final InstantSource time;

    /// Removes what an earlier program had begun.
    public ReleaseFiles(Path directory, ArchiveStore archives, InstantSource time) throws IOException {
        this.directory = directory;
        this.archives = archives;
        this.time = time;
        PrivateDirectory.remove(directory.resolve("passing"));
    }

    Path trees() {
        return directory.resolve("trees");
    }

    Path releases() {
        return directory.resolve("releases");
    }

    Path cache() {
        return directory.resolve("cache");
    }

    /// where it is, or will be
    Path app(Release release) {
        return releases().resolve(release.name()).resolve("app");
    }

    Path library(Release release) {
        return app(release).resolveSibling("library");
    }

    boolean has(Release release) {
        return Files.exists(app(release));
    }

    /// Unpacked now, where it wasn't before.
    /// @param archive is on this machine
    public Path tree(Digest archive) throws IOException {
        Path tree = trees().resolve(archive.value());
        if (Files.exists(tree)) return tree;
        Path fresh = fresh();
        try {
            archives.requireRoom(BundleArchive.check(archives.path(archive), PublishingRules.SIZE_MOST)
                    .bytes());
            BundleArchive.unpack(archives.path(archive), fresh, PublishingRules.SIZE_MOST);
            return put(fresh, tree);
        } catch (PublishRefusal refused) {
            throw new IOException(refused.sentence(), refused);
        } finally {
            PrivateDirectory.remove(fresh);
        }
    }

    /// @param release whose archives are on this machine
    void install(Release release) throws IOException {
        if (has(release)) return;
        Path fresh = PrivateDirectory.readable(fresh());
        try {
            Files.createSymbolicLink(fresh.resolve("app"), tree(release.files()));
            Path library = PrivateDirectory.readable(fresh.resolve("library"));
            for (Digest archive : packages(release).stream()
                    .flatMap(it -> it.archive().stream())
                    .toList())
                for (Path top : PrivateDirectory.list(tree(archive))) {
                    Path link = library.resolve(String.valueOf(top.getFileName()));
                    if (!Files.isSymbolicLink(link)) Files.createSymbolicLink(link, top);
                }
            AtomicFile.sync(library);
            AtomicFile.sync(fresh);
            put(fresh, releases().resolve(release.name()));
        } finally {
            PrivateDirectory.remove(fresh);
        }
    }

    /// Of two that make the same at once, the first one's stays.
    private Path put(Path fresh, Path target) throws IOException {
        PrivateDirectory.passable(target.resolveSibling(""));
        try {
            Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException failed) {
            if (Files.notExists(target)) throw failed;
        }
        return target;
    }

    /// Gone at once, though its removal takes a while.
    void discard(Path target) throws IOException {
        Path fresh = fresh();
        Files.move(target, fresh.resolve("gone"), StandardCopyOption.ATOMIC_MOVE);
        PrivateDirectory.remove(fresh);
    }

    private Path fresh() throws IOException {
        PrivateDirectory.passable(directory);
        Path passing = PrivateDirectory.passable(directory.resolve("passing"));
        return PrivateDirectory.passable(passing.resolve(UUID.randomUUID().toString()));
    }

    /// An empty file that whoever knows its path may write, and nobody else read: how a build, under another user,
    /// gives its result. To be given to `keep` or to `drop`.
    public Path outlet() throws IOException {
        Path outlet = Files.createFile(fresh().resolve("outlet"));
        WriteFault.permit(outlet, "rw--w--w-");
        return outlet;
    }

    /// Takes the `tar.gz` that was written there, as a stranger's.
    public Digest keep(Path outlet) throws IOException, PublishRefusal {
        try (InputStream from = Files.newInputStream(outlet)) {
            return archives.put(from, archive -> BundleArchive.check(archive, archives.mostBytes()))
                    .digest();
        } finally {
            drop(outlet);
        }
    }

    public void drop(Path outlet) throws IOException {
        PrivateDirectory.remove(outlet.resolveSibling(""));
    }

    /// The package that was installed for this key. Asking keeps it from being swept.
    public Optional<Digest> cached(Digest key) throws IOException {
        Optional<Digest> archive = named(cache().resolve(key.value())).filter(archives::has);
        if (archive.isPresent()) Files.setLastModifiedTime(cache().resolve(key.value()), FileTime.from(time.instant()));
        return archive;
    }

    /// What an entry of the cache says.
    static Optional<Digest> named(Path entry) throws IOException {
        try {
            return Optional.of(Files.readString(entry))
                    .filter(Digest::isWellFormed)
                    .map(Digest::new);
        } catch (NoSuchFileException none) {
            return Optional.empty();
        }
    }

    public void cache(Digest key, Digest archive) throws IOException {
        PrivateDirectory.passable(directory);
        if (cached(key).isEmpty())
            AtomicFile.replace(
                    PrivateDirectory.make(cache()).resolve(key.value()),
                    archive.value().getBytes(StandardCharsets.UTF_8));
    }

    /// @return for `Release.packages`
    public Digest list(List<InstalledPackage> packages) throws IOException {
        return archives.put(Json.bytes(packages));
    }

    /// @param release whose list is on this machine
    List<InstalledPackage> packages(Release release) throws IOException {
        return List.of(
                Json.readAnswer(Files.readAllBytes(archives.path(release.packages())), InstalledPackage[].class));
    }
}
