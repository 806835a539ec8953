package org.carrel.session.agent.start;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutorService;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.file.FileTimeouts;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Published;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Seats;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.AppImages;
import org.carrel.launch.EngineRequest;
import org.carrel.launch.EngineWorkloads;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.LaunchSettingsFile;
import org.carrel.session.agent.state.SessionRuntime;
import org.carrel.session.agent.steps.Launch;
import org.carrel.session.agent.steps.LaunchExtensions;
import org.carrel.session.agent.steps.SlowFileWaiter;
import org.carrel.session.agent.steps.StartupStep;
import org.carrel.session.agent.storage.LastUseFile;
import org.carrel.session.agent.storage.SessionRecord;
import org.carrel.session.agent.warm.ForkParentSupervisor;
import org.carrel.session.kind.JobPlan;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.session.kind.WorkingCopy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Launches a session that has left the queue, with the help of the [StartupStep]s. The methods block, and each call
/// runs on its own virtual thread.
public final class SessionStartup {
    private static final Logger log = LoggerFactory.getLogger(SessionStartup.class);

    /// The timeout for accessing an app's files. A sleeping disk needs ten seconds to spin up.
    private static final Duration APP_FILES_TIMEOUT = Duration.ofSeconds(20);

    /// How long to wait for a published app's files before telling the user that the files are being downloaded.
    private static final Duration RELEASE_WAIT = Duration.ofSeconds(1);

    private final AgentContext agentContext;
    private final UserStatuses users;
    private final Views views;
    private final AppCatalog appCatalog;

    private final ForkParentSupervisor parentSupervisor;
    private final SlowFileWaiter files;
    private final List<StartupStep> steps;
    private final AgentContext.Failpoint failpoint;

    public SessionStartup(
            AgentContext agentContext,
            UserStatuses users,
            Views views,
            AppCatalog appCatalog,
            ExecutorService threads,
            ForkParentSupervisor parentSupervisor,
            LaunchExtensions extensions,
            AgentContext.Failpoint failpoint) {

        this.failpoint = failpoint;
        this.agentContext = agentContext;
        this.users = users;
        this.views = views;
        this.appCatalog = appCatalog;

        this.parentSupervisor = parentSupervisor;
        this.files = new SlowFileWaiter(threads, agentContext.events());
        this.steps = extensions.allSteps(agentContext, files);
    }

    /// Writes the session record to the journal, launches the workload, and then adds the workload's handle to the
    /// record.
    public void launch(Session session, App app) throws InterruptedException {
        SessionId id = session.id();
        try {
            failpoint.at("before intent");
            KindDriver driver = Optional.ofNullable(agentContext.kinds().get(app.kind()))
                    .orElseThrow(() ->
                            new LaunchException("apps of kind " + app.kind() + " cannot run on " + session.node()));
            Launcher launcher = agentContext.launcher(app);
            if (awaitDownloads(id, app, launcher))
                runSteps(new Launch(session, app, driver, launcher, agentContext.journal()::recordSecrets));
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

    private void runSteps(Launch launch) throws LaunchException, IOException, InterruptedException {
        Session session = launch.session();
        App app = launch.app();
        for (StartupStep step : steps) step.prepare(launch);

        var type = session.purpose().servesApp() ? launch.driver().endpointType(app) : Launcher.EndpointType.SOCKET;
        Launcher.Location location = launch.launcher().locate(session.id(), app, type);
        Optional<SignOn> signOn = launch.driver().signOn(app, session.owner());
        Site site = new Site(
                session.id(),
                location.directory(),
                location.appEndpoint(),
                prefix(session, app),
                AgentContext.newSecret(),
                session.key().name());
        Plan plan = switch (session.purpose()) {
            case Job job -> JobPlan.of(job, launch.driver(), app, site);
            case Purpose.Interactive _,
                    Purpose.Early _,
                    Purpose.Warm _,
                    Purpose.Shared _,
                    Purpose.ForkParent _,
                    Purpose.Replica _,
                    Purpose.ApiProcess _ -> planApp(launch.driver(), session, app, site);
        };
        for (StartupStep step : steps) plan = step.plan(launch, site, plan);

        var connection = new SessionRecord.Connection(
                location.nodeEndpoint(), site.secret(), plan.inject(), plan.probe(), signOn);
        SessionRuntime runtime = recordIntent(launch, connection);
        LaunchSpec spec = initialSpec(launch, site, signOn, plan);
        for (StartupStep step : steps) spec = step.complete(launch, site, spec);
        start(launch.launcher(), spec, runtime);
    }

    private void start(Launcher launcher, LaunchSpec spec, SessionRuntime runtime)
            throws LaunchException, InterruptedException {
        SessionId id = spec.id();
        Handle handle = launcher.launch(spec);
        failpoint.at("after launch");
        // Keep the workload even if its handle cannot be saved, because adoption can find the workload by its marker.
        SessionRecord record = runtime.record();
        if (!record.handle().equals(Optional.of(handle)))
            agentContext.updateRecord(runtime, known -> known.launched(handle));
        failpoint.at("after handle");
        // Report the wait first, or the page would briefly say that the app is loading.
        if (launcher.capability(EngineWorkloads.class).isPresent()
                && launcher.status(handle) instanceof WorkloadStatus.Waiting(var queue))
            agentContext.send(new NodeEvent.Queued(id, Optional.of(queue)));
        agentContext.send(new NodeEvent.Launched(
                id, agentContext.workload(id, handle, record.connection().endpoint())));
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

    private SessionRuntime recordIntent(Launch launch, SessionRecord.Connection connection)
            throws LaunchException, IOException, InterruptedException {
        Session session = launch.session();
        SessionId id = session.id();
        Optional<EngineWorkloads> engine = launch.launcher().capability(EngineWorkloads.class);
        SessionRecord planned = SessionRecord.of(session, connection, SessionRecord.AppSettings.of(launch.app()));
        SessionRecord record =
                engine.map(it -> planned.launched(it.handleOf(id))).orElse(planned);
        SessionRuntime runtime;
        if (session.purpose().runsAtMostOnce()) {
            requireStillWanted(session);
            runtime = agentContext.queuedJobs().remove(session);
        } else runtime = new SessionRuntime(record, agentContext.now());
        runtime.change(_ -> record, agentContext.journal()::write);
        agentContext.disk().recordSuccess();
        if (engine.isPresent()) runtime.recordQueued();
        agentContext.runtimes().put(id, runtime);
        agentContext.saveStopReason(id);
        if (agentContext.settings().capacity().overcommits())
            new LaunchSettingsFile(agentContext, id).write(launch.app());
        failpoint.at("after intent");
        if (engine.isEmpty()) runtime.recordLaunch(agentContext.now());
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
                if (!views.current().isStarting(id)) return false;
                fetched.onProgress(0);
            }
        } catch (IOException lacking) {
            throw new LaunchException(String.valueOf(lacking.getMessage()), lacking);
        }
        if (!reportedProgress[0]) return true;
        agentContext.send(new NodeEvent.Fetching(id, OptionalInt.empty()));
        return views.current().isStarting(id);
    }

    /// Creates the launch plan, with a timeout. The `KindDriver` reads the app's directory, and that file system
    /// may hang.
    private Plan planApp(KindDriver driver, Session session, App app, Site site)
            throws LaunchException, InterruptedException {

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
    public void claim(Session session, Workload workload) throws InterruptedException {
        SessionId id = session.id();
        Optional<SessionId> shared = Seats.sharedSessionOf(workload);
        SessionRuntime runtime = shared.isPresent()
                ? agentContext.runtimes().computeIfAbsent(id, _ -> seat(session, workload, shared.get()))
                : agentContext.runtime(id);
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
        SessionRecord record =
                agentContext.runtime(shared).record().seat(session.id(), session.demand(), workload.handle());
        return new SessionRuntime(record, agentContext.now());
    }

    private void reportLaunchFailure(Session session, Message cause) throws InterruptedException {
        log.warn("could not launch session session={} app={} cause={}", session.id(), session.app(), cause);
        agentContext.send(
                new NodeEvent.LaunchFailed(session.id(), new End.Failed(cause, agentContext.lastLines(session.id()))));
    }

    private static LaunchSpec initialSpec(Launch launch, Site site, Optional<SignOn> signOn, Plan plan) {
        Session session = launch.session();
        App app = launch.app();
        var program = new LaunchSpec.Program(plan.argv(), plan.environment(), plan.directory(), plan.files());
        var options = new LaunchSpec.Options(
                app.attachment().flatMap(_ -> signOn.map(SignOn::account)),
                plan.port(),
                app.launching().container(),
                Map.of(),
                session.spec().gpus(),
                app.launching().engine().map(_ -> new EngineRequest(app, session.account(), session.purpose())));
        var storage = new LaunchSpec.Storage(launch.driver().keepsFiles(app), List.of());
        return new LaunchSpec(session.id(), launch.account(), program, site.endpoint(), app.limits(), options, storage);
    }
}
