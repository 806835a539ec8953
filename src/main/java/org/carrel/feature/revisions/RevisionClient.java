package org.carrel.feature.revisions;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.base.http.client.StreamingRequestBody;
import org.carrel.base.json.Json;
import org.carrel.config.SharedSettings;
import org.carrel.domain.Digest;
import org.carrel.feature.revisions.ContentStore.Part;

/// Calls [RevisionResources] through the local socket.
record RevisionClient(ApiClient api) {
    RevisionOverview overview() throws IOException {
        return api.get(RevisionResources.REVISIONS, RevisionOverview.class);
    }

    SignedManifest apply(ApplyRequest request) throws IOException {
        // An upload has a longer timeout, which the node needs to unpack large apps.
        return api.upload(
                RevisionResources.REVISIONS,
                "application/json",
                out -> out.write(Json.bytes(request)),
                SignedManifest.class);
    }

    Digest upload(Part part, StreamingRequestBody file) throws IOException {
        return api.upload(RevisionResources.FILES + part.word(), RevisionResources.FILE_TYPE, file, Digest.class);
    }

    Snapshot snapshot(Optional<Content> content) throws IOException {
        if (content.isEmpty()) return Snapshot.EMPTY;
        return new Snapshot(
                SharedSettings.fromBytes(read(Part.GATEWAYS, content.get().gateways())),
                Json.readResponse(read(Part.SHARED, content.get().apps()), AppIndex.class));
    }

    /// Writes the apps into a new directory, whose parent must be private.
    void exportApps(AppIndex index, Path directory) throws IOException {
        Path archive = PrivateDirectory.makeReadable(directory).resolve(".download");
        for (var app : index.apps().entrySet()) {
            try (OutputStream to = Files.newOutputStream(archive)) {
                download(Part.SHARED, app.getValue(), to, ContentStore.MAX_APP_BYTES);
            }
            AppArchive.unpack(archive, Files.createDirectory(directory.resolve(app.getKey())));
            Files.delete(archive);
        }
    }

    private byte[] read(Part part, Digest digest) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        download(part, digest, bytes, SharedSettings.MAX_BYTES);
        return bytes.toByteArray();
    }

    private void download(Part part, Digest digest, OutputStream to, long maxBytes) throws IOException {
        for (long offset = 0; offset <= maxBytes; offset += ArchiveStore.MAX_PIECE_BYTES) {
            byte[] piece = api.get(
                            RevisionResources.FILES + part.word() + "/" + digest + "?offset=" + offset,
                            RevisionResources.RevisionFilePiece.class)
                    .bytes();
            to.write(piece);
            if (piece.length < ArchiveStore.MAX_PIECE_BYTES) return;
        }
        throw new IOException("a file of the revision is too large");
    }
}
