package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PageHouse.header;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The site that was at this address before Carrel.
class DefaultUrlTest {
    @TempDir
    Path directory;

    @Test
    void only_what_was_never_a_page_of_ours_leads_there() throws Exception {
        try (PageHouse house = new PageHouse(directory, Optional.empty(), Optional.of("https://arena.example/app"))) {
            Answer.Whole away =
                    house.whole(TestRequest.get("/surveys/7?a=1&b=%20").navigation());
            assertThat(away.status()).isEqualTo(302);
            assertThat(header(away, "Location")).isEqualTo("https://arena.example/app/surveys/7?a=1&b=%20");
            assertThat(header(house.whole(TestRequest.get("//evil.example/").navigation()), "Location"))
                    .startsWith("https://arena.example/app//evil");
            for (String ours : List.of("/", "/admin", "/app/hello", "/web/none.js", "/s/" + "a".repeat(16) + "/"))
                assertThat(header(house.whole(TestRequest.get(ours).navigation()), "Location"))
                        .as(ours)
                        .doesNotContain("arena");
            assertThat(house.whole(TestRequest.post("/surveys/7")).status()).isEqualTo(403);
        }
    }
}
