package org.carrel.gateway.client;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.carrel.gateway.exchange.GatewayHandoff;

/// The client connections of one event loop, with constant-time insertion and removal and cheap iteration.
public final class ClientConnections {
    /// The operations that the event loop performs on each of its connections.
    public interface Member {
        /// Returns the connection's index in [ClientConnections], or -1 if the connection is not listed there.
        int index();

        void setIndex(int index);

        void tick(long now);

        /// Checks again that ongoing requests are authorized, because access may have been revoked.
        void recheck();

        /// Stops accepting requests, and lets the requests in progress finish.
        void drain();

        /// If the connection is idle, hands it over to the new Carrel process. A hot restart calls this method
        /// repeatedly, until the connection has been handed over or closed.
        void handOver(GatewayHandoff to);

        void close();
    }

    private final List<Member> members = new ArrayList<>();
    private final Runnable onFirstAdded;

    /// @param onFirstAdded called whenever the list changes from empty to non-empty
    ClientConnections(Runnable onFirstAdded) {
        this.onFirstAdded = onFirstAdded;
    }

    boolean isEmpty() {
        return members.isEmpty();
    }

    void add(Member connection) {
        connection.setIndex(members.size());
        members.add(connection);
        if (members.size() == 1) onFirstAdded.run();
    }

    void remove(Member connection) {
        int index = connection.index();
        if (index < 0) return;
        Member last = members.removeLast();
        if (last != connection) {
            members.set(index, last);
            last.setIndex(index);
        }
        connection.setIndex(-1);
    }

    /// Applies the action to each connection. Connections may be removed during the iteration.
    public void forEach(Consumer<Member> action) {
        for (int i = members.size() - 1; i >= 0; i--) if (i < members.size()) action.accept(members.get(i));
    }
}
