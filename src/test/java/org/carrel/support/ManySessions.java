package org.carrel.support;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.stream.IntStream;
import org.carrel.cluster.view.SessionTable;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;

/// Creates numbered sessions for tests that need many sessions.
public final class ManySessions {
    private ManySessions() {}

    /// Returns a table of the sessions 0, 1 and so on, which run on `n1` and belong to the users `u0`, `u1` and so
    /// on.
    public static SessionTable table(int count) {
        return SessionTable.EMPTY.withOnly(
                IntStream.range(0, count).mapToObj(i -> live(i, "u" + i, "n1")).toList());
    }

    public static SessionId id(int number) {
        return SessionId.of(ByteBuffer.allocate(10).putInt(number).array());
    }

    /// Returns a live session. A higher number gives a later start time.
    public static Session live(int number, String user, String node) {
        Instant since = FakeAgent.NOW.plusSeconds(number);
        return new Session(
                id(number),
                new SessionKey(new UserId(user), new AppId("hello"), SessionKey.DEFAULT_NAME),
                new KindId("web"),
                Resources.NONE,
                new NodeName(node),
                since,
                new SessionState.Reserved(since, 0));
    }

    public static Session ended(Session session) {
        return session.withState(new SessionState.Ended(new End.Stopped("ada"), session.since()));
    }
}
