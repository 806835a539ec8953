package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class SessionRuntimeTest {
    /// what its record says is of no matter here
    private final SessionRuntime runtime = new SessionRuntime(null, Instant.EPOCH);

    @Test
    void a_record_that_is_being_written_does_not_wait_for_room() throws IOException {
        runtime.change(
                UnaryOperator.identity(), _ -> assertThat(runtime.isUnwritten()).isFalse());
    }

    @Test
    void a_record_that_the_disk_refused_waits_until_it_is_written() throws IOException {
        assertThatIOException()
                .isThrownBy(() -> runtime.change(UnaryOperator.identity(), _ -> {
                    throw new IOException("No space left on device");
                }));
        assertThat(runtime.isUnwritten()).isTrue();
        runtime.change(UnaryOperator.identity(), _ -> {});
        assertThat(runtime.isUnwritten()).isFalse();
    }
}
