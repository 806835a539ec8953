package org.carrel.base;

import java.util.List;

/// Reports problems on this node that need an administrator's attention. Calls may block briefly.
@FunctionalInterface
public interface AlertSource {
    /// The maximum number of alerts of one kind, which keeps the list readable.
    int MAX_ALERTS = 100;

    /// Returns the alerts that are currently active.
    List<Alert> activeAlerts();
}
