package org.carrel.config;

import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;

/// The settings that the cluster's current revision changes, on a node that cannot use that revision yet.
/// @param keys dotted paths. An app in the apps directory counts as `apps.NAME`, and an empty path covers everything
public record OutdatedSettings(Set<String> keys) {
    public static final OutdatedSettings NONE = new OutdatedSettings(Set.of());
    public static final OutdatedSettings ALL = new OutdatedSettings(Set.of(""));

    public OutdatedSettings {
        keys = Set.copyOf(keys);
    }

    /// Returns whether the setting, or anything in the section, is outdated.
    public boolean covers(String path) {
        return keys.stream()
                .anyMatch(key -> key.isEmpty() || (key + ".").startsWith(path + ".") || path.startsWith(key + "."));
    }

    /// Any session may hold a group folder, and courses add their members to an app's audience.
    Audience restrict(AppId app, Audience audience) {
        boolean isOutdated =
                covers("apps." + app) || covers("folders") || covers("teaching") && !audience.isEverybody();
        return isOutdated ? Audience.UNDECIDED : audience;
    }
}
