package org.carrel.feature.publishing.content;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class ReadyProcessesTest {
    private final Session old = process('a', "guid", "old");
    private final Session live = process('b', "guid", "live");

    private static Session process(char letter, String guid, String release) {
        NodeName node = new NodeName("n" + letter);
        return session(letter, ServiceKeys.of(new AppId("tides"), node), guid, release);
    }

    private static Session session(char letter, SessionKey key, String guid, String release) {
        Workload workload = new Workload(new Handle("fake", 1, Map.of()), new Endpoint.Tcp(1), OptionalLong.empty());
        return new Session(
                new SessionId(String.valueOf(letter).repeat(SessionId.LENGTH)),
                key,
                new SessionSpec(
                        Purpose.of(key),
                        new KindId("web"),
                        Resources.NONE,
                        Selection.NONE,
                        List.of(),
                        Optional.of(guid),
                        Optional.of(release)),
                new NodeName("n" + letter),
                Instant.EPOCH,
                new SessionState.Ready(workload),
                Sharing.NONE,
                Optional.empty());
    }

    private static ReadyProcesses ready(Map<NodeName, OtherNode> nodes, Session... sessions) {
        Map<SessionId, Session> byId = Stream.of(sessions).collect(Collectors.toMap(Session::id, it -> it));
        return ReadyProcesses.of(new View(1, byId, Map.of(), List.of(), nodes), "guid", "live");
    }

    @Test
    void an_earlier_release_serves_only_while_the_live_release_cannot() {
        assertThat(ready(Map.of(), old).preferred(_ -> true)).containsExactly(old);
        assertThat(ready(Map.of(), old, live).preferred(_ -> true)).containsExactly(live);
        assertThat(ready(Map.of(), old, live).preferred(old::equals)).containsExactly(old);
    }

    @Test
    void a_suspected_node_is_the_last_resort() {
        var nodes = Map.of(
                live.node(),
                new OtherNode(
                        new NodeId("0000000000000001"),
                        live.node(),
                        "nb:7444",
                        OtherNode.State.SUSPECT,
                        Optional.empty(),
                        Optional.empty()));
        assertThat(ready(nodes, old, live).preferred(_ -> true)).containsExactly(old);
        assertThat(ready(nodes, live).preferred(_ -> true)).containsExactly(live);
    }

    @Test
    void calls_never_reach_a_users_session_another_app_or_an_ended_process() {
        Session adas = session('c', new SessionKey(new UserId("ada"), live.app(), "default"), "guid", "live");
        Session ended = live.withState(new SessionState.Ended(new End.Stopped("ada"), Instant.EPOCH));
        assertThat(ready(Map.of(), adas, process('d', "other", "live"), ended).preferred(_ -> true))
                .isEmpty();
    }
}
