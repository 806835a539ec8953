package org.carrel.peer.transport;

import io.netty.channel.Channel;
import org.carrel.auth.identity.Caller;
import org.carrel.domain.user.Principal;

/// Connects WebSocket clients of the public listener to TCP fronts. Implementations are thread-safe and never block.
public interface FrontTunnels {
    /// The implementation for a node without TCP fronts.
    FrontTunnels NONE = (_, _) -> new Answer.Absent();

    /// Finds a TCP front that the user may connect to.
    /// @param name an app ID or an app kind, such as `rserve`. A kind works only if the user may access exactly one
    ///     app of that kind
    Answer find(String name, Principal principal);

    sealed interface Answer {
        record Open(Acceptor acceptor) implements Answer {}

        /// The TCP front does not exist, or the user may not access it. The two cases are not distinguished.
        record Absent() implements Answer {}
    }

    interface Acceptor {
        /// Passes the connection to the TCP front, which adds its own channel handlers. Call this on the
        /// channel's event loop after the WebSocket upgrade.
        void accept(Channel channel, Caller caller);
    }
}
