package org.carrel.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.session.End;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;
import org.carrel.support.FakeNode;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

class HistoryTest {
    private static final Instant NOON = Instant.parse("2026-12-01T12:00:00Z");
    private static final HistoryQuery ALL = new HistoryQuery(
            Optional.empty(), Optional.empty(), Optional.empty(), Instant.EPOCH, HistoryQuery.LATEST, 10);

    /// The history of each node. Node n3 was cloned from the disk of n2, and n4 does not respond.
    private final Map<String, List<Session>> remembered = Map.of(
            "n2", List.of(ended(2, "n2", NOON), ended(4, "n2", NOON.minusSeconds(60))),
            "n3", List.of(ended(3, "n3", NOON.plusSeconds(60)), ended(4, "n2", NOON.minusSeconds(60))));

    @Test
    void merges_node_histories_without_duplicates_in_descending_order_of_end_time() throws Exception {
        ViewPublisher views = new ViewPublisher();
        views.publish(new View(
                1,
                Map.of(),
                Map.of(),
                List.of(),
                Stream.of(2, 3, 4)
                        .map(number -> TestMembers.node(number, OtherNode.State.UP, number, Metadata.NONE))
                        .collect(Collectors.toMap(OtherNode::name, Function.identity()))));
        History.Found found = new History(views, this::node).find(ALL);
        assertThat(found.sessions()).extracting(Session::id).containsExactly(id(3), id(2), id(4));
        assertThat(found.unreachable()).containsExactly(new NodeName("n4"));
    }

    private Node node(NodeName name) {
        return new FakeNode() {
            @Override
            public List<Session> history(HistoryQuery query) throws IOException, InterruptedException {
                return remembered.containsKey(name.value()) ? remembered.get(name.value()) : super.history(query);
            }
        };
    }

    private static SessionId id(int number) {
        return new SessionId(Integer.toString(number).repeat(16));
    }

    private static Session ended(int number, String node, Instant at) {
        return new Session(
                id(number),
                new SessionKey(new UserId("ada"), new AppId("hello"), "default"),
                new KindId("web"),
                Resources.NONE,
                new NodeName(node),
                at.minusSeconds(600),
                new SessionState.Ended(new End.Stopped("ada"), at));
    }
}
