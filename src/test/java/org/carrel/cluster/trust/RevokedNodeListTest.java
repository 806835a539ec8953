package org.carrel.cluster.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.PeerRefusals.Cause;
import org.carrel.cluster.trust.RevokedNodeList.RevocationDecision;
import org.carrel.domain.machine.NodeId;
import org.carrel.support.MemoryDisk;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the list of revoked nodes, which nodes may change it, and the effect of a revocation on open connections.
class RevokedNodeListTest {
    private static final NodeId BAD = new NodeId("00000000000000ba");
    /// A small limit, because each entry takes a signature.
    private static final int MAX_NODES = 10;

    @TempDir
    private Path temp;

    private final TestClock clock = new TestClock();
    private final Map<String, MemoryDisk> disks = new HashMap<>();
    private final Map<RevokedNodeList, ReplicatedStore> stores = new HashMap<>();
    private final Map<RevokedNodeList, ReplicatedMap<NodeRevocations>> records = new HashMap<>();
    private final List<ClusterTrust> opened = new ArrayList<>();

    @BeforeEach
    void cluster() throws IOException {
        ClusterKey.create(temp.resolve("key"), new ClusterName("lab"), clock.instant());
    }

    @AfterEach
    void close() {
        opened.forEach(ClusterTrust::close);
        stores.values().forEach(ReplicatedStore::close);
    }

    private ClusterTrust node(String name) throws IOException {
        return node(name, temp.resolve("key"));
    }

    private ClusterTrust node(String name, Path key) throws IOException {
        ClusterTrust trust = ClusterTrust.open(key, temp.resolve(name), Role.ALL, clock);
        opened.add(trust);
        ReplicatedStore store = Stores.on(disk(name), clock);
        stores.put(trust.revokedNodes(), store);
        records.put(trust.revokedNodes(), trust.revokedNodes().attachTo(store, MAX_NODES));
        return trust;
    }

    private MemoryDisk disk(String name) {
        return disks.computeIfAbsent(name, _ -> new MemoryDisk());
    }

    /// Replicates the records as between two nodes that have only the agent role.
    private void send(RevokedNodeList from, RevokedNodeList to) {
        Stores.send(stores.get(from), false, stores.get(to), false);
    }

    private NodeRevocations recordIn(RevokedNodeList list) {
        return records.get(list).get(BAD.value()).orElse(NodeRevocations.NONE);
    }

    private RevokedNodeList list(String name) throws IOException {
        return node(name).revokedNodes();
    }

    @Test
    void a_revocation_and_a_re_admission_reach_other_nodes_and_survive_a_restart() throws Exception {
        RevokedNodeList one = list("one");
        RevokedNodeList two = list("two");
        one.setRevoked(BAD, "n3", true);
        send(one, two);
        assertThat(two.isRevoked(BAD)).isTrue();
        assertThat(list("two").isRevoked(BAD)).as("from its disk").isTrue();
        two.setRevoked(BAD, "n3", false);
        send(one, two);
        assertThat(two.isRevoked(BAD)).as("an old copy brings nothing back").isFalse();
        send(two, one);
        assertThat(one.decisions()).isEqualTo(two.decisions());
        assertThat(list("one").isRevoked(BAD)).isFalse();
    }

    @Test
    void a_revocation_wins_over_a_concurrent_re_admission_with_a_later_time() throws Exception {
        RevokedNodeList one = list("one");
        RevokedNodeList two = list("two");
        one.setRevoked(BAD, "n3", true);
        clock.advance(Duration.ofHours(1));
        for (int i = 0; i < 2; i++) {
            two.setRevoked(BAD, "n3", true);
            two.setRevoked(BAD, "n3", false);
        }
        send(one, two);
        send(two, one);
        assertThat(one.isRevoked(BAD)).isTrue();
        assertThat(two.isRevoked(BAD)).isTrue();
    }

    @Test
    void a_revocation_takes_effect_on_a_full_disk() throws Exception {
        RevokedNodeList one = list("one");
        RevokedNodeList two = list("two");
        disks.values().forEach(disk -> disk.setFull(true));
        AtomicInteger notified = new AtomicInteger();
        two.watch(notified::incrementAndGet);
        one.setRevoked(BAD, "n3", true);
        send(one, two);
        assertThat(one.isRevoked(BAD)).isTrue();
        assertThat(two.isRevoked(BAD)).isTrue();
        assertThat(notified).as("so that open connections are closed").hasValue(1);
    }

    @Test
    void revocation_records_satisfy_the_merge_laws() {
        MergeLaws.check(
                NodeRevocations.NONE,
                NodeRevocations::merged,
                (record, _, random) -> record.merged(NodeRevocations.unordered(new RevocationDecision(
                        BAD, "n3", random.nextInt(4), random.nextBoolean(), "A" + random.nextInt(3)))));
    }

    @Test
    void revocations_and_readmissions_must_be_signed_with_the_cluster_key() throws Exception {
        RevokedNodeList list = list("one");
        RevocationDecision out = list.setRevoked(BAD, "n3", true);
        NodeId good = new NodeId("000000000000600d");
        for (RevocationDecision forged : List.of(
                new RevocationDecision(good, "n3", out.at(), true, out.signature()),
                new RevocationDecision(BAD, "n3", out.at() + 1, false, out.signature()),
                new RevocationDecision(BAD, "n4", out.at() + 1, true, out.signature()),
                new RevocationDecision(BAD, "n3", out.at() + 1, false, "AAAA"))) {
            records.get(list).merge(Map.of(forged.node().value(), NodeRevocations.unordered(forged)));
            assertThat(list.decisions()).containsExactly(out);
        }
        RevokedNodeList two = list("two");
        two.setRevoked(BAD, "n3", false);
        var admission = List.copyOf(recordIn(two).entries().entrySet()).getFirst();
        for (Optional<String> signature : List.of(admission.getValue().signature(), Optional.<String>empty())) {
            var widened = new NodeRevocations.Entry(
                    admission.getValue().word(), recordIn(list).inForce(), signature);
            for (String id : List.of(admission.getKey(), NodeRevocations.idOfUnordered(widened.word())))
                records.get(list).merge(Map.of(BAD.value(), new NodeRevocations(Map.of(id, widened))));
        }
        assertThat(list.isRevoked(BAD))
                .as("a re-admission cannot be made to lift another revocation")
                .isTrue();

        Path other = temp.resolve("other");
        ClusterKey.create(other, new ClusterName("lab"), clock.instant());
        ClusterTrust moved = node("one", other);
        assertThat(moved.revokedNodes().decisions()).as("of another cluster").isEmpty();
    }

    @Test
    void a_node_without_the_private_key_enforces_revocations_but_cannot_issue_them() throws Exception {
        ClusterTrust inviting = node("inviting");
        NodeCertificateIssuer issuer = inviting.issuer().orElseThrow();
        List<String> peers = List.of("192.0.2.1:7443");
        JoinToken token = issuer.invitations()
                .create(Duration.ofMinutes(15), Role.ALL, peers)
                .orElseThrow();
        JoiningNode newcomer = new JoiningNode(token, temp.resolve("joined"), clock);
        var welcome = (NodeCertificateIssuer.JoinResult.Accepted)
                issuer.admit(token.id(), token.secret(), newcomer.node(), _ -> false, newcomer.request());
        newcomer.completeJoin(welcome.certificate(), welcome.cluster(), welcome.secret(), peers, temp.resolve("key2"));
        ClusterTrust joined = node("joined", temp.resolve("key2"));
        assertThat(joined.revokedNodes().canRevoke()).isFalse();
        assertThatThrownBy(() -> joined.revokedNodes().setRevoked(BAD, "n3", true))
                .isInstanceOf(IllegalStateException.class);
        inviting.revokedNodes().setRevoked(BAD, "n3", true);
        send(inviting.revokedNodes(), joined.revokedNodes());
        assertThat(joined.revokedNodes().isRevoked(BAD)).isTrue();
        inviting.revokedNodes().setRevoked(joined.node(), "n4", true);
        Peer itself = Peer.of(joined.certificate()).orElseThrow();
        assertThatIllegalArgumentException().isThrownBy(() -> issuer.renew(itself, Role.ALL, newcomer.request()));
        JoinToken second = issuer.invitations()
                .create(Duration.ofMinutes(15), Role.ALL, peers)
                .orElseThrow();
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> issuer.admit(second.id(), second.secret(), joined.node(), _ -> false, newcomer.request()))
                .withMessageContaining("--undo");
    }

    @Test
    void the_list_is_bounded_and_no_revocation_expires() throws Exception {
        RevokedNodeList list = list("one");
        for (int i = 0; i < MAX_NODES; i++) list.setRevoked(new NodeId("%016x".formatted(1_000 + i)), "n" + i, true);
        clock.advance(Duration.ofDays(1000));
        assertThatThrownBy(() -> list.setRevoked(BAD, "n3", true)).isInstanceOf(IllegalStateException.class);
        assertThat(list.decisions()).hasSize(MAX_NODES).allMatch(RevocationDecision::out);
    }

    @Test
    void a_damaged_file_keeps_the_node_from_starting() throws Exception {
        list("one").setRevoked(BAD, "n3", true);
        disk("one")
                .replace(
                        "revoked-nodes",
                        List.of(disk("one").read("revoked-nodes").getFirst().substring(0, 30)));
        assertThatIOException().isThrownBy(() -> list("one")).withMessageContaining("is damaged");
    }

    @Test
    void a_watcher_is_notified_until_it_is_removed() throws Exception {
        RevokedNodeList list = list("one");
        AtomicInteger notified = new AtomicInteger();
        Runnable remove = list.watch(notified::incrementAndGet);
        list.setRevoked(BAD, "n3", true);
        remove.run();
        list.setRevoked(BAD, "n3", false);
        assertThat(notified).hasValue(1);
    }

    @Test
    void a_tls_engine_fails_when_its_peer_is_revoked() throws Exception {
        ClusterTrust one = node("one");
        ClusterTrust two = node("two");
        TlsEndpoint server = new TlsEndpoint(one.mutual(Role.ALL).engine(false, "two", 1, () -> false));
        TlsEndpoint client = new TlsEndpoint(two.mutual(Role.ALL).engine(true, "one", 1, () -> false));
        handshake(client, server);
        assertThat(client.send("heartbeat", server)).isEqualTo("heartbeat");
        one.revokedNodes().setRevoked(new NodeId("000000000000600d"), "n5", true);
        assertThat(client.send("heartbeat", server)).as("another one").isEqualTo("heartbeat");
        one.revokedNodes().setRevoked(two.node(), "two", true);
        assertThatThrownBy(() -> client.send("heartbeat", server))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("has been revoked");
        assertThatThrownBy(() -> server.send("answer", client)).isInstanceOf(SSLException.class);
        assertThat(one.mutual(Role.ALL).peer(server.engine().getSession())).isEmpty();
        assertThat(one.refusals().count(Cause.SHUT_OUT)).isEqualTo(1);
    }

    @Test
    void a_tls_engine_that_is_aborted_during_its_handshake_is_done() throws Exception {
        SSLEngine engine = node("two").mutual(Role.ALL).engine(true, "one", 1, () -> true);
        engine.beginHandshake();
        assertThatThrownBy(() -> engine.wrap(ByteBuffer.allocate(0), ByteBuffer.allocate(64 << 10)))
                .isInstanceOf(SSLException.class);
        assertThat(engine.isOutboundDone()).isTrue();
        assertThat(engine.isInboundDone()).isTrue();
    }

    @Test
    void a_tls_engine_fails_instead_of_writing_to_an_unresponsive_peer() throws Exception {
        AtomicBoolean stale = new AtomicBoolean();
        TlsEndpoint server = new TlsEndpoint(node("one").mutual(Role.ALL).engine(false, "two", 1, () -> false));
        TlsEndpoint client = new TlsEndpoint(node("two").mutual(Role.ALL).engine(true, "one", 1, stale::get));
        handshake(client, server);
        assertThat(client.send("heartbeat", server)).isEqualTo("heartbeat");
        stale.set(true);
        assertThatThrownBy(() -> client.send("heartbeat", server))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("has not responded");
    }

    private static void handshake(TlsEndpoint client, TlsEndpoint server) throws SSLException {
        client.engine().beginHandshake();
        server.engine().beginHandshake();
        for (int i = 0; i < 100 && (client.isHandshaking() || server.isHandshaking()); i++) {
            client.advanceHandshake(server);
            server.advanceHandshake(client);
        }
    }

    /// One end of an in-memory TLS connection.
    /// @param in the bytes received from the other end
    private record TlsEndpoint(SSLEngine engine, ByteBuffer in) {
        TlsEndpoint(SSLEngine engine) {
            this(engine, ByteBuffer.allocate(64 << 10));
        }

        boolean isHandshaking() {
            HandshakeStatus status = engine.getHandshakeStatus();
            return in.position() > 0 || status != HandshakeStatus.NOT_HANDSHAKING && status != HandshakeStatus.FINISHED;
        }

        void advanceHandshake(TlsEndpoint other) throws SSLException {
            if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) engine.wrap(ByteBuffer.allocate(0), other.in);
            else receive();
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) task.run();
        }

        String send(String text, TlsEndpoint other) throws SSLException {
            engine.wrap(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)), other.in);
            return other.receive();
        }

        private String receive() throws SSLException {
            ByteBuffer received = ByteBuffer.allocate(64 << 10);
            in.flip();
            try {
                int before;
                do {
                    before = in.remaining();
                    engine.unwrap(in, received);
                } while (in.hasRemaining() && in.remaining() < before);
            } finally {
                in.compact();
            }
            return new String(received.array(), 0, received.position(), StandardCharsets.US_ASCII);
        }
    }
}
