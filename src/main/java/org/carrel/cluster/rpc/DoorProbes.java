package org.carrel.cluster.rpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.carrel.web.api.ClaimInfo;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.membership.MembershipClaim;
import org.carrel.cluster.transport.ErrorResponse;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.cluster.Probes;

/// Asks another node what it is in the cluster, through its door: both have proved that they have the cluster key.
public final class DoorProbes implements Probes {
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    private final PeerCalls calls;

    public DoorProbes(PeerCalls calls) {
        this.calls = calls;
    }

    @Override
    public MembershipClaim ask(Candidate door, MembershipClaim mine) throws IOException, InterruptedException {
        InetSocketAddress address = new InetSocketAddress(door.host(), door.port());
        if (address.isUnresolved()) throw new IOException("could not resolve the host name " + door.host());
        try {
            return NodeCalls.CLAIM
                    .ask(calls, address, ClaimInfo.of(mine), PATIENCE)
                    .claim();
        } catch (ErrorResponse notAMemberYet) {
            // the node belongs to this cluster, and other calls are using the connection
            throw notAMemberYet;
        } catch (IOException silent) {
            // candidates come from anybody: nothing may pile up
            calls.forget(address);
            throw silent;
        } catch (IllegalArgumentException nonsense) {
            throw new IOException("the node sent invalid membership information: " + nonsense.getMessage(), nonsense);
        }
    }
}
