package org.carrel.domain.idle;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.carrel.domain.idle.IdleVerdict.Keep;
import org.carrel.domain.idle.IdleVerdict.Stop;
import org.carrel.domain.idle.IdleVerdict.Warn;
import org.carrel.domain.text.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdleDecisionTest {
    private static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");
    private static final IdlePolicy TWO_HOURS = rule("PT2H", "PT5M", "");

    @Test
    void a_visitor_counts_as_gone_a_minute_after_closing_the_last_page() {
        ActivitySignals computing = new ActivitySignals(Duration.ofHours(1), Duration.ofMinutes(2), 0, true, 99);
        assertThat(IdleDecision.decideForVisitor(true, Optional.of(Duration.ofSeconds(59)), TWO_HOURS, computing))
                .isEmpty();
        assertThat(IdleDecision.decideForVisitor(true, Optional.of(Duration.ofMinutes(1)), TWO_HOURS, computing))
                .contains(new Stop(Message.plain("the visitor left")));
        ActivitySignals open = new ActivitySignals(Duration.ofHours(1), Duration.ofMinutes(50), 1, false, 0);
        assertThat(IdleDecision.decideForVisitor(true, Optional.of(Duration.ZERO), TWO_HOURS, open))
                .as("somebody reads")
                .isEmpty();
    }

    @Test
    void a_visitor_who_never_connected_is_gone_but_one_with_untracked_pages_is_not() {
        Duration age = Duration.ofMinutes(1);
        assertThat(IdleDecision.decideForVisitor(
                        false, Optional.empty(), TWO_HOURS, new ActivitySignals(age, age, 0, false, 0)))
                .contains(new Stop(Message.plain("the visitor never opened the session")));
        ActivitySignals reads = new ActivitySignals(Duration.ofMinutes(9), Duration.ofMinutes(9), 0, false, 0);
        assertThat(IdleDecision.decideForVisitor(true, Optional.empty(), TWO_HOURS, reads))
                .isEmpty();
    }

    /// All durations are in ISO 8601 format. The column `left` is the time until the session would be stopped, or
    /// empty for never.
    @ParameterizedTest(name = "{0}: {10}")
    @CsvSource(delimiter = '|', textBlock = """
            # verdict | after | warning | max life | age | since input | since busy | pages | working | cpu | left | reason
            keep | PT2H | PT5M |      | PT3H  | PT3S    | PT3H | 1 | false | 0    | PT1H59M57S | the session was last used just now
            keep | PT2H | PT5M |      | PT3H  | PT40M   | PT3H | 1 | false | 0    | PT1H20M    | the session was last used 40 min ago
            keep | PT2H | PT5M |      | PT10M | PT10M   | PT10M| 0 | false | 0    | PT1H50M    | the session was last used 10 min ago
            keep | PT2H | PT5M |      | PT10M | PT20M   | PT10M| 0 | false | 0    | PT1H50M    | the session started 10 min ago
            keep | PT2H | PT5M |      | PT9H  | PT9H    | PT30S| 0 | false | 1    | PT1H59M30S | the session was last busy 30 s ago
            keep | PT2H | PT5M |      | PT9H  | PT9H    | PT0S | 0 | true  | 0    |            | the session is busy
            keep | PT2H | PT5M |      | PT9H  | PT9H    | PT0S | 0 | false | 86.6 |            | the session is using 87% of a CPU core
            keep | PT2H | PT5M |      | PT9H  | PT9H    | PT0S | 0 | false | 10   |            | the session is using 10% of a CPU core
            warn | PT2H | PT5M |      | PT9H  | PT1H55M | PT9H | 0 | false | 9.9  | PT5M       | the session has been idle for 1 h 55 min
            warn | PT2H | PT5M |      | PT9H  | PT1H58M | PT9H | 3 | false | 0    | PT2M       | the session has been idle for 1 h 58 min, although 3 pages are open
            stop | PT2H | PT5M |      | PT9H  | PT2H    | PT9H | 0 | false | 0    |            | the session has been idle for 2 h
            stop | PT2H | PT5M |      | P3D   | P2DT4H  | P3D  | 1 | false | 0    |            | the session has been idle for 2 d 4 h, although a page is open
            keep |      | PT5M |      | P30D  | P30D    | P30D | 0 | false | 0    |            | the session has no idle timeout
            keep |      | PT5M | P31D | P30D  | P30D    | P30D | 0 | false | 0    | P1D        | the session has no idle timeout
            stop |      | PT5M | PT8H | PT8H  | PT1S    | PT8H | 1 | true  | 99   |            | the session reached its maximum lifetime of 8 h
            warn | PT2H | PT5M | PT8H | PT7H56M | PT1S  | PT8H | 1 | true  | 99   | PT4M       | the session will reach its maximum lifetime of 8 h in 4 min
            keep | PT2H | PT5M | PT8H | PT7H  | PT1S    | PT7H | 1 | false | 0    | PT1H       | the session was last used just now
            keep | PT2H | PT5M | PT8H | PT7H  | PT1S    | PT7H | 1 | true  | 0    | PT1H       | the session is busy
            keep | PT4M | PT5M |      | PT9H  | PT1M    | PT9H | 0 | false | 0    | PT3M       | the session was last used 60 s ago
            warn | PT4M | PT5M |      | PT9H  | PT2M    | PT9H | 0 | false | 0    | PT2M       | the session has been idle for 2 min
            stop | PT4M | PT0S |      | PT9H  | PT4M    | PT9H | 0 | false | 0    |            | the session has been idle for 4 min
            """)
    void every_verdict_has_its_reason(
            String verdict,
            String after,
            String warning,
            String maxLife,
            Duration age,
            Duration sinceInput,
            Duration sinceBusy,
            int pages,
            boolean working,
            double cpu,
            String left,
            String reason) {
        Instant stopsAt = left == null ? Instant.MAX : NOW.plus(Duration.parse(left));
        // The stop is unavoidable if it is caused by the maximum lifetime, which activity does not extend.
        boolean anyway = left != null
                && maxLife != null
                && Duration.parse(maxLife).minus(age).equals(Duration.between(NOW, stopsAt));
        IdleVerdict expected = switch (verdict) {
            case "keep" -> new Keep(reason, stopsAt, anyway);
            case "warn" -> new Warn(reason, stopsAt, anyway);
            default -> new Stop(Message.plain(reason));
        };
        ActivitySignals useSignals = new ActivitySignals(age, sinceInput, pages, working, cpu, sinceBusy);
        assertThat(IdleDecision.decide(rule(after, warning, maxLife), useSignals, NOW))
                .isEqualTo(expected);
    }

    @Test
    void a_warning_precedes_every_stop_if_checks_are_frequent_enough() {
        for (int step = 0; step < 200; step++) {
            Duration unused = Duration.ofMinutes(step);
            IdleVerdict now = judgeUnused(unused);
            IdleVerdict before = judgeUnused(unused.minusMinutes(1));
            if (now instanceof Stop) assertThat(before).isNotInstanceOf(Keep.class);
        }
    }

    @Test
    void an_open_page_alone_does_not_keep_a_session_for_ever() {
        assertThat(judgeUnused(Duration.ofHours(2))).isInstanceOf(Stop.class);
    }

    private static IdleVerdict judgeUnused(Duration unused) {
        return IdleDecision.decide(TWO_HOURS, new ActivitySignals(Duration.ofDays(1), unused, 1, false, 0), NOW);
    }

    private static IdlePolicy rule(String after, String warning, String maxLife) {
        return new IdlePolicy(duration(after), Duration.parse(warning), duration(maxLife));
    }

    private static Optional<Duration> duration(String text) {
        return text == null || text.isEmpty() ? Optional.empty() : Optional.of(Duration.parse(text));
    }
}
