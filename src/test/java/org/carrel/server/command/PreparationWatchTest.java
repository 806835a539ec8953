package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.carrel.support.Await;
import org.junit.jupiter.api.Test;

class PreparationWatchTest {
    @Test
    void kills_a_process_and_its_children_only_while_it_prepares() throws Exception {
        Process process = new ProcessBuilder("sh", "-c", "sleep 600 & echo started; wait").start();
        try (PreparationWatch preparing = new PreparationWatch(process.toHandle())) {
            preparing.accept(process.inputReader().readLine());
            ProcessHandle child = process.children().findAny().orElseThrow();
            for (String line : List.of(
                    "carrel: ready; taking over the connections",
                    "carrel: no Carrel process is using /srv; starting normally"))
                try (PreparationWatch serving = new PreparationWatch(process.toHandle())) {
                    serving.accept(line);
                    serving.accept("another line");
                    assertThat(serving.expire()).as(line).isFalse();
                }

            assertThat(preparing.expire()).isTrue();
            assertThat(process.waitFor()).isEqualTo(128 + 9);
            Await.until("the child has exited", () -> child.info().command().isEmpty());
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
