package org.carrel.server;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Routes;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.cluster.History;
import org.carrel.cluster.Members;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.server.metrics.CountingStarts;
import org.carrel.server.metrics.OpsHandler;
import org.carrel.session.Starts;
import org.carrel.session.access.Documents;
import org.carrel.session.access.Machines;
import org.carrel.session.placement.AccountStarts;
import org.carrel.session.placement.Placements;
import org.carrel.web.page.CourseAccess;
import org.carrel.web.page.LinkCompatibility;
import org.carrel.web.page.MachineAppStarter;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageWriter;
import org.carrel.web.page.PasswordLocations;
import org.carrel.web.page.PortalLinks;
import org.carrel.web.page.PortalPages;
import org.carrel.web.page.PortalSettings;
import org.carrel.web.page.SessionActions;
import org.carrel.web.page.SessionFailoverRule;
import org.carrel.web.page.SessionLookup;
import org.carrel.web.page.SessionPages;
import org.carrel.web.page.SignInPages;
import org.carrel.web.page.Tab;
import org.carrel.web.page.Tabs;
import org.carrel.web.page.UserPages;
import org.carrel.web.rest.Banners;
import org.carrel.web.rest.EventStreams;
import org.carrel.web.rest.PortalAddress;
import org.carrel.web.rest.Publishers;
import org.carrel.web.rest.RestApi;
import org.carrel.web.rest.Route;
import org.carrel.web.rest.SessionMapper;

/// Collects the REST routes and pages of the features, and builds the portal that serves them.
public final class WebServices {
    public final PortalAddress portalAddress;
    public final SessionMapper sessionMapper;
    public final EventStreams eventStreams;
    public final History history;
    public final PageResponses responses;
    public final PortalLinks links;
    public final PasswordLocations passwords;
    final Banners banners;
    final List<Route> routes = new ArrayList<>();
    private final NodeContext node;
    private final SessionServices sessions;
    private final ClusterServices cluster;
    private final List<Routes.Row> pages = new ArrayList<>();
    private final Tabs tabs = new Tabs();
    private final List<Function<RestApi, PortalPages.Mount>> compatibilityApis = new ArrayList<>();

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
        banners = Banners.combine(
                node.extensions.find(Banners.class).orElse(Banners.NONE), node.extensions.all(Banners.Personal.class));
        PageWriter writer = new PageWriter(
                node.apps::addresses,
                node.apps.configured,
                banners,
                node.apps::hasEngines,
                // COMPAT(0.17.0): An older gateway does not serve web files at versioned paths.
                () -> MinimumVersion.V0_18.mayBeMissedByAGateway(cluster.views.current()),
                tabs);
        responses = new PageResponses(writer, node.users.auth.csrf(), node.users.statuses);
        links = new PortalLinks(
                node.apps::addresses,
                node.apps.kinds::rules,
                node.apps.catalog(),
                node.users.auth.signer(),
                new SettingsMapping(node.settings).portalHost(),
                node.extensions.find(LinkCompatibility.class).orElse(LinkCompatibility.NONE));
        passwords = new PasswordLocations(node.users.administration, node.users.file);
    }

    public void addRoutes(List<Route> added) {
        routes.addAll(added);
    }

    /// Adds pages to the portal. Create the routes with `PageRoutes`.
    public void addPages(List<Routes.Row> added) {
        pages.addAll(added);
    }

    /// Adds a page to the portal's navigation.
    public void addTab(Tab tab) {
        tabs.add(tab);
    }

    /// Serves another system's API on the portal's host.
    /// @param handler creates the handler, which may forward requests to Carrel's own REST API
    public void addCompatibilityApi(Predicate<String> ownsPath, Function<RestApi, Handler> handler) {
        compatibilityApis.add(api -> new PortalPages.Mount(ownsPath, handler.apply(api)));
    }

    Documents documents() {
        return node.extensions.find(Documents.class).orElse(Documents.NONE);
    }

    Publishers publishers() {
        return node.extensions.find(Publishers.class).orElse(Publishers.NONE);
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
        RestApi api = new RestApiBuilder(node, sessions, cluster, this).build(starts, placements, members);
        List<PortalPages.Mount> mounts = new ArrayList<>();
        compatibilityApis.forEach(it -> mounts.add(it.apply(api)));
        mounts.add(new PortalPages.Mount(OpsHandler::handles, opsHandler()));
        CourseAccess courses = node.extensions.find(CourseAccess.class).orElse(CourseAccess.NONE);
        Runnable expectStart = node.apps.processLauncher::expectStart;
        addPages(new UserPages(responses, links, node.apps.catalog(), passwords, publishers(), expectStart).routes());
        SessionLookup lookup = new SessionLookup(
                cluster.views, history, node.apps.catalog(), node.users.statuses, courses, documents());
        SessionActions actions =
                new SessionActions(starts, cluster.sessions, cluster.views, cluster.admission, node.audit);
        SignInPages signIn = new SignInPages(responses, actions, node.users.auth, node.users.providers);
        return new PortalPages(
                responses, links, lookup, node.users.auth, signIn, sessionPages(lookup, actions), pages, mounts, api);
    }

    private SessionPages sessionPages(SessionLookup lookup, SessionActions actions) {
        Machines machines = node.extensions.find(Machines.class).orElse(Machines.NONE);
        MachineAppStarter machineApps =
                node.extensions.find(MachineAppStarter.class).orElse(MachineAppStarter.NONE);
        PortalSettings settings = new PortalSettings(
                node.settings.http().limits().visitors(),
                new SessionFailoverRule(node.settings.cluster().failoverDelay(), node.apps.kinds::keepsFiles));
        return new SessionPages(
                responses, links, lookup, actions, node.users.auth, cluster.codes, machines, machineApps, settings);
    }

    private OpsHandler opsHandler() {
        sessions.metrics.gauge(
                "carrel_settings_faults",
                "1 if the settings file or an app directory has an error, otherwise 0",
                Map.of(),
                () -> node.apps.configured.lastProblem().isPresent() ? 1 : 0);
        return new OpsHandler(
                sessions.metrics,
                List.of(
                        new OpsHandler.Check("disk", new SettingsMapping(node.settings)::diskWarning, true),
                        new OpsHandler.Check(
                                "settings",
                                () -> node.apps.configured.lastProblem().map(SettingsReport::pretty),
                                false)));
    }
}
