package org.carrel.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogFollowerTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            new lines,                   a b / a b c,           c,         0, false
            no change,                   a / a,                 '',        0, false
            a moving window,             a b c / b c d,         d,         0, false
            equal lines,                 a a / a a a,           a,         0, false
            a line that has grown,       a bb / a bbb c,        bbb c,     2, false
            the status line of Slurm,    a RUNNING / a b DONE,  b DONE,    0, false
            a window that widens again,  b c / a b c d,         d,         0, false
            an engine that was down,     a b / / a b c,         c,         0, false
            no overlap,                  a b / x,               x,         0, true
            """)
    void returns_each_line_once(String what, String reads, String added, int knownChars, boolean hasGap) {
        LogFollower log = new LogFollower();
        assertThat(Stream.of(reads.split("/"))
                        .map(it -> log.advanceTo(lines(it)))
                        .toList())
                .last()
                .isEqualTo(new LogFollower.Update(lines(added), knownChars, hasGap));
    }

    private static List<String> lines(String text) {
        return text.strip().replace(' ', '\n').lines().toList();
    }
}
