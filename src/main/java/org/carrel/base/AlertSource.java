package org.carrel.base;

import java.util.List;

/// Reports problems on this node that need an administrator's attention. Calls may block briefly.
@FunctionalInterface
public interface AlertSource {
    /// The maximum number of alerts of one kind, which keeps the list readable.
    int MAX_ALERTS = 100;

    /// Returns the alerts that are currently active.
    List<Alert> activeAlerts();

    /// Decides how often, and on which nodes, this source is polled for notifications and metrics.
    default Cost cost() {
        return Cost.LOW;
    }

    /// Returns false until this source has looked for problems. Its empty list then means "unknown", not "resolved".
    default boolean hasChecked() {
        return true;
    }

    enum Cost {
        LOW,
        /// The source is polled once a minute.
        READS_FILES,
        /// The source is polled once a minute, and only on gateways.
        CALLS_NODES
    }
}
