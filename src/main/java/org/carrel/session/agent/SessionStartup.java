package org.carrel.session.agent;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.http.Header;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Author;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.launch.AppImages;
import org.carrel.launch.EngineRequest;
import org.carrel.launch.EngineWorkloads;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LocalProcesses;
import org.carrel.launch.LocalProcesses.Listener;
import org.carrel.launch.PrivateEnvironment;
import org.carrel.launch.UserHomes;
import org.carrel.session.SessionExtras;
import org.carrel.session.SessionExtras.Pieces;
import org.carrel.session.kind.EditorEnvironment;
import org.carrel.session.kind.JobPlan;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Backend;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.session.kind.SafeStart;
import org.carrel.session.kind.SessionPackages;
import org.carrel.session.kind.WorkingCopy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Launches a session that has left the queue and probes the session until it is ready. The methods block, and each
/// call runs on its own virtual thread.
final class SessionStartup {
    private static final Logger log = LoggerFactory.getLogger(SessionStartup.class);
    static final Duration MIN_PAUSE = Duration.ofMillis(2);
    static final Duration MAX_PAUSE = Duration.ofMillis(250);
    /// The pause between readiness probes is the time already waited, divided by this number. Polling therefore
    /// adds only a small fraction to a session's startup time.
    private static final int PAUSE_DIVISOR = 64;

    private static final Duration LIVENESS_CHECK_INTERVAL = Duration.ofMillis(100);
    /// The timeout for one readiness probe. The timeout is long, because an app may accept a connection and then
    /// compute before it responds. If the app exits, the probe ends early.
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(10);
    /// If a readiness probe's timeout is shorter than this, a missing response proves nothing. The app may simply
    /// not have had enough time.
    private static final Duration MIN_CONCLUSIVE_TIMEOUT = Duration.ofSeconds(1);

    /// The timeout for accessing an app's files. A sleeping disk needs ten seconds to spin up.
    private static final Duration APP_FILES_TIMEOUT = Duration.ofSeconds(20);

    /// How long to wait for a published app's files before telling the user that the files are being downloaded.
    private static final Duration RELEASE_WAIT = Duration.ofSeconds(1);

    /// The name of the access token file in the session's directory.
    static final String ACCESS_TOKEN = "access-token";

    private static final String ACCESS_TOKEN_VARIABLE = "CARREL_OIDC_ACCESS_TOKEN_FILE";

    private static final Message NOT_LISTENING_MESSAGE =
            Message.of("probe.not-listening", "the app is not listening for connections");
    private static final Message NOT_CONNECTED_MESSAGE = Message.of(
                    "engine.not-connected", "the session did not connect to Carrel")
            .then(Message.of("engine.check-address", "ask an administrator to check the setting inside.address"));
    private static final Set<String> NOT_LISTENING_ERRORS = Set.of("Connection refused", "No such file or directory");

    private final AgentContext agentContext;
    private final UserStatuses users;
    private final Views views;
    private final AppCatalog appCatalog;
    private final ExecutorService threads;
    private final ForkParentSupervisor parentSupervisor;
    private final SlowFileWaiter files;
    private final GpuVariables gpus;
    private final SessionExtras sessionExtras;
    private final SessionFolders folders;
    private final AgentContext.Failpoint failpoint;

    SessionStartup(
            AgentContext agentContext,
            UserStatuses users,
            Views views,
            AppCatalog appCatalog,
            ExecutorService threads,
            ForkParentSupervisor parentSupervisor,
            SessionExtras sessionExtras,
            SessionFolders folders,
            AgentContext.Failpoint failpoint) {
        this.gpus = new GpuVariables(agentContext.settings().rules().gpus());
        this.sessionExtras = sessionExtras;
        this.folders = folders;
        this.failpoint = failpoint;
        this.agentContext = agentContext;
        this.users = users;
        this.views = views;
        this.appCatalog = appCatalog;
        this.threads = threads;
        this.parentSupervisor = parentSupervisor;
        this.files = new SlowFileWaiter(threads, agentContext.events());
    }

    /// Writes the session record to the journal, launches the workload, and then adds the workload's handle to the
    /// record.
    void launch(Session session, App app) throws InterruptedException {
        SessionId id = session.id();
        try {
            failpoint.at("before intent");
            KindDriver driver = Optional.ofNullable(agentContext.kinds().get(app.kind()))
                    .orElseThrow(() ->
                            new LaunchException("apps of kind " + app.kind() + " cannot run on " + session.node()));
            Launcher launcher = agentContext.launcher(app);
            if (!awaitDownloads(id, app, launcher)) return;
            Optional<UserHomes> homes = launcher.capability(UserHomes.class);
            if (homes.isPresent() && driver.keepsFiles(app)) {
                Owner user = account(app, driver.runsAs(app, session.owner()), id);
                files.await(id, () -> {
                    homes.get().awaitHome(user);
                    return user;
                });
            }
            if (homes.isPresent() && account(app, driver.runsAs(app, session.owner()), id) instanceof UserId user)
                sessionExtras.observer().beforeLaunch(id, user);
            Launcher.Location location =
                    launcher.locate(id, app, session.isJob() ? Launcher.EndpointType.SOCKET : driver.endpointType(app));
            Endpoint endpoint = location.nodeEndpoint();
            Optional<SignOn> signOn = driver.signOn(app, session.owner());
            KindDriver.Secret secret = AgentContext.newSecret();
            Site site = new Site(
                    id,
                    location.directory(),
                    location.appEndpoint(),
                    prefix(session, app),
                    secret,
                    session.key().name());
            Plan plan = SessionPackages.wrap(plan(driver, session, app, site), driver, app, site);
            if (EditorEnvironment.appliesTo(plan, driver, app)) {
                plan = EditorEnvironment.wrap(plan, site, author(session));
                boolean isSafe = app.choices().made().safe();
                // A job must not run twice.
                if (!session.isJob()) plan = SafeStart.wrap(plan, site, driver.startupFiles(), isSafe);
            }
            SessionRecord record = initialRecord(session, app, endpoint, secret, signOn, plan);
            Optional<EngineWorkloads> engine = launcher.capability(EngineWorkloads.class);
            if (engine.isPresent()) record = record.launched(engine.get().handleOf(id));
            if (session.isJob()) requireStillWanted(session);
            SessionRuntime runtime = recordIntent(session, record);
            if (engine.isPresent()) runtime.recordQueued();
            agentContext.runtimes().put(id, runtime);
            agentContext.saveStopReason(id);
            if (agentContext.settings().capacity().overcommits()) new LaunchSettingsFile(agentContext, id).write(app);
            failpoint.at("after intent");
            if (engine.isEmpty()) runtime.recordLaunch(agentContext.now());
            Pieces extras =
                    buildExtras(session, app, plan, runsAsOwner(session, app, driver), homes, location.directory());
            LaunchSpec spec = spec(session, app, driver, location.appEndpoint(), signOn, plan, extras);
            if (runsAsOwner(session, app, driver))
                spec = withPersonalSecrets(folders.addTo(spec, session), session, app, location.directory());
            Handle handle = launcher.launch(withSecrets(spec, session, app, location.directory()));
            failpoint.at("after launch");
            // Keep the workload even if its handle cannot be saved, because adoption can find the workload by its
            // marker.
            if (!record.handle().equals(Optional.of(handle)))
                agentContext.updateRecord(runtime, known -> known.launched(handle));
            failpoint.at("after handle");
            // Report the wait first, or the page would briefly say that the app is loading.
            if (engine.isPresent() && launcher.status(handle) instanceof WorkloadStatus.Waiting(var queue))
                agentContext.send(new NodeEvent.Queued(id, Optional.of(queue)));
            agentContext.send(new NodeEvent.Launched(id, agentContext.workload(id, handle, endpoint)));
        } catch (LaunchException e) {
            reportLaunchFailure(
                    session, Message.of("launch.failed", "could not launch the session: {detail}", Message.from(e)));
        } catch (ClosedByInterruptException e) {
            throw new InterruptedException("the agent is shutting down");
        } catch (IOException e) {
            agentContext.disk().recordFailure(e);
            reportLaunchFailure(session, explainWriteFailure(e));
        } catch (IllegalArgumentException e) {
            // Kind drivers throw this exception if they cannot plan the launch, for example because the directory
            // contains no app.
            reportLaunchFailure(session, explainLaunchFailure(session, e));
        } catch (RuntimeException e) {
            log.error("unexpected error while launching session session={} app={}", id, session.app(), e);
            reportLaunchFailure(session, explainLaunchFailure(session, e));
        }
    }

    private LaunchSpec withPersonalSecrets(LaunchSpec spec, Session session, App app, String directory)
            throws IOException {
        Map<String, SecretValue> secrets = sessionExtras.personalSecrets().of(session, app);
        if (secrets.isEmpty()) return spec;
        agentContext.journal().recordSecrets(session.id());
        return PrivateEnvironment.add(spec, secrets, Path.of(directory));
    }

    private LaunchSpec withSecrets(LaunchSpec spec, Session session, App app, String directory)
            throws LaunchException, InterruptedException {
        Optional<Published> published = app.launching().published();
        if (published.isEmpty()) return spec;
        try {
            Map<String, SecretValue> secrets = sessionExtras.secrets().of(session, published.get());
            return PrivateEnvironment.wrap(spec, Published.withDefaults(secrets), Path.of(directory));
        } catch (IOException failed) {
            throw new LaunchException(String.valueOf(failed.getMessage()), failed);
        }
    }

    /// Other sessions can be discarded after their launch, but a job may have side effects at once.
    private void requireStillWanted(Session job) throws LaunchException, InterruptedException {
        Optional<End> reason = users.reasonToStop(job);
        if (reason.isPresent()) agentContext.send(new NodeEvent.Stop(job.id(), reason.get()));
        boolean isStopped = agentContext.stopReasons().containsKey(job.id())
                || views.current()
                        .session(job.id())
                        .filter(it -> !it.state().isLive())
                        .isPresent();
        if (reason.isPresent() || isStopped) throw new LaunchException("the job was stopped before its launch");
    }

    private SessionRuntime recordIntent(Session session, SessionRecord record) throws IOException {
        SessionRuntime runtime = session.isJob()
                ? agentContext.queuedJobs().remove(session)
                : new SessionRuntime(record, agentContext.now());
        runtime.change(_ -> record, agentContext.journal()::write);
        agentContext.disk().recordSuccess();
        return runtime;
    }

    private Message explainWriteFailure(IOException failure) {
        return agentContext
                .disk()
                .findProblem()
                .orElse(Message.of(
                        "launch.record-failed", "could not write the session record: {detail}", failure.getMessage()));
    }

    private static Message explainLaunchFailure(Session session, RuntimeException failure) {
        return Message.of(
                "launch.app-failed", "could not launch the app {app}: {detail}", session.app(), Message.from(failure));
    }

    private Author author(Session session) throws InterruptedException {
        return session.owner() instanceof UserId user ? sessionExtras.authors().of(user) : Author.UNKNOWN;
    }

    /// Combines the variables and labels from `SessionExtras` with the environment variables that the app needs.
    private Pieces buildExtras(
            Session session, App app, Plan plan, boolean runsAsOwner, Optional<UserHomes> homes, String directory) {
        Pieces given = sessionExtras.of(session, app, prefix(session, app));
        boolean accessToken = given.accessToken() && runsAsOwner;
        Map<String, String> all = new HashMap<>(given.environment());
        all.putAll(plan.environment());
        app.storage()
                .flatMap(account -> homes.map(it -> it.home(account)))
                .ifPresent(home -> all.put(Hosting.DATA_DIRECTORY, home.toString()));
        // Programs cache credentials in HOME, so the app's users must not share it.
        if (app.storage().isPresent()) all.putIfAbsent("HOME", directory + "/tmp");
        if (accessToken) all.put(ACCESS_TOKEN_VARIABLE, directory + "/" + ACCESS_TOKEN);
        gpus.addTo(all, session.gpus(), app.runsInContainer());
        return new Pieces(all, given.labels(), accessToken);
    }

    /// Returns whether the session runs under its owner's personal system account. The result is false for warm,
    /// shared and forked sessions and for published apps, which all use other accounts. It is also false for
    /// attached apps, whose servers have their own rules.
    private static boolean runsAsOwner(Session session, App app, KindDriver driver) {
        return session.owner() instanceof UserId
                && app.attachment().isEmpty()
                && app.storage().isEmpty()
                && app.launching().published().isEmpty()
                && driver.runsAs(app, session.owner()).equals(session.owner());
    }

    /// Prepares the app and waits for its files, reporting the download progress.
    /// @return false if the start was canceled in the meantime
    private boolean awaitDownloads(SessionId id, App app, Launcher launcher)
            throws LaunchException, InterruptedException {
        boolean[] reportedProgress = {false};
        AppImages.ProgressListener fetched = percent -> {
            reportedProgress[0] = true;
            agentContext.send(new NodeEvent.Fetching(id, OptionalInt.of(percent)));
        };
        Optional<AppImages> images = launcher.capability(AppImages.class);
        if (images.isPresent()) images.get().prepare(app, fetched);
        Optional<Published> published = app.launching().published();
        try {
            while (published.isPresent() && !appCatalog.awaitFiles(published.get(), RELEASE_WAIT)
                    || !appCatalog.awaitEnvironment(app, RELEASE_WAIT)) {
                if (!isStarting(id)) return false;
                fetched.onProgress(0);
            }
        } catch (IOException lacking) {
            throw new LaunchException(String.valueOf(lacking.getMessage()), lacking);
        }
        if (!reportedProgress[0]) return true;
        agentContext.send(new NodeEvent.Fetching(id, OptionalInt.empty()));
        return isStarting(id);
    }

    /// Creates the launch plan, with a timeout. The `KindDriver` reads the app's directory, and that file system
    /// may hang.
    private Plan plan(KindDriver driver, Session session, App app, Site site)
            throws LaunchException, InterruptedException {
        if (session.isJob()) return JobPlan.of(session.job().orElseThrow(), driver, app, site);
        FileTimeouts.Work<Plan> plan = () ->
                WorkingCopy.wrap(parentSupervisor.plan(driver, session, app, site), driver, app, session.owner(), site);
        return files.await(
                session.id(),
                () -> app.localDirectory().isPresent()
                        ? agentContext
                                .appFiles()
                                .run(Path.of(app.localDirectory().get()), APP_FILES_TIMEOUT, plan)
                        : plan.run());
    }

    /// Returns the URL path prefix under which the session is served.
    private static String prefix(Session session, App app) {
        if (!session.owner().is(Role.SERVICE)) return Addresses.SESSION_PREFIX + session.id();
        if (session.publishedApp().isPresent())
            return "/content/" + session.publishedApp().get();
        boolean ownHost = app.service().filter(it -> !it.hosts().isEmpty()).isPresent();
        return ownHost ? "" : Addresses.SERVICE_PREFIX + session.app();
    }

    /// Records the new owner of a warm session or of a seat in a shared session. The user gets access only after
    /// the record is on disk. Otherwise, a crash could lose the assignment, and Carrel could give the same session
    /// to another user.
    void claim(Session session, Workload workload) throws InterruptedException {
        SessionId id = session.id();
        Optional<SessionId> shared = Seats.sharedSessionOf(workload);
        SessionRuntime runtime = shared.isPresent()
                ? agentContext.runtimes().computeIfAbsent(id, _ -> seat(session, workload, shared.get()))
                : runtime(id);
        runtime.recordInput(agentContext.now());
        LastUseFile.JUST_NOW.write(
                agentContext.journal().directory(id), runtime.swapSavedIdleTimes(LastUseFile.JUST_NOW));
        try {
            failpoint.at("before claim");
            runtime.change(known -> known.claimed(session), agentContext.journal()::write);
            agentContext.disk().recordSuccess();
            failpoint.at("after claim");
        } catch (ClosedByInterruptException e) {
            throw new InterruptedException("the agent is shutting down");
        } catch (IOException e) {
            agentContext.disk().recordFailure(e);
            Message cause = explainWriteFailure(e);
            agentContext.send(new NodeEvent.ProbeFailed(id, new End.Failed(cause, List.of())));
            return;
        }
        // The session has already passed its readiness check, so only check that it is still alive.
        Optional<End> end = agentContext.ends().beforeReady(id, agentContext.inspect(workload.handle()));
        agentContext.send(end.isEmpty() ? new NodeEvent.ProbeSucceeded(id) : new NodeEvent.Gone(id, end.get()));
    }

    private SessionRuntime seat(Session session, Workload workload, SessionId shared) {
        SessionRecord record = runtime(shared).record().seat(session.id(), session.demand(), workload.handle());
        return new SessionRuntime(record, agentContext.now());
    }

    private SessionRuntime runtime(SessionId id) {
        return agentContext
                .runtimeOf(id)
                .orElseThrow(() -> new IllegalStateException("no record found for session " + id));
    }

    /// Probes the session until the readiness check succeeds, the process ends, or the deadline passes. On an engine,
    /// the start timeout begins when the workload runs.
    void probe(Session session, Workload workload) throws InterruptedException {
        SessionId id = session.id();
        Optional<EngineWatcher> onEngine = EngineWatcher.of(agentContext, id, workload);
        if (onEngine.isEmpty()) {
            probeUntil(session.state() instanceof Starting starting ? starting.deadline() : Instant.MIN, id, workload);
            return;
        }
        Duration timeout = runtime(id).record().startTimeout();
        do onEngine.get().awaitTurn(() -> isStarting(id));
        while (!probeUntil(agentContext.now().plus(timeout), id, workload));
    }

    /// @return false if the workload is back in an engine's queue, and true if nothing is left to do
    private boolean probeUntil(Instant deadline, SessionId id, Workload workload) throws InterruptedException {
        SessionRecord record = runtime(id).record();
        long startNanos = System.nanoTime();
        Message last = Message.of("probe.no-response", "the app did not respond");
        while (isStarting(id)) {
            WorkloadStatus life = agentContext.inspect(workload.handle());
            if (life instanceof WorkloadStatus.Waiting) return false;
            Optional<End> end = agentContext.ends().beforeReady(id, life);
            if (end.isPresent()) {
                agentContext.send(new NodeEvent.Gone(id, end.get()));
                return true;
            }
            ProbeResult attempt =
                    record.isJob() ? new ProbeResult.Success() : probeOnce(workload, record, probeTimeout(deadline));
            // The user's own startup code may take any time, and only a running session lets the user change it.
            boolean isSlow = attempt instanceof ProbeResult.BackendStarting
                    && agentContext
                            .now()
                            .plus(record.startTimeout().dividedBy(3))
                            .isAfter(deadline);
            if (attempt instanceof ProbeResult.Success || isSlow) {
                failpoint.at("answered");
                agentContext.send(new NodeEvent.ProbeSucceeded(id));
                return true;
            }
            if (attempt instanceof ProbeResult.Refused(var reason)) {
                agentContext.send(new NodeEvent.ProbeFailed(id, new End.Failed(reason, agentContext.lastLines(id))));
                return true;
            }
            if (attempt instanceof ProbeResult.NotReady(var reason)) last = reason;
            // A probe that the deadline cut short is inconclusive, so report the result of the previous probe.
            if (!agentContext.now().isBefore(deadline)) {
                Message cause = last.mapFirst(why -> Message.of(
                        "end.not-ready-because",
                        "the app was not ready within {time}: {why}",
                        record.startTimeout().toSeconds() + " s",
                        why));
                agentContext.send(new NodeEvent.ProbeFailed(id, new End.Failed(cause, agentContext.lastLines(id))));
                return true;
            }
            awaitNextProbe(workload.endpoint(), startNanos);
        }
        return true;
    }

    /// Waits until the next readiness probe is due.
    ///
    /// An app creates its Unix socket late in its startup. Until then, this method only polls for the socket file,
    /// which is much cheaper than probing. It stops polling after `LIVENESS_CHECK_INTERVAL`, so that the caller can
    /// check whether the process has exited.
    private static void awaitNextProbe(Endpoint endpoint, long startNanos) throws InterruptedException {
        long latest = System.nanoTime() + LIVENESS_CHECK_INTERVAL.toNanos();
        do Thread.sleep(pause(Duration.ofNanos(System.nanoTime() - startNanos)));
        while (endpoint instanceof Endpoint.Unix(var socket)
                && !Files.exists(Path.of(socket))
                && System.nanoTime() - latest < 0);
    }

    /// Returns the pause between two readiness probes. The pause grows with the time already waited. Short early
    /// pauses detect a fast app promptly, and longer later pauses put less load on a slow app.
    static Duration pause(Duration waited) {
        Duration part = waited.dividedBy(PAUSE_DIVISOR);
        if (part.compareTo(MIN_PAUSE) < 0) return MIN_PAUSE;
        return part.compareTo(MAX_PAUSE) < 0 ? part : MAX_PAUSE;
    }

    private sealed interface ProbeResult {
        record Success() implements ProbeResult {}

        /// The app's server responds, but the process behind it is still starting.
        record BackendStarting() implements ProbeResult {}

        record NotReady(Message reason) implements ProbeResult {}

        /// The app rejected the session, and retrying will not help.
        record Refused(Message reason) implements ProbeResult {}

        record Inconclusive() implements ProbeResult {}
    }

    private Duration probeTimeout(Instant deadline) {
        Duration left = Duration.between(agentContext.now(), deadline);
        return left.compareTo(PROBE_TIMEOUT) < 0 ? left : PROBE_TIMEOUT;
    }

    private ProbeResult probeOnce(Workload workload, SessionRecord record, Duration timeout)
            throws InterruptedException {
        if (EngineWatcher.of(agentContext, record.id(), workload)
                .filter(it -> !it.isConnected())
                .isPresent()) return new ProbeResult.NotReady(NOT_CONNECTED_MESSAGE);
        if (!(workload.endpoint() instanceof Endpoint.Tcp port)) return probeWithTimeout(workload, record, timeout);
        try {
            return switch (listener(workload.handle(), port)) {
                case WORKLOAD -> probeWithTimeout(workload, record, timeout);
                case NOBODY -> new ProbeResult.NotReady(NOT_LISTENING_MESSAGE);
                case STRANGER ->
                    new ProbeResult.NotReady(
                            Message.of("probe.port-in-use", "port {port} is in use by another process", port.port()));
            };
        } catch (IOException e) {
            return new ProbeResult.NotReady(Message.plain(
                    "could not determine which process is using port " + port.port() + ": " + e.getMessage()));
        }
    }

    private ProbeResult probeWithTimeout(Workload workload, SessionRecord record, Duration timeout)
            throws InterruptedException {
        Future<ProbeResult> asked = threads.submit(() -> {
            SessionRecord current = withReportedSignOn(runtime(record.id()));
            return sendProbe(workload, current, agentContext.injectedHeaders(current));
        });
        long deadlineNanos = timeout.toNanos() + System.nanoTime();
        try {
            while (true) {
                try {
                    return asked.get(LIVENESS_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    boolean alive = isRunning(agentContext.inspect(workload.handle()));
                    if (!alive || !isStarting(record.id()))
                        return new ProbeResult.NotReady(
                                Message.of("probe.stopped", "the app stopped during the readiness check"));
                    if (System.nanoTime() <= deadlineNanos) continue;
                    if (timeout.compareTo(MIN_CONCLUSIVE_TIMEOUT) < 0) return new ProbeResult.Inconclusive();
                    return new ProbeResult.NotReady(Message.of(
                            "probe.timeout",
                            "the app accepted a connection but did not respond within {time}",
                            timeout.toSeconds() + " s"));
                }
            }
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            Message reason = cause instanceof IOException ? Message.from(cause) : Message.plain(String.valueOf(cause));
            return new ProbeResult.NotReady(
                    NOT_LISTENING_ERRORS.contains(reason.text()) ? NOT_LISTENING_MESSAGE : reason);
        } finally {
            asked.cancel(true);
        }
    }

    private static boolean isRunning(WorkloadStatus life) {
        return life instanceof WorkloadStatus.Alive || life instanceof WorkloadStatus.Suspended;
    }

    /// Stores the account that the session reports, so that signing in never has to wait for another machine.
    private SessionRecord withReportedSignOn(SessionRuntime runtime) throws IOException {
        SessionRecord record = runtime.record();
        KindDriver driver = agentContext.kinds().get(record.kind());
        if (driver != null && record.signOn().isEmpty())
            driver.reportedSignOn(agentContext.stateFiles(record))
                    .ifPresent(signOn -> agentContext.updateRecord(runtime, known -> known.withSignOn(signOn)));
        return runtime.record();
    }

    private ProbeResult sendProbe(Workload workload, SessionRecord record, List<Header> inject) throws IOException {
        return switch (record.probe()) {
            case Probe.None _ -> new ProbeResult.Success();
            case Probe.Get(var path, var from, var to) -> {
                int status = ReadinessProbe.requestStatus("GET", workload.endpoint(), path, inject);
                KindDriver driver = agentContext.kinds().get(record.kind());
                Optional<String> refusal = driver == null ? Optional.empty() : driver.refusal(record.served(), inject);
                if (refusal.isPresent()) yield new ProbeResult.Refused(Message.plain(refusal.get()));
                yield status >= from && status <= to
                        ? startBackend(workload.handle(), record, inject)
                        : new ProbeResult.NotReady(
                                Message.of("probe.status", "the app responded with HTTP status {status}", status));
            }
            case Probe.Greeting(var expectedPrefix, var bytes) ->
                ReadinessProbe.readGreeting(workload.endpoint(), bytes).startsWith(expectedPrefix)
                        ? new ProbeResult.Success()
                        : new ProbeResult.NotReady(
                                Message.plain("the app's first message did not start with " + expectedPrefix));
        };
    }

    private ProbeResult startBackend(Handle handle, SessionRecord record, List<Header> inject) throws IOException {
        // An attached server starts another process for each request that it gives up on, so it gets no more requests.
        if (agentContext.isAttached(handle)
                && agentContext.suspensions().isSuspendingKind(record.kind())
                && agentContext.inspect(handle) instanceof WorkloadStatus.Alive)
            return agentContext.activity(handle).isPresent()
                    ? new ProbeResult.Success()
                    : new ProbeResult.BackendStarting();
        KindDriver driver = agentContext.kinds().get(record.kind());
        if (driver == null) return new ProbeResult.Success();
        return switch (driver.startBackend(record.served(), inject, agentContext.stateFiles(record))) {
            case Backend.Started _ -> new ProbeResult.Success();
            case Backend.Starting _ -> new ProbeResult.BackendStarting();
            case Backend.Failed(var reason) -> new ProbeResult.Refused(reason);
        };
    }

    /// Determines which process listens on the port. Another process may have bound the port first, and that
    /// process must never receive the session's traffic.
    private Listener listener(Handle handle, Endpoint.Tcp port) throws IOException {
        var processes = agentContext.capability(handle, LocalProcesses.class);
        return processes.isPresent() ? processes.get().listener(handle, port) : Listener.STRANGER;
    }

    private boolean isStarting(SessionId id) {
        View view = views.current();
        return view.session(id)
                .filter(session -> session.state() instanceof Starting)
                .isPresent();
    }

    private void reportLaunchFailure(Session session, Message cause) throws InterruptedException {
        log.warn("could not launch session session={} app={} cause={}", session.id(), session.app(), cause);
        agentContext.send(
                new NodeEvent.LaunchFailed(session.id(), new End.Failed(cause, agentContext.lastLines(session.id()))));
    }

    private static SessionRecord initialRecord(
            Session session, App app, Endpoint endpoint, KindDriver.Secret secret, Optional<SignOn> signOn, Plan plan) {
        return new SessionRecord(
                session.id(),
                session.key(),
                session.kind(),
                session.demand(),
                app.guarantees(),
                session.node(),
                session.since(),
                endpoint,
                secret,
                plan.inject(),
                plan.probe(),
                signOn,
                app.idle(),
                app.startTimeout(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                app.directory(),
                session.chosen(),
                session.gpus(),
                session.account(),
                session.publishedApp(),
                session.release());
    }

    /// Returns the account that the session runs as. If the app has a storage account, all its sessions use that
    /// account. Otherwise, a session runs as `owner`, except in two cases that get a single-use account:
    ///
    /// - Visitors' sessions, warm sessions and shared sessions. Their leftover files must never reach another user.
    /// - Sessions of published apps. A publisher's code must never run as the user who opens the app.
    private static Owner account(App app, Owner owner, SessionId id) {
        boolean isSingleUse = app.launching().published().isPresent()
                || owner instanceof Visitor
                || owner.is(Role.WARM)
                || owner.is(Role.SHARED);
        return app.storage().orElse(isSingleUse ? new Visitor(id.value()) : owner);
    }

    /// Adds the access token file, which stays empty until a gateway sends a token.
    private static Map<String, String> withAccessToken(Map<String, String> files) {
        Map<String, String> all = new HashMap<>(files);
        all.put(ACCESS_TOKEN, "");
        return all;
    }

    private LaunchSpec spec(
            Session session,
            App app,
            KindDriver driver,
            Endpoint endpoint,
            Optional<SignOn> signOn,
            Plan plan,
            Pieces extras) {
        // A parent process has no hard limits. Memory that a child touches before it moves to its own cgroup is charged
        // to the parent for the child's lifetime, so a limit would kill a parent that has many children.
        ResourceLimits limits = session.owner().is(Role.ITSELF)
                ? new ResourceLimits(app.demand().cpuMillis(), 0, 0)
                : app.limits();
        Map<String, String> environment = new HashMap<>(extras.environment());
        if (agentContext.isCapped(app)) {
            driver.environmentForSleep().forEach(environment::putIfAbsent);
            limits = limits.underCap(
                    agentContext.settings().capacity().total().memoryBytes(),
                    app.guarantees().memory() ? app.demand().memoryBytes() : 0);
        }
        return new LaunchSpec(
                session.id(),
                account(app, driver.runsAs(app, session.owner()), session.id()),
                plan.argv(),
                environment,
                plan.directory(),
                endpoint,
                extras.accessToken() ? withAccessToken(plan.files()) : plan.files(),
                limits,
                app.attachment().flatMap(attached -> signOn.map(SignOn::account)),
                plan.port(),
                app.launching().container(),
                driver.keepsFiles(app),
                extras.labels(),
                session.gpus(),
                app.launching().engine().map(_ -> new EngineRequest(app, session.account())));
    }
}
