package org.carrel.web.rest;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.web.api.ApiWords;
import org.carrel.base.json.Items;
import org.carrel.web.api.SessionInfo;
import org.carrel.web.api.StartRequest;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.app.LogReaders;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.http.RequestId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.carrel.session.Begun;
import org.carrel.session.SessionRequest;
import org.carrel.session.Sessions;
import org.carrel.session.Starts;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sessions: start, look, keep running, stop, read the log. Owners and administrators only; for everybody else a
/// session doesn't exist. The log of a published app's session is for its `LogReaders` instead.
public final class SessionResources {
    static final String ONE = ApiWords.SESSIONS + "/{id}";
    private static final Logger LOG = LoggerFactory.getLogger(SessionResources.class);
    private static final int USUAL_LINES = 200;
    private static final int MOST_LINES = 10_000;
    private static final int MOST_REASON = 200;
    private static final Duration DRAINING_RETRY = Duration.ofSeconds(60);
    private static final Set<String> STATES = Set.of("reserved", "starting", "ready", "draining", "ended");
    private static final Comparator<Session> NEWEST_FIRST =
            Comparator.comparing(Session::since).reversed().thenComparing(Session::id);

    private final Starts starts;
    private final Sessions sessions;
    private final PastLogs pastLogs;
    private final Views views;
    private final AppCatalog appCatalog;
    private final SessionMapper folding;
    private final Audit audit;

    public SessionResources(
            Starts starts,
            Sessions sessions,
            PastLogs pastLogs,
            Views views,
            AppCatalog appCatalog,
            SessionMapper folding,
            Audit audit) {
        this.starts = starts;
        this.audit = audit;
        this.sessions = sessions;
        this.pastLogs = pastLogs;
        this.views = views;
        this.appCatalog = appCatalog;
        this.folding = folding;
    }

    public List<Route> routes() {
        Shape one = new Shape.Record(SessionInfo.class);
        return List.of(
                Route.get(
                                ApiWords.SESSIONS,
                                "listSessions",
                                "List your sessions, newest first, including recently ended sessions")
                        .to(AccessRule.USE)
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
                                Type.YES_OR_NO,
                                "include the sessions of all users. Administrators can always use this option. App"
                                        + " managers can use it if the `app` parameter names an app that they manage")
                        .answers(200, new Shape.ListOf(SessionInfo.class), "the sessions")
                        .by(this::list),
                Route.post(
                                ApiWords.SESSIONS,
                                "startSession",
                                "Start a session of an app, or return your existing session")
                        .to(AccessRule.USE)
                        .takes(StartRequest.class)
                        .answers(201, one, "the session is starting; follow its event stream until it is ready")
                        .answers(200, one, "the session already exists")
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
                        .by(this::start),
                Route.get(ONE, "getSession", "Get a session")
                        .to(AccessRule.USE)
                        .answers(200, one, "the session")
                        .fails(404, "the session does not exist or belongs to another user")
                        .by(apiCall -> ApiCall.json(200, info(session(apiCall), apiCall))),
                Route.delete(
                                ONE,
                                "stopSession",
                                "Stop a session gracefully; repeating the request has no further effect")
                        .to(AccessRule.USE)
                        .parameter(
                                "reason",
                                Type.TEXT,
                                "show this message to the session's owner. The message can have at most " + MOST_REASON
                                        + " characters")
                        .answers(200, one, "the session is stopping or has stopped; its state is 'draining' or 'ended'")
                        .fails(404, "the session does not exist or belongs to another user")
                        .fails(503, "the node that runs the session is not responding")
                        .by(this::stop),
                Route.post(ONE + "/extend", "extendSession", "Extend a session by resetting its idle timeout")
                        .to(AccessRule.USE)
                        .answers(200, one, "the session")
                        .fails(404, "the session does not exist or belongs to another user")
                        .fails(503, "the node that runs the session is not responding")
                        .by(this::extend),
                Route.get(ONE + "/logs", "getSessionLog", "Get the last lines of a session's log")
                        .to(AccessRule.USE)
                        .parameter(
                                "lines",
                                Type.WHOLE_NUMBER,
                                "set the number of log lines to return, from 1 to " + MOST_LINES + "; default: "
                                        + USUAL_LINES)
                        .answers(200, new Shape.Text(), "the log lines, oldest first")
                        .fails(
                                403,
                                "only the owners of a published app can read its"
                                        + " log; the 'detail' field says whom to contact")
                        .fails(404, "the session does not exist or belongs to another user")
                        .by(this::log));
    }

    /// @throws Refusal with 404, the same for "absent" and "not yours"
    static Session sessionFor(ApiCall apiCall, Views views) {
        String id = apiCall.name("id");
        return Optional.of(id)
                .filter(SessionId::isWellFormed)
                .flatMap(text -> views.current().session(new SessionId(text)))
                .filter(apiCall::mayManage)
                .orElseThrow(() -> absent(apiCall));
    }

    private static Refusal absent(ApiCall apiCall) {
        return apiCall.refuse(404, "session not found; see " + ApiWords.SESSIONS + " for your sessions");
    }

    private Answer list(ApiCall apiCall) {
        Optional<String> owner = apiCall.parameter("owner");
        Optional<String> app = apiCall.parameter("app");
        Optional<String> state = apiCall.parameter("state");
        if (state.isPresent() && !STATES.contains(state.get()))
            throw apiCall.refuse(400, "state: must be one of reserved, starting, ready, draining, ended");
        boolean isTheirs = apiCall.asker().isAdmin() || AppResources.isManaged(apiCall, app, appCatalog);
        boolean everybodys = isTheirs && (apiCall.flag("all") || owner.isPresent());
        View view = views.current();
        List<SessionInfo> found = view.sessions().values().stream()
                .filter(session -> everybodys || apiCall.owns(session))
                .filter(session -> owner.isEmpty() || session.owner().value().equals(owner.get()))
                .filter(session -> app.isEmpty() || session.app().value().equals(app.get()))
                .filter(session -> state.isEmpty() || session.state().word().equals(state.get()))
                .sorted(NEWEST_FIRST)
                .map(session -> folding.fold(session, view, folding.viewerOf(apiCall)))
                .toList();
        return ApiCall.json(200, new Items<>(found));
    }

    private Answer start(ApiCall apiCall) throws IOException, InterruptedException {
        if (apiCall.request().proof() == Proof.LOCAL)
            throw apiCall.refuse(
                    403,
                    "the node's local socket does not tell Carrel which"
                            + " user you are; send a token with this request");
        StartRequest wanted = apiCall.body(StartRequest.class);
        SessionKey key = key(wanted.app(), wanted.name(), apiCall, appCatalog);
        SessionRequest request = wanted(key, wanted, apiCall);
        View view = views.current();
        Optional<Session> silent = view.live(key)
                .filter(it -> apiCall.owns(it) && view.silentSince(it).isPresent());
        if (silent.isPresent() && !request.elsewhere() && !request.waits())
            return UnreachableSessions.toReturn(apiCall.head(), silent.get(), view);
        Begun begun = starts.start(request);
        audit.note(SessionAsked.entry(key, begun).asked(apiCall.head()));
        Answer.Whole answer = switch (begun) {
            case Begun.Granted(var session) ->
                ApiCall.json(201, info(session, apiCall)).with("Location", ApiWords.SESSIONS + "/" + session.id());
            case Begun.Existing(var session) -> ApiCall.json(200, info(session, apiCall));
            case Begun.Full(var shortage, var wait) -> Problems.retry(apiCall.head(), 503, "full", shortage, wait);
            case Begun.Waiting waiting ->
                Problems.waiting(
                        apiCall.head(), waiting, ticket(wanted, apiCall).value());
            case Begun.Limited(var excess) -> Problems.limited(apiCall.head(), excess, key, views.current());
            case Begun.Draining() ->
                Problems.retry(
                        apiCall.head(),
                        503,
                        "draining",
                        "this server is not accepting new sessions right now",
                        DRAINING_RETRY);
            case Begun.Impossible(var why) ->
                isUnknown(wanted.node())
                        ? Problems.named(apiCall.head(), 404, "no-such-node", UnknownNames.noNode(views.current()))
                        : Problems.named(apiCall.head(), 409, "impossible", why);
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

    /// Asked only where it came to nothing: a node that has just begun doesn't know all others yet.
    private boolean isUnknown(@Nullable String node) {
        return node != null && UnknownNames.node(views.current(), node).isEmpty();
    }

    private SessionRequest wanted(SessionKey key, StartRequest asked, ApiCall apiCall) {
        Selection selection = appCatalog
                .find(key.app())
                .map(entry -> Chosen.by(apiCall, entry.app(), asked.choices()))
                .orElse(Selection.NONE);
        try {
            return new SessionRequest(
                    key,
                    ticket(asked, apiCall),
                    Optional.ofNullable(asked.node()).map(NodeName::new),
                    selection,
                    Boolean.TRUE.equals(asked.elsewhere()),
                    Boolean.TRUE.equals(asked.queue()) || asked.ticket() != null);
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, "node: " + wrong.getMessage());
        }
    }

    private static RequestId ticket(StartRequest asked, ApiCall apiCall) {
        String ticket = asked.ticket();
        if (ticket == null) return QueueTickets.of(apiCall.head().id());
        return QueueTickets.read(ticket)
                .orElseThrow(() -> apiCall.refuse(400, "ticket: must be a queue ticket from an earlier response"));
    }

    /// @throws Refusal with 404 for an app that isn't there, or not for the asker
    static SessionKey key(
            @Nullable String wantedApp, @Nullable String wantedName, ApiCall apiCall, AppCatalog appCatalog) {
        String app = Optional.ofNullable(wantedApp)
                .orElseThrow(
                        () -> apiCall.refuse(400, "app: an app ID is required, for example {\"app\":\"faithful\"}"));
        String name = Optional.ofNullable(wantedName).orElse(SessionKey.DEFAULT_NAME);
        if (appCatalog.machine(app, apiCall.asker()).isPresent())
            throw new Refusal(Problems.named(
                    apiCall.head(),
                    409,
                    MachineApp.KIND,
                    "this app gives each user a cloud machine instead of a session; open "
                            + apiCall.head().scheme() + "://" + apiCall.head().authority() + "/app/" + app
                            + " in a browser"));
        AppCatalog.Entry entry = AppResources.entryFor(apiCall.asker(), app, appCatalog)
                .orElseThrow(() -> new Refusal(Problems.named(
                        apiCall.head(),
                        404,
                        "no-such-app",
                        "app not found; see " + ApiWords.APPS + " for the apps that you can start")));
        try {
            return new SessionKey(apiCall.asker().user(), entry.app().id(), name);
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, "name: " + wrong.getMessage());
        }
    }

    private Answer stop(ApiCall apiCall) throws InterruptedException {
        Session session = session(apiCall);
        String by = apiCall.asker().user().value();
        End end = reason(apiCall).map(it -> End.Stopped.saying(by, it)).orElseGet(() -> new End.Stopped(by));
        Session now = sessions.stop(session.id(), end).orElseThrow(() -> unheard(session, "stopped", apiCall));
        LOG.info(
                "session stop requested session={} by={} request={}",
                session.id(),
                by,
                apiCall.head().id());
        audit.note(entry(What.SESSION_STOP, session, apiCall));
        return ApiCall.json(200, info(now, apiCall));
    }

    private static Optional<String> reason(ApiCall apiCall) {
        String reason = apiCall.parameter("reason").orElse("").strip();
        if (reason.length() > MOST_REASON || reason.chars().anyMatch(Character::isISOControl))
            throw apiCall.refuse(400, "reason: must be one line of at most " + MOST_REASON + " characters");
        return Optional.of(reason).filter(it -> !it.isEmpty());
    }

    private static Entry entry(What what, Session session, ApiCall apiCall) {
        return Entry.of(what, apiCall.asker().user(), Entry.OK)
                .with("session", session.id())
                .with("app", session.app())
                .with("owner", session.owner())
                .asked(apiCall.head());
    }

    private Answer extend(ApiCall apiCall) throws InterruptedException {
        Session session = session(apiCall);
        Session now = sessions.extend(session.id(), apiCall.asker().user())
                .orElseThrow(() -> unheard(session, "extended", apiCall));
        return ApiCall.json(200, info(now, apiCall));
    }

    private Answer log(ApiCall apiCall) throws InterruptedException {
        int lines = apiCall.number("lines", USUAL_LINES, 1, MOST_LINES);
        StringBuilder text = new StringBuilder();
        Optional<Session> present = Optional.of(apiCall.name("id"))
                .filter(SessionId::isWellFormed)
                .flatMap(id -> views.current().session(new SessionId(id)));
        Optional<Session> past = present.isPresent() ? Optional.empty() : pastLogs.find(apiCall.name("id"));
        Session session = readable(present.or(() -> past).orElseThrow(() -> absent(apiCall)), apiCall);
        if (!apiCall.owns(session)) audit.note(entry(What.LOG_READ, session, apiCall));
        List<String> printed = past.isPresent() ? pastLogs.last(session, lines) : sessions.log(session.id(), lines);
        for (String line : printed) text.append(line).append('\n');
        // what a program printed is never HTML, whatever it looks like
        return Answer.of(200, "text/plain; charset=utf-8", text.toString().getBytes(StandardCharsets.UTF_8))
                .with("Cache-Control", "no-store")
                .with("X-Content-Type-Options", "nosniff");
    }

    private Session readable(Session session, ApiCall apiCall) {
        Optional<LogReaders> readers = appCatalog.logReaders(session);
        if (readers.filter(it -> it.include(apiCall.asker())).isPresent()) return session;
        if (!apiCall.mayManage(session)) throw absent(apiCall);
        if (readers.isEmpty()) return session;
        List<String> owners = readers.get().names();
        throw apiCall.refuse(
                403,
                "only the owners of a published app can read its log; to report a problem, contact "
                        + (owners.isEmpty() ? "an administrator" : String.join(", ", owners)));
    }

    private Session session(ApiCall apiCall) {
        return sessionFor(apiCall, views);
    }

    private SessionInfo info(Session session, ApiCall apiCall) {
        return folding.fold(session, views.current(), folding.viewerOf(apiCall));
    }

    /// Its machine knows it no more, or didn't answer.
    private Refusal unheard(Session session, String what, ApiCall apiCall) {
        View view = views.current();
        if (view.session(session.id()).filter(it -> it.state().isLive()).isPresent())
            return new Refusal(UnreachableSessions.toChange(apiCall.head(), session, view, what));
        return apiCall.refuse(404, "the session no longer exists; see " + ApiWords.SESSIONS + " for your sessions");
    }
}
