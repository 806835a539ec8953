package org.carrel.launch.engine;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.WriteFault;
import org.carrel.cluster.trust.PinnedServerKey;
import org.carrel.domain.Require;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.AppImages;
import org.carrel.launch.EngineRequest;
import org.carrel.launch.EngineWorkloads;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Signal;
import org.carrel.launch.StartupFiles;
import org.carrel.launch.Usage;
import org.carrel.launch.WorkloadLog;
import org.carrel.launch.inside.InsideCredentials;
import org.carrel.launch.inside.NodeDialer;

/// Runs sessions on an [Engine] (docs/adr/0066). The engine starts `carrel inside` beside each app, and that program
/// dials this launcher's [InsideServer].
public final class EngineLauncher implements Launcher, EngineWorkloads, StartupFiles, AppImages {
    private static final int HANDLE_VERSION = 1;
    private static final String APP_SOCKET = "/run/s";
    private static final int SECRET_BYTES = 32;
    /// This covers a restart of the node. A longer wait would keep the job's resources from other users.
    private static final Duration REPORT_TIMEOUT = Duration.ofMinutes(1);

    private final Engine engine;
    private final EngineStore store;
    private final EngineLauncherSettings settings;
    private final EngineSession.Context context;
    private final Map<SessionId, EngineSession> sessions = new ConcurrentHashMap<>();
    private final Set<SessionId> submitting = ConcurrentHashMap.newKeySet();
    private final String fingerprint;
    private final InsideServer server;
    private final EngineCleaner cleaner;

    /// @param engine an engine that was opened with the store's installation ID. The caller closes it after the
    ///     launcher
    public EngineLauncher(Engine engine, EngineStore store, EngineLauncherSettings settings, InstantSource time)
            throws IOException {
        this.engine = engine;
        this.store = store;
        this.settings = settings;
        context = new EngineSession.Context(engine, store, settings, time);
        Files.createDirectories(settings.sockets());
        WriteFault.ensurePermissions(settings.sockets(), "rwx------");
        PinnedServerKey key = store.key(time.instant());
        try {
            fingerprint = NodeDialer.fingerprint(key.certificate());
        } catch (CertificateException e) {
            throw new IOException(e);
        }
        // The records are loaded before the port opens, because the port disowns every session that it cannot find.
        store.readAll().forEach((id, record) -> {
            sessions.put(id, new EngineSession(id, record, EngineStatusRules.RESTART_GRACE, context));
            if (record.needsTracking())
                engine.track(id, record.intent().user(), record.intent().submittedAt());
        });
        server = new InsideServer(settings.listen(), key.context(), this::find);
        for (EngineSession session : sessions.values())
            if (session.record().stage() == EngineRecord.Stage.STARTED) session.listen();
        cleaner = new EngineCleaner(engine, store, sessions, submitting);
    }

    @Override
    public String name() {
        return engine.name();
    }

    /// Claims every app, so that no other launcher ever runs a user's code beside Carrel on this node.
    @Override
    public boolean supports(App app) {
        return true;
    }

    @Override
    public Optional<String> problem(App app) {
        return runsHere(app) ? engine.problem(app) : Optional.empty();
    }

    @Override
    public Optional<String> contentVersion(App app) {
        return Optional.empty();
    }

    /// Downloads nothing, because the engine pulls images while the session waits.
    @Override
    public void prepare(App app, ProgressListener progress) throws LaunchException {
        if (!runsHere(app)) throw wrongEngine();
    }

    @Override
    public Location locate(SessionId id, App app, EndpointType type) {
        Require.require(type == EndpointType.SOCKET, "a session on an engine must be reached through a socket");
        String directory = engine.directory(id);
        return new Location(
                directory,
                new Endpoint.Unix(directory + APP_SOCKET),
                new Endpoint.Unix(settings.socket(id).toString()));
    }

    @Override
    public Handle handleOf(SessionId id) {
        return new Handle(name(), HANDLE_VERSION, Map.of("session", id.value()));
    }

    @Override
    public Handle launch(LaunchSpec spec) throws LaunchException, InterruptedException {
        SessionId id = spec.id();
        EngineRequest request =
                spec.options().engine().filter(it -> runsHere(it.app())).orElseThrow(this::wrongEngine);
        // An engine may choose a random directory, so it is not asked a second time.
        if (!(spec.endpoint() instanceof Endpoint.Unix(var socket)) || !socket.endsWith(APP_SOCKET))
            throw new LaunchException(
                    "the app must listen on the socket in its own directory, not on " + spec.endpoint());
        String directory = socket.substring(0, socket.length() - APP_SOCKET.length());
        String secret = RandomBytes.hex(SECRET_BYTES);
        EngineSession session =
                create(id, EngineRecord.of(spec, request, secret, context.time().instant()));
        var credentials = new InsideCredentials(
                settings.host(),
                settings.port() == 0 ? port() : settings.port(),
                fingerprint,
                id.value(),
                secret,
                settings.orphanTimeout(),
                REPORT_TIMEOUT);
        submitting.add(id);
        sessions.put(id, session);
        try {
            engine.submit(new Submission(spec, request, directory, credentials.format()));
            return handleOf(id);
        } catch (LaunchException e) {
            session.output().markFinal();
            session.update(it -> it.removed().forgotten());
            throw e;
        } catch (RuntimeException e) {
            session.end(new WorkloadStatus.Vanished());
            throw e;
        } finally {
            submitting.remove(id);
        }
    }

    private EngineSession create(SessionId id, EngineRecord record) throws LaunchException {
        try {
            store.create(id, record);
            return new EngineSession(id, record, Duration.ZERO, context);
        } catch (FileAlreadyExistsException e) {
            throw new LaunchException("session " + id + " was already started", e);
        } catch (IOException e) {
            throw new LaunchException("could not write the session record: " + e.getMessage(), e);
        }
    }

    /// A session without a record was never submitted.
    @Override
    public WorkloadStatus status(Handle handle) {
        return find(id(handle)).map(EngineSession::status).orElseGet(WorkloadStatus.Vanished::new);
    }

    @Override
    public List<Found> scan() {
        return sessions.keySet().stream()
                .map(id -> new Found(id, handleOf(id)))
                .filter(it -> !EngineStatusRules.isEnd(status(it.handle())))
                .toList();
    }

    @Override
    public boolean isConnected(Handle handle) {
        return find(id(handle)).filter(EngineSession::isConnected).isPresent();
    }

    @Override
    public Optional<Instant> timeLimit(Handle handle) {
        return engine.timeLimit(id(handle));
    }

    @Override
    public void signal(Handle handle, Signal signal) throws IOException {
        EngineSession session = sessions.get(id(handle));
        if (session != null) session.signal(signal);
    }

    @Override
    public Usage usage(Handle handle) throws IOException {
        return requests(id(handle)).usage();
    }

    @Override
    public Map<String, String> readStateFiles(SessionId id, String pattern) throws IOException {
        return requests(id).readStateFiles(pattern);
    }

    @Override
    public boolean hasFile(SessionId id, String name) {
        return find(id).map(EngineSession::record)
                .filter(it -> !it.hasEnded() && it.intent().files().contains(name))
                .isPresent();
    }

    @Override
    public void replaceFile(SessionId id, String name, String text) throws IOException {
        if (!hasFile(id, name)) throw new IOException("session " + id + " has no startup file named " + name);
        requests(id).replaceFile(name, text);
    }

    @Override
    public WorkloadLog output(SessionId id) {
        return find(id).<WorkloadLog>map(EngineSession::output).orElse(WorkloadLog.EMPTY);
    }

    /// Returns without waiting for the engine. The pod or job is removed in the background.
    @Override
    public void clean(SessionId id, Handle handle) throws IOException {
        EngineSession session = sessions.get(id);
        if (session == null) return;
        session.end(new WorkloadStatus.Vanished());
        cleaner.wake();
        session.socket().delete();
    }

    @Override
    public void forget(SessionId id) throws IOException {
        EngineSession session = sessions.get(id);
        if (session == null) return;
        if (!EngineStatusRules.isEnd(session.status())) throw new IOException("session " + id + " is still running");
        session.socket().delete();
        session.output().delete();
        session.update(EngineRecord::forgotten);
        cleaner.wake();
    }

    /// Also offers the interfaces of the engine, such as `AlertSource` and [EngineChoices].
    @Override
    public <T> Optional<T> capability(Class<T> type) {
        return Stream.of(this, engine).filter(type::isInstance).map(type::cast).findFirst();
    }

    /// Returns the port on which the launcher listens.
    public int port() {
        return server.port();
    }

    /// Returns the number of open connections to apps. They continue after `close`, so that the old process can finish
    /// them after a hot restart.
    public int openStreams() {
        return sessions.values().stream()
                .mapToInt(it -> it.socket().openStreams())
                .sum();
    }

    @Override
    public void close() {
        server.close();
        cleaner.close();
        sessions.values().forEach(EngineSession::close);
    }

    private boolean runsHere(App app) {
        return app.launching().engine().filter(it -> it.engine().equals(name())).isPresent();
    }

    private LaunchException wrongEngine() {
        return new LaunchException("this node runs only apps with `engine: " + name() + "`");
    }

    private Optional<EngineSession> find(SessionId id) {
        return Optional.ofNullable(sessions.get(id));
    }

    private InsideRequests requests(SessionId id) throws IOException {
        return find(id).orElseThrow(() -> new IOException("session " + id + " is not running"))
                .requests();
    }

    private static SessionId id(Handle handle) {
        return new SessionId(handle.fields().getOrDefault("session", ""));
    }
}
