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
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

/// Tests how a view reports sessions on an unreachable node.
class ViewTest {
    private static final Instant NOON = Instant.parse("2026-12-01T12:00:00Z");
    private static final SessionKey HELLO = new SessionKey(new UserId("ada"), new AppId("hello"), "default");

    private final Session old = session(1, "n2", NOON);
    private final Session newer = session(2, "n1", NOON.plusSeconds(60));

    @Test
    void a_session_is_unreachable_since_the_last_contact_with_its_node() {
        View view = view(TestMembers.unreachable(2, NOON.plusSeconds(5)), old, newer);
        assertThat(view.unreachableSince(old)).contains(NOON.plusSeconds(5));
        assertThat(view.unreachableSince(newer)).isEmpty();
        assertThat(view.reachableSessions()).containsExactly(newer);
    }

    @Test
    void a_suspect_node_is_not_considered_unreachable() {
        View view = view(TestMembers.node(2, OtherNode.State.SUSPECT, 1, Metadata.NONE), old);
        assertThat(view.unreachableSince(old)).isEmpty();
    }

    @Test
    void prefers_the_reachable_and_then_the_newer_of_two_live_sessions_with_one_key() {
        Session late = session(3, "n2", NOON.plusSeconds(90));
        assertThat(view(TestMembers.unreachable(2, NOON), late, newer).live(HELLO))
                .contains(newer);
        assertThat(view(TestMembers.unreachable(2, NOON), late).live(HELLO)).contains(late);
        OtherNode back = TestMembers.node(2, OtherNode.State.UP, 1, Metadata.NONE);
        assertThat(view(back, old, newer).live(HELLO)).contains(newer);
        Session ended = newer.withState(new SessionState.Ended(new End.Stopped("ada"), NOON));
        assertThat(view(back, old, ended).live(HELLO)).contains(old);
    }

    private static View view(OtherNode other, Session... sessions) {
        return new View(
                1,
                Stream.of(sessions).collect(Collectors.toMap(Session::id, it -> it)),
                Map.of(),
                List.of(TestMembers.facts(new NodeName("n1"), Metadata.NONE)),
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
