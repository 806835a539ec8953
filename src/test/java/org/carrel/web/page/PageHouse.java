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
import org.carrel.auth.UserDirectory;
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
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.auth.identity.Accounts;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Hindrance;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.History;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.session.access.Machines;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FakeNotices;
import org.carrel.support.FakePools;
import org.carrel.support.FakePublishing;
import org.carrel.support.RegisteredUsers;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;

/// The portal with everything but sockets: requests come in as the gateway would hand them over.
/// Users: `ada`, `ben`, `admin`; each one's password is the name with `-pw` behind it.
public final class PageHouse implements AutoCloseable {
    static final String CARRIED = "carried to the workload";

    /// by which a proxy in front names who signed in there
    static final String PROXY_USER = "X-Remote-User";

    public final FakeAgent agent = FakeAgent.withApps();
    public final TestClock clock = new TestClock();
    final Map<UserId, Account> accounts = new HashMap<>();
    public final RegisteredUsers registered = new RegisteredUsers(accounts::values, clock);
    public final Auth auth;
    final PortalPages pages;
    final ProviderStandIn provider = new ProviderStandIn();
    Set<String> proxyGroups = Set.of();
    Optional<URI> proxySignOut = Optional.empty();
    public final List<Audit.Entry> audited = new CopyOnWriteArrayList<>();
    volatile Machines machines = Machines.NONE;
    public final FakePools pools = new FakePools("rstudio", 1, 1, Optional.empty());
    private final Addresses addresses;
    private static final AppId SITE = new AppId("site");
    /// a service for who is signed in
    final FakeNotices notices = new FakeNotices();
    /// as the settings have it now
    volatile Branding branding = new Branding("Lab", Optional.empty(), Optional.empty(), List.of(), "help@lab.example");

    private final App site = FakeAgent.app(SITE.value(), "Site", Audience.EVERYBODY)
            .as(new Service(List.of(), false, List.of("www.example.org", "example.org"), false));

    /// after 2 minutes, but for apps that keep files
    private final ElsewhereRule elsewhere = new ElsewhereRule(
            Optional.of(Duration.ofMinutes(2)), app -> app.where().files().orElse(false));

    /// sessions that are in no list any more
    final List<Session> past = new CopyOnWriteArrayList<>();
    /// empty: the settings name no proxy
    Set<String> proxyHeaders = Set.of(PROXY_USER);

    private final FakeNode historian = new FakeNode() {
        @Override
        public List<Session> history(HistoryQuery query) {
            return past;
        }
    };

    public PageHouse(Path directory) throws IOException {
        this(directory, Optional.of("localhost"));
    }

    public PageHouse(Path directory, Optional<String> contentDomain) throws IOException {
        this(directory, contentDomain, Optional.empty());
    }

    public PageHouse(Path directory, Optional<String> contentDomain, Optional<String> defaultUrl) throws IOException {
        this(directory, contentDomain, defaultUrl, false);
    }

    public PageHouse(Path directory, Optional<String> contentDomain, Optional<String> defaultUrl, boolean wholeLinks)
            throws IOException {
        addresses = new Addresses(Set.of("localhost", "127.0.0.1", "lab.example"), contentDomain)
                .with(ServiceAddresses.of(List.of(site)));
        put("ada", Set.of(), "1");
        put("ben", Set.of(), "1");
        put("admin", Set.of("admin"), "1");
        auth = Auth.open(
                directory,
                ReplicatedStore.open(directory.resolve("store"), clock),
                Accounts.BY_NAME,
                Optional.empty(),
                ((UserDirectory) user -> Optional.ofNullable(accounts.get(user))).or(registered.register),
                List.of(new PlainPasswords()),
                this::enrol,
                new ProxyStandIn(),
                clock,
                audited::add);
        pages = new PortalPages(new PortalPages.Parts(
                agent,
                agent,
                agent,
                new History(agent, _ -> historian),
                agent,
                new FakePublishing(),
                auth,
                registered.users,
                agent.users.statuses,
                auth.signInAt(List.of(provider), clock),
                auth.codes(),
                (machine, user) -> machines.isOf(machine, user),
                pools,
                request -> new Admission.Verdict.Absent(),
                audited::add,
                () -> addresses,
                kind -> ProxyRules.PLAIN,
                request -> Answer.text(200, "api"),
                request -> Answer.text(200, "ops"),
                List.of(),
                new PortalSettings(
                        () -> branding,
                        notices,
                        "localhost",
                        new VisitorLimits(5, 3),
                        defaultUrl,
                        wholeLinks,
                        elsewhere)));
    }

    /// Believes this header from everybody.
    private final class ProxyStandIn implements ProxyClaims {
        @Override
        public Optional<Named> of(RequestHead head) {
            return head.header(PROXY_USER)
                    .map(name -> new Claims(new Subject(new ProviderId("proxy"), name), name, Optional.of(proxyGroups)))
                    .map(claims -> new Named(claims, "Lab account", proxySignOut, PROXY_USER));
        }

        @Override
        public Set<String> headers() {
            return proxyHeaders;
        }
    }

    private Enrolled enrol(Claims claims, Optional<String> refreshToken) {
        Account account = accounts.get(new UserId(claims.username()));
        return account == null ? new Enrolled.Refused("Ask for an account.") : new Enrolled.As(account);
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
            if (account == null) return new Verdict.NotMine();
            return credentials.password().equals(account.user() + "-pw")
                    ? new Verdict.Known(account)
                    : new Verdict.Challenge("wrong password");
        }
    }

    /// a session of this user, ready
    Session ready(String user) {
        SessionKey key = new SessionKey(
                new UserId(user), agent.entries().getFirst().app().id(), "default");
        agent.begin(key, TestRequest.get("/").id());
        Session session = agent.current().sessions().values().stream()
                .filter(it -> it.key().equals(key))
                .findFirst()
                .orElseThrow();
        agent.ready(session.id());
        return agent.current().session(session.id()).orElseThrow();
    }

    /// a copy of the service, ready
    Session copy() {
        SessionKey key = ServiceKeys.of(SITE, new NodeName("n1"));
        if (agent.find(SITE).isEmpty()) agent.offer(site, Optional.empty());
        agent.begin(key, TestRequest.get("/").id());
        Session session = agent.current().sessions().values().stream()
                .filter(it -> it.key().equals(key))
                .findFirst()
                .orElseThrow();
        agent.ready(session.id());
        return session;
    }

    /// as the gateway does it
    Answer ask(TestRequest request) {
        try {
            Destination destination =
                    addresses.locate(request.host(), request.authority(), request.path(), request.query());
            return switch (destination) {
                case Destination.Portal portal -> pages.portal(proved(request, Origin.PORTAL));
                case Destination.Beside beside -> pages.beside(proved(request, beside.origin()), beside);
                case Destination.InSession session -> inSession(request, session);
                case Destination.BesideService beside ->
                    pages.besideService(proved(request, new Origin.OfService(beside.app())), beside);
                case Destination.OfService service -> ofService(request, service);
                case Destination.AtFront front -> Answer.text(426, "no page");
                case Destination.Elsewhere elsewhere -> Answer.redirect(elsewhere.status(), elsewhere.location());
                case Destination.Nowhere nowhere -> Answer.text(nowhere.status(), nowhere.why());
            };
        } catch (IOException | InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    Answer.Whole whole(TestRequest request) {
        return (Answer.Whole) ask(request);
    }

    public Visitor visitor() {
        return new Visitor(this);
    }

    private Answer ofService(TestRequest request, Destination.OfService destination) throws InterruptedException {
        Identity identity = auth.identities().identify(request, destination.origin());
        if (identity instanceof Identity.Known known)
            return Answer.text(200, CARRIED + " for " + known.principal().user());
        Session copy = agent.current().sessions().values().stream()
                .filter(it -> it.app().equals(destination.app()))
                .findFirst()
                .orElseThrow();
        Destination.InSession at = new Destination.InSession(copy.id(), destination.prefix(), destination.ownOrigin());
        return pages.instead(request, at, new Hindrance.Unproved(identity));
    }

    private Answer inSession(TestRequest request, Destination.InSession destination) throws InterruptedException {
        Identity identity = auth.identities().identify(request, destination.origin());
        if (!(identity instanceof Identity.Known known))
            return pages.instead(request, destination, new Hindrance.Unproved(identity));
        TestRequest proved = request.by(known.principal(), known.proof());
        Optional<Session> session = agent.current()
                .session(destination.id())
                .filter(it -> it.owner().equals(known.principal().user()));
        if (machines.isOf(destination.id(), known.principal().user())) return Answer.text(200, CARRIED);
        if (session.isEmpty()) return pages.instead(proved, destination, new Verdict.Absent());
        return switch (session.get().state()) {
            case SessionState.Ready ready -> Answer.text(200, CARRIED);
            case SessionState.Ended ended -> pages.instead(proved, destination, new Verdict.Gone(ended.end()));
            case SessionState.Reserved reserved ->
                pages.instead(proved, destination, new Verdict.NotYet(session.get()));
            case SessionState.Starting starting ->
                pages.instead(proved, destination, new Verdict.NotYet(session.get()));
            case SessionState.Draining draining ->
                pages.instead(proved, destination, new Verdict.Gone(draining.because()));
        };
    }

    private Request proved(TestRequest request, Origin origin) {
        return auth.identities().identify(request, origin) instanceof Identity.Known known
                ? request.by(known.principal(), known.proof())
                : request;
    }

    static List<String> all(Answer.Whole answer, String name) {
        List<String> values = new ArrayList<>();
        answer.headers().forEach(header -> {
            if (header.name().equalsIgnoreCase(name)) values.add(header.value());
        });
        return values;
    }

    public static String header(Answer.Whole answer, String name) {
        return String.join(" | ", all(answer, name));
    }

    public static String text(Answer.Whole answer) {
        return new String(answer.body(), StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {}
}
