package org.carrel.cluster.view;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;
import org.carrel.support.Members;
import org.junit.jupiter.api.Test;

/// What a view says of sessions whose machine is silent.
class ViewTest {
    private static final Instant NOON = Instant.parse("2026-12-01T12:00:00Z");
    private static final SessionKey HELLO = new SessionKey(new UserId("ada"), new AppId("hello"), "default");

    private final Session old = session(1, "n2", NOON);
    private final Session anew = session(2, "n1", NOON.plusSeconds(60));

    @Test
    void a_session_is_silent_since_its_machine_last_said_something() {
        View view = view(Members.silent(2, NOON.plusSeconds(5)), old, anew);
        assertThat(view.silentSince(old)).contains(NOON.plusSeconds(5));
        assertThat(view.silentSince(anew)).isEmpty();
        assertThat(view.withinReach()).containsExactly(anew);
    }

    @Test
    void a_machine_that_is_suspected_by_some_is_not_silent() {
        View view = view(Members.node(2, OtherNode.State.SUSPECT, 1, Metadata.NONE), old);
        assertThat(view.silentSince(old)).isEmpty();
    }

    @Test
    void of_two_live_sessions_of_a_key_the_one_that_answers_counts_and_then_the_newer() {
        Session late = session(3, "n2", NOON.plusSeconds(90));
        assertThat(view(Members.silent(2, NOON), late, anew).live(HELLO)).contains(anew);
        assertThat(view(Members.silent(2, NOON), late).live(HELLO)).contains(late);
        OtherNode back = Members.node(2, OtherNode.State.UP, 1, Metadata.NONE);
        assertThat(view(back, old, anew).live(HELLO)).contains(anew);
        Session ended = anew.in(new SessionState.Ended(new End.Stopped("ada"), NOON));
        assertThat(view(back, old, ended).live(HELLO)).contains(old);
    }

    private static View view(OtherNode other, Session... sessions) {
        return new View(
                1,
                Stream.of(sessions).collect(Collectors.toMap(Session::id, it -> it)),
                Map.of(),
                List.of(Members.facts(new NodeName("n1"), Metadata.NONE)),
                Map.of(other.name(), other));
    }

    private static Session session(int number, String node, Instant since) {
        return new Session(
                SessionId.of(new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, (byte) number}),
                HELLO,
                new KindId("web"),
                Resources.NONE,
                new NodeName(node),
                since,
                new SessionState.Reserved(since, 0));
    }
}
