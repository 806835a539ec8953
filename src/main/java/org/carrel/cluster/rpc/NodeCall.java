package org.carrel.cluster.rpc;

import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Set;
import org.carrel.base.json.Json;
import org.carrel.cluster.transport.Calls;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.cluster.trust.Peer;
import org.carrel.cluster.trust.Role;

/// One thing that a node may want of another: a row of `NodeCalls`.
/// @param path     of the POST
/// @param asks     who asks has at least one of these roles in its certificate, or is refused
/// @param answers  who answers has one of these, or isn't believed
/// @param question its JSON
/// @param answer   its JSON
/// @param handler  on the side that is asked
public record NodeCall<Q, A>(
        String path, Set<Role> asks, Set<Role> answers, Class<Q> question, Class<A> answer, Handler<Q, A> handler) {
public static final Set<Role> GATEWAYS = Set.of(Role.GATEWAY);
public static final Set<Role> AGENTS = Set.of(Role.AGENT);
public static final Set<Role> ANY = Role.ALL;

/// Declares a call that only earlier versions make. The `LegacyCall` with the same path handles it.
public static <Q, A> NodeCall<Q, A> legacy(String path, Set<Role> callers, Set<Role> responders, Class<Q> request, Class<A> response) {
return new NodeCall<>(path, callers, responders, request, response, (server, peer, body) -> server.legacy(path, peer, body));
}


    /// Runs on a virtual thread and may block.
    public interface Handler<Q, A> {
        /// @throws IllegalArgumentException when the question makes no sense; who asks is told
        A answer(NodeServer here, Peer peer, Q asked) throws IOException, InterruptedException;
    }

    /// @param patience until the whole answer is there
    A ask(PeerCalls calls, SocketAddress door, Q asked, Duration patience) throws IOException, InterruptedException {
        return calls.call(door, path, answers, asked, answer, patience);
    }

    /// The same, but a node that is just being started anew is waited for.
    /// @param patience of each try
    A askAgain(PeerCalls calls, SocketAddress door, Q asked, Duration patience)
            throws IOException, InterruptedException {
        return calls.callAgain(door, path, answers, asked, answer, patience);
    }

    /// On the side that is asked.
    Calls.Call at(NodeServer here) {
        return new Calls.Call() {
            @Override
            public Set<Role> asks() {
                return asks;
            }

            @Override
            public byte[] answer(Peer peer, byte[] asked) throws IOException, InterruptedException {
                return Json.bytes(handler.answer(here, peer, Wire.read(asked, question)));
            }
        };
    }
}
