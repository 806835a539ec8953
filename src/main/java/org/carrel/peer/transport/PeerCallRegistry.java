package org.carrel.peer.transport;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;

/// The calls that other nodes can make to this node over `carrel-api/1`. Each call is a POST with a JSON request and a
/// JSON response.
public interface PeerCallRegistry {
    /// @param path for example `/v1/admit`
    /// @return empty when there is no such call
    Optional<Call> find(String path);

    interface Call {
        /// Returns the roles that may make this call. The caller's certificate must contain at least one of
        /// them.
        Set<Role> allowedRoles();

        /// Handles the call. This method runs on a virtual thread and may block.
        /// @throws IllegalArgumentException if the request is invalid; the message is sent to the caller
        byte[] handle(Peer peer, byte[] request) throws IOException, InterruptedException;
    }
}
