package org.carrel.peer.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.base.json.Json;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.peer.rpc.NodeMessages.SessionJson;
import org.junit.jupiter.api.Test;

/// Tests how a session that waits for an engine travels between nodes.
class NodeMessageCodecTest {
    private static final SessionState.Starting STARTING = new SessionState.Starting(Instant.EPOCH, Optional.empty());
    private static final Session WAITING = new Session(
            new SessionId("a".repeat(16)),
            new SessionKey(Owner.parse("ada"), new AppId("editor"), "default"),
            new KindId("web"),
            Resources.NONE,
            new NodeName("n1"),
            Instant.EPOCH,
            STARTING.withQueue(Optional.of(new QueueStatus(
                    Message.plain("All GPUs are in use."), OptionalInt.of(2), Optional.of(Instant.EPOCH)))));

    private final String message = Json.text(NodeMessageCodec.toJson(WAITING));

    @Test
    void a_remote_gateway_learns_whether_websocket_messages_are_input() {
        for (ProxyRules rules : List.of(
                ProxyRules.PLAIN,
                ProxyRules.PLAIN.withoutWebSocketInput(),
                ProxyRules.PLAIN.withSharedScripts("/static/")))
            assertThat(NodeMessageCodec.rules(NodeMessageCodec.toJson(rules))).isEqualTo(rules);
    }

    @Test
    void the_queue_status_reaches_the_other_node() {
        assertThat(decode(message)).isEqualTo(WAITING);
    }

    @Test
    void a_node_that_does_not_know_the_field_sees_a_starting_session() {
        assertThat(decode(message.replace("\"queue\"", "\"unknown\""))).isEqualTo(WAITING.withState(STARTING));
    }

    @Test
    void the_key_of_an_end_travels_beside_the_released_text() {
        End end = End.Idle.because(Message.of("a.b", "it took {time}", "2 h"));
        String json = Json.text(NodeMessageCodec.toJson(end));
        assertThat(json).startsWith("{\"kind\":\"idle\",\"text\":\"it took 2 h\"");
        assertThat(Json.text(decodeEnd(json).message())).isEqualTo(Json.text(end.message()));
    }

    @Test
    void an_end_from_an_older_node_keeps_its_sentence_and_has_no_key() {
        End end = decodeEnd("{\"kind\":\"stopped\",\"text\":\"ada, who says: bye\"}");
        assertThat(end.sentence()).isEqualTo("stopped by ada, who says: bye");
        assertThat(end.message().toField()).isNull();
    }

    private static End decodeEnd(String json) {
        return NodeMessageCodec.end(
                NodeMessageCodec.read(json.getBytes(StandardCharsets.UTF_8), NodeMessages.EndJson.class));
    }

    private static Session decode(String json) {
        return NodeMessageCodec.session(
                NodeMessageCodec.read(json.getBytes(StandardCharsets.UTF_8), SessionJson.class));
    }
}
