package org.carrel.web.rest;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.carrel.api.ApiProtocol;
import org.carrel.api.SessionInfo;
import org.carrel.api.StartRequest;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.End;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.session.SessionRequest;
import org.carrel.session.Sessions;
import org.carrel.session.StartResult;
import org.carrel.session.Starts;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the REST endpoints that start, list, extend and stop sessions, and that return their logs. A session is
/// visible only to its owner and to administrators. For published apps, `LogReaders` determines who may read the log,
/// and who may see the processes of an API.
public record SessionResources(
        Starts starts,
        Sessions sessions,
        EndedSessionLogs pastLogs,
        Views views,
        AppCatalog appCatalog,
        SessionMapper mapper,
        DocumentSessions documents,
        Audit audit) {
    static final String SESSION_PATH = ApiProtocol.SESSIONS + "/{id}";
    private static final Logger LOG = LoggerFactory.getLogger(SessionResources.class);
    private static final int DEFAULT_LOG_LINES = 200;
    private static final int MAX_LOG_LINES = 10_000;
    private static final int MAX_REASON_LENGTH = 200;
    private static final int MAX_CONCURRENT_STOPS = 8;
    private static final Duration DRAINING_RETRY = Duration.ofSeconds(60);
    private static final Set<String> STATES = Set.of("reserved", "starting", "ready", "draining", "ended");
    private static final Comparator<Session> NEWEST_FIRST =
            Comparator.comparing(Session::since).reversed().thenComparing(Session::id);

    public List<Route> routes() {
        return List.of(
                Route.get(
                                ApiProtocol.SESSIONS,
                                "listSessions",
                                "List your sessions, newest first, including recently ended sessions")
                        .requires(AccessRule.USE)
                        .parameter(
                                "owner",
                                Type.TEXT,
                                "return only this user's sessions; only administrators can specify another user")
                        .parameter("app", Type.TEXT, "return only sessions of this app")
                        .parameter(
                                "state",
                                Type.TEXT,
                                "return only sessions in this state: `reserved`, `starting`, `ready`, `draining` or `ended`")
                        .parameter(
                                "all",
                                Type.BOOLEAN,
                                "include the sessions of all users. Administrators can always use this option. App"
                                        + " managers can use it if the `app` parameter names an app that they manage."
                                        + " The owners of a published API get its processes")
                        .parameter("newest", Type.BOOLEAN, SessionSelection.NEWEST_HELP)
                        .answersList(SessionInfo.class, "the sessions")
                        .handledBy(this::list),
                Route.post(
                                ApiProtocol.SESSIONS,
                                "startSession",
                                "Start a session of an app, or return your existing session")
                        .requires(AccessRule.USE)
                        .requestBody(StartRequest.class)
                        .answers(
                                201,
                                SessionInfo.class,
                                "the session is starting; follow its event stream until it is ready."
                                        + " A published document is ready at once, and is not listed as a session")
                        .answers(200, SessionInfo.class, "the session already exists")
                        .fails(
                                400,
                                "a selected option is not available; the 'detail' field lists the available options")
                        .fails(404, "the app or the node does not exist, or you do not have access to the app")
                        .fails(
                                409,
                                "the app cannot be started on this cluster, or you have"
                                        + " reached your quota; the 'detail' field says what to do")
                        .fails(
                                503,
                                "the session cannot start yet, because no node has free capacity, the nodes are"
                                        + " draining, or you are waiting in line. The Retry-After header says when to try again")
                        .handledBy(this::start),
                Route.get(SESSION_PATH, "getSession", "Get a session")
                        .requires(AccessRule.USE)
                        .answers(200, SessionInfo.class, "the session")
                        .fails(404, "the session does not exist or belongs to another user")
                        .handledBy(this::show),
                Route.delete(
                                SESSION_PATH,
                                "stopSession",
                                "Stop a session gracefully; repeating the request has no further effect")
                        .requires(AccessRule.USE)
                        .inBatches(MAX_CONCURRENT_STOPS)
                        .parameter(
                                "reason",
                                Type.TEXT,
                                "show this message to the session's owner. The message can have at most "
                                        + MAX_REASON_LENGTH + " characters")
                        .answers(
                                200,
                                SessionInfo.class,
                                "the session is stopping or has stopped; its state is 'draining' or 'ended'")
                        .fails(404, "the session does not exist or belongs to another user")
                        .fails(503, "the node that runs the session is not responding")
                        .handledBy(this::stop),
                Route.post(SESSION_PATH + "/extend", "extendSession", "Extend a session by resetting its idle timeout")
                        .requires(AccessRule.USE)
                        .answers(200, SessionInfo.class, "the session")
                        .fails(404, "the session does not exist or belongs to another user")
                        .fails(503, "the node that runs the session is not responding")
                        .handledBy(this::extend),
                Route.get(SESSION_PATH + "/logs", "getSessionLog", "Get the last lines of a session's log")
                        .requires(AccessRule.USE)
                        .parameter(
                                "lines",
                                Type.INTEGER,
                                "set the number of log lines to return, from 1 to " + MAX_LOG_LINES + "; default: "
                                        + DEFAULT_LOG_LINES)
                        .answers(200, new Shape.Text(), "the log lines, oldest first")
                        .fails(
                                403,
                                "only the owners of a published app can read its"
                                        + " log; the 'detail' field says whom to contact")
                        .fails(404, "the session does not exist or belongs to another user")
                        .handledBy(this::log));
    }

    /// @throws ApiRefusal with status 404, both if the session does not exist and if it belongs to another user
    static Session sessionFor(ApiCall apiCall, Views views) {
        return sessionFor(apiCall, views, apiCall::mayManage);
    }

    private static Session sessionFor(ApiCall apiCall, Views views, Predicate<Session> isAllowed) {
        String id = apiCall.pathParameter("id");
        return Optional.of(id)
                .filter(SessionId::isWellFormed)
                .flatMap(text -> views.current().session(new SessionId(text)))
                .filter(isAllowed)
                .orElseThrow(() -> notFound(apiCall));
    }

    private static ApiRefusal notFound(ApiCall apiCall) {
        return apiCall.refuse(
                404,
                Message.of(
                        "session.not-found", "session not found; see {path} for your sessions", ApiProtocol.SESSIONS));
    }

    private Answer list(ApiCall apiCall) {
        Optional<String> owner = apiCall.parameter("owner");
        Optional<String> app = apiCall.parameter("app");
        Optional<String> state = apiCall.parameter("state");
        if (state.isPresent() && !STATES.contains(state.get()))
            throw apiCall.refuse(400, "state: must be one of reserved, starting, ready, draining, ended");
        boolean maySeeOtherUsers =
                apiCall.caller().isAdmin() || AppResources.isManagedByCaller(apiCall, app, appCatalog);
        boolean includesAllUsers = maySeeOtherUsers && (apiCall.flag("all") || owner.isPresent());
        View view = views.current();
        SessionSelection candidates =
                apiCall.flag("newest") ? SessionSelection.of(includesAllUsers, true) : SessionSelection.ALL;
        List<SessionInfo> found = candidates.in(view, apiCall.caller().user()).values().stream()
                .filter(session -> includesAllUsers
                        || apiCall.owns(session)
                        || (maySeeApiProcess(session, apiCall) && apiCall.flag("all")))
                .filter(session -> owner.isEmpty() || session.owner().value().equals(owner.get()))
                .filter(session -> app.isEmpty() || session.app().value().equals(app.get()))
                .filter(session -> state.isEmpty() || session.state().word().equals(state.get()))
                .sorted(NEWEST_FIRST)
                .map(session -> mapper.toInfo(session, view, mapper.viewerOf(apiCall)))
                .toList();
        return ApiCall.items(found);
    }

    private Answer show(ApiCall apiCall) {
        return documents.show(apiCall).orElseGet(() -> ApiCall.json(200, info(visibleSession(apiCall), apiCall)));
    }

    private Answer start(ApiCall apiCall) throws IOException, InterruptedException {
        requireUser(apiCall);
        StartRequest body = apiCall.body(StartRequest.class);
        SessionKey key = key(body.app(), body.name(), apiCall, appCatalog);
        SessionRequest request = toSessionRequest(key, body, apiCall);
        View view = views.current();
        Optional<Session> unreachable = view.live(key)
                .filter(it -> apiCall.owns(it) && view.unreachableSince(it).isPresent());
        // COMPAT(0.10.0): A document may still have a session from an earlier version of Carrel.
        boolean isRunning = view.live(key).filter(apiCall::owns).isPresent() && unreachable.isEmpty();
        Optional<Answer> document = isRunning ? Optional.empty() : documents.start(apiCall, key);
        if (document.isPresent()) return document.get();
        if (unreachable.isPresent() && !request.elsewhere() && !request.waits())
            return UnreachableSessionErrors.cannotReopen(apiCall.head(), unreachable.get(), view);
        return submit(request, apiCall);
    }

    static void requireUser(ApiCall apiCall) {
        if (apiCall.request().authMethod() == AuthMethod.LOCAL)
            throw apiCall.refuse(
                    403,
                    "the node's local socket does not tell Carrel which"
                            + " user you are; send a token with this request");
    }

    Answer submit(SessionRequest request, ApiCall apiCall) throws InterruptedException {
        SessionKey key = request.key();
        StartResult result = starts.start(request);
        audit.note(SessionRequestAudit.entry(key, result).withRequest(apiCall.head()));
        Answer.Whole answer = switch (result) {
            case StartResult.Granted(var session) ->
                ApiCall.json(201, info(session, apiCall)).with("Location", ApiProtocol.SESSIONS + "/" + session.id());
            case StartResult.Existing _
            when request.selection().fresh() ->
                ProblemResponses.withCode(
                        apiCall.head(),
                        409,
                        "impossible",
                        "the session is still running; stop it before you start fresh");
            case StartResult.Existing _
            when request.selection().safe() ->
                ProblemResponses.withCode(
                        apiCall.head(), 409, "impossible", "the session is still running; stop it before a safe start");
            case StartResult.Existing(var session) -> ApiCall.json(200, info(session, apiCall));
            case StartResult.Full(var shortage, var wait) ->
                ProblemResponses.retry(apiCall.head(), 503, "full", shortage, wait);
            case StartResult.Waiting waiting ->
                ProblemResponses.waiting(
                        apiCall.head(), waiting, request.ticket().value());
            case StartResult.Limited(var excess) ->
                ProblemResponses.limited(apiCall.head(), excess, key, views.current());
            case StartResult.Draining() ->
                ProblemResponses.retry(
                        apiCall.head(),
                        503,
                        "draining",
                        "this server is not accepting new sessions right now",
                        DRAINING_RETRY);
            case StartResult.Impossible(var reason) ->
                request.on().filter(this::isUnknown).isPresent()
                        ? ProblemResponses.withCode(
                                apiCall.head(), 404, "no-such-node", NotFoundErrors.nodeNotFound(views.current()))
                        : ProblemResponses.withCode(apiCall.head(), 409, "impossible", reason);
        };
        LOG.info(
                "session requested user={} app={} name={} status={} request={}",
                key.owner(),
                key.app(),
                key.name(),
                answer.status(),
                apiCall.head().id());
        return answer;
    }

    /// Returns whether the node name in a session request is unknown. Shortly after startup, this gateway does not
    /// know all nodes yet, so an early check could reject a valid name. The check therefore runs only after the
    /// session request has failed.
    private boolean isUnknown(NodeName node) {
        return NotFoundErrors.findNode(views.current(), node.value()).isEmpty();
    }

    private SessionRequest toSessionRequest(SessionKey key, StartRequest body, ApiCall apiCall) {
        Selection selection = appCatalog
                .find(key.app())
                .map(entry -> new SelectionParser(starts.choices()).parse(apiCall, entry.app(), body.choices()))
                .orElse(Selection.NONE)
                .withFresh(Boolean.TRUE.equals(body.fresh()))
                .withSafe(Boolean.TRUE.equals(body.safe()));
        try {
            return new SessionRequest(
                    key,
                    ticket(body, apiCall),
                    Optional.ofNullable(body.node()).map(NodeName::new),
                    selection,
                    Boolean.TRUE.equals(body.elsewhere()),
                    Boolean.TRUE.equals(body.queue()) || body.ticket() != null);
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, "node: " + wrong.getMessage());
        }
    }

    private static RequestId ticket(StartRequest body, ApiCall apiCall) {
        String ticket = body.ticket();
        if (ticket == null) return QueueTickets.of(apiCall.head().id());
        return QueueTickets.parse(ticket)
                .orElseThrow(() -> apiCall.refuse(400, "ticket: must be a queue ticket from an earlier response"));
    }

    /// @throws ApiRefusal with status 404 if the app does not exist or the caller has no access to it
    static SessionKey key(
            @Nullable String wantedApp, @Nullable String wantedName, ApiCall apiCall, AppCatalog appCatalog) {
        String app = Optional.ofNullable(wantedApp)
                .orElseThrow(
                        () -> apiCall.refuse(400, "app: an app ID is required, for example {\"app\":\"faithful\"}"));
        String name = Optional.ofNullable(wantedName).orElse(SessionKey.DEFAULT_NAME);
        if (appCatalog.machine(app, apiCall.caller()).isPresent())
            throw apiCall.refuse(
                    409,
                    MachineApp.KIND,
                    "this app gives each user a cloud machine instead of a session; open "
                            + apiCall.head().scheme() + "://" + apiCall.head().authority() + "/app/" + app
                            + " in a browser");
        AppCatalog.Entry entry = AppResources.entryFor(apiCall.caller(), app, appCatalog)
                .orElseThrow(() -> apiCall.refuse(
                        404,
                        "no-such-app",
                        "app not found; see " + ApiProtocol.APPS + " for the apps that you can start"));
        try {
            return new SessionKey(apiCall.caller().user(), entry.app().id(), name);
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, "name: " + wrong.getMessage());
        }
    }

    private Answer stop(ApiCall apiCall) throws InterruptedException {
        Optional<Answer> document = documents.stop(apiCall);
        if (document.isPresent()) return document.get();
        Session session = session(apiCall);
        String by = apiCall.caller().user().value();
        End end = reason(apiCall).map(it -> End.Stopped.withReason(by, it)).orElseGet(() -> new End.Stopped(by));
        Session updated = sessions.stop(session.id(), end)
                .orElseThrow(() -> unavailable(session, UnreachableSessionErrors.Change.STOP, apiCall));
        LOG.info(
                "session stop requested session={} by={} request={}",
                session.id(),
                by,
                apiCall.head().id());
        audit.note(auditEntry(EventType.SESSION_STOP, session, apiCall));
        return ApiCall.json(200, info(updated, apiCall));
    }

    private static Optional<String> reason(ApiCall apiCall) {
        String reason = apiCall.parameter("reason").orElse("").strip();
        if (reason.length() > MAX_REASON_LENGTH || reason.chars().anyMatch(Character::isISOControl))
            throw apiCall.refuse(400, "reason: must be one line of at most " + MAX_REASON_LENGTH + " characters");
        return Optional.of(reason).filter(it -> !it.isEmpty());
    }

    private static Entry auditEntry(EventType what, Session session, ApiCall apiCall) {
        return apiCall.auditEntry(what)
                .with("session", session.id())
                .with("app", session.app())
                .with("owner", session.owner())
                .withRequest(apiCall.head());
    }

    private Answer extend(ApiCall apiCall) throws InterruptedException {
        Optional<Answer> document = documents.show(apiCall);
        if (document.isPresent()) return document.get();
        Session session = session(apiCall);
        Session updated = sessions.extend(session.id(), apiCall.caller().user())
                .orElseThrow(() -> unavailable(session, UnreachableSessionErrors.Change.EXTEND, apiCall));
        return ApiCall.json(200, info(updated, apiCall));
    }

    private Answer log(ApiCall apiCall) throws InterruptedException {
        Optional<Answer> document = documents.log(apiCall);
        if (document.isPresent()) return document.get();
        int lines = apiCall.number("lines", DEFAULT_LOG_LINES, 1, MAX_LOG_LINES);
        StringBuilder text = new StringBuilder();
        Optional<Session> present = Optional.of(apiCall.pathParameter("id"))
                .filter(SessionId::isWellFormed)
                .flatMap(id -> views.current().session(new SessionId(id)));
        Optional<Session> past = present.isPresent() ? Optional.empty() : pastLogs.find(apiCall.pathParameter("id"));
        Session session = requireLogAccess(present.or(() -> past).orElseThrow(() -> notFound(apiCall)), apiCall);
        if (!apiCall.owns(session)) audit.note(auditEntry(EventType.LOG_READ, session, apiCall));
        List<String> printed =
                past.isPresent() ? pastLogs.lastLines(session, lines) : sessions.log(session.id(), lines);
        // After a restore, a session that ended recently is still listed, but only its archived log exists.
        if (printed.isEmpty() && past.isEmpty() && session.state() instanceof SessionState.Ended)
            printed = pastLogs.lastLines(session, lines);
        for (String line : printed) text.append(line).append('\n');
        // Browsers must never interpret a program's output as HTML.
        return Answer.of(200, "text/plain; charset=utf-8", text.toString().getBytes(StandardCharsets.UTF_8))
                .with("Cache-Control", "no-store")
                .with("X-Content-Type-Options", "nosniff");
    }

    private Session requireLogAccess(Session session, ApiCall apiCall) {
        Optional<LogReaders> readers = appCatalog.logReaders(session);
        if (readers.filter(it -> it.include(apiCall.caller())).isPresent()) return session;
        if (!apiCall.mayManage(session)) throw notFound(apiCall);
        if (readers.isEmpty()) return session;
        List<String> owners = readers.get().names();
        throw apiCall.refuse(
                403,
                Message.of("log.owners-only", "only the owners of a published app can read its log")
                        .then(
                                owners.isEmpty()
                                        ? Message.of(
                                                "log.contact-administrator",
                                                "to report a problem, contact an administrator")
                                        : Message.of(
                                                "log.contact-owners",
                                                "to report a problem, contact {owners}",
                                                String.join(", ", owners))));
    }

    private Session session(ApiCall apiCall) {
        return sessionFor(apiCall, views);
    }

    private Session visibleSession(ApiCall apiCall) {
        return sessionFor(apiCall, views, it -> apiCall.mayManage(it) || maySeeApiProcess(it, apiCall));
    }

    private boolean maySeeApiProcess(Session session, ApiCall apiCall) {
        return AccessPolicy.maySeeApiProcess(apiCall.caller(), session, appCatalog::logReaders);
    }

    private SessionInfo info(Session session, ApiCall apiCall) {
        return mapper.toInfo(session, views.current(), mapper.viewerOf(apiCall));
    }

    /// Returns the error for a session whose node did not respond or no longer knows the session.
    private ApiRefusal unavailable(Session session, UnreachableSessionErrors.Change action, ApiCall apiCall) {
        View view = views.current();
        if (view.session(session.id()).filter(it -> it.state().isLive()).isPresent())
            return new ApiRefusal(UnreachableSessionErrors.cannotChange(apiCall.head(), session, view, action));
        return apiCall.refuse(
                404,
                Message.of(
                        "session.gone",
                        "the session no longer exists; see {path} for your sessions",
                        ApiProtocol.SESSIONS));
    }
}
