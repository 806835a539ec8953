package org.carrel.base.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;

class FileTimeoutsTest {
    private static final Duration MOMENT = Duration.ofMillis(50);
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Path HALS = Path.of("/homes/hal");
    private static final Path EVES = Path.of("/homes/eve");

    private final FileTimeouts files = new FileTimeouts();

    @Test
    void a_hung_path_times_out_and_does_not_block_other_paths() throws Exception {
        CountDownLatch answers = new CountDownLatch(1);
        assertThatThrownBy(() -> files.run(HALS, MOMENT, () -> await(answers)))
                .isInstanceOf(FileTimeoutException.class)
                .hasMessageContaining("/homes/hal");
        assertThat(files.run(EVES, LONG, () -> "hers")).isEqualTo("hers");
        assertThat(files.hungPaths(Duration.ZERO)).containsExactly(HALS);

        // No second thread is started for a path while it hangs.
        assertThatThrownBy(() -> files.run(HALS, MOMENT, () -> {
                    throw new AssertionError("asked again");
                }))
                .isInstanceOf(FileTimeoutException.class);

        answers.countDown();
        Await.until("it answers again", () -> files.hungPaths(Duration.ZERO).isEmpty());
        assertThat(files.run(HALS, LONG, () -> "his")).isEqualTo("his");
    }

    @Test
    void exceptions_from_the_operation_are_propagated_unchanged() {
        assertThatThrownBy(() -> files.run(HALS, LONG, () -> {
                    throw new IOException("Permission denied");
                }))
                .hasMessage("Permission denied");
        assertThatThrownBy(() -> files.run(HALS, LONG, () -> {
                    throw new IllegalArgumentException("no app there");
                }))
                .hasMessage("no app there");
    }

    @Test
    void hung_paths_can_exhaust_the_threads_and_release_them_on_recovery() throws Exception {
        CountDownLatch answers = new CountDownLatch(1);
        for (int i = 0; i < FileTimeouts.MAX_THREADS; i++) {
            Path path = HALS.resolve(Integer.toString(i));
            assertThatThrownBy(() -> files.run(path, Duration.ofNanos(1), () -> await(answers)))
                    .isInstanceOf(FileTimeoutException.class);
        }
        assertThatThrownBy(() -> files.run(EVES, MOMENT, () -> "hers")).isInstanceOf(FileTimeoutException.class);
        answers.countDown();
        assertThat(files.run(EVES, LONG, () -> "hers")).isEqualTo("hers");
    }

    private static String await(CountDownLatch answers) {
        try {
            answers.await();
            return "at last";
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
