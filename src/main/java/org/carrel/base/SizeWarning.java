package org.carrel.base;

import java.util.List;

/// Warns that a count is approaching a fixed limit (docs/adr/0158). All such warnings use this class, so they
/// start at the same share of their limit. docs/guide/size.md explains each name.
public final class SizeWarning {
    public static final int PERCENT = 80;

    private static final AlertType NEAR_LIMIT = AlertType.warning(
                    "size.near-limit",
                    "{name}: {count} are in use, and the limit is {limit}",
                    "see docs/guide/size.md for how to make room")
            .per("name")
            .clusterWide();
    /// The key of this alert is a released interface.
    private static final AlertType USERS_NEAR_LIMIT = AlertType.warning(
                    "users.near-limit",
                    "{count} users are in the user registry, and the limit is {limit}",
                    "removed users count too; see docs/guide/size.md")
            .clusterWide();

    private SizeWarning() {}

    public static boolean isNear(long count, long limit) {
        return count * 100 >= limit * PERCENT;
    }

    /// Returns the alert for a limit of the whole cluster, or nothing while there is enough room.
    public static List<Alert> ofCluster(String name, long count, long limit) {
        if (!isNear(count, limit)) return List.of();
        AlertType type = name.equals("users") ? USERS_NEAR_LIMIT : NEAR_LIMIT;
        return List.of(type.with("name", name, "count", count, "limit", limit));
    }

    /// Works like [#ofCluster], for a limit that each node has for itself.
    public static List<Alert> ofNode(String name, long count, long limit) {
        return ofCluster(name, count, limit).stream()
                .map(it -> new Alert(it.message(), it.next(), it.severity(), it.subject(), false))
                .toList();
    }
}
