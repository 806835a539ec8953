package org.carrel.session.agent;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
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
import org.carrel.domain.app.App;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.app.Published;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.node.NodeEvent;
import org.carrel.feature.publishing.model.Variables;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.session.Workload;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.http.Header;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.session.kind.WorkingCopy;
import org.carrel.launch.HiddenStart;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.Life;
import org.carrel.launch.Launcher.Listener;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.SessionExtras.Pieces;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings one session from its turn to its first true answer. Blocks; each call on a virtual thread of its own.
final class SessionStart {
    private static final Logger log = LoggerFactory.getLogger(SessionStart.class);
    static final Duration SHORTEST_PAUSE = Duration.ofMillis(2);
    static final Duration LONGEST_PAUSE = Duration.ofMillis(250);
    /// a pause lengthens no start by more than this part of it
    private static final int PART = 64;

    private static final Duration LOOK_EVERY = Duration.ofMillis(100);
    /// A workload that accepts and computes may take its time; its exit is noticed meanwhile.
    private static final Duration ANSWER_PATIENCE = Duration.ofSeconds(10);
    /// Who did not answer in less may just not have come to it.
    private static final Duration TELLING = Duration.ofSeconds(1);

    /// of files of an app: a disk that sleeps needs ten seconds to wake
    private static final Duration APP_TIMEOUT = Duration.ofSeconds(20);

    /// for the files of a published app, before its user is told that they are on their way
    private static final Duration RELEASE_PATIENCE = Duration.ofSeconds(1);

    /// in a session's own directory
    static final String ACCESS_TOKEN = "access-token";

    private static final String ACCESS_TOKEN_VARIABLE = "CARREL_OIDC_ACCESS_TOKEN_FILE";

    private static final String NOTHING_LISTENED = "the app is not listening for connections";
    private static final Set<String> NOBODY_LISTENS = Set.of("Connection refused", "No such file or directory");

    private final AgentParts agentParts;
    private final Views views;
    private final AppCatalog appCatalog;
    private final ExecutorService threads;
    private final ParentKeeper parentKeeper;
    private final FileWait files;
    private final GpuVariables gpus;

    SessionStart(
            AgentParts agentParts,
            Views views,
            AppCatalog appCatalog,
            ExecutorService threads,
            ParentKeeper parentKeeper,
            GpuVariables gpus) {
        this.gpus = gpus;
        this.agentParts = agentParts;
        this.views = views;
        this.appCatalog = appCatalog;
        this.threads = threads;
        this.parentKeeper = parentKeeper;
        this.files = new FileWait(threads, agentParts.reports());
    }

    /// Journals the intent, launches, journals the handle.
    void launch(Session session, App app) throws InterruptedException {
        SessionId id = session.id();
        try {
            agentParts.failpoint().at("before intent");
            KindDriver driver = Optional.ofNullable(agentParts.kinds().get(session.kind()))
                    .orElseThrow(() ->
                            new LaunchException("apps of kind " + session.kind() + " cannot run on " + session.node()));
            Launcher launcher = agentParts.launcher(app);
            if (!isFetched(id, app, launcher)) return;
            if (driver.keepsFiles(app)) {
                Owner user = account(app, driver.runsAs(app, session.owner()), id);
                files.await(id, () -> {
                    launcher.awaitHome(user);
                    return user;
                });
            }
            Endpoint endpoint = app.attachment().isPresent()
                    ? launcher.reach(app.attachment().get().server())
                    : endpoint(driver.listening(app), id);
            Optional<SignOn> signOn = driver.signOn(app, session.owner());
            KindDriver.Secret secret = AgentParts.newSecret();
            Plan plan = plan(
                    driver,
                    session,
                    app,
                    new Site(
                            id,
                            launcher.directory(id).toString(),
                            endpoint,
                            prefix(session, app),
                            secret,
                            session.key().name()));
            SessionRecord record = intent(session, app, endpoint, secret, signOn, plan);
            agentParts.journal().write(record);
            agentParts.disk().works();
            SessionRuntime runtime =
                    new SessionRuntime(record, agentParts.time().instant());
            agentParts.runtimes().put(id, runtime);
            agentParts.failpoint().at("after intent");
            runtime.launching(agentParts.time().instant());
            Pieces outfit = outfit(session, app, plan, isOnesOwn(session, app, driver), launcher);
            LaunchSpec spec = spec(session, app, driver, endpoint, signOn, plan, outfit);
            Handle handle = launcher.launch(app.launching()
                    .published()
                    .map(it -> HiddenStart.of(spec, Variables.withDefaults(it.secrets()), launcher.directory(id)))
                    .orElse(spec));
            agentParts.failpoint().at("after launch");
            // a handle that can't be written is no reason to kill: the scan finds the workload by its marker
            agentParts.keep(runtime, known -> known.launched(handle));
            agentParts.failpoint().at("after handle");
            agentParts.reports().tell(new NodeEvent.Launched(id, agentParts.workload(handle, endpoint)));
        } catch (LaunchException e) {
            notLaunched(session, "could not launch the session: " + e.getMessage());
        } catch (ClosedByInterruptException e) {
            throw new InterruptedException("the agent is shutting down");
        } catch (IOException e) {
            agentParts.disk().failed(e);
            notLaunched(
                    session,
                    agentParts.disk().obstacle().orElse("could not write the session record: " + e.getMessage()));
        } catch (IllegalArgumentException e) {
            // the kind's word for "this app can't be planned": a directory without an app in it, for example
            notLaunched(session, "could not launch the app " + session.app() + ": " + e.getMessage());
        } catch (RuntimeException e) {
            log.error("unexpected error while launching session session={} app={}", id, session.app(), e);
            notLaunched(session, "could not launch the app " + session.app() + ": " + e.getMessage());
        }
    }

    /// with what its app says
    private Pieces outfit(Session session, App app, Plan plan, boolean isOnesOwn, Launcher launcher) {
        Pieces given = agentParts.outfit().of(session, app, prefix(session, app));
        boolean accessToken = given.accessToken() && isOnesOwn;
        Map<String, String> all = new HashMap<>(given.environment());
        all.putAll(plan.environment());
        app.storage()
                .flatMap(agentParts.launcher()::home)
                .ifPresent(home -> all.put(Hosting.DATA_DIRECTORY, home.toString()));
        // Programs cache credentials in HOME, so the app's users must not share it.
        if (app.storage().isPresent())
            all.putIfAbsent(
                    "HOME", launcher.directory(session.id()).resolve("tmp").toString());
        if (accessToken)
            all.put(
                    ACCESS_TOKEN_VARIABLE,
                    launcher.directory(session.id()).resolve(ACCESS_TOKEN).toString());
        gpus.addTo(all, session.gpus(), app.isContained());
        return new Pieces(all, given.labels(), accessToken);
    }

    /// Whether its processes are its user's alone: those of warm, shared, forked and published ones have accounts of
    /// their own, and a server that runs already has its own rules.
    private static boolean isOnesOwn(Session session, App app, KindDriver driver) {
        return session.owner() instanceof UserId
                && app.attachment().isEmpty()
                && app.storage().isEmpty()
                && app.launching().published().isEmpty()
                && driver.runsAs(app, session.owner()).equals(session.owner());
    }

    /// @return false when nobody waits for it any more
    private boolean isFetched(SessionId id, App app, Launcher launcher) throws LaunchException, InterruptedException {
        boolean[] told = {false};
        Launcher.Fetched fetched = percent -> {
            told[0] = true;
            agentParts.reports().tell(new NodeEvent.Fetching(id, OptionalInt.of(percent)));
        };
        launcher.prepare(app, fetched);
        Optional<Published> published = app.launching().published();
        try {
            while (published.isPresent() && !appCatalog.awaitFiles(published.get(), RELEASE_PATIENCE)) {
                if (!isStarting(id)) return false;
                fetched.say(0);
            }
        } catch (IOException lacking) {
            throw new LaunchException(String.valueOf(lacking.getMessage()), lacking);
        }
        if (!told[0]) return true;
        agentParts.reports().tell(new NodeEvent.Fetching(id, OptionalInt.empty()));
        return isStarting(id);
    }

    /// Kinds look into the directory of an app for it.
    private Plan plan(KindDriver driver, Session session, App app, Site site)
            throws LaunchException, InterruptedException {
        FileTimeouts.Work<Plan> plan = () ->
                WorkingCopy.around(parentKeeper.plan(driver, session, app, site), driver, app, session.owner(), site);
        return files.await(
                session.id(),
                () -> app.directory().isPresent()
                        ? agentParts.appFiles().run(Path.of(app.directory().get()), APP_TIMEOUT, plan)
                        : plan.run());
    }

    /// Under which path it is reached.
    private static String prefix(Session session, App app) {
        if (!session.owner().is(Role.SERVICE)) return Addresses.SESSIONS + session.id();
        boolean ownHost = app.service().filter(it -> !it.hosts().isEmpty()).isPresent();
        return ownHost ? "" : Addresses.SERVICES + session.app();
    }

    /// Writes down whose a warm session is from now on, or a seat. Until that is durable nobody enters: after a
    /// crash it would be given to somebody else.
    void claim(Session session, Workload workload) throws InterruptedException {
        SessionId id = session.id();
        Optional<SessionId> shared = Seats.sharedBy(workload);
        SessionRuntime runtime = shared.isPresent()
                ? agentParts.runtimes().computeIfAbsent(id, _ -> seat(session, workload, shared.get()))
                : runtime(id);
        runtime.used(agentParts.time().instant());
        LastUseFile.JUST_NOW.write(agentParts.journal().directory(id), runtime.noted(LastUseFile.JUST_NOW));
        try {
            agentParts.failpoint().at("before claim");
            runtime.change(known -> known.claimed(session), agentParts.journal()::write);
            agentParts.disk().works();
            agentParts.failpoint().at("after claim");
        } catch (ClosedByInterruptException e) {
            throw new InterruptedException("the agent is shutting down");
        } catch (IOException e) {
            agentParts.disk().failed(e);
            String cause = agentParts.disk().obstacle().orElse("could not write the session record: " + e.getMessage());
            agentParts.reports().tell(new NodeEvent.NeverAnswered(id, new End.Failed(cause, List.of())));
            return;
        }
        // it has answered before, and is asked by its user now
        Life life = agentParts.look(workload.handle());
        agentParts
                .reports()
                .tell(
                        goesOn(life)
                                ? new NodeEvent.Answered(id)
                                : new NodeEvent.Gone(id, agentParts.diedStarting(id, life)));
    }

    private SessionRuntime seat(Session session, Workload workload, SessionId shared) {
        SessionRecord record = runtime(shared).record().seat(session.id(), session.demand(), workload.handle());
        return new SessionRuntime(record, agentParts.time().instant());
    }

    private SessionRuntime runtime(SessionId id) {
        return Optional.ofNullable(agentParts.runtimes().get(id))
                .orElseThrow(() -> new IllegalStateException("no record found for session " + id));
    }

    /// Asks until it answers as its kind wants it to, its process ends, or the deadline has passed.
    void probe(Session session, Workload workload) throws InterruptedException {
        SessionId id = session.id();
        SessionRecord record = runtime(id).record();
        Instant deadline = session.state() instanceof Starting starting ? starting.deadline() : Instant.MIN;
        long began = System.nanoTime();
        String last = "the app did not respond";
        while (isStarting(id)) {
            Life life = agentParts.look(workload.handle());
            if (!goesOn(life)) {
                agentParts.reports().tell(new NodeEvent.Gone(id, agentParts.diedStarting(id, life)));
                return;
            }
            Attempt attempt = attempt(workload, record, patience(deadline));
            if (attempt instanceof Attempt.Fine) {
                agentParts.failpoint().at("answered");
                agentParts.reports().tell(new NodeEvent.Answered(id));
                return;
            }
            if (attempt instanceof Attempt.Refused(var why)) {
                agentParts
                        .reports()
                        .tell(new NodeEvent.NeverAnswered(id, new End.Failed(why, agentParts.lastLines(id))));
                return;
            }
            if (attempt instanceof Attempt.Wrong(var why)) last = why;
            // what an attempt cut short by the deadline would have shown, nobody knows: the one before it counts
            if (!agentParts.time().instant().isBefore(deadline)) {
                String cause =
                        "the app was not ready within " + record.startTimeout().toSeconds() + " s: " + last;
                agentParts
                        .reports()
                        .tell(new NodeEvent.NeverAnswered(id, new End.Failed(cause, agentParts.lastLines(id))));
                return;
            }
            awaitNextQuestion(workload.endpoint(), began);
        }
    }

    /// Most of a start passes before there is a socket, and a look for that costs far less than a question. After
    /// `LOOK_EVERY` it is asked all the same: it may have ended.
    private static void awaitNextQuestion(Endpoint endpoint, long began) throws InterruptedException {
        long latest = System.nanoTime() + LOOK_EVERY.toNanos();
        do Thread.sleep(pause(Duration.ofNanos(System.nanoTime() - began)));
        while (endpoint instanceof Endpoint.Unix(var socket)
                && !Files.exists(Path.of(socket))
                && System.nanoTime() - latest < 0);
    }

    /// Between two questions. It grows with what the start has taken so far: a quick start is seen at once, and a slow
    /// one isn't made slower by the asking.
    static Duration pause(Duration waited) {
        Duration part = waited.dividedBy(PART);
        if (part.compareTo(SHORTEST_PAUSE) < 0) return SHORTEST_PAUSE;
        return part.compareTo(LONGEST_PAUSE) < 0 ? part : LONGEST_PAUSE;
    }

    private sealed interface Attempt {
        record Fine() implements Attempt {}

        record Wrong(String why) implements Attempt {}

        /// It has said no, and asking again won't help.
        record Refused(String why) implements Attempt {}

        record CutShort() implements Attempt {}
    }

    private Duration patience(Instant deadline) {
        Duration left = Duration.between(agentParts.time().instant(), deadline);
        return left.compareTo(ANSWER_PATIENCE) < 0 ? left : ANSWER_PATIENCE;
    }

    private Attempt attempt(Workload workload, SessionRecord record, Duration most) throws InterruptedException {
        if (!(workload.endpoint() instanceof Endpoint.Tcp port)) return ask(workload, record, most);
        try {
            return switch (listener(workload.handle(), port)) {
                case WORKLOAD -> ask(workload, record, most);
                case NOBODY -> new Attempt.Wrong(NOTHING_LISTENED);
                case STRANGER -> new Attempt.Wrong("port " + port.port() + " is in use by another process");
            };
        } catch (IOException e) {
            return new Attempt.Wrong(
                    "could not determine which process is using port " + port.port() + ": " + e.getMessage());
        }
    }

    private Attempt ask(Workload workload, SessionRecord record, Duration most) throws InterruptedException {
        Future<Attempt> asked = threads.submit(() -> answer(workload, record, agentParts.inject(record)));
        long patience = most.toNanos() + System.nanoTime();
        try {
            while (true) {
                try {
                    return asked.get(LOOK_EVERY.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    boolean alive = goesOn(agentParts.look(workload.handle()));
                    if (!alive || !isStarting(record.id()))
                        return new Attempt.Wrong("the app stopped during the readiness check");
                    if (System.nanoTime() <= patience) continue;
                    if (most.compareTo(TELLING) < 0) return new Attempt.CutShort();
                    return new Attempt.Wrong(
                            "the app accepted a connection but did not respond within " + most.toSeconds() + " s");
                }
            }
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            String why = String.valueOf(cause instanceof IOException ? cause.getMessage() : cause);
            return new Attempt.Wrong(NOBODY_LISTENS.contains(why) ? NOTHING_LISTENED : why);
        } finally {
            asked.cancel(true);
        }
    }

    private static boolean goesOn(Life life) {
        return life instanceof Life.Alive || life instanceof Life.Resting;
    }

    private Attempt answer(Workload workload, SessionRecord record, List<Header> inject) throws IOException {
        return switch (record.probe()) {
            case Probe.Get(var path, var from, var to) -> {
                int status = ReadinessProbe.ask("GET", workload.endpoint(), path, inject);
                KindDriver driver = agentParts.kinds().get(record.kind());
                Optional<String> refusal = driver == null ? Optional.empty() : driver.refusal(record.served(), inject);
                if (refusal.isPresent()) yield new Attempt.Refused(refusal.get());
                yield status >= from && status <= to
                        ? new Attempt.Fine()
                        : new Attempt.Wrong("the app responded with HTTP status " + status);
            }
            case Probe.Greeting(var begins, var bytes) ->
                ReadinessProbe.greeting(workload.endpoint(), bytes).startsWith(begins)
                        ? new Attempt.Fine()
                        : new Attempt.Wrong("the app's first message did not start with " + begins);
        };
    }

    /// A stranger may have taken the port before the session did; it must never get the session's traffic.
    private Listener listener(Handle handle, Endpoint.Tcp port) throws IOException {
        var launcher = agentParts.launcher(handle);
        return launcher.isPresent() ? launcher.get().listener(handle, port) : Listener.STRANGER;
    }

    private boolean isStarting(SessionId id) {
        View view = views.current();
        return view.session(id)
                .filter(session -> session.state() instanceof Starting)
                .isPresent();
    }

    private void notLaunched(Session session, String cause) throws InterruptedException {
        log.warn("could not launch session session={} app={} cause={}", session.id(), session.app(), cause);
        agentParts
                .reports()
                .tell(new NodeEvent.NotLaunched(
                        session.id(), new End.Failed(cause, agentParts.lastLines(session.id()))));
    }

    private Endpoint endpoint(KindDriver.Listening listening, SessionId id) throws IOException {
        return switch (listening) {
            case SOCKET ->
                new Endpoint.Unix(agentParts.socketDirectory(id).resolve("s").toString());
            case PORT -> new Endpoint.Tcp(freePort());
        };
    }

    /// Free at this moment; whether the session got it is checked before anybody is sent there.
    private static int freePort() throws IOException {
        try (ServerSocket trial = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return trial.getLocalPort();
        }
    }

    private static SessionRecord intent(
            Session session, App app, Endpoint endpoint, KindDriver.Secret secret, Optional<SignOn> signOn, Plan plan) {
        return new SessionRecord(
                session.id(),
                session.key(),
                session.kind(),
                session.demand(),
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

    /// A visitor comes once, whose a warm session will be nobody knows, and a shared one is many's: nothing that one
    /// of them leaves is ever another's. A publisher's code never runs as who uses it.
    private static Owner account(App app, Owner owner, SessionId id) {
        boolean once = app.launching().published().isPresent()
                || owner instanceof Visitor
                || owner.is(Role.WARM)
                || owner.is(Role.SHARED);
        return app.storage().orElse(once ? new Visitor(id.value()) : owner);
    }

    /// Empty until a gateway sends one.
    private static Map<String, String> withAccessToken(Map<String, String> files) {
        Map<String, String> all = new HashMap<>(files);
        all.put(ACCESS_TOKEN, "");
        return all;
    }

    private static LaunchSpec spec(
            Session session,
            App app,
            KindDriver driver,
            Endpoint endpoint,
            Optional<SignOn> signOn,
            Plan plan,
            Pieces outfit) {
        // what a child touches before it is in its own group is counted in its parent's, for as long as it lives: a
        // limit there would end the parent when it has many children
        ResourceLimits limits = session.owner().is(Role.ITSELF)
                ? new ResourceLimits(app.demand().cpuMillis(), 0, 0)
                : app.limits();
        return new LaunchSpec(
                session.id(),
                account(app, driver.runsAs(app, session.owner()), session.id()),
                plan.argv(),
                outfit.environment(),
                plan.directory(),
                endpoint,
                outfit.accessToken() ? withAccessToken(plan.files()) : plan.files(),
                limits,
                app.attachment().flatMap(attached -> signOn.map(SignOn::account)),
                plan.port(),
                app.launching().container(),
                driver.keepsFiles(app),
                outfit.labels(),
                session.gpus());
    }
}
