package org.carrel.gateway;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The client connections of one event loop; joining, leaving and going through them are cheap.
final class ClientConnections {
    /// One of them, as those see it who look after all.
    interface Member {
        /// where it stands among them; -1 when it doesn't
        int place();

        void putAt(int place);

        void tick(long now);

        /// Something may have been revoked: what goes on is looked at again.
        void recheck();

        /// No more requests; what is under way may end.
        void drain();

        /// Gives itself away, when nothing is under way on it; to be called again until it is gone.
        void handOver(Departure to);

        void close();
    }

    private final List<Member> members = new ArrayList<>();
    private final Runnable firstJoined;

    /// @param firstJoined told when there is one again, after there was none
    ClientConnections(Runnable firstJoined) {
        this.firstJoined = firstJoined;
    }

    boolean isEmpty() {
        return members.isEmpty();
    }

    void join(Member connection) {
        connection.putAt(members.size());
        members.add(connection);
        if (members.size() == 1) firstJoined.run();
    }

    void leave(Member connection) {
        int place = connection.place();
        if (place < 0) return;
        Member last = members.removeLast();
        if (last != connection) {
            members.set(place, last);
            last.putAt(place);
        }
        connection.putAt(-1);
    }

    /// Members may leave while this goes on.
    void each(Consumer<Member> action) {
        for (int i = members.size() - 1; i >= 0; i--) if (i < members.size()) action.accept(members.get(i));
    }
}
