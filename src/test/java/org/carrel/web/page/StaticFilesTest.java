package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.carrel.base.http.Answer;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StaticFilesTest {
    private static final TestRequest GET = TestRequest.get("/web/style.css");
    private final StaticFiles files = StaticFiles.load();

    @Test
    void a_request_with_a_matching_etag_returns_304() {
        Answer.Whole answer = files.serve(GET, "style.css").orElseThrow();
        assertThat(answer.status()).isEqualTo(200);
        assertThat(header(answer, "Content-Type")).isEqualTo("text/css; charset=utf-8");
        assertThat(header(answer, "X-Content-Type-Options")).isEqualTo("nosniff");
        TestRequest again = GET.with("If-None-Match", header(answer, "ETag"));
        assertThat(files.serve(again, "style.css").orElseThrow().status()).isEqualTo(304);
    }

    @Test
    void compresses_a_file_for_a_client_that_accepts_gzip() throws IOException {
        byte[] plain = files.serve(GET, "style.css").orElseThrow().body();
        Answer.Whole answer = files.serve(GET.with("Accept-Encoding", "gzip, br"), "style.css")
                .orElseThrow();
        assertThat(header(answer, "Content-Encoding")).isEqualTo("gzip");
        assertThat(answer.body()).hasSizeLessThan(plain.length);
        assertThat(new GZIPInputStream(new ByteArrayInputStream(answer.body())).readAllBytes())
                .isEqualTo(plain);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/",
                "home.html",
                "../logback.xml",
                "..%2fhome.html",
                "messages",
                "messages/",
                "/etc/passwd",
                "messages/../style.css",
                "style.css/",
                "STYLE.CSS",
                "style.css\u0000",
                "org/carrel/main/Main.class"
            })
    void serves_only_static_assets_by_their_exact_names(String name) {
        assertThat(files.serve(GET, name)).isEmpty();
    }

    @Test
    void every_page_has_its_template() throws IOException {
        try (Stream<Path> all = Files.list(Path.of("src/main/resources/web"))) {
            assertThat(all.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".html")))
                    .isNotEmpty()
                    .allSatisfy(name -> assertThat(files.template(name.replace(".html", "")))
                            .isPresent());
        }
    }
}
