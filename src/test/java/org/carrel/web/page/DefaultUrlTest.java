package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the redirect to the site that was served at this address before Carrel.
class DefaultUrlTest {
    @TempDir
    Path directory;

    @Test
    void redirects_only_paths_that_do_not_belong_to_carrel() throws Exception {
        try (PortalPagesFixture fixture =
                new PortalPagesFixture(directory, Optional.empty(), Optional.of("https://arena.example/app"))) {
            Answer.Whole away =
                    fixture.send(TestRequest.get("/surveys/7?a=1&b=%20").navigation());
            assertThat(away.status()).isEqualTo(302);
            assertThat(header(away, "Location")).isEqualTo("https://arena.example/app/surveys/7?a=1&b=%20");
            assertThat(header(fixture.send(TestRequest.get("//evil.example/").navigation()), "Location"))
                    .startsWith("https://arena.example/app//evil");
            for (String ours : List.of("/", "/admin", "/app/hello", "/web/none.js", "/s/" + "a".repeat(16) + "/"))
                assertThat(header(fixture.send(TestRequest.get(ours).navigation()), "Location"))
                        .as(ours)
                        .doesNotContain("arena");
            assertThat(fixture.send(TestRequest.post("/surveys/7")).status()).isEqualTo(403);
        }
    }
}
