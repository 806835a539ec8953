package org.carrel.feature.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.carrel.cluster.Node;
import org.carrel.cluster.Nodes;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.load.LoadInfo.NodeLoadInfo;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.PeerClusterFixture;
import org.carrel.peer.rpc.RemoteNode;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Collects histories over a real peer connection.
class LoadResourcesTest {
    private static final LoadQuery QUERY = LoadQuery.week(FakeAgent.NOW);

    @TempDir
    Path directory;

    private final FakeAgent agent = new FakeAgent(0);

    @Test
    void histories_arrive_with_their_gaps_and_missing_nodes_are_named() throws Exception {
        LoadHistory history = SampleWeek.history(directory, 2, QUERY, FakeAgent.NOW);
        agent.addAbsentMember(new NodeName("n0"));
        try (PeerClusterFixture lab = new PeerClusterFixture(directory)) {
            assertThat(collect(lab.remote(nodeWith(_ -> history))))
                    .containsExactly(
                            new NodeLoadInfo("n0", "unreachable", null), new NodeLoadInfo("n1", "ok", history));
        }
    }

    @Test
    void a_node_that_does_not_know_the_call_is_reported_as_unsupported() throws Exception {
        var unknown = new NodeCall<>(
                "/v1/unknown",
                NodeCall.ANY,
                NodeCall.ANY,
                LoadQuery.class,
                LoadHistory.class,
                LoadSource.CALL.handler());
        try (PeerClusterFixture lab = new PeerClusterFixture(directory)) {
            RemoteNode remote = (RemoteNode) lab.remote(new FakeNode());
            assertThat(collect(nodeWith(query -> remote.call(unknown, query, LoadSource.TIMEOUT))))
                    .containsExactly(new NodeLoadInfo("n1", "unsupported", null));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, -1", "1, 2049", "65536, 65536"})
    void a_query_is_limited_to_the_size_of_the_store(int intervalsPerStep, int steps) {
        assertThatIllegalArgumentException().isThrownBy(() -> new LoadQuery(FakeAgent.NOW, intervalsPerStep, steps));
    }

    private List<NodeLoadInfo> collect(Node node) throws InterruptedException {
        Nodes nodes = name -> {
            if (!name.equals(FakeAgent.NODE)) throw new IOException("the address is unknown");
            return node;
        };
        return new LoadResources(agent, nodes, () -> FakeAgent.NOW)
                .collect(QUERY)
                .items();
    }

    private static Node nodeWith(LoadSource source) {
        return new FakeNode() {
            @Override
            public <T> T api(Class<T> type) {
                return type.cast(source);
            }
        };
    }
}
