package org.carrel.cluster.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.carrel.base.json.Json;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.Rights;
import org.carrel.domain.user.AccountId;
import org.carrel.support.Await;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicatedStoreTest {
    private static final NodeId PEER = new NodeId("00000000000000aa");
    private static final AccountId ADA = new AccountId("ada~0");
    private static final Room EMPTY = new Room(ADA, Rights.NONE, Latest.initial(""));
    private static final RecordType<Room> ROOMS = RecordType.of("rooms", Room.class, Room::merged, 2_000);

    private final TestClock clock = new TestClock();

    @TempDir
    Path directory;

    record Room(AccountId owner, Rights guests, Latest<String> code) {
        Room merged(Room other) {
            return new Room(owner, guests.merged(other.guests), code.merged(other.code));
        }

        Room withGuests(String writer, String... names) {
            return new Room(owner, guests.set(Set.of(names), writer), code);
        }

        Room withCode(String writer, String next) {
            return new Room(owner, guests, code.set(next, writer));
        }
    }

    private static void admit(ReplicatedMap<Room> rooms, String key, String... guests) throws IOException {
        rooms.update(key, room -> room.orElse(EMPTY).withGuests(rooms.writer(), guests));
    }

    private static Set<String> guests(ReplicatedMap<Room> rooms, String key) {
        return rooms.get(key).orElseThrow().guests().inForce();
    }

    private ReplicatedMap<Room> reopened(RecordType<Room> type) throws IOException {
        return ReplicatedStore.open(directory, clock).map(type);
    }

    @Test
    void a_reader_that_awaits_replication_waits_for_the_write_that_it_has_seen() throws Exception {
        ReplicatedMap<Room> rooms = reopened(ROOMS);
        Thread reader = new Thread(rooms::awaitReplication);
        boolean[] hasWaited = {false};
        rooms.subscribe((_, _) -> {
            reader.start();
            while (reader.isAlive() && reader.getState() != Thread.State.BLOCKED) Thread.onSpinWait();
            hasWaited[0] = reader.isAlive();
        });
        admit(rooms, "lab", "bob");
        reader.join();
        assertThat(hasWaited).containsExactly(true);
    }

    @Test
    void an_interrupted_write_must_be_repeated_but_is_not_reported_as_a_full_disk() throws IOException {
        RecordFile<Room> file = new RecordFile<>(new MemoryDisk(), ROOMS);
        file.markUnsaved(new ClosedByInterruptException());
        assertThat(file.isSaved()).isFalse();
        assertThat(file.problems()).isEmpty();
        file.markUnsaved(new IOException("No space left on device"));
        assertThat(file.problems()).hasSize(1);
        file.rewrite(Map.of("lab", EMPTY));
        assertThat(file.isSaved()).isTrue();
    }

    @Test
    void records_survive_a_restart_in_a_private_file() throws IOException {
        admit(reopened(ROOMS), "lab", "bob");
        assertThat(guests(reopened(ROOMS), "lab")).containsExactly("bob");
        Path file = directory.resolve("rooms.jsonl");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(file).content().contains("\"owner\":\"ada~0\"");
    }

    @Test
    void a_line_truncated_by_a_crash_does_not_damage_the_next_one() throws IOException {
        admit(reopened(ROOMS), "lab", "bob");
        Files.writeString(directory.resolve("rooms.jsonl"), "{\"key\":\"ha", StandardOpenOption.APPEND);
        admit(reopened(ROOMS.failingOnDamage()), "hall", "eve");
        assertThat(reopened(ROOMS.failingOnDamage()).all()).containsOnlyKeys("lab", "hall");
    }

    @Test
    void a_damaged_line_is_reported_or_prevents_the_start() throws IOException {
        admit(reopened(ROOMS), "lab", "bob");
        Files.writeString(directory.resolve("rooms.jsonl"), "{\"key\":\"hall\"}\n", StandardOpenOption.APPEND);
        ReplicatedStore store = ReplicatedStore.open(directory, clock);
        assertThat(store.map(ROOMS).all()).containsOnlyKeys("lab");
        assertThat(store.activeAlerts())
                .singleElement()
                .satisfies(it -> assertThat(it.what()).contains("rooms.jsonl:2"));
        assertThatIOException()
                .isThrownBy(() -> reopened(ROOMS.failingOnDamage()))
                .withMessageContaining("line 2");
    }

    @Test
    void a_file_with_mostly_obsolete_lines_is_rewritten() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        ReplicatedMap<Room> rooms = Stores.on(disk, clock).map(ROOMS);
        for (int i = 0; i < 1_500; i++) admit(rooms, "lab", i % 2 == 0 ? "bob" : "eve");
        assertThat(disk.read("rooms")).hasSizeLessThan(1_000);
        assertThat(guests(Stores.on(disk, clock).map(ROOMS), "lab")).containsExactly("eve");
    }

    @Test
    void on_a_full_disk_a_grant_fails_and_a_revocation_takes_effect_and_is_saved_later() throws Exception {
        MemoryDisk disk = new MemoryDisk();
        try (ReplicatedStore store = Stores.on(disk, clock)) {
            ReplicatedMap<Room> rooms = store.map(ROOMS);
            admit(rooms, "lab", "bob");
            disk.setFull(true);

            assertThatIOException().isThrownBy(() -> admit(rooms, "lab", "bob", "eve"));
            assertThat(guests(rooms, "lab")).containsExactly("bob");
            rooms.enforce("lab", room -> room.orElseThrow().withGuests(rooms.writer()));
            assertThat(guests(rooms, "lab")).isEmpty();
            assertThat(store.activeAlerts())
                    .singleElement()
                    .satisfies(it -> assertThat(it.what()).contains("No space left"));

            disk.setFull(false);
            Await.until("the revocation is saved", () -> store.activeAlerts().isEmpty());
            assertThat(guests(Stores.on(disk, clock).map(ROOMS), "lab")).isEmpty();
        }
    }

    @Test
    void a_node_with_a_full_disk_applies_a_revocation_and_passes_it_on() throws IOException {
        MemoryDisk disk = new MemoryDisk();
        try (ReplicatedStore full = Stores.on(disk, clock)) {
            ReplicatedStore first = Stores.inMemory(clock);
            ReplicatedStore third = Stores.inMemory(clock);
            List<ReplicatedMap<Room>> rooms = List.of(first.map(ROOMS), full.map(ROOMS), third.map(ROOMS));
            admit(rooms.getFirst(), "lab", "bob");
            Stores.exchange(first, full, third);
            disk.setFull(true);

            admit(rooms.getFirst(), "lab");
            Stores.exchange(first, full);
            Stores.exchange(full, third);
            assertThat(rooms).allSatisfy(map -> assertThat(guests(map, "lab")).isEmpty());
        }
    }

    @Test
    void an_agent_can_neither_write_nor_read_gateway_only_records() throws IOException {
        ReplicatedStore gateway = Stores.inMemory(clock);
        ReplicatedStore agent = Stores.inMemory(clock);
        ReplicatedMap<Room> atGateway = gateway.map(ROOMS);
        ReplicatedMap<Room> atAgent = agent.map(ROOMS);
        admit(atGateway, "lab", "bob");
        admit(atAgent, "forged", "eve");
        agent.joinCluster(() -> false);

        Stores.send(agent, false, gateway, true);
        Stores.send(gateway, true, agent, false);
        assertThat(atGateway.all()).containsOnlyKeys("lab");
        assertThat(atAgent.all()).containsOnlyKeys("forged");
        assertThatThrownBy(() -> admit(atAgent, "hall", "eve"))
                .isInstanceOf(WriteRefused.class)
                .hasMessageContaining("not a gateway");
    }

    @Test
    void a_gateway_does_not_accept_an_agents_local_records() throws IOException {
        RecordType<Room> type = ROOMS.writtenBy(NodeGroup.GATEWAYS_AND_LOCAL);
        ReplicatedStore gateway = Stores.inMemory(clock);
        ReplicatedStore agent = Stores.inMemory(clock);
        agent.joinCluster(() -> false);
        ReplicatedMap<Room> atGateway = gateway.map(type);
        ReplicatedMap<Room> atAgent = agent.map(type);
        admit(atAgent, "own", "eve");
        Stores.send(agent, false, gateway, true);
        assertThat(atAgent.all()).containsOnlyKeys("own");
        assertThat(atGateway.all()).isEmpty();
    }

    @Test
    void an_agent_receives_no_secret_until_it_becomes_a_gateway() throws Exception {
        ReplicatedStore store = Stores.inMemory(clock);
        ReplicatedMap<Room> rooms = store.map(ROOMS.readByAgentsAs(it -> new Room(it.owner, it.guests, EMPTY.code)));
        rooms.update("lab", _ -> EMPTY.withCode(rooms.writer(), "s3cret"));

        Batch<Change> asAgent = store.changesFor(PEER, false, Cursor.START, Duration.ZERO);
        assertThat(Json.text(asAgent)).contains("lab").doesNotContain("s3cret");
        assertThat(Json.text(store.changesFor(PEER, true, asAgent.next(), Duration.ZERO)))
                .contains("s3cret");
    }

    @Test
    void invalid_unreadable_and_unknown_records_do_not_stop_the_others() throws IOException {
        ReplicatedStore store = Stores.inMemory(clock);
        ReplicatedMap<Room> rooms = store.map(ROOMS.validIf((key, _) -> !key.equals("invalid")));
        store.receive(
                List.of(
                        new Change("rooms", "invalid", Json.tree(EMPTY)),
                        new Change("rooms", "unreadable", Json.tree(Map.of("owner", "?"))),
                        new Change("later-type", "lab", Json.tree(1)),
                        new Change("rooms", "lab", Json.tree(EMPTY))),
                true);
        assertThat(rooms.all()).containsOnlyKeys("lab");
        assertThatIllegalStateException()
                .isThrownBy(() -> store.map(RecordType.of("late", Room.class, Room::merged, 1)));
    }

    @Test
    void expired_records_make_room_and_are_not_passed_on() throws IOException {
        Instant end = clock.instant().plusSeconds(60);
        RecordType<Room> type = RecordType.of("rooms", Room.class, Room::merged, 1)
                .keptUntil(room -> room.guests.inForce().contains("bob") ? end : Instant.MAX);
        ReplicatedStore store = Stores.inMemory(clock);
        ReplicatedStore other = Stores.inMemory(clock);
        ReplicatedMap<Room> rooms = store.map(type);
        ReplicatedMap<Room> elsewhere = other.map(type);
        admit(rooms, "lab", "bob");
        assertThatThrownBy(() -> admit(rooms, "hall", "eve")).hasMessageContaining("limit of 1 rooms");

        clock.advance(Duration.ofSeconds(60));
        Stores.exchange(store, other);
        assertThat(elsewhere.all()).isEmpty();
        admit(rooms, "hall", "eve");
        assertThat(rooms.all()).containsOnlyKeys("hall");
    }

    @Test
    void many_or_large_records_are_sent_in_several_batches() throws Exception {
        ReplicatedStore store = Stores.inMemory(clock);
        ReplicatedStore other = Stores.inMemory(clock);
        ReplicatedMap<Room> rooms = store.map(ROOMS);
        ReplicatedMap<Room> elsewhere = other.map(ROOMS);
        for (int i = 0; i < 6; i++) rooms.update("large" + i, _ -> EMPTY.withCode("w", "x".repeat(1 << 20)));
        for (int i = 0; i < 1_100; i++) admit(rooms, "small" + i, "bob");

        assertThat(store.changesFor(PEER, true, Cursor.START, Duration.ZERO).changes())
                .hasSizeBetween(1, 3);
        Stores.send(store, true, other, true);
        assertThat(elsewhere.all()).isEqualTo(rooms.all());
    }

    @Test
    void a_writer_waits_for_replication_until_the_follower_requests_the_next_batch() throws Exception {
        ReplicatedStore store = new ReplicatedStore(new MemoryDisk(), clock, "run", Duration.ofHours(1));
        ReplicatedMap<Room> rooms = store.map(ROOMS);
        Cursor before =
                store.changesFor(PEER, true, Cursor.START, Duration.ZERO).next();
        admit(rooms, "lab", "bob");
        FutureTask<Void> waiting = new FutureTask<>(() -> {
            rooms.awaitReplication();
            return null;
        });
        Thread thread = Thread.ofPlatform().start(waiting);

        Batch<Change> batch = store.changesFor(PEER, true, before, Duration.ofHours(1));
        Await.until("the writer waits", () -> thread.getState() == Thread.State.TIMED_WAITING);
        assertThat(store.changesFor(PEER, true, batch.next(), Duration.ZERO).changes())
                .isEmpty();
        waiting.get(1, TimeUnit.MINUTES);
    }
}
