package org.carrel.cluster.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.AuthNode.hash;
import static org.carrel.support.AuthNode.heal;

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
import org.carrel.base.json.Json;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.base.file.AtomicFile;
import org.carrel.cluster.legacy.LegacyUser.AdministeredPart;
import org.carrel.support.AuthNode;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Users in a cluster of old and new nodes. The long scenario `upgrade-from-release` runs the real old version.
class LegacyUsersTest {
    private static final UserId ADA = new UserId("ada");
    private static final NodeId NODE = new NodeId("00000000000000aa");
    private static final LegacyCall.Caller GATEWAY = new LegacyCall.Caller(NODE, true, NODE);

    private final TestClock clock = new TestClock();
    private final OldNode old = new OldNode();

    @TempDir
    Path directory;

    private AuthNode node;

    /// Keeps one user as format 2 does: the higher generation wins, and then the higher revision.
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

        void hear(AuthNode other) throws InterruptedException {
            for (LegacyUser heard :
                    other.legacyUsers.answer(GATEWAY, LegacyCursor.START).users())
                if (user == null
                        || heard.generation() > user.generation()
                        || heard.generation() == user.generation()
                                && heard.administered().revision()
                                        > user.administered().revision()) user = heard;
        }

        /// Exchanges records until both sides agree, and checks that nothing keeps echoing.
        void settleWith(AuthNode other) throws Exception {
            for (int round = 0; round < 2; round++) {
                sendTo(other);
                hear(other);
            }
            sendTo(other);
            long version = other.register.records().version();
            hear(other);
            sendTo(other);
            assertThat(other.register.records().version()).isEqualTo(version);
            assertThat(user.administered())
                    .isEqualTo(LegacyUser.of(other.register.user(ADA).orElseThrow())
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
        old.settleWith(node);
    }

    @Test
    void an_existing_user_has_the_same_id_on_every_node() {
        assertThat(node.register.idOf(ADA)).isEqualTo(AccountId.derived(ADA, 0));
        assertThat(node.register.byPassword(ADA).orElseThrow().hash()).isEqualTo(hash("old0"));
    }

    @Test
    void each_side_can_undo_what_the_other_did() throws Exception {
        node.users.disable(ADA);
        node.users.groups(ADA, Set.of("staff"));
        old.settleWith(node);
        assertThat(old.user.administered().state()).isEqualTo("DISABLED");
        old.change("ACTIVE", "old0", "staff");
        old.settleWith(node);
        old.change("ACTIVE", "old0", "admin", "staff");
        old.settleWith(node);
        old.change("ACTIVE", "second", "admin", "staff");
        old.settleWith(node);
        assertThat(node.register.find(ADA).orElseThrow().groups()).containsExactlyInAnyOrder("admin", "staff");
        assertThat(node.register.byPassword(ADA).orElseThrow().hash()).isEqualTo(hash("second"));

        old.change("DISABLED", "second", "staff");
        old.settleWith(node);
        assertThat(node.register.find(ADA)).isEmpty();
        node.users.enable(ADA);
        old.settleWith(node);
        node.users.groups(ADA, Set.of("admin"));
        node.users.password(ADA, hash("third"));
        old.settleWith(node);
        assertThat(old.user.administered().at(0))
                .isEqualTo(new AdministeredPart(
                        0, "ACTIVE", List.of("admin"), hash("third").text()));
    }

    @Test
    void a_later_change_at_an_old_node_that_was_cut_off_brings_no_right_back() throws Exception {
        node.users.disable(ADA);
        node.users.groups(ADA, Set.of("staff"));
        node.users.password(ADA, hash("reset"));
        old.change("ACTIVE", "old0", "admin", "staff", "stats");
        old.settleWith(node);
        assertThat(old.user.administered().at(0))
                .isEqualTo(new AdministeredPart(
                        0, "DISABLED", List.of("staff", "stats"), hash("reset").text()));
    }

    @Test
    void a_concurrent_change_that_one_old_node_passes_on_from_another_brings_no_right_back() throws Exception {
        node.users.groups(ADA, Set.of("staff"));
        old.settleWith(node);
        old.change("ACTIVE", "elsewhere", "admin", "staff");
        old.settleWith(node);
        assertThat(node.register.groupsOf(ADA)).containsExactly("staff");
    }

    @Test
    void a_removal_at_a_new_node_wins_over_a_later_change_at_an_old_node() throws Exception {
        node.users.remove(ADA);
        old.change("ACTIVE", "second", "admin");
        old.settleWith(node);
        assertThat(old.user.administered().state()).isEqualTo("REMOVED");
    }

    @Test
    void a_name_that_an_old_node_gave_away_removes_the_earlier_account() throws Exception {
        TestRequest token = node.token(ADA);
        clock.advance(Duration.ofMinutes(1));
        old.add(1);
        old.settleWith(node);
        assertThat(node.who(token)).isEmpty();
        assertThat(node.users.list())
                .singleElement()
                .satisfies(it -> assertThat(it.groups()).isEmpty());
        assertThat(node.legacyCredentials.answer(GATEWAY, LegacyCursor.START).tokens())
                .as("the old node must not give the token to the newcomer")
                .singleElement()
                .matches(LegacyCredentials.Token::revoked);
    }

    @Test
    void a_new_account_keeps_its_id_when_it_arrives_through_an_old_node() throws Exception {
        node.users.remove(ADA);
        node.users.add(ADA, Optional.of(hash("new")), Set.of("stats"));
        old.settleWith(node);
        AuthNode other = new AuthNode(directory, clock);
        old.settleWith(other);
        assertThat(other.register.idOf(ADA)).isEqualTo(node.register.idOf(ADA));
        heal(node, other);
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
        heal(nodes.getFirst(), nodes.getLast());
        for (AuthNode each : nodes) {
            assertThat(each.register.groupsOf(ADA)).containsExactly("staff");
            assertThat(each.register.byPassword(ADA).orElseThrow().hash()).isEqualTo(hash("second"));
        }
    }

    @Test
    void a_node_that_is_upgraded_late_does_not_bring_back_a_password_that_was_changed_meanwhile() throws Exception {
        node.users.groups(ADA, Set.of("a", "b", "c"));
        old.settleWith(node);
        Path files = old.writeFiles("late");
        node.users.password(ADA, hash("changed"));

        AuthNode late = new AuthNode(directory, clock);
        late.legacyUsers.importFiles(files);
        heal(node, late);
        assertThat(late.register.byPassword(ADA).orElseThrow().hash()).isEqualTo(hash("changed"));
    }

    @Test
    void an_old_agent_receives_no_password() throws Exception {
        assertThat(Json.text(node.legacyUsers.answer(new LegacyCall.Caller(NODE, false, NODE), LegacyCursor.START)))
                .contains("staff")
                .doesNotContain("argon2");
    }
}
