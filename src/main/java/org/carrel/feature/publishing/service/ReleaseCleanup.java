package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.cluster.content.ContentArea;
import org.carrel.cluster.content.ContentUser;
import org.carrel.cluster.content.SharedContent;
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.model.Release;

/// Deletes unpacked files and cached packages once no stored version and no session needs them. Recent files are kept,
/// because they may belong to a build that is still running.
/// @param used the app directories that this node's sessions use
public record ReleaseCleanup(
        PublishedReleases apps,
        EnvironmentReleases environments,
        SharedContent archives,
        ReleaseFiles files,
        ReleaseInstaller installer,
        Supplier<Set<Path>> used)
        implements ContentUser {

    /// The age that an unused file must reach before it is deleted. No build takes this long.
    static final Duration MIN_AGE = ContentArea.ARCHIVES.minAge();
    /// How long a cached package is kept after its last use. A publisher who fixes a failed deployment within this
    /// time need not compile the packages again.
    static final Duration CACHE_RETENTION = Duration.ofDays(30);

    /// Returns the archives of the cached packages and the unpacked releases.
    @Override
    public Set<Digest> needed() throws IOException {
        Set<Digest> needed = new HashSet<>();
        for (Path entry : PrivateDirectory.list(files.cache()))
            ReleaseFiles.readCacheEntry(entry).ifPresent(needed::add);
        for (Path release : PrivateDirectory.list(files.releases())) needed.addAll(linkedFrom(release));
        return needed;
    }

    @Override
    public List<Digest> wanted() {
        return List.of();
    }

    @Override
    public void cleanUp(Instant now) throws IOException {
        try {
            deleteReleases(now);
            Set<Digest> needed = archives.needed();
            for (Path tree : PrivateDirectory.list(files.trees()))
                if (!needed.contains(digestOf(tree)) && isOlder(tree, now.minus(MIN_AGE))) files.discard(tree);
            for (Path link : PrivateDirectory.list(files.outputs()))
                if (Files.notExists(link)) Files.deleteIfExists(link);
        } finally {
            installer.forgetResults();
        }
    }

    private void deleteReleases(Instant now) throws IOException {
        List<Release> kept = new ArrayList<>(apps.releases());
        kept.addAll(environments.releases());
        Set<Path> directories = new HashSet<>();
        kept.forEach(release -> directories.add(files.directory(release)));
        used.get().forEach(app -> directories.add(app.resolveSibling("")));
        for (Path release : PrivateDirectory.list(files.releases()))
            if (!directories.contains(release) && isOlder(release, now.minus(MIN_AGE))) files.discard(release);
        Set<Digest> packages = files.archivesOf(kept);
        for (Path entry : PrivateDirectory.list(files.cache()))
            if (ReleaseFiles.readCacheEntry(entry).filter(packages::contains).isEmpty()
                    && isOlder(entry, now.minus(CACHE_RETENTION))) Files.delete(entry);
    }

    private static List<Digest> linkedFrom(Path release) throws IOException {
        List<Digest> trees = new ArrayList<>(List.of(digestOf(Files.readSymbolicLink(release.resolve("app")))));
        for (Path link : PrivateDirectory.list(release.resolve("library")))
            trees.add(digestOf(Files.readSymbolicLink(link).resolveSibling("")));
        return trees;
    }

    private static Digest digestOf(Path tree) {
        return new Digest(String.valueOf(tree.getFileName()));
    }

    private static boolean isOlder(Path path, Instant limit) throws IOException {
        return Files.getLastModifiedTime(path).toInstant().isBefore(limit);
    }
}
