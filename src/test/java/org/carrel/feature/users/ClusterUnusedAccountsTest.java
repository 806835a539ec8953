package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.Optional;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.user.UserId;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

class ClusterUnusedAccountsTest {
    private static final UserId STUDENT = new UserId("s1");

    private final FakeAgent views = FakeAgent.withApps();
    private Optional<String> otherStamp = Optional.of("unused");
    private final Nodes nodes = name -> new FakeNode() {
        @Override
        public <T> T api(Class<T> type) {
            UnusedAccounts local = _ -> name.equals(FakeAgent.NODE) ? Optional.of("unused") : otherStamp;
            return type.cast(local);
        }
    };
    private final ClusterUnusedAccounts accounts = new ClusterUnusedAccounts(views, nodes);

    @Test
    void an_account_is_used_as_soon_as_one_node_knows_it() throws Exception {
        views.putMember(TestMembers.node(2, OtherNode.State.UP, 1, Metadata.NONE));
        assertThat(accounts.stampOf(STUDENT)).contains("unused");
        otherStamp = Optional.empty();
        assertThat(accounts.stampOf(STUDENT)).isEmpty();
    }

    @Test
    void a_gateway_that_restarted_during_a_partition_does_not_decide_alone() {
        views.addAbsentMember(new NodeName("n2"));
        var cutOff = new ClusterUnusedAccounts(views, name -> {
            if (!name.equals(FakeAgent.NODE)) throw new IOException("the address is unknown");
            return nodes.at(name);
        });
        assertThatIOException().isThrownBy(() -> cutOff.stampOf(STUDENT)).withMessageContaining("n2");
    }
}
