package org.carrel.feature.publishing.service;

import java.util.Map;
import java.util.Optional;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.replication.Right;
import org.carrel.feature.publishing.model.PublishedApp;

/// Records which apps their owners have opened to visitors. Closing an app wins over a concurrent opening.
public final class PublicApps {
    public static final RecordType<Right> TYPE = RecordType.of(
                    "public-apps", Right.class, Right::merged, PublishedAppStore.MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES);

    private final PublishedAppStore store;
    private final PerAppRecords<Right> records;
    private final ItemOptions options;
    private final boolean allowed;
    private volatile boolean isSuspended;
    /// The records from this node's disk. A gateway that joins or returns with outdated settings must not close the
    /// apps that it learns about while it starts.
    private final Map<String, Right> atStartup;

    /// @param limit the setting `publishing.visitors`. If it is empty, no app is public on this node
    public PublicApps(
            PublishedAppStore store, ReplicatedMap<Right> map, ItemOptions options, Optional<Visitors> limit) {
        this.options = options;
        this.store = store;
        records = store.attach(map, (app, right) -> right.inForce() && !isSuspended ? app.withVisitors(limit) : app);
        allowed = limit.isPresent();
        atStartup = records.all();
    }

    boolean areAllowed() {
        return allowed && !isSuspended;
    }

    /// Closes all apps to visitors on this node, or opens them again. The records do not change.
    public void setSuspended(boolean suspended) {
        if (suspended == isSuspended) return;
        isSuspended = suspended;
        store.signalChange();
    }

    void open(String guid) throws PublishRefusal, InterruptedException {
        records.update(guid, known -> known.orElse(Right.NEVER_GIVEN).grant());
    }

    /// Closes an app even if it appears to be closed, because another gateway may be opening it.
    void close(String guid) throws PublishRefusal, InterruptedException {
        if (records.get(guid).filter(Right::inForce).isPresent()) options.closeToVisitors(guid);
        if (allowed || records.get(guid).isPresent()) records.enforce(guid, this::revoked);
    }

    /// Closes all apps if the setting is off. Otherwise, turning the setting on again would expose versions that were
    /// published while their app appeared to be private. Call this method when a gateway starts.
    public void closeUnlessAllowed(Audit audit) {
        if (allowed) return;
        for (PublishedApp app : store.all()) {
            Optional<Right> granted =
                    Optional.ofNullable(atStartup.get(app.guid())).filter(Right::inForce);
            if (granted.isEmpty()) continue;
            options.closeToVisitors(app.guid());
            records.map().merge(Map.of(app.guid(), revoked(granted)));
            audit.note(Audit.Entry.of(Audit.EventType.PUBLISHED_CHANGED, "carrel", Audit.Entry.OK)
                    .with("app", app.app())
                    .with("visitors", false));
        }
    }

    private Right revoked(Optional<Right> known) {
        return known.orElse(Right.NEVER_GIVEN).revoke(records.writer());
    }
}
