package org.carrel.peer.transport;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.carrel.domain.Require;
import org.jspecify.annotations.Nullable;

/// The JSON messages of the `carrel-join/1` protocol.
final class JoinMessages {
    private JoinMessages() {}

    /// A request to join the cluster.
    /// @param node the node ID that the new machine generated
    /// @param request the certificate request, as base64-encoded DER
    record Join(String id, String secret, String node, String request) {
        Join {
            Require.require(
                    Stream.of(id, secret, node, request).noneMatch(Objects::isNull), "a required field is missing");
        }
    }

    /// The response to a join request.
    /// @param refused the reason for a rejection; if it is set, all other fields are null
    /// @param issuers the peer addresses of the certificate issuers, as `host:port`
    record Joined(
            @Nullable String refused,
            @Nullable String certificate,
            @Nullable String cluster,
            @Nullable String secret,
            @Nullable List<String> issuers) {}
}
