package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.support.Needs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Needs({Needs.Thing.CGROUPS, Needs.Thing.PERL})
class OvercommitTest {
    @Test
    void a_new_installation_runs_several_sessions_in_the_room_of_one_limit() throws Exception {
        String settings = """
                node: {name: n1, capacity: {memory: 1G}}
                apps:
                  small: %s
                  guaranteed: %s
                """.formatted(
                        StubApp.settings("").replace("memory: 16M, ", ""),
                        StubApp.settings("").replace("16M", "1G"));
        try (RunningCarrel carrel = RunningCarrel.up(settings, "--end-sessions")) {
            for (int i = 0; i < 3; i++) carrel.start("ada", "small", "s" + i);
            assertThat(carrel.get("admin", "/api/v1/nodes/n1")
                            .get("committedMemoryBytes")
                            .asLong())
                    .isEqualTo(3 * 144L << 20);
            assertThat(carrel.send("ben", "POST", "/api/v1/sessions", "{\"app\":\"guaranteed\"}")
                            .body())
                    .contains("592 MiB of memory free");
        }
    }
}
