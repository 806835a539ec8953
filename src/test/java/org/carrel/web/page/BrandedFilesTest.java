package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.config.catalog.AppCatalog.Logo;
import org.carrel.config.catalog.LiveBranding;
import org.carrel.domain.portal.AccentColor;
import org.carrel.domain.portal.Branding;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

class BrandedFilesTest {
    private static final TestRequest GET = TestRequest.get("/web/tokens.css");

    /// The currently configured branding.
    private Branding branding = Branding.DEFAULT;

    private Optional<Logo> logo = Optional.empty();

    private boolean hasOlderGateway;

    private final LiveBranding live = new LiveBranding() {
        @Override
        public Branding branding() {
            return branding;
        }

        @Override
        public Optional<Logo> portalLogo() {
            return logo;
        }
    };

    private final BrandedFiles files = new BrandedFiles(StaticFiles.load(), live, () -> hasOlderGateway);

    private String caching(String path) {
        return header(files.serve(GET, path).orElseThrow(), "Cache-Control");
    }

    private String version() {
        return files.version().orElseThrow();
    }

    @Test
    void a_file_is_immutable_only_under_this_nodes_version() {
        String other = "0123456789abcdef/";
        for (String name : List.of("api.js", "tokens.css", "favicon.svg", "messages/languages.json")) {
            assertThat(caching(version() + "/" + name)).contains("immutable");
            assertThat(List.of(caching(name), caching(other + name))).containsOnly("no-cache");
            assertThat(List.of(text(version() + "/" + name), text(other + name)))
                    .containsOnly(text(name));
        }
        assertThat(files.serve(GET, version() + "/" + version() + "/api.js")).isEmpty();
    }

    @Test
    void each_change_of_the_branding_that_affects_a_file_changes_the_version() {
        for (Branding changed : List.of(
                new Branding("Lab", Optional.empty(), AccentColor.of("#7a1f3d"), List.of(), ""),
                new Branding("Lab", Optional.empty(), Optional.empty(), List.of("fr"), ""),
                new Branding("Lab", Optional.of("/logo.svg"), Optional.empty(), List.of(), ""))) {
            branding = Branding.DEFAULT;
            String before = version();
            branding = changed;
            assertThat(caching(before + "/tokens.css")).isEqualTo("no-cache");
        }
    }

    @Test
    void the_logo_is_always_revalidated() {
        branding = new Branding("Lab", Optional.of("/logo.svg"), Optional.empty(), List.of(), "");
        logo = Optional.of(new Logo(Path.of("src/main/resources/web/logo.svg"), "image/svg+xml"));
        assertThat(List.of(caching(version() + "/logo"), caching(version() + "/favicon.svg")))
                .containsOnly("no-cache");
    }

    @Test
    void pages_use_no_version_while_the_cluster_has_an_older_gateway() {
        hasOlderGateway = true;
        assertThat(files.version()).isEmpty();
    }

    @Test
    void other_origins_can_read_scripts_but_not_images() {
        Answer.Whole script =
                files.serveToAnyOrigin(GET, version() + "/stream.js").orElseThrow();
        assertThat(header(script, "Access-Control-Allow-Origin")).isEqualTo("*");
        assertThat(header(script, "Cross-Origin-Resource-Policy")).isEqualTo("cross-origin");
        assertThat(files.serveToAnyOrigin(GET, version() + "/favicon.svg")).isEmpty();
    }

    private String text(String name) {
        return new String(files.serve(GET, name).orElseThrow().body(), StandardCharsets.UTF_8);
    }

    @Test
    void the_configured_accent_color_replaces_the_default_immediately() {
        String plain = text("tokens.css");
        assertThat(plain).endsWith("}\n").doesNotContain("#7a1f3d");
        branding = new Branding("Lab", Optional.empty(), AccentColor.of("#7a1f3d"), List.of(), "");
        assertThat(text("tokens.css")).startsWith(plain).contains(":root {\n  --accent: light-dark(#7a1f3d, #");
        assertThat(text("bar.css")).contains(":host {\n  --accent: light-dark(#7a1f3d, #");
    }

    @Test
    void offers_only_the_configured_languages() {
        assertThat(text("messages/languages.json")).contains("\"en\"", "\"fr\"");
        branding = new Branding("Lab", Optional.empty(), Optional.empty(), List.of("fr", "en"), "");
        assertThat(files.languages().keySet()).containsExactly("fr", "en");
        branding = new Branding("Lab", Optional.empty(), Optional.empty(), List.of("fr"), "");
        assertThat(text("messages/languages.json")).isEqualTo("{\"fr\":\"Français\"}");
    }

    @Test
    void the_logo_is_also_the_favicon_and_cannot_run_scripts() {
        assertThat(files.serve(GET, "logo")).isEmpty();
        assertThat(text("favicon.svg")).contains("<svg");
        logo = Optional.of(new Logo(Path.of("src/main/resources/web/logo.svg"), "image/svg+xml"));
        Answer.Whole answer = files.serve(GET, "logo").orElseThrow();
        assertThat(answer.headers())
                .contains(
                        new Header("Content-Type", "image/svg+xml"), new Header("Content-Security-Policy", "sandbox"));
        assertThat(files.serve(GET, "favicon.svg").orElseThrow().body()).isEqualTo(answer.body());
    }
}
