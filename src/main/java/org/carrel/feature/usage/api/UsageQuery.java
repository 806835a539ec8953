package org.carrel.feature.usage.api;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;

/// A query against the usage ledger.
/// @param edges the 2 to 1001 boundaries of the report's intervals, in ascending order
/// @param machines whether to report on cloud instances instead of sessions
/// @param owner if present, restricts the query to this user
/// @param app if present, restricts the query to this app
public record UsageQuery(
        GroupBy by, List<Instant> edges, boolean machines, Optional<Owner> owner, Optional<AppId> app) {
    public static final int MAX_EDGES = 1001;

    /// The attribute by which the results are grouped.
    public enum GroupBy {
        USER,
        /// A user who is in several groups is counted in each of them.
        GROUP,
        APP,
        /// Groups by node, or by instance type for cloud instances.
        PLACE,
        /// Combines all usage into one total.
        ALL;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public UsageQuery {
        edges = List.copyOf(edges);
        require(
                edges.size() >= 2 && edges.size() <= MAX_EDGES,
                "a usage report must cover 1 to 1000 intervals, not " + (edges.size() - 1));
        for (int i = 1; i < edges.size(); i++)
            require(
                    edges.get(i - 1).isBefore(edges.get(i)),
                    "each interval of a usage report must end after it starts");
    }

    public Instant from() {
        return edges.getFirst();
    }

    public Instant until() {
        return edges.getLast();
    }
}
