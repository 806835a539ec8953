package org.carrel.session;

import java.util.OptionalInt;
import org.carrel.domain.app.App;

/// Computes this node's share of the cluster's warm sessions for an app.
@FunctionalInterface
public interface WarmSessionTarget {
    /// @return the number of warm sessions that this node should run, or empty if the other nodes are not known
    ///     yet. If the result is empty, the node should keep its current warm sessions
    OptionalInt of(App app);
}
