package org.carrel.feature.publishing.content;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.user.Principal;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.service.Pins;
import org.carrel.feature.publishing.service.PublishedAppStore;

/// Finds the item at a stable address and checks who may call it. Only [#recordRead] blocks.
public final class ContentAccess {
    private final PublishedAppStore store;
    private final Pins pins;
    private final UserStatus.Lookup users;

    private final Consumer<PublishedApp> onCall;
    private volatile Index index = new Index(Map.of(), Map.of());

    /// An app with the values that would be too slow to derive for each call.
    /// @param apiRelease the name of the live release, if that release is an API
    public record Item(PublishedApp app, Audience audience, Optional<String> apiRelease) {
        static Item of(PublishedApp app) {
            // Responses to calls are sandboxed, so the restrictions of path mode do not apply.
            return new Item(
                    app,
                    app.audience(false),
                    app.history()
                            .live()
                            .flatMap(AppVersion::release)
                            .filter(Release::isApi)
                            .map(Release::name));
        }
    }

    private record Index(Map<String, PublishedApp> source, Map<String, Item> byName) {}

    /// @param onCall is notified of each admitted call, and must not block
    public ContentAccess(PublishedAppStore store, Pins pins, UserStatus.Lookup users, Consumer<PublishedApp> onCall) {

        this.store = store;
        this.pins = pins;
        this.users = users;

        this.onCall = onCall;
    }

    /// @param name a GUID or an app ID
    public Optional<Item> find(String name) {
        Map<String, PublishedApp> source = store.byGuid();
        Index current = index;
        if (current.source() != source) index = current = new Index(source, byName(source.values()));
        return Optional.ofNullable(current.byName().get(name));
    }

    private static Map<String, Item> byName(Collection<PublishedApp> apps) {
        Map<String, Item> items = new HashMap<>();
        for (PublishedApp app : apps) {
            if (app.deleted()) continue;
            Item item = Item.of(app);
            items.put(app.guid(), item);
            // An app that is named after another app's GUID must not receive that app's calls.
            if (!Published.GUID.matcher(app.app().value()).matches())
                items.put(app.app().value(), item);
        }
        return items;
    }

    public boolean admits(Principal caller, Item item) {
        Optional<String> calling = caller.callingItem();
        if (calling.isEmpty()) return AccessPolicy.mayCall(caller, item.audience(), users);
        return calling.flatMap(store::find)
                .filter(it -> AccessPolicy.itemMayRead(it.owners(), item.audience(), users))
                .isPresent();
    }

    /// Returns whether the item's files are closed to anonymous requests.
    public boolean needsKey(Item item) {
        return !admits(Known.ANYBODY.principal(), item) || pins.needsKey(item.app());
    }

    public void recordCall(Item item) {
        onCall.accept(item.app());
    }

    /// @param key the API key of the request, unless the request is signed
    public void recordRead(Principal caller, Optional<SecretValue> key, Item item, AppVersion version, String path) {
        if (caller.callingItem().isPresent()) pins.recordRead(caller, item.app(), version, path);
        else key.ifPresent(it -> pins.recordReadWithKey(it, item.app(), version, path));
    }

    long version() {
        return store.position();
    }
}
