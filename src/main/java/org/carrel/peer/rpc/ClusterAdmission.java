package org.carrel.peer.rpc;

import static org.carrel.peer.rpc.NodeMessageCodec.requireField;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Header;
import org.carrel.cluster.view.View;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.session.access.AccessRequest;
import org.carrel.session.access.Admission;
import org.carrel.session.access.SessionRoute;

/// Authorizes access to any session in the cluster. The agent on the session's node makes the decision, and a remote
/// agent is asked over a peer connection. If the session's node is restarting, the request waits until the node is
/// back.
public final class ClusterAdmission implements Admission, AutoCloseable {
    /// The timeout for asking another node to authorize access. It exceeds the connection's handshake timeout, so
    /// that an unreachable node gives a different error than a slow node.
    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    private final Admission local;
    private final PeerSessionViews neighbours;
    private final PeerCalls calls;
    private final UserStatuses users;
    private final LeaseReporter reports;

    public ClusterAdmission(Admission local, PeerSessionViews neighbours, PeerCalls calls, UserStatuses users) {
        this.local = local;
        this.users = users;
        this.neighbours = neighbours;
        this.calls = calls;
        this.reports = new LeaseReporter(calls);
    }

    @Override
    public Verdict admit(AccessRequest accessRequest) throws InterruptedException {
        Verdict own = local.admit(accessRequest);
        if (!(own instanceof Verdict.Absent)) return own;
        Optional<SocketAddress> peer = neighbours.peerOf(accessRequest.session());
        if (peer.isEmpty() || isOfFormerAccount(accessRequest)) return own;
        // Fail immediately, because every request to a dead node would otherwise wait for several seconds.
        if (neighbours.isUnreachable(accessRequest.session(), peer.get()) && !calls.isStarting(peer.get()))
            return new Verdict.Unreachable("the session's server is unreachable");
        return admitRemotely(peer.get(), accessRequest);
    }

    /// Returns whether the session belongs to an earlier user who had the requester's name. The gateway must check
    /// this itself. The session's node receives only the name, and may not know yet that the name has a new holder.
    private boolean isOfFormerAccount(AccessRequest accessRequest) {
        return neighbours
                .current()
                .session(accessRequest.session())
                .filter(session ->
                        AccessPolicy.isOfFormerAccount(accessRequest.by().user(), session, users))
                .isPresent();
    }

    private Verdict admitRemotely(SocketAddress peer, AccessRequest accessRequest) throws InterruptedException {
        NodeMessages.Admit request = new NodeMessages.Admit(
                accessRequest.session().value(),
                accessRequest.by().user().value(),
                List.copyOf(accessRequest.by().groups()),
                accessRequest.kind().name().toLowerCase(Locale.ROOT));
        try {
            NodeMessages.Admitted response = hasOtherReplica(accessRequest.session())
                    ? NodeCalls.ADMIT.send(calls, peer, request, TIMEOUT)
                    : NodeCalls.ADMIT.sendWithRetry(calls, peer, request, TIMEOUT);
            return switch (response.verdict()) {
                case "open" -> open(peer, accessRequest, request, response);
                case "not-yet" ->
                    new Verdict.NotYet(NodeMessageCodec.session(requireField(response.session(), "session")));
                case "gone" -> new Verdict.Gone(NodeMessageCodec.end(requireField(response.end(), "end")));
                default -> new Verdict.Absent();
            };
        } catch (IOException | IllegalArgumentException unreached) {
            return new Verdict.Unreachable("the session's server is not responding: " + unreached.getMessage());
        }
    }

    /// Returns whether the session is a replica of a service that also has a ready replica on another node. If so,
    /// a request can fail over instead of waiting for this session's node.
    private boolean hasOtherReplica(SessionId id) {
        View view = neighbours.current();
        Optional<Session> replica =
                view.session(id).filter(session -> session.owner().is(Role.SERVICE));
        return replica.isPresent()
                && view.sessions().values().stream()
                        .anyMatch(other -> other.owner().is(Role.SERVICE)
                                && other.app().equals(replica.get().app())
                                && other.state() instanceof SessionState.Ready
                                && !other.node().equals(replica.get().node()));
    }

    private Verdict open(
            SocketAddress peer,
            AccessRequest accessRequest,
            NodeMessages.Admit request,
            NodeMessages.Admitted response) {
        List<Header> inject = requireField(response.inject(), "inject").stream()
                .map(field -> new Header(field.name(), field.value()))
                .toList();
        return new Verdict.Open(
                new SessionRoute.Remote(peer, prefaceRequest(accessRequest)),
                NodeMessageCodec.rules(requireField(response.rules(), "rules")),
                inject,
                reports.hold(peer, requireField(response.lease(), "lease"), request),
                Optional.empty(),
                Optional.ofNullable(response.freshSeconds()).map(Duration::ofSeconds));
    }

    /// Returns the access request to send in the preface (the first message) of a peer connection.
    ///
    /// Access to a service may depend on the user's groups, which a preface cannot carry. For a service, the
    /// request therefore names the service itself instead of the user. This is safe, because the service's agent
    /// has just authorized the user and trusts this gateway.
    private AccessRequest prefaceRequest(AccessRequest accessRequest) {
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
