package org.carrel.feature.revisions;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.carrel.base.RandomBytes;
import org.carrel.base.archive.TarArchive;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.base.json.Json;
import org.carrel.cluster.content.ContentArea;
import org.carrel.cluster.content.NodeContent;
import org.carrel.cluster.content.SharedContent;
import org.carrel.config.Revision;
import org.carrel.config.SharedSettings;
import org.carrel.domain.Digest;

/// Stores the files of revisions by digest, and unpacks the apps.
///
/// ```
/// shared/DIGEST      archives of apps, app indexes, and the settings for agents
/// gateways/DIGEST    the settings for gateways
/// trees/DIGEST       one unpacked app; `copy.pl` recognizes this path
/// apps/DIGEST        an apps directory, which consists of links into `trees`
/// ```
///
/// Sessions cannot list these directories, so a session finds only its own app.
final class ContentStore {
    static final long MAX_APP_BYTES = ContentArea.REVISIONS.maxBytes();

    private final Path directory;
    private final SharedContent shared;
    private final SharedContent gateways;

    /// The nodes that may have a file.
    enum Part {
        SHARED,
        GATEWAYS;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    ContentStore(Path directory, NodeContent content) {
        this.directory = directory;
        shared = content.of(ContentArea.REVISIONS);
        gateways = content.of(ContentArea.GATEWAY_SETTINGS);
    }

    SharedContent of(Part part) {
        return part == Part.GATEWAYS ? gateways : shared;
    }

    /// Returns the shared files of a revision. They include its apps once the index is stored on this node. A gateway
    /// also keeps the settings for agents, so that an agent can catch up from any node.
    List<Digest> sharedFiles(Content content) throws IOException {
        List<Digest> files = new ArrayList<>(List.of(content.agents()));
        files.addAll(withApps(content.apps()));
        return files;
    }

    private List<Digest> withApps(Digest index) throws IOException {
        List<Digest> files = new ArrayList<>(List.of(index));
        if (shared.has(index)) files.addAll(index(index).apps().values());
        return files;
    }

    /// Returns the shared files of these revisions, and of the apps directories that [#prune] has kept.
    Set<Digest> needed(List<Content> revisions) throws IOException {
        Set<Digest> needed = new HashSet<>();
        for (Content content : revisions) needed.addAll(sharedFiles(content));
        for (Path entry : PrivateDirectory.list(directory.resolve("apps"))) {
            String name = String.valueOf(entry.getFileName());
            if (Digest.isWellFormed(name)) needed.addAll(withApps(new Digest(name)));
        }
        return needed;
    }

    /// Unpacks what this node's role needs. Missing files are downloaded first.
    Revision prepare(SignedManifest revision, Content content, boolean isGateway)
            throws IOException, InterruptedException {
        shared.fetch(content.apps());
        for (Digest file : sharedFiles(content)) shared.fetch(file);
        if (isGateway) gateways.fetch(content.gateways());
        return new Revision(
                revision.number(),
                revision.id(),
                isGateway ? settings(Part.GATEWAYS, content.gateways()) : settings(Part.SHARED, content.agents()),
                unpack(content.apps()).toString());
    }

    private SharedSettings settings(Part part, Digest digest) throws IOException {
        return SharedSettings.fromBytes(read(part, digest));
    }

    AppIndex index(Digest digest) throws IOException {
        return Json.readResponse(read(Part.SHARED, digest), AppIndex.class);
    }

    private byte[] read(Part part, Digest digest) throws IOException {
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
                shared.local().requireFreeSpace(TarArchive.read(shared.path(app), MAX_APP_BYTES, (_, _, _) -> {}));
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

    /// Deletes the unpacked apps that neither the given revisions nor the given app indexes need.
    synchronized void prune(List<Content> revisions, Set<Digest> indexesInUse, Instant now) throws IOException {
        Set<Digest> needed = new HashSet<>();
        for (Digest index : indexesInUse) needed.addAll(withApps(index));
        for (Content content : revisions) needed.addAll(withApps(content.apps()));
        for (String kind : List.of("apps", "trees"))
            for (Path entry : PrivateDirectory.list(directory.resolve(kind))) {
                String name = String.valueOf(entry.getFileName());
                if (Digest.isWellFormed(name) && needed.contains(new Digest(name))) continue;
                // The entry is renamed first, so that a crash cannot leave half an app under its digest.
                if (Files.getLastModifiedTime(entry).toInstant().isBefore(now.minus(ContentArea.REVISIONS.minAge())))
                    PrivateDirectory.remove(Files.move(entry, entry.resolveSibling("." + RandomBytes.hex(8))));
            }
    }
}
