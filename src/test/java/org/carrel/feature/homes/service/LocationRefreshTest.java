package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;

class LocationRefreshTest {
    private static final int HOMES = 1_000;

    private final HomeLocations known = manyHomes();

    private static HomeLocations manyHomes() {
        Map<Owner, Entry> entries = new HashMap<>();
        for (int i = 0; i < HOMES; i++) entries.put(new UserId("u" + i), new Entry(new NodeName("n1"), 1));
        return new HomeLocations(entries);
    }

    @Test
    void a_node_with_the_same_locations_sends_none() {
        assertThat(HomeRecord.differing(known, HomeRecord.digests(known))).isEqualTo(HomeLocations.EMPTY);
    }

    @Test
    void a_home_that_has_moved_is_sent_with_few_others() {
        Owner user = new UserId("u7");
        Entry moved = new Entry(new NodeName("n2"), 2);
        HomeLocations sent = HomeRecord.differing(known.with(user, moved), HomeRecord.digests(known));
        assertThat(sent.entries()).containsEntry(user, moved).hasSizeLessThan(HOMES / 10);
    }
}
