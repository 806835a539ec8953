package org.carrel.feature.publishing.model;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;

/// The address of a published app: its name in the catalog and in URLs.
/// @param movedFrom the app's former address, if the app lost that address to another app. Publishing the app again
///     clears this value.
public record AppAddress(AppId id, Optional<AppId> movedFrom) {
    private static final int MAX_PREFIX_LENGTH = 33;
    private static final int SUFFIX_LENGTH = 6;

    public static AppAddress of(AppId id) {
        return new AppAddress(id, Optional.empty());
    }

    /// Finds new addresses for apps that received the same address during a network partition. The oldest app keeps
    /// the address. The result depends only on `apps`, so every node computes the same addresses.
    /// @return the new addresses, by GUID
    public static Map<String, AppAddress> resolveConflicts(Collection<AppRecord> apps) {
        Set<AppId> taken = new HashSet<>();
        if (apps.stream()
                .allMatch(app -> app.deleted()
                        || taken.add(app.labels().address().value().id()))) return Map.of();
        apps.forEach(app -> taken.add(app.labels().address().value().id()));
        Set<AppId> claimed = new HashSet<>();
        Map<String, AppAddress> moved = new HashMap<>();
        for (AppRecord app : apps.stream().sorted(AppRecord.OLDEST_FIRST).toList()) {
            AppId wanted = app.labels().address().value().id();
            if (app.deleted() || claimed.add(wanted)) continue;
            AppId other = withSuffix(wanted, app.guid()).uniqueAmong(taken);
            taken.add(other);
            moved.put(app.guid(), new AppAddress(other, Optional.of(wanted)));
        }
        return moved;
    }

    private static AppId withSuffix(AppId id, String guid) {
        String prefix = id.value().substring(0, Math.min(id.value().length(), MAX_PREFIX_LENGTH));
        return new AppId(prefix + "-" + guid.substring(0, SUFFIX_LENGTH));
    }
}
