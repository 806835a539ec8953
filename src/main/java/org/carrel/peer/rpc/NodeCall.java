package org.carrel.peer.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Set;
import org.carrel.base.json.Json;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;
import org.carrel.peer.transport.PeerCallRegistry;
import org.carrel.peer.transport.PeerCalls;

/// Defines one remote call between nodes. `NodeProtocol` lists all of them.
/// @param path the path of the POST request
/// @param asks the caller's certificate must have at least one of these roles, or the request is rejected
/// @param answers the responding node must have at least one of these roles, or the response is rejected
/// @param requestType the type of the JSON request body
/// @param answer the type of the JSON response body
/// @param handler handles the request on the receiving node
public record NodeCall<Q, A>(
        String path, Set<Role> asks, Set<Role> answers, Class<Q> requestType, Class<A> answer, Handler<Q, A> handler) {
    public static final Set<Role> GATEWAYS = Set.of(Role.GATEWAY);
    public static final Set<Role> AGENTS = Set.of(Role.AGENT);
    public static final Set<Role> ANY = Role.ALL;

    /// COMPAT(c597d6f5): Declares a call that only earlier versions make. The `LegacyCall` with the same path handles
    /// it.
    public static <Q, A> NodeCall<Q, A> legacy(
            String path, Set<Role> callers, Set<Role> responders, Class<Q> request, Class<A> response) {
        return new NodeCall<>(
                path, callers, responders, request, response, (server, peer, body) -> server.legacy(path, peer, body));
    }

    /// Handles a request from another node. The handler runs on a virtual thread and may block.
    public interface Handler<Q, A> {
        /// @throws IllegalArgumentException if the request is invalid; the error is reported to the calling
        ///     node
        A answer(NodeServer server, Peer peer, Q request) throws IOException, InterruptedException;
    }

    /// Sends the request and returns the response.
    /// @param timeout how long to wait for the complete response
    A send(PeerCalls calls, SocketAddress peerAddress, Q request, Duration timeout)
            throws IOException, InterruptedException {
        return calls.call(peerAddress, path, answers, request, answer, timeout);
    }

    /// Sends the request, and retries while the peer is restarting.
    /// @param timeout the timeout of each attempt
    A sendWithRetry(PeerCalls calls, SocketAddress peerAddress, Q request, Duration timeout)
            throws IOException, InterruptedException {
        return calls.callWithRetry(peerAddress, path, answers, request, answer, timeout);
    }

    /// Binds this call to the server that handles incoming requests.
    PeerCallRegistry.Call bindTo(NodeServer server) {
        return new PeerCallRegistry.Call() {
            @Override
            public Set<Role> allowedRoles() {
                return asks;
            }

            @Override
            public byte[] handle(Peer peer, byte[] request) throws IOException, InterruptedException {
                return Json.bytes(handler.answer(server, peer, NodeMessageCodec.read(request, requestType)));
            }
        };
    }
}
