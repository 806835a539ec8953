package org.carrel.feature.revisions;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.RandomBytes;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.base.archive.TarArchive;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.base.json.Json;
import org.carrel.config.SharedSettings;
import org.carrel.domain.Digest;
import org.carrel.feature.revisions.ContentCalls.Part;

/// Stores the files of revisions by digest, and unpacks the apps.
///
/// ```
/// shared/DIGEST      archives of apps, app indexes, and the settings for agents
/// gateways/DIGEST    the settings for gateways
/// trees/DIGEST       one unpacked app
/// apps/DIGEST        an apps directory, which consists of links into `trees`
/// ```
///
/// Sessions cannot list these directories, so a session finds only its own app.
final class ContentStore implements ContentCalls.Pieces {
    static final long MAX_APP_BYTES = 1L << 30;
    /// Protects uploads whose manifest has not been signed yet.
    private static final Duration MIN_AGE = Duration.ofHours(1);

    private final Path directory;
    private final ArchiveStore shared;
    private final ArchiveStore gateways;

    ContentStore(Path directory, long reserveBytes) throws IOException {
        this.directory = directory;
        shared = new ArchiveStore(directory.resolve(Part.SHARED.word()), MAX_APP_BYTES, reserveBytes);
        gateways = new ArchiveStore(directory.resolve(Part.GATEWAYS.word()), SharedSettings.MAX_BYTES, reserveBytes);
    }

    ArchiveStore of(Part part) {
        return part == Part.GATEWAYS ? gateways : shared;
    }

    @Override
    public Optional<byte[]> piece(Part part, Digest digest, long offset) throws IOException {
        return of(part).piece(digest, offset);
    }

    SharedSettings settings(Part part, Digest digest) throws IOException {
        return SharedSettings.fromBytes(read(part, digest));
    }

    AppIndex index(Digest digest) throws IOException {
        return Json.readResponse(read(Part.SHARED, digest), AppIndex.class);
    }

    byte[] read(Part part, Digest digest) throws IOException {
        try (InputStream file = Files.newInputStream(of(part).path(digest))) {
            return file.readNBytes(SharedSettings.MAX_BYTES);
        }
    }

    /// Returns the apps directory for an index whose archives are stored, and creates the directory if necessary.
    synchronized Path unpack(Digest index) throws IOException {
        PrivateDirectory.makeTraversable(directory);
        Map<String, Digest> apps = index(index).apps();
        for (Digest app : apps.values())
            create("trees", app, into -> {
                shared.requireFreeSpace(TarArchive.read(shared.path(app), MAX_APP_BYTES, (_, _, _) -> {}));
                AppArchive.unpack(shared.path(app), into);
            });
        return create("apps", index, into -> {
            for (var app : apps.entrySet())
                Files.createSymbolicLink(
                        into.resolve(app.getKey()),
                        Path.of("../../trees", app.getValue().value()));
            AtomicFile.sync(PrivateDirectory.makeTraversable(into));
        });
    }

    private interface Filler {
        void fill(Path directory) throws IOException;
    }

    private Path create(String kind, Digest digest, Filler filler) throws IOException {
        Path parent = PrivateDirectory.makeTraversable(directory.resolve(kind));
        Path target = parent.resolve(digest.value());
        if (Files.exists(target)) return target;
        Path temporary = Files.createTempDirectory(parent, ".");
        try {
            filler.fill(temporary);
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            AtomicFile.sync(parent);
            return target;
        } finally {
            PrivateDirectory.remove(temporary);
        }
    }

    /// Deletes the files that neither the given revisions nor the given app indexes need.
    synchronized void prune(List<Content> revisions, Set<Digest> indexesInUse, Instant now) throws IOException {
        Set<Digest> needed = new HashSet<>(indexesInUse);
        revisions.forEach(content -> needed.add(content.apps()));
        for (Digest index : List.copyOf(needed))
            if (shared.has(index)) needed.addAll(index(index).apps().values());
        revisions.forEach(content -> needed.addAll(List.of(content.agents(), content.gateways())));
        for (String kind : List.of("apps", "trees", Part.SHARED.word(), Part.GATEWAYS.word()))
            for (Path entry : PrivateDirectory.list(directory.resolve(kind))) {
                String name = String.valueOf(entry.getFileName());
                if (Digest.isWellFormed(name) && needed.contains(new Digest(name))) continue;
                // The entry is renamed first, so that a crash cannot leave half an app under its digest.
                if (Files.getLastModifiedTime(entry).toInstant().isBefore(now.minus(MIN_AGE)))
                    PrivateDirectory.remove(Files.move(entry, entry.resolveSibling("." + RandomBytes.hex(8))));
            }
    }
}
