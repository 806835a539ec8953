package org.carrel.feature.fronts.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FrontWaitBenchmarkTest {
    @Test
    void clients_of_three_fronts_wait_at_most_twice_as_long_as_in_one_queue() {
        List<FrontWaitBenchmark.Row> rows = FrontWaitBenchmark.table(1);
        System.out.println(FrontWaitBenchmark.TABLE_HEADER);
        rows.forEach(System.out::println);
        assertThat(rows).allSatisfy(row -> assertThat(row.ratio()).isLessThanOrEqualTo(2));
    }
}
