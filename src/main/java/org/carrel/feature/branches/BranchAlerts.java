package org.carrel.feature.branches;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.session.agent.BranchCommits;

/// Reports the failed lookups and updates of all nodes on every gateway.
record BranchAlerts(AppCatalog catalog, BranchStore store, ClusterReport.Query reports, BooleanSupplier isGateway)
        implements AlertSource {
    /// A node that has just failed must not delay the list of alerts for long.
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Override
    public List<Alert> activeAlerts() {
        List<App> apps = LocalBranches.appsIn(catalog);
        if (apps.isEmpty() || !isGateway.getAsBoolean()) return List.of();
        try {
            ClusterReport cluster = reports.get();
            return apps.stream()
                    .flatMap(app -> alerts(app, cluster).stream())
                    .limit(MAX_ALERTS)
                    .toList();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private List<Alert> alerts(App app, ClusterReport cluster) {
        List<Alert> alerts = new ArrayList<>();
        String retry = ", and then run `carrel branches --update " + app.id() + "`";
        store.get(app)
                .lookupError()
                .ifPresent(error -> alerts.add(new Alert(
                        "source",
                        "could not look up the branch "
                                + LocalBranches.branchOf(app).name() + " of " + app.id() + ": " + error,
                        "check the repository and the app's `source` and `branch` settings" + retry)));
        cluster.checkouts(BranchCommits.key(app))
                .forEach((node, status) -> status.failures()
                        .forEach((commit, reason) -> alerts.add(new Alert(
                                "source",
                                node + " cannot use commit " + LocalBranches.abbreviate(commit) + " of " + app.id()
                                        + ": " + reason,
                                "push a fix or correct the app's settings" + retry))));
        return alerts;
    }
}
