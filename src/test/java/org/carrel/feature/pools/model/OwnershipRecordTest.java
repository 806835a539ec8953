package org.carrel.feature.pools.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.pools.model.PoolDesk.ADA;
import static org.carrel.feature.pools.model.PoolDesk.BEN;
import static org.carrel.feature.pools.model.PoolDesk.UNUSED;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.idle.UseSignals;
import org.junit.jupiter.api.Test;

class OwnershipRecordTest {
    private static final Duration BOOT = Duration.ofMinutes(2);
    private OwnershipRecord book = OwnershipRecord.FRESH.ready(BOOT, Optional.empty());

    @Test
    void the_first_claim_wins_and_every_other_is_told_whose_it_is() {
        assertThat(told(1, new MachineOrder.Claim(ADA))).hasValue(new Ownership.Held(ADA));
        assertThat(told(1, new MachineOrder.Claim(BEN))).hasValue(new Ownership.Held(ADA));
        assertThat(told(1, new MachineOrder.Claim(ADA))).hasValue(new Ownership.Held(ADA));
    }

    @Test
    void nobody_gets_one_that_is_not_ready_or_that_was_let_go() {
        book = OwnershipRecord.FRESH;
        assertThat(told(1, new MachineOrder.Claim(ADA))).hasValue(new Ownership.Preparing());
        told(1, new MachineOrder.Retire(Optional.empty(), Duration.ZERO, false));
        assertThat(told(1, new MachineOrder.Claim(ADA))).hasValue(new Ownership.Retired());
    }

    @Test
    void a_manager_of_an_earlier_epoch_is_refused() {
        told(5, new MachineOrder.Ask());
        assertThat(told(4, new MachineOrder.Claim(ADA))).isEmpty();
        assertThat(book.whose()).isEqualTo(new Ownership.Free());
    }

    @Test
    void one_that_was_used_meanwhile_is_not_let_go() {
        told(1, new MachineOrder.Claim(ADA));
        MachineOrder.Retire idle = new MachineOrder.Retire(Optional.of(ADA), Duration.ofMinutes(5), false);
        assertThat(told(1, idle, new UseSignals(Duration.ofHours(1), Duration.ofMinutes(4), 0, false, 0)))
                .hasValue(new Ownership.Held(ADA));
        assertThat(told(1, idle, new UseSignals(Duration.ofHours(1), Duration.ofMinutes(5), 0, false, 0)))
                .hasValue(new Ownership.Retired());
    }

    @Test
    void one_that_was_free_and_is_somebodys_now_is_not_let_go() {
        told(1, new MachineOrder.Claim(ADA));
        assertThat(told(1, new MachineOrder.Retire(Optional.empty(), Duration.ZERO, false)))
                .hasValue(new Ownership.Held(ADA));
    }

    @Test
    void one_that_gets_ready_late_is_nobodys() {
        Duration late = OwnershipRecord.READY_WITHIN.plusSeconds(1);
        assertThat(OwnershipRecord.FRESH.ready(late, Optional.empty()).whose()).isEqualTo(new Ownership.Retired());
    }

    @Test
    void one_that_was_switched_off_is_free_again_when_it_is_started() {
        assertThat(told(1, new MachineOrder.Retire(Optional.empty(), Duration.ZERO, true)))
                .hasValue(new Ownership.Resting());
        assertThat(told(1, new MachineOrder.Claim(ADA))).hasValue(new Ownership.Resting());
        assertThat(book.booted().ready(BOOT, Optional.empty()).whose()).isEqualTo(new Ownership.Free());
    }

    @Test
    void one_that_was_launched_for_somebody_is_theirs() {
        assertThat(OwnershipRecord.FRESH.ready(BOOT, Optional.of(ADA)).whose()).isEqualTo(new Ownership.Held(ADA));
    }

    private Optional<Ownership> told(long epoch, MachineOrder machineOrder) {
        return told(epoch, machineOrder, UNUSED);
    }

    private Optional<Ownership> told(long epoch, MachineOrder machineOrder, UseSignals use) {
        OwnershipRecord.Step step = book.on(epoch, machineOrder, use);
        book = step.next();
        return step.told();
    }
}
