package org.carrel.server.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.carrel.auth.file.UsersFile;
import org.carrel.auth.registry.RemoteUserNames.Availability;
import org.carrel.cluster.FileUsers;
import org.carrel.cluster.WaitingNodes;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewPublisher;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.user.UserId;
import org.carrel.support.FakeNode;
import org.carrel.support.TestClock;
import org.carrel.support.TestJoins;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

class RemoteUsersFilesTest {
    private static final UserId ADA = new UserId("ada");
    private static final NodeName N2 = new NodeName("n2");

    private final TestClock clock = new TestClock();
    private final ViewPublisher views = new ViewPublisher();
    /// The users in each node's users file. For any other node the call fails, as it does on an older version that
    /// lacks the call.
    private final Map<NodeName, List<String>> files = new HashMap<>();

    private final TestJoins joins = new TestJoins();
    private final RemoteUsersFiles others = new RemoteUsersFiles(
            views, new WaitingNodes(this::at, views::current, joins.joinWait(views::current, clock)), clock);
    private volatile boolean failsOnce;

    private FakeNode at(NodeName node) {
        return new FakeNode() {
            @Override
            public FileUsers fileUsers(String known) throws IOException {
                if (failsOnce) {
                    failsOnce = false;
                    throw new IOException("timed out");
                }
                if (!files.containsKey(node)) throw new IOException("the node answered 404: no such call");
                TreeMap<String, String> users = new TreeMap<>();
                files.get(node).forEach(user -> users.put(user, "1"));
                return new FileUsers(users.toString(), users);
            }
        };
    }

    private Availability statusOfAda(OtherNode.State ofN2) throws InterruptedException {
        views.publish(new View(
                views.current().version() + 1,
                Map.of(),
                Map.of(),
                List.of(),
                Map.of(N2, TestMembers.node(2, ofN2, 1, Metadata.NONE))));
        clock.advance(UsersFile.POLL_INTERVAL);
        return others.check(ADA);
    }

    @Test
    void a_name_in_another_nodes_users_file_stays_taken_while_that_node_is_unreachable() throws Exception {
        files.put(N2, List.of("ben"));
        assertThat(statusOfAda(OtherNode.State.UP)).isEqualTo(new Availability.Free());
        files.put(N2, List.of("ada", "ben"));
        assertThat(statusOfAda(OtherNode.State.UP)).isEqualTo(new Availability.Taken(N2));
        files.clear();
        assertThat(statusOfAda(OtherNode.State.UNREACHABLE)).isEqualTo(new Availability.Taken(N2));
    }

    @Test
    void a_gateway_that_has_just_started_is_asked_again() throws Exception {
        files.put(N2, List.of("ada"));
        failsOnce = true;
        joins.connections.put(
                TestMembers.node(2, OtherNode.State.UP, 1, Metadata.NONE).id(), Duration.ZERO);
        assertThat(statusOfAda(OtherNode.State.UP)).isEqualTo(new Availability.Taken(N2));
    }

    @Test
    void new_names_are_blocked_while_a_reachable_node_does_not_report_its_users() throws Exception {
        assertThat(statusOfAda(OtherNode.State.UP)).isEqualTo(new Availability.Unknown(N2));
        assertThat(statusOfAda(OtherNode.State.UNREACHABLE))
                .as("a broken machine keeps nobody out")
                .isEqualTo(new Availability.Free());
    }
}
