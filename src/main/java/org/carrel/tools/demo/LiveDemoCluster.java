package org.carrel.tools.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.NodeInfo;
import org.carrel.api.StartRequest;
import org.carrel.base.MachineMemory;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;

/// Reads the first node's view, and acts through its REST API as the demo's users would. It creates the tokens itself,
/// because it does not know the password after a hot restart.
final class LiveDemoCluster implements DemoCluster {
    /// The class uses the first of these apps that the machine can run. They keep no files, so that the students'
    /// sessions can start on any node.
    private static final List<String> CLASS_APPS = List.of("faithful", "hello");

    private static final Duration TOKEN_LIFE = Duration.ofHours(1);

    private record CachedClient(ApiClient client, Instant renewAt) {}

    private final NodeContext node;
    private final RunningNode running;
    private final Map<UserId, CachedClient> clients = new ConcurrentHashMap<>();

    LiveDemoCluster(NodeContext node, RunningNode running) {
        this.node = node;
        this.running = running;
    }

    @Override
    public Optional<AppLink> editor() {
        return editorApp().map(LiveDemoCluster::linkTo);
    }

    private Optional<App> editorApp() {
        return node.settings.catalog().apps().stream()
                .filter(node.apps.kinds::keepsFiles)
                .findFirst();
    }

    @Override
    public AppLink classApp() {
        return linkTo(studentsApp());
    }

    private App studentsApp() {
        List<App> runnable = node.apps.configured.entries().stream()
                .filter(entry -> entry.problem().isEmpty())
                .map(AppCatalog.Entry::app)
                .toList();
        return CLASS_APPS.stream()
                .flatMap(id -> runnable.stream().filter(app -> app.id().value().equals(id)))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the demo's built-in app cannot run"));
    }

    private static AppLink linkTo(App app) {
        return new AppLink(app.id().value(), app.title());
    }

    @Override
    public boolean isUp(String name) {
        OtherNode other = running.cluster().views.current().others().get(new NodeName(name));
        return other == null
                ? node.settings.node().name().value().equals(name)
                : other.state() == OtherNode.State.UP || other.state() == OtherNode.State.DRAINING;
    }

    @Override
    public boolean isUnreachable(String name) {
        View view = running.cluster().views.current();
        OtherNode other = view.others().get(new NodeName(name));
        return other == null ? !view.hasNode(new NodeName(name)) : other.state() == OtherNode.State.UNREACHABLE;
    }

    @Override
    public boolean isDraining(String name) {
        return running.placements()
                .knownNodes()
                .member(new NodeName(name))
                .filter(KnownNode::draining)
                .isPresent();
    }

    @Override
    public void setDraining(String name, boolean isDraining) throws IOException {
        clientOf(DemoUsers.ADMIN).post(ApiProtocol.NODES + "/" + name + (isDraining ? "/drain" : "/undrain"), Map.of());
    }

    @Override
    public List<LiveSession> sessions() {
        View view = running.cluster().views.current();
        return view.sessions().values().stream()
                .filter(session -> session.state().isLive())
                .flatMap(session ->
                        session.owner() instanceof UserId user ? Stream.of(describe(session, user, view)) : Stream.of())
                .toList();
    }

    private LiveSession describe(Session session, UserId owner, View view) {
        boolean hasHome = running.sessions().homes.of(session.key()) instanceof HomeLocation.Local;
        return new LiveSession(
                session.id().toString(),
                owner,
                session.node().value(),
                view.unreachableSince(session).isEmpty(),
                hasHome && !session.isAsleep());
    }

    @Override
    public Optional<String> homeOf(UserId user) {
        return editorApp()
                .map(app -> running.sessions().homes.of(new SessionKey(user, app.id(), SessionKey.DEFAULT_NAME)))
                .flatMap(home -> home instanceof HomeLocation.Local local ? local.node() : Optional.empty())
                .map(NodeName::value);
    }

    @Override
    public Optional<Instant> replicaTime(UserId user) throws IOException {
        JsonNode newest = clientOf(user)
                .get(ApiProtocol.HOMES + "/" + user, JsonNode.class)
                .path("replicas")
                .path(0);
        return Optional.ofNullable(newest.path("at").textValue()).map(Instant::parse);
    }

    @Override
    public int freeSeats() throws IOException {
        List<ClassSize.Room> rooms = clientOf(DemoUsers.ADMIN).list(ApiProtocol.NODES, NodeInfo.class).stream()
                .filter(info -> info.state().equals("up"))
                .map(ClassSize.Room::of)
                .toList();
        return ClassSize.of(
                rooms,
                MachineMemory.CURRENT.meminfoBytes("MemAvailable").orElse(Long.MAX_VALUE),
                studentsApp().demand(),
                editorApp().map(App::demand).orElse(Resources.NONE));
    }

    @Override
    public void startSession(UserId student) throws IOException {
        // A student of an earlier class may still have a session on a stopped node.
        StartRequest request = new StartRequest(classApp().id(), null, null, null, null, true, null, null, null);
        clientOf(student).post(ApiProtocol.SESSIONS, request);
    }

    @Override
    public void stopSession(LiveSession session) throws IOException {
        clientOf(session.owner()).delete(ApiProtocol.SESSIONS + "/" + session.id());
    }

    ApiClient clientOf(UserId user) throws IOException {
        Instant now = node.time.instant();
        CachedClient cached = clients.get(user);
        if (cached != null && now.isBefore(cached.renewAt())) return cached.client();
        if (!node.users.canSignIn(user)) throw new IOException("the user " + user + " cannot sign in");
        Set<Scope> scopes = user.equals(DemoUsers.ADMIN) ? Set.of(Scope.USE, Scope.ADMIN) : Set.of(Scope.USE);
        ApiClient client = ApiClient.withToken(
                new ServerAddress.Web(
                        false, "localhost", URI.create(node.localUrl.join()).getPort()),
                node.users.auth.tokens().create(user, scopes, TOKEN_LIFE).token());
        clients.put(user, new CachedClient(client, now.plus(TOKEN_LIFE.dividedBy(2))));
        return client;
    }
}
