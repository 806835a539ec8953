package org.carrel.feature.usage.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionObservation;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Sleep;
import org.carrel.domain.session.Workload;
import org.carrel.domain.sharing.Sharing;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.api.UsageSums;
import org.junit.jupiter.api.Test;

class SessionPeriodsTest {
    private static final Instant SINCE = Instant.parse("2026-11-22T10:00:00Z");
    private static final Workload WORKLOAD =
            new Workload(new Handle("process", 1, Map.of()), new Endpoint.Tcp(80), OptionalLong.empty());

    private SessionPeriods periods = new SessionPeriods(new Prices(40_000, 0), user -> Set.of("stats"));
    private final Map<Instant, UsagePeriod> entered = new LinkedHashMap<>();
    private Optional<SessionPeriods.AccountingState> line = Optional.empty();
    private Instant opened = SINCE.minusSeconds(60);
    private Optional<Purpose> purpose = Optional.empty();
    private Optional<Sleep> sleep = Optional.empty();
    private String owner = "ada";
    private SessionObservation seen = SessionObservation.NOTHING;

    private static Instant at(int second) {
        return SINCE.plusSeconds(second);
    }

    private void observed(int launched, int ready, int lastUse, int cpuSeconds) {
        seen = new SessionObservation(
                Optional.of(at(launched)),
                ready < 0 ? Optional.empty() : Optional.of(at(ready)),
                at(lastUse),
                cpuSeconds * 1000L,
                1L << 30,
                "process");
    }

    private void sample(int second, SessionState state) {
        SessionKey key = new SessionKey(Owner.parse(owner), new AppId("faithful"), "default");
        Session session = new Session(
                new SessionId("a".repeat(16)),
                key,
                new SessionSpec(
                        purpose.orElse(Purpose.of(key)),
                        new KindId("shiny"),
                        new Resources(0, 0),
                        Selection.NONE,
                        List.of(),
                        Optional.empty(),
                        Optional.empty()),
                new NodeName("n1"),
                SINCE,
                state,
                Sharing.NONE,
                Optional.empty());
        SessionPeriods.Update step = periods.observe(line, session.withSleep(sleep), seen, opened, at(second));
        step.entries().forEach(usagePeriod -> entered.put(usagePeriod.from(), usagePeriod));
        line = Optional.of(step.accounting());
    }

    /// Returns the owner, type of use and length in seconds of each recorded period.
    private List<String> recordedPeriods() {
        List<String> account = new ArrayList<>();
        for (UsagePeriod usagePeriod : entered.values())
            account.add(usagePeriod.owner() + " " + usagePeriod.use().word() + " "
                    + usagePeriod.length().toSeconds());
        return account;
    }

    @Test
    void an_editor_that_started_early_costs_its_student_nothing_until_it_is_opened() {
        purpose = Optional.of(new Purpose.Early(at(3600)));
        observed(0, 0, 600, 0);
        sample(5, new Ready(WORKLOAD));
        purpose = Optional.empty();
        sample(600, new Ready(WORKLOAD));
        sample(660, new Ready(WORKLOAD));
        assertThat(recordedPeriods()).containsExactly("_warm.faithful warm 600", "ada used 60");
    }

    @Test
    void sleep_costs_what_it_consumes_but_uses_no_hours() {
        observed(0, 0, 0, 0);
        sample(0, new Ready(WORKLOAD));
        sleep = Optional.of(Sleep.startingAt(at(600)));
        sample(600, new Ready(WORKLOAD));
        sleep = Optional.empty();
        observed(0, 0, 9000, 7);
        sample(9000, new Ready(WORKLOAD));
        sample(9060, new Ready(WORKLOAD));
        UsageAggregator report = new UsageAggregator(new UsageQuery(
                UsageQuery.GroupBy.ALL, List.of(SINCE, at(9999)), false, Optional.empty(), Optional.empty()));
        entered.values().forEach(report::add);
        UsageSums sums = report.lines().getFirst().sums();
        assertThat(sums.time()).hasSeconds(660);
        assertThat(sums.drawn().cpuMillis()).isEqualTo(7000);
    }

    @Test
    void all_visitors_are_recorded_as_one_owner_and_not_as_warm() {
        owner = "_visitor.aaaaaaaa.bbbbbbbbbbbbbbbb";
        observed(1, 2, 5, 0);
        sample(5, new Ready(WORKLOAD));
        sample(9, new Ready(WORKLOAD));
        assertThat(recordedPeriods()).allMatch(entry -> entry.startsWith("_visitors ") && !entry.contains("warm"));
    }

    @Test
    void periods_cover_the_session_without_gaps_from_queue_to_end() {
        sample(0, new Reserved(at(60), 0));
        observed(3, -1, 3, 0);
        sample(4, new Starting(at(60), Optional.of(WORKLOAD)));
        observed(3, 5, 5, 2);
        sample(7, new Ready(WORKLOAD));
        observed(3, 5, 5, 8);
        sample(310, new Ready(WORKLOAD));
        sample(400, new Ended(new End.Stopped("ada"), at(380)));
        assertThat(recordedPeriods()).containsExactly("ada waiting 3", "ada booting 2", "ada used 300", "ada idle 75");
        assertThat(entered.get(at(5)).drawn().memoryMibSeconds()).isEqualTo(300 * 1024);
    }

    @Test
    void usage_before_a_price_change_keeps_the_old_price() {
        observed(0, 0, 7200, 3600);
        sample(3600, new Ready(WORKLOAD));
        periods = new SessionPeriods(new Prices(100_000, 0), user -> Set.of());
        observed(0, 0, 7200, 5400);
        sample(7200, new Ready(WORKLOAD));
        assertThat(entered.get(at(0)).drawn().money()).isEqualTo(40_000 + 50_000);
    }

    /// The CPU time of workers that exited before a restart is in the ledger, but is no longer included in the CPU
    /// counter.
    @Test
    void cpu_time_keeps_accumulating_when_the_counter_drops_after_a_restart() {
        observed(0, 0, 7200, 32 * 3600);
        sample(3600, new Ready(WORKLOAD));
        observed(0, 0, 7200, 0);
        sample(3610, new Ready(WORKLOAD)); // No measurement is available yet.
        observed(0, 0, 7200, 1800);
        sample(3620, new Ready(WORKLOAD));
        observed(0, 0, 7200, 1860);
        sample(3680, new Ready(WORKLOAD));
        assertThat(entered.get(at(0)).drawn().cpuMillis()).isEqualTo((32 * 3600 + 60) * 1000);
    }

    /// The session is first sampled after it has ended.
    @Test
    void unobserved_periods_are_reconstructed_from_the_journal() {
        observed(2, 9, 20, 0);
        sample(30, new Ended(new End.Exited(0, List.of()), at(25)));
        assertThat(recordedPeriods()).containsExactly("ada waiting 2", "ada booting 7", "ada used 16");
    }

    @Test
    void an_unobserved_end_is_dated_to_the_last_observation() {
        observed(0, 1, 90, 0);
        sample(100, new Ready(WORKLOAD));
        opened = at(5000); // The node restarts after an outage.
        sample(5001, new Ended(End.Lost.because(Message.plain("its program was gone")), at(5000)));
        assertThat(recordedPeriods()).containsExactly("ada booting 1", "ada used 99");
    }

    @Test
    void a_warm_session_is_charged_to_its_user_only_after_the_claim_and_has_no_wait() {
        owner = "_warm.faithful";
        observed(0, 1, 1, 0);
        sample(10, new Ready(WORKLOAD));
        owner = "ada";
        observed(0, 1, 60, 0);
        sample(60, new Starting(at(90), Optional.of(WORKLOAD)));
        sample(61, new Ready(WORKLOAD));
        assertThat(recordedPeriods())
                .containsExactly("_warm.faithful booting 1", "_warm.faithful warm 59", "ada used 1");
        UsageAggregator tally = new UsageAggregator(new UsageQuery(
                UsageQuery.GroupBy.USER, List.of(SINCE, at(3600)), false, Optional.empty(), Optional.empty()));
        entered.values().forEach(tally::add);
        assertThat(tally.lines()).extracting(line -> line.sums().starts()).containsOnly(0);
    }

    @Test
    void a_visitors_cold_start_counts_as_waiting_time() {
        owner = "_visitor.aaaaaaaa.bbbbbbbbbbbbbbbb";
        observed(2, 9, 20, 0);
        sample(30, new Ready(WORKLOAD));
        UsageAggregator tally = new UsageAggregator(new UsageQuery(
                UsageQuery.GroupBy.ALL, List.of(SINCE, at(3600)), false, Optional.empty(), Optional.empty()));
        entered.values().forEach(tally::add);
        assertThat(tally.lines()).singleElement().satisfies(line -> {
            assertThat(line.sums().starts()).isEqualTo(1);
            assertThat(line.sums().waitedMillis()).isEqualTo(9000);
        });
    }

    @Test
    void a_shared_process_adds_cpu_time_but_no_session_time_once_ready() {
        owner = "_shared.faithful";
        observed(0, 1, 60, 20);
        sample(61, new Ready(WORKLOAD));
        UsageAggregator tally = new UsageAggregator(new UsageQuery(
                UsageQuery.GroupBy.APP, List.of(SINCE, at(3600)), false, Optional.empty(), Optional.empty()));
        entered.values().forEach(tally::add);
        UsageSums sums = tally.lines().getFirst().sums();
        assertThat(sums.time()).as("until it was ready").isEqualTo(Duration.ofSeconds(1));
        assertThat(sums.drawn().cpuMillis()).isEqualTo(20_000);
    }

    @Test
    void the_sums_of_intervals_add_up_to_the_total() {
        observed(0, 1, 5000, 1234);
        sample(5000, new Ready(WORKLOAD));
        List<Instant> hours = List.of(at(-3600), at(0), at(1111), at(3600), at(9000));
        UsageAggregator parts = new UsageAggregator(
                new UsageQuery(UsageQuery.GroupBy.ALL, hours, false, Optional.empty(), Optional.empty()));
        entered.values().forEach(parts::add);
        UsageSums all = parts.lines().stream().map(UsageLine::sums).reduce(UsageSums.NOTHING, UsageSums::plus);
        assertThat(all.time()).isEqualTo(Duration.ofSeconds(5000));
        assertThat(all.drawn().cpuMillis()).isEqualTo(1_234_000);
        assertThat(parts.lines()).hasSize(3);
    }
}
