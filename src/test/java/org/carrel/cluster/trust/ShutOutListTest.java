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
import org.carrel.domain.machine.NodeId;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.support.MemoryDisk;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.cluster.trust.PeerRefusals.Cause;
import org.carrel.cluster.trust.ShutOutList.Word;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who is shut out, who may say so, and what becomes of a connection when it is said.
class ShutOutListTest {
    private static final NodeId BAD = new NodeId("00000000000000ba");

    @TempDir
    private Path temp;

    private final TestClock clock = new TestClock();
    private final Map<String, MemoryDisk> disks = new HashMap<>();
    private final Map<ShutOutList, ReplicatedStore> stores = new HashMap<>();
    private final Map<ShutOutList, ReplicatedMap<NodeRevocations>> records = new HashMap<>();
    private final List<Trust> opened = new ArrayList<>();

    @BeforeEach
    void cluster() throws IOException {
        ClusterKey.make(temp.resolve("key"), new ClusterName("lab"), clock.instant());
    }

    @AfterEach
    void close() {
        opened.forEach(Trust::close);
        stores.values().forEach(ReplicatedStore::close);
    }

    private Trust node(String name) throws IOException {
        return node(name, temp.resolve("key"));
    }

    private Trust node(String name, Path key) throws IOException {
        Trust trust = Trust.open(key, temp.resolve(name), Role.ALL, clock);
        opened.add(trust);
        ReplicatedStore store = Stores.on(disk(name), clock);
        stores.put(trust.shutOut(), store);
        records.put(trust.shutOut(), trust.shutOut().keepIn(store));
        return trust;
    }

    private MemoryDisk disk(String name) {
        return disks.computeIfAbsent(name, _ -> new MemoryDisk());
    }

    /// As between nodes that are only agents.
    private void send(ShutOutList from, ShutOutList to) {
        Stores.send(stores.get(from), false, stores.get(to), false);
    }

    private NodeRevocations recordIn(ShutOutList list) {
        return records.get(list).get(BAD.value()).orElse(NodeRevocations.NONE);
    }

    private ShutOutList list(String name) throws IOException {
        return node(name).shutOut();
    }

    @Test
    void a_revocation_and_a_re_admission_reach_other_nodes_and_survive_a_restart() throws Exception {
        ShutOutList one = list("one");
        ShutOutList two = list("two");
        one.say(BAD, "n3", true);
        send(one, two);
        assertThat(two.isOut(BAD)).isTrue();
        assertThat(list("two").isOut(BAD)).as("from its disk").isTrue();
        two.say(BAD, "n3", false);
        send(one, two);
        assertThat(two.isOut(BAD)).as("an old copy brings nothing back").isFalse();
        send(two, one);
        assertThat(one.words()).isEqualTo(two.words());
        assertThat(list("one").isOut(BAD)).isFalse();
    }

    @Test
    void a_revocation_wins_over_a_concurrent_re_admission_with_a_later_time() throws Exception {
        ShutOutList one = list("one");
        ShutOutList two = list("two");
        one.say(BAD, "n3", true);
        clock.advance(Duration.ofHours(1));
        for (int i = 0; i < 2; i++) {
            two.say(BAD, "n3", true);
            two.say(BAD, "n3", false);
        }
        send(one, two);
        send(two, one);
        assertThat(one.isOut(BAD)).isTrue();
        assertThat(two.isOut(BAD)).isTrue();
    }

    @Test
    void a_revocation_takes_effect_on_a_full_disk() throws Exception {
        ShutOutList one = list("one");
        ShutOutList two = list("two");
        disks.values().forEach(disk -> disk.setFull(true));
        AtomicInteger notified = new AtomicInteger();
        two.watch(notified::incrementAndGet);
        one.say(BAD, "n3", true);
        send(one, two);
        assertThat(one.isOut(BAD)).isTrue();
        assertThat(two.isOut(BAD)).isTrue();
        assertThat(notified).as("so that open connections are closed").hasValue(1);
    }

    @Test
    void merging_obeys_the_laws() {
        MergeLaws.check(
                NodeRevocations.NONE,
                NodeRevocations::merged,
                (record, _, random) -> record.merged(NodeRevocations.unordered(
                        new Word(BAD, "n3", random.nextInt(4), random.nextBoolean(), "A" + random.nextInt(3)))));
    }

    @Test
    void only_the_cluster_s_key_shuts_out_and_lets_in() throws Exception {
        ShutOutList list = list("one");
        Word out = list.say(BAD, "n3", true);
        NodeId good = new NodeId("000000000000600d");
        for (Word forged : List.of(
                new Word(good, "n3", out.at(), true, out.signature()),
                new Word(BAD, "n3", out.at() + 1, false, out.signature()),
                new Word(BAD, "n4", out.at() + 1, true, out.signature()),
                new Word(BAD, "n3", out.at() + 1, false, "AAAA"))) {
            records.get(list).merge(Map.of(forged.node().value(), NodeRevocations.unordered(forged)));
            assertThat(list.words()).containsExactly(out);
        }
        ShutOutList two = list("two");
        two.say(BAD, "n3", false);
        var admission = List.copyOf(recordIn(two).entries().entrySet()).getFirst();
        for (Optional<String> signature : List.of(admission.getValue().signature(), Optional.<String>empty())) {
            var widened = new NodeRevocations.Entry(
                    admission.getValue().word(), recordIn(list).inForce(), signature);
            for (String id : List.of(admission.getKey(), NodeRevocations.idOfUnordered(widened.word())))
                records.get(list).merge(Map.of(BAD.value(), new NodeRevocations(Map.of(id, widened))));
        }
        assertThat(list.isOut(BAD))
                .as("a re-admission cannot be made to lift another revocation")
                .isTrue();

        Path other = temp.resolve("other");
        ClusterKey.make(other, new ClusterName("lab"), clock.instant());
        Trust moved = node("one", other);
        assertThat(moved.shutOut().words()).as("of another cluster").isEmpty();
    }

    @Test
    void a_node_without_the_private_key_holds_to_it_and_says_nothing() throws Exception {
        Trust inviting = node("inviting");
        Issuer issuer = inviting.issuer().orElseThrow();
        List<String> doors = List.of("192.0.2.1:7443");
        JoinToken token = issuer.invitations()
                .make(Duration.ofMinutes(15), Role.ALL, doors)
                .orElseThrow();
        Newcomer newcomer = new Newcomer(token, temp.resolve("joined"), clock);
        var welcome = (Issuer.Admitted.Welcome)
                issuer.admit(token.id(), token.secret(), newcomer.node(), _ -> false, newcomer.request());
        newcomer.settle(welcome.certificate(), welcome.cluster(), welcome.secret(), doors, temp.resolve("key2"));
        Trust joined = node("joined", temp.resolve("key2"));
        assertThat(joined.shutOut().canSay()).isFalse();
        assertThatThrownBy(() -> joined.shutOut().say(BAD, "n3", true)).isInstanceOf(IllegalStateException.class);
        inviting.shutOut().say(BAD, "n3", true);
        send(inviting.shutOut(), joined.shutOut());
        assertThat(joined.shutOut().isOut(BAD)).isTrue();
        inviting.shutOut().say(joined.node(), "n4", true);
        Peer itself = Peer.of(joined.certificate()).orElseThrow();
        assertThatIllegalArgumentException().isThrownBy(() -> issuer.renew(itself, Role.ALL, newcomer.request()));
        JoinToken second = issuer.invitations()
                .make(Duration.ofMinutes(15), Role.ALL, doors)
                .orElseThrow();
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> issuer.admit(second.id(), second.secret(), joined.node(), _ -> false, newcomer.request()))
                .withMessageContaining("--undo");
    }

    @Test
    void the_list_is_bounded_and_no_revocation_expires() throws Exception {
        ShutOutList list = list("one");
        for (int i = 0; i < ShutOutList.MAX_NODES; i++)
            list.say(new NodeId("%016x".formatted(1_000 + i)), "n" + i, true);
        clock.advance(Duration.ofDays(1000));
        assertThatThrownBy(() -> list.say(BAD, "n3", true)).isInstanceOf(IllegalStateException.class);
        assertThat(list.words()).hasSize(ShutOutList.MAX_NODES).allMatch(Word::out);
    }

    @Test
    void a_damaged_file_keeps_the_node_from_starting() throws Exception {
        list("one").say(BAD, "n3", true);
        disk("one")
                .replace(
                        "revoked-nodes",
                        List.of(disk("one").read("revoked-nodes").getFirst().substring(0, 30)));
        assertThatIOException().isThrownBy(() -> list("one")).withMessageContaining("is damaged");
    }

    @Test
    void a_watcher_is_notified_until_it_is_removed() throws Exception {
        ShutOutList list = list("one");
        AtomicInteger notified = new AtomicInteger();
        Runnable remove = list.watch(notified::incrementAndGet);
        list.say(BAD, "n3", true);
        remove.run();
        list.say(BAD, "n3", false);
        assertThat(notified).hasValue(1);
    }

    @Test
    void an_engine_breaks_off_when_the_node_at_its_other_end_is_shut_out() throws Exception {
        Trust one = node("one");
        Trust two = node("two");
        End server = new End(one.mutual(Role.ALL).engine(false, "two", 1, () -> false));
        End client = new End(two.mutual(Role.ALL).engine(true, "one", 1, () -> false));
        shakeHands(client, server);
        assertThat(client.say("heartbeat", server)).isEqualTo("heartbeat");
        one.shutOut().say(new NodeId("000000000000600d"), "n5", true);
        assertThat(client.say("heartbeat", server)).as("another one").isEqualTo("heartbeat");
        one.shutOut().say(two.node(), "two", true);
        assertThatThrownBy(() -> client.say("heartbeat", server))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("has been revoked");
        assertThatThrownBy(() -> server.say("answer", client)).isInstanceOf(SSLException.class);
        assertThat(one.mutual(Role.ALL).peer(server.engine().getSession())).isEmpty();
        assertThat(one.refusals().count(Cause.SHUT_OUT)).isEqualTo(1);
    }

    @Test
    void an_engine_breaks_off_instead_of_writing_what_nobody_hears() throws Exception {
        AtomicBoolean stale = new AtomicBoolean();
        End server = new End(node("one").mutual(Role.ALL).engine(false, "two", 1, () -> false));
        End client = new End(node("two").mutual(Role.ALL).engine(true, "one", 1, stale::get));
        shakeHands(client, server);
        assertThat(client.say("heartbeat", server)).isEqualTo("heartbeat");
        stale.set(true);
        assertThatThrownBy(() -> client.say("heartbeat", server))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("has not responded");
    }

    private static void shakeHands(End client, End server) throws SSLException {
        client.engine().beginHandshake();
        server.engine().beginHandshake();
        for (int i = 0; i < 100 && (client.isShaking() || server.isShaking()); i++) {
            client.shake(server);
            server.shake(client);
        }
    }

    /// @param in what has come from the other end
    private record End(SSLEngine engine, ByteBuffer in) {
        End(SSLEngine engine) {
            this(engine, ByteBuffer.allocate(64 << 10));
        }

        boolean isShaking() {
            HandshakeStatus status = engine.getHandshakeStatus();
            return in.position() > 0 || status != HandshakeStatus.NOT_HANDSHAKING && status != HandshakeStatus.FINISHED;
        }

        void shake(End other) throws SSLException {
            if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) engine.wrap(ByteBuffer.allocate(0), other.in);
            else hear();
            for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) task.run();
        }

        String say(String text, End other) throws SSLException {
            engine.wrap(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)), other.in);
            return other.hear();
        }

        private String hear() throws SSLException {
            ByteBuffer heard = ByteBuffer.allocate(64 << 10);
            in.flip();
            try {
                int before;
                do {
                    before = in.remaining();
                    engine.unwrap(in, heard);
                } while (in.hasRemaining() && in.remaining() < before);
            } finally {
                in.compact();
            }
            return new String(heard.array(), 0, heard.position(), StandardCharsets.US_ASCII);
        }
    }
}
