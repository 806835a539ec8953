package org.carrel.feature.branches;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints that show the apps' branches and update them.
record BranchResources(
        AppCatalog catalog, BranchStore store, ClusterReport.Query reports, BooleanSupplier isGateway, Audit audit) {
    List<Route> routes() {
        return List.of(
                Route.get(BranchInfo.PATH, "listBranches", "List the apps that are deployed from a Git branch")
                        .requires(AccessRule.ADMIN)
                        .answersList(BranchInfo.class, "the branches and their commits")
                        .fails(409, "this node does not have the gateway role")
                        .handledBy(this::list),
                Route.post(
                                BranchInfo.PATH + "/{app}/update",
                                "updateBranch",
                                "Update an app to the newest commit of its branch")
                        .requires(AccessRule.ADMIN)
                        .answers(202, BranchInfo.class, "the update will start shortly")
                        .fails(404, "the app does not exist or has no branch")
                        .fails(409, "this node does not have the gateway role")
                        .handledBy(this::update));
    }

    private Answer list(ApiCall call) throws InterruptedException {
        List<App> apps = LocalBranches.appsIn(catalog);
        if (apps.isEmpty()) return ApiCall.items(List.of());
        requireGateway(call);
        ClusterReport cluster = reports.get();
        return ApiCall.items(apps.stream()
                .map(app -> BranchInfo.of(app, store.get(app), cluster))
                .toList());
    }

    private Answer update(ApiCall call) throws IOException, InterruptedException {
        requireGateway(call);
        App app = LocalBranches.appsIn(catalog).stream()
                .filter(it -> it.id().value().equals(call.pathParameter("app")))
                .findFirst()
                .orElseThrow(() -> call.refuse(404, "the app does not exist or has no `branch` setting"));
        store.change(app, BranchRecord::withRequest);
        audit.note(call.auditEntry(Audit.EventType.BRANCH_REQUESTED)
                .with("app", app.id())
                .withRequest(call.head()));
        return ApiCall.json(202, BranchInfo.of(app, store.get(app), reports.get()));
    }

    private void requireGateway(ApiCall call) {
        if (!isGateway.getAsBoolean())
            throw call.refuse(409, "only gateways follow branches; repeat the request on a gateway");
    }
}
