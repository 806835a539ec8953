package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.Possessions.Item;
import org.carrel.auth.identity.Possessions.Leaver;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.support.AuthNode;
import org.carrel.support.FakeUsers;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PublishedPossessionsTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    private static final UserId EVE = new UserId("eve");

    @TempDir
    Path directory;

    private AuthNode node;
    private PublishedAppStore store;
    private PublishedPossessions possessions;

    @BeforeEach
    void publishAndRemoveAda() throws Exception {
        node = new AuthNode(directory, new TestClock());
        for (UserId name : List.of(ADA, BEN, EVE)) node.users.add(name, Optional.of(AuthNode.hash("x")), Set.of());
        store = new PublishedAppStore(node.store.map(PublishedAppStore.TYPE), node.registry);
        possessions = new PublishedPossessions(store, node.registry);
        publish("own", ADA, Set.of(ADA), Set.of());
        publish("received", EVE, Set.of(ADA), Set.of());
        publish("joint", EVE, Set.of(EVE, ADA), Set.of());
        publish("private", EVE, Set.of(EVE), Set.of(ADA));
        publish("former", ADA, Set.of(EVE), Set.of(ADA));
        node.users.remove(ADA);
    }

    private void publish(String name, UserId publisher, Set<UserId> owners, Set<UserId> readers) throws Exception {
        int number = store.all().size() + 1;
        AppRecord app = AppRecord.create(
                "c3d95cbd-0000-4000-8000-00000000000" + number,
                number,
                store.accounts().idOf(publisher),
                AppNames.of(name, name, Set.of()),
                Instant.EPOCH,
                "a");
        store.create(app.withPermissions(new Permissions(owners, false, readers, Set.of()), store.accounts(), "a"));
    }

    private void handOver(UserId from, UserId to) throws Exception {
        possessions.transfer(node.users.leaver(from).orElseThrow(), to);
        assertThat(node.users.handOver(from, to)).isEmpty();
    }

    private List<String> openTo(UserId user) {
        return store.all().stream()
                .filter(app ->
                        app.owners().contains(user) || app.permissions().users().contains(user))
                .map(app -> app.names().name())
                .toList();
    }

    @Test
    void the_preview_lists_each_item_with_the_role_of_the_removed_user() {
        Leaver ada = node.users.leaver(ADA).orElseThrow();
        assertThat(possessions.of(ada))
                .extracting(Item::role)
                .containsExactly("owner", "owner", "co-owner", "reader", "reader");
        assertThat(possessions.of(ada))
                .extracting(Item::isTransferred)
                .containsExactly(true, true, false, false, false);
    }

    @Test
    void the_recipient_gets_what_the_user_owned_and_nothing_that_was_shared() throws Exception {
        handOver(ADA, BEN);
        assertThat(openTo(BEN)).containsExactly("own", "received");
        assertThat(possessions.activeAlerts()).isEmpty();
    }

    @Test
    void a_second_hand_over_to_a_namesake_transfers_the_same_items() throws Exception {
        handOver(ADA, BEN);
        node.users.remove(BEN);
        node.users.add(ADA, Optional.of(AuthNode.hash("y")), Set.of());
        handOver(BEN, ADA);
        assertThat(openTo(ADA)).containsExactly("own", "received");
    }

    @Test
    void an_alert_names_each_shared_item_that_an_earlier_hand_over_grants() throws Exception {
        FakeUsers users = new FakeUsers();
        store = new PublishedAppStore(
                new AuthNode(directory, new TestClock()).store.map(PublishedAppStore.TYPE), users);
        publish("own", ADA, Set.of(ADA), Set.of());
        publish("private", EVE, Set.of(EVE), Set.of(ADA));
        users.remove("ada");
        users.handOver("ada", "ben");
        assertThat(new PublishedPossessions(store, users).activeAlerts())
                .singleElement()
                .satisfies(it -> assertThat(it.what()).contains("ben", "private"));
    }
}
