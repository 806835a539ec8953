package org.carrel.feature.pools.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.support.Stores;
import org.carrel.support.ec2.FakeEc2.BootBehavior;
import org.carrel.support.ec2.FakeEc2.Fault;
import org.carrel.support.ec2.FakeInstance;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the workflow of the legacy pool service against a `FakeEc2`.
@Tag("slow")
class ManagedPoolsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(20);

    @Test
    void a_user_gets_a_warm_machine_immediately_and_keeps_it() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(2, 4)) {
            fixture.until("two wait", TIMEOUT, () -> fixture.count("ready") == 2);
            Pools.Place ada = fixture.acquire("ada");
            assertThat(ManagedPoolFixture.id(fixture.acquire("ada"))).isEqualTo(ManagedPoolFixture.id(ada));
            assertThat(ManagedPoolFixture.id(fixture.acquire("ben"))).isNotEqualTo(ManagedPoolFixture.id(ada));
            fixture.until("two wait again", TIMEOUT, () -> fixture.count("ready") == 2);
            assertThat(fixture.ec2.running()).hasSize(4);
            fixture.until(
                    "people can read whose it is",
                    TIMEOUT,
                    () -> "ada".equals(fixture.machine(ada).tags().get("userId")));
            assertThat(fixture.machine(ada).tags()).containsEntry("Purpose", "rstudio");
        }
    }

    @Test
    void the_ledger_records_each_arrival_once() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(1, 1)) {
            fixture.acquire("ada");
            fixture.acquire("ada");
            fixture.request(fixture.pools(), "ben");
            fixture.advance(Duration.ofMinutes(2));
            assertThat(fixture.ledger.waits)
                    .extracting(wait -> wait.user() + " " + wait.given())
                    .containsExactly("ada true", "ben false");
        }
    }

    @Test
    void a_released_machine_is_terminated_and_replaced() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(1, 2)) {
            Pools.Place first = fixture.acquire("ada");
            fixture.pools().releaseMachine(ManagedPoolFixture.POOL, new UserId("ada"));
            fixture.until("it has ended", TIMEOUT, () -> !fixture.machine(first).isOn());
            fixture.until("one waits", TIMEOUT, () -> fixture.count("ready") == 1);
            assertThat(ManagedPoolFixture.id(fixture.acquire("ada"))).isNotEqualTo(ManagedPoolFixture.id(first));
        }
    }

    @Test
    void the_pool_never_exceeds_its_maximum_size_and_queues_further_users() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(1, 2)) {
            fixture.acquire("ada");
            fixture.acquire("ben");
            assertThat(fixture.request(fixture.pools(), "cleo"))
                    .isEqualTo(new Wanted.Waiting(1, Message.plain("all 2 machines in the pool are in use")));
            assertThat(fixture.request(fixture.pools(), "dan"))
                    .isInstanceOfSatisfying(
                            Wanted.Waiting.class,
                            waiting -> assertThat(waiting.place()).isEqualTo(2));
            assertThat(fixture.ec2.running()).hasSize(2);
            fixture.pools().releaseMachine(ManagedPoolFixture.POOL, new UserId("ada"));
            fixture.acquire("cleo");
            assertThat(fixture.ec2.running()).hasSizeLessThanOrEqualTo(2);
        }
    }

    /// The pool manager is killed in the middle of each step. No machine may be lost or leaked.
    @Test
    void a_restarted_manager_recovers_the_state_of_all_machines() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(1, 3)) {
            fixture.step(); // The manager has just requested a machine.
            fixture.restart();
            fixture.until("one waits", TIMEOUT, () -> fixture.count("ready") == 1);
            assertThat(fixture.ec2.instances()).hasSize(1);

            Pools.Place ada = fixture.acquire("ada");
            fixture.restart();
            assertThat(ManagedPoolFixture.id(fixture.acquire("ada"))).isEqualTo(ManagedPoolFixture.id(ada));
            fixture.until("one waits again", TIMEOUT, () -> fixture.count("ready") == 1);

            fixture.pools().releaseMachine(ManagedPoolFixture.POOL, new UserId("ada"));
            fixture.restart();
            // The new manager cannot know about a release that it never received, so the release is repeated.
            fixture.pools().releaseMachine(ManagedPoolFixture.POOL, new UserId("ada"));
            fixture.until("it has ended", TIMEOUT, () -> !fixture.machine(ada).isOn());
            fixture.until("one waits as ever", TIMEOUT, () -> fixture.count("ready") == 1);
            assertThat(fixture.ec2.running()).hasSize(1);
            fixture.until("the ledger knows", TIMEOUT, () -> fixture.ledger.runs.size() == 1);
        }
    }

    @Test
    void a_new_image_replaces_warm_machines_without_interrupting_users() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(2, 4)) {
            Pools.Place ada = fixture.acquire("ada");
            fixture.until("two wait", TIMEOUT, () -> fixture.count("ready") == 2);
            fixture.restart();
            fixture.advance(Duration.ofMinutes(5));
            assertThat(fixture.ec2.instances()).as("the settings are the same").hasSize(3);
            fixture.restart("ami-2");
            fixture.until("two wait as ever", TIMEOUT, () -> fixture.count("ready") == 2);
            fixture.until("only ada's has the old image", TIMEOUT, () -> {
                assertThat(fixture.count("ready")).isGreaterThanOrEqualTo(2);
                return fixture.ec2.running().stream()
                        .filter(machine -> machine.image().equals("ami-1"))
                        .toList()
                        .equals(List.of(fixture.machine(ada)));
            });
            assertThat(fixture.machine(fixture.acquire("ben")).image()).isEqualTo("ami-2");
            assertThat(ManagedPoolFixture.id(fixture.acquire("ada"))).isEqualTo(ManagedPoolFixture.id(ada));
        }
    }

    @Test
    void a_restarted_manager_reports_that_it_has_not_listed_its_machines_yet() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(1, 2)) {
            fixture.acquire("ada");
            fixture.restart();
            assertThat(fixture.pools().all().pools()).noneMatch(Pools.Pool::isListed);
            fixture.until("ada's is known", TIMEOUT, () -> fixture.count("assigned") == 1);
            assertThat(fixture.pools().all().pools()).allMatch(Pools.Pool::isListed);
        }
    }

    @Test
    void an_idle_machine_is_reclaimed_on_time_despite_a_manager_restart() throws Exception {
        assertReclaimedOnTime(ManagedPoolFixture.warm(0, 2));
    }

    @Test
    void an_idle_machine_without_an_agent_is_reclaimed_on_time_despite_a_manager_restart() throws Exception {
        assertReclaimedOnTime(ManagedPoolFixture.cold(2));
    }

    private static void assertReclaimedOnTime(ManagedPoolFixture pool) throws Exception {
        try (ManagedPoolFixture fixture = pool) {
            Pools.Place ada = fixture.acquire("ada");
            fixture.advance(Duration.ofMinutes(8));
            fixture.pools().used(ManagedPoolFixture.POOL, new UserId("ada"));
            fixture.advance(Duration.ofMinutes(20));
            assertThat(fixture.machine(ada).isOn()).isTrue();
            fixture.restart();
            fixture.advance(Duration.ofMinutes(7));
            assertThat(fixture.machine(ada).isOn()).isTrue();
            fixture.until(
                    "half an hour is over",
                    Duration.ofMinutes(5),
                    () -> !fixture.machine(ada).isOn());
        }
    }

    @Test
    void a_surplus_machine_stops_itself_and_is_restarted_when_needed() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.withStoppedMachine(1, 3)) {
            fixture.resize(2, 3);
            fixture.until("two wait", TIMEOUT, () -> fixture.count("ready") == 2);
            fixture.resize(1, 3);
            fixture.until("one is off", Duration.ofMinutes(40), () -> fixture.count("stopped") == 1);
            assertThat(fixture.ec2.running()).hasSize(1);
            fixture.restart();
            fixture.resize(2, 3);
            fixture.until("it is on again", TIMEOUT, () -> fixture.count("ready") == 2);
            assertThat(fixture.ec2.instances()).as("none was launched anew").hasSize(2);
        }
    }

    @Test
    void a_pool_without_agents_launches_a_machine_for_each_user() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.cold(2)) {
            Pools.Place ada = assign(fixture, "ada");
            assertThat(ada.state()).as("its id is known at once").isInstanceOf(SlotState.Booting.class);
            assertThat(ada.user()).contains(new UserId("ada"));
            fixture.until("it has booted", TIMEOUT, () -> fixture.count("assigned") == 1);
            assertThat(fixture.machine(ada).userData()).endsWith("# for ada\n");
            assertThat(ManagedPoolFixture.id(fixture.acquire("ada"))).isEqualTo(ManagedPoolFixture.id(ada));
            assertThat(ManagedPoolFixture.id(fixture.acquire("ben"))).isNotEqualTo(ManagedPoolFixture.id(ada));
            assertThat(fixture.ec2.instances()).hasSize(2);
        }
    }

    @Test
    void releasing_a_booting_machine_does_not_count_as_an_image_failure() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.cold(1)) {
            Pools.Place ada = assign(fixture, "ada");
            fixture.pools().releaseMachine(ManagedPoolFixture.POOL, new UserId("ada"));
            fixture.until(
                    "it has ended",
                    Duration.ofSeconds(30),
                    () -> !fixture.machine(ada).isOn());
            assertThat(ManagedPoolFixture.id(fixture.acquire("ben"))).isNotEqualTo(ManagedPoolFixture.id(ada));
        }
    }

    private static Pools.Place assign(ManagedPoolFixture fixture, String user) throws Exception {
        return ((Wanted.Given) fixture.request(fixture.pools(), user)).place();
    }

    @Test
    void machines_of_the_legacy_service_stay_assigned_until_they_are_idle() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(0, 1)) {
            FakeInstance ada = fixture.ec2.launchLegacyInstance("rstudio", "ada");
            FakeInstance ben = fixture.ec2.launchLegacyInstance("rstudio", "77-b");
            FakeInstance stranger = fixture.ec2.launchLegacyInstance("database", "ada");
            UserId benHere = new UserId("_77-b");
            fixture.advance(Duration.ofMinutes(3));
            assertThat(ManagedPoolFixture.id(fixture.acquire("ada"))).isEqualTo(ada.id());
            assertThat(ManagedPoolFixture.id(fixture.acquire("_77-b"))).isEqualTo(ben.id());
            assertThat(fixture.ec2.instances()).as("none was launched").hasSize(3);
            fixture.pools().releaseMachine(ManagedPoolFixture.POOL, new UserId("ada"));
            assertThat(ada.isOn()).isFalse();
            fixture.advance(Duration.ofMinutes(20));
            fixture.pools().used(ManagedPoolFixture.POOL, benHere);
            fixture.advance(Duration.ofMinutes(2));
            fixture.restart();
            fixture.advance(Duration.ofMinutes(20));
            assertThat(ben.isOn()).isTrue();
            fixture.until("it is unused for half an hour", Duration.ofMinutes(15), () -> !ben.isOn());
            assertThat(stranger.isOn()).isTrue();
        }
    }

    @Test
    void an_unresponsive_legacy_machine_stays_assigned_until_it_is_idle() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(0, 1)) {
            FakeInstance ada = fixture.ec2.launchLegacyInstance("rstudio", "ada");
            fixture.ec2.launchLegacyInstance("rstudio", "ben");
            fixture.advance(Duration.ofMinutes(3));
            int number = fixture.acquire("ben").number();
            ada.hang();
            fixture.advance(Duration.ofMinutes(3));
            assertThat(ManagedPoolFixture.id(fixture.acquire("ada"))).isEqualTo(ada.id());
            assertThat(fixture.ec2.instances()).as("none was launched").hasSize(2);
            fixture.pools().used(ManagedPoolFixture.POOL, new UserId("ben"));
            fixture.until("it is unused for half an hour", Duration.ofMinutes(28), () -> !ada.isOn());
            fixture.resize(0, 5);
            fixture.restart();
            assertThat(fixture.acquire("ben").number())
                    .as("nobody else's, ever")
                    .isEqualTo(number);
        }
    }

    @Test
    void a_drained_pool_keeps_its_configured_size_for_later() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(1, 3)) {
            fixture.resize(2, 4);
            fixture.pools().drain(ManagedPoolFixture.POOL, true);
            fixture.step();
            fixture.pools().resize(ManagedPoolFixture.POOL, Optional.empty(), Optional.of(5));
            Pools.Pool drained = fixture.pools().all().pools().getFirst();
            assertThat(drained.minFree()).isEqualTo(2);
            assertThat(drained.rules().minFree()).isZero();
            fixture.pools().drain(ManagedPoolFixture.POOL, false);
            fixture.until(
                    "the rules are in force", TIMEOUT, () -> fixture.plan().startsWith("2 kept warm"));
            assertThat(fixture.pools().all().pools().getFirst().rules().max()).isEqualTo(5);
        }
    }

    @Test
    void two_managers_with_stale_lists_and_a_failing_engine_give_each_user_one_machine() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(2, 6)) {
            fixture.ec2.lag(Duration.ofSeconds(20));
            ManagedPools one = fixture.pools();
            fixture.step();
            // The machines now obey the second manager, and the first manager is notified.
            ManagedPools other = fixture.startManager();
            fixture.ec2.fault(Fault.ANSWER_LOST);
            fixture.advance(Duration.ofSeconds(30));
            fixture.ec2.fault(Fault.THROTTLES);
            fixture.advance(Duration.ofSeconds(30));
            fixture.ec2.fault(Fault.SOLD_OUT);
            fixture.advance(Duration.ofSeconds(30));
            fixture.ec2.fault(Fault.NONE);
            fixture.until("two wait", TIMEOUT, () -> fixture.count("ready") == 2);
            Pools.Place ada = fixture.acquire(one, "ada");
            Pools.Place ben = fixture.acquire(other, "ben");
            assertThat(ManagedPoolFixture.id(ben)).isNotEqualTo(ManagedPoolFixture.id(ada));
            assertThat(ManagedPoolFixture.id(fixture.acquire(other, "ada"))).isEqualTo(ManagedPoolFixture.id(ada));
            assertThat(fixture.ec2.running()).hasSizeLessThanOrEqualTo(6);
        }
    }

    @Test
    void a_manager_with_a_different_key_terminates_a_machine_only_when_forced() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(1, 2)) {
            ManagedPools one = fixture.pools();
            Pools.Place ada = fixture.acquire("ada");
            byte[] seed = new byte[OrderKey.SEED_BYTES];
            seed[0] = 1;
            ManagedPools stranger = fixture.startManager(new OrderKey(seed));
            for (int i = 0; i < 5; i++) {
                fixture.advance(Duration.ofMinutes(8));
                one.used(ManagedPoolFixture.POOL, new UserId("ada"));
            }
            assertThat(fixture.machine(ada).isOn()).isTrue();
            stranger.retire(ManagedPoolFixture.POOL, ada.number(), false);
            fixture.advance(Duration.ofMinutes(1));
            assertThat(fixture.machine(ada).isOn()).isTrue();
            stranger.retire(ManagedPoolFixture.POOL, ada.number(), true);
            fixture.until("it has ended", TIMEOUT, () -> !fixture.machine(ada).isOn());
        }
    }

    @Test
    void only_managers_change_a_pool() throws Exception {
        try (ManagedPoolFixture pool = ManagedPoolFixture.warm(1, 5)) {
            ReplicatedStore agent = Stores.inMemory(pool.time);
            new PoolOverrides(agent.map(PoolOverrides.TYPE))
                    .resize(pool.pools().all().pools().getFirst().rules(), Optional.of(5), Optional.empty());
            Stores.send(agent, false, pool.store, true);
            pool.step();
            assertThat(pool.pools().all().pools().getFirst().rules().minFree()).isEqualTo(1);
            pool.resize(2, 4);
            assertThat(pool.pools().all().pools().getFirst().rules().minFree())
                    .as("at once")
                    .isEqualTo(2);
        }
    }

    @Test
    void a_bad_image_causes_launches_to_back_off() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(1, 3)) {
            fixture.ec2.bootBehavior(BootBehavior.DIES_WHEN_READY);
            fixture.advance(Duration.ofMinutes(45));
            assertThat(fixture.ec2.instances()).hasSizeBetween(5, 10);
            fixture.until(
                    "it is said why",
                    TIMEOUT,
                    () -> fixture.plan().contains("never got ready; the next attempt is in"));
            fixture.ec2.bootBehavior(BootBehavior.BOOTS);
            fixture.until("a good one is found out", Duration.ofHours(1), () -> fixture.count("ready") == 1);
            assertThat(fixture.ec2.running()).hasSize(1);
        }
    }

    @Test
    void terminated_machines_without_tags_do_not_count_as_image_failures() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.cold(8)) {
            List<String> students = List.of("a", "b", "c", "d", "e", "f", "g", "h");
            for (String student : students) fixture.request(fixture.pools(), student);
            for (String student : students) fixture.acquire(student);
            for (String student : students)
                fixture.pools().releaseMachine(ManagedPoolFixture.POOL, new UserId(student));
            fixture.until("all have ended", TIMEOUT, () -> fixture.ec2.running().isEmpty());
            fixture.advance(Duration.ofMinutes(11));
            assertThat(assign(fixture, "ada").state()).isInstanceOf(SlotState.Booting.class);
        }
    }

    @Test
    void a_machine_that_hangs_at_boot_is_terminated_before_the_next_launch() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(1, 3)) {
            fixture.ec2.bootBehavior(BootBehavior.NEVER_READY);
            fixture.until(
                    "a second one is tried",
                    TIMEOUT,
                    () -> fixture.ec2.instances().size() == 2);
            assertThat(fixture.ec2.running()).hasSize(1);
        }
    }

    @Test
    void an_administrator_can_resize_drain_and_retire_across_restarts() throws Exception {
        try (ManagedPoolFixture fixture = ManagedPoolFixture.warm(1, 3)) {
            Pools.Place ada = fixture.acquire("ada");
            fixture.resize(2, 4);
            fixture.restart();
            fixture.until("two wait", TIMEOUT, () -> fixture.count("ready") == 2);
            fixture.pools().drain(ManagedPoolFixture.POOL, true);
            fixture.restart();
            fixture.until(
                    "only the used one is left",
                    TIMEOUT,
                    () -> fixture.ec2.running().equals(List.of(fixture.machine(ada))));
            assertThat(fixture.request(fixture.pools(), "ben"))
                    .isEqualTo(new Wanted.Waiting(1, Message.plain("this pool is no longer assigning machines")));
            assertThat(ManagedPoolFixture.id(fixture.acquire("ada"))).isEqualTo(ManagedPoolFixture.id(ada));
            fixture.pools().retire(ManagedPoolFixture.POOL, ada.number(), false);
            fixture.advance(Duration.ofMinutes(1));
            assertThat(fixture.machine(ada).isOn()).isTrue();
            fixture.pools().retire(ManagedPoolFixture.POOL, ada.number(), true);
            fixture.until("it has ended", TIMEOUT, () -> fixture.ec2.running().isEmpty());
            fixture.pools().drain(ManagedPoolFixture.POOL, false);
            fixture.until("two wait again", TIMEOUT, () -> fixture.count("ready") == 2);
            assertThat(fixture.ec2.instances().stream().filter(FakeInstance::isOn))
                    .hasSize(2);
        }
    }
}
