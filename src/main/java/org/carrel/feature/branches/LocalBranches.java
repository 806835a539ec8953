package org.carrel.feature.branches;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Source;
import org.carrel.domain.machine.NodeName;
import org.carrel.session.agent.source.BranchCommits;
import org.carrel.session.agent.source.CheckoutStatus;
import org.carrel.session.agent.source.DownloadingAppCatalog;

/// This node's view of the apps that have a branch.
/// @param isAgent whether this node runs sessions
record LocalBranches(NodeName name, boolean isAgent, DownloadingAppCatalog sources, BranchStore store)
        implements BranchReports {
    private static final int SHORT_COMMIT_LENGTH = 12;

    static List<App> appsIn(AppCatalog catalog) {
        return catalog.ids().stream()
                .sorted(Comparator.comparing(AppId::value))
                .flatMap(id -> catalog.definition(id).stream())
                .filter(app -> app.program().source().flatMap(Source::branch).isPresent())
                .toList();
    }

    static Source.Branch branchOf(App app) {
        return app.program().source().flatMap(Source::branch).orElseThrow();
    }

    static String abbreviate(String commit) {
        return commit.substring(0, Math.min(commit.length(), SHORT_COMMIT_LENGTH));
    }

    List<App> apps() {
        return appsIn(sources);
    }

    @Override
    public BranchReports.Report report() {
        Set<String> keys = new HashSet<>();
        Map<String, CheckoutStatus> checkouts = new HashMap<>();
        for (App app : apps()) {
            String key = BranchCommits.key(app);
            keys.add(key);
            checkout(app).ifPresent(status -> checkouts.put(key, status));
        }
        return new BranchReports.Report(keys, checkouts);
    }

    private Optional<CheckoutStatus> checkout(App app) {
        return isAgent ? sources.checkoutStatus(app) : Optional.empty();
    }
}
