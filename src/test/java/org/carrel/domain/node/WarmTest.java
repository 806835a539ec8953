package org.carrel.domain.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.End;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;
import org.junit.jupiter.api.Test;

/// Tests how a node assigns warm sessions to users.
class WarmTest {
    private static final String LOADED = "abc";

    private final NodeStateFixture node = new NodeStateFixture(4, 10, 2);
    private int ids = 1000;

    private NodeAnswer start(SessionKey key, Optional<String> loaded) {
        int id = ids++;
        return node.on(new NodeEvent.Start(
                key, NodeStateFixture.app(key.app().value(), node.demand), NodeStateFixture.id(id), "w" + id, loaded));
    }

    private NodeAnswer startWarm(String app, int number) {
        return start(PreloadedSessionKeys.of(Role.WARM, new AppId(app), LOADED, number), Optional.empty());
    }

    private SessionId warm(String app, int number) {
        Session session = ((NodeAnswer.Granted) startWarm(app, number)).session();
        node.launched(session.id());
        node.on(new NodeEvent.ProbeSucceeded(session.id()));
        return session.id();
    }

    private Session claim(String user, String app) {
        return ((NodeAnswer.Granted) start(NodeStateFixture.key(user, app), Optional.of(LOADED))).session();
    }

    @Test
    void a_claimed_warm_session_is_ready_once_the_claim_is_recorded() {
        SessionId id = warm("desk", 0);
        node.takeEffects();
        Session session = claim("ada", "desk");
        assertThat(session.id()).isEqualTo(id);
        assertThat(session.key()).isEqualTo(NodeStateFixture.key("ada", "desk"));
        assertThat(session.state())
                .isInstanceOfSatisfying(
                        Starting.class,
                        starting -> assertThat(starting.workload()).contains(NodeStateFixture.workload(id)));
        assertThat(node.takeEffects()).containsExactly(new NodeEffect.Claim(session, NodeStateFixture.workload(id)));
        node.on(new NodeEvent.ProbeSucceeded(id));
        assertThat(node.session(id).state()).isInstanceOf(Ready.class);
    }

    @Test
    void a_warm_session_is_assigned_only_once() {
        SessionId id = warm("desk", 0);
        Session ada = claim("ada", "desk");
        assertThat(ada.id()).isEqualTo(id);
        assertThat(claim("ben", "desk").id()).isNotEqualTo(id);
        node.on(new NodeEvent.ProbeSucceeded(id));
        assertThat(claim("cy", "desk").id()).isNotEqualTo(id);
        assertThat(start(NodeStateFixture.key("ada", "desk"), Optional.of(LOADED)))
                .isEqualTo(new NodeAnswer.Existing(node.session(id)));
    }

    @Test
    void does_not_assign_a_warm_session_of_another_app_or_with_outdated_files() {
        SessionId id = warm("desk", 0);
        assertThat(claim("ada", "other").id()).isNotEqualTo(id);
        assertThat(((NodeAnswer.Granted) start(NodeStateFixture.key("ben", "desk"), Optional.of("abd")))
                        .session()
                        .id())
                .isNotEqualTo(id);
        assertThat(node.granted("cy", "desk"))
                .as("who didn't say what it must have loaded")
                .isNotEqualTo(id);
    }

    @Test
    void a_full_node_evicts_a_warm_session_and_the_start_waits_for_its_capacity() {
        SessionId old = warm("desk", 0);
        SessionId young = warm("desk", 1);
        node.ready("ada", "other");
        node.ready("ben", "other");
        assertThat(node.state.load().live()).as("to users they are room").isEqualTo(2);
        SessionId cy = node.granted("cy", "other");
        assertThat(node.session(cy).state()).isInstanceOf(Reserved.class);
        assertThat(node.session(young).state()).isInstanceOf(Draining.class);
        assertThat(node.session(old).state()).as("one was enough").isInstanceOf(Ready.class);
        node.on(new NodeEvent.Gone(young, End.Lost.because(Message.plain("test"))));
        assertThat(node.session(cy).state()).isInstanceOf(Starting.class);
    }

    @Test
    void warm_sessions_never_evict_other_sessions() {
        for (String user : List.of("ada", "ben", "cy")) node.ready(user, "desk");
        warm("desk", 0);
        assertThat(startWarm("desk", 1)).isInstanceOf(NodeAnswer.Full.class);
        assertThat(node.state.sessions())
                .noneMatch(session -> session.state() instanceof Ended || session.state() instanceof Draining);
    }

    @Test
    void a_claimed_session_is_not_retired() {
        SessionId id = warm("desk", 0);
        claim("ada", "desk");
        node.on(new NodeEvent.Retire(id, new End.Stopped("its time")));
        assertThat(node.session(id).state()).isInstanceOf(Starting.class);
        SessionId other = warm("desk", 1);
        node.on(new NodeEvent.Retire(other, new End.Stopped("its time")));
        assertThat(node.session(other).state()).isInstanceOf(Draining.class);
    }

    @Test
    void a_claimed_session_that_does_not_respond_is_stopped() {
        SessionId id = warm("desk", 0);
        claim("ada", "desk");
        node.advance(Duration.ofSeconds(45));
        assertThat(node.session(id).state()).isInstanceOf(Draining.class);
    }
}
