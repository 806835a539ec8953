package org.carrel.cluster.transport;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.carrel.domain.Require;
import org.jspecify.annotations.Nullable;

/// The JSON of `carrel-join/1`.
final class JoinWords {
    private JoinWords() {}

    /// What a newcomer says, by `carrel-join/1`.
    /// @param node    the id it made itself
    /// @param request DER in Base64
    record Join(String id, String secret, String node, String request) {
        Join {
            Require.require(
                    Stream.of(id, secret, node, request).noneMatch(Objects::isNull), "a required field is missing");
        }
    }

    /// @param refused a sentence; then there is nothing else
    /// @param issuers doors, `host:port`
    record Joined(
            @Nullable String refused,
            @Nullable String certificate,
            @Nullable String cluster,
            @Nullable String secret,
            @Nullable List<String> issuers) {}
}
