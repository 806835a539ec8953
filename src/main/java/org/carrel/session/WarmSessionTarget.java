package org.carrel.session;

import java.util.OptionalInt;
import org.carrel.domain.app.App;

/// Computes this node's share of the cluster's warm sessions for an app.
@FunctionalInterface
public interface WarmSessionTarget {
    /// @return the number of warm sessions, or empty if the other members are not known yet and the current
    ///     sessions should be kept
    OptionalInt of(App app);
}
