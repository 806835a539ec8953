package org.carrel.feature.publishing.outputs;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.identity.UserAddresses;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.base.http.Routes;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.publishing.runs.RunListener;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.server.NodeContext;
import org.carrel.server.WebServices;
import org.carrel.server.host.StateDirectory;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.Tab;

/// Sets up the page *Reports*, its REST endpoints and the emails about runs.
public final class ReportsStartup {

    private final Reports reports;
    private final ReportResources resources;
    private final Optional<ReportMail> mail;

    public ReportsStartup(NodeContext node, Reports reports) throws IOException {
        this.reports = reports;
        PublishedAppStore apps = reports.apps();
        UserRegistry users = node.users.registry;
        var subscriptions = new Subscriptions(apps.attach(node.store.map(Subscriptions.TYPE)), users);
        UserAddresses addresses = node.extensions.require(UserAddresses.class);
        var notices = apps.attach(node.store.map(ReportMail.TYPE));
        mail = node.mail.map(queue -> new ReportMail(new ReportMail.Parts(
                queue,
                StateDirectory.AGENT.in(node.settings).resolve("outbox"),
                node.settings.portal(),
                reports,
                subscriptions,
                addresses,
                notices,
                node.users.statuses,
                node.time)));
        mail.ifPresent(it -> node.extensions.provide(RunListener.class, it));
        resources = new ReportResources(reports, subscriptions, addresses, mail, node.audit);
    }

    public static List<Routes.Row> pages(PageResponses responses) {
        PageRoutes.UserHandler page = responses.plainPage("outputs");
        return List.of(
                PageRoutes.page(ReportResources.PAGE, AccessRule.PAGE, page),
                PageRoutes.page(ReportResources.PAGE + "/*", AccessRule.PAGE, page));
    }

    public void addTo(WebServices web) {
        web.addPages(pages(web.responses));
        web.addTab(
                Tab.main("reports", 35).onlyFor(who -> reports.of(who).findAny().isPresent()));
        web.addRoutes(resources.routes());
        mail.ifPresent(ReportMail::resume);
    }
}
