package org.carrel.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.carrel.auth.file.UsersFile;
import org.carrel.auth.registry.NamesElsewhere.Standing;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.user.UserId;
import org.carrel.auth.identity.FileUsers;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.ViewBoard;
import org.carrel.support.FakeNode;
import org.carrel.support.Members;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

class OtherUsersFilesTest {
    private static final UserId ADA = new UserId("ada");
    private static final NodeName N2 = new NodeName("n2");

    private final TestClock clock = new TestClock();
    private final ViewBoard views = new ViewBoard();
    /// by the machine that has the file; others don't answer, as those of a version before this question
    private final Map<NodeName, List<String>> files = new HashMap<>();

    private final OtherUsersFiles others = new OtherUsersFiles(
            views,
            node -> new FakeNode() {
                @Override
                public FileUsers fileUsers(String known) throws IOException {
                    if (!files.containsKey(node)) throw new IOException("the node answered 404: no such call");
                    TreeMap<String, String> users = new TreeMap<>();
                    files.get(node).forEach(user -> users.put(user, "1"));
                    return new FileUsers(users.toString(), users);
                }
            },
            clock);

    private Standing ada(OtherNode.State ofN2) throws InterruptedException {
        views.publish(new View(
                views.current().version() + 1,
                Map.of(),
                Map.of(),
                List.of(),
                Map.of(N2, Members.node(2, ofN2, 1, Metadata.NONE))));
        clock.advance(UsersFile.LOOK_EVERY);
        return others.of(ADA);
    }

    @Test
    void a_name_in_the_file_of_another_machine_is_taken_also_while_that_is_away() throws Exception {
        files.put(N2, List.of("ben"));
        assertThat(ada(OtherNode.State.UP)).isEqualTo(new Standing.Free());
        files.put(N2, List.of("ada", "ben"));
        assertThat(ada(OtherNode.State.UP)).isEqualTo(new Standing.Taken(N2));
        files.clear();
        assertThat(ada(OtherNode.State.UNREACHABLE)).isEqualTo(new Standing.Taken(N2));
    }

    @Test
    void nobody_new_comes_while_a_machine_is_there_and_does_not_tell() throws Exception {
        assertThat(ada(OtherNode.State.UP)).isEqualTo(new Standing.Untold(N2));
        assertThat(ada(OtherNode.State.UNREACHABLE))
                .as("a broken machine keeps nobody out")
                .isEqualTo(new Standing.Free());
    }
}
