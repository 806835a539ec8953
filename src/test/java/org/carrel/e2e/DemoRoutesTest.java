package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that a real server has none of the demo's controls.
@Tag("slow")
class DemoRoutesTest {
    @Test
    void under_carrel_up_the_routes_of_the_card_give_404() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.up("")) {
            for (String route : List.of(
                    "GET /api/v1/demo",
                    "POST /api/v1/demo/class",
                    "DELETE /api/v1/demo/class",
                    "POST /api/v1/demo/nodes/n2/stop",
                    "POST /api/v1/demo/nodes/n2/drain",
                    "POST /api/v1/demo/nodes/n2/undrain",
                    "POST /api/v1/demo/nodes/n2/start")) {
                String[] parts = route.split(" ");
                assertThat(carrel.send("admin", parts[0], parts[1], "").statusCode())
                        .as(route)
                        .isEqualTo(404);
            }
            assertThat(carrel.send("ada", "GET", "/", "").body())
                    .contains("home.js")
                    .doesNotContain("democard.js");
        }
    }
}
