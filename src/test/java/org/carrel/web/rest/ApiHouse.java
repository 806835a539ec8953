package org.carrel.web.rest;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.carrel.auth.Account;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.Identities;
import org.carrel.base.Troubles;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditQuery;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.json.Json;
import org.carrel.cluster.AuditTrail;
import org.carrel.cluster.History;
import org.carrel.cluster.Invites;
import org.carrel.cluster.Members;
import org.carrel.cluster.Node;
import org.carrel.cluster.view.ViewBoard;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Service;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.backup.service.BackupDesk;
import org.carrel.feature.backup.web.BackupResources;
import org.carrel.feature.courses.CourseMapper;
import org.carrel.feature.courses.CourseResources;
import org.carrel.feature.fronts.web.ConnectionResources;
import org.carrel.feature.homes.service.HomeDesk;
import org.carrel.feature.homes.service.Replicas;
import org.carrel.feature.homes.web.HomeResources;
import org.carrel.feature.notices.NoticeResources;
import org.carrel.feature.pools.web.MachineResources;
import org.carrel.feature.pools.web.PoolResources;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.web.PublishedMapper;
import org.carrel.feature.publishing.web.PublishedResources;
import org.carrel.feature.usage.UsageDesk;
import org.carrel.feature.usage.UsageResources;
import org.carrel.feature.usage.api.Drawn;
import org.carrel.feature.usage.api.Sums;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.usage.model.Use;
import org.carrel.feature.users.InvitationAddress;
import org.carrel.feature.users.RosterResources;
import org.carrel.feature.users.UserResources;
import org.carrel.session.QuotaGrants;
import org.carrel.session.ServiceLauncher;
import org.carrel.session.WrittenFiles;
import org.carrel.session.agent.Connections;
import org.carrel.session.placement.GrantStore;
import org.carrel.support.CourseHouse;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FakeNotices;
import org.carrel.support.FakePools;
import org.carrel.support.FakePublishing;
import org.carrel.support.RegisteredUsers;
import org.carrel.support.SampleUsage;
import org.carrel.support.Stores;
import org.carrel.support.TestRequest;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.ConfirmationAnswer;
import org.carrel.web.api.TokenAnswer;
import org.carrel.web.api.TokenInfo;
import org.carrel.web.api.TokenRequest;
import org.carrel.web.api.WrittenFilesInfo;

/// The API over a node in memory, with small fakes of what signing in gives.
public final class ApiHouse implements TokenDesk, Passwords, ConfirmationDesk, CsrfCheck, Identities {
    final Map<SessionId, PageError> pageErrors = new ConcurrentHashMap<>();
    static final String CSRF = "right-token";
    public static final String CONFIRMED = "just-confirmed";

    public final FakeAgent agent = FakeAgent.withApps();
    public final Api api;
    int writtenBytes = 10;
    final QuotaGrants grants = new GrantStore(Stores.map(GrantStore.TYPE), Accounts.BY_NAME);

    public final List<Audit.Entry> audited = new CopyOnWriteArrayList<>();
    /// by machine; one that isn't here doesn't tell its own
    final Map<String, List<AuditLine>> auditLogs = new ConcurrentHashMap<>(Map.of(
            "n1",
            List.of(new AuditLine(
                    new AuditLine.Mark(FakeAgent.NOW, 0), "sign-in", "", "wrong", Map.of("from", "192.0.2.7")))));

    private final Map<String, TokenInfo> tokens = new LinkedHashMap<>();
    private final Map<String, Principal> bearers = new LinkedHashMap<>();
    volatile List<Troubles.Trouble> troubles = List.of();
    volatile Metadata metadata = Metadata.NONE;
    /// this week, by user
    public final Map<String, Duration> used = new ConcurrentHashMap<>();
    private final HomeDesk homes = new HomesAtRest();
    private final Replicas replicas = new ReplicasAtRest();
    private final BackupDesk backups = new SmallBackup();
    private final FakeConnections connections = new FakeConnections();
    /// `ada` among them; `chef` stands in a users file
    public final RegisteredUsers registered = new RegisteredUsers(
                    () -> List.of(new Account(new UserId("chef"), Set.of("admin"), "1")), () -> FakeAgent.NOW)
            .with("ada");
    volatile Identity present = new Identity.Nobody();
    volatile Members.Forgot forgot = new Members.Forgot.Unknown();
    public final FakeShutOuts shutOuts = new FakeShutOuts();
    public final FakeNotices notices = new FakeNotices();
    public final FakePools pools = new FakePools("rstudio", 2, 4, Optional.empty());
    volatile Set<String> invitedFor = Set.of();
    volatile Invites.Invited invited = new Invites.Invited.Impossible("no cluster");

    public final FakePublishing published = new FakePublishing();
    public final CourseHouse courses = new CourseHouse(agent);

    public ApiHouse() {
        agent.offer(
                FakeAgent.app("site", "Site", Audience.EVERYBODY).as(new Service(List.of(), false)), Optional.empty());
        Addresses addresses = new Addresses(Set.of("localhost", "127.0.0.1"), Optional.of("localhost"));
        NodeMapper nodes = new NodeMapper(new NodeMapper.Own(
                () -> Set.of("agent", "gateway"), Map.of("gpu", "no"), () -> Set.of(new AppId("faithful"))));
        FreshProof reauthentication = new FreshProof(this, this, this);
UsageDesk ledger = new UsageDesk(new SampleUsage(), () -> FakeAgent.NOW, ZoneOffset.UTC);
UsageReports usage = question -> new UsageReports.Report(
                        used.entrySet().stream()
                                .map(each -> new Tally.Line(
                                        each.getKey(),
                                        0,
                                        new Sums(
                                                Map.of(Use.USED, each.getValue().toMillis()), Drawn.NOTHING, 0, 0)))
                                .toList(),
                        Set.of());
Predicate<UserId> people = user -> !user.value().equals("zzz");
PortalAddress portal = new PortalAddress("https", "r.lab.example");
SessionMapper sessionMapper = new SessionMapper(
                () -> addresses,
                kind -> ProxyRules.PLAIN,
                portal,
                agent,
                agent.users.statuses.accounts(),
                session -> Optional.ofNullable(pageErrors.get(session)));
        History history = new History(agent, this::at);
        List<Route> routes = new ArrayList<>();
        routes.addAll(
                new AppResources(agent, agent, agent, new ChoiceMapper(new Prices(50_000, 20_000)))
                        .routes());
        routes.addAll(new SessionResources(
                        agent,
                        agent,
                        new PastLogs(history, this::at),
                        agent,
                        agent,
                        sessionMapper,
                        audited::add)
                .routes());
        routes.addAll(new WrittenFileResources(agent, agent, this::at, audited::add).routes());
        routes.addAll(new HistoryResources(
                        history,
                        agent,
                        agent,
                        sessionMapper,
                        ledger.zone())
                .routes());
        routes.addAll(new AuditResources(
                        new AuditTrail(agent, this::at),
                        ledger.zone())
                .routes());
        routes.addAll(new SharingResources(new SharingDesk(agent, audited::add), agent, sessionMapper)
                .routes());
        EventStreams eventStreams = new EventStreams(this);
        routes.addAll(new TicketResources(agent, agent, audited::add, eventStreams).routes());
        routes.addAll(new EventResources(
                        agent, agent, sessionMapper, nodes, notices, eventStreams)
                .routes());
        CourseMapper courseMapper = new CourseMapper(courses.courses, agent, usage, sessionMapper);
        routes.addAll(new CourseResources(courses.courses, history, courseMapper, audited::add).routes());
        PublishedMapper publishedMapper = new PublishedMapper(published, agent);
        routes.addAll(
                new PublishedResources(published, publishedMapper, people, registered.users::all).routes());
        routes.addAll(new NoticeResources(notices, audited::add).routes());
        routes.addAll(
                new ServiceResources((app, copies) -> launched(copies), agent, agent, audited::add, eventStreams)
                        .routes());
        routes.addAll(new ConnectionResources(this::at, agent, audited::add).routes());
        routes.addAll(new NodeResources(
                        agent,
                        nodes,
                        new NodeTimeline(new ViewBoard(), nodes, () -> FakeAgent.NOW),
                        this::at,
                        name -> forgot,
                        shutOuts,
                        audited::add,
                        () -> troubles)
                .routes());
        routes.addAll(new ShutOutResources(shutOuts, audited::add).routes());
        routes.addAll(new MachineAccountResources(agent, this::at).routes());
        routes.addAll(new MetadataResources(agent, this::at, audited::add).routes());
        routes.addAll(new QuotaResources(
                        agent, agent, usage, grants, people, audited::add)
                .routes());
        routes.addAll(new HomeResources(
                        Optional.of(homes), replicas, this::at, agent, people, audited::add)
                .routes());
        routes.addAll(new MachineResources(pools, agent, audited::add, eventStreams).routes());
        routes.addAll(new PoolResources(pools, audited::add).routes());
        routes.addAll(new UsageResources(ledger).routes());
        routes.addAll(new BackupResources(backups, audited::add).routes());
        routes.addAll(new InvitationResources((life, roles) -> { invitedFor = roles; return invited; }, audited::add).routes());
        routes.addAll(new TokenResources(this, this, audited::add).routes());
        routes.addAll(
                new OwnAccountResources(registered.users, reauthentication, this, audited::add).routes());
        InvitationAddress invitationAddress = new InvitationAddress(portal);
        routes.addAll(new UserResources(registered.users, invitationAddress, audited::add).routes());
        routes.addAll(new RosterResources(
                        registered.users,
                        invitationAddress,
                        audited::add,
                        agent,
                        ledger.time())
                .routes());
        api = new Api(routes, this, agent.users.statuses, reauthentication, "0.1.0-test");
}

private Node at(NodeName name) {
        boolean silent = !name.equals(FakeAgent.NODE);
        return new FakeNode() {
            @Override
            public WrittenFiles writtenFiles() {
                return new WrittenFiles() {
                    @Override
                    public List<WrittenFilesInfo.Report> reports(String app, Instant before) {
                        var files = List.of(new WrittenFilesInfo.WrittenFile("answers.csv", 10));
                        return List.of(new WrittenFilesInfo.Report(
                                "a".repeat(SessionId.LENGTH), "ada", FakeAgent.NOW, files, 1, 1, null));
                    }

                    @Override
                    public byte[] piece(String app, SessionId session, long offset) {
                        return new byte[Math.clamp(writtenBytes - offset, 0, PIECE_BYTES)];
                    }
                };
            }

            @Override
            public void drain(boolean on) throws IOException, InterruptedException {
                if (silent) super.drain(on);
                else agent.drain(on);
            }

            @Override
            public List<Session> history(HistoryQuery query) {
                return agent.current().sessions().values().stream()
                        .filter(query::wants)
                        .toList();
            }

            @Override
            public List<AuditLine> audit(AuditQuery query) throws IOException, InterruptedException {
                List<AuditLine> written = auditLogs.get(name.value());
                return written == null ? super.audit(query) : written;
            }

            @Override
            public Metadata change(Metadata.Change change) throws IOException, InterruptedException {
                if (silent) return super.change(change);
                metadata = metadata.with(change);
                agent.remembers(metadata);
                return metadata;
            }

            @Override
            public Connections connections() throws IOException, InterruptedException {
                return silent ? super.connections() : connections.present();
            }

            @Override
            public boolean endConnection(long pid) {
                return connections.end(pid);
            }

            @Override
            public HomeDesk homes() {
                return homes;
            }
        };
    }

    private Optional<Feed<ServiceLauncher.Step>> launched(int copies) {
        if (copies > 100) return Optional.empty();
        ServiceLauncher.What what = copies > 9 ? ServiceLauncher.What.SHORT : ServiceLauncher.What.DONE;
        Queue<ServiceLauncher.Step> steps = new ConcurrentLinkedQueue<>(List.of(
                new ServiceLauncher.Step(
                        ServiceLauncher.What.OUTPUT, Optional.of(FakeAgent.NODE), "installing\u001b[2J"),
                new ServiceLauncher.Step(what, Optional.empty(), "copies: " + copies)));
        return Optional.of(new Feed<>() {
            @Override
            public Optional<ServiceLauncher.Step> next(Duration patience) {
                return Optional.ofNullable(steps.poll());
            }

            @Override
            public boolean ended() {
                return steps.isEmpty();
            }

            @Override
            public void close() {
                steps.clear();
            }
        });
    }

    /// who a request comes from, by its bearer token
    public Optional<Principal> bearer(Optional<String> authorization) {
        return authorization
                .filter(value -> value.startsWith("Bearer "))
                .map(value -> value.substring("Bearer ".length()))
                .map(token -> bearers.getOrDefault(token, bearers.get(TokenRequest.digestOf(token))));
    }

    public Answer.Whole ask(TestRequest request) throws IOException, InterruptedException {
        return (Answer.Whole) api.answer(request);
    }

    /// with what a page of ours sends along
    public Answer.Whole askMeant(TestRequest request) throws IOException, InterruptedException {
        return ask(request.with(ApiWords.CSRF_HEADER, CSRF));
    }

    /// starts an app and answers its session
    JsonNode start(String user, String app) throws IOException, InterruptedException {
        return body(askMeant(TestRequest.post(ApiWords.SESSIONS).as(user).json("{\"app\":\"" + app + "\"}")));
    }

    static SessionId id(JsonNode session) {
        return new SessionId(session.get("id").asText());
    }

    public static JsonNode body(Answer.Whole answer) throws IOException {
        return Json.readTree(answer.body());
    }

    public static Optional<String> header(Answer.Whole answer, String name) {
        return answer.headers().stream()
                .filter(header -> header.name().equalsIgnoreCase(name))
                .map(Header::value)
                .findFirst();
    }

    @Override
    public synchronized TokenAnswer make(UserId user, Set<Scope> scopes, Duration life) {
        String id = "t" + (tokens.size() + 1);
        Instant expires = FakeAgent.NOW.plus(life);
        List<String> words = scopes.stream().map(Scope::word).sorted().toList();
        tokens.put(id, new TokenInfo(id, words, FakeAgent.NOW, expires));
        Set<String> groups = user.value().equals("admin") ? Set.of("admin") : Set.of();
        bearers.put("carrel_" + id, new Principal(user, groups, scopes));
        return new TokenAnswer("carrel_" + id, expires, words);
    }

    @Override
    public synchronized Optional<TokenAnswer> take(UserId user, Set<Scope> scopes, Duration life, String digest) {
        if (bearers.containsKey(digest)) return Optional.empty();
        TokenAnswer made = make(user, scopes, life);
        bearers.put(digest, bearers.remove(made.token()));
        return Optional.of(new TokenAnswer("", made.expires(), made.scopes()));
    }

    @Override
    public Optional<TokenAnswer> takeSigned(UserId user, String digest, ClientKey key) {
        return take(user, Set.of(Scope.PUBLISH), Duration.ofDays(365), digest);
    }

    @Override
    public void requirePublisher(Principal who) throws PublishRefusal {
        if (!PublishingRules.USUAL.mayPublish(who)) throw new PublishRefusal(403, "may not publish here");
    }

    @Override
    public synchronized List<TokenInfo> list(UserId user) {
        return new ArrayList<>(tokens.values());
    }

    @Override
    public synchronized boolean revoke(UserId user, String id) {
        bearers.remove("carrel_" + id);
        return tokens.remove(id) != null;
    }

    @Override
    public Checked check(String user, String password, RequestHead asked) {
        if (user.equals("mallory")) return new Checked.Later(Duration.ofSeconds(7));
        if (!password.equals("pw-" + user)) return new Checked.Wrong();
        boolean admin = user.equals("admin");
        Set<Scope> scopes = admin ? Set.of(Scope.values()) : Set.of(Scope.USE);
        return new Checked.Right(new Principal(new UserId(user), admin ? Set.of("admin") : Set.of(), scopes));
    }

    @Override
    public Optional<ConfirmationAnswer> give(Request request) {
        return Optional.of(new ConfirmationAnswer(CONFIRMED, FakeAgent.NOW));
    }

    @Override
    public boolean holds(Request request, String given) {
        return given.equals(CONFIRMED);
    }

    @Override
    public Optional<Header> signInAnew(Request request, UserId user) {
        return Optional.of(new Header("Set-Cookie", "signed in anew as " + user));
    }

    @Override
    public Optional<String> objection(Request request) {
        if (request.head().header(ApiWords.CSRF_HEADER).equals(Optional.of(CSRF))) return Optional.empty();
        return Optional.of("the token is missing");
    }

    @Override
    public String tokenFor(Request request) {
        return request.proof() == Request.Proof.COOKIE ? CSRF : "";
    }

    @Override
    public Identity identify(RequestHead head, Origin origin) {
        return present;
    }

    @Override
    public long version() {
        return 0;
    }
}
