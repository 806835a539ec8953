package org.carrel.domain;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationFormatTest {
    @ParameterizedTest
    @CsvSource({
        "PT0S, 1 s",
        "PT-5S, 1 s",
        "PT2.4S, 2 s",
        "PT2.5S, 3 s",
        "PT119S, 119 s",
        "PT1M59.5S, 2 min",
        "PT2M29S, 2 min",
        "PT2M30S, 3 min",
        "PT59M29S, 59 min",
        "PT59M30S, 1 h",
        "PT1H55M, 1 h 55 min",
        "PT47H59M, 47 h 59 min",
        "PT48H, 2 d",
        "P3DT4H29M, 3 d 4 h",
        "P3DT23H30M, 4 d"
    })
    void rounds_a_duration_to_the_nearest_unit(Duration duration, String expected) {
        assertThat(DurationFormat.format(duration)).isEqualTo(expected);
    }
}
