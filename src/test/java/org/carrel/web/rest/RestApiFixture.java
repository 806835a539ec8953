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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.carrel.api.ApiProtocol;
import org.carrel.api.ConfirmationAnswer;
import org.carrel.api.NodeCheck;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenInfo;
import org.carrel.api.TokenRequest;
import org.carrel.api.WrittenFilesInfo;
import org.carrel.auth.Account;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.Alert;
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
import org.carrel.cluster.JoinTokens;
import org.carrel.cluster.Members;
import org.carrel.cluster.Node;
import org.carrel.cluster.WrittenFiles;
import org.carrel.cluster.content.ArchiveLimit;
import org.carrel.cluster.content.SharedContent;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Service;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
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
import org.carrel.domain.text.Message;
import org.carrel.domain.user.ClientKey;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.acme.RenewalFixture;
import org.carrel.feature.backup.service.BackupService;
import org.carrel.feature.backup.web.BackupResources;
import org.carrel.feature.branches.SampleBranches;
import org.carrel.feature.courses.CourseMapper;
import org.carrel.feature.courses.CourseResources;
import org.carrel.feature.courses.assignments.AssignmentFixture;
import org.carrel.feature.courses.teaching.TeachingFixture;
import org.carrel.feature.environments.EnvironmentRecord;
import org.carrel.feature.environments.EnvironmentResources;
import org.carrel.feature.environments.EnvironmentService;
import org.carrel.feature.files.api.GroupFolders;
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.feature.files.web.FileResources;
import org.carrel.feature.folders.FolderContent;
import org.carrel.feature.folders.FolderResources;
import org.carrel.feature.folders.FolderSettings;
import org.carrel.feature.fronts.service.FrontConnectionList;
import org.carrel.feature.fronts.web.ConnectionResources;
import org.carrel.feature.homes.service.DrainService;
import org.carrel.feature.homes.service.HomeService;
import org.carrel.feature.homes.service.Replicas;
import org.carrel.feature.homes.web.DrainResources;
import org.carrel.feature.homes.web.HomeMoveReport;
import org.carrel.feature.homes.web.HomeMoveResources;
import org.carrel.feature.homes.web.HomeResources;
import org.carrel.feature.load.LoadResources;
import org.carrel.feature.notices.NoticeResources;
import org.carrel.feature.pools.web.MachineResources;
import org.carrel.feature.pools.web.PoolResources;
import org.carrel.feature.publishing.details.DetailsFixture;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.outputs.ReportFixture;
import org.carrel.feature.publishing.scaling.ScalingFixture;
import org.carrel.feature.publishing.schedules.ScheduleFixture;
import org.carrel.feature.publishing.web.PublishedMapper;
import org.carrel.feature.publishing.web.PublishedResources;
import org.carrel.feature.quotas.QuotasFixture;
import org.carrel.feature.revisions.FakeRevisions;
import org.carrel.feature.secrets.SecretResources;
import org.carrel.feature.secrets.SecretStore;
import org.carrel.feature.secrets.UserSecrets;
import org.carrel.feature.setup.TestSessionResources;
import org.carrel.feature.usage.UsageResources;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.feature.usage.api.UsageSums;
import org.carrel.feature.users.HandOverResources;
import org.carrel.feature.users.InvitationLinkBuilder;
import org.carrel.feature.users.RosterResources;
import org.carrel.feature.users.UserResources;
import org.carrel.launch.GroupFolder;
import org.carrel.session.QuotaGrants;
import org.carrel.session.ServiceLauncher;
import org.carrel.session.access.Documents;
import org.carrel.session.placement.GrantStore;
import org.carrel.support.CourseFixture;
import org.carrel.support.FakeAccountFiles;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.FakeNotices;
import org.carrel.support.FakePackageBuilder;
import org.carrel.support.FakePools;
import org.carrel.support.FakePublishing;
import org.carrel.support.RegisteredUsers;
import org.carrel.support.SampleUsage;
import org.carrel.support.Stores;
import org.carrel.support.TestContent;
import org.carrel.support.TestRequest;

/// The REST API on an in-memory node, with simple fakes of the authentication services.
public final class RestApiFixture implements TokenService, PasswordChecker, ConfirmationService, CsrfCheck, Identities {
    List<String> changedOriginals = List.of();
    final Map<SessionId, PageError> pageErrors = new ConcurrentHashMap<>();
    public static final String CSRF = "right-token";
    public static final String CONFIRMED = "just-confirmed";

    public final FakeAgent agent = FakeAgent.withApps();
    public final RestApi api;
    public final ScheduleFixture schedules = new ScheduleFixture(1);
    int writtenBytes = 10;
    final AtomicInteger passwordChecks = new AtomicInteger();
    final QuotaGrants grants = new GrantStore(Stores.map(GrantStore.TYPE), Accounts.BY_NAME);

    public final List<Audit.Entry> audited = new CopyOnWriteArrayList<>();
    /// The audit logs by node name. The query fails for a node that has no entry.
    final Map<String, List<AuditLine>> auditLogs = new ConcurrentHashMap<>(Map.of(
            "n1",
            List.of(new AuditLine(
                    new AuditLine.Mark(FakeAgent.NOW, 0), "sign-in", "", "wrong", Map.of("from", "192.0.2.7"), null))));

    private final Map<String, TokenInfo> tokens = new LinkedHashMap<>();
    private final Map<String, Principal> bearers = new LinkedHashMap<>();
    volatile List<Alert> alerts = List.of();
    volatile Metadata metadata = Metadata.NONE;
    volatile Addresses addresses = new Addresses(Set.of("localhost", "127.0.0.1"), Optional.of("localhost"));
    /// Each user's session time in the current week.
    public final Map<String, Duration> usedThisWeek = new ConcurrentHashMap<>();
    private final HomeService homes = new StubHomeService();
    public final StubDrainService drains = new StubDrainService();
    private final Replicas replicas = new StubHomeReplicas();
    private final BackupService backups = new StubBackupService();
    private final FakeConnections connections = new FakeConnections();
    /// The user registry, which contains `ada`. The user `chef` is defined in a users file.
    public final RegisteredUsers registered = new RegisteredUsers(
                    () -> List.of(new Account(new UserId("chef"), Set.of("admin"), "1")), () -> FakeAgent.NOW)
            .with("ada");
    volatile Identity present = new Identity.Nobody();
    volatile Members.ForgetResult forgetResult = new Members.ForgetResult.Unknown();
    public final FakeRevokedNodes revokedNodes = new FakeRevokedNodes();
    public final QuotasFixture diskQuotas = new QuotasFixture(registered, agent);
    public final FakeNotices notices = new FakeNotices();
    public final RenewalFixture certificates = new RenewalFixture();
    public final FakePools pools = new FakePools("rstudio", 2, 4, Optional.empty());
    volatile Set<String> invitedRoles = Set.of();
    volatile JoinTokens.Invited invited = new JoinTokens.Invited.Impossible("no cluster");

    public final SharedContent archives = TestContent.temporary();
    public final ReplicatedMap<FolderContent> folderContents = Stores.map(FolderContent.TYPE);
    public final FakePackageBuilder packageBuilder = new FakePackageBuilder();
    public final ReplicatedMap<EnvironmentRecord> environments = Stores.map(EnvironmentRecord.TYPE);
    public final FakePublishing published = new FakePublishing();
    public final CourseFixture courses = new CourseFixture(agent);
    public final AssignmentFixture assignments = new AssignmentFixture(audited::add);
    public final ReportFixture reports = new ReportFixture(agent.users.statuses, audited::add);
    public final TeachingFixture teaching =
            new TeachingFixture(courses.courses.store(), registered, agent, audited::add);

    public RestApiFixture() {
        agent.offer(
                FakeAgent.app("site", "Site", Audience.EVERYBODY).asService(new Service(List.of(), false)),
                Optional.empty());
        NodeMapper nodes = new NodeMapper(new NodeMapper.LocalProperties(
                Optional.empty(),
                () -> Set.of("agent", "gateway"),
                Map.of("gpu", "no"),
                () -> Set.of(new AppId("faithful"))));
        Reauthenticator reauthentication = new Reauthenticator(this, this, this);
        UsageResources ledger = new UsageResources(new SampleUsage(), () -> FakeAgent.NOW, ZoneOffset.UTC);
        UsageReports usage = question -> new UsageReports.Report(
                usedThisWeek.entrySet().stream()
                        .map(each -> new UsageLine(
                                each.getKey(),
                                0,
                                new UsageSums(
                                        Map.of(
                                                UsageCategory.USED,
                                                each.getValue().toMillis()),
                                        ResourceConsumption.NOTHING,
                                        0,
                                        0)))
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
        var documents = new DocumentSessions(Documents.NONE, sessionMapper, new NodeName("n1"), () -> FakeAgent.NOW);
        routes.addAll(new AppResources(
                        agent, Documents.NONE, agent, agent, new ChoiceMapper(new Prices(50_000, 20_000)), _ -> false)
                .routes());
        var sessionResources = new SessionResources(
                agent,
                agent,
                new EndedSessionLogs(history, this::at),
                agent,
                agent,
                sessionMapper,
                documents,
                audited::add);
        routes.addAll(sessionResources.routes());
        routes.addAll(new JobResources(sessionResources, _ -> true, _ -> Optional.empty(), UserStatuses.NONE).routes());
        routes.addAll(new JobListResources(history, agent, sessionMapper).routes());
        routes.addAll(new WrittenFileResources(agent, agent, this::at, audited::add).routes());
        routes.addAll(new HistoryResources(history, agent, agent, sessionMapper, ledger.zone()).routes());
        routes.addAll(reports.routes);
        routes.addAll(registered.email.routes(audited::add));
        routes.addAll(new LoadResources(agent, this::at, () -> FakeAgent.NOW).routes());
        routes.addAll(new AuditResources(new AuditTrail(agent, this::at), ledger.zone()).routes());
        routes.addAll(new SharingResources(new SharingService(agent, audited::add), agent, sessionMapper).routes());
        EventStreams eventStreams = new EventStreams(this);
        routes.addAll(new TicketResources(agent, agent, audited::add, eventStreams).routes());
        routes.addAll(
                new EventResources(agent, agent, sessionMapper, documents, nodes, notices, eventStreams).routes());
        CourseMapper courseMapper = new CourseMapper(courses.courses, agent, usage, sessionMapper);
        routes.addAll(
                new CourseResources(courses.courses, history, courseMapper, teaching.service, audited::add).routes());
        routes.addAll(ScalingFixture.routes(published, agent));
        routes.addAll(teaching.routes());
        routes.addAll(assignments.routes());
        routes.addAll(schedules.routes());
        DetailsFixture details = new DetailsFixture();
        PublishedMapper publishedMapper = new PublishedMapper(published, agent, details.store, schedules.runs());
        routes.addAll(details.routes(publishedMapper, history, audited::add));
        routes.addAll(new PublishedResources(
                        published,
                        publishedMapper,
                        people,
                        () -> registered
                                .users
                                .service()
                                .principals(registered.users.fileAccounts().get()))
                .routes());
        routes.addAll(new FolderResources(
                        () -> List.of(
                                new FolderSettings(
                                        new GroupFolder("data", false),
                                        Set.of("stats"),
                                        Set.of(new UserId("ada")),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty()),
                                new FolderSettings(
                                        new GroupFolder("lab", true),
                                        Set.of("stats"),
                                        Set.of(),
                                        Optional.empty(),
                                        Optional.empty(),
                                        Optional.empty())),
                        folderContents,
                        archives,
                        new ArchiveLimit(1000),
                        folder -> Set.of("data", "lab").contains(folder.name()),
                        audited::add,
                        () -> FakeAgent.NOW)
                .routes());
        routes.addAll(new EnvironmentResources(
                        new EnvironmentService(environments, packageBuilder),
                        agent,
                        () -> Audience.only(Set.of(), Set.of("trusted")),
                        audited::add)
                .routes());
        routes.addAll(new FileResources(
                        new FakeAccountFiles(),
                        GroupFolders.NONE,
                        WriteLimits.NONE,
                        _ -> false,
                        _ -> true,
                        audited::add)
                .routes());
        routes.addAll(diskQuotas.routes(audited::add));
        routes.addAll(certificates.routes());
        SecretStore secrets = new SecretStore(
                Stores.map(UserSecrets.TYPE),
                registered.registry,
                new AppKinds(Map.of(new KindId("shiny"), Set.of(KindTrait.KEEPS_FILES))));
        routes.addAll(new SecretResources(secrets, agent, audited::add).routes());
        routes.addAll(SampleBranches.routes(agent, audited::add));
        routes.addAll(new NoticeResources(notices, audited::add).routes());
        routes.addAll(new ServiceResources(
                        (app, replicaCount) -> launched(replicaCount), agent, agent, audited::add, eventStreams)
                .routes());
        routes.addAll(new ConnectionResources(this::at, agent, audited::add).routes());
        routes.addAll(new DrainResources(agent, this::at, _ -> drains.outlook(), audited::add).routes());
        routes.addAll(new NodeResources(
                        agent,
                        nodes,
                        new NodeTimeline(new ViewPublisher(), nodes, () -> FakeAgent.NOW),
                        this::at,
                        name -> forgetResult,
                        revokedNodes,
                        audited::add,
                        () -> alerts)
                .routes());
        routes.addAll(new RevokedNodeResources(revokedNodes, audited::add).routes());
        routes.addAll(new MachineAccountResources(agent, this::at).routes());
        routes.addAll(new MetadataResources(agent, this::at, audited::add).routes());
        routes.addAll(new QuotaResources(agent, agent, usage::timeByUser, grants, people, audited::add).routes());
        routes.addAll(new HomeResources(Optional.of(homes), replicas, _ -> {}, this::at, agent, people, audited::add)
                .routes());
        HomeMoveReport moves =
                new HomeMoveReport(new StubHomeService()::locations, Map::of, Optional::empty, agent, this::at);
        routes.addAll(new HomeMoveResources(Optional.of(moves)).routes());
        routes.addAll(new MachineResources(pools, agent, audited::add, eventStreams).routes());
        routes.addAll(new PoolResources(pools, audited::add).routes());
        routes.addAll(ledger.routes());
        routes.addAll(new BackupResources(backups, audited::add).routes());
        routes.addAll(new TestSessionResources(agent).routes());
        routes.addAll(new NodeCheckResources(() -> new NodeCheck("none", List.of(), List.of())).routes());
        routes.addAll(new JoinTokenResources(
                        (life, roles) -> {
                            invitedRoles = roles;
                            return invited;
                        },
                        audited::add)
                .routes());
        routes.addAll(new TokenResources(this, RestApiFixture::publishRefusal, this, audited::add).routes());
        routes.addAll(new OwnAccountResources(
                        registered.users.service(),
                        registered.users.file(),
                        registered.users.signOuts(),
                        reauthentication,
                        this,
                        audited::add)
                .routes());
        InvitationLinkBuilder invitationAddress = new InvitationLinkBuilder(portal);
        routes.addAll(new UserResources(registered.users, invitationAddress, audited::add).routes());
        routes.addAll(new HandOverResources(registered.users.service(), List::of, List::of, audited::add).routes());
        routes.addAll(
                new RosterResources(registered.users, invitationAddress, audited::add, agent, ledger.time()).routes());
        routes.addAll(FakeRevisions.routes(audited::add));
        api = new RestApi(routes, this, agent.users.statuses, reauthentication, "0.1.0-test");
    }

    private Node at(NodeName name) {
        boolean unreachable = !name.equals(FakeAgent.NODE);
        return new FakeNode() {
            @Override
            public List<String> changedOriginals(AppId app) throws IOException {
                return changedOriginals.isEmpty() ? super.changedOriginals(app) : changedOriginals;
            }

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
                if (unreachable) super.drain(on);
                else agent.drain(on);
            }

            @Override
            public <T> T api(Class<T> type) throws IOException {
                return type == DrainService.class ? type.cast(drains) : super.api(type);
            }

            @Override
            public List<Session> history(HistoryQuery query) {
                return agent.current().sessions().values().stream()
                        .filter(query::matches)
                        .toList();
            }

            @Override
            public List<AuditLine> audit(AuditQuery query) throws IOException, InterruptedException {
                List<AuditLine> written = auditLogs.get(name.value());
                return written == null ? super.audit(query) : written;
            }

            @Override
            public Metadata change(Metadata.Change change) throws IOException, InterruptedException {
                if (unreachable) return super.change(change);
                metadata = metadata.with(change);
                agent.setMetadata(metadata);
                return metadata;
            }

            @Override
            public FrontConnectionList connections() throws IOException, InterruptedException {
                return unreachable ? super.connections() : connections.present();
            }

            @Override
            public boolean endConnection(long pid) {
                return connections.end(pid);
            }

            @Override
            public HomeService homes() {
                return homes;
            }
        };
    }

    private Optional<Feed<ServiceLauncher.Step>> launched(int replicaCount) {
        if (replicaCount > 100) return Optional.empty();
        ServiceLauncher.StepType what =
                replicaCount > 9 ? ServiceLauncher.StepType.SHORT : ServiceLauncher.StepType.DONE;
        Queue<ServiceLauncher.Step> steps = new ConcurrentLinkedQueue<>(List.of(
                new ServiceLauncher.Step(
                        ServiceLauncher.StepType.OUTPUT, Optional.of(FakeAgent.NODE), "installing\u001b[2J"),
                new ServiceLauncher.Step(what, Optional.empty(), "copies: " + replicaCount)));
        return Optional.of(new Feed<>() {
            @Override
            public Optional<ServiceLauncher.Step> next(Duration timeout) {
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

    /// Returns the principal that the bearer token in an Authorization header identifies.
    public Optional<Principal> bearer(Optional<String> authorization) {
        return authorization
                .filter(value -> value.startsWith("Bearer "))
                .map(value -> value.substring("Bearer ".length()))
                .map(token -> bearers.getOrDefault(token, bearers.get(TokenRequest.digestOf(token))));
    }

    public Answer.Whole send(TestRequest request) throws IOException, InterruptedException {
        return (Answer.Whole) api.answer(request);
    }

    /// Sends the request with a valid CSRF token, as a portal page does.
    public Answer.Whole sendWithCsrf(TestRequest request) throws IOException, InterruptedException {
        return send(request.with(ApiProtocol.CSRF_HEADER, CSRF));
    }

    /// Starts the app for the user and returns the session as JSON.
    JsonNode start(String user, String app) throws IOException, InterruptedException {
        return body(sendWithCsrf(TestRequest.post(ApiProtocol.SESSIONS).as(user).json("{\"app\":\"" + app + "\"}")));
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
    public synchronized TokenAnswer create(UserId user, Set<Scope> scopes, Duration life) {
        String id = "t" + (tokens.size() + 1);
        Instant expires = FakeAgent.NOW.plus(life);
        List<String> scopeNames = scopes.stream().map(Scope::word).sorted().toList();
        tokens.put(id, new TokenInfo(id, scopeNames, FakeAgent.NOW, expires));
        Set<String> groups = user.value().equals("admin") ? Set.of("admin") : Set.of();
        bearers.put("carrel_" + id, new Principal(user, groups, scopes));
        return new TokenAnswer("carrel_" + id, expires, scopeNames);
    }

    @Override
    public synchronized Optional<TokenAnswer> register(UserId user, Set<Scope> scopes, Duration life, String digest) {
        if (bearers.containsKey(digest)) return Optional.empty();
        TokenAnswer made = create(user, scopes, life);
        bearers.put(digest, bearers.remove(made.token()));
        return Optional.of(new TokenAnswer("", made.expires(), made.scopes()));
    }

    @Override
    public Optional<TokenAnswer> registerSigned(UserId user, String digest, ClientKey key) {
        return register(user, Set.of(Scope.PUBLISH), Duration.ofDays(365), digest);
    }

    private static Optional<String> publishRefusal(Principal who) {
        return PublishingRules.DEFAULT.mayPublish(who) ? Optional.empty() : Optional.of("may not publish here");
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
    public Checked check(String user, String password, Request asked) {
        passwordChecks.incrementAndGet();
        if (user.equals("mallory")) return new Checked.Throttled(Duration.ofSeconds(7));
        if (!password.equals("pw-" + user)) return new Checked.Incorrect();
        boolean admin = user.equals("admin");
        Set<Scope> scopes = admin ? Set.of(Scope.values()) : Set.of(Scope.USE);
        return new Checked.Correct(new Principal(new UserId(user), admin ? Set.of("admin") : Set.of(), scopes));
    }

    @Override
    public Optional<ConfirmationAnswer> issue(Request request) {
        return Optional.of(new ConfirmationAnswer(CONFIRMED, FakeAgent.NOW));
    }

    @Override
    public boolean isValid(Request request, String given) {
        return given.equals(CONFIRMED);
    }

    @Override
    public Optional<Header> renewSignIn(Request request, UserId user) {
        return Optional.of(new Header("Set-Cookie", "signed in anew as " + user));
    }

    @Override
    public Optional<Message> rejectionReason(Request request) {
        if (request.head().header(ApiProtocol.CSRF_HEADER).equals(Optional.of(CSRF))) return Optional.empty();
        return Optional.of(Message.plain("the token is missing"));
    }

    @Override
    public String tokenFor(Request request) {
        return request.authMethod() == Request.AuthMethod.COOKIE ? CSRF : "";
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
