package org.carrel.cluster.content;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.carrel.base.Closer;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.domain.Digest;

/// All content areas of this node, which it serves to the other nodes.
public final class NodeContent implements ContentSource {
    private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);

    private final Map<ContentArea, SharedContent> areas = new EnumMap<>(ContentArea.class);
    private final InstantSource time;
    private volatile ContentPeers peers = ContentPeers.NONE;

    public NodeContent(Map<ContentArea, ArchiveStore> stores, InstantSource time) {
        this.time = time;
        stores.forEach((area, files) -> areas.put(area, new SharedContent(area, files, this::peers, time)));
    }

    public SharedContent of(ContentArea area) {
        return Objects.requireNonNull(areas.get(area));
    }

    public ContentPeers peers() {
        return peers;
    }

    /// Call this method before the features start.
    public void connect(ContentPeers cluster, Closer closer) {
        peers = cluster;
        areas.values().forEach(closer::add);
    }

    /// Call this method after all features have started.
    public void startCleanup(Closer closer) {
        areas.forEach((area, content) -> {
            content.allowCleanup();
            String name = "cleanup-" + area.name().toLowerCase(Locale.ROOT).replace('_', '-');
            closer.add(Loop.every(name, CLEANUP_INTERVAL, () -> content.cleanUp(time.instant())))
                    .startAfter(Trigger.after(CLEANUP_INTERVAL));
        });
    }

    @Override
    public Optional<byte[]> piece(ContentArea area, Digest digest, long offset) throws IOException {
        return of(area).local().piece(digest, offset);
    }
}
