package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;
import org.carrel.peer.transport.PeerCalls;

/// Renews the certificate of a node that cannot sign certificates itself. The known peers are tried in turn until one
/// of them signs the request. Both nodes authenticate with their current certificates.
public final class RemoteCertificateRenewal implements ClusterTrust.Renewal {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final PeerCalls calls;
    private final Supplier<? extends List<? extends SocketAddress>> peers;

    public RemoteCertificateRenewal(PeerCalls calls, Supplier<? extends List<? extends SocketAddress>> peers) {
        this.calls = calls;
        this.peers = peers;
    }

    @Override
    public byte[] renew(byte[] request, Set<Role> roles) throws IOException, InterruptedException {
        NodeMessages.Renew message = new NodeMessages.Renew(
                Base64.getEncoder().encodeToString(request),
                roles.stream().map(Role::word).toList());
        IOException lastFailure = new IOException("this node does not know the address of any other node");
        for (SocketAddress peer : peers.get()) {
            try {
                NodeMessages.Renewed answer = NodeCalls.RENEW.send(calls, peer, message, TIMEOUT);
                return Base64.getDecoder().decode(answer.certificate());
            } catch (IOException failure) {
                lastFailure = failure;
            } catch (IllegalArgumentException invalid) {
                lastFailure = new IOException(
                        "invalid response to the certificate renewal request: " + invalid.getMessage(), invalid);
            }
        }
        throw lastFailure;
    }
}
