package org.carrel.web.page;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.carrel.auth.Account;
import org.carrel.auth.Auth;
import org.carrel.auth.Authenticator;
import org.carrel.auth.Enrolments.Enrolled;
import org.carrel.auth.ProxyClaims;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.auth.registry.CombinedUsers;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.http.Routes;
import org.carrel.cluster.History;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Service;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.portal.Branding;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.route.ServiceAddresses;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.domain.visitor.VisitorLimits;
import org.carrel.feature.courses.teaching.CoursePages;
import org.carrel.feature.courses.teaching.Rosters;
import org.carrel.feature.courses.teaching.TeachingFixture;
import org.carrel.feature.environments.EnvironmentPages;
import org.carrel.feature.files.web.MyFiles;
import org.carrel.feature.jobs.JobsFeature;
import org.carrel.feature.load.LoadFeature;
import org.carrel.feature.pools.PoolsFeature;
import org.carrel.feature.pools.web.MachinePages;
import org.carrel.feature.publishing.outputs.ReportsStartup;
import org.carrel.feature.publishing.web.PublishedPages;
import org.carrel.feature.quotas.QuotasFeature;
import org.carrel.feature.usage.UsageFeature;
import org.carrel.feature.users.InvitationPages;
import org.carrel.feature.users.PeoplePage;
import org.carrel.feature.users.email.PasswordResets;
import org.carrel.feature.users.email.ResetPages;
import org.carrel.feature.users.email.ResetRequests;
import org.carrel.server.metrics.OpsHandler;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Documents;
import org.carrel.session.access.Machines;
import org.carrel.support.CourseFixture;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FakeNotices;
import org.carrel.support.FakePools;
import org.carrel.support.FakePublishing;
import org.carrel.support.RegisteredUsers;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;

/// A complete portal without network sockets, which receives requests in the form that the gateway passes on.
///
/// The users are `ada`, `ben` and `admin`. Each password is the user name followed by `-pw`.
public final class PortalPagesFixture implements AutoCloseable {
    static final String FORWARDED = "carried to the workload";

    /// The header in which an authenticating proxy passes the user name.
    static final String PROXY_USER = "X-Remote-User";

    public final FakeAgent agent = FakeAgent.withApps();
    public final TestClock clock = new TestClock();
    final Map<UserId, Account> accounts = new HashMap<>();
    public final RegisteredUsers registered = new RegisteredUsers(accounts::values, clock);
    public final Auth auth;
    final PortalPages pages;
    final Tabs tabs = new Tabs();
    final FakeRedirectProvider provider = new FakeRedirectProvider();
    Set<String> proxyGroups = Set.of();
    Optional<URI> proxySignOut = Optional.empty();
    public final List<Audit.Entry> audited = new CopyOnWriteArrayList<>();
    volatile Machines machines = Machines.NONE;
    volatile Admission admission = _ -> new Verdict.Absent();
    public final FakePools pools = new FakePools("rstudio", 1, 1, Optional.empty());
    volatile Addresses addresses;
    private static final AppId SITE = new AppId("site");
    final FakeNotices notices = new FakeNotices();
    /// The currently configured branding.
    volatile Branding branding = new Branding("Lab", Optional.empty(), Optional.empty(), List.of(), "help@lab.example");

    private final App site = FakeAgent.app(SITE.value(), "Site", Audience.EVERYBODY)
            .asService(new Service(List.of(), false, List.of("www.example.org", "example.org"), false));

    /// Allows a session to start on another node after 2 minutes, except for apps that keep files, as `editor` does.
    private final SessionFailoverRule elsewhere = new SessionFailoverRule(
            Optional.of(Duration.ofMinutes(2)),
            app -> app.where().files().orElse(app.id().value().equals("editor")));

    /// The sessions that exist only in the history.
    final List<Session> pastSessions = new CopyOnWriteArrayList<>();
    /// The headers of the authenticating proxy, or an empty set if no proxy is configured.
    Set<String> proxyHeaders = Set.of(PROXY_USER);

    private final FakeNode historyNode = new FakeNode() {
        @Override
        public List<Session> history(HistoryQuery query) {
            return pastSessions;
        }
    };

    public PortalPagesFixture(Path directory) throws IOException {
        this(directory, Optional.of("localhost"));
    }

    public PortalPagesFixture(Path directory, Optional<String> contentDomain) throws IOException {
        this(directory, contentDomain, Optional.empty());
    }

    public PortalPagesFixture(Path directory, Optional<String> contentDomain, Optional<String> defaultUrl)
            throws IOException {
        this(directory, contentDomain, defaultUrl, false);
    }

    public PortalPagesFixture(
            Path directory, Optional<String> contentDomain, Optional<String> defaultUrl, boolean wholeLinks)
            throws IOException {
        addresses = new Addresses(Set.of("localhost", "127.0.0.1", "lab.example"), contentDomain)
                .with(ServiceAddresses.of(List.of(site)));
        put("ada", Set.of(), "1");
        put("ben", Set.of(), "1");
        put("admin", Set.of("admin"), "1");
        auth = new Auth(
                directory,
                ReplicatedStore.open(directory.resolve("store"), clock),
                Accounts.BY_NAME,
                Optional.empty(),
                new CombinedUsers(user -> Optional.ofNullable(accounts.get(user)), registered.registry),
                new Auth.SignInMethods(List.of(new PlainPasswords()), this::enrol, new FakeProxy()),
                clock,
                audited::add);
        pages = createPages(new LinkCompatibility(defaultUrl, wholeLinks));
    }

    private PortalPages createPages(LinkCompatibility compatibility) {
        PageResponses responses = new PageResponses(
                new PageWriter(() -> addresses, () -> branding, notices, agent::hasEngineApps, () -> false, tabs),
                auth.csrf(),
                agent.users.statuses);
        PortalLinks links = new PortalLinks(
                () -> addresses, _ -> ProxyRules.PLAIN, agent, auth.signer(), "localhost", compatibility);
        SessionLookup lookup = new SessionLookup(
                agent,
                new History(agent, _ -> historyNode),
                agent,
                agent.users.statuses,
                CourseAccess.NONE,
                Documents.NONE);
        SessionActions actions = new SessionActions(agent, agent, agent, it -> admission.admit(it), audited::add);
        return new PortalPages(
                responses,
                links,
                lookup,
                auth,
                new SignInPages(responses, actions, auth, auth.providerSignIn(List.of(provider), clock)),
                new SessionPages(
                        responses,
                        links,
                        lookup,
                        actions,
                        auth,
                        auth.codes(),
                        (machine, user) -> machines.isAssignedTo(machine, user),
                        new MachinePages(responses, links, pools, audited::add),
                        new PortalSettings(new VisitorLimits(5, 3), elsewhere)),
                otherPages(responses, links),
                List.of(new PortalPages.Mount(OpsHandler::handles, _ -> Answer.text(200, "ops"))),
                _ -> Answer.text(200, "api"));
    }

    /// Uses each feature's own list of pages, so that the access tests check the rules that a real server applies.
    private List<Routes.Row> otherPages(PageResponses responses, PortalLinks links) {
        PasswordLocations passwords = new PasswordLocations(registered.users.service(), registered.users.file());
        PublishedPages published = new PublishedPages(responses, links, passwords, new FakePublishing());
        List<Routes.Row> rows =
                new ArrayList<>(new UserPages(responses, links, agent, passwords, published, () -> {}).routes());
        rows.addAll(MyFiles.pages(responses));
        rows.addAll(JobsFeature.pages(responses));
        rows.addAll(published.routes());
        rows.addAll(ReportsStartup.pages(responses));
        rows.addAll(new EnvironmentPages(responses, links, passwords, agent, () -> Audience.only(Set.of(), Set.of()))
                .routes());
        rows.addAll(new PeoplePage(responses, links, passwords, registered.users).routes());
        rows.addAll(new InvitationPages(responses, auth, audited::add, registered.users.invitations()).routes());
        PasswordResets resets = registered.email.resets;
        rows.addAll(
                new ResetPages(responses, auth, audited::add, resets, new ResetRequests(resets, audited::add, clock))
                        .routes());
        Rosters rosters =
                new TeachingFixture(new CourseFixture(agent).courses.store(), registered, agent, audited::add).rosters;
        rows.addAll(new CoursePages(responses, links, passwords, rosters, false).routes(clock));
        rows.addAll(QuotasFeature.pages(responses));
        rows.addAll(UsageFeature.pages(responses));
        rows.addAll(LoadFeature.pages(responses));
        rows.addAll(PoolsFeature.pages(responses));
        return rows;
    }

    /// Trusts the `PROXY_USER` header from any client.
    private final class FakeProxy implements ProxyClaims {
        @Override
        public Optional<AssertedIdentity> of(RequestHead head) {
            return head.header(PROXY_USER)
                    .map(name -> new Claims(new Subject(new ProviderId("proxy"), name), name, Optional.of(proxyGroups)))
                    .map(claims -> new AssertedIdentity(claims, "Lab account", proxySignOut, PROXY_USER));
        }

        @Override
        public Set<String> headers() {
            return proxyHeaders;
        }
    }

    private Enrolled enrol(Claims claims, Optional<String> refreshToken) {
        Account account = accounts.get(new UserId(claims.username()));
        return account == null ? new Enrolled.Refused("Ask for an account.") : new Enrolled.Accepted(account);
    }

    void put(String user, Set<String> groups, String stamp) {
        accounts.put(new UserId(user), new Account(new UserId(user), groups, stamp));
    }

    private final class PlainPasswords implements Authenticator {
        @Override
        public String name() {
            return "plain";
        }

        @Override
        public Verdict authenticate(Credentials credentials) {
            Account account = credentials.user().map(accounts::get).orElse(null);
            if (account == null) return new Verdict.UnknownUser();
            return credentials.password().equals(account.user() + "-pw")
                    ? new Verdict.Authenticated(account)
                    : new Verdict.Rejected("wrong password");
        }
    }

    /// Starts a session for the user and marks it as ready.
    Session readySession(String user) {
        SessionKey key = new SessionKey(
                new UserId(user), agent.entries().getFirst().app().id(), "default");
        agent.startSession(key, TestRequest.get("/").id());
        Session session = agent.current().sessions().values().stream()
                .filter(it -> it.key().equals(key))
                .findFirst()
                .orElseThrow();
        agent.ready(session.id());
        return agent.current().session(session.id()).orElseThrow();
    }

    public Routes pageRoutes() {
        return pages.routes();
    }

    public Routes toolbarRoutes() {
        return pages.routes(new Destination.SessionResource(readySession("ada").id(), "", true, "/"));
    }

    /// Starts a replica of the service and marks it as ready.
    Session readyReplica() {
        SessionKey key = ServiceKeys.of(SITE, new NodeName("n1"));
        if (agent.find(SITE).isEmpty()) agent.offer(site, Optional.empty());
        agent.startSession(key, TestRequest.get("/").id());
        Session session = agent.current().sessions().values().stream()
                .filter(it -> it.key().equals(key))
                .findFirst()
                .orElseThrow();
        agent.ready(session.id());
        return session;
    }

    /// Routes the request as the gateway does, and returns the response.
    Answer handle(TestRequest request) {
        try {
            Destination destination =
                    addresses.locate(request.host(), request.authority(), request.path(), request.query());
            return switch (destination) {
                case Destination.Portal portal -> pages.portal(authenticated(request, Origin.PORTAL));
                case Destination.SessionResource beside ->
                    pages.sessionResource(authenticated(request, beside.origin()), beside);
                case Destination.InSession session -> inSession(request, session);
                case Destination.ServiceResource beside ->
                    pages.serviceResource(authenticated(request, new Origin.OfService(beside.app())), beside);
                case Destination.OfService service -> ofService(request, service);
                case Destination.AtFront _, Destination.SharedScript _ -> Answer.text(426, "no page");
                case Destination.Redirect elsewhere -> Answer.redirect(elsewhere.status(), elsewhere.location());
                case Destination.Unroutable nowhere -> Answer.text(nowhere.status(), nowhere.reason());
            };
        } catch (IOException | InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    Answer.Whole send(TestRequest request) {
        return (Answer.Whole) handle(request);
    }

    public PortalTestBrowser newBrowser() {
        return new PortalTestBrowser(this);
    }

    private Answer ofService(TestRequest request, Destination.OfService destination) throws InterruptedException {
        Identity identity = auth.identities().identify(request, destination.origin());
        if (identity instanceof Identity.Known known)
            return Answer.text(200, FORWARDED + " for " + known.principal().user());
        Session copy = agent.current().sessions().values().stream()
                .filter(it -> it.app().equals(destination.app()))
                .findFirst()
                .orElseThrow();
        Destination.InSession at = new Destination.InSession(copy.id(), destination.prefix(), destination.ownOrigin());
        return pages.proxyError(request, at, new ProxyFailure.Unauthenticated(identity));
    }

    private Answer inSession(TestRequest request, Destination.InSession destination) throws InterruptedException {
        Identity identity = auth.identities().identify(request, destination.origin());
        if (!(identity instanceof Identity.Known known))
            return pages.proxyError(request, destination, new ProxyFailure.Unauthenticated(identity));
        TestRequest proved = request.by(known.principal(), known.authMethod());
        Optional<Session> session = agent.current()
                .session(destination.id())
                .filter(it -> it.owner().equals(known.principal().user()));
        if (machines.isAssignedTo(destination.id(), known.principal().user())) return Answer.text(200, FORWARDED);
        if (session.isEmpty()) return pages.proxyError(proved, destination, new Verdict.Absent());
        return switch (session.get().state()) {
            case SessionState.Ready ready -> Answer.text(200, FORWARDED);
            case SessionState.Ended ended -> pages.proxyError(proved, destination, new Verdict.Gone(ended.end()));
            case SessionState.Reserved reserved ->
                pages.proxyError(proved, destination, new Verdict.NotYet(session.get()));
            case SessionState.Starting starting ->
                pages.proxyError(proved, destination, new Verdict.NotYet(session.get()));
            case SessionState.Draining draining ->
                pages.proxyError(proved, destination, new Verdict.Gone(draining.because()));
        };
    }

    private Request authenticated(TestRequest request, Origin origin) {
        return auth.identities().identify(request, origin) instanceof Identity.Known known
                ? request.by(known.principal(), known.authMethod())
                : request;
    }

    static List<String> headerValues(Answer.Whole answer, String name) {
        List<String> values = new ArrayList<>();
        answer.headers().forEach(header -> {
            if (header.name().equalsIgnoreCase(name)) values.add(header.value());
        });
        return values;
    }

    public static String header(Answer.Whole answer, String name) {
        return String.join(" | ", headerValues(answer, name));
    }

    public static String text(Answer.Whole answer) {
        return new String(answer.body(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {}
}
