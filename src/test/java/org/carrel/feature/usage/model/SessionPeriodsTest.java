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
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionObservation;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.session.Workload;
import org.carrel.domain.user.Owner;
import org.carrel.feature.usage.api.Sums;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.junit.jupiter.api.Test;

class SessionPeriodsTest {
    private static final Instant SINCE = Instant.parse("2026-11-22T10:00:00Z");
    private static final Workload WORKLOAD =
            new Workload(new Handle("process", 1, Map.of()), new Endpoint.Tcp(80), OptionalLong.empty());

    private SessionPeriods periods = new SessionPeriods(new Prices(40_000, 0), user -> Set.of("stats"));
    private final Map<Instant, UsagePeriod> entered = new LinkedHashMap<>();
    private Optional<SessionPeriods.Line> line = Optional.empty();
    private Instant opened = SINCE.minusSeconds(60);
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

    private void look(int second, SessionState state) {
        SessionKey key = new SessionKey(Owner.parse(owner), new AppId("faithful"), "default");
        Session session = new Session(
                new SessionId("a".repeat(16)),
                key,
                new KindId("shiny"),
                new Resources(0, 0),
                new NodeName("n1"),
                SINCE,
                state);
        SessionPeriods.Step step = periods.look(line, session, seen, opened, at(second));
        step.entries().forEach(usagePeriod -> entered.put(usagePeriod.from(), usagePeriod));
        line = Optional.of(step.line());
    }

    /// use and length in seconds
    private List<String> account() {
        List<String> account = new ArrayList<>();
        for (UsagePeriod usagePeriod : entered.values())
            account.add(usagePeriod.owner() + " " + usagePeriod.use().word() + " "
                    + usagePeriod.length().toSeconds());
        return account;
    }

    @Test
    void visitors_are_kept_as_one_and_their_sessions_are_used() {
        owner = "_visitor.aaaaaaaa.bbbbbbbbbbbbbbbb";
        observed(1, 2, 5, 0);
        look(5, new Ready(WORKLOAD));
        look(9, new Ready(WORKLOAD));
        assertThat(account()).allMatch(entry -> entry.startsWith("_visitors ") && !entry.contains("warm"));
    }

    @Test
    void time_goes_on_without_a_gap_from_the_line_to_the_end() {
        look(0, new Reserved(at(60), 0));
        observed(3, -1, 3, 0);
        look(4, new Starting(at(60), Optional.of(WORKLOAD)));
        observed(3, 5, 5, 2);
        look(7, new Ready(WORKLOAD));
        observed(3, 5, 5, 8);
        look(310, new Ready(WORKLOAD));
        look(400, new Ended(new End.Stopped("ada"), at(380)));
        assertThat(account()).containsExactly("ada waiting 3", "ada booting 2", "ada used 300", "ada idle 75");
        assertThat(entered.get(at(5)).drawn().memoryMibSeconds()).isEqualTo(300 * 1024);
    }

    @Test
    void what_was_used_before_a_new_price_keeps_the_old_one() {
        observed(0, 0, 7200, 3600);
        look(3600, new Ready(WORKLOAD));
        periods = new SessionPeriods(new Prices(100_000, 0), user -> Set.of());
        observed(0, 0, 7200, 5400);
        look(7200, new Ready(WORKLOAD));
        assertThat(entered.get(at(0)).drawn().money()).isEqualTo(40_000 + 50_000);
    }

    /// Workers that ended before a restart are in the ledger, and no longer on the clock.
    @Test
    void computing_goes_on_counting_when_the_clock_begins_lower_after_a_restart() {
        observed(0, 0, 7200, 32 * 3600);
        look(3600, new Ready(WORKLOAD));
        observed(0, 0, 7200, 0);
        look(3610, new Ready(WORKLOAD)); // nothing is measured yet
        observed(0, 0, 7200, 1800);
        look(3620, new Ready(WORKLOAD));
        observed(0, 0, 7200, 1860);
        look(3680, new Ready(WORKLOAD));
        assertThat(entered.get(at(0)).drawn().cpuMillis()).isEqualTo((32 * 3600 + 60) * 1000);
    }

    /// The first look comes after everything has happened.
    @Test
    void what_nobody_looked_at_is_known_from_the_journal() {
        observed(2, 9, 20, 0);
        look(30, new Ended(new End.Exited(0, List.of()), at(25)));
        assertThat(account()).containsExactly("ada waiting 2", "ada booting 7", "ada used 16");
    }

    @Test
    void an_end_that_nobody_saw_is_where_the_session_was_last_seen() {
        observed(0, 1, 90, 0);
        look(100, new Ready(WORKLOAD));
        opened = at(5000); // the machine comes back
        look(5001, new Ended(new End.Lost("its program was gone"), at(5000)));
        assertThat(account()).containsExactly("ada booting 1", "ada used 99");
    }

    @Test
    void a_warm_session_is_nobody_s_until_it_is_claimed_and_its_user_never_waited() {
        owner = "_warm.faithful";
        observed(0, 1, 1, 0);
        look(10, new Ready(WORKLOAD));
        owner = "ada";
        observed(0, 1, 60, 0);
        look(60, new Starting(at(90), Optional.of(WORKLOAD)));
        look(61, new Ready(WORKLOAD));
        assertThat(account()).containsExactly("_warm.faithful booting 1", "_warm.faithful warm 59", "ada used 1");
        Tally tally = new Tally(new UsageQuery(
                UsageQuery.By.USER, List.of(SINCE, at(3600)), false, Optional.empty(), Optional.empty()));
        entered.values().forEach(tally::add);
        assertThat(tally.lines()).extracting(line -> line.sums().starts()).containsOnly(0);
    }

    @Test
    void a_visitor_who_came_to_a_cold_start_has_waited_for_it() {
        owner = "_visitor.aaaaaaaa.bbbbbbbbbbbbbbbb";
        observed(2, 9, 20, 0);
        look(30, new Ready(WORKLOAD));
        Tally tally = new Tally(
                new UsageQuery(UsageQuery.By.ALL, List.of(SINCE, at(3600)), false, Optional.empty(), Optional.empty()));
        entered.values().forEach(tally::add);
        assertThat(tally.lines()).singleElement().satisfies(line -> {
            assertThat(line.sums().starts()).isEqualTo(1);
            assertThat(line.sums().waitedMillis()).isEqualTo(9000);
        });
    }

    @Test
    void the_time_of_what_several_share_is_that_of_its_users() {
        owner = "_shared.faithful";
        observed(0, 1, 60, 20);
        look(61, new Ready(WORKLOAD));
        Tally tally = new Tally(
                new UsageQuery(UsageQuery.By.APP, List.of(SINCE, at(3600)), false, Optional.empty(), Optional.empty()));
        entered.values().forEach(tally::add);
        Sums sums = tally.lines().getFirst().sums();
        assertThat(sums.time()).as("until it was ready").isEqualTo(Duration.ofSeconds(1));
        assertThat(sums.drawn().cpuMillis()).isEqualTo(20_000);
    }

    @Test
    void sums_of_hours_are_the_sum_of_the_day() {
        observed(0, 1, 5000, 1234);
        look(5000, new Ready(WORKLOAD));
        List<Instant> hours = List.of(at(-3600), at(0), at(1111), at(3600), at(9000));
        Tally parts = new Tally(new UsageQuery(UsageQuery.By.ALL, hours, false, Optional.empty(), Optional.empty()));
        entered.values().forEach(parts::add);
        Sums all = parts.lines().stream().map(Tally.Line::sums).reduce(Sums.NOTHING, Sums::plus);
        assertThat(all.time()).isEqualTo(Duration.ofSeconds(5000));
        assertThat(all.drawn().cpuMillis()).isEqualTo(1_234_000);
        assertThat(parts.lines()).hasSize(3);
    }
}
