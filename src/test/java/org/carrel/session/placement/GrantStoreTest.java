package org.carrel.session.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.quota.Grant;
import org.carrel.domain.quota.GrantRecord;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.service.ChangingAccounts;
import org.carrel.support.MemoryDisk;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GrantStoreTest {
    private final TestClock clock = new TestClock();
    private final ChangingAccounts accounts = new ChangingAccounts();
    private final MemoryDisk disk = new MemoryDisk();
    private final ReplicatedStore one = Stores.on(disk, clock);
    private final ReplicatedStore other = Stores.inMemory(clock);
    private final Grant grant = new Grant(
            "g1", new UserId("ada"), Duration.ofHours(2), 1, clock.instant().plusSeconds(3600), "root");
    private GrantStore here;
    private GrantStore there;

    @BeforeEach
    void open() throws Exception {
        here = new GrantStore(one.map(GrantStore.TYPE), accounts);
        there = new GrantStore(other.map(GrantStore.TYPE), accounts);
        there.add(grant);
    }

    @Test
    void any_gateway_can_revoke_a_grant_even_on_a_full_disk() throws Exception {
        Stores.exchange(one, other);
        assertThat(here.all()).containsExactly(grant);
        disk.setFull(true);
        here.revoke(grant);
        Stores.exchange(other, one);
        assertThat(here.all()).isEmpty();
        assertThat(there.all()).isEmpty();
    }

    @Test
    void a_newcomer_does_not_inherit_a_grant() {
        accounts.replaceByNewcomer("ada");
        assertThat(there.all()).isEmpty();
    }

    @Test
    void agents_neither_send_nor_receive_grants() {
        Stores.send(other, false, one, true);
        Stores.send(other, true, one, false);
        assertThat(here.all()).isEmpty();
    }

    @Test
    void grant_records_satisfy_the_merge_laws() {
        MergeLaws.check(
                new GrantRecord(grant, AccountId.derived(grant.user(), 9), false),
                GrantRecord::merged,
                (record, _, random) -> record.merged(new GrantRecord(
                        grant, AccountId.derived(grant.user(), random.nextInt(9)), random.nextInt(9) == 0)));
    }
}
