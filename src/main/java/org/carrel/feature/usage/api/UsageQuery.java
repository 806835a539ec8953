package org.carrel.feature.usage.api;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner;

/// What is asked of the ledger.
/// @param edges    of the times to be told of one by one: the first begins at the first edge and ends at the
///                 second. 2 to 1001, rising
/// @param machines of rented machines, instead of sessions
/// @param owner    of this user only
/// @param app      of this app only
public record UsageQuery(By by, List<Instant> edges, boolean machines, Optional<Owner> owner, Optional<AppId> app) {
    public static final int EDGES_MOST = 1001;

    /// What has a line of its own.
    public enum By {
        USER,
        /// whoever is in several counts in each
        GROUP,
        APP,
        /// node, or type of a rented machine
        PLACE,
        /// all together
        ALL;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public UsageQuery {
        edges = List.copyOf(edges);
        require(
                edges.size() >= 2 && edges.size() <= EDGES_MOST,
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
