package org.carrel.web.rest;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.web.api.ApiWords;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionKey;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.base.audit.Audit;
import org.carrel.session.SessionRequest;
import org.carrel.session.Starts;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Places in line: keeping one, and giving it up.
public final class TicketResources {
    private static final Logger LOG = LoggerFactory.getLogger(TicketResources.class);
    private static final String ONE = ApiWords.TICKETS + "/{app}/{name}/{ticket}";
    /// In which a page that is loaded again is back.
    private static final Duration RETURN = Duration.ofSeconds(10);

    private record Ticket(SessionKey key, RequestId id) {}

    private final Starts starts;
    private final AppCatalog appCatalog;
    private final Audit audit;
    private final EventStreams eventStreams;
    /// how many follow each
    private final Map<Ticket, Integer> followed = new ConcurrentHashMap<>();

    public TicketResources(Starts starts, AppCatalog appCatalog, Audit audit, EventStreams eventStreams) {
        this.starts = starts;
        this.appCatalog = appCatalog;
        this.audit = audit;
        this.eventStreams = eventStreams;
    }

    public List<Route> routes() {
        return List.of(
                Route.get(
                                ONE + "/events",
                                "followLine",
                                "Wait in line for a session; you keep your place while this event stream is open")
                        .to(AccessRule.USE)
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
                        .by(this::follow),
                Route.delete(ONE, "callOff", "Cancel your request for a session and leave the queue")
                        .to(AccessRule.USE)
                        .answers(
                                204,
                                new Shape.Nothing(),
                                "your request for a session was canceled. If the"
                                        + " session has already started, it will be stopped")
                        .fails(404, "the app does not exist, or you do not have access to it")
                        .by(this::callOff));
    }

    private Answer follow(ApiCall apiCall) {
        Ticket ticket = ticket(apiCall);
        SessionRequest start =
                new SessionRequest(ticket.key(), ticket.id(), on(apiCall), chosen(ticket.key(), apiCall), false, true);
        return eventStreams.open(apiCall, _ -> {
            followed.merge(ticket, 1, Integer::sum);
            return new QueueFeed(
                    starts,
                    start,
                    begun -> {
                        release(ticket);
                        audit.note(SessionAsked.entry(ticket.key(), begun).asked(apiCall.head()));
                    },
                    () -> left(ticket));
        });
    }

    private static Optional<NodeName> on(ApiCall apiCall) {
        try {
            return apiCall.parameter("on").map(NodeName::new);
        } catch (IllegalArgumentException wrong) {
            throw apiCall.refuse(400, "on: " + wrong.getMessage());
        }
    }

    private Selection chosen(SessionKey key, ApiCall apiCall) {
        return appCatalog
                .find(key.app())
                .map(entry -> Chosen.by(apiCall, entry.app()))
                .orElse(Selection.NONE);
    }

    private void release(Ticket ticket) {
        followed.computeIfPresent(ticket, (_, count) -> count > 1 ? count - 1 : null);
    }

    /// The page was closed, or is being loaded again.
    private void left(Ticket ticket) {
        release(ticket);
        Thread.ofVirtual().name("left-the-line").start(() -> {
            try {
                Thread.sleep(RETURN);
                if (!followed.containsKey(ticket)) starts.leave(ticket.key(), ticket.id());
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private Answer callOff(ApiCall apiCall) {
        Ticket ticket = ticket(apiCall);
        starts.callOff(ticket.key(), ticket.id());
        LOG.info(
                "session startup canceled user={} app={} ticket={}",
                ticket.key().owner(),
                ticket.key().app(),
                ticket.id());
        return Answer.empty(204);
    }

    private Ticket ticket(ApiCall apiCall) {
        RequestId id = QueueTickets.read(apiCall.name("ticket"))
                .orElseThrow(() -> apiCall.refuse(404, "queue ticket not found"));
        return new Ticket(SessionResources.key(apiCall.name("app"), apiCall.name("name"), apiCall, appCatalog), id);
    }
}
