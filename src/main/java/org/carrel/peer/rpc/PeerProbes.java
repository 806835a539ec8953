package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.carrel.api.ClaimInfo;
import org.carrel.cluster.Probes;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.membership.MembershipClaim;
import org.carrel.peer.transport.ErrorResponse;
import org.carrel.peer.transport.PeerCalls;

/// Exchanges membership information with another node over a peer connection. When they connect, both nodes prove that
/// they have the cluster key.
public final class PeerProbes implements Probes {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final PeerCalls calls;

    public PeerProbes(PeerCalls calls) {
        this.calls = calls;
    }

    @Override
    public MembershipClaim ask(Candidate peer, MembershipClaim mine) throws IOException, InterruptedException {
        InetSocketAddress address = new InetSocketAddress(peer.host(), peer.port());
        if (address.isUnresolved()) throw new IOException("could not resolve the host name " + peer.host());
        try {
            return NodeCalls.CLAIM
                    .send(calls, address, ClaimInfo.of(mine), TIMEOUT)
                    .claim();
        } catch (ErrorResponse notAMemberYet) {
            // Keep the connection, because the node belongs to this cluster and other calls use it.
            throw notAMemberYet;
        } catch (IOException unreachable) {
            // Anybody can advertise an address, so keep no state for addresses that do not respond.
            calls.forget(address);
            throw unreachable;
        } catch (IllegalArgumentException invalid) {
            throw new IOException("the node sent invalid membership information: " + invalid.getMessage(), invalid);
        }
    }
}
