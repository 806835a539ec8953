package org.carrel.cluster.transport;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;

/// What other nodes may ask here, by `carrel-api/1`: each call is a POST with JSON both ways.
public interface Calls {
    /// @param path for example `/v1/admit`
    /// @return empty when there is no such call
    Optional<Call> find(String path);

    interface Call {
        /// Who asks has at least one of them in its certificate, or is refused.
        Set<Role> asks();

        /// Runs on a virtual thread and may block.
        /// @throws IllegalArgumentException when the question makes no sense; who asks is told
        byte[] answer(Peer peer, byte[] question) throws IOException, InterruptedException;
    }
}
