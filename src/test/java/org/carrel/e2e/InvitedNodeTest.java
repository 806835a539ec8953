package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.peer.membership.MemberProcesses;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests `carrel invite` on one node, followed by `carrel join` and `carrel up` on another. Only the token is
/// transferred between them. The invited node may only run sessions, and can be revoked.
@Tag("slow")
@Needs(Needs.Thing.ROOT)
class InvitedNodeTest {
    private static final String NET = MemberProcesses.loopbackPrefix();

    private final List<RunningCarrel> running = new ArrayList<>();
    private Path directory;

    @BeforeEach
    void makeKey() throws IOException {
        directory = Files.createTempDirectory("cj");
        ClusterKey.create(directory.resolve("key1"), new ClusterName("lab"), Instant.now());
    }

    @AfterEach
    void close() throws Exception {
        for (RunningCarrel carrel : running) carrel.close();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(path);
        }
    }

    @Test
    void a_node_joins_with_a_token_without_the_cluster_key_and_only_in_its_invited_role() throws Exception {
        RunningCarrel first = RunningCarrel.up(settings(1, "agent, gateway"));
        running.add(first);
        assertThat(first.send("admin", "POST", "/api/v1/invitations", "{}").statusCode())
                .as("an administrator of the portal is not enough")
                .isEqualTo(403);
        RunningCarrel.CommandResult invited = first.command("invite", "--roles", "agent", "--json");
        assertThat(invited.status()).as(invited.output()).isZero();
        String token =
                new ObjectMapper().readTree(invited.output()).path("token").asText();

        RunningCarrel second = RunningCarrel.prepared(settings(2, "agent"));
        RunningCarrel.CommandResult joined = second.command("join", token);
        assertThat(joined.status()).as(joined.output()).isZero();
        assertThat(joined.output())
                .contains("of cluster lab")
                .contains("carrel up --roles agent")
                .doesNotContain(token);
        assertThat(directory.resolve("key2/ca.key")).doesNotExist();
        assertThat(directory.resolve("key2/secret")).doesNotExist();
        second.startAgain();
        running.add(second);
        Map<String, String> both = Map.of("n1", "up", "n2", "up");
        RunningCarrel.await("n1 sees n2", () -> first.nodeStates().equals(both));
        RunningCarrel.await("n2 sees n1", () -> second.nodeStates().equals(both));
        RunningCarrel.await("n1 knows what n2 is", () -> roles(first, "n2").equals(List.of("agent")));
        assertThat(roles(second, "n2")).containsExactly("agent");
        // The status that n1 reports also contains the address of its peer port.
        RunningCarrel.await("n2 knows where n1 is", () -> !roles(second, "n1").isEmpty());
        RunningCarrel.CommandResult drain = second.command("drain", "n1");
        assertThat(drain.output()).contains("requires the role gateway");
        RunningCarrel.CommandResult cant = second.command("invite");
        assertThat(cant.status()).isNotZero();
        assertThat(cant.output()).contains("run the command on a node that has the key");
        RunningCarrel.CommandResult revoked = second.command("forget", "n1", "--revoke");
        assertThat(revoked.output()).contains("run the command on a node that has the key");
        assertThat(first.command("forget", "n2", "--revoke").status()).isZero();
        RunningCarrel.await("n1 shows nothing of it", () -> first.nodeStates().equals(Map.of("n1", "up")));
        RunningCarrel.await("n2 has lost n1", () -> !second.nodeStates().equals(both));
        assertThat(first.command("forget", "n2", "--undo").status()).isZero();
        RunningCarrel.await("n1 sees n2 again", () -> first.nodeStates().equals(both));
        RunningCarrel.await("n2 sees n1 again", () -> second.nodeStates().equals(both));
        String audit = Files.readString(first.state().resolve("n/audit/audit.jsonl"));
        assertThat(audit)
                .contains("node-invited")
                .contains("node-join")
                .contains("node-shut-out")
                .doesNotContain(token);
    }

    private static List<String> roles(RunningCarrel asked, String name) {
        List<String> roles = new ArrayList<>();
        try {
            for (JsonNode node : asked.get("ada", "/api/v1/nodes").get("items"))
                if (node.get("name").asText().equals(name)) node.get("roles").forEach(role -> roles.add(role.asText()));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        return roles;
    }

    private String settings(int number, String roles) {
        return "node: {name: n%1$d, roles: [%4$s]}\ncluster: {key: %2$s/key%1$d, address: %3$s%1$d, mdns: off}\n"
                .formatted(number, directory, NET, roles);
    }
}
