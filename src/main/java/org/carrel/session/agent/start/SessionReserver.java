package org.carrel.session.agent.start;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.app.Service;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.JobKeys;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.session.Homes;
import org.carrel.session.StartResult;
import org.carrel.session.agent.monitor.GuestMonitor;
import org.carrel.session.agent.monitor.SessionMonitor;
import org.carrel.session.agent.permissions.SessionApps;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.AgentEventLoop;
import org.carrel.session.agent.state.SessionRuntime;
import org.carrel.session.agent.warm.WarmSessionSupervisor;
import org.carrel.session.kind.JobPlan;
import org.carrel.session.kind.KindDriver;

/// Handles requests for new sessions on this node. It reports any problem that prevents the start, and otherwise asks
/// the event loop to reserve a session.
public record SessionReserver(
        AgentContext agentContext,
        UserStatuses users,
        ViewPublisher viewPublisher,
        AppCatalog appCatalog,
        SessionApps sessionApps,
        AgentEventLoop eventLoop,
        GuestMonitor guests,
        SessionMonitor sessionMonitor,
        WarmSessionSupervisor warmSupervisor) {

    /// See `Agent.start`.
    public StartResult start(SessionKey key, RequestId requestId) throws InterruptedException {
        Optional<AppCatalog.Entry> entry = appCatalog.find(key);
        Optional<Message> problem = findProblem(key, entry, Selection.NONE, Purpose.of(key));
        if (entry.isEmpty() || problem.isPresent()) {
            // Return an existing session even if new sessions cannot start.
            Optional<Session> live = findLiveSession(key);
            return live.isPresent()
                    ? new StartResult.Existing(live.get())
                    : new StartResult.Impossible(problem.orElseThrow());
        }
        App app = entry.get().app().withSelection(Selection.NONE);
        return start(key, app, requestId, warmFingerprint(app));
    }

    /// Returns the `AppFingerprint` that a warm session must have to be assigned to a user (see
    /// `NodeEvent.Start.warm`). This method also checks that the app's warm sessions are still alive.
    private Optional<String> warmFingerprint(App app) throws InterruptedException {
        Optional<String> fingerprint = warmSupervisor.fingerprint(app);
        if (fingerprint.isPresent()) sessionMonitor.checkWarmSessions(app.id());
        return fingerprint;
    }

    private Optional<Message> findProblem(
            SessionKey key, Optional<AppCatalog.Entry> entry, Selection selection, Purpose purpose) {
        AppId app = key.app();
        if (entry.isEmpty())
            return Optional.of(Message.of(
                    "start.no-app-on-node",
                    "app {app} was not found on {node}; check the list of apps",
                    app,
                    agentContext.settings().node()));
        boolean service = entry.get().app().service().isPresent();
        if (service && !isLocalReplica(key, entry.get().app()))
            return Optional.of(Message.plain(
                    app + " is a service; only an administrator can start it, by running `carrel launch`"));
        if (key.owner() instanceof Visitor
                && entry.get().app().audience().visitors().isEmpty())
            return Optional.of(Message.plain(app + " is not open to anonymous visitors"));
        if (key.owner() instanceof UserId user
                && AccessPolicy.isUndecided(user, entry.get().app().audience(), users))
            return Optional.of(Message.plain(
                    agentContext.settings().node() + " does not have the current settings yet; try again later"));
        boolean isApiProcess = ServiceKeys.isApiProcess(key)
                && entry.get().app().launching().published().isPresent();
        if (!service && !isApiProcess && !(key.owner() instanceof UserId || key.owner() instanceof Visitor))
            return Optional.of(Message.plain(app + " is not a service"));
        App wanted = entry.get().app();
        Optional<KindDriver> kind = Optional.ofNullable(agentContext.kinds().get(wanted.kind()));
        return entry.get()
                .problem()
                .or(agentContext.disk()::findProblem)
                .or(() -> wanted.choices()
                        .validationError(selection)
                        .map(no -> Message.of(
                                "choice.on-node",
                                "on {node} {why}",
                                agentContext.settings().node(),
                                no)))
                .or(() -> switch (purpose) {
                    case Job _ -> jobProblem(key, wanted, kind, selection);
                    case Purpose.Interactive _,
                            Purpose.Early _,
                            Purpose.Warm _,
                            Purpose.Shared _,
                            Purpose.ForkParent _,
                            Purpose.Replica _,
                            Purpose.ApiProcess _ -> Optional.empty();
                })
                .or(() -> AttachedSessionRules.findProblem(key, wanted, kind, viewPublisher.current()));
    }

    private static Optional<Message> jobProblem(
            SessionKey key, App app, Optional<KindDriver> kind, Selection selection) {

        boolean isAllowed = JobKeys.hasJobName(key)
                && key.owner() instanceof UserId
                && kind.filter(it -> JobPlan.isAllowed(it, app.withSelection(selection)))
                        .isPresent();
        return isAllowed ? Optional.empty() : Optional.of(Job.NOT_ALLOWED);
    }

    private boolean isLocalReplica(SessionKey key, App app) {
        int maxReplicas = Math.max(1, app.service().map(Service::perNode).orElse(0));
        return IntStream.rangeClosed(1, maxReplicas)
                .anyMatch(number -> key.equals(
                        ServiceKeys.of(app.id(), agentContext.settings().node(), number)));
    }

    /// Handles a placement request. See `Reservations`.
    public Optional<NodeAnswer> answer(PlacementCall call) throws InterruptedException {
        return switch (call) {
            case PlacementCall.Query(var ask, var selection, var purpose) -> {
                Optional<AppCatalog.Entry> entry = appCatalog.find(ask.key());
                Optional<Message> problem = findProblem(ask.key(), entry, selection, purpose);
                if (entry.isPresent())
                    guests.expect(ask.key().owner(), entry.get().app());
                // Warm sessions have the default options, so they cannot serve a request for other options.
                boolean usesDefaults = entry.filter(it ->
                                !it.app().choices().withoutDefaults(selection).isEmpty())
                        .isEmpty();
                NodeEvent.Query query = purpose.isUnclaimed() ? ask.forEarlyStart() : ask;
                yield eventLoop
                        .request(
                                entry.isPresent() && problem.isEmpty()
                                        ? withCharge(query, entry.get().app().withSelection(selection))
                                        : query)
                        .map(answer -> answer instanceof NodeAnswer.Report report
                                ? (usesDefaults ? report : report.withoutWarm())
                                        .withProblem(problem.or(() -> earlyStartProblem(query, report)))
                                : answer);
            }
            case PlacementCall.Reserve reserve -> reserve(reserve);
            case PlacementCall.Withdraw(var withdraw) -> eventLoop.request(withdraw);
            case PlacementCall.ForKeyLock other ->
                throw new IllegalArgumentException(
                        "internal error: the agent received a lock request, which agents do not handle: " + other);
            case PlacementCall.ForQuota other ->
                throw new IllegalArgumentException(
                        "internal error: the agent received a quota request, which agents do not handle: " + other);
        };
    }

    /// A query names the app's demand. Only this node knows what it would charge, whatever the sender's version.
    private NodeEvent.Query withCharge(NodeEvent.Query query, App app) {
        NodeLoad load = viewPublisher.current().nodes().getFirst().load();
        return query.withDemand(load.charge(agentContext.withLocalGuarantees(app.withDemand(query.demand()))));
    }

    /// A problem ends the placement at once, whereas a lack of capacity would make it wait.
    private static Optional<Message> earlyStartProblem(NodeEvent.Query query, NodeAnswer.Report report) {
        boolean isNeeded = !report.hasRoom() || report.waitersAhead() > 0;
        return query.isEarlyStart() && isNeeded ? Optional.of(Message.plain("no spare capacity")) : Optional.empty();
    }

    /// If a course started the session early, makes it an ordinary session. The record is written before the first
    /// request passes, because a restarted node would otherwise stop the session as unopened.
    /// @return false if the session is no longer ready, or if the node is too busy to decide
    public boolean markOpened(SessionId id) throws InterruptedException {
        SessionRuntime runtime = agentContext.runtimes().get(id);
        if (runtime == null || !runtime.record().isUnopened()) return true;
        Instant now = agentContext.now();
        runtime.recordInput(now);
        runtime.recordOpened();
        Optional<Session> opened = eventLoop
                .request(new NodeEvent.Opened(id))
                .flatMap(answer -> answer instanceof NodeAnswer.Current(var session) ? session : Optional.empty())
                .filter(session -> !session.isUnopened());
        opened.ifPresent(session -> agentContext.updateRecord(
                runtime, known -> known.isUnopened() ? known.claimed(session).ready(now) : known));
        return opened.isPresent();
    }

    private Optional<NodeAnswer> reserve(PlacementCall.Reserve reserve) throws InterruptedException {
        SessionKey key = reserve.key();
        Optional<AppCatalog.Entry> entry = appCatalog.find(key);
        Optional<Message> problem = findProblem(key, entry, reserve.selection(), reserve.purpose());
        if (entry.isPresent() && problem.isEmpty()) {
            guests.expect(key.owner(), entry.get().app());
            App app = entry.get().app().withSelection(reserve.selection());
            Optional<String> fingerprint =
                    reserve.purpose().mayUseWarmProcess() ? warmFingerprint(app) : Optional.empty();
            return requestSession(
                    app,
                    reserve.event(
                            agentContext.withLocalGuarantees(app),
                            AgentContext.newId(),
                            fingerprint,
                            newSharedSessionId(app, fingerprint),
                            users.accountOf(key.owner())));
        }
        return Optional.of(findLiveSession(key)
                .<NodeAnswer>map(NodeAnswer.Existing::new)
                .orElseGet(() -> new NodeAnswer.Impossible(problem.orElseThrow())));
    }

    /// @param fingerprint the fingerprint that a warm session must have to be claimed; see `NodeEvent.Start.warm`
    public StartResult start(SessionKey key, App app, RequestId requestId, Optional<String> fingerprint)
            throws InterruptedException {
        guests.expect(key.owner(), app);
        NodeEvent event = new NodeEvent.Start(
                key,
                agentContext.withLocalGuarantees(app),
                AgentContext.newId(),
                requestId.value(),
                fingerprint,
                newSharedSessionId(app, fingerprint),
                users.accountOf(key.owner()),
                Purpose.of(key));
        return requestSession(app, event)
                .map(SessionReserver::toStartResult)
                .orElseGet(() -> new StartResult.Impossible(AgentEventLoop.BUSY));
    }

    /// Repeats the checks for a job that was queued before a restart, and lets the job start. The job's reservation
    /// expires if its home is not checked in time.
    /// @return false if the home is still being checked
    public boolean resume(Session job, Homes homes) throws InterruptedException {
        if (!isReserved(job) || users.isOwnerGone(job)) return true;
        if (!homes.awaitChecked(job.key())) return false;
        Optional<AppCatalog.Entry> entry = appCatalog.find(job.key());
        Optional<Message> problem = findProblem(job.key(), entry, job.spec().chosen(), job.purpose())
                .or(() -> homes.homeProblem(job.key()));
        if (problem.isPresent()) {
            eventLoop.send(new NodeEvent.Stop(job.id(), new End.Failed(problem.get(), List.of())));
            return true;
        }
        App app = entry.orElseThrow().app().withSelection(job.spec().chosen());
        sessionApps.recordStart(job, app);
        eventLoop.send(new NodeEvent.Resumed(job.id(), agentContext.withLocalGuarantees(app)));
        return true;
    }

    private boolean isReserved(Session session) {
        return viewPublisher
                .current()
                .session(session.id())
                .filter(it -> it.state() instanceof SessionState.Reserved)
                .isPresent();
    }

    private Optional<NodeAnswer> requestSession(App app, NodeEvent event) throws InterruptedException {
        Optional<NodeAnswer> answer = eventLoop.request(event);
        if (answer.isPresent() && answer.get() instanceof NodeAnswer.Granted(var session)) {
            sessionApps.recordStart(session, app);
            if (session.purpose().runsAtMostOnce()) agentContext.queuedJobs().add(session);
        }
        return answer;
    }

    /// If several users share each process of the app, returns an ID to use in case a new shared process is needed.
    /// See `NodeEvent.Start`.
    private static Optional<SessionId> newSharedSessionId(App app, Optional<String> fingerprint) {
        return fingerprint.filter(_ -> app.launching().seats() > 1).map(_ -> AgentContext.newId());
    }

    private static StartResult toStartResult(NodeAnswer answer) {
        return switch (answer) {
            case NodeAnswer.Granted(var session) -> new StartResult.Granted(session);
            case NodeAnswer.Existing(var session) -> new StartResult.Existing(session);
            case NodeAnswer.Full(var shortage, var retryAfter) ->
                new StartResult.Full(Message.plain(shortage), retryAfter);
            case NodeAnswer.Draining() -> new StartResult.Draining();
            case NodeAnswer.Impossible(var reason) -> new StartResult.Impossible(reason);
            // A local start request has no fencing token and is never withdrawn.
            case NodeAnswer.Superseded superseded ->
                throw new IllegalStateException(
                        "internal error: a start request without a fencing token received an unexpected response: "
                                + superseded);
            case NodeAnswer.Restarted restarted ->
                throw new IllegalStateException(
                        "internal error: a start request without an epoch received an unexpected response: "
                                + restarted);
            case NodeAnswer.Withdrawn withdrawn ->
                new StartResult.Impossible(
                        Message.of("start.withdrawn", "this request was canceled; start the session again"));
            case NodeAnswer.Report report ->
                throw new IllegalStateException("unexpected response to a start request: " + report);
            case NodeAnswer.Current now ->
                throw new IllegalStateException("unexpected response to a start request: " + now);
            case NodeAnswer.Nothing nothing -> throw new IllegalStateException("no response to a start request");
        };
    }

    private Optional<Session> findLiveSession(SessionKey key) {
        return viewPublisher
                .current()
                .table()
                .ofKey(key)
                .filter(session -> session.state().isLive())
                .findFirst();
    }
}
