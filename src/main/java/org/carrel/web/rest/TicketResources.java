package org.carrel.web.rest;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.api.ApiProtocol;
import org.carrel.base.Threads;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionKey;
import org.carrel.session.SessionRequest;
import org.carrel.session.Starts;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Provides the REST endpoints with which users keep or give up their position in the session queue.
public final class TicketResources {
    private static final Logger LOG = LoggerFactory.getLogger(TicketResources.class);
    private static final String TICKET_PATH = ApiProtocol.TICKETS + "/{app}/{name}/{ticket}";
    /// The time that a reloading page has to reconnect before it loses its queue position.
    private static final Duration RECONNECT_GRACE_PERIOD = Duration.ofSeconds(10);

    private record Ticket(SessionKey key, RequestId id) {}

    private final Starts starts;
    private final AppCatalog appCatalog;
    private final Audit audit;
    private final EventStreams eventStreams;
    /// The number of open event streams for each ticket.
    private final Map<Ticket, Integer> streamCounts = new ConcurrentHashMap<>();

    public TicketResources(Starts starts, AppCatalog appCatalog, Audit audit, EventStreams eventStreams) {
        this.starts = starts;
        this.appCatalog = appCatalog;
        this.audit = audit;
        this.eventStreams = eventStreams;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(
                                TICKET_PATH + "/events",
                                "followLine",
                                "Wait in line for a session; you keep your place while this event stream is open")
                        .requires(AccessRule.USE)
                        .parameter("on", Type.TEXT, "start the session on this node")
                        .parameter(
                                "chosen",
                                Type.TEXT,
                                "specify the selected startup options, as NAME=VALUE pairs. Example: size=large,r=4.5")
                        .answers(
                                200,
                                new Shape.Stream(),
                                "the response is a stream of 'waiting' events,"
                                        + " followed by an 'over' event when the wait ends")
                        .fails(404, "the app does not exist, or you do not have access to it")
                        .fails(429, "too many event streams are open")
                        .handledBy(this::follow),
                Route.delete(TICKET_PATH, "callOff", "Cancel your request for a session and leave the queue")
                        .requires(AccessRule.USE)
                        .answersNoContent("your request for a session was canceled. A session"
                                + " that is already assigned to a node keeps running")
                        .fails(404, "the app does not exist, or you do not have access to it")
                        .handledBy(this::cancel));
    }

    private Answer follow(ApiCall apiCall) {
        Ticket ticket = ticket(apiCall);
        Optional<NodeName> node = apiCall.value("on", NodeName::new);
        SessionRequest start =
                new SessionRequest(ticket.key(), ticket.id(), node, selection(ticket.key(), apiCall), false, true);
        return eventStreams.open(apiCall, _ -> {
            streamCounts.merge(ticket, 1, Integer::sum);
            return new QueueFeed(
                    starts,
                    start,
                    result -> {
                        release(ticket);
                        audit.note(
                                SessionRequestAudit.entry(ticket.key(), result).withRequest(apiCall.head()));
                    },
                    () -> onDisconnect(ticket));
        });
    }

    private Selection selection(SessionKey key, ApiCall apiCall) {
        return appCatalog
                .find(key.app())
                .map(entry -> new SelectionParser(starts.choices()).parse(apiCall, entry.app()))
                .orElse(Selection.NONE);
    }

    private void release(Ticket ticket) {
        streamCounts.computeIfPresent(ticket, (_, count) -> count > 1 ? count - 1 : null);
    }

    /// Runs when a queue page disconnects, because the user closed or reloaded it. If the page does not reconnect
    /// within `RECONNECT_GRACE_PERIOD`, the user loses the queue position.
    private void onDisconnect(Ticket ticket) {
        release(ticket);
        Threads.start("left-the-line", () -> {
            Thread.sleep(RECONNECT_GRACE_PERIOD);
            if (!streamCounts.containsKey(ticket)) starts.leave(ticket.key(), ticket.id());
        });
    }

    private Answer cancel(ApiCall apiCall) {
        Ticket ticket = ticket(apiCall);
        starts.cancelStart(ticket.key(), ticket.id());
        LOG.info(
                "session startup canceled user={} app={} ticket={}",
                ticket.key().owner(),
                ticket.key().app(),
                ticket.id());
        return Answer.empty(204);
    }

    private Ticket ticket(ApiCall apiCall) {
        RequestId id = QueueTickets.parse(apiCall.pathParameter("ticket"))
                .orElseThrow(() -> apiCall.refuse(404, "queue ticket not found"));
        return new Ticket(
                SessionResources.key(apiCall.pathParameter("app"), apiCall.pathParameter("name"), apiCall, appCatalog),
                id);
    }
}
