package org.carrel.gateway.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.carrel.auth.identity.CredentialStatus;
import org.carrel.auth.identity.Identities;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Service;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.ContentHost;
import org.carrel.domain.route.Destination;
import org.carrel.domain.route.Origin;
import org.carrel.domain.route.ServiceAddresses;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.Workload;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Owner.Unnamed;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.gateway.Gateway;
import org.carrel.gateway.context.CountingMetrics;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.context.GatewaySettings;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.session.access.Lease;
import org.carrel.session.access.Pages;
import org.carrel.session.access.SessionRoute;
import org.carrel.support.FakeAgent;

/// Runs a real gateway whose collaborators are fakes that tests can inspect.
///
/// - `Cookie: carrel_user=ada` authenticates ada by cookie, and `Authorization: Bearer ada` by token. A request with
///   two such cookies is rejected.
/// - On the host of a service, the cookie is named `carrel_user_of_site`.
/// - A session belongs to one user. Other users get `Absent`.
public final class GatewayFixture implements AutoCloseable {
    public static final SessionId ADA_SESSION = new SessionId("adaadaadaadaadaa");
    public static final SessionId BEN_SESSION = new SessionId("benbenbenbenbenb");
    public static final SessionId STARTING = new SessionId("startingstarting");
    public static final SessionId GONE = new SessionId("gonegonegonegone");

    private final Map<SessionId, FakeSession> sessions = new ConcurrentHashMap<>();
    private final List<FailedRequest> failedRequests = new CopyOnWriteArrayList<>();
    private final CountingMetrics metrics = new CountingMetrics();
    private final AtomicInteger admissions = new AtomicInteger();
    private final AtomicInteger openLeases = new AtomicInteger();
    private final AtomicInteger identifications = new AtomicInteger();
    private final AtomicLong input = new AtomicLong();
    private final AtomicInteger longConnections = new AtomicInteger();
    /// The headers in which trusted proxies identify the user.
    public volatile Set<String> proxyHeaders = Set.of();

    private final Set<String> signedOut = ConcurrentHashMap.newKeySet();
    private final AtomicLong ended = new AtomicLong();
    private final Map<SessionId, Session> replicas = new ConcurrentHashMap<>();
    private volatile ServiceAddresses services = ServiceAddresses.NONE;
    private volatile Addresses addresses = new Addresses(Set.of("localhost", "127.0.0.1"), Optional.of("localhost"));
    private volatile Map<NodeName, OtherNode> peers = Map.of();
    private volatile Optional<byte[]> toolbar = Optional.empty();
    private volatile Admission gate = this::admit;
    private final AtomicLong stallNanos = new AtomicLong();
    private volatile Admission peerGate = this::admitOnRemoteNode;
    private volatile Handler portal =
            request -> Answer.text(200, "portal " + request.head().path() + "\n");
    private final Gateway gateway;
    private final Optional<RemoteNodeFixture> remoteNode;
    private final Optional<SocketAddress> address;
    private static volatile SessionLocation sessionLocation = SessionLocation.LOCAL;

    /// The location of the sessions relative to the gateway.
    public enum SessionLocation {
        LOCAL,
        /// The sessions are on another node, which is reached through its peer port.
        PEER_PORT,
        /// The sessions are on another node, which is reached through a path of a public listener.
        PEER_WEBSOCKET
    }

    /// A request that got an error page instead of being forwarded.
    /// @param reason the reason that was passed to the page handler
    public record FailedRequest(Destination.InSession place, Admission.ProxyFailure reason) {}

    private record FakeSession(
            Owner owner, Endpoint endpoint, ProxyRules rules, List<Header> inject, Optional<Duration> fresh) {
        FakeSession(Owner owner, Endpoint endpoint, ProxyRules rules, List<Header> inject) {
            this(owner, endpoint, rules, inject, Optional.empty());
        }
    }

    public GatewayFixture() throws IOException {
        this(settings(GatewayLimits.DEFAULT));
    }

    public GatewayFixture(GatewaySettings settings) throws IOException {
        remoteNode = sessionLocation == SessionLocation.LOCAL
                ? Optional.empty()
                : Optional.of(RemoteNodeFixture.open(accessRequest -> peerGate.admit(accessRequest), new NoViews()));
        gateway = Gateway.open(
                settings,
                List.of(),
                () -> addresses.with(services),
                new Cookies(),
                new NoViews(),
                accessRequest -> gate.admit(accessRequest),
                remoteNode.map(RemoteNodeFixture::trust),
                new SeenPages(),
                metrics);
        if (sessionLocation == SessionLocation.PEER_WEBSOCKET)
            remoteNode.ifPresent(remote -> gateway.attach(remote.web()));
        address = remoteNode.<SocketAddress>map(remote -> sessionLocation == SessionLocation.PEER_WEBSOCKET
                ? remote.webAddress(gateway.address())
                : remote.address());
        gateway.accept();
    }

    /// Sets the session location for all fixtures that are created afterwards.
    public static void setSessionLocation(SessionLocation by) {
        sessionLocation = by;
    }

    public static GatewaySettings settings(GatewayLimits limits) {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        return new GatewaySettings(
                List.of(any),
                limits,
                Duration.ofSeconds(5),
                List.of(),
                Optional.empty(),
                2,
                !Boolean.getBoolean("carrel.nio"),
                Optional.empty());
    }

    public GatewayFixture with(SessionId id, String owner, Backend backend) {
        return with(id, owner, backend.endpoint(), ProxyRules.PLAIN, List.of());
    }

    public GatewayFixture with(SessionId id, String owner, Endpoint endpoint, ProxyRules rules, List<Header> inject) {
        sessions.put(id, new FakeSession(Owner.parse(owner), endpoint, rules, inject));
        return this;
    }

    /// Adds a session.
    /// @param fresh how long the injected headers stay valid for new requests
    public GatewayFixture with(SessionId id, String owner, Backend backend, List<Header> inject, Duration fresh) {
        sessions.put(
                id,
                new FakeSession(Owner.parse(owner), backend.endpoint(), ProxyRules.PLAIN, inject, Optional.of(fresh)));
        return this;
    }

    /// Adds a replica of the service `site`. It admits all signed-in users, and also unauthenticated requests if
    /// `anonymous` is true.
    public GatewayFixture withReplica(SessionId id, Endpoint endpoint, boolean anonymous) {
        SessionKey key = ServiceKeys.of(new AppId("site"), new NodeName("n" + replicas.size()));
        Workload workload = new Workload(new Handle("fake", 1, Map.of()), endpoint, OptionalLong.empty());
        replicas.put(
                id,
                new Session(
                        id,
                        key,
                        new KindId("web"),
                        Resources.NONE,
                        new NodeName("n1"),
                        Instant.EPOCH,
                        new SessionState.Ready(workload)));
        sessions.put(
                id, new FakeSession(anonymous ? Unnamed.ANYBODY : key.owner(), endpoint, ProxyRules.PLAIN, List.of()));
        return this;
    }

    /// Shows the session as another user's, which makes the user whom it admits a participant.
    public GatewayFixture withOwner(SessionId id, String owner, Backend backend) {
        Workload workload = new Workload(new Handle("fake", 1, Map.of()), backend.endpoint(), OptionalLong.empty());
        replicas.put(
                id,
                new Session(
                        id,
                        new SessionKey(new UserId(owner), new AppId("editor"), SessionKey.DEFAULT_NAME),
                        new KindId("web"),
                        Resources.NONE,
                        new NodeName("n1"),
                        Instant.EPOCH,
                        new SessionState.Ready(workload)));
        return this;
    }

    /// Configures the addresses of the service `site`.
    public GatewayFixture withSite(Service as) {
        services = ServiceAddresses.of(
                List.of(FakeAgent.app("site", "Site", Audience.EVERYBODY).asService(as)));
        return this;
    }

    public GatewayFixture withDomain(String domain) {
        addresses = new Addresses(addresses.hosts(), Optional.of(domain));
        return this;
    }

    /// Switches to path mode, with the content host `editors.localhost` for the given kinds of app.
    public GatewayFixture withContentHost(Set<KindId> editors) {
        addresses = new Addresses(addresses.hosts(), Optional.empty())
                .with(new ContentHost("editors.localhost", "localhost", editors));
        return this;
    }

    public GatewayFixture withPeer(OtherNode peer) {
        peers = Map.of(peer.name(), peer);
        return this;
    }

    public GatewayFixture withToolbar(byte[] script) {
        toolbar = Optional.of(script);
        return this;
    }

    public GatewayFixture withPortal(Handler handler) {
        portal = handler;
        return this;
    }

    /// Blocks the event loop during the next request, as an overloaded machine would.
    public void stallEventLoopOnce(Duration duration) {
        stallNanos.set(duration.toNanos());
    }

    /// Wraps the gateway's admission check with `around`.
    public GatewayFixture gatedBy(UnaryOperator<Admission> around) {
        gate = around.apply(this::admit);
        return this;
    }

    /// Wraps the admission check of the remote node's peer server with `around`.
    public GatewayFixture peerGatedBy(UnaryOperator<Admission> around) {
        peerGate = around.apply(this::admitOnRemoteNode);
        return this;
    }

    /// Ends the session without publishing a new view.
    public void end(SessionId id) {
        sessions.remove(id);
    }

    public void endAndShow(SessionId id) {
        end(id);
        ended.incrementAndGet();
    }

    /// Invalidates all credentials of the user.
    public void signOut(String user) {
        signedOut.add(user);
    }

    public Gateway gateway() {
        return gateway;
    }

    public RawClient client() throws IOException {
        return new RawClient(gateway.address());
    }

    /// Returns the host and port of the session's origin.
    public String origin(SessionId id) {
        return id + ".localhost:" + gateway.address().getPort();
    }

    /// Returns the host and port of the portal.
    public String portal() {
        return "localhost:" + gateway.address().getPort();
    }

    /// Returns a GET request from ada to the origin of her session.
    public String get(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: " + origin(ADA_SESSION) + "\r\nCookie: carrel_user=ada\r\n\r\n";
    }

    public List<FailedRequest> failedRequests() {
        return failedRequests;
    }

    public CountingMetrics metrics() {
        return metrics;
    }

    public int admissions() {
        return admissions.get();
    }

    public int identifications() {
        return identifications.get();
    }

    public int openLeases() {
        return openLeases.get();
    }

    public long input() {
        return input.get();
    }

    public int longConnections() {
        return longConnections.get();
    }

    private final class Cookies implements Identities {
        @Override
        public Identity identify(RequestHead head, Origin origin) {
            long end = System.nanoTime() + stallNanos.getAndSet(0);
            while (end - System.nanoTime() > 0) LockSupport.parkNanos(end - System.nanoTime());
            return GatewayFixture.this.identify(head, origin);
        }

        @Override
        public Set<String> proxyHeaders() {
            return proxyHeaders;
        }

        @Override
        public long version() {
            return signedOut.size();
        }
    }

    private Identities.Identity identify(RequestHead head, Origin origin) {
        identifications.incrementAndGet();
        String cookie = origin instanceof Origin.OfService ? "carrel_user_of_site=" : "carrel_user=";
        List<String> names = head.headers("Cookie").stream()
                .flatMap(value -> List.of(value.split(";")).stream())
                .map(String::strip)
                .filter(pair -> pair.startsWith(cookie))
                .map(pair -> pair.substring(cookie.length()))
                .toList();
        if (names.size() > 1) return new Identities.Identity.Refused(400, "two cookies of one name");
        if (names.size() == 1) return known(names.getFirst(), Request.AuthMethod.COOKIE);
        Optional<String> bearer = head.header("Authorization")
                .filter(value -> value.startsWith("Bearer "))
                .map(value -> value.substring(7));
        if (bearer.isPresent()) return known(bearer.get(), Request.AuthMethod.TOKEN);
        return new Identities.Identity.Nobody();
    }

    private Identities.Identity known(String user, Request.AuthMethod credential) {
        if (signedOut.contains(user)) return new Identities.Identity.Refused(401, "signed out");
        Scope scope = user.equals("prometheus") ? Scope.METRICS : Scope.USE;
        Principal principal = new Principal(new UserId(user), Set.of("stats", "staff"), Set.of(scope));
        return new Identities.Identity.Known(
                principal, credential, CredentialStatus.of(credential + user, user, () -> !signedOut.contains(user)));
    }

    private static boolean mayEnter(FakeSession session, Owner user) {
        if (session.owner().equals(Unnamed.ANYBODY)) return true;
        return session.owner().equals(user) || session.owner().is(Role.SERVICE) && user instanceof UserId;
    }

    private Admission.Verdict admit(AccessRequest accessRequest) {
        admissions.incrementAndGet();
        if (accessRequest.session().equals(GONE)) return new Admission.Verdict.Gone(new End.Stopped("ada"));
        FakeSession session = sessions.get(accessRequest.session());
        if (session == null || !mayEnter(session, accessRequest.by().user())) return new Admission.Verdict.Absent();
        openLeases.incrementAndGet();
        SessionRoute carrier = address.<SessionRoute>map(peer -> new SessionRoute.Remote(peer, accessRequest))
                .orElseGet(() -> new SessionRoute.Local(session.endpoint()));
        return new Admission.Verdict.Open(
                carrier,
                session.rules(),
                session.inject(),
                new SeenLease(accessRequest.session()),
                Optional.empty(),
                session.fresh());
    }

    /// Performs the admission check on the remote node, without updating the counters.
    private Admission.Verdict admitOnRemoteNode(AccessRequest accessRequest) {
        FakeSession session = sessions.get(accessRequest.session());
        if (session == null || !mayEnter(session, accessRequest.by().user())) return new Admission.Verdict.Absent();
        return new Admission.Verdict.Open(session.endpoint(), session.rules(), List.of(), new Lease() {
            @Override
            public void recordInput(long bytes) {}

            @Override
            public void connections(int change) {}

            @Override
            public boolean stillAllowed() {
                return sessions.containsKey(accessRequest.session());
            }

            @Override
            public void close() {}
        });
    }

    private final class SeenLease implements Lease {
        private final SessionId id;

        SeenLease(SessionId id) {
            this.id = id;
        }

        @Override
        public void recordInput(long bytes) {
            input.addAndGet(bytes);
        }

        @Override
        public void connections(int change) {
            longConnections.addAndGet(change);
        }

        @Override
        public boolean stillAllowed() {
            return sessions.containsKey(id);
        }

        @Override
        public void close() {
            openLeases.decrementAndGet();
        }
    }

    private final class SeenPages implements Pages {
        @Override
        public Answer portal(Request request) throws IOException, InterruptedException {
            return portal.answer(request);
        }

        @Override
        public Answer sessionResource(Request request, Destination.SessionResource place) {
            if (place.path().equals("/bar.js") && toolbar.isPresent())
                return Answer.of(200, "text/javascript", toolbar.get());
            return Answer.text(200, "beside " + place.path() + "\n");
        }

        @Override
        public Answer sharedFile(Request request, String path) {
            return Answer.text(200, "shared " + path + "\n");
        }

        @Override
        public Answer serviceResource(Request request, Destination.ServiceResource place) {
            return Answer.text(200, "beside " + place.app() + place.path() + "\n");
        }

        @Override
        public Answer proxyError(Request request, Destination.InSession place, ProxyFailure hindrance) {
            failedRequests.add(new FailedRequest(place, hindrance));
            int status = switch (hindrance) {
                case ProxyFailure.Unauthenticated unproved -> 401;
                case Verdict.NotYet _, Verdict.Booting _ -> 503;
                case Verdict.Gone gone -> 410;
                case Verdict.Absent absent -> 404;
                case Verdict.Unreachable _,
                        ProxyFailure.NotResponding _,
                        ProxyFailure.ConnectionClosed _,
                        ProxyFailure.InvalidResponse _ -> 502;
                case ProxyFailure.SigningOut out -> 303;
                case ProxyFailure.SignedInAgain _ -> 200;
                case ProxyFailure.Refused refused -> refused.status();
            };
            return Answer.text(status, "instead\n");
        }
    }

    private final class NoViews implements Views {
        @Override
        public View current() {
            return new View(ended.get(), Map.copyOf(replicas), Map.of(), List.of(), peers);
        }

        @Override
        public Feed<View> follow() {
            throw new UnsupportedOperationException("nobody follows here");
        }
    }

    @Override
    public void close() {
        gateway.close();
        remoteNode.ifPresent(RemoteNodeFixture::close);
    }
}
