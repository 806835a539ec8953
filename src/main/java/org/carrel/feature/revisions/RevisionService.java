package org.carrel.feature.revisions;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.config.SharedSettings;
import org.carrel.domain.Digest;
import org.carrel.server.ClusterServices;
import org.carrel.server.NodeContext;

/// Checks and signs new revisions.
record RevisionService(
        NodeContext node, ClusterKey key, RevisionRecords records, ContentStore store, ClusterServices cluster)
        implements Revisions {
    private static final Refused OUTDATED = new Refused(
            409, "another revision was applied in the meantime, so nothing was changed; run the command again");

    @Override
    public Digest upload(ContentStore.Part part, InputStream file) throws IOException {
        long maxBytes = part == ContentStore.Part.GATEWAYS ? SharedSettings.MAX_BYTES : ContentStore.MAX_APP_BYTES;
        return store.of(part).put(file, maxBytes, stored -> stored).digest();
    }

    @Override
    public byte[] piece(ContentStore.Part part, Digest digest, long offset) throws IOException, InterruptedException {
        store.of(part).fetch(digest);
        return store.of(part).local().piece(digest, offset).orElseThrow(() -> new IOException("the file was deleted"));
    }

    @Override
    public RevisionOverview overview() {
        return new RevisionOverview(
                records.history(),
                records.statuses(cluster.views.current()),
                obstacle().orElse(null));
    }

    /// Returns why this node cannot apply a revision.
    Optional<String> obstacle() {
        if (!key.canSign())
            return Optional.of("this node does not have the cluster's private key, because it"
                    + " joined with a token; run the command on a node that has the key");
        if (!cluster.isGateway())
            return Optional.of("this node is only an agent, so it does not receive the"
                    + " complete settings; run the command on a gateway that has the key");
        return Optional.empty();
    }

    @Override
    public Outcome apply(ApplyRequest request) throws IOException, InterruptedException {
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent()) return new Refused(409, obstacle.get());
        RevisionHistory history = records.history();
        if (!history.currentId().equals(request.parent())) return OUTDATED;
        Optional<Integer> restores = Optional.ofNullable(request.restores());
        Optional<RevisionManifest> restored =
                restores.flatMap(_ -> history.rollbackTarget(restores)).map(SignedManifest::manifest);
        if (restores.isPresent() && restored.isEmpty())
            return new Refused(404, "revision " + restores.get() + " was not found");

        String author = node.settings.node().name().value();
        Optional<Content> content =
                restored.isPresent() ? restored.get().content() : Optional.ofNullable(request.content());
        SignedManifest revision = SignedManifest.sign(
                new RevisionManifest(
                        history.current().map(SignedManifest::number).orElse(0) + 1,
                        request.parent(),
                        author,
                        restored.map(RevisionManifest::source).orElse(author),
                        node.time.instant(),
                        content,
                        restored.map(RevisionManifest::original),
                        history.lost().stream().map(SignedManifest::id).toList()),
                key);
        if (content.isPresent()) {
            Optional<String> error =
                    RevisionFollower.firstError(node.revisions.check(store.prepare(revision, content.get(), true)));
            if (error.isPresent())
                return new Refused(
                        422, "nothing was changed, because this node cannot use the revision: " + error.get());
        }
        return records.add(revision) ? new Applied(revision) : OUTDATED;
    }
}
