package org.carrel.peer.transport;

import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.json.Json;
import org.carrel.cluster.trust.JoinToken;
import org.carrel.cluster.trust.JoinTokenRegistry;
import org.carrel.cluster.trust.NodeCertificateIssuer;
import org.carrel.cluster.trust.NodeCertificateIssuer.JoinResult;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.machine.NodeId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Issues join tokens, and handles the requests of machines that want to join the cluster. The server starts to accept
/// requests when the first token is created, and stops a day after the last token has expired.
///
/// Every rejection is counted, and the client is told the reason. The audit log records at most one rejection per
/// second, with a count of the omitted ones.
public final class JoinServer {
    private static final Logger log = LoggerFactory.getLogger(JoinServer.class);
    private static final int MAX_CONCURRENT_REQUESTS = 16;
    private static final Duration MIN_LOG_INTERVAL = Duration.ofSeconds(1);

    /// @param body the JSON response body
    record Response(boolean accepted, byte[] body) {}

    private final NodeCertificateIssuer issuer;
    private final Predicate<NodeId> isAlive;
    private final Supplier<List<String>> peerAddresses;
    private final Audit audit;
    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_REQUESTS);
    private long lastEntry = System.nanoTime() - MIN_LOG_INTERVAL.toNanos();
    private int suppressed;

    /// @param isAlive tests whether a node is currently a member of the cluster
    /// @param peerAddresses supplies this node's peer addresses, as `host:port`
    public JoinServer(
            NodeCertificateIssuer issuer,
            Predicate<NodeId> isAlive,
            Supplier<List<String>> peerAddresses,
            Audit audit) {
        this.issuer = issuer;
        this.isAlive = isAlive;
        this.peerAddresses = peerAddresses;
        this.audit = audit;
    }

    /// Creates a join token for one machine.
    /// @param lifetime the token's lifetime, within the limits of `JoinTokenRegistry`
    /// @param roles the roles that the new node may have
    /// @return empty if there are too many valid tokens
    public Optional<JoinToken> invite(Duration lifetime, Set<Role> roles) {
        return issuer.invitations().create(lifetime, roles, peerAddresses.get());
    }

    boolean isOpen() {
        return issuer.invitations().isAnyKnown();
    }

    SslHandler tls() {
        return PeerTls.joinHandler(issuer);
    }

    /// Acquires a permit for a join connection, to be released with `release`. This separate limit prevents clients
    /// without a certificate from crowding out cluster members.
    /// @return false if the connection must be closed
    boolean tryAcquire() {
        return permits.tryAcquire();
    }

    void release() {
        permits.release();
    }

    Response handle(InetAddress from, byte[] message) throws IOException {
        JoinMessages.Join join;
        NodeId node;
        byte[] request;
        try {
            join = Json.readResponse(message, JoinMessages.Join.class);
            node = new NodeId(join.node());
            request = Base64.getDecoder().decode(join.request());
        } catch (IOException | IllegalArgumentException invalid) {
            return reject(from, "", "", "the join request is invalid");
        }
        try {
            return switch (issuer.admit(join.id(), join.secret(), node, isAlive, request)) {
                case JoinResult.Accepted welcome -> welcome(from, join.id(), node, welcome);
                case JoinResult.Refused(var reason) -> reject(from, join.id(), node.value(), describe(reason));
            };
        } catch (IllegalArgumentException invalid) {
            return reject(from, join.id(), node.value(), String.valueOf(invalid.getMessage()));
        }
    }

    private Response welcome(InetAddress from, String token, NodeId node, JoinResult.Accepted welcome) {
        log.info("accepted a join request node_id={} from={} token={}", node, from.getHostAddress(), token);
        audit.note(entry(Entry.OK, from, token, node.value()));
        Base64.Encoder text = Base64.getEncoder();
        return new Response(
                true,
                Json.bytes(new JoinMessages.Joined(
                        null,
                        text.encodeToString(welcome.certificate()),
                        text.encodeToString(welcome.cluster()),
                        text.encodeToString(welcome.secret()),
                        peerAddresses.get())));
    }

    private Response reject(InetAddress from, String token, String node, String reason) {
        String id = token.matches("[0-9a-f]{8}") ? token : "";
        int before = throttleLogging();
        if (before >= 0) {
            log.warn(
                    "rejected a join request from={} token={} reason=\"{}\" suppressed_messages={}",
                    from.getHostAddress(),
                    id,
                    reason,
                    before);
            audit.note(entry(reason, from, id, node).with("unwritten", before));
        }
        return new Response(false, Json.bytes(new JoinMessages.Joined(reason, null, null, null, null)));
    }

    /// Rate-limits the logging of rejections, so that invalid requests cannot fill the disk.
    /// @return the number of entries suppressed since the last one, or a negative number if this entry must also be
    ///     suppressed
    private synchronized int throttleLogging() {
        long now = System.nanoTime();
        if (now - lastEntry < MIN_LOG_INTERVAL.toNanos()) {
            suppressed++;
            return -1;
        }
        int before = suppressed;
        lastEntry = now;
        suppressed = 0;
        return before;
    }

    private static Entry entry(String outcome, InetAddress from, String token, String node) {
        return Entry.of(EventType.NODE_JOIN, "", outcome)
                .with("node", node)
                .with("token", token)
                .with("from", from.getHostAddress());
    }

    private static String describe(JoinTokenRegistry.RedeemResult reason) {
        return switch (reason) {
            case GOOD -> "";
            case UNKNOWN ->
                "this node does not recognize the token (tokens are lost when a"
                        + " node restarts); create a new token with `carrel invite`";
            case USED -> "the token has already been used; create a new token with `carrel invite`";
            case OLD -> "the token has expired; create a new token with `carrel invite`";
        };
    }
}
