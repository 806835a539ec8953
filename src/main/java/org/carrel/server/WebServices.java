package org.carrel.server;

import java.net.URI;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.carrel.auth.Auth;
import org.carrel.base.ProgramVersion;
import org.carrel.base.Troubles;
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
import org.carrel.feature.pools.service.PoolsOfAll;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.users.Users;
import org.carrel.server.health.AbsentNodeTroubles;
import org.carrel.server.health.ClockTroubles;
import org.carrel.server.health.FailedStarts;
import org.carrel.server.health.NodeTroubles;
import org.carrel.server.health.OverloadedNodes;
import org.carrel.server.metrics.CountingStarts;
import org.carrel.server.metrics.OpsHandler;
import org.carrel.session.Starts;
import org.carrel.session.access.Machines;
import org.carrel.session.placement.AccountStarts;
import org.carrel.session.placement.Placements;
import org.carrel.web.page.AuthFaces;
import org.carrel.web.page.ElsewhereRule;
import org.carrel.web.page.PortalPages;
import org.carrel.web.page.PortalSettings;
import org.carrel.web.rest.Api;
import org.carrel.web.rest.AppResources;
import org.carrel.web.rest.AuditResources;
import org.carrel.web.rest.ChoiceMapper;
import org.carrel.web.rest.ConfirmationDesk;
import org.carrel.web.rest.CsrfCheck;
import org.carrel.web.rest.EventResources;
import org.carrel.web.rest.EventStreams;
import org.carrel.web.rest.FreshProof;
import org.carrel.web.rest.HistoryResources;
import org.carrel.web.rest.InvitationResources;
import org.carrel.web.rest.MachineAccountResources;
import org.carrel.web.rest.MetadataResources;
import org.carrel.web.rest.NodeMapper;
import org.carrel.web.rest.NodeResources;
import org.carrel.web.rest.NodeTimeline;
import org.carrel.web.rest.OwnAccountResources;
import org.carrel.web.rest.PastLogs;
import org.carrel.web.rest.PortalAddress;
import org.carrel.web.rest.QuotaResources;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.ServiceResources;
import org.carrel.web.rest.SessionMapper;
import org.carrel.web.rest.SessionResources;
import org.carrel.web.rest.SharingDesk;
import org.carrel.web.rest.SharingResources;
import org.carrel.web.rest.ShutOutResources;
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
private final List<Function<Api, PortalPages.Face>> compatibilityApis = new ArrayList<>();

WebServices(NodeContext node, SessionServices sessions, ClusterServices cluster) {
this.node = node; this.sessions = sessions; this.cluster = cluster;
URI portal = node.settings.portal();
portalAddress = new PortalAddress(portal.getScheme(), portal.getAuthority());
sessionMapper = new SessionMapper(node.apps::addresses, node.apps.kinds::rules, portalAddress, node.apps.catalog(), node.users.registry, sessions.pageErrors);
eventStreams = new EventStreams(node.users.auth.identities());
history = new History(cluster.views, cluster.nodes);
}

public void addRoutes(List<Route> added) { routes.addAll(added); }

/// Serves another system's API on the portal's host.
/// @param handler creates the handler, which may forward requests to Carrel's own REST API
public void addCompatibilityApi(Predicate<String> ownsPath, Function<Api, Handler> handler) { compatibilityApis.add(api -> new PortalPages.Face(ownsPath, handler.apply(api))); }

/// Call this after all features have started.
PortalPages build(Placements placements, Members members) {
Starts starts = new CountingStarts(new AccountStarts(placements, cluster.sessions, cluster.views, node.users.statuses, AccountStarts.DEFAULT_TIMEOUT), sessions.metrics);
Auth auth = node.users.auth;
CsrfCheck csrf = AuthFaces.csrf(auth);
ConfirmationDesk confirmations = AuthFaces.confirmations(auth, node.apps::addresses);
FreshProof reauthentication = new FreshProof(AuthFaces.passwords(auth), confirmations, csrf);
addSessionRoutes(starts);
addClusterRoutes(placements, members);
addRoutes(new TokenResources(AuthFaces.tokens(auth, node.extensions.require(Publishing.class)), csrf, node.audit).routes());
addRoutes(new OwnAccountResources(node.extensions.require(Users.class), reauthentication, confirmations, node.audit).routes());
return pages(starts, new Api(routes, csrf, node.users.statuses, reauthentication, ProgramVersion.current().number()));
}

private void addSessionRoutes(Starts starts) {
AppCatalog catalog = node.apps.catalog();
Views views = cluster.views;
Audit audit = node.audit;
addRoutes(new AppResources(catalog, cluster.sessions, starts, new ChoiceMapper(node.extensions.find(Prices.class).orElse(new Prices(0, 0)))).routes());
addRoutes(new SessionResources(starts, cluster.sessions, new PastLogs(history, cluster.nodes), views, catalog, sessionMapper, audit).routes());
addRoutes(new WrittenFileResources(catalog, views, cluster.nodes, audit).routes());
addRoutes(new HistoryResources(history, views, catalog, sessionMapper, ZoneId.systemDefault()).routes());
addRoutes(new SharingResources(new SharingDesk(cluster.sessions, audit), views, sessionMapper).routes());
addRoutes(new TicketResources(starts, catalog, audit, eventStreams).routes());
addRoutes(new QuotaResources(catalog, views, node.extensions.require(UsageReports.class), sessions.grants, node.users::canSignIn, audit).routes());
}

private void addClusterRoutes(Placements placements, Members members) {
AppCatalog catalog = node.apps.catalog();
Views views = cluster.views;
Nodes nodes = cluster.nodes;
Audit audit = node.audit;
NodeMapper mapper = new NodeMapper(new NodeMapper.Own(() -> ClusterMembership.words(cluster.roles()), node.settings.node().labels(), () -> ClusterMembership.startable(catalog)));
NodeTimeline timeline = node.closer.add(new NodeTimeline(views, mapper, node.time));
addRoutes(new AuditResources(new AuditTrail(views, nodes), ZoneId.systemDefault()).routes());
addRoutes(new EventResources(cluster.sessions, views, sessionMapper, mapper, node.extensions.require(Notices.class), eventStreams).routes());
addRoutes(new ServiceResources(node.closer.add(placements.launches()), views, catalog, audit, eventStreams).routes());
addRoutes(new NodeResources(views, mapper, timeline, nodes, members, cluster.shutOuts(), audit, alerts()).routes());
addRoutes(new ShutOutResources(cluster.shutOuts(), audit).routes());
addRoutes(new MachineAccountResources(views, nodes).routes());
addRoutes(new MetadataResources(views, nodes, audit).routes());
addRoutes(new InvitationResources(cluster::invite, audit).routes());
}

private Troubles alerts() {
FailedStarts failedStarts = new FailedStarts(node.time);
        OverloadedNodes overloaded = new OverloadedNodes(node.time);
        node.closer.add(ViewFollower.atMostEverySecond("cluster-problems", cluster.views, view -> {
            failedStarts.note(view.sessions().values());
            overloaded.note(view);
        }));
        List<Troubles> sources = new ArrayList<>(List.of(node.store, node.apps.sources, sessions.agent.troubles()));
sources.addAll(node.extensions.all(Troubles.class));
sources.addAll(List.of(new AbsentNodeTroubles(cluster.views), failedStarts, overloaded, new ClockTroubles(cluster.views, cluster.nodes, cluster.localNode::clock)));
return new NodeTroubles(node.apps.configured, node.users.file, sources);
}

private PortalPages pages(Starts starts, Api api) {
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
                                "settings", () -> node.apps.configured.lastProblem().map(SettingsReport::pretty), false)));
        return new PortalPages(new PortalPages.Parts(
                starts,
                cluster.sessions,
                cluster.views,
                history,
                node.apps.catalog(),
                node.extensions.require(Publishing.class),
                node.users.auth,
                node.extensions.require(Users.class),
                node.users.statuses,
                node.users.providers,
                cluster.codes,
                node.extensions.find(Machines.class).orElse(Machines.NONE),
                new PoolsOfAll(cluster.views, cluster.nodes),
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
                        settings.faces().defaultUrl(),
                        settings.faces().shinyProxy(),
                        new ElsewhereRule(settings.cluster().elsewhereAfter(), node.apps.kinds::keepsFiles))));
    }

    }
