package org.carrel.server.health;

import java.util.List;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.view.Views;

/// Reports nodes that belonged to the cluster earlier, but have not been seen since the local node started.
public record AbsentNodeAlerts(Views views) implements AlertSource {
    private static final AlertType ABSENT = AlertType.error(
                    "cluster.node-absent",
                    "node {node} has not been seen since this node started, so it is missing from lists, reports and backups",
                    "if this node was just restarted, wait a minute. Otherwise, check that {node} is running."
                            + " If it is gone permanently, run on this node: carrel forget {node}")
            .per("node")
            .clusterWide();

    @Override
    public List<Alert> activeAlerts() {
        return views.current().absentNames().stream()
                .limit(MAX_ALERTS)
                .map(name -> ABSENT.with("node", name))
                .toList();
    }
}
