package org.carrel.feature.pools.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.pools.model.PoolDesk.ADA;
import static org.carrel.feature.pools.model.PoolDesk.BEN;
import static org.carrel.feature.pools.model.PoolDesk.NOON;
import static org.carrel.feature.pools.model.PoolDesk.rules;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.idle.UseSignals;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.PoolEffect.Given;
import org.carrel.feature.pools.model.PoolEffect.Launch;
import org.carrel.feature.pools.model.PoolEffect.Terminate;
import org.carrel.feature.pools.model.PoolEffect.Waited;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.PoolRules.Binding;
import org.carrel.feature.pools.model.PoolRules.Cost;
import org.carrel.feature.pools.model.PoolRules.Pace;
import org.carrel.feature.pools.model.RentedMachine.Standing;
import org.junit.jupiter.api.Test;

class PoolStateTest {
    @Test
    void nothing_is_launched_before_the_engine_was_heard() {
        PoolDesk desk = new PoolDesk(rules(5, 2));
        assertThat(desk.pass(Duration.ofMinutes(1)).all(Launch.class)).isEmpty();
        assertThat(desk.list().all(Launch.class)).hasSize(2);
    }

    @Test
    void the_page_says_how_many_are_warm_and_why() {
        PoolDesk desk = new PoolDesk(rules(5, 3));
        desk.list();
        assertThat(desk.state.plan().sentence()).isEqualTo("3 kept warm because min-free is 3 (0 ready, 3 starting)");
    }

    @Test
    void two_managers_launch_the_same_machines() {
        PoolDesk one = new PoolDesk(rules(5, 3));
        PoolDesk other = new PoolDesk(rules(5, 3));
        other.now = one.now.plusSeconds(40);
        assertThat(tokens(one.list())).isEqualTo(tokens(other.list())).hasSize(3);
    }

    @Test
    void whoever_counts_from_the_beginning_arrives_where_the_others_are() {
        PoolDesk desk = new PoolDesk(rules(1, 1));
        SlotToken first = tokens(desk.list()).getFirst();
        desk.on(new PoolEvent.Launched(first, Standing.ENDED));
        assertThat(tokens(desk))
                .containsExactly(new SlotToken("r", 1, first.generation().next()));
    }

    @Test
    void machines_that_the_engine_has_forgotten_are_known_from_the_ledger() {
        PoolDesk desk = new PoolDesk(rules(2, 2));
        Generation third = generation(desk, 1).next().next();
        SlotToken over = new SlotToken("r", 1, third);
        SlotToken rests = new SlotToken("r", 2, generation(desk, 2));
        Instant morning = NOON.minus(Duration.ofHours(3));
        desk.successor(List.of(
                new PoolEffect.Run(over, morning, morning.plusSeconds(900)),
                new PoolEffect.Run(rests, morning, morning.plusSeconds(900))));
        desk.engine.put(rests, desk.machine(rests, Standing.STOPPED, new RentedMachine.Notes(true, Optional.empty())));
        assertThat(tokens(desk.list())).containsExactly(new SlotToken("r", 1, third.next()));
        assertThat(desk.all(PoolEffect.Start.class)).containsExactly(new PoolEffect.Start(rests));
    }

    @Test
    void nobody_waits_for_a_machine_that_was_launched_with_other_settings() {
        PoolDesk desk = new PoolDesk(rules(3, 1));
        SlotToken first = tokens(desk.list()).getFirst();
        assertThat(tokens(desk.on(new PoolEvent.Refused(first, Refusal.OTHERWISE))))
                .extracting(SlotToken::slot)
                .containsExactly(2);
    }

    @Test
    void a_launch_without_an_answer_is_asked_for_again_by_the_same_token() {
        PoolDesk desk = new PoolDesk(rules(1, 1));
        List<SlotToken> first = tokens(desk.list());
        assertThat(tokens(desk.on(new PoolEvent.Refused(first.getFirst(), Refusal.UNANSWERED))))
                .isEqualTo(first);
    }

    @Test
    void nothing_is_launched_in_a_slot_whose_round_has_just_turned() {
        PoolDesk desk = new PoolDesk(rules(1, 1));
        EngineGuarantees engine = EngineGuarantees.EC2;
        while (engine.roundOf(1, desk.now) == engine.roundOf(1, NOON)) desk.now = desk.now.plusSeconds(1);
        assertThat(desk.list().all(Launch.class)).isEmpty();
        desk.now = desk.now.plus(engine.lag());
        assertThat(desk.list().all(Launch.class)).hasSize(1);
    }

    @Test
    void a_machine_is_a_users_when_the_agent_inside_says_so() {
        PoolDesk desk = new PoolDesk(rules(5, 2));
        SlotToken first = desk.warm().getFirst();
        desk.on(new PoolEvent.Wanted(ADA));
        assertThat(desk.orders(first)).containsExactly(new MachineOrder.Claim(ADA));
        assertThat(desk.all(Launch.class)).as("refilled behind").hasSize(1);
        assertThat(desk.all(Given.class)).isEmpty();
        desk.told(first, new Ownership.Held(ADA));
        assertThat(desk.all(Given.class)).containsExactly(new Given(ADA, first, Duration.ZERO));
    }

    @Test
    void who_claims_one_that_another_manager_gave_away_gets_the_next() {
        PoolDesk desk = new PoolDesk(rules(5, 2));
        List<SlotToken> warm = desk.warm();
        desk.on(new PoolEvent.Wanted(ADA)).told(warm.getFirst(), new Ownership.Held(BEN));
        assertThat(desk.all(Given.class)).isEmpty();
        assertThat(desk.orders(warm.getLast())).containsExactly(new MachineOrder.Claim(ADA));
    }

    @Test
    void the_ledger_hears_once_of_who_came_and_whether_they_waited_in_vain() {
        PoolDesk desk = new PoolDesk(rules(1, 1));
        SlotToken only = desk.warm().getFirst();
        Instant came = desk.now;
        desk.on(new PoolEvent.Wanted(ADA)).on(new PoolEvent.Wanted(BEN));
        desk.now = came.plusSeconds(2);
        assertThat(desk.told(only, new Ownership.Held(ADA)).all(Waited.class))
                .containsExactly(new Waited(ADA, came, came.plusSeconds(2), true));
        desk.now = came.plusSeconds(20);
        assertThat(desk.on(new PoolEvent.Wanted(BEN)).all(Waited.class)).isEmpty();
        assertThat(desk.pass(Duration.ofMinutes(1)).all(Waited.class))
                .containsExactly(new Waited(BEN, came, came.plusSeconds(20), false));
        assertThat(desk.on(new PoolEvent.Wanted(ADA)).all(Waited.class)).isEmpty();
        assertThat(desk.pass(Duration.ofMinutes(1)).all(Waited.class))
                .as("has one already")
                .isEmpty();
    }

    @Test
    void who_comes_back_to_their_machine_is_no_arrival_for_a_successor_that_knows_nothing() {
        PoolDesk desk = new PoolDesk(rules(5, 1));
        SlotToken first = desk.warm().getFirst();
        desk.on(new PoolEvent.Wanted(ADA)).told(first, new Ownership.Held(ADA));
        desk.successor(List.of());
        desk.on(new PoolEvent.Wanted(ADA)).list();
        UseSignals used = new UseSignals(Duration.ofHours(1), Duration.ZERO, 1, false, 0);
        assertThat(desk.told(first, new Ownership.Held(ADA), used).all(Given.class))
                .hasSize(1);
        assertThat(desk.all(Waited.class)).isEmpty();
    }

    @Test
    void the_same_user_gets_the_same_machine_also_from_a_successor() {
        PoolDesk desk = new PoolDesk(rules(5, 1));
        SlotToken first = desk.warm().getFirst();
        desk.on(new PoolEvent.Wanted(ADA)).told(first, new Ownership.Held(ADA));
        desk.successor(List.of());
        desk.list().on(new PoolEvent.Wanted(ADA));
        assertThat(desk.told(first, new Ownership.Held(ADA)).all(Given.class))
                .extracting(Given::token)
                .containsExactly(first);
    }

    @Test
    void a_manager_that_stood_still_ends_nothing_for_a_silence_of_before() {
        PoolDesk desk = new PoolDesk(rules(5, 1));
        SlotToken first = desk.warm().getFirst();
        for (int i = 0; i < 4; i++) desk.pass(Duration.ofSeconds(40)).on(new PoolEvent.Silent(first));
        desk.pass(Duration.ofSeconds(40));
        desk.now = desk.now.plusSeconds(900); // somebody else gave it away meanwhile
        assertThat(desk.on(new PoolEvent.Silent(first)).all(Terminate.class)).isEmpty();
    }

    /// Whoever works on a machine may be root there, and answer for its agent.
    @Test
    void a_machine_that_was_somebodys_is_nobody_elses_whatever_it_says() {
        PoolDesk desk = new PoolDesk(rules(5, 1));
        SlotToken bens = desk.warm().getFirst();
        desk.on(new PoolEvent.Wanted(BEN)).told(bens, new Ownership.Held(BEN));
        desk.told(bens, new Ownership.Free());
        assertThat(desk.on(new PoolEvent.Wanted(ADA)).orders(bens)).isEmpty();
        assertThat(desk.told(bens, new Ownership.Held(ADA)).all(Terminate.class))
                .hasSize(1);
        assertThat(desk.all(Given.class)).isEmpty();
    }

    @Test
    void what_an_administrator_ends_while_it_boots_says_nothing_against_the_image() {
        PoolDesk desk = new PoolDesk(rules(2, 1));
        desk.list();
        SlotToken first = desk.launched().getFirst();
        desk.on(new PoolEvent.Retire(1, true));
        assertThat(desk.all(Terminate.class)).hasSize(1);
        assertThat(desk.all(PoolEffect.Tag.class))
                .containsExactly(new PoolEffect.Tag(first, new RentedMachine.Notes(true, Optional.empty())));
    }

    /// It may have been launched for a user, whom another manager lets in as soon as it answers.
    @Test
    void one_that_is_retired_while_it_boots_is_given_the_time_to_boot() {
        PoolDesk desk = new PoolDesk(rules(2, 1));
        desk.list();
        SlotToken first = desk.launched().getFirst();
        desk.on(new PoolEvent.Retire(1, false));
        for (int i = 0; i < 9; i++)
            assertThat(desk.on(new PoolEvent.Silent(first)).all(Terminate.class))
                    .isEmpty();
        desk.pass(Duration.ofMinutes(12));
        for (int i = 0; i < 5; i++) desk.on(new PoolEvent.Silent(first));
        assertThat(desk.state.slots().iterator().next().state().word()).isEqualTo("terminating");
    }

    @Test
    void a_successor_goes_on_with_the_idle_time_of_its_predecessor() {
        PoolDesk desk = new PoolDesk(rules(5, 1));
        SlotToken first = desk.warm().getFirst();
        desk.successor(List.of());
        desk.list();
        Duration idle = IdlePolicy.DEFAULT.after().orElseThrow();
        desk.told(first, new Ownership.Held(ADA), unusedFor(idle.minusMinutes(1)));
        assertThat(desk.orders(first)).isEmpty();
        desk.told(first, new Ownership.Held(ADA), unusedFor(idle));
        assertThat(desk.orders(first)).containsExactly(new MachineOrder.Retire(Optional.of(ADA), idle, false));
        desk.told(first, new Ownership.Retired());
        assertThat(desk.all(Terminate.class))
                .containsExactly(new Terminate(first, "the session has been idle for 2 h"));
    }

    @Test
    void machines_are_warm_before_a_class_comes_and_none_goes_while_it_is_expected() {
        ExpectedUsers statistics =
                new ExpectedUsers("Statistics 1", NOON.plusSeconds(1200), NOON.plusSeconds(3600), 20);
        PoolDesk desk = new PoolDesk(rules(30, 1, List.of(statistics), Cost.NONE));
        assertThat(desk.list().all(Launch.class)).hasSize(1);
        desk.launched();
        desk.pass(Duration.ofMinutes(11));
        assertThat(desk.all(Launch.class)).hasSize(19);
        assertThat(desk.state.plan().because()).isEqualTo("20 users are expected for Statistics 1, starting in 9 min");
        for (SlotToken token : desk.launched()) desk.told(token, new Ownership.Free());
        desk.told(new SlotToken("r", 2, generation(desk, 2)), new Ownership.Held(ADA));
        desk.pass(Duration.ofMinutes(10));
        assertThat(desk.state.plan().because())
                .isEqualTo("20 users are expected for Statistics 1; 1 of them have arrived");
        assertThat(desk.pass(Duration.ofMinutes(30)).all(PoolEffect.Tell.class))
                .noneMatch(tell -> tell.order() instanceof MachineOrder.Retire);
    }

    @Test
    void what_has_been_too_many_for_a_while_goes_a_tenth_at_once() {
        ExpectedUsers over = new ExpectedUsers("Statistics 1", NOON, NOON.plusSeconds(60), 20);
        PoolDesk desk = new PoolDesk(rules(30, 1, List.of(over), Cost.NONE));
        desk.warm();
        desk.pass(Duration.ofMinutes(2));
        assertThat(retired(desk)).isZero();
        assertThat(retired(desk.pass(Pace.DEFAULT.scaleDelay()))).isEqualTo(2);
    }

    @Test
    void one_that_is_switched_off_beyond_the_pools_size_is_started_so_that_it_can_be_asked_and_ends() {
        PoolDesk desk = new PoolDesk(rules(2, 0));
        SlotToken fifth = new SlotToken("r", 5, generation(desk, 5));
        SlotToken sixth = new SlotToken("r", 6, generation(desk, 6));
        desk.engine.put(fifth, desk.machine(fifth, Standing.STOPPED, new RentedMachine.Notes(true, Optional.empty())));
        desk.engine.put(sixth, desk.machine(sixth, Standing.STOPPED, new RentedMachine.Notes(true, Optional.of(ADA))));
        assertThat(desk.list().all(PoolEffect.Start.class)).isEmpty();
        desk.pass(Pace.DEFAULT.scaleDelay());
        assertThat(desk.all(PoolEffect.Start.class)).containsExactly(new PoolEffect.Start(fifth));
        assertThat(desk.on(new PoolEvent.Refused(fifth, Refusal.UNANSWERED)).all(PoolEffect.Start.class))
                .as("not again and again")
                .isEmpty();
        desk.pass(Pace.DEFAULT.scaleDelay());
        assertThat(desk.told(fifth, new Ownership.Free()).orders(fifth))
                .containsExactly(new MachineOrder.Retire(Optional.empty(), Duration.ZERO, false));
        assertThat(desk.told(fifth, new Ownership.Retired()).all(Terminate.class))
                .hasSize(1);
        assertThat(desk.pass(Duration.ofMinutes(1)).all(PoolEffect.Start.class))
                .as("ada may come back to hers")
                .isEmpty();
    }

    @Test
    void a_new_image_is_rolled_over_free_machines_one_by_one_and_never_do_fewer_wait() {
        PoolDesk desk = new PoolDesk(rules(5, 2));
        List<SlotToken> old = desk.warm();
        desk.newImage();
        List<SlotToken> current = new ArrayList<>();
        for (SlotToken token : old) {
            desk.told(token, new Ownership.Free());
            assertThat(retired(desk)).as("nothing is there in its stead").isZero();
            current.addAll(desk.launched());
        }
        for (SlotToken next : old) {
            desk.told(current.getLast(), new Ownership.Free());
            assertThat(desk.orders(next))
                    .containsExactly(new MachineOrder.Retire(Optional.empty(), Duration.ZERO, false));
            assertThat(retired(desk)).isEqualTo(1);
            desk.told(next, new Ownership.Retired());
            current.addAll(desk.launched());
        }
        assertThat(current).hasSize(2);
        assertThat(desk.state.plan().free()).isEqualTo(2);
    }

    @Test
    void who_has_a_machine_with_the_old_image_keeps_it_and_who_comes_gets_one_with_the_new() {
        PoolDesk desk = new PoolDesk(rules(5, 2));
        List<SlotToken> old = desk.warm();
        desk.newImage();
        desk.told(old.getFirst(), new Ownership.Held(ADA)).told(old.getLast(), new Ownership.Free());
        SlotToken current = desk.launched().getFirst();
        desk.told(current, new Ownership.Free());
        assertThat(desk.on(new PoolEvent.Wanted(BEN)).orders(current)).containsExactly(new MachineOrder.Claim(BEN));
        for (SlotToken token : desk.launched()) desk.told(token, new Ownership.Free());
        assertThat(desk.pass(Duration.ofHours(1)).orders(old.getFirst())).containsExactly(new MachineOrder.Ask());
    }

    @Test
    void one_that_is_switched_off_and_has_the_old_image_is_started_to_be_ended() {
        PoolRules rules = new PoolRules(
                "r",
                3,
                0,
                1,
                Binding.BY_CLAIM,
                List.of(),
                Pace.DEFAULT,
                Cost.NONE,
                IdlePolicy.DEFAULT,
                EngineGuarantees.EC2);
        PoolDesk desk = new PoolDesk(rules);
        SlotToken old = new SlotToken("r", 1, generation(desk, 1));
        desk.engine.put(old, desk.machine(old, Standing.STOPPED, new RentedMachine.Notes(true, Optional.empty())));
        desk.list();
        assertThat(desk.pass(Pace.DEFAULT.scaleDelay()).all(PoolEffect.Start.class))
                .isEmpty();
        desk.newImage();
        assertThat(desk.pass(Pace.DEFAULT.scaleDelay()).all(PoolEffect.Start.class))
                .containsExactly(new PoolEffect.Start(old));
        assertThat(desk.told(old, new Ownership.Free()).orders(old))
                .containsExactly(new MachineOrder.Retire(Optional.empty(), Duration.ZERO, false));
    }

    /// Clients of the older service ask again at every page.
    @Test
    void who_has_a_machine_and_asks_for_it_again_is_no_rush() {
        PoolDesk desk = new PoolDesk(rules(30, 2));
        List<SlotToken> tokens = desk.warm();
        desk.told(tokens.getFirst(), new Ownership.Held(ADA));
        desk.told(tokens.getLast(), new Ownership.Held(BEN));
        for (int i = 0; i < 5; i++) for (UserId user : List.of(ADA, BEN)) desk.on(new PoolEvent.Wanted(user));
        assertThat(desk.state.plan().warm()).isEqualTo(2);
    }

    @Test
    void many_who_come_unexpected_are_followed_by_as_many_machines() {
        PoolDesk desk = new PoolDesk(rules(30, 1));
        desk.warm();
        for (int i = 0; i < 6; i++) desk.on(new PoolEvent.Wanted(new UserId("u" + i)));
        assertThat(desk.state.plan().warm()).isEqualTo(12);
        assertThat(desk.state.plan().because()).isEqualTo("6 users arrived in the last 30 s");
    }

    @Test
    void a_bad_image_is_tried_one_machine_at_a_time_also_by_a_successor() {
        PoolDesk desk = new PoolDesk(rules(8, 5));
        desk.list();
        desk.launched().forEach(token -> desk.ended(token, false));
        desk.successor(List.of());
        assertThat(desk.list().all(Launch.class)).isEmpty();
        assertThat(desk.state.plan().hindrance())
                .hasValue("the last 5 machines never got ready; the next attempt is in 5 min. Check the pool's image");
        assertThat(desk.pass(Duration.ofMinutes(6)).all(Launch.class)).hasSize(1);
        SlotToken good = desk.launched().getFirst();
        assertThat(desk.pass(Duration.ofMinutes(1)).all(Launch.class)).isEmpty();
        desk.told(good, new Ownership.Free());
        desk.engine.put(good, desk.machine(good, Standing.RUNNING, new RentedMachine.Notes(true, Optional.empty())));
        desk.list();
        assertThat(desk.pass(Duration.ofSeconds(5)).all(Launch.class).size()
                        + desk.state.plan().coming())
                .isGreaterThanOrEqualTo(4);
    }

    @Test
    void a_bad_image_stays_one_when_the_engine_forgets_the_machines_that_ended() {
        PoolDesk desk = new PoolDesk(rules(8, 5));
        desk.list();
        desk.launched().forEach(token -> desk.ended(token, false));
        desk.list();
        desk.pass(Duration.ofMinutes(6));
        SlotToken sixth = desk.launched().getFirst();
        desk.engine.keySet().retainAll(List.of(sixth));
        desk.now = desk.now.plusSeconds(30);
        desk.ended(sixth, false);
        assertThat(desk.list().all(Launch.class)).isEmpty();
        assertThat(desk.state.plan().hindrance().orElseThrow())
                .startsWith("the last 6 machines never got ready; the next attempt is in 10 min");
    }

    @Test
    void beyond_the_months_ceiling_nothing_is_launched_and_the_page_says_so() {
        PoolDesk desk = new PoolDesk(rules(8, 3, List.of(), new Cost(100_000, Optional.of(10_000_000L))));
        SlotToken old = new SlotToken("r", 7, new Generation(1, 1));
        desk.successor(List.of(
                new PoolEffect.Run(old, NOON.minus(Duration.ofHours(20)), NOON),
                new PoolEffect.Run(old, NOON.minus(Duration.ofDays(40)), NOON.minus(Duration.ofDays(30)))));
        desk.list();
        assertThat(desk.state.spent(desk.now)).isEqualTo(2_000_000);
        assertThat(desk.all(Launch.class)).hasSize(3);
        desk.successor(
                List.of(new PoolEffect.Run(old, NOON.minus(Duration.ofHours(36)), NOON.plus(Duration.ofHours(62)))));
        desk.list();
        assertThat(desk.all(Launch.class)).hasSize(2);
        assertThat(desk.state.plan().hindrance().orElseThrow())
                .startsWith("usage this month has cost 9.80 of the 10.00 allowed, and running machines need the rest");
    }

    @Test
    void an_engine_that_refuses_is_asked_less_and_less_often() {
        PoolDesk desk = new PoolDesk(rules(1, 1));
        SlotToken token = tokens(desk.list()).getFirst();
        assertThat(desk.on(new PoolEvent.Refused(token, Refusal.CAPACITY)).all(Launch.class))
                .isEmpty();
        assertThat(desk.state.plan().hindrance())
                .hasValue("the cloud provider has no capacity for this machine type; the next attempt is in 10 s");
        assertThat(tokens(desk.pass(Duration.ofSeconds(10)))).containsExactly(token);
        desk.on(new PoolEvent.Refused(token, Refusal.CAPACITY));
        assertThat(desk.pass(Duration.ofSeconds(10)).all(Launch.class)).isEmpty();
        assertThat(desk.pass(Duration.ofSeconds(10)).all(Launch.class)).hasSize(1);
    }

    @Test
    void no_more_are_launched_in_a_minute_than_allowed() {
        Pace slow = new Pace(Duration.ofMinutes(10), 2, Duration.ZERO, Duration.ZERO, Duration.ofMinutes(10));
        PoolRules rules = new PoolRules(
                "r", 9, 5, 0, Binding.BY_CLAIM, List.of(), slow, Cost.NONE, IdlePolicy.DEFAULT, EngineGuarantees.EC2);
        PoolDesk desk = new PoolDesk(rules);
        assertThat(desk.list().all(Launch.class)).hasSize(2);
        assertThat(desk.pass(Duration.ofSeconds(30)).all(Launch.class)).isEmpty();
        assertThat(desk.pass(Duration.ofSeconds(30)).all(Launch.class)).hasSize(2);
    }

    @Test
    void without_an_agent_inside_each_machine_is_launched_for_its_user() {
        PoolRules rules = new PoolRules(
                "r",
                2,
                0,
                0,
                Binding.AT_LAUNCH,
                List.of(),
                Pace.DEFAULT,
                Cost.NONE,
                IdlePolicy.DEFAULT,
                EngineGuarantees.EC2);
        PoolDesk desk = new PoolDesk(rules);
        assertThat(desk.list().all(Launch.class)).isEmpty();
        desk.on(new PoolEvent.Wanted(ADA));
        SlotToken first = desk.all(Launch.class).getFirst().token();
        assertThat(desk.all(Launch.class)).extracting(Launch::bound).containsExactly(Optional.of(ADA));
        // another manager had launched it for somebody else
        desk.on(new PoolEvent.Refused(first, Refusal.OTHERWISE));
        SlotToken second = desk.all(Launch.class).getFirst().token();
        assertThat(second.slot()).isEqualTo(2);
        assertThat(desk.told(first, new Ownership.Held(BEN)).all(Given.class)).isEmpty();
        desk.on(new PoolEvent.Launched(second, Standing.RUNNING));
        assertThat(desk.told(second, new Ownership.Held(ADA)).all(Given.class)).hasSize(1);
    }

    /// Their tokens may be refused for others for as long as the engine remembers them.
    @Test
    void a_place_that_was_refused_for_one_user_is_the_last_for_others() {
        PoolDesk desk = new PoolDesk(new PoolRules(
                "r",
                2,
                0,
                0,
                Binding.AT_LAUNCH,
                List.of(),
                Pace.DEFAULT,
                Cost.NONE,
                IdlePolicy.DEFAULT,
                EngineGuarantees.EC2));
        desk.list();
        desk.on(new PoolEvent.Wanted(ADA));
        SlotToken first = desk.all(Launch.class).getFirst().token();
        desk.on(new PoolEvent.Refused(first, Refusal.CAPACITY));
        desk.on(new PoolEvent.Left(ADA));
        desk.pass(Duration.ofSeconds(20));
        desk.on(new PoolEvent.Wanted(BEN));
        assertThat(desk.all(Launch.class))
                .extracting(launch -> launch.token().slot())
                .containsExactly(2);
        desk.on(new PoolEvent.Wanted(ADA));
        assertThat(desk.all(Launch.class)).extracting(Launch::token).containsExactly(first);
    }

    @Test
    void a_manager_that_was_outranked_does_nothing_more() {
        PoolDesk desk = new PoolDesk(rules(5, 2));
        desk.on(new PoolEvent.Outranked(7));
        assertThat(desk.state.outranked()).hasValue(7L);
        assertThat(desk.list().effects).isEmpty();
    }

    @Test
    void a_user_whose_machine_is_silent_keeps_it_and_may_give_it_back() {
        PoolDesk desk = new PoolDesk(rules(5, 1));
        SlotToken first = desk.warm().getFirst();
        desk.told(first, new Ownership.Held(ADA));
        for (int i = 0; i < 9; i++) desk.on(new PoolEvent.Silent(first));
        assertThat(desk.all(Terminate.class)).isEmpty();
        desk.on(new PoolEvent.Done(ADA)).on(new PoolEvent.Silent(first));
        assertThat(desk.all(Terminate.class)).hasSize(1);
    }

    private static UseSignals unusedFor(Duration time) {
        return new UseSignals(Duration.ofHours(5), time, 0, false, 0);
    }

    private static Generation generation(PoolDesk desk, int slot) {
        return Generation.first(EngineGuarantees.EC2.roundOf(slot, desk.now));
    }

    private static long retired(PoolDesk desk) {
        return desk.all(PoolEffect.Tell.class).stream()
                .filter(tell -> tell.order() instanceof MachineOrder.Retire)
                .count();
    }

    private static List<SlotToken> tokens(PoolDesk desk) {
        return desk.all(Launch.class).stream().map(Launch::token).toList();
    }
}
