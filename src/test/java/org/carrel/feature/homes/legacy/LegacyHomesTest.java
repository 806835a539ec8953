package org.carrel.feature.homes.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.placement.HomeLocations.Entry;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.homes.legacy.LegacyHomes.Line;
import org.carrel.feature.homes.legacy.LegacyHomes.LocationList;
import org.carrel.feature.homes.legacy.LegacyHomes.Request;
import org.carrel.feature.homes.service.HomeRegistry;
import org.carrel.peer.legacy.LegacyCall;
import org.carrel.support.AuthNode;
import org.carrel.support.FakeUsers;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LegacyHomesTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final NodeName N2 = new NodeName("n2");
    private static final UserId ADA = new UserId("ada");

    @TempDir
    Path state;

    private final FakeUsers users = new FakeUsers();
    private HomeRegistry registry;
    private LegacyHomes legacy;

    @BeforeEach
    void open() throws IOException {
        registry = new HomeRegistry(N1, Stores.inMemory(new TestClock()), users);
        legacy = new LegacyHomes(registry, users);
    }

    private void importLocations(String text) throws IOException {
        Files.writeString(Files.createDirectories(state.resolve("home")).resolve("book"), text);
        legacy.importFiles(state);
    }

    @SuppressWarnings("unchecked")
    private LegacyCall<Request, LocationList> call() {
        return (LegacyCall<Request, LocationList>) legacy.calls().getFirst();
    }

    private void receive(Line... lines) throws IOException {
        call().poll().orElseThrow().receive(new LocationList(List.of(lines)));
    }

    @Test
    void imports_the_homes_of_users_and_services_and_skips_damaged_lines() throws Exception {
        importLocations(
                "node n1\nhome ada n1 1\nhome bea n1\nhome ../x n1 1\nhome eve n1 0\n\u0000\nhome _service.site n2 2\n");
        assertThat(registry.all().entries())
                .isEqualTo(Map.of(
                        ADA,
                        new Entry(N1, 1, Optional.of(users.idOf(ADA))),
                        Owner.Role.SERVICE.of("site"),
                        new Entry(N2, 2)));
    }

    @Test
    void the_home_of_a_user_who_left_the_users_file_does_not_belong_to_a_newcomer() throws Exception {
        AuthNode node = new AuthNode(state.resolve("auth"), new TestClock());
        legacy = new LegacyHomes(new HomeRegistry(N1, node.store, node.registry), node.registry);
        importLocations("node n1\nhome ada n1 1\n");
        AccountId ofHome = node.registry.idOf(ADA);
        node.users.add(ADA, Optional.empty(), Set.of());
        assertThat(node.registry.owns(ADA, ofHome)).isFalse();
    }

    @Test
    void a_node_that_is_renamed_during_the_upgrade_keeps_its_homes() throws Exception {
        importLocations("node old\nhome ada old 1\n");
        registry.followRenames(state.resolve("home"), false);
        legacy.importFiles(state);
        assertThat(registry.of(ADA)).contains(N1);
    }

    @Test
    void locations_replicate_in_both_directions() throws Exception {
        registry.merge(HomeLocations.EMPTY.with(ADA, new Entry(N1, 1)));
        receive(new Line("ben", "n2", 3));
        assertThat(registry.of(new UserId("ben"))).contains(N2);
        assertThat(call().handle(null, new Request()).homes())
                .containsExactlyInAnyOrder(new Line("ada", "n1", 1), new Line("ben", "n2", 3));
    }

    @Test
    void the_digest_matches_that_of_an_old_node_and_reflects_changes() throws Exception {
        assertThat(legacy.digest()).isEqualTo("0000000000000000");
        receive(new Line("ada", "n1", 1), new Line("ben", "n2", 3));
        assertThat(legacy.digest()).isEqualTo("6b4c06fed3df094a");
        receive(new Line("ada", "n2", 2));
        assertThat(legacy.digest()).isNotEqualTo("6b4c06fed3df094a");
    }

    @Test
    void a_location_that_an_old_node_resends_does_not_apply_to_a_new_user_of_that_name() throws Exception {
        receive(new Line("ada", "n2", 1));
        users.replace("ada");
        receive(new Line("ada", "n2", 1));
        assertThat(registry.of(ADA)).isEmpty();
    }
}
