package org.carrel.server.health;

import java.util.List;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.cluster.view.Views;

/// COMPAT(0.17.0): Reports that the configured content host cannot be used yet, because an older gateway would reject
/// its name.
public record ContentHostAlerts(Views views, String host) implements AlertSource {
    private static final AlertType SUSPENDED = AlertType.error(
            "settings.content-host-suspended",
            "editors use path mode instead of the content host {host}, because a gateway runs an older version",
            "upgrade all gateways. To see their versions, run: carrel nodes");

    public boolean isSuspended() {
        return MinimumVersion.V0_18.isMissedByAGateway(views.current());
    }

    @Override
    public List<Alert> activeAlerts() {
        return isSuspended() ? List.of(SUSPENDED.with("host", host)) : List.of();
    }
}
