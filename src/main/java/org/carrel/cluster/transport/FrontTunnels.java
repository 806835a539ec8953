package org.carrel.cluster.transport;

import io.netty.channel.Channel;
import org.carrel.auth.identity.Caller;
import org.carrel.domain.user.Principal;

/// Connects WebSocket clients of the public listener to TCP fronts. Implementations are thread-safe and never block.
public interface FrontTunnels {
    /// The implementation for a node without fronts.
    FrontTunnels NONE = (_, _) -> new Answer.Absent();

    /// Finds a front that the user may connect to.
    /// @param name an app ID, or a kind if the user may access exactly one app of that kind
    Answer find(String name, Principal principal);

    sealed interface Answer {
        record Open(Acceptor acceptor) implements Answer {}

        /// The front does not exist, or the user may not access it. The two cases are not distinguished.
        record Absent() implements Answer {}
    }

    interface Acceptor {
        /// Hands the connection over to the front, which adds its handlers. Call this on the channel's event
        /// loop after the WebSocket upgrade.
        void accept(Channel channel, Caller caller);
    }
}
