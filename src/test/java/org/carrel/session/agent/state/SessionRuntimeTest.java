package org.carrel.session.agent.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Instant;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class SessionRuntimeTest {
    /// The session record is null because these tests do not read it.
    private final SessionRuntime runtime = new SessionRuntime(null, Instant.EPOCH);

    @Test
    void a_record_is_not_marked_unwritten_during_a_write() throws IOException {
        runtime.change(
                UnaryOperator.identity(), _ -> assertThat(runtime.isUnwritten()).isFalse());
    }

    @Test
    void a_record_is_marked_unwritten_after_a_failed_write_until_a_write_succeeds() throws IOException {
        assertThatIOException()
                .isThrownBy(() -> runtime.change(UnaryOperator.identity(), _ -> {
                    throw new IOException("No space left on device");
                }));
        assertThat(runtime.isUnwritten()).isTrue();
        runtime.change(UnaryOperator.identity(), _ -> {});
        assertThat(runtime.isUnwritten()).isFalse();
    }
}
