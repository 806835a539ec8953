package org.carrel.feature.publishing.model;

import java.util.Objects;
import org.carrel.domain.app.AppId;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.LegacyRevision;

/// The stored form of an app's [AppNames] and description. Each field is merged separately.
public record AppLabels(
        Latest<String> name, Latest<String> title, Latest<AppAddress> address, Latest<String> description) {
    public static final int MAX_DESCRIPTION_LENGTH = 300;
    /// The labels of an app before any change. Every node starts from these labels, so two nodes that import the
    /// same app agree on the first revision.
    public static final AppLabels NONE = new AppLabels(
            Latest.initial(""),
            Latest.initial(""),
            Latest.initial(AppAddress.of(new AppId("app"))),
            Latest.initial(""));

    public AppLabels {
        // Records from before version 0.4.0 have no description.
        description = Objects.requireNonNullElse(description, Latest.initial(""));
    }

    public AppNames names() {
        return new AppNames(name.value(), title.value(), address.value().id());
    }

    /// Returns the address for the new names. If the app ID is unchanged, returns the current address, so that its
    /// `movedFrom` value is kept.
    public AppAddress addressFor(AppNames next) {
        return next.app().equals(address.value().id()) ? address.value() : AppAddress.of(next.app());
    }

    AppLabels set(AppNames next, LegacyRevision above, String by) {
        return new AppLabels(
                above.set(name, next.name(), by),
                above.set(title, next.title(), by),
                above.set(address, addressFor(next), by),
                description);
    }

    AppLabels at(AppAddress next, LegacyRevision above, String by) {
        return new AppLabels(name, title, above.set(address, next, by), description);
    }

    AppLabels described(String next, String by) {
        return new AppLabels(name, title, address, description.set(next, by));
    }

    AppLabels merged(AppLabels other) {
        return new AppLabels(
                name.merged(other.name),
                title.merged(other.title),
                address.merged(other.address),
                description.merged(other.description));
    }
}
