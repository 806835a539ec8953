package org.carrel.feature.pools.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.domain.machine.Generation;
import org.carrel.domain.machine.SlotToken;
import org.carrel.feature.pools.engine.MachineEngine.Found;
import org.carrel.feature.pools.model.PoolEvent;
import org.carrel.feature.pools.model.RentedMachine.Status;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DemoMachinesTest {
    private static final SlotToken FIRST = new SlotToken("rstudio", 1, new Generation(0, 1));

    @TempDir
    Path directory;

    @Test
    void each_token_launches_one_machine_that_serves_a_page_until_it_is_terminated() throws Exception {
        try (DemoMachines engine = new DemoMachines("key", directory.resolve("m"), InstantSource.system());
                HttpClient http = HttpClient.newHttpClient()) {
            for (int i = 0; i < 2; i++)
                assertThat(engine.launch(FIRST, Optional.empty(), Instant.now()))
                        .isEqualTo(new PoolEvent.Launched(FIRST, Status.RUNNING));
            assertThat(engine.list()).hasSize(1);
            Found machine = engine.list().getFirst();
            assertThat(machine.agent()).isPresent();
            HttpRequest asked = HttpRequest.newBuilder(
                            machine.rented().web().orElseThrow().resolve("/files?a=b"))
                    .header("X-Carrel-User", "<ada>")
                    .timeout(Duration.ofSeconds(60))
                    .build();
            assertThat(http.send(asked, HttpResponse.BodyHandlers.ofString()).body())
                    .contains("It is assigned to you, &lt;ada>", "/files?a=b");
            engine.terminate(FIRST);
            assertThat(engine.list().getFirst().machine().standing()).isEqualTo(Status.ENDED);
            assertThat(engine.launch(FIRST, Optional.empty(), Instant.now()))
                    .isEqualTo(new PoolEvent.Launched(FIRST, Status.ENDED));
            Await.until("nothing answers there", () -> {
                try {
                    http.send(asked, HttpResponse.BodyHandlers.discarding());
                    return false;
                } catch (java.io.IOException gone) {
                    return true;
                }
            });
        }
    }
}
