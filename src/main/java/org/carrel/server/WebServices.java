package org.carrel.server;

import java.net.URI;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.carrel.auth.Auth;
import org.carrel.base.AlertSource;
import org.carrel.base.ProgramVersion;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Handler;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.cluster.AuditTrail;
import org.carrel.cluster.History;
import org.carrel.cluster.Members;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.ViewFollower;
import org.carrel.cluster.view.Views;
import org.carrel.config.Settings;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.quota.Prices;
import org.carrel.feature.notices.Notices;
import org.carrel.feature.pools.service.ClusterPools;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.users.UserAdministration;
import org.carrel.server.health.AbsentNodeAlerts;
import org.carrel.server.health.ClockSkewAlerts;
import org.carrel.server.health.FailedStartAlerts;
import org.carrel.server.health.NodeAlerts;
import org.carrel.server.health.OverloadedNodes;
import org.carrel.server.metrics.CountingStarts;
import org.carrel.server.metrics.OpsHandler;
import org.carrel.session.Starts;
import org.carrel.session.access.Machines;
import org.carrel.session.placement.AccountStarts;
import org.carrel.session.placement.Placements;
import org.carrel.web.page.AuthRestAdapters;
import org.carrel.web.page.PortalPages;
import org.carrel.web.page.PortalSettings;
import org.carrel.web.page.SessionFailoverRule;
import org.carrel.web.rest.AppResources;
import org.carrel.web.rest.AuditResources;
import org.carrel.web.rest.ChoiceMapper;
import org.carrel.web.rest.ConfirmationService;
import org.carrel.web.rest.CsrfCheck;
import org.carrel.web.rest.EndedSessionLogs;
import org.carrel.web.rest.EventResources;
import org.carrel.web.rest.EventStreams;
import org.carrel.web.rest.HistoryResources;
import org.carrel.web.rest.JoinTokenResources;
import org.carrel.web.rest.MachineAccountResources;
import org.carrel.web.rest.MetadataResources;
import org.carrel.web.rest.NodeMapper;
import org.carrel.web.rest.NodeResources;
import org.carrel.web.rest.NodeTimeline;
import org.carrel.web.rest.OwnAccountResources;
import org.carrel.web.rest.PortalAddress;
import org.carrel.web.rest.QuotaResources;
import org.carrel.web.rest.Reauthenticator;
import org.carrel.web.rest.RestApi;
import org.carrel.web.rest.RevokedNodeResources;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.ServiceResources;
import org.carrel.web.rest.SessionMapper;
import org.carrel.web.rest.SessionResources;
import org.carrel.web.rest.SharingResources;
import org.carrel.web.rest.SharingService;
import org.carrel.web.rest.TicketResources;
import org.carrel.web.rest.TokenResources;
import org.carrel.web.rest.WrittenFileResources;

/// Collects the routes of the core and of the features, and builds the REST API and the portal from them.
public final class WebServices {
    public final PortalAddress portalAddress;
    public final SessionMapper sessionMapper;
    public final EventStreams eventStreams;
    public final History history;
    private final NodeContext node;
    private final SessionServices sessions;
    private final ClusterServices cluster;
    private final List<Route> routes = new ArrayList<>();
    private final List<Function<RestApi, PortalPages.CompatRoute>> compatibilityApis = new ArrayList<>();

    WebServices(NodeContext node, SessionServices sessions, ClusterServices cluster) {
        this.node = node;
        this.sessions = sessions;
        this.cluster = cluster;
        URI portal = node.settings.portal();
        portalAddress = new PortalAddress(portal.getScheme(), portal.getAuthority());
        sessionMapper = new SessionMapper(
                node.apps::addresses,
                node.apps.kinds::rules,
                portalAddress,
                node.apps.catalog(),
                node.users.registry,
                sessions.pageErrors);
        eventStreams = new EventStreams(node.users.auth.identities());
        history = new History(cluster.views, cluster.nodes);
    }

    public void addRoutes(List<Route> added) {
        routes.addAll(added);
    }

    /// Serves another system's API on the portal's host.
    /// @param handler creates the handler, which may forward requests to Carrel's own REST API
    public void addCompatibilityApi(Predicate<String> ownsPath, Function<RestApi, Handler> handler) {
        compatibilityApis.add(api -> new PortalPages.CompatRoute(ownsPath, handler.apply(api)));
    }

    /// Call this after all features have started.
    PortalPages build(Placements placements, Members members) {
        Starts starts = new CountingStarts(
                new AccountStarts(
                        placements,
                        cluster.sessions,
                        cluster.views,
                        node.users.statuses,
                        AccountStarts.DEFAULT_TIMEOUT),
                sessions.metrics);
        Auth auth = node.users.auth;
        CsrfCheck csrf = AuthRestAdapters.csrf(auth);
        ConfirmationService confirmations = AuthRestAdapters.confirmations(auth, node.apps::addresses);
        Reauthenticator reauthentication = new Reauthenticator(AuthRestAdapters.passwords(auth), confirmations, csrf);
        addSessionRoutes(starts);
        addClusterRoutes(placements, members);
        addRoutes(new TokenResources(
                        AuthRestAdapters.tokens(auth, node.extensions.require(Publishing.class)), csrf, node.audit)
                .routes());
        addRoutes(new OwnAccountResources(
                        node.extensions.require(UserAdministration.class), reauthentication, confirmations, node.audit)
                .routes());
        return pages(
                starts,
                new RestApi(
                        routes,
                        csrf,
                        node.users.statuses,
                        reauthentication,
                        ProgramVersion.current().number()));
    }

    private void addSessionRoutes(Starts starts) {
        AppCatalog catalog = node.apps.catalog();
        Views views = cluster.views;
        Audit audit = node.audit;
        addRoutes(new AppResources(
                        catalog,
                        cluster.sessions,
                        starts,
                        new ChoiceMapper(node.extensions.find(Prices.class).orElse(new Prices(0, 0))))
                .routes());
        addRoutes(new SessionResources(
                        starts,
                        cluster.sessions,
                        new EndedSessionLogs(history, cluster.nodes),
                        views,
                        catalog,
                        sessionMapper,
                        audit)
                .routes());
        addRoutes(new WrittenFileResources(catalog, views, cluster.nodes, audit).routes());
        addRoutes(new HistoryResources(history, views, catalog, sessionMapper, ZoneId.systemDefault()).routes());
        addRoutes(new SharingResources(new SharingService(cluster.sessions, audit), views, sessionMapper).routes());
        addRoutes(new TicketResources(starts, catalog, audit, eventStreams).routes());
        addRoutes(new QuotaResources(
                        catalog,
                        views,
                        node.extensions.require(UsageReports.class),
                        sessions.grants,
                        node.users::canSignIn,
                        audit)
                .routes());
    }

    private void addClusterRoutes(Placements placements, Members members) {
        AppCatalog catalog = node.apps.catalog();
        Views views = cluster.views;
        Nodes nodes = cluster.nodes;
        Audit audit = node.audit;
        NodeMapper mapper = new NodeMapper(new NodeMapper.LocalProperties(
                () -> ClusterMembership.roleNames(cluster.roles()),
                node.settings.node().labels(),
                () -> ClusterMembership.startableApps(catalog)));
        NodeTimeline timeline = node.closer.add(new NodeTimeline(views, mapper, node.time));
        addRoutes(new AuditResources(new AuditTrail(views, nodes), ZoneId.systemDefault()).routes());
        addRoutes(new EventResources(
                        cluster.sessions,
                        views,
                        sessionMapper,
                        mapper,
                        node.extensions.require(Notices.class),
                        eventStreams)
                .routes());
        addRoutes(new ServiceResources(node.closer.add(placements.launches()), views, catalog, audit, eventStreams)
                .routes());
        addRoutes(new NodeResources(views, mapper, timeline, nodes, members, cluster.revocations(), audit, alerts())
                .routes());
        addRoutes(new RevokedNodeResources(cluster.revocations(), audit).routes());
        addRoutes(new MachineAccountResources(views, nodes).routes());
        addRoutes(new MetadataResources(views, nodes, audit).routes());
        addRoutes(new JoinTokenResources(cluster::invite, audit).routes());
    }

    private AlertSource alerts() {
        FailedStartAlerts failedStarts = new FailedStartAlerts(node.time);
        OverloadedNodes overloaded = new OverloadedNodes(node.time);
        node.closer.add(ViewFollower.atMostEverySecond("cluster-problems", cluster.views, view -> {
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
        return new NodeAlerts(node.apps.configured, node.users.file, sources);
    }

    private PortalPages pages(Starts starts, RestApi api) {
        Settings settings = node.settings;
        SettingsMapping settingsMapping = new SettingsMapping(settings);
        sessions.metrics.gauge(
                "carrel_settings_faults",
                "1 if the settings file or an app directory has an error, otherwise 0",
                Map.of(),
                () -> node.apps.configured.lastProblem().isPresent() ? 1 : 0);
        OpsHandler ops = new OpsHandler(
                sessions.metrics,
                List.of(
                        new OpsHandler.Check("disk", settingsMapping::diskWarning, true),
                        new OpsHandler.Check(
                                "settings",
                                () -> node.apps.configured.lastProblem().map(SettingsReport::pretty),
                                false)));
        return new PortalPages(new PortalPages.Parts(
                starts,
                cluster.sessions,
                cluster.views,
                history,
                node.apps.catalog(),
                node.extensions.require(Publishing.class),
                node.users.auth,
                node.extensions.require(UserAdministration.class),
                node.users.statuses,
                node.users.providers,
                cluster.codes,
                node.extensions.find(Machines.class).orElse(Machines.NONE),
                new ClusterPools(cluster.views, cluster.nodes),
                cluster.admission,
                node.audit,
                node.apps::addresses,
                node.apps.kinds::rules,
                api,
                ops,
                compatibilityApis.stream().map(it -> it.apply(api)).toList(),
                new PortalSettings(
                        node.apps.configured,
                        node.extensions.require(Notices.class),
                        settingsMapping.portalHost(),
                        settings.limits().visitors(),
                        PortalCompatibility.of(node).defaultUrl(),
                        PortalCompatibility.of(node).shinyProxy(),
                        new SessionFailoverRule(settings.cluster().failoverDelay(), node.apps.kinds::keepsFiles))));
    }
}
