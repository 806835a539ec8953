package org.carrel.feature.homes.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.carrel.domain.home.HomeContents;
import org.junit.jupiter.api.Test;

/// Tests the progress that a move reports.
class MoveTimeTest {
    private static int percent(boolean hasReplica, long sentMebibytes, long seconds) {
        HomeContents home = new HomeContents(400L << 20, 100, "");
        return MoveTime.percent(home, hasReplica, sentMebibytes << 20, Duration.ofSeconds(seconds));
    }

    @Test
    void time_alone_stays_well_below_the_end() {
        assertThat(percent(true, 0, 3600)).isEqualTo(40);
    }

    @Test
    void the_bytes_decide_when_a_move_takes_longer_than_estimated() {
        assertThat(percent(true, 200, 60)).isEqualTo(70);
        assertThat(percent(true, 400, 120)).isEqualTo(99);
    }

    @Test
    void the_progress_never_decreases() {
        assertThat(IntStream.range(0, 60)
                        .mapToObj(second -> percent(true, Math.max(0, second - 10) * 10L, second))
                        .toList())
                .isSorted();
    }

    @Test
    void without_a_replica_only_the_bytes_count() {
        assertThat(percent(false, 100, 3600)).isEqualTo(25);
    }
}
