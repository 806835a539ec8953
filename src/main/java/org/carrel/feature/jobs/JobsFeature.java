package org.carrel.feature.jobs;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.identity.UserAddresses;
import org.carrel.base.http.Routes;
import org.carrel.cluster.History;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.Principal;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.Tab;

/// Adds the *Jobs* page, and the emails about ended jobs.
public final class JobsFeature implements Feature {
    static final String PAGE = "/jobs";

    @Override
    public Startup open(NodeContext node) throws IOException {
        ReplicatedMap<MailClaim> claims = node.store.map(MailClaim.TYPE);
        return running -> {
            running.web().addPages(pages(running.web().responses));
            running.web().addTab(Tab.main("jobs", 25).onlyFor(who -> mayRunJobs(node, who)));
            if (node.mail.isEmpty()) return;
            JobMail mail = new JobMail(
                    node.settings.portal(), node.users.statuses, node.extensions.require(UserAddresses.class));
            node.closer.add(new JobNotifier(new JobNotifier.Parts(
                    running.cluster().gateways(),
                    since -> endedSince(running.web().history.withoutWaiting(), since),
                    claims,
                    node.mail.get(),
                    mail,
                    running.awaitSharedState(),
                    node.time)));
        };
    }

    public static List<Routes.Row> pages(PageResponses responses) {
        return List.of(PageRoutes.page(PAGE, AccessRule.PAGE, responses.plainPage("jobs")));
    }

    private static boolean mayRunJobs(NodeContext node, Principal who) {
        return node.apps.catalog().entries().stream()
                .map(AppCatalog.Entry::app)
                .anyMatch(app -> node.apps.kinds.runsJobs(app) && AccessPolicy.mayStart(who, app));
    }

    private static List<Session> endedSince(History history, Instant since) throws InterruptedException {
        HistoryQuery query = new HistoryQuery(
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                since,
                HistoryQuery.LATEST,
                HistoryQuery.MAX_LIMIT);
        return history.search(query, session -> session.job().isPresent(), JobNotifier.MAX_PENDING)
                .sessions();
    }
}
