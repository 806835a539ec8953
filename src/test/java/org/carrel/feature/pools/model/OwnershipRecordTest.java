package org.carrel.feature.pools.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.pools.model.PoolStateFixture.ADA;
import static org.carrel.feature.pools.model.PoolStateFixture.BEN;
import static org.carrel.feature.pools.model.PoolStateFixture.UNUSED;

import java.time.Duration;
import java.util.Optional;
import org.carrel.domain.idle.ActivitySignals;
import org.junit.jupiter.api.Test;

class OwnershipRecordTest {
    private static final Duration BOOT = Duration.ofMinutes(2);
    private OwnershipRecord ownership = OwnershipRecord.FRESH.ready(BOOT, Optional.empty());

    @Test
    void the_first_claim_wins_and_later_claims_get_the_owner() {
        assertThat(send(1, new MachineOrder.Claim(ADA))).hasValue(new Ownership.Held(ADA));
        assertThat(send(1, new MachineOrder.Claim(BEN))).hasValue(new Ownership.Held(ADA));
        assertThat(send(1, new MachineOrder.Claim(ADA))).hasValue(new Ownership.Held(ADA));
    }

    @Test
    void an_unready_or_retired_machine_cannot_be_claimed() {
        ownership = OwnershipRecord.FRESH;
        assertThat(send(1, new MachineOrder.Claim(ADA))).hasValue(new Ownership.Preparing());
        send(1, new MachineOrder.Retire(Optional.empty(), Duration.ZERO, false));
        assertThat(send(1, new MachineOrder.Claim(ADA))).hasValue(new Ownership.Retired());
    }

    @Test
    void a_manager_of_an_earlier_epoch_is_refused() {
        send(5, new MachineOrder.Query());
        assertThat(send(4, new MachineOrder.Claim(ADA))).isEmpty();
        assertThat(ownership.whose()).isEqualTo(new Ownership.Free());
    }

    @Test
    void a_recently_used_machine_is_not_retired() {
        send(1, new MachineOrder.Claim(ADA));
        MachineOrder.Retire idle = new MachineOrder.Retire(Optional.of(ADA), Duration.ofMinutes(5), false);
        assertThat(send(1, idle, new ActivitySignals(Duration.ofHours(1), Duration.ofMinutes(4), 0, false, 0)))
                .hasValue(new Ownership.Held(ADA));
        assertThat(send(1, idle, new ActivitySignals(Duration.ofHours(1), Duration.ofMinutes(5), 0, false, 0)))
                .hasValue(new Ownership.Retired());
    }

    @Test
    void a_machine_that_was_claimed_in_the_meantime_is_not_retired() {
        send(1, new MachineOrder.Claim(ADA));
        assertThat(send(1, new MachineOrder.Retire(Optional.empty(), Duration.ZERO, false)))
                .hasValue(new Ownership.Held(ADA));
    }

    @Test
    void a_machine_that_becomes_ready_too_late_is_retired() {
        Duration late = OwnershipRecord.READY_TIMEOUT.plusSeconds(1);
        assertThat(OwnershipRecord.FRESH.ready(late, Optional.empty()).whose()).isEqualTo(new Ownership.Retired());
    }

    @Test
    void a_stopped_machine_is_free_again_after_it_boots() {
        assertThat(send(1, new MachineOrder.Retire(Optional.empty(), Duration.ZERO, true)))
                .hasValue(new Ownership.Resting());
        assertThat(send(1, new MachineOrder.Claim(ADA))).hasValue(new Ownership.Resting());
        assertThat(ownership.booted().ready(BOOT, Optional.empty()).whose()).isEqualTo(new Ownership.Free());
    }

    @Test
    void a_machine_launched_for_a_user_belongs_to_that_user() {
        assertThat(OwnershipRecord.FRESH.ready(BOOT, Optional.of(ADA)).whose()).isEqualTo(new Ownership.Held(ADA));
    }

    private Optional<Ownership> send(long epoch, MachineOrder machineOrder) {
        return send(epoch, machineOrder, UNUSED);
    }

    private Optional<Ownership> send(long epoch, MachineOrder machineOrder, ActivitySignals use) {
        OwnershipRecord.Step step = ownership.on(epoch, machineOrder, use);
        ownership = step.next();
        return step.response();
    }
}
