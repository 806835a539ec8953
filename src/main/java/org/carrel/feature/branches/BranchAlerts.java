package org.carrel.feature.branches;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.session.agent.source.BranchCommits;

/// Reports the failed lookups and updates of all nodes on every gateway.
record BranchAlerts(AppCatalog catalog, BranchStore store, ClusterReport.Query reports, BooleanSupplier isGateway)
        implements AlertSource {
    private static final AlertType LOOKUP_FAILED = AlertType.warning(
                    "source.branch-lookup-failed",
                    "could not look up the branch {branch} of {app}: {cause}",
                    "check the repository and the app's `source` and `branch` settings,"
                            + " and then run `carrel branches --update {app}`")
            .per("app")
            .clusterWide();
    private static final AlertType COMMIT_UNUSABLE = AlertType.warning(
                    "source.commit-unusable",
                    "{node} cannot use commit {commit} of {app}: {cause}",
                    "push a fix or correct the app's settings, and then run `carrel branches --update {app}`")
            .per("app")
            .clusterWide();

    /// A node that has just failed must not delay the list of alerts for long.
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Override
    public Cost cost() {
        return Cost.CALLS_NODES;
    }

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
        store.get(app)
                .lookupError()
                .ifPresent(error -> alerts.add(LOOKUP_FAILED.with(
                        "branch", LocalBranches.branchOf(app).name(), "app", app.id(), "cause", error)));
        cluster.checkouts(BranchCommits.key(app))
                .forEach((node, status) -> status.failures()
                        .forEach((commit, reason) -> alerts.add(COMMIT_UNUSABLE.with(
                                "node",
                                node,
                                "commit",
                                LocalBranches.abbreviate(commit),
                                "app",
                                app.id(),
                                "cause",
                                reason))));
        return alerts;
    }
}
