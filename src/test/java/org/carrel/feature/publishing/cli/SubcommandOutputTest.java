package org.carrel.feature.publishing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.feature.publishing.details.PublishedOption;
import org.carrel.feature.publishing.details.PublishedOptions;
import org.junit.jupiter.api.Test;

class SubcommandOutputTest {
    @Test
    void a_failure_is_announced_once() {
        for (String error : List.of("the run failed: no data", "no data"))
            assertThat(RunSubcommand.failureMessage(error)).isEqualTo("The run failed: no data");
    }

    @Test
    void only_an_option_without_effect_has_a_warning() {
        for (boolean applies : List.of(true, false)) {
            var limit = new PublishedOption("rate-limit", "", "number", applies, true, "5", null, 1, 9);
            assertThat(new OptionsSubcommand().outputLines(new PublishedOptions(List.of(limit))))
                    .filteredOn(line -> line.contains("has no effect"))
                    .hasSize(applies ? 0 : 1);
        }
    }
}
