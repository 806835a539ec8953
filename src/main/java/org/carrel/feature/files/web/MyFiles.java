package org.carrel.feature.files.web;

import java.util.List;
import java.util.function.Predicate;
import org.carrel.base.http.Routes;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.App;
import org.carrel.domain.user.Principal;
import org.carrel.feature.files.api.GroupFolders;
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.feature.files.service.FileManager;
import org.carrel.feature.homes.api.SnapshotStatus;
import org.carrel.server.NodeContext;
import org.carrel.server.WebServices;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.Tab;

/// Adds *My files* to the portal and the REST API.
public final class MyFiles {
    private MyFiles() {}

    public static void start(NodeContext node, WebServices web, FileManager files, GroupFolders folders) {
        Predicate<Principal> mayAdd = who -> AccessPolicy.mayAddFiles(who, appsWithHomes(node));
        WriteLimits limits = node.extensions.find(WriteLimits.class).orElse(WriteLimits.NONE);
        SnapshotStatus snapshots = node.extensions.find(SnapshotStatus.class).orElse(SnapshotStatus.NONE);
        web.addRoutes(new FileResources(files, folders, limits, snapshots, mayAdd, node.audit).routes());
        web.addPages(pages(web.responses));
        web.addTab(Tab.main("files", 20).onlyFor(mayAdd));
    }

    /// An app with storage keeps its own files, not those of its users.
    private static List<App> appsWithHomes(NodeContext node) {
        return node.apps.catalog().entries().stream()
                .map(AppCatalog.Entry::app)
                .filter(app -> app.storage().isEmpty() && node.apps.kinds.keepsFiles(app))
                .toList();
    }

    public static List<Routes.Row> pages(PageResponses responses) {
        return List.of(PageRoutes.page("/files", AccessRule.PAGE, responses.plainPage("files")));
    }
}
