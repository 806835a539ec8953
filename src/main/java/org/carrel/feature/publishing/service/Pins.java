package org.carrel.feature.publishing.service;

import java.util.List;
import java.util.Optional;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.DeletedVersions;
import org.carrel.feature.publishing.model.Option;
import org.carrel.feature.publishing.model.PublishedApp;

/// The operations that only pins have. A pin is static content that the `pins` packages use to store data.
public final class Pins {
    public static final RecordType<DeletedVersions> TYPE = RecordType.of(
                    "deleted-pin-versions",
                    DeletedVersions.class,
                    DeletedVersions::merged,
                    PublishedAppStore.MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES);

    private final PublishedAppStore store;
    private final PerAppRecords<DeletedVersions> deleted;

    private final PinRetention retention;
    private final ItemOptions options;

    public Pins(
            PublishedAppStore store, ReplicatedMap<DeletedVersions> map, PinRetention retention, ItemOptions options) {
        this.options = options;
        this.retention = retention;
        this.store = store;
        deleted = store.attach(map, (app, versions) -> versions.removeFrom(app));
    }

    /// A pin needs no trust in path mode, because reading its files with a key runs nothing in a browser.
    List<PublishedApp> readableBy(Principal who) {
        return store.all().stream()
                .filter(app -> app.isPin() && AccessPolicy.mayReadContent(who, app.audience(false)))
                .toList();
    }

    /// Returns whether the app is a pin that needs a key even if it is public.
    public boolean needsKey(PublishedApp app) {
        return app.isPin() && !options.isOn(app.guid(), Option.KEYLESS);
    }

    /// Keeps the version if the app is a pin and the caller is a published item. This may wait for the disk.
    public void recordRead(Principal caller, PublishedApp app, AppVersion version, String path) {
        caller.callingItem()
                .ifPresent(item ->
                        retention.recordRead(item, caller.callingVersion().orElseThrow(), app, version, path));
    }

    /// Like `recordRead`, but for the published items into which a user has pasted this key.
    public void recordReadWithKey(SecretValue key, PublishedApp app, AppVersion version, String path) {
        retention.recordReadWithKey(key, app, version, path);
    }

    boolean isListed(PublishedApp app, AppVersion version) {
        return app.history().live().equals(Optional.of(version)) || !retention.isRetired(app, version);
    }

    AppVersion deleteVersion(Principal caller, PublishedApp app, int id) throws PublishRefusal, InterruptedException {
        AppVersion version =
                app.history().version(id).orElseThrow(() -> new PublishRefusal(404, "app version not found"));
        if (!app.isPin() || app.history().live().equals(Optional.of(version)))
            throw PublishRefusal.badRequest("only versions of a pin that are not live can be deleted");
        if (caller.callingItem().isPresent())
            retention.retire(app, version, caller.callingItem().get());
        else {
            DeletedVersions all = deleted.enforce(app.guid(), _ -> DeletedVersions.of(version));
            retention.release(app, version, all);
        }
        return version;
    }
}
