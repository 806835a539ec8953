package org.carrel.peer.rpc;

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
import org.carrel.auth.registry.RemoteUserNames;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.auth.registry.UserService;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.user.UserId;
import org.carrel.peer.legacy.LegacyCursor;
import org.carrel.peer.transport.ClusterKeyFixture;
import org.carrel.peer.transport.MissingPeerRoleException;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.peer.transport.PeerServer;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.session.access.Admission;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests replication of the user registry over real peer connections.
class UserRegistryReplicationTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    private static final Optional<PasswordHash> HASH = Optional.of(PasswordHash.of("secret"));

    @TempDir
    private Path temp;

    private PeerClusterFixture lab;
    private UserRegistry source;
    private UserService userService;
    private PeerServer peerServer;

    @BeforeEach
    void open() throws Exception {
        lab = new PeerClusterFixture(temp);
        ClusterTrust owner = lab.node("owner", ClusterKeyFixture.BOTH_ROLES);
        source = registry(owner);
        userService = new UserService(source, _ -> Optional.empty(), RemoteUserNames.NONE, Set.of(), Set.of());
        peerServer = openPeerServer(owner);
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
    }

    private PeerServer openPeerServer(ClusterTrust node) throws IOException {
        FakeAgent agent = new FakeAgent(0);
        Admission nobody = _ -> new Verdict.Absent();
        NodeServer server = lab.server(node, agent, new FakeNode(), nobody, lab.auth(node, _ -> Optional.empty()));
        return lab.openPeerServer(node, PeerServerLimits.DEFAULT, nobody, agent, server);
    }

    private UserRegistry registry(ClusterTrust node) throws IOException {
        return new UserRegistry(lab.store(node), InstantSource.system());
    }

    private StoreReplication follow(ClusterTrust node) {
        return lab.follow(node, List.of(peerServer.address()));
    }

    @Test
    void a_change_returns_after_it_has_replicated_to_the_other_nodes() throws Exception {
        ClusterTrust patient = lab.node("patient", ClusterKeyFixture.BOTH_ROLES);
        source = new UserRegistry(
                // The timeout is long enough even for a busy test machine.
                lab.store(patient, Duration.ofMinutes(1)), InstantSource.system());
        userService = new UserService(source, _ -> Optional.empty(), RemoteUserNames.NONE, Set.of(), Set.of());
        peerServer = openPeerServer(patient);
        ClusterTrust gateway = lab.node("gateway", Set.of(Role.GATEWAY));
        UserRegistry other = registry(gateway);
        follow(gateway);
        userService.add(BEN, HASH, Set.of());
        Await.until("it follows", () -> other.find(BEN).isPresent());
        userService.add(ADA, HASH, Set.of("stats"));
        assertThat(other.passwordEntry(ADA))
                .isEqualTo(source.passwordEntry(ADA))
                .isPresent();
    }

    @Test
    void a_node_that_was_offline_receives_the_changes_it_missed() throws Exception {
        ClusterTrust gateway = lab.node("gateway", Set.of(Role.GATEWAY));
        UserRegistry other = registry(gateway);
        StoreReplication replication = follow(gateway);
        userService.add(ADA, HASH, Set.of("stats"));
        Await.until("it knows her", () -> other.find(ADA).isPresent());
        replication.close();
        userService.disable(ADA);
        assertThat(other.find(ADA)).isPresent();
        follow(gateway);
        Await.until("it knows that she is out", () -> other.find(ADA).isEmpty());
    }

    @Test
    void an_agent_receives_groups_but_no_password_hashes() throws Exception {
        ClusterTrust agent = lab.node("agent", Set.of(Role.AGENT));
        UserRegistry other = registry(agent);
        follow(agent);
        userService.add(ADA, HASH, Set.of("stats"));
        Await.until("it knows her", () -> !other.groupsOf(ADA).isEmpty());
        assertThat(other.user(ADA).orElseThrow().administered().passwordHash()).isEmpty();
    }

    @Test
    void user_changes_from_an_agent_are_not_accepted() throws Exception {
        ClusterTrust agent = lab.node("agent", Set.of(Role.AGENT));
        new UserService(registry(agent), _ -> Optional.empty(), RemoteUserNames.NONE, Set.of(), Set.of())
                .add(ADA, HASH, Set.of("admin"));
        PeerServer wrongRole = openPeerServer(agent);
        ClusterTrust follower = lab.node("follower", ClusterKeyFixture.BOTH_ROLES);
        UserRegistry followed = registry(follower);
        lab.follow(follower, List.of(wrongRole.address()))
                .awaitCaughtUp(System.nanoTime() + Duration.ofSeconds(30).toNanos());
        assertThat(wrongRole.counts().connections()).isPositive();
        assertThat(followed.list()).isEmpty();

        PeerCalls calls = lab.closeLater(new PeerCalls(lab.node("gateway", ClusterKeyFixture.BOTH_ROLES)));
        assertThatExceptionOfType(MissingPeerRoleException.class)
                .isThrownBy(() -> NodeCalls.USERS.send(
                        calls, wrongRole.address(), new LegacyCursor("", 0, 0), Duration.ofSeconds(20)));
    }
}
