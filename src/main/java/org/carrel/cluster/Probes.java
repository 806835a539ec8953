package org.carrel.cluster;

import java.io.IOException;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.membership.MembershipClaim;

/// Exchanges membership information directly between two nodes that are not yet in the same cluster. Both nodes prove
/// that they have the cluster key. The caller sends its own information first, so that both learn about each other.
public interface Probes {
    /// Probes a node, and blocks for at most 3 seconds.
    /// @param peer a possible peer address
    /// @throws IOException if no node with a certificate of this cluster responds at the address
    MembershipClaim ask(Candidate peer, MembershipClaim mine) throws IOException, InterruptedException;

    /// Responds to the probes of other nodes.
    interface Responder {
        /// Returns this node's membership information. This method is thread-safe and never blocks.
        /// @param caller the caller's information, which is trusted because its certificate was verified
        MembershipClaim answer(MembershipClaim caller);
    }
}
