package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.PageError;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.Test;

class ShinyPageErrorsTest {
    private static final String CLOSED = "carrel link: page a1 ended: the app closed the session";

    private static Optional<String> messageIn(String... log) {
        return ShinyPageErrors.lastIn(List.of(log), Instant.EPOCH).map(PageError::message);
    }

    @Test
    void a_crash_is_found_even_if_its_message_was_hidden_from_the_user() {
        assertThat(messageIn("carrel link: page a1 ended: error: boom", CLOSED)).contains("boom");
        assertThat(messageIn("Warning: Error in observe: boom", "  1: runApp", CLOSED))
                .contains("Error in observe: boom");
    }

    @Test
    void an_error_in_an_output_and_an_orderly_close_are_not_crashes() {
        assertThat(messageIn("Warning: Error in plot: no data", "  1: runApp", "saved", CLOSED))
                .isEmpty();
    }

    @Test
    void reports_merge_in_any_order() {
        MergeLaws.check(
                new PageError(Instant.EPOCH, Instant.EPOCH, "", 0), PageError::merged, (error, writer, random) -> {
                    Instant at = Instant.ofEpochSecond(random.nextInt(-3, 3));
                    return error.merged(new PageError(at, at, writer, random.nextInt(2)));
                });
    }
}
