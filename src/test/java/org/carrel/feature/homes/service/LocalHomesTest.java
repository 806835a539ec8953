package org.carrel.feature.homes.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.Accounts;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalHomesTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final NodeName N2 = new NodeName("n2");
    private static final UserId ADA = new UserId("ada");
    private static final SessionKey NOTEBOOK = new SessionKey(ADA, new AppId("notebook"), "default");
    private static final SessionKey PLOT = new SessionKey(ADA, new AppId("plot"), "default");

    @TempDir
    Path directory;

    private final MemoryDisk disk = new MemoryDisk();

    private LocalHomes open(NodeName name, boolean copied) throws Exception {
        HomeRegistry registry = new HomeRegistry(name, Stores.on(disk, new TestClock()), Accounts.BY_NAME);
        registry.followRenames(directory, copied);
        return new LocalHomes(
                registry,
                key -> Optional.of(key.owner()).filter(_ -> key.app().value().equals("notebook")));
    }

    @Test
    void the_first_session_with_files_makes_a_home_that_outlives_a_restart() throws Exception {
        LocalHomes homes = open(N1, false);
        homes.recordStart(PLOT);
        assertThat(homes.of(NOTEBOOK)).isEqualTo(new HomeLocation.Local(Optional.empty()));
        homes.recordStart(NOTEBOOK);
        assertThat(homes.of(NOTEBOOK)).isEqualTo(new HomeLocation.Local(Optional.of(N1)));
        assertThat(open(N1, false).of(NOTEBOOK)).isEqualTo(new HomeLocation.Local(Optional.of(N1)));
        assertThat(homes.of(PLOT)).isEqualTo(HomeLocation.SHARED);
    }

    @Test
    void remembers_a_home_on_an_unreachable_node_after_a_restart() throws Exception {
        open(N1, false).registry().merge(HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(N2, 3)));
        LocalHomes again = open(N1, false);
        assertThat(again.of(NOTEBOOK)).isEqualTo(new HomeLocation.Local(Optional.of(N2)));
        assertThat(again.homeProblem(NOTEBOOK).orElseThrow().text()).contains("the home directory of ada is on n2");
        assertThat(again.homeProblem(PLOT).map(Message::text)).isEmpty();
    }

    @Test
    void homes_follow_a_renamed_node_but_not_a_cloned_disk() throws Exception {
        open(N1, false).recordStart(NOTEBOOK);
        assertThat(open(N2, true).of(NOTEBOOK)).isEqualTo(new HomeLocation.Local(Optional.of(N1)));
        open(N1, true);
        assertThat(open(N2, false).of(NOTEBOOK)).isEqualTo(new HomeLocation.Local(Optional.of(N2)));
    }

    @Test
    void a_node_can_take_over_the_homes_of_other_nodes_and_then_be_renamed() throws Exception {
        open(N1, false).registry().merge(HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(N2, 3)));
        HomeRegistry.takeOver(directory, Set.of(N2));
        assertThat(open(N1, false).of(NOTEBOOK)).isEqualTo(new HomeLocation.Local(Optional.of(N1)));
        NodeName fresh = new NodeName("fresh");
        assertThat(open(fresh, false).of(NOTEBOOK)).isEqualTo(new HomeLocation.Local(Optional.of(fresh)));
    }

    @Test
    void no_more_homes_are_recorded_than_the_limit() throws Exception {
        LocalHomes homes = open(N1, false);
        Map<Owner, HomeLocations.Entry> many = new HashMap<>();
        for (int i = 0; i < HomeLocations.MAX_ENTRIES; i++)
            many.put(new UserId("u" + i), new HomeLocations.Entry(N2, 1));
        homes.registry().merge(new HomeLocations(many));
        homes.recordStart(NOTEBOOK);
        assertThat(homes.registry().all().entries()).hasSize(HomeLocations.MAX_ENTRIES);
    }

    @Test
    void the_limit_of_older_nodes_applies_until_they_are_upgraded() throws Exception {
        LocalHomes homes = open(N1, false);
        Map<Owner, HomeLocations.Entry> many = new HashMap<>();
        for (int i = 0; i < HomeRegistry.MAX_WITH_OLDER_NODES; i++)
            many.put(new UserId("u" + i), new HomeLocations.Entry(N2, 1));
        homes.registry().merge(new HomeLocations(many));

        homes.registry().followOlderNodes(() -> true);
        homes.recordStart(NOTEBOOK);
        assertThat(homes.registry().of(ADA)).isEmpty();

        homes.registry().followOlderNodes(() -> false);
        homes.recordStart(NOTEBOOK);
        assertThat(homes.registry().of(ADA)).contains(N1);
    }

    @Test
    void no_session_with_files_starts_while_the_home_is_being_moved() throws Exception {
        LocalHomes homes = open(N1, false);
        homes.recordStart(NOTEBOOK);
        assertThat(homes.close(ADA, Message.plain("it is being moved to n2"))).isTrue();
        assertThat(homes.close(ADA, Message.plain("it is being recovered"))).isFalse();
        assertThat(homes.homeProblem(NOTEBOOK).orElseThrow().text()).contains("being moved to n2");
        assertThat(homes.homeProblem(PLOT).map(Message::text)).isEmpty();
        homes.reopen(ADA);
        assertThat(homes.homeProblem(NOTEBOOK).map(Message::text)).isEmpty();
    }
}
