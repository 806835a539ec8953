package org.carrel.rest;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiWords;
import org.carrel.api.Items;
import org.carrel.api.SessionInfo;
import org.carrel.api.StartRequest;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.publish.LogReaders;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.http.Answer;
import org.carrel.http.Request.Proof;
import org.carrel.http.RequestId;
import org.carrel.port.AppCatalog;
import org.carrel.port.Audit;
import org.carrel.port.Audit.Entry;
import org.carrel.port.Audit.What;
import org.carrel.port.Begun;
import org.carrel.port.SessionRequest;
import org.carrel.port.Sessions;
import org.carrel.port.Starts;
import org.carrel.port.View;
import org.carrel.port.Views;
import org.carrel.rest.Route.Parameter.Type;
import org.carrel.rest.Route.Shape;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sessions: start, look, keep running, stop, read the log. Owners and administrators only; for everybody else a
/// session doesn't exist. The log of a published app's session is for its `LogReaders` instead.
final class SessionResources {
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

    SessionResources(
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

    List<Route> routes() {
        Shape one = new Shape.Record(SessionInfo.class);
        return List.of(
                Route.get(ApiWords.SESSIONS, "listSessions", "Your sessions, newest first; ended ones stay a while")
                        .parameter("owner", Type.TEXT, "only this user's; others' for administrators")
                        .parameter("app", Type.TEXT, "only of this app")
                        .parameter("state", Type.TEXT, "reserved, starting, ready, draining or ended")
                        .parameter(
                                "all",
                                Type.YES_OR_NO,
                                "everybody's, for administrators, and with 'app' for who manages it")
                        .answers(200, new Shape.ListOf(SessionInfo.class), "the sessions")
                        .by(this::list),
                Route.post(ApiWords.SESSIONS, "startSession", "Start an app, or return to its session")
                        .takes(StartRequest.class)
                        .answers(201, one, "begun; follow its events until it is ready")
                        .answers(200, one, "it was there already")
                        .fails(400, "what was chosen isn't offered; the detail says what is")
                        .fails(404, "no such app, or not for you; or no such node")
                        .fails(409, "it can't be started here, or you have all you may; the detail says what to do")
                        .fails(503, "full, draining, or you wait in line; Retry-After says when to ask again")
                        .by(this::start),
                Route.get(ONE, "getSession", "One session")
                        .answers(200, one, "the session")
                        .fails(404, "no such session, or not yours")
                        .by(apiCall -> ApiCall.json(200, info(session(apiCall), apiCall))),
                Route.delete(ONE, "stopSession", "Stop a session in the manner of its kind; twice is harmless")
                        .parameter("reason", Type.TEXT, "for its user to read, at most " + MOST_REASON + " characters")
                        .answers(200, one, "the session as it now is: draining or ended")
                        .fails(404, "no such session, or not yours")
                        .fails(503, "its machine doesn't answer")
                        .by(this::stop),
                Route.post(ONE + "/extend", "extendSession", "Keep a session running: counts as use, now")
                        .answers(200, one, "the session")
                        .fails(404, "no such session, or not yours")
                        .fails(503, "its machine doesn't answer")
                        .by(this::extend),
                Route.get(ONE + "/logs", "getSessionLog", "The last lines of a session's output")
                        .parameter("lines", Type.WHOLE_NUMBER, "1 to " + MOST_LINES + ", else " + USUAL_LINES)
                        .answers(200, new Shape.Text(), "oldest first")
                        .fails(403, "it is of a published app that isn't yours; the detail says whom to tell")
                        .fails(404, "no such session, or not yours")
                        .by(this::log));
    }

    /// @throws Refusal with 404, the same for "absent" and "not yours"
    static Session sessionFor(ApiCall apiCall, Views views) {
        String id = apiCall.name("id");
        return Optional.of(id)
                .filter(SessionId::isWellFormed)
                .flatMap(text -> views.current().session(new SessionId(text)))
                .filter(session -> isVisible(session, apiCall))
                .orElseThrow(() -> absent(apiCall));
    }

    private static Refusal absent(ApiCall apiCall) {
        return apiCall.refuse(404, "no such session; " + ApiWords.SESSIONS + " lists yours");
    }

    private static boolean isVisible(Session session, ApiCall apiCall) {
        return session.owner().equals(apiCall.asker().user()) || apiCall.asker().isAdmin();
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
                .filter(session ->
                        everybodys || session.owner().equals(apiCall.asker().user()))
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
                    403, "on the node's own socket nobody is a user whose session it could be; send a token");
        StartRequest wanted = apiCall.body(StartRequest.class);
        SessionKey key = key(wanted.app(), wanted.name(), apiCall, appCatalog);
        SessionRequest request = wanted(key, wanted, apiCall);
        View view = views.current();
        Optional<Session> silent =
                view.live(key).filter(it -> view.silentSince(it).isPresent());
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
                Problems.retry(apiCall.head(), 503, "draining", "no new sessions are begun here now", DRAINING_RETRY);
            case Begun.Impossible(var why) ->
                isUnknown(wanted.node())
                        ? Problems.named(apiCall.head(), 404, "no-such-node", UnknownNames.noNode(views.current()))
                        : Problems.named(apiCall.head(), 409, "impossible", why);
        };
        LOG.info(
                "session asked for user={} app={} name={} status={} request={}",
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
                .orElseThrow(() -> apiCall.refuse(400, "ticket: must be one that was given out by an earlier answer"));
    }

    /// @throws Refusal with 404 for an app that isn't there, or not for the asker
    static SessionKey key(
            @Nullable String wantedApp, @Nullable String wantedName, ApiCall apiCall, AppCatalog appCatalog) {
        String app = Optional.ofNullable(wantedApp)
                .orElseThrow(() -> apiCall.refuse(400, "app: is required, for example {\"app\":\"faithful\"}"));
        String name = Optional.ofNullable(wantedName).orElse(SessionKey.DEFAULT_NAME);
        if (appCatalog.machine(app, apiCall.asker()).isPresent())
            throw new Refusal(Problems.named(
                    apiCall.head(),
                    409,
                    MachineApp.KIND,
                    "each user gets a rented machine of this app, and no session: open "
                            + apiCall.head().scheme() + "://" + apiCall.head().authority() + "/app/" + app
                            + " in a browser"));
        AppCatalog.Entry entry = AppResources.entryFor(apiCall.asker(), app, appCatalog)
                .orElseThrow(() -> new Refusal(Problems.named(
                        apiCall.head(), 404, "no-such-app", "no such app; " + ApiWords.APPS + " lists yours")));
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
                "session stop asked session={} by={} request={}",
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
                .orElseThrow(() -> unheard(session, "kept running", apiCall));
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
        if (!session.owner().equals(apiCall.asker().user())) audit.note(entry(What.LOG_READ, session, apiCall));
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
        if (!isVisible(session, apiCall)) throw absent(apiCall);
        if (readers.isEmpty()) return session;
        List<String> owners = readers.get().names();
        throw apiCall.refuse(
                403,
                "the log of a published app is for its owners; if something is wrong, tell "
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
        return apiCall.refuse(404, "the session is gone; " + ApiWords.SESSIONS + " lists yours");
    }
}
