package org.carrel.peer.legacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.pools.model.PoolOverrideTest.settings;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.MetadataStore;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.view.OtherNode;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.quota.Grant;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.legacy.LegacyPoolOverrides;
import org.carrel.feature.pools.model.PoolOverride;
import org.carrel.feature.pools.model.PoolRules;
import org.carrel.feature.pools.service.OrderKey;
import org.carrel.feature.pools.service.PoolOverrides;
import org.carrel.session.placement.GrantStore;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.support.TestMembers;
import org.junit.jupiter.api.Test;

class LegacyMetadataTest {
    private static final Grant GRANT =
            new Grant("g1", new UserId("ada"), Duration.ofHours(2), 1, Instant.parse("2100-01-01T00:00:00Z"), "root");
    private static final Metadata WITH_GRANT = new Metadata(Map.of("grant.g1", "ada PT2H 1 2100-01-01T00:00:00Z root"));
    private static final String CHOICE = "2/10 instead of 1/5 since 2026-05-01T08:00:00.123456Z";
    private static final OrderKey KEY = new OrderKey(new byte[OrderKey.SEED_BYTES]);

    private Metadata own = Metadata.NONE;
    private Metadata old = Metadata.NONE;

    private final MetadataStore ownStore = change -> own = own.with(change);
    private final GrantStore grants = new GrantStore(Stores.map(GrantStore.TYPE), Accounts.BY_NAME);
    private final ReplicatedMap<PoolOverride> overrides = Stores.map(PoolOverrides.TYPE);
    private final List<LegacyMetadata.Part> parts = List.of(
            new LegacyGrants(grants.records(), Accounts.BY_NAME, ownStore, _ -> new OldNode(), new TestClock()),
            new LegacyPoolOverrides(overrides, List.of(settings(1, 5)), KEY, ownStore));

    private final class OldNode extends FakeNode {
        @Override
        public Metadata change(Metadata.Change change) {
            return old = old.with(change);
        }
    }

    private void reconcile() throws Exception {
        for (LegacyMetadata.Part part : parts)
            part.reconcile(Map.of(TestMembers.node(2, OtherNode.State.UP, 1, old), old), true);
    }

    private PoolRules rules() {
        return overrides.get("lab").orElse(PoolOverride.NONE).applyTo(settings(1, 5));
    }

    private static String signed(String choice, OrderKey key) {
        return choice + " signed " + key.sign(("choice\nlab\n" + choice).getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void locally_stored_grants_and_overrides_apply_at_startup() {
        own = WITH_GRANT.with(Metadata.Change.set("pool.lab", CHOICE + " signed with-a-former-key"));
        new LegacyMetadata(parts, new FakeAgent(0), List::of).close();
        assertThat(grants.all()).containsExactly(GRANT);
        assertThat(rules()).isEqualTo(settings(2, 10));
    }

    @Test
    void a_new_node_can_revoke_an_old_nodes_grant() throws Exception {
        old = WITH_GRANT;
        reconcile();
        assertThat(grants.all()).containsExactly(GRANT);
        assertThat(own).isEqualTo(Metadata.NONE);

        grants.revoke(GRANT);
        reconcile();
        assertThat(grants.all()).isEmpty();
        assertThat(old).isEqualTo(Metadata.NONE);
    }

    @Test
    void an_old_node_can_revoke_its_own_grant() throws Exception {
        old = WITH_GRANT;
        reconcile();
        old = Metadata.NONE;
        reconcile();
        assertThat(grants.all()).isEmpty();
        assertThat(own).isEqualTo(Metadata.NONE);
    }

    @Test
    void an_old_node_sees_a_new_nodes_grant_and_can_revoke_it() throws Exception {
        grants.add(GRANT);
        reconcile();
        assertThat(own).isEqualTo(WITH_GRANT);

        own = Metadata.NONE;
        reconcile();
        assertThat(grants.all()).isEmpty();
        assertThat(own).isEqualTo(Metadata.NONE);
    }

    @Test
    void pool_overrides_replicate_in_both_directions_and_an_echo_changes_nothing() throws Exception {
        old = new Metadata(Map.of("pool.lab", signed(CHOICE, KEY)));
        reconcile();
        assertThat(rules()).isEqualTo(settings(2, 10));

        overrides.update("lab", known -> known.orElseThrow().drained(true, "n"));
        long version = overrides.version();
        reconcile();
        reconcile();
        assertThat(own.entries().get("pool.lab"))
                .isEqualTo(signed("2/10, draining instead of 1/5 since 2026-05-01T08:00:00.124Z", KEY));
        assertThat(overrides.version()).isEqualTo(version);
    }

    @Test
    void a_node_that_is_upgraded_late_does_not_bring_back_an_older_override() throws Exception {
        old = new Metadata(Map.of("pool.lab", signed(CHOICE, KEY)));
        reconcile();
        PoolOverride older = importedAlone("3/9, draining instead of 1/5 since 2026-05-01T07:00:00Z");
        overrides.merge(Map.of("lab", older));
        assertThat(rules()).isEqualTo(settings(2, 10));
    }

    @Test
    void a_node_that_is_upgraded_late_does_not_undo_a_change_of_an_override() throws Exception {
        old = new Metadata(Map.of("pool.lab", signed(CHOICE, KEY)));
        reconcile();
        overrides.update("lab", known -> known.orElseThrow().drained(true, "n"));
        PoolOverride copy = importedAlone("2/10, draining instead of 1/5 since 2026-05-01T08:00:00.124Z");
        overrides.update(
                "lab",
                known -> known.orElseThrow()
                        .drained(false, "n")
                        .resized(settings(1, 5), Optional.of(3), Optional.empty(), Instant.EPOCH, "n"));
        overrides.merge(Map.of("lab", copy));
        assertThat(rules()).isEqualTo(settings(3, 10));
    }

    /// Returns the record that results from importing the given metadata entry into an empty store.
    private static PoolOverride importedAlone(String choice) throws IOException {
        ReplicatedMap<PoolOverride> records = Stores.map(PoolOverrides.TYPE);
        new LegacyPoolOverrides(records, List.of(settings(1, 5)), KEY, _ -> new Metadata(Map.of("pool.lab", choice)))
                .reconcile(Map.of(), false);
        return records.get("lab").orElseThrow();
    }

    @Test
    void another_nodes_override_must_be_signed_by_a_manager() throws Exception {
        byte[] seed = new byte[OrderKey.SEED_BYTES];
        seed[0] = 1;
        for (String text : List.of(CHOICE, signed(CHOICE, new OrderKey(seed)))) {
            old = new Metadata(Map.of("pool.lab", text));
            reconcile();
            assertThat(rules()).isEqualTo(settings(1, 5));
        }
    }
}
