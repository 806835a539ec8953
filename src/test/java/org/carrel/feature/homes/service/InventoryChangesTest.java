package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.Cursor;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.service.ReplicaMessages.Kept;
import org.carrel.feature.homes.service.ReplicaService.Changes;
import org.carrel.feature.homes.service.ReplicaService.Inventory;
import org.carrel.feature.homes.service.ReplicaService.Replica;
import org.carrel.feature.homes.service.ReplicaService.Returned;
import org.junit.jupiter.api.Test;

class InventoryChangesTest {
    private static final SocketAddress NODE = InetSocketAddress.createUnresolved("n2", 7443);
    private static final NodeName HOME = new NodeName("n1");
    private static final Replica ADA = replica("ada", 0);
    private static final Replica BEN = replica("ben", 0);

    private final InventoryCache cache = new InventoryCache();
    private final List<Changes> sent = new ArrayList<>();
    private InventoryLog log = new InventoryLog();

    private static Replica replica(String user, int second) {
        return new Replica(new UserId(user), HOME, Instant.ofEpochSecond(second), "");
    }

    private static Inventory inventory(Replica... replicas) {
        return new Inventory(List.of(replicas), List.of(), List.of(), Optional.empty(), List.of());
    }

    private Inventory fetch(Inventory current) throws IOException, InterruptedException {
        return cache.refresh(NODE, after -> {
            byte[] message = Json.bytes(Kept.of(log.changesSince(after, current)));
            sent.add(Json.readResponse(message, Kept.class).changes());
            return sent.getLast();
        });
    }

    @Test
    void an_unchanged_replica_is_sent_once() throws Exception {
        fetch(inventory(ADA, BEN));
        assertThat(fetch(inventory(ADA, BEN))).isEqualTo(inventory(ADA, BEN));
        assertThat(sent.getLast().inventory()).isEqualTo(Inventory.EMPTY);
    }

    @Test
    void a_new_time_alone_is_a_change() throws Exception {
        Replica confirmed = replica("ada", 180);
        fetch(inventory(ADA, BEN));
        assertThat(fetch(inventory(confirmed, BEN)).replicas()).containsExactlyInAnyOrder(confirmed, BEN);
        assertThat(sent.getLast().inventory().replicas()).containsExactly(confirmed);
    }

    @Test
    void a_removal_arrives_even_if_another_node_asked_first() throws Exception {
        fetch(inventory(ADA, BEN));
        log.changesSince(Cursor.START, inventory(BEN));
        assertThat(fetch(inventory(BEN))).isEqualTo(inventory(BEN));
    }

    @Test
    void a_replica_that_became_a_home_and_its_returned_files_are_changes() throws Exception {
        fetch(inventory(ADA, BEN));
        Inventory restored = new Inventory(List.of(BEN), List.of(ADA), List.of(), Optional.empty(), List.of());
        assertThat(fetch(restored)).isEqualTo(restored);
        List<Returned> folder = List.of(new Returned(ADA.user(), HOME, Instant.EPOCH, "from n1"));
        Inventory returned = new Inventory(List.of(BEN), List.of(), folder, Optional.empty(), List.of());
        assertThat(fetch(returned)).isEqualTo(returned);
    }

    @Test
    void a_full_disk_is_reported_although_no_replica_changed() throws Exception {
        fetch(inventory(ADA));
        Inventory full = new Inventory(List.of(ADA), List.of(), List.of(), Optional.of("full"), List.of());
        assertThat(fetch(full)).isEqualTo(full);
    }

    @Test
    void a_restarted_node_replaces_its_whole_inventory() throws Exception {
        fetch(inventory(ADA, BEN));
        log = new InventoryLog();
        assertThat(fetch(inventory(BEN))).isEqualTo(inventory(BEN));
    }

    @Test
    void a_log_that_forgets_its_removals_sends_the_whole_inventory() throws Exception {
        Replica[] many = new Replica[HomeLocations.MAX_ENTRIES];
        for (int i = 0; i < many.length; i++) many[i] = replica("u" + i, 0);
        Cursor cursor = log.changesSince(Cursor.START, inventory(many)).next();
        Changes changes = log.changesSince(cursor, inventory(ADA));
        assertThat(changes.users()).isEmpty();
        assertThat(changes.inventory()).isEqualTo(inventory(ADA));
    }

    @Test
    void the_response_of_an_earlier_version_is_the_whole_inventory() throws Exception {
        fetch(inventory(ADA));
        byte[] message = "{\"replicas\":[],\"restored\":[],\"returned\":[]}".getBytes(StandardCharsets.UTF_8);
        Changes changes = Json.readResponse(message, Kept.class).changes();
        assertThat(cache.refresh(NODE, _ -> changes)).isEqualTo(Inventory.EMPTY);
    }

    @Test
    void an_earlier_version_gets_the_whole_inventory_every_time() throws Exception {
        fetch(inventory(ADA));
        var query = Json.readResponse("{}".getBytes(StandardCharsets.UTF_8), ReplicaMessages.Query.class);
        assertThat(log.changesSince(query.cursor(), inventory(ADA)).inventory()).isEqualTo(inventory(ADA));
    }
}
