package org.carrel.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.NamesElsewhere;
import org.carrel.auth.registry.UserDesk;
import org.carrel.auth.registry.UserRegister;
import org.carrel.domain.user.UserId;
import org.carrel.cluster.transport.Door;
import org.carrel.cluster.transport.DoorLimits;
import org.carrel.cluster.transport.Lab;
import org.carrel.cluster.transport.OtherRole;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.cluster.legacy.LegacyCursor;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.Trust;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Users whom no file names, over real doors.
class UsersElsewhereTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    private static final Optional<PasswordHash> HASH = Optional.of(PasswordHash.of("secret"));

    @TempDir
    private Path temp;

    private PeerLab lab;
    private UserRegister teller;
    private UserDesk desk;
    private Door door;

    @BeforeEach
    void open() throws Exception {
        lab = new PeerLab(temp);
        Trust owner = lab.node("owner", Lab.BOTH);
        teller = register(owner);
        desk = new UserDesk(teller, _ -> Optional.empty(), NamesElsewhere.NONE, Set.of());
        door = door(owner);
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
    }

    private Door door(Trust node) throws IOException {
        FakeAgent agent = new FakeAgent(0);
        Admission nobody = _ -> new Verdict.Absent();
        NodeServer server = lab.server(node, agent, new FakeNode(), nobody, lab.auth(node, _ -> Optional.empty()));
        return lab.door(node, DoorLimits.DEFAULT, nobody, agent, server);
    }

    private UserRegister register(Trust node) throws IOException {
        return new UserRegister(lab.store(node), InstantSource.system());
    }

    private StoreReplication follow(Trust node) {
        return lab.follow(node, List.of(door.address()));
    }

    @Test
    void a_change_returns_when_the_other_nodes_know_it() throws Exception {
        Trust patient = lab.node("patient", Lab.BOTH);
        teller = new UserRegister(
                lab.store(patient, Duration.ofMinutes(1)), InstantSource.system()); // however busy this machine is
        desk = new UserDesk(teller, _ -> Optional.empty(), NamesElsewhere.NONE, Set.of());
        door = door(patient);
        Trust gateway = lab.node("gateway", Set.of(Role.GATEWAY));
        UserRegister other = register(gateway);
        follow(gateway);
        desk.add(BEN, HASH, Set.of());
        Await.until("it follows", () -> other.find(BEN).isPresent());
        desk.add(ADA, HASH, Set.of("stats"));
        assertThat(other.byPassword(ADA)).isEqualTo(teller.byPassword(ADA)).isPresent();
    }

    @Test
    void a_node_that_was_off_hears_what_it_missed() throws Exception {
        Trust gateway = lab.node("gateway", Set.of(Role.GATEWAY));
        UserRegister other = register(gateway);
        StoreReplication news = follow(gateway);
        desk.add(ADA, HASH, Set.of("stats"));
        Await.until("it knows her", () -> other.find(ADA).isPresent());
        news.close();
        desk.disable(ADA);
        assertThat(other.find(ADA)).isPresent();
        follow(gateway);
        Await.until("it knows that she is out", () -> other.find(ADA).isEmpty());
    }

    @Test
    void a_node_that_only_runs_sessions_knows_groups_and_no_password() throws Exception {
        Trust agent = lab.node("agent", Set.of(Role.AGENT));
        UserRegister other = register(agent);
        follow(agent);
        desk.add(ADA, HASH, Set.of("stats"));
        Await.until("it knows her", () -> !other.groupsOf(ADA).isEmpty());
        assertThat(other.user(ADA).orElseThrow().administered().passwordHash()).isEmpty();
    }

    @Test
    void such_a_node_is_not_listened_to() throws Exception {
        Trust agent = lab.node("agent", Set.of(Role.AGENT));
        new UserDesk(register(agent), _ -> Optional.empty(), NamesElsewhere.NONE, Set.of())
                .add(ADA, HASH, Set.of("admin"));
        Door wrongRole = door(agent);
        Trust follower = lab.node("follower", Lab.BOTH);
        UserRegister followed = register(follower);
        lab.follow(follower, List.of(wrongRole.address()))
                .awaitCaughtUp(System.nanoTime() + Duration.ofSeconds(30).toNanos());
        assertThat(wrongRole.counts().connections()).isPositive();
        assertThat(followed.list()).isEmpty();

        PeerCalls calls = lab.keep(new PeerCalls(lab.node("gateway", Lab.BOTH)));
        assertThatExceptionOfType(OtherRole.class)
                .isThrownBy(() -> NodeCalls.USERS.ask(
                        calls, wrongRole.address(), new LegacyCursor("", 0, 0), Duration.ofSeconds(20)));
    }
}
