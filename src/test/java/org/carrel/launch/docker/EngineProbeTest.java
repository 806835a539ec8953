package org.carrel.launch.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;

class EngineProbeTest {
    @Test
    void callers_share_one_request_to_a_hanging_engine_and_ask_again_after_it_ends() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        DockerApi engine = new DockerApi(() -> {
            requests.incrementAndGet();
            released.join();
            throw new IOException("closed");
        });
        EngineProbe probe = new EngineProbe(engine, Duration.ofMillis(100));
        try {
            for (int page = 0; page < 20; page++)
                assertThatThrownBy(probe::version).hasMessageContaining("the container engine is not responding");
            Await.until("the request", () -> requests.get() > 0);
            assertThat(requests).hasValue(1);
        } finally {
            released.complete(true);
        }
        Await.until(
                "a new request",
                () -> catchThrowable(probe::version) instanceof DockerApi.Refused && requests.get() > 1);
    }
}
