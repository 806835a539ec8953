package org.carrel.peer.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.AuthNode.hash;
import static org.carrel.support.AuthNode.replicate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.json.Json;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.peer.legacy.LegacyUser.AdministeredPart;
import org.carrel.support.AuthNode;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests user replication in a cluster of old and new nodes, with a simulated old node. The long scenario
/// `upgrade-from-release` runs the real old version.
class LegacyUsersTest {
    private static final UserId ADA = new UserId("ada");
    private static final NodeId NODE = new NodeId("00000000000000aa");
    private static final LegacyCall.Caller GATEWAY = new LegacyCall.Caller(NODE, true, NODE);

    private final TestClock clock = new TestClock();
    private final OldNode old = new OldNode();

    @TempDir
    Path directory;

    private AuthNode node;

    /// Simulates a format 2 node that stores one user. The higher generation wins, and the higher revision breaks a
    /// tie.
    private final class OldNode {
        private final Map<AuthNode, LegacyCall.Poll<LegacyCursor, LegacyUsers.Response>> polls = new HashMap<>();
        private LegacyUser user;

        void add(int generation, String... groups) {
            user = new LegacyUser(
                    "ada",
                    generation,
                    clock.instant(),
                    null,
                    null,
                    null,
                    new AdministeredPart(
                            clock.millis(),
                            "ACTIVE",
                            List.of(groups),
                            hash("old" + generation).text()),
                    clock.instant());
        }

        void change(String state, String password, String... groups) {
            clock.advance(Duration.ofSeconds(5));
            long revision = Math.max(clock.millis(), user.administered().revision() + 1);
            user = new LegacyUser(
                    "ada",
                    user.generation(),
                    user.since(),
                    null,
                    null,
                    null,
                    new AdministeredPart(
                            revision,
                            state,
                            List.of(groups),
                            state.equals("REMOVED") ? null : hash(password).text()),
                    user.seen());
        }

        void sendTo(AuthNode other) throws IOException {
            if (user != null)
                polls.computeIfAbsent(other, _ -> other.legacyUsers.poll().orElseThrow())
                        .receive(new LegacyUsers.Response("", "run", 1, List.of(user)));
        }

        void receiveFrom(AuthNode other) throws InterruptedException {
            for (LegacyUser received :
                    other.legacyUsers.handle(GATEWAY, LegacyCursor.START).users())
                if (user == null
                        || received.generation() > user.generation()
                        || received.generation() == user.generation()
                                && received.administered().revision()
                                        > user.administered().revision()) user = received;
        }

        /// Exchanges records until both nodes agree, and asserts that a further exchange changes nothing.
        void syncWith(AuthNode other) throws Exception {
            for (int round = 0; round < 2; round++) {
                sendTo(other);
                receiveFrom(other);
            }
            sendTo(other);
            long version = other.registry.records().version();
            receiveFrom(other);
            sendTo(other);
            assertThat(other.registry.records().version()).isEqualTo(version);
            assertThat(user.administered())
                    .isEqualTo(LegacyUser.of(other.registry.user(ADA).orElseThrow())
                            .administered());
        }

        Path writeFiles(String name) throws IOException {
            Path state = directory.resolve(name);
            Files.createDirectories(state.resolve("auth"));
            AtomicFile.replace(
                    state.resolve("auth/register"),
                    (Json.text(user) + "\n").getBytes(java.nio.charset.StandardCharsets.UTF_8));
            return state;
        }
    }

    @BeforeEach
    void open() throws Exception {
        node = new AuthNode(directory, clock);
        old.add(0, "admin", "staff");
        node.legacyUsers.importFiles(old.writeFiles("state"));
        old.syncWith(node);
    }

    @Test
    void an_existing_user_has_the_same_id_on_every_node() {
        assertThat(node.registry.idOf(ADA)).isEqualTo(AccountId.derived(ADA, 0));
        assertThat(node.registry.passwordEntry(ADA).orElseThrow().hash()).isEqualTo(hash("old0"));
    }

    @Test
    void old_and_new_nodes_can_undo_each_others_changes() throws Exception {
        node.users.disable(ADA);
        node.users.setGroups(ADA, Set.of("staff"));
        old.syncWith(node);
        assertThat(old.user.administered().state()).isEqualTo("DISABLED");
        old.change("ACTIVE", "old0", "staff");
        old.syncWith(node);
        old.change("ACTIVE", "old0", "admin", "staff");
        old.syncWith(node);
        old.change("ACTIVE", "second", "admin", "staff");
        old.syncWith(node);
        assertThat(node.registry.find(ADA).orElseThrow().groups()).containsExactlyInAnyOrder("admin", "staff");
        assertThat(node.registry.passwordEntry(ADA).orElseThrow().hash()).isEqualTo(hash("second"));

        old.change("DISABLED", "second", "staff");
        old.syncWith(node);
        assertThat(node.registry.find(ADA)).isEmpty();
        node.users.enable(ADA);
        old.syncWith(node);
        node.users.setGroups(ADA, Set.of("admin"));
        node.users.setPassword(ADA, hash("third"));
        old.syncWith(node);
        assertThat(old.user.administered().at(0))
                .isEqualTo(new AdministeredPart(
                        0, "ACTIVE", List.of("admin"), hash("third").text()));
    }

    @Test
    void a_later_change_on_a_partitioned_old_node_restores_no_permission() throws Exception {
        node.users.disable(ADA);
        node.users.setGroups(ADA, Set.of("staff"));
        node.users.setPassword(ADA, hash("reset"));
        old.change("ACTIVE", "old0", "admin", "staff", "stats");
        old.syncWith(node);
        assertThat(old.user.administered().at(0))
                .isEqualTo(new AdministeredPart(
                        0, "DISABLED", List.of("staff", "stats"), hash("reset").text()));
    }

    @Test
    void a_concurrent_change_relayed_by_an_old_node_restores_no_permission() throws Exception {
        node.users.setGroups(ADA, Set.of("staff"));
        old.syncWith(node);
        old.change("ACTIVE", "elsewhere", "admin", "staff");
        old.syncWith(node);
        assertThat(node.registry.groupsOf(ADA)).containsExactly("staff");
    }

    @Test
    void a_removal_at_a_new_node_wins_over_a_later_change_at_an_old_node() throws Exception {
        node.users.remove(ADA);
        old.change("ACTIVE", "second", "admin");
        old.syncWith(node);
        assertThat(old.user.administered().state()).isEqualTo("REMOVED");
    }

    @Test
    void reassigning_a_name_on_an_old_node_removes_the_earlier_account() throws Exception {
        TestRequest token = node.token(ADA);
        clock.advance(Duration.ofMinutes(1));
        old.add(1);
        old.syncWith(node);
        assertThat(node.identify(token)).isEmpty();
        assertThat(node.users.list())
                .singleElement()
                .satisfies(it -> assertThat(it.groups()).isEmpty());
        assertThat(node.legacyCredentials.handle(GATEWAY, LegacyCursor.START).tokens())
                .as("the old node must not give the token to the newcomer")
                .singleElement()
                .matches(LegacyCredentials.Token::revoked);
    }

    @Test
    void a_new_account_keeps_its_id_when_it_arrives_through_an_old_node() throws Exception {
        node.users.remove(ADA);
        node.users.add(ADA, Optional.of(hash("new")), Set.of("stats"));
        old.syncWith(node);
        AuthNode other = new AuthNode(directory, clock);
        old.syncWith(other);
        assertThat(other.registry.idOf(ADA)).isEqualTo(node.registry.idOf(ADA));
        replicate(node, other);
        assertThat(other.users.list())
                .singleElement()
                .satisfies(it -> assertThat(it.groups()).containsExactly("stats"));
    }

    @Test
    void outdated_files_of_a_node_that_is_upgraded_late_bring_no_group_back() throws Exception {
        Path outdated = old.writeFiles("outdated");
        old.change("ACTIVE", "second", "staff");
        List<AuthNode> nodes = new ArrayList<>();
        for (Path state : List.of(outdated, old.writeFiles("current"))) {
            nodes.add(new AuthNode(directory, clock));
            nodes.getLast().legacyUsers.importFiles(state);
        }
        replicate(nodes.getFirst(), nodes.getLast());
        for (AuthNode each : nodes) {
            assertThat(each.registry.groupsOf(ADA)).containsExactly("staff");
            assertThat(each.registry.passwordEntry(ADA).orElseThrow().hash()).isEqualTo(hash("second"));
        }
    }

    @Test
    void a_node_that_is_upgraded_late_does_not_bring_back_a_password_that_was_changed_meanwhile() throws Exception {
        node.users.setGroups(ADA, Set.of("a", "b", "c"));
        old.syncWith(node);
        Path files = old.writeFiles("late");
        node.users.setPassword(ADA, hash("changed"));

        AuthNode late = new AuthNode(directory, clock);
        late.legacyUsers.importFiles(files);
        replicate(node, late);
        assertThat(late.registry.passwordEntry(ADA).orElseThrow().hash()).isEqualTo(hash("changed"));
    }

    @Test
    void an_old_agent_receives_no_password() throws Exception {
        assertThat(Json.text(node.legacyUsers.handle(new LegacyCall.Caller(NODE, false, NODE), LegacyCursor.START)))
                .contains("staff")
                .doesNotContain("argon2");
    }
}
