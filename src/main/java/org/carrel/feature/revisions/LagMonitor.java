package org.carrel.feature.revisions;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.OnDemandLoop;
import org.carrel.base.json.Json;
import org.carrel.config.OutdatedSettings;
import org.carrel.config.Revision;
import org.carrel.config.SharedSettings;
import org.carrel.domain.app.AppId;
import org.carrel.feature.revisions.ContentCalls.Part;
import org.carrel.server.NodeContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Marks the settings that are outdated while this node does not use the current revision (docs/adr/0094). This task
/// has its own thread, because `RevisionFollower` may be waiting for a download.
final class LagMonitor implements OnDemandLoop.Task {
    private static final Logger log = LoggerFactory.getLogger(LagMonitor.class);

    /// An ordinary switch must not disconnect anybody.
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(8);

    private final NodeContext node;
    private final RevisionRecords records;
    private final ContentFetcher fetcher;
    private final Instant startedAt;
    private Optional<Instant> laggingSince = Optional.empty();
    private String comparedId = "";
    private OutdatedSettings outdated = OutdatedSettings.ALL;

    LagMonitor(NodeContext node, RevisionRecords records, ContentFetcher fetcher) {
        this.node = node;
        this.records = records;
        this.fetcher = fetcher;
        this.startedAt = node.time.instant();
    }

    @Override
    public boolean run() throws IOException, InterruptedException {
        Optional<SignedManifest> missed = records.history().current().filter(it -> !isInUse(it));
        if (missed.isEmpty()) {
            laggingSince = Optional.empty();
            comparedId = "";
            node.apps.configured.setOutdated(OutdatedSettings.NONE);
            return false;
        }
        SignedManifest target = missed.get();
        Instant now = node.time.instant();
        if (laggingSince.isEmpty()) laggingSince = Optional.of(now);
        boolean isLate = records.ownStatus().problem() != null
                || target.manifest().appliedAt().isBefore(startedAt)
                || now.isAfter(laggingSince.get().plus(GRACE_PERIOD));
        if (!isLate) return true;
        if (!target.id().equals(comparedId)) outdated = compare(target);
        if (!isInUse(target)) node.apps.configured.setOutdated(outdated);
        return true;
    }

    private boolean isInUse(SignedManifest revision) {
        return node.revisions
                .active()
                .map(Revision::id)
                .equals(revision.manifest().content().map(_ -> revision.id()));
    }

    private OutdatedSettings compare(SignedManifest target) throws InterruptedException {
        Optional<Content> content = target.manifest().content();
        if (content.isEmpty()) return OutdatedSettings.ALL;
        try {
            Set<String> keys = new HashSet<>(
                    changedSettings(content.get(), target.manifest().author()));
            changedDirectories(content.get(), target.manifest().author()).forEach(app -> keys.add("apps." + app));
            comparedId = target.id();
            return new OutdatedSettings(keys);
        } catch (IOException | IllegalArgumentException failed) {
            log.debug("could not compare the revision with this node's settings revision={}", target.number(), failed);
            return OutdatedSettings.ALL;
        }
    }

    private List<String> changedSettings(Content content, String author) throws IOException, InterruptedException {
        byte[] settings = fetcher.cluster().isGateway()
                ? fetcher.read(Part.GATEWAYS, content.gateways(), author)
                : fetcher.read(Part.SHARED, content.agents(), author);
        return SharedSettings.fromBytes(settings).changedKeys(node.revisions.sharedSettings());
    }

    /// An app's directory contains its audience. The node's own directories have no digests, so they count as changed.
    private Set<AppId> changedDirectories(Content content, String author) throws IOException, InterruptedException {
        Set<AppId> changed = new HashSet<>(node.apps.configured.ids());
        node.apps.configured.settings().catalog().apps().forEach(app -> changed.remove(app.id()));
        Optional<Revision> active = node.revisions.active();
        if (active.isEmpty()) return changed;
        AppIndex next = Json.readResponse(fetcher.read(Part.SHARED, content.apps(), author), AppIndex.class);
        fetcher.store().index(AppIndex.digestOf(active.get())).apps().forEach((name, digest) -> {
            if (digest.equals(next.apps().get(name))) AppId.nearest(name).ifPresent(changed::remove);
        });
        return changed;
    }
}
