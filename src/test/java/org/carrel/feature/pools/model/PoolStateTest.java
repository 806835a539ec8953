package org.carrel.feature.pools.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.pools.model.PoolStateFixture.ADA;
import static org.carrel.feature.pools.model.PoolStateFixture.BEN;
import static org.carrel.feature.pools.model.PoolStateFixture.NOON;
import static org.carrel.feature.pools.model.PoolStateFixture.rules;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.idle.ActivitySignals;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.SlotToken;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.PoolEffect.GrantAccess;
import org.carrel.feature.pools.model.PoolEffect.Launch;
import org.carrel.feature.pools.model.PoolEffect.RecordWait;
import org.carrel.feature.pools.model.PoolEffect.Terminate;
import org.carrel.feature.pools.model.PoolEvent.Refusal;
import org.carrel.feature.pools.model.PoolRules.Binding;
import org.carrel.feature.pools.model.PoolRules.Cost;
import org.carrel.feature.pools.model.PoolRules.Pace;
import org.carrel.feature.pools.model.RentedMachine.Status;
import org.carrel.feature.usage.api.MachineRun;
import org.junit.jupiter.api.Test;

class PoolStateTest {
    @Test
    void launches_nothing_before_the_provider_has_listed_its_machines() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 2));
        assertThat(pool.advance(Duration.ofMinutes(1)).effectsOf(Launch.class)).isEmpty();
        assertThat(pool.list().effectsOf(Launch.class)).hasSize(2);
    }

    @Test
    void the_plan_explains_the_number_of_warm_machines() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 3));
        pool.list();
        assertThat(pool.state.plan().sentence()).isEqualTo("3 kept warm because min-free is 3 (0 ready, 3 starting)");
    }

    @Test
    void two_managers_launch_the_same_machines() {
        PoolStateFixture one = new PoolStateFixture(rules(5, 3));
        PoolStateFixture other = new PoolStateFixture(rules(5, 3));
        other.now = one.now.plusSeconds(40);
        assertThat(tokens(one.list())).isEqualTo(tokens(other.list())).hasSize(3);
    }

    @Test
    void advances_to_the_next_generation_if_a_tokens_machine_has_ended() {
        PoolStateFixture pool = new PoolStateFixture(rules(1, 1));
        SlotToken first = tokens(pool.list()).getFirst();
        pool.on(new PoolEvent.Launched(first, Status.ENDED));
        assertThat(tokens(pool))
                .containsExactly(new SlotToken("r", 1, first.generation().next()));
    }

    @Test
    void the_ledger_supplies_machines_that_the_provider_no_longer_lists() {
        PoolStateFixture pool = new PoolStateFixture(rules(2, 2));
        Generation third = generation(pool, 1).next().next();
        SlotToken over = new SlotToken("r", 1, third);
        SlotToken rests = new SlotToken("r", 2, generation(pool, 2));
        Instant morning = NOON.minus(Duration.ofHours(3));
        pool.replaceManager(List.of(
                new MachineRun(over, morning, morning.plusSeconds(900)),
                new MachineRun(rests, morning, morning.plusSeconds(900))));
        pool.engine.put(rests, pool.machine(rests, Status.STOPPED, new RentedMachine.Notes(true, Optional.empty())));
        assertThat(tokens(pool.list())).containsExactly(new SlotToken("r", 1, third.next()));
        assertThat(pool.effectsOf(PoolEffect.Start.class)).containsExactly(new PoolEffect.Start(rests));
    }

    @Test
    void skips_a_slot_that_was_launched_with_other_settings() {
        PoolStateFixture pool = new PoolStateFixture(rules(3, 1));
        SlotToken first = tokens(pool.list()).getFirst();
        assertThat(tokens(pool.on(new PoolEvent.Refused(first, Refusal.OTHERWISE))))
                .extracting(SlotToken::slot)
                .containsExactly(2);
    }

    @Test
    void an_unanswered_launch_is_retried_with_the_same_token() {
        PoolStateFixture pool = new PoolStateFixture(rules(1, 1));
        List<SlotToken> first = tokens(pool.list());
        assertThat(tokens(pool.on(new PoolEvent.Refused(first.getFirst(), Refusal.UNANSWERED))))
                .isEqualTo(first);
    }

    @Test
    void launches_nothing_in_a_slot_whose_round_has_just_changed() {
        PoolStateFixture pool = new PoolStateFixture(rules(1, 1));
        EngineGuarantees engine = EngineGuarantees.EC2;
        while (engine.roundOf(1, pool.now) == engine.roundOf(1, NOON)) pool.now = pool.now.plusSeconds(1);
        assertThat(pool.list().effectsOf(Launch.class)).isEmpty();
        pool.now = pool.now.plus(engine.lag());
        assertThat(pool.list().effectsOf(Launch.class)).hasSize(1);
    }

    @Test
    void a_machine_is_assigned_once_its_agent_confirms_the_claim() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 2));
        SlotToken first = pool.warm().getFirst();
        pool.on(new PoolEvent.Requested(ADA));
        assertThat(pool.orders(first)).containsExactly(new MachineOrder.Claim(ADA));
        assertThat(pool.effectsOf(Launch.class)).as("refilled behind").hasSize(1);
        assertThat(pool.effectsOf(GrantAccess.class)).isEmpty();
        pool.report(first, new Ownership.Held(ADA));
        assertThat(pool.effectsOf(GrantAccess.class)).containsExactly(new GrantAccess(ADA, first, Duration.ZERO));
    }

    @Test
    void claims_the_next_machine_if_another_manager_assigned_the_first() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 2));
        List<SlotToken> warm = pool.warm();
        pool.on(new PoolEvent.Requested(ADA)).report(warm.getFirst(), new Ownership.Held(BEN));
        assertThat(pool.effectsOf(GrantAccess.class)).isEmpty();
        assertThat(pool.orders(warm.getLast())).containsExactly(new MachineOrder.Claim(ADA));
    }

    @Test
    void records_each_wait_and_its_outcome_once_in_the_ledger() {
        PoolStateFixture pool = new PoolStateFixture(rules(1, 1));
        SlotToken only = pool.warm().getFirst();
        Instant came = pool.now;
        pool.on(new PoolEvent.Requested(ADA)).on(new PoolEvent.Requested(BEN));
        pool.now = came.plusSeconds(2);
        assertThat(pool.report(only, new Ownership.Held(ADA)).effectsOf(RecordWait.class))
                .containsExactly(new RecordWait(ADA, came, came.plusSeconds(2), true));
        pool.now = came.plusSeconds(20);
        assertThat(pool.on(new PoolEvent.Requested(BEN)).effectsOf(RecordWait.class))
                .isEmpty();
        assertThat(pool.advance(Duration.ofMinutes(1)).effectsOf(RecordWait.class))
                .containsExactly(new RecordWait(BEN, came, came.plusSeconds(20), false));
        assertThat(pool.on(new PoolEvent.Requested(ADA)).effectsOf(RecordWait.class))
                .isEmpty();
        assertThat(pool.advance(Duration.ofMinutes(1)).effectsOf(RecordWait.class))
                .as("has one already")
                .isEmpty();
    }

    @Test
    void a_new_manager_does_not_count_a_returning_user_as_an_arrival() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 1));
        SlotToken first = pool.warm().getFirst();
        pool.on(new PoolEvent.Requested(ADA)).report(first, new Ownership.Held(ADA));
        pool.replaceManager(List.of());
        pool.on(new PoolEvent.Requested(ADA)).list();
        ActivitySignals used = new ActivitySignals(Duration.ofHours(1), Duration.ZERO, 1, false, 0);
        assertThat(pool.report(first, new Ownership.Held(ADA), used).effectsOf(GrantAccess.class))
                .hasSize(1);
        assertThat(pool.effectsOf(RecordWait.class)).isEmpty();
    }

    @Test
    void the_same_user_gets_the_same_machine_also_from_a_successor() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 1));
        SlotToken first = pool.warm().getFirst();
        pool.on(new PoolEvent.Requested(ADA)).report(first, new Ownership.Held(ADA));
        pool.replaceManager(List.of());
        pool.list().on(new PoolEvent.Requested(ADA));
        assertThat(pool.report(first, new Ownership.Held(ADA)).effectsOf(GrantAccess.class))
                .extracting(GrantAccess::token)
                .containsExactly(first);
    }

    @Test
    void a_paused_manager_does_not_terminate_machines_based_on_old_failures() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 1));
        SlotToken first = pool.warm().getFirst();
        for (int i = 0; i < 4; i++) pool.advance(Duration.ofSeconds(40)).on(new PoolEvent.TimedOut(first));
        pool.advance(Duration.ofSeconds(40));
        // Another manager may have assigned the machine during this pause.
        pool.now = pool.now.plusSeconds(900);
        assertThat(pool.on(new PoolEvent.TimedOut(first)).effectsOf(Terminate.class))
                .isEmpty();
    }

    /// A user may have root access to the machine and can then impersonate its agent.
    @Test
    void a_used_machine_is_never_reassigned_whatever_its_agent_reports() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 1));
        SlotToken bens = pool.warm().getFirst();
        pool.on(new PoolEvent.Requested(BEN)).report(bens, new Ownership.Held(BEN));
        pool.report(bens, new Ownership.Free());
        assertThat(pool.on(new PoolEvent.Requested(ADA)).orders(bens)).isEmpty();
        assertThat(pool.report(bens, new Ownership.Held(ADA)).effectsOf(Terminate.class))
                .hasSize(1);
        assertThat(pool.effectsOf(GrantAccess.class)).isEmpty();
    }

    @Test
    void terminating_a_booting_machine_does_not_count_as_an_image_failure() {
        PoolStateFixture pool = new PoolStateFixture(rules(2, 1));
        pool.list();
        SlotToken first = pool.completeLaunches().getFirst();
        pool.on(new PoolEvent.Retire(1, true));
        assertThat(pool.effectsOf(Terminate.class)).hasSize(1);
        assertThat(pool.effectsOf(PoolEffect.Tag.class))
                .containsExactly(new PoolEffect.Tag(first, new RentedMachine.Notes(true, Optional.empty())));
    }

    /// The machine may have been launched for a user, whom another manager will admit as soon as the machine
    /// responds.
    @Test
    void a_machine_retired_while_booting_is_given_time_to_boot() {
        PoolStateFixture pool = new PoolStateFixture(rules(2, 1));
        pool.list();
        SlotToken first = pool.completeLaunches().getFirst();
        pool.on(new PoolEvent.Retire(1, false));
        for (int i = 0; i < 9; i++)
            assertThat(pool.on(new PoolEvent.TimedOut(first)).effectsOf(Terminate.class))
                    .isEmpty();
        pool.advance(Duration.ofMinutes(12));
        for (int i = 0; i < 5; i++) pool.on(new PoolEvent.TimedOut(first));
        assertThat(pool.state.slots().iterator().next().state().word()).isEqualTo("terminating");
    }

    @Test
    void the_idle_time_continues_after_a_manager_change() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 1));
        SlotToken first = pool.warm().getFirst();
        pool.replaceManager(List.of());
        pool.list();
        Duration idle = IdlePolicy.DEFAULT.after().orElseThrow();
        pool.report(first, new Ownership.Held(ADA), unusedFor(idle.minusMinutes(1)));
        assertThat(pool.orders(first)).isEmpty();
        pool.report(first, new Ownership.Held(ADA), unusedFor(idle));
        assertThat(pool.orders(first)).containsExactly(new MachineOrder.Retire(Optional.of(ADA), idle, false));
        pool.report(first, new Ownership.Retired());
        assertThat(pool.effectsOf(Terminate.class))
                .containsExactly(new Terminate(first, "the session has been idle for 2 h"));
    }

    @Test
    void machines_are_warm_before_a_class_and_are_kept_during_it() {
        ExpectedUsers statistics =
                new ExpectedUsers("Statistics 1", NOON.plusSeconds(1200), NOON.plusSeconds(3600), 20);
        PoolStateFixture pool = new PoolStateFixture(rules(30, 1, List.of(statistics), Cost.NONE));
        assertThat(pool.list().effectsOf(Launch.class)).hasSize(1);
        pool.completeLaunches();
        pool.advance(Duration.ofMinutes(11));
        assertThat(pool.effectsOf(Launch.class)).hasSize(19);
        assertThat(pool.state.plan().because()).isEqualTo("20 users are expected for Statistics 1, starting in 9 min");
        for (SlotToken token : pool.completeLaunches()) pool.report(token, new Ownership.Free());
        pool.report(new SlotToken("r", 2, generation(pool, 2)), new Ownership.Held(ADA));
        pool.advance(Duration.ofMinutes(10));
        assertThat(pool.state.plan().because())
                .isEqualTo("20 users are expected for Statistics 1; 1 of them have arrived");
        assertThat(pool.advance(Duration.ofMinutes(30)).effectsOf(PoolEffect.SendOrder.class))
                .noneMatch(effect -> effect.order() instanceof MachineOrder.Retire);
    }

    @Test
    void surplus_machines_are_retired_after_a_delay_a_tenth_at_a_time() {
        ExpectedUsers over = new ExpectedUsers("Statistics 1", NOON, NOON.plusSeconds(60), 20);
        PoolStateFixture pool = new PoolStateFixture(rules(30, 1, List.of(over), Cost.NONE));
        pool.warm();
        pool.advance(Duration.ofMinutes(2));
        assertThat(retired(pool)).isZero();
        assertThat(retired(pool.advance(Pace.DEFAULT.scaleDelay()))).isEqualTo(2);
    }

    @Test
    void a_stopped_machine_beyond_the_pool_size_is_started_checked_and_terminated() {
        PoolStateFixture pool = new PoolStateFixture(rules(2, 0));
        SlotToken fifth = new SlotToken("r", 5, generation(pool, 5));
        SlotToken sixth = new SlotToken("r", 6, generation(pool, 6));
        pool.engine.put(fifth, pool.machine(fifth, Status.STOPPED, new RentedMachine.Notes(true, Optional.empty())));
        pool.engine.put(sixth, pool.machine(sixth, Status.STOPPED, new RentedMachine.Notes(true, Optional.of(ADA))));
        assertThat(pool.list().effectsOf(PoolEffect.Start.class)).isEmpty();
        pool.advance(Pace.DEFAULT.scaleDelay());
        assertThat(pool.effectsOf(PoolEffect.Start.class)).containsExactly(new PoolEffect.Start(fifth));
        assertThat(pool.on(new PoolEvent.Refused(fifth, Refusal.UNANSWERED)).effectsOf(PoolEffect.Start.class))
                .as("not again and again")
                .isEmpty();
        pool.advance(Pace.DEFAULT.scaleDelay());
        assertThat(pool.report(fifth, new Ownership.Free()).orders(fifth))
                .containsExactly(new MachineOrder.Retire(Optional.empty(), Duration.ZERO, false));
        assertThat(pool.report(fifth, new Ownership.Retired()).effectsOf(Terminate.class))
                .hasSize(1);
        assertThat(pool.advance(Duration.ofMinutes(1)).effectsOf(PoolEffect.Start.class))
                .as("ada may come back to hers")
                .isEmpty();
    }

    @Test
    void a_new_image_replaces_free_machines_one_by_one_without_reducing_their_number() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 2));
        List<SlotToken> old = pool.warm();
        pool.changeImage();
        List<SlotToken> current = new ArrayList<>();
        for (SlotToken token : old) {
            pool.report(token, new Ownership.Free());
            assertThat(retired(pool)).as("nothing is there in its stead").isZero();
            current.addAll(pool.completeLaunches());
        }
        for (SlotToken next : old) {
            pool.report(current.getLast(), new Ownership.Free());
            assertThat(pool.orders(next))
                    .containsExactly(new MachineOrder.Retire(Optional.empty(), Duration.ZERO, false));
            assertThat(retired(pool)).isEqualTo(1);
            pool.report(next, new Ownership.Retired());
            current.addAll(pool.completeLaunches());
        }
        assertThat(current).hasSize(2);
        assertThat(pool.state.plan().free()).isEqualTo(2);
    }

    @Test
    void existing_users_keep_the_old_image_and_new_users_get_the_new_one() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 2));
        List<SlotToken> old = pool.warm();
        pool.changeImage();
        pool.report(old.getFirst(), new Ownership.Held(ADA)).report(old.getLast(), new Ownership.Free());
        SlotToken current = pool.completeLaunches().getFirst();
        pool.report(current, new Ownership.Free());
        assertThat(pool.on(new PoolEvent.Requested(BEN)).orders(current)).containsExactly(new MachineOrder.Claim(BEN));
        for (SlotToken token : pool.completeLaunches()) pool.report(token, new Ownership.Free());
        assertThat(pool.advance(Duration.ofHours(1)).orders(old.getFirst())).containsExactly(new MachineOrder.Query());
    }

    @Test
    void a_stopped_machine_with_the_old_image_is_started_and_retired() {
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
        PoolStateFixture pool = new PoolStateFixture(rules);
        SlotToken old = new SlotToken("r", 1, generation(pool, 1));
        pool.engine.put(old, pool.machine(old, Status.STOPPED, new RentedMachine.Notes(true, Optional.empty())));
        pool.list();
        assertThat(pool.advance(Pace.DEFAULT.scaleDelay()).effectsOf(PoolEffect.Start.class))
                .isEmpty();
        pool.changeImage();
        assertThat(pool.advance(Pace.DEFAULT.scaleDelay()).effectsOf(PoolEffect.Start.class))
                .containsExactly(new PoolEffect.Start(old));
        assertThat(pool.report(old, new Ownership.Free()).orders(old))
                .containsExactly(new MachineOrder.Retire(Optional.empty(), Duration.ZERO, false));
    }

    /// Clients of the original pool service repeat their request on every page load.
    @Test
    void repeated_requests_of_assigned_users_do_not_count_as_a_surge() {
        PoolStateFixture pool = new PoolStateFixture(rules(30, 2));
        List<SlotToken> tokens = pool.warm();
        pool.report(tokens.getFirst(), new Ownership.Held(ADA));
        pool.report(tokens.getLast(), new Ownership.Held(BEN));
        for (int i = 0; i < 5; i++) for (UserId user : List.of(ADA, BEN)) pool.on(new PoolEvent.Requested(user));
        assertThat(pool.state.plan().warm()).isEqualTo(2);
    }

    @Test
    void a_surge_of_users_increases_the_number_of_warm_machines() {
        PoolStateFixture pool = new PoolStateFixture(rules(30, 1));
        pool.warm();
        for (int i = 0; i < 6; i++) pool.on(new PoolEvent.Requested(new UserId("u" + i)));
        assertThat(pool.state.plan().warm()).isEqualTo(12);
        assertThat(pool.state.plan().because()).isEqualTo("6 users arrived in the last 30 s");
    }

    @Test
    void a_bad_image_is_tried_one_machine_at_a_time_also_by_a_successor() {
        PoolStateFixture pool = new PoolStateFixture(rules(8, 5));
        pool.list();
        pool.completeLaunches().forEach(token -> pool.ended(token, false));
        pool.replaceManager(List.of());
        assertThat(pool.list().effectsOf(Launch.class)).isEmpty();
        assertThat(pool.state.plan().hindrance())
                .hasValue("the last 5 machines never got ready; the next attempt is in 5 min. Check the pool's image");
        assertThat(pool.advance(Duration.ofMinutes(6)).effectsOf(Launch.class)).hasSize(1);
        SlotToken good = pool.completeLaunches().getFirst();
        assertThat(pool.advance(Duration.ofMinutes(1)).effectsOf(Launch.class)).isEmpty();
        pool.report(good, new Ownership.Free());
        pool.engine.put(good, pool.machine(good, Status.RUNNING, new RentedMachine.Notes(true, Optional.empty())));
        pool.list();
        assertThat(pool.advance(Duration.ofSeconds(5)).effectsOf(Launch.class).size()
                        + pool.state.plan().coming())
                .isGreaterThanOrEqualTo(4);
    }

    @Test
    void image_failures_still_count_after_the_provider_stops_listing_the_machines() {
        PoolStateFixture pool = new PoolStateFixture(rules(8, 5));
        pool.list();
        pool.completeLaunches().forEach(token -> pool.ended(token, false));
        pool.list();
        pool.advance(Duration.ofMinutes(6));
        SlotToken sixth = pool.completeLaunches().getFirst();
        pool.engine.keySet().retainAll(List.of(sixth));
        pool.now = pool.now.plusSeconds(30);
        pool.ended(sixth, false);
        assertThat(pool.list().effectsOf(Launch.class)).isEmpty();
        assertThat(pool.state.plan().hindrance().orElseThrow())
                .startsWith("the last 6 machines never got ready; the next attempt is in 10 min");
    }

    @Test
    void the_monthly_budget_limits_launches_and_the_plan_reports_it() {
        PoolStateFixture pool =
                new PoolStateFixture(rules(8, 3, List.of(), new Cost(100_000, Optional.of(10_000_000L))));
        SlotToken old = new SlotToken("r", 7, new Generation(1, 1));
        pool.replaceManager(List.of(
                new MachineRun(old, NOON.minus(Duration.ofHours(20)), NOON),
                new MachineRun(old, NOON.minus(Duration.ofDays(40)), NOON.minus(Duration.ofDays(30)))));
        pool.list();
        assertThat(pool.state.spent(pool.now)).isEqualTo(2_000_000);
        assertThat(pool.effectsOf(Launch.class)).hasSize(3);
        pool.replaceManager(
                List.of(new MachineRun(old, NOON.minus(Duration.ofHours(36)), NOON.plus(Duration.ofHours(62)))));
        pool.list();
        assertThat(pool.effectsOf(Launch.class)).hasSize(2);
        assertThat(pool.state.plan().hindrance().orElseThrow())
                .startsWith("usage this month has cost 9.80 of the 10.00 allowed, and running machines need the rest");
    }

    @Test
    void backs_off_when_the_provider_rejects_launches() {
        PoolStateFixture pool = new PoolStateFixture(rules(1, 1));
        SlotToken token = tokens(pool.list()).getFirst();
        assertThat(pool.on(new PoolEvent.Refused(token, Refusal.CAPACITY)).effectsOf(Launch.class))
                .isEmpty();
        assertThat(pool.state.plan().hindrance())
                .hasValue("the cloud provider has no capacity for this machine type; the next attempt is in 10 s");
        assertThat(tokens(pool.advance(Duration.ofSeconds(10)))).containsExactly(token);
        pool.on(new PoolEvent.Refused(token, Refusal.CAPACITY));
        assertThat(pool.advance(Duration.ofSeconds(10)).effectsOf(Launch.class)).isEmpty();
        assertThat(pool.advance(Duration.ofSeconds(10)).effectsOf(Launch.class)).hasSize(1);
    }

    @Test
    void limits_the_number_of_launches_per_minute() {
        Pace slow = new Pace(Duration.ofMinutes(10), 2, Duration.ZERO, Duration.ZERO, Duration.ofMinutes(10));
        PoolRules rules = new PoolRules(
                "r", 9, 5, 0, Binding.BY_CLAIM, List.of(), slow, Cost.NONE, IdlePolicy.DEFAULT, EngineGuarantees.EC2);
        PoolStateFixture pool = new PoolStateFixture(rules);
        assertThat(pool.list().effectsOf(Launch.class)).hasSize(2);
        assertThat(pool.advance(Duration.ofSeconds(30)).effectsOf(Launch.class)).isEmpty();
        assertThat(pool.advance(Duration.ofSeconds(30)).effectsOf(Launch.class)).hasSize(2);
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
        PoolStateFixture pool = new PoolStateFixture(rules);
        assertThat(pool.list().effectsOf(Launch.class)).isEmpty();
        pool.on(new PoolEvent.Requested(ADA));
        SlotToken first = pool.effectsOf(Launch.class).getFirst().token();
        assertThat(pool.effectsOf(Launch.class)).extracting(Launch::bound).containsExactly(Optional.of(ADA));
        // Another manager has already launched this machine for a different user.
        pool.on(new PoolEvent.Refused(first, Refusal.OTHERWISE));
        SlotToken second = pool.effectsOf(Launch.class).getFirst().token();
        assertThat(second.slot()).isEqualTo(2);
        assertThat(pool.report(first, new Ownership.Held(BEN)).effectsOf(GrantAccess.class))
                .isEmpty();
        pool.on(new PoolEvent.Launched(second, Status.RUNNING));
        assertThat(pool.report(second, new Ownership.Held(ADA)).effectsOf(GrantAccess.class))
                .hasSize(1);
    }

    /// The provider may reject the slot's token for other users for as long as it remembers the token.
    @Test
    void a_slot_whose_launch_failed_for_one_user_is_tried_last_for_others() {
        PoolStateFixture pool = new PoolStateFixture(new PoolRules(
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
        pool.list();
        pool.on(new PoolEvent.Requested(ADA));
        SlotToken first = pool.effectsOf(Launch.class).getFirst().token();
        pool.on(new PoolEvent.Refused(first, Refusal.CAPACITY));
        pool.on(new PoolEvent.Left(ADA));
        pool.advance(Duration.ofSeconds(20));
        pool.on(new PoolEvent.Requested(BEN));
        assertThat(pool.effectsOf(Launch.class))
                .extracting(launch -> launch.token().slot())
                .containsExactly(2);
        pool.on(new PoolEvent.Requested(ADA));
        assertThat(pool.effectsOf(Launch.class)).extracting(Launch::token).containsExactly(first);
    }

    @Test
    void a_superseded_manager_does_nothing() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 2));
        pool.on(new PoolEvent.Outranked(7));
        assertThat(pool.state.outranked()).hasValue(7L);
        assertThat(pool.list().effects).isEmpty();
    }

    @Test
    void a_user_keeps_an_unreachable_machine_and_can_release_it() {
        PoolStateFixture pool = new PoolStateFixture(rules(5, 1));
        SlotToken first = pool.warm().getFirst();
        pool.report(first, new Ownership.Held(ADA));
        for (int i = 0; i < 9; i++) pool.on(new PoolEvent.TimedOut(first));
        assertThat(pool.effectsOf(Terminate.class)).isEmpty();
        pool.on(new PoolEvent.Released(ADA)).on(new PoolEvent.TimedOut(first));
        assertThat(pool.effectsOf(Terminate.class)).hasSize(1);
    }

    private static ActivitySignals unusedFor(Duration time) {
        return new ActivitySignals(Duration.ofHours(5), time, 0, false, 0);
    }

    private static Generation generation(PoolStateFixture pool, int slot) {
        return Generation.first(EngineGuarantees.EC2.roundOf(slot, pool.now));
    }

    private static long retired(PoolStateFixture pool) {
        return pool.effectsOf(PoolEffect.SendOrder.class).stream()
                .filter(effect -> effect.order() instanceof MachineOrder.Retire)
                .count();
    }

    private static List<SlotToken> tokens(PoolStateFixture pool) {
        return pool.effectsOf(Launch.class).stream().map(Launch::token).toList();
    }
}
