package org.carrel.feature.pools.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.service.Pools.Wanted;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.support.Stores;
import org.carrel.support.ec2.FakeEc2.Fate;
import org.carrel.support.ec2.FakeEc2.Trouble;
import org.carrel.support.ec2.FakeInstance;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The flow of the older pool service, on a fake EC2: see `FakeEc2` for what that is.
class ManagedPoolsTest {
    private static final Duration LONG = Duration.ofMinutes(20);

    @Test
    void a_user_gets_a_warm_machine_at_once_and_the_same_one_again() throws Exception {
        try (PoolHouse house = PoolHouse.warm(2, 4)) {
            house.until("two wait", LONG, () -> house.count("ready") == 2);
            Pools.Place ada = house.get("ada");
            assertThat(PoolHouse.id(house.get("ada"))).isEqualTo(PoolHouse.id(ada));
            assertThat(PoolHouse.id(house.get("ben"))).isNotEqualTo(PoolHouse.id(ada));
            house.until("two wait again", LONG, () -> house.count("ready") == 2);
            assertThat(house.ec2.running()).hasSize(4);
            house.until(
                    "people can read whose it is",
                    LONG,
                    () -> "ada".equals(house.machine(ada).tags().get("userId")));
            assertThat(house.machine(ada).tags()).containsEntry("Purpose", "rstudio");
        }
    }

    @Test
    void the_ledger_is_told_of_each_arrival_once() throws Exception {
        try (PoolHouse house = PoolHouse.warm(1, 1)) {
            house.get("ada");
            house.get("ada");
            house.want(house.pools(), "ben");
            house.pass(Duration.ofMinutes(2));
            assertThat(house.ledger.waits)
                    .extracting(wait -> wait.user() + " " + wait.given())
                    .containsExactly("ada true", "ben false");
        }
    }

    @Test
    void a_machine_that_is_given_back_ends_and_another_takes_its_place() throws Exception {
        try (PoolHouse house = PoolHouse.warm(1, 2)) {
            Pools.Place first = house.get("ada");
            house.pools().giveBack(PoolHouse.POOL, new UserId("ada"));
            house.until("it has ended", LONG, () -> !house.machine(first).isOn());
            house.until("one waits", LONG, () -> house.count("ready") == 1);
            assertThat(PoolHouse.id(house.get("ada"))).isNotEqualTo(PoolHouse.id(first));
        }
    }

    @Test
    void there_are_never_more_machines_than_the_greatest_size_and_who_waits_is_next() throws Exception {
        try (PoolHouse house = PoolHouse.warm(1, 2)) {
            house.get("ada");
            house.get("ben");
            assertThat(house.want(house.pools(), "cleo"))
                    .isEqualTo(new Wanted.Waiting(1, "all 2 machines in the pool are in use"));
            assertThat(house.want(house.pools(), "dan"))
                    .isInstanceOfSatisfying(
                            Wanted.Waiting.class,
                            waiting -> assertThat(waiting.place()).isEqualTo(2));
            assertThat(house.ec2.running()).hasSize(2);
            house.pools().giveBack(PoolHouse.POOL, new UserId("ada"));
            house.get("cleo");
            assertThat(house.ec2.running()).hasSizeLessThanOrEqualTo(2);
        }
    }

    /// A manager dies in the middle of each step: nothing is lost, nothing is left over.
    @Test
    @Tag("slow")
    void whoever_manages_next_finds_everything() throws Exception {
        try (PoolHouse house = PoolHouse.warm(1, 3)) {
            house.turn(); // it has just asked for a machine
            house.restart();
            house.until("one waits", LONG, () -> house.count("ready") == 1);
            assertThat(house.ec2.instances()).hasSize(1);

            Pools.Place ada = house.get("ada");
            house.restart();
            assertThat(PoolHouse.id(house.get("ada"))).isEqualTo(PoolHouse.id(ada));
            house.until("one waits again", LONG, () -> house.count("ready") == 1);

            house.pools().giveBack(PoolHouse.POOL, new UserId("ada"));
            house.restart();
            // who wants it back and who forgot it look the same to a manager that wasn't told
            house.pools().giveBack(PoolHouse.POOL, new UserId("ada"));
            house.until("it has ended", LONG, () -> !house.machine(ada).isOn());
            house.until("one waits as ever", LONG, () -> house.count("ready") == 1);
            assertThat(house.ec2.running()).hasSize(1);
            house.until("the ledger knows", LONG, () -> house.ledger.runs.size() == 1);
        }
    }

    @Test
    void a_new_image_takes_the_place_of_the_old_one_and_nobody_is_cut_off() throws Exception {
        try (PoolHouse house = PoolHouse.warm(2, 4)) {
            Pools.Place ada = house.get("ada");
            house.until("two wait", LONG, () -> house.count("ready") == 2);
            house.restart();
            house.pass(Duration.ofMinutes(5));
            assertThat(house.ec2.instances()).as("the settings are the same").hasSize(3);
            house.restart("ami-2");
            house.until("two wait as ever", LONG, () -> house.count("ready") == 2);
            house.until("only ada's has the old image", LONG, () -> {
                assertThat(house.count("ready")).isGreaterThanOrEqualTo(2);
                return house.ec2.running().stream()
                        .filter(machine -> machine.image().equals("ami-1"))
                        .toList()
                        .equals(List.of(house.machine(ada)));
            });
            assertThat(house.machine(house.get("ben")).image()).isEqualTo("ami-2");
            assertThat(PoolHouse.id(house.get("ada"))).isEqualTo(PoolHouse.id(ada));
        }
    }

    @Test
    void a_manager_says_that_it_has_not_heard_of_its_machines_yet() throws Exception {
        try (PoolHouse house = PoolHouse.warm(1, 2)) {
            house.get("ada");
            house.restart();
            assertThat(house.pools().all().pools()).noneMatch(Pools.Pool::isListed);
            house.until("ada's is known", LONG, () -> house.count("assigned") == 1);
            assertThat(house.pools().all().pools()).allMatch(Pools.Pool::isListed);
        }
    }

    @Test
    void a_machine_nobody_uses_is_taken_back_in_time_though_its_manager_was_another_one_half_way() throws Exception {
        isTakenBackInTime(PoolHouse.warm(0, 2));
    }

    @Test
    void so_it_is_without_an_agent_inside() throws Exception {
        isTakenBackInTime(PoolHouse.cold(2));
    }

    private static void isTakenBackInTime(PoolHouse pool) throws Exception {
        try (PoolHouse house = pool) {
            Pools.Place ada = house.get("ada");
            house.pass(Duration.ofMinutes(8));
            house.pools().used(PoolHouse.POOL, new UserId("ada"));
            house.pass(Duration.ofMinutes(20));
            assertThat(house.machine(ada).isOn()).isTrue();
            house.restart();
            house.pass(Duration.ofMinutes(7));
            assertThat(house.machine(ada).isOn()).isTrue();
            house.until(
                    "half an hour is over",
                    Duration.ofMinutes(5),
                    () -> !house.machine(ada).isOn());
        }
    }

    @Test
    void a_machine_that_is_too_many_switches_itself_off_and_is_started_again_when_it_is_needed() throws Exception {
        try (PoolHouse house = PoolHouse.resting(1, 3)) {
            house.resize(2, 3);
            house.until("two wait", LONG, () -> house.count("ready") == 2);
            house.resize(1, 3);
            house.until("one is off", Duration.ofMinutes(40), () -> house.count("stopped") == 1);
            assertThat(house.ec2.running()).hasSize(1);
            house.restart();
            house.resize(2, 3);
            house.until("it is on again", LONG, () -> house.count("ready") == 2);
            assertThat(house.ec2.instances()).as("none was launched anew").hasSize(2);
        }
    }

    @Test
    void without_an_agent_inside_a_machine_is_launched_for_its_user() throws Exception {
        try (PoolHouse house = PoolHouse.cold(2)) {
            Pools.Place ada = given(house, "ada");
            assertThat(ada.state()).as("its id is known at once").isInstanceOf(SlotState.Booting.class);
            assertThat(ada.user()).contains(new UserId("ada"));
            house.until("it has booted", LONG, () -> house.count("assigned") == 1);
            assertThat(house.machine(ada).userData()).endsWith("# for ada\n");
            assertThat(PoolHouse.id(house.get("ada"))).isEqualTo(PoolHouse.id(ada));
            assertThat(PoolHouse.id(house.get("ben"))).isNotEqualTo(PoolHouse.id(ada));
            assertThat(house.ec2.instances()).hasSize(2);
        }
    }

    @Test
    void a_machine_that_still_boots_is_given_back_too_and_says_nothing_against_its_image() throws Exception {
        try (PoolHouse house = PoolHouse.cold(1)) {
            Pools.Place ada = given(house, "ada");
            house.pools().giveBack(PoolHouse.POOL, new UserId("ada"));
            house.until(
                    "it has ended",
                    Duration.ofSeconds(30),
                    () -> !house.machine(ada).isOn());
            assertThat(PoolHouse.id(house.get("ben"))).isNotEqualTo(PoolHouse.id(ada));
        }
    }

    private static Pools.Place given(PoolHouse house, String user) throws Exception {
        return ((Wanted.Given) house.want(house.pools(), user)).place();
    }

    @Test
    void machines_of_the_older_service_stay_their_users_until_they_are_unused() throws Exception {
        try (PoolHouse house = PoolHouse.warm(0, 1)) {
            FakeInstance ada = house.ec2.olderService("rstudio", "ada");
            FakeInstance ben = house.ec2.olderService("rstudio", "77-b");
            FakeInstance stranger = house.ec2.olderService("database", "ada");
            UserId benHere = new UserId("_77-b");
            house.pass(Duration.ofMinutes(3));
            assertThat(PoolHouse.id(house.get("ada"))).isEqualTo(ada.id());
            assertThat(PoolHouse.id(house.get("_77-b"))).isEqualTo(ben.id());
            assertThat(house.ec2.instances()).as("none was launched").hasSize(3);
            house.pools().giveBack(PoolHouse.POOL, new UserId("ada"));
            assertThat(ada.isOn()).isFalse();
            house.pass(Duration.ofMinutes(20));
            house.pools().used(PoolHouse.POOL, benHere);
            house.pass(Duration.ofMinutes(2));
            house.restart();
            house.pass(Duration.ofMinutes(20));
            assertThat(ben.isOn()).isTrue();
            house.until("it is unused for half an hour", Duration.ofMinutes(15), () -> !ben.isOn());
            assertThat(stranger.isOn()).isTrue();
        }
    }

    @Test
    void one_that_does_not_answer_stays_its_users_too_and_ends_when_it_is_unused() throws Exception {
        try (PoolHouse house = PoolHouse.warm(0, 1)) {
            FakeInstance ada = house.ec2.olderService("rstudio", "ada");
            house.ec2.olderService("rstudio", "ben");
            house.pass(Duration.ofMinutes(3));
            int number = house.get("ben").number();
            ada.hang();
            house.pass(Duration.ofMinutes(3));
            assertThat(PoolHouse.id(house.get("ada"))).isEqualTo(ada.id());
            assertThat(house.ec2.instances()).as("none was launched").hasSize(2);
            house.pools().used(PoolHouse.POOL, new UserId("ben"));
            house.until("it is unused for half an hour", Duration.ofMinutes(28), () -> !ada.isOn());
            house.resize(0, 5);
            house.restart();
            assertThat(house.get("ben").number()).as("nobody else's, ever").isEqualTo(number);
        }
    }

    @Test
    void a_pool_that_is_drained_keeps_what_was_chosen_for_later() throws Exception {
        try (PoolHouse house = PoolHouse.warm(1, 3)) {
            house.resize(2, 4);
            house.pools().drain(PoolHouse.POOL, true);
            house.turn();
            house.pools().resize(PoolHouse.POOL, Optional.empty(), Optional.of(5));
            Pools.Pool drained = house.pools().all().pools().getFirst();
            assertThat(drained.minFree()).isEqualTo(2);
            assertThat(drained.rules().minFree()).isZero();
            house.pools().drain(PoolHouse.POOL, false);
            house.until("the rules are in force", LONG, () -> house.plan().startsWith("2 kept warm"));
            assertThat(house.pools().all().pools().getFirst().rules().max()).isEqualTo(5);
        }
    }

    @Test
    void two_managers_with_old_lists_and_a_failing_engine_give_each_user_one_machine() throws Exception {
        try (PoolHouse house = PoolHouse.warm(2, 6)) {
            house.ec2.lag(Duration.ofSeconds(20));
            ManagedPools one = house.pools();
            house.turn();
            ManagedPools other = house.begin(); // the machines follow this one, and the first hears of it
            house.ec2.trouble(Trouble.ANSWER_LOST);
            house.pass(Duration.ofSeconds(30));
            house.ec2.trouble(Trouble.THROTTLES);
            house.pass(Duration.ofSeconds(30));
            house.ec2.trouble(Trouble.SOLD_OUT);
            house.pass(Duration.ofSeconds(30));
            house.ec2.trouble(Trouble.NONE);
            house.until("two wait", LONG, () -> house.count("ready") == 2);
            Pools.Place ada = house.get(one, "ada");
            Pools.Place ben = house.get(other, "ben");
            assertThat(PoolHouse.id(ben)).isNotEqualTo(PoolHouse.id(ada));
            assertThat(PoolHouse.id(house.get(other, "ada"))).isEqualTo(PoolHouse.id(ada));
            assertThat(house.ec2.running()).hasSizeLessThanOrEqualTo(6);
        }
    }

    @Test
    void a_manager_with_another_key_ends_no_machine_that_follows_others() throws Exception {
        try (PoolHouse house = PoolHouse.warm(1, 2)) {
            ManagedPools one = house.pools();
            Pools.Place ada = house.get("ada");
            byte[] seed = new byte[OrderKey.SEED_BYTES];
            seed[0] = 1;
            ManagedPools stranger = house.begin(new OrderKey(seed));
            for (int i = 0; i < 5; i++) {
                house.pass(Duration.ofMinutes(8));
                one.used(PoolHouse.POOL, new UserId("ada"));
            }
            assertThat(house.machine(ada).isOn()).isTrue();
            stranger.retire(PoolHouse.POOL, ada.number(), false);
            house.pass(Duration.ofMinutes(1));
            assertThat(house.machine(ada).isOn()).isTrue();
            stranger.retire(PoolHouse.POOL, ada.number(), true);
            house.until("it has ended", LONG, () -> !house.machine(ada).isOn());
        }
    }

    @Test
    void only_managers_change_a_pool() throws Exception {
        try (PoolHouse pool = PoolHouse.warm(1, 5)) {
            ReplicatedStore agent = Stores.inMemory(pool.time);
            new PoolOverrides(agent.map(PoolOverrides.TYPE))
                    .resize(pool.pools().all().pools().getFirst().rules(), Optional.of(5), Optional.empty());
            Stores.send(agent, false, pool.store, true);
            pool.turn();
            assertThat(pool.pools().all().pools().getFirst().rules().minFree()).isEqualTo(1);
            pool.resize(2, 4);
            assertThat(pool.pools().all().pools().getFirst().rules().minFree())
                    .as("at once")
                    .isEqualTo(2);
        }
    }

    @Test
    void a_bad_image_burns_no_money() throws Exception {
        try (PoolHouse house = PoolHouse.warm(1, 3)) {
            house.ec2.fate(Fate.DIES_WHEN_READY);
            house.pass(Duration.ofMinutes(45));
            assertThat(house.ec2.instances()).hasSizeBetween(5, 10);
            house.until("it is said why", LONG, () -> house.plan().contains("never got ready; the next attempt is in"));
            house.ec2.fate(Fate.BOOTS);
            house.until("a good one is found out", Duration.ofHours(1), () -> house.count("ready") == 1);
            assertThat(house.ec2.running()).hasSize(1);
        }
    }

    @Test
    void good_machines_that_ended_are_no_sign_of_a_bad_image_when_their_tags_are_gone() throws Exception {
        try (PoolHouse house = PoolHouse.cold(8)) {
            List<String> students = List.of("a", "b", "c", "d", "e", "f", "g", "h");
            for (String student : students) house.want(house.pools(), student);
            for (String student : students) house.get(student);
            for (String student : students) house.pools().giveBack(PoolHouse.POOL, new UserId(student));
            house.until("all have ended", LONG, () -> house.ec2.running().isEmpty());
            house.pass(Duration.ofMinutes(11));
            assertThat(given(house, "ada").state()).isInstanceOf(SlotState.Booting.class);
        }
    }

    @Test
    void a_machine_that_hangs_at_boot_is_ended_before_the_next_is_tried() throws Exception {
        try (PoolHouse house = PoolHouse.warm(1, 3)) {
            house.ec2.fate(Fate.NEVER_READY);
            house.until(
                    "a second one is tried", LONG, () -> house.ec2.instances().size() == 2);
            assertThat(house.ec2.running()).hasSize(1);
        }
    }

    @Test
    void an_administrator_changes_the_size_drains_and_retires_and_it_holds_after_a_restart() throws Exception {
        try (PoolHouse house = PoolHouse.warm(1, 3)) {
            Pools.Place ada = house.get("ada");
            house.resize(2, 4);
            house.restart();
            house.until("two wait", LONG, () -> house.count("ready") == 2);
            house.pools().drain(PoolHouse.POOL, true);
            house.restart();
            house.until(
                    "only the used one is left", LONG, () -> house.ec2.running().equals(List.of(house.machine(ada))));
            assertThat(house.want(house.pools(), "ben"))
                    .isEqualTo(new Wanted.Waiting(1, "this pool is no longer assigning machines"));
            assertThat(PoolHouse.id(house.get("ada"))).isEqualTo(PoolHouse.id(ada));
            house.pools().retire(PoolHouse.POOL, ada.number(), false);
            house.pass(Duration.ofMinutes(1));
            assertThat(house.machine(ada).isOn()).isTrue();
            house.pools().retire(PoolHouse.POOL, ada.number(), true);
            house.until("it has ended", LONG, () -> house.ec2.running().isEmpty());
            house.pools().drain(PoolHouse.POOL, false);
            house.until("two wait again", LONG, () -> house.count("ready") == 2);
            assertThat(house.ec2.instances().stream().filter(FakeInstance::isOn))
                    .hasSize(2);
        }
    }
}
