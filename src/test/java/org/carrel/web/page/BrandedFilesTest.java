package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;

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

    private final BrandedFiles files = new BrandedFiles(StaticFiles.load(), new LiveBranding() {
        @Override
        public Branding branding() {
            return branding;
        }

        @Override
        public Optional<Logo> portalLogo() {
            return logo;
        }
    });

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
