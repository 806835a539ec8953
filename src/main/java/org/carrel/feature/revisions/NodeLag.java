package org.carrel.feature.revisions;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.json.Json;
import org.carrel.config.OutdatedSettings;
import org.carrel.config.Revision;
import org.carrel.config.SharedSettings;
import org.carrel.domain.Digest;
import org.carrel.domain.app.AppId;
import org.carrel.feature.revisions.ContentStore.Part;
import org.carrel.server.ClusterServices;
import org.carrel.server.NodeContext;

/// Compares this node's settings with the cluster's current revision. It writes nothing, so it works on a full disk.
record NodeLag(NodeContext node, RevisionRecords records, ContentStore store, ClusterServices cluster)
        implements LagMonitor.Lag {
    @Override
    public Optional<SignedManifest> missedRevision() {
        return records.history().current().filter(it -> !isInUse(it));
    }

    @Override
    public boolean hasFailed() {
        return records.ownStatus().problem() != null;
    }

    @Override
    public OutdatedSettings compare(RevisionManifest target) throws IOException, InterruptedException {
        Optional<Content> content = target.content();
        if (content.isEmpty()) return OutdatedSettings.ALL;
        Set<String> keys = new HashSet<>(changedSettings(content.get(), target.author()));
        changedDirectories(content.get(), target.author()).forEach(app -> keys.add("apps." + app));
        return new OutdatedSettings(keys);
    }

    @Override
    public void mark(OutdatedSettings outdated) throws IOException, InterruptedException {
        node.apps.configured.setOutdated(outdated);
    }

    private boolean isInUse(SignedManifest revision) {
        return node.revisions
                .active()
                .map(Revision::id)
                .equals(revision.manifest().content().map(_ -> revision.id()));
    }

    private List<String> changedSettings(Content content, String author) throws IOException, InterruptedException {
        byte[] settings = cluster.isGateway()
                ? read(Part.GATEWAYS, content.gateways(), author)
                : read(Part.SHARED, content.agents(), author);
        return SharedSettings.fromBytes(settings).changedKeys(node.revisions.sharedSettings());
    }

    /// An app's directory contains its audience. The node's own directories have no digests, so they count as changed.
    private Set<AppId> changedDirectories(Content content, String author) throws IOException, InterruptedException {
        Set<AppId> changed = new HashSet<>(node.apps.configured.ids());
        node.apps.configured.settings().catalog().apps().forEach(app -> changed.remove(app.id()));
        Optional<Revision> active = node.revisions.active();
        if (active.isEmpty()) return changed;
        AppIndex next = Json.readResponse(read(Part.SHARED, content.apps(), author), AppIndex.class);
        store.index(AppIndex.digestOf(active.get())).apps().forEach((name, digest) -> {
            if (digest.equals(next.apps().get(name))) AppId.nearest(name).ifPresent(changed::remove);
        });
        return changed;
    }

    private byte[] read(Part part, Digest digest, String author) throws IOException, InterruptedException {
        return store.of(part).read(digest, SharedSettings.MAX_BYTES, Optional.of(author));
    }
}
