package org.carrel.domain.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class CalendarWeekTest {
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @Test
    void starts_on_monday_at_local_midnight() {
        CalendarWeek week = CalendarWeek.of(Instant.parse("2026-12-18T06:00:00Z"), BERLIN);
        assertThat(week.from()).isEqualTo("2026-12-13T23:00:00Z");
        assertThat(week.until()).isEqualTo("2026-12-20T23:00:00Z");
    }

    @Test
    void the_start_is_inclusive_and_the_end_is_exclusive() {
        Instant monday = Instant.parse("2026-12-14T00:00:00Z");
        assertThat(CalendarWeek.of(monday, ZoneOffset.UTC).from()).isEqualTo(monday);
        assertThat(CalendarWeek.of(monday.minusNanos(1), ZoneOffset.UTC).until())
                .isEqualTo(monday);
    }

    @Test
    void is_an_hour_longer_when_clocks_go_back() {
        CalendarWeek week = CalendarWeek.of(Instant.parse("2026-10-22T12:00:00Z"), BERLIN);
        assertThat(Duration.between(week.from(), week.until())).isEqualTo(Duration.ofHours(7 * 24 + 1));
    }
}
