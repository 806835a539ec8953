package org.carrel.server;

import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.carrel.auth.Auth;
import org.carrel.base.AlertSource;
import org.carrel.base.ProgramVersion;
import org.carrel.base.SizeWarning;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.AuditTrail;
import org.carrel.cluster.Members;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.trust.NodeIdentity;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.quota.Prices;
import org.carrel.server.health.AbsentNodeAlerts;
import org.carrel.server.health.ClockSkewAlerts;
import org.carrel.server.health.FailedStartAlerts;
import org.carrel.server.health.NodeAlerts;
import org.carrel.server.health.OverloadedNodes;
import org.carrel.session.QuotaUsage;
import org.carrel.session.Starts;
import org.carrel.session.placement.Placements;
import org.carrel.web.page.AuthRestAdapters;
import org.carrel.web.rest.ActiveRevisions;
import org.carrel.web.rest.AppResources;
import org.carrel.web.rest.AuditResources;
import org.carrel.web.rest.ChoiceMapper;
import org.carrel.web.rest.ConfirmationService;
import org.carrel.web.rest.CsrfCheck;
import org.carrel.web.rest.DocumentSessions;
import org.carrel.web.rest.EndedSessionLogs;
import org.carrel.web.rest.EventResources;
import org.carrel.web.rest.HistoryResources;
import org.carrel.web.rest.JobListResources;
import org.carrel.web.rest.JobResources;
import org.carrel.web.rest.JoinTokenResources;
import org.carrel.web.rest.MachineAccountResources;
import org.carrel.web.rest.MetadataResources;
import org.carrel.web.rest.NodeCheckResources;
import org.carrel.web.rest.NodeMapper;
import org.carrel.web.rest.NodeResources;
import org.carrel.web.rest.NodeTimeline;
import org.carrel.web.rest.OwnAccountResources;
import org.carrel.web.rest.QuotaResources;
import org.carrel.web.rest.Reauthenticator;
import org.carrel.web.rest.RestApi;
import org.carrel.web.rest.RevokedNodeResources;
import org.carrel.web.rest.ServiceResources;
import org.carrel.web.rest.SessionResources;
import org.carrel.web.rest.SharingResources;
import org.carrel.web.rest.SharingService;
import org.carrel.web.rest.TicketResources;
import org.carrel.web.rest.TokenResources;
import org.carrel.web.rest.WrittenFileResources;

/// Builds the REST API from the core's routes and from those that the features have added.
record RestApiBuilder(NodeContext node, SessionServices sessions, ClusterServices cluster, WebServices web) {
    RestApi build(Starts starts, Placements placements, Members members) {
        Auth auth = node.users.auth;
        CsrfCheck csrf = AuthRestAdapters.csrf(auth);
        ConfirmationService confirmations = AuthRestAdapters.confirmations(auth, node.apps::addresses);
        Reauthenticator reauthentication = new Reauthenticator(AuthRestAdapters.passwords(auth), confirmations, csrf);
        DocumentSessions documents = new DocumentSessions(
                web.documents(), web.sessionMapper, node.settings.node().name(), node.time);
        addSessionRoutes(starts, documents);
        addClusterRoutes(placements, members, documents);
        web.addRoutes(new TokenResources(AuthRestAdapters.tokens(auth), web.publishers(), csrf, node.audit).routes());
        web.addRoutes(new OwnAccountResources(
                        node.users.administration,
                        node.users.file,
                        auth::signOutEverywhere,
                        reauthentication,
                        confirmations,
                        node.audit)
                .routes());
        return new RestApi(
                web.routes,
                csrf,
                node.users.statuses,
                reauthentication,
                ProgramVersion.current().number());
    }

    private void addSessionRoutes(Starts starts, DocumentSessions documents) {
        AppCatalog catalog = node.apps.catalog();
        Views views = cluster.views;
        Audit audit = node.audit;
        Prices prices = node.extensions.find(Prices.class).orElse(new Prices(0, 0));
        web.addRoutes(new AppResources(
                        catalog,
                        web.documents(),
                        cluster.sessions,
                        starts,
                        new ChoiceMapper(prices),
                        node.apps.kinds::runsJobs)
                .routes());
        EndedSessionLogs pastLogs = new EndedSessionLogs(web.history, cluster.nodes);
        var sessionResources = new SessionResources(
                starts, cluster.sessions, pastLogs, views, catalog, web.sessionMapper, documents, audit);
        web.addRoutes(sessionResources.routes());
        web.addRoutes(new JobResources(
                        sessionResources,
                        node.apps.kinds::runsJobs,
                        node.configuration.schema()::engineTimeLimit,
                        node.users.statuses)
                .routes());
        web.addRoutes(new JobListResources(web.history, views, web.sessionMapper).routes());
        web.addRoutes(new WrittenFileResources(catalog, views, cluster.nodes, audit).routes());
        web.addRoutes(
                new HistoryResources(web.history, views, catalog, web.sessionMapper, ZoneId.systemDefault()).routes());
        web.addRoutes(
                new SharingResources(new SharingService(cluster.sessions, audit), views, web.sessionMapper).routes());
        web.addRoutes(new TicketResources(starts, catalog, audit, web.eventStreams).routes());
        QuotaUsage usage = node.extensions.find(QuotaUsage.class).orElse(QuotaUsage.NONE);
        web.addRoutes(
                new QuotaResources(catalog, views, usage, sessions.grants, node.users::canSignIn, audit).routes());
    }

    private void addClusterRoutes(Placements placements, Members members, DocumentSessions documents) {
        AppCatalog catalog = node.apps.catalog();
        Views views = cluster.views;
        Nodes nodes = cluster.nodes;
        Audit audit = node.audit;
        NodeMapper mapper = new NodeMapper(
                new NodeMapper.LocalProperties(
                        node.identity.map(NodeIdentity::id),
                        () -> ClusterMembership.roleNames(cluster.roles()),
                        node.settings.node().labels(),
                        () -> ClusterMembership.startableApps(node.apps.nodeCatalog())),
                node.extensions.find(ActiveRevisions.class).orElse(ActiveRevisions.NONE));
        NodeTimeline timeline = node.closer.add(new NodeTimeline(views, mapper, node.time));
        web.addRoutes(new AuditResources(new AuditTrail(views, nodes), ZoneId.systemDefault()).routes());
        web.addRoutes(new EventResources(
                        cluster.sessions, views, web.sessionMapper, documents, mapper, web.banners, web.eventStreams)
                .routes());
        web.addRoutes(
                new ServiceResources(node.closer.add(placements.launches()), views, catalog, audit, web.eventStreams)
                        .routes());
        web.addRoutes(new NodeResources(views, mapper, timeline, nodes, members, cluster.revocations(), audit, alerts())
                .routes());
        web.addRoutes(new RevokedNodeResources(cluster.revocations(), audit).routes());
        web.addRoutes(new MachineAccountResources(views, nodes).routes());
        web.addRoutes(new MetadataResources(views, nodes, audit).routes());
        web.addRoutes(new NodeCheckResources(new NodeChecker(node.apps)::check).routes());
        web.addRoutes(new JoinTokenResources(cluster::invite, audit).routes());
    }

    private AlertSource alerts() {
        FailedStartAlerts failedStarts = new FailedStartAlerts(node.time);
        OverloadedNodes overloaded = new OverloadedNodes(node.time);
        node.closer.add(ViewFollower.atMostEverySecond("cluster-problems", cluster.views.follow(), view -> {
            failedStarts.recordFailures(view.sessions().values());
            overloaded.update(view);
        }));
        List<AlertSource> sources = new ArrayList<>(List.of(node.store, node.apps.sources, sessions.agent.alerts()));
        sources.addAll(node.extensions.all(AlertSource.class));
        sources.addAll(List.of(
                new AbsentNodeAlerts(cluster.views),
                failedStarts,
                overloaded,
                new ClockSkewAlerts(cluster.views, cluster.nodes, cluster.localNode::clock)));
        sources.add(() -> {
            View view = cluster.views.current();
            int nodes = 1 + view.others().size() + view.absent().size();
            return SizeWarning.ofCluster("nodes", nodes, View.MAX_NODES);
        });
        NodeAlerts alerts = new NodeAlerts(node.apps.configured, node.users.file, sources);
        node.extensions.provide(NodeAlerts.class, alerts);
        return alerts;
    }
}
