package org.carrel.domain.publish;

import org.carrel.domain.app.AppId;
import org.carrel.domain.replication.Latest;

/// The [AppNames] of an app as they are stored: each is merged separately.
public record AppLabels(Latest<String> name, Latest<String> title, Latest<AppAddress> address) {
    /// Every node starts from these, so that two nodes that import one app agree on the first revision.
    public static final AppLabels NONE =
            new AppLabels(Latest.initial(""), Latest.initial(""), Latest.initial(AppAddress.of(new AppId("app"))));

    public AppNames names() {
        return new AppNames(name.value(), title.value(), address.value().id());
    }

    public AppLabels set(AppNames next, String by) {
        boolean keepsAddress = next.app().equals(address.value().id());
        return new AppLabels(
                name.set(next.name(), by),
                title.set(next.title(), by),
                keepsAddress ? address : address.set(AppAddress.of(next.app()), by));
    }

    AppLabels at(AppAddress next, String by) {
        return new AppLabels(name, title, address.set(next, by));
    }

    AppLabels merged(AppLabels other) {
        return new AppLabels(name.merged(other.name), title.merged(other.title), address.merged(other.address));
    }
}
