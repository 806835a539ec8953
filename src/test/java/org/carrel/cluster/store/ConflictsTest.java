package org.carrel.cluster.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;

class ConflictsTest {
    private static final RecordType<Room> ROOMS =
            RecordType.of("rooms", Room.class, (one, other) -> new Room(one.code.merged(other.code)), 1);
    private static final String REVOKED = "";

    record Room(Latest<String> code) implements Edited {
        @Override
        public Map<String, Latest<?>> editedFields() {
            return Map.of("code", code);
        }
    }

    /// The fields and the merge of version 0.10.0.
    record ReleasedCode(long revision, String writer, String value) {}

    record ReleasedRoom(ReleasedCode code) {
        ReleasedRoom merged(ReleasedRoom other) {
            if (code.revision != other.code.revision) return code.revision > other.code.revision ? this : other;
            return code.writer.compareTo(other.code.writer) >= 0 ? this : other;
        }
    }

    private final TestClock clock = new TestClock();
    private final Gateway left;
    private final Gateway right;

    ConflictsTest() throws Exception {
        left = new Gateway();
        right = new Gateway();
        left.set("first");
        heal();
    }

    private final class Gateway {
        final ReplicatedStore store = Stores.inMemory(clock);
        final ReplicatedMap<Room> rooms = store.map(ROOMS);
        final Conflicts conflicts = Conflicts.watch(store);

        Gateway() throws IOException {}

        Latest<String> code() {
            return rooms.get("lab").map(Room::code).orElse(Latest.initial(REVOKED));
        }

        void set(String... codes) throws IOException {
            for (String next : codes) {
                clock.advance(Duration.ofSeconds(5));
                rooms.update(
                        "lab",
                        _ -> new Room(
                                next.equals(REVOKED)
                                        ? code().revokeAt(clock.instant(), next, rooms.writer())
                                        : code().setAt(clock.instant(), next, rooms.writer())));
            }
        }
    }

    private void heal() throws Exception {
        Stores.send(left.store, true, right.store, true);
        Stores.send(right.store, true, left.store, true);
        assertThat(left.code()).isEqualTo(right.code());
        assertThat(left.conflicts.activeAlerts()).isEqualTo(right.conflicts.activeAlerts());
    }

    @Test
    void the_later_change_wins_and_the_loser_is_reported_until_the_next_change() throws Exception {
        right.set("secret 1", "secret 2");
        left.set("secret 3");
        heal();
        assertThat(left.code().value()).isEqualTo("secret 3");
        assertThat(left.conflicts.activeAlerts())
                .singleElement()
                .asString()
                .contains("`code` of lab")
                .doesNotContain("secret");

        right.set("secret 4");
        heal();
        assertThat(left.conflicts.activeAlerts()).isEmpty();
    }

    @Test
    void a_revocation_wins_over_later_changes_also_on_a_released_node() throws Exception {
        right.set(REVOKED, "again");
        left.set(REVOKED);
        right.set("a", "b", "c");
        ReplicatedStore released = Stores.inMemory(clock);
        var releasedRooms = released.map(RecordType.of("rooms", ReleasedRoom.class, ReleasedRoom::merged, 1));
        Stores.send(left.store, true, released, true);
        Stores.send(right.store, true, released, true);
        Stores.send(released, true, left.store, true);
        heal();

        assertThat(left.code().value()).isEqualTo(REVOKED);
        assertThat(releasedRooms.get("lab").orElseThrow().code.value).isEqualTo(REVOKED);
        assertThat(left.conflicts.activeAlerts()).hasSize(1);
        clock.advance(Conflicts.RETENTION);
        assertThat(left.conflicts.activeAlerts()).isEmpty();
    }

    @Test
    void a_node_that_has_missed_the_changes_of_many_writers_reports_nothing() throws Exception {
        for (int restart = 0; restart < 20; restart++) {
            Gateway next = new Gateway();
            Stores.send(right.store, true, next.store, true);
            next.set("a" + restart, "b" + restart);
            Stores.send(next.store, true, right.store, true);
            Stores.send(left.store, true, right.store, true);
            assertThat(right.conflicts.activeAlerts()).isEmpty();
        }
        assertThat(right.code().replaced().revisions()).hasSizeLessThan(10);
    }

    @Test
    void a_wrong_clock_does_not_block_later_changes() {
        Latest<String> ahead = left.code().revokeAt(Instant.MAX, REVOKED, "a").setAt(Instant.MAX, "ahead", "a");
        assertThat(ahead.merged(ahead.setAt(Instant.MIN, "next", "b")).value()).isEqualTo("next");
        assertThat(ahead.merged(ahead.revokeAt(Instant.MIN, REVOKED, "b")).value())
                .isEqualTo(REVOKED);
    }
}
