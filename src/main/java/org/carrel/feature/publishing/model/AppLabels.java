package org.carrel.feature.publishing.model;

import java.time.Instant;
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
        // COMPAT(c597d6f5): Records from before version 0.4.0 have no description.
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

    AppLabels set(AppNames next, Instant now, LegacyRevision above, String by) {
        return new AppLabels(
                above.setAt(now, name, next.name(), by),
                above.setAt(now, title, next.title(), by),
                above.setAt(now, address, addressFor(next), by),
                description);
    }

    AppLabels at(AppAddress next, LegacyRevision above, String by) {
        return new AppLabels(name, title, address.setAbove(above.value(), next, by), description);
    }

    AppLabels described(String next, Instant now, String by) {
        return new AppLabels(name, title, address, description.setAt(now, next, by));
    }

    AppLabels merged(AppLabels other) {
        return new AppLabels(
                name.merged(other.name),
                title.merged(other.title),
                address.merged(other.address),
                description.merged(other.description));
    }
}
