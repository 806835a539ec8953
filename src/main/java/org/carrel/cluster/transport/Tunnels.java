package org.carrel.cluster.transport;

import io.netty.channel.Channel;
import org.carrel.domain.user.Principal;
import org.carrel.auth.identity.Caller;

/// Fronts, as the public listener leads to them: for clients that come in a WebSocket. Any thread; never blocks.
public interface Tunnels {
    /// where there is none
    Tunnels NOWHERE = (_, _) -> new Answer.Absent();

    /// @param name of an app; or of a kind, where there is one app of it that this user may reach
    Answer ask(String name, Principal by);

    sealed interface Answer {
        record Open(Entrance entrance) implements Answer {}

        /// no such front, or not for this user: the same answer for both
        record Absent() implements Answer {}
    }

    interface Entrance {
        /// The connection is the front's from now on; what is read goes to the handlers that this adds. On its event
        /// loop, after the protocol was switched.
        void enter(Channel channel, Caller caller);
    }
}
