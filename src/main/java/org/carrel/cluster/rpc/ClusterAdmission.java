package org.carrel.cluster.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.base.http.Header;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Carrier;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.cluster.view.View;

/// The gate to any session of the cluster: this node's agent decides about its own, for all others the agent that owns
/// them, through its door.  Who wants to a node that is just being started anew waits for it.
public final class ClusterAdmission implements Admission, AutoCloseable {
    /// longer than a handshake may take, so that it is known whether anybody was there
    private static final Duration PATIENCE = Duration.ofSeconds(6);

    private final Admission here;
    private final Neighbours neighbours;
    private final PeerCalls calls;
    private final UserStatuses users;
    private final LeaseReports reports;

    public ClusterAdmission(Admission here, Neighbours neighbours, PeerCalls calls, UserStatuses users) {
        this.here = here;
        this.users = users;
        this.neighbours = neighbours;
        this.calls = calls;
        this.reports = new LeaseReports(calls);
    }

    @Override
    public Verdict admit(AccessRequest accessRequest) throws InterruptedException {
        Verdict own = here.admit(accessRequest);
        if (!(own instanceof Verdict.Absent)) return own;
        Optional<SocketAddress> door = neighbours.holding(accessRequest.session());
        if (door.isEmpty() || isOfFormerAccount(accessRequest)) return own;
        // whoever waits for the answer of a dead machine waits for seconds, each time
        if (neighbours.isOutOfReach(accessRequest.session(), door.get()) && !calls.isStarting(door.get()))
            return new Verdict.Unreachable("the session's server is unreachable");
        return ask(door.get(), accessRequest);
    }

    /// The session's node receives only the requester's name, and it may not know yet that the name was given away.
    private boolean isOfFormerAccount(AccessRequest accessRequest) {
        return neighbours
                .current()
                .session(accessRequest.session())
                .filter(session ->
                        AccessPolicy.isOfFormerAccount(accessRequest.by().user(), session, users))
                .isPresent();
    }

    private Verdict ask(SocketAddress door, AccessRequest accessRequest) throws InterruptedException {
        Words.Admit words = new Words.Admit(
                accessRequest.session().value(),
                accessRequest.by().user().value(),
                List.copyOf(accessRequest.by().groups()),
                accessRequest.kind().name().toLowerCase(Locale.ROOT));
        try {
            Words.Admitted said = isOneOfSeveral(accessRequest.session())
                    ? NodeCalls.ADMIT.ask(calls, door, words, PATIENCE)
                    : NodeCalls.ADMIT.askAgain(calls, door, words, PATIENCE);
            return switch (said.verdict()) {
                case "open" -> open(door, accessRequest, words, said);
                case "not-yet" -> new Verdict.NotYet(Wire.session(Wire.must(said.session(), "session")));
                case "gone" -> new Verdict.Gone(Wire.end(Wire.must(said.end(), "end")));
                default -> new Verdict.Absent();
            };
        } catch (IOException | IllegalArgumentException unreached) {
            return new Verdict.Unreachable("the session's server is not responding: " + unreached.getMessage());
        }
    }

    /// Of a service that has a copy elsewhere: whoever asks goes there at once.
    private boolean isOneOfSeveral(SessionId id) {
        View view = neighbours.current();
        Optional<Session> copy =
                view.session(id).filter(session -> session.owner().is(Role.SERVICE));
        return copy.isPresent()
                && view.sessions().values().stream()
                        .anyMatch(other -> other.owner().is(Role.SERVICE)
                                && other.app().equals(copy.get().app())
                                && other.state() instanceof SessionState.Ready
                                && !other.node().equals(copy.get().node()));
    }

    private Verdict open(SocketAddress door, AccessRequest accessRequest, Words.Admit asked, Words.Admitted said) {
        List<Header> inject = Wire.must(said.inject(), "inject").stream()
                .map(field -> new Header(field.name(), field.value()))
                .toList();
        return new Verdict.Open(
                new Carrier.Far(door, atTheDoor(accessRequest)),
                Wire.rules(Wire.must(said.rules(), "rules")),
                inject,
                reports.hold(door, Wire.must(said.lease(), "lease"), asked),
                Optional.empty(),
                Optional.ofNullable(said.freshSeconds()).map(Duration::ofSeconds));
    }

    /// A preface names a user and no groups. Where those let somebody into a service, its agent has said so just
    /// now, and this gateway, which is believed about who its users are, asks on from there in the name of the
    /// service.
    private AccessRequest atTheDoor(AccessRequest accessRequest) {
        return neighbours
                .current()
                .session(accessRequest.session())
                .filter(session -> session.owner().is(Role.SERVICE))
                .map(session -> new Principal(session.owner(), Set.of(), Set.of(Scope.USE)))
                .map(service -> new AccessRequest(accessRequest.session(), service, accessRequest.kind()))
                .orElse(accessRequest);
    }

    @Override
    public void close() {
        reports.close();
    }
}
