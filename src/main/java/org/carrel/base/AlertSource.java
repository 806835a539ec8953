package org.carrel.base;

import java.util.List;

/// Reports problems on this node that need an administrator's attention. Calls may block briefly.
@FunctionalInterface
public interface AlertSource {
    /// The maximum number of alerts of one kind, which keeps the list readable.
    int MAX_ALERTS = 100;

    /// Returns the alerts that are currently active.
    List<Alert> activeAlerts();

    /// @param about the kind of problem; pages show the message `admin.trouble.<about>` as its heading
    /// @param what a sentence that describes the problem, including the name and line of any affected file
    /// @param next what the administrator should do
    record Alert(String about, String what, String next) {}
}
