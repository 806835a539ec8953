package org.carrel.cluster.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.carrel.domain.machine.NodeId;
import org.carrel.cluster.legacy.LegacyRevokedNodes.SentWord;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.ClusterName;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.ShutOutList;
import org.carrel.cluster.trust.ShutOutList.Word;
import org.carrel.cluster.trust.Trust;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LegacyRevokedNodesTest {
    private static final NodeId BAD = new NodeId("00000000000000ba");

    @TempDir
    Path state;

    private final TestClock clock = new TestClock();
    private final ReplicatedStore store = Stores.inMemory(clock);
    private final List<Trust> opened = new ArrayList<>();
    /// only signs the words that an earlier version would send
    private ShutOutList old;
    private ShutOutList list;
    private LegacyRevokedNodes legacy;

    @BeforeEach
    void open() throws IOException {
        ClusterKey.make(state.resolve("key"), new ClusterName("lab"), clock.instant());
        old = listOf("old");
        old.keepIn(Stores.inMemory(clock));
        list = listOf("node");
        legacy = new LegacyRevokedNodes(store, list.keepIn(store), list);
    }

    private ShutOutList listOf(String name) throws IOException {
        opened.add(Trust.open(state.resolve("key"), state.resolve(name), Role.ALL, clock));
        return opened.getLast().shutOut();
    }

    @AfterEach
    void close() {
        opened.forEach(Trust::close);
    }

    private void receive(Word word) throws IOException {
        legacy.poll().orElseThrow().receive(new LegacyRevokedNodes.Response("", "", List.of(SentWord.of(word))));
    }

    private Word sent() throws InterruptedException {
        return legacy.answer(new LegacyCall.Caller(BAD, false, BAD), new LegacyRevokedNodes.Request("", 0))
                .words()
                .getFirst()
                .word();
    }

    @Test
    void a_stored_revocation_is_in_force_and_stays_lifted_when_it_is_imported_again() throws Exception {
        Word out = old.say(BAD, "n3", true);
        Files.writeString(state.resolve("node/shut-out"), BAD + " " + out.at() + " out " + out.signature() + " n3\n");
        legacy.importFiles(state);
        assertThat(sent()).isEqualTo(out);

        list.say(BAD, "n3", false);
        legacy.importFiles(state);
        assertThat(list.isOut(BAD)).isFalse();
        assertThat(sent().at()).isGreaterThan(out.at());
    }

    @Test
    void a_node_that_is_upgraded_late_does_not_bring_back_an_older_word() throws IOException {
        Word firstOut = old.say(BAD, "n3", true);
        Word in = old.say(BAD, "n3", false);
        Word secondOut = old.say(BAD, "n3", true);
        receive(secondOut);
        upgradeNodeWith(in);
        assertThat(list.isOut(BAD)).isTrue();

        list.say(BAD, "n3", false);
        upgradeNodeWith(firstOut);
        upgradeNodeWith(secondOut);
        assertThat(list.isOut(BAD)).isFalse();
    }

    /// The node imports the word into an empty store, and then meets this node.
    private void upgradeNodeWith(Word word) throws IOException {
        ReplicatedStore empty = Stores.inMemory(clock);
        ShutOutList late = listOf("late" + opened.size());
        new LegacyRevokedNodes(empty, late.keepIn(empty), late)
                .poll()
                .orElseThrow()
                .receive(new LegacyRevokedNodes.Response("", "", List.of(SentWord.of(word))));
        assertThat(late.isOut(BAD)).isEqualTo(word.out());
        Stores.exchange(store, empty);
        assertThat(late.isOut(BAD)).isEqualTo(list.isOut(BAD));
    }

    @Test
    void a_damaged_file_prevents_the_start() throws IOException {
        Files.writeString(state.resolve("node/shut-out"), BAD + " 17");
        assertThatIOException().isThrownBy(() -> legacy.importFiles(state)).withMessageContaining("damaged; delete it");
    }

    @Test
    void an_old_node_can_lift_its_own_revocation() throws IOException {
        Word out = old.say(BAD, "n3", true);
        receive(out);
        assertThat(list.isOut(BAD)).isTrue();
        receive(old.say(BAD, "n3", false));
        receive(out);
        assertThat(list.isOut(BAD)).isFalse();
    }

    @Test
    void an_old_node_cannot_lift_a_revocation_of_this_version_and_is_corrected_once() throws Exception {
        list.say(BAD, "n3", true);
        clock.advance(Duration.ofHours(1));
        Word in = old.say(BAD, "n3", false);
        receive(in);
        Word correction = sent();
        assertThat(correction.out()).isTrue();
        assertThat(correction.at()).isGreaterThan(in.at());

        receive(in);
        receive(correction);
        assertThat(sent()).isEqualTo(correction);
    }

    @Test
    void the_echo_of_a_revocation_does_not_undo_its_re_admission() throws IOException {
        Word out = list.say(BAD, "n3", true);
        list.say(BAD, "n3", false);
        receive(out);
        assertThat(list.isOut(BAD)).isFalse();
    }
}
