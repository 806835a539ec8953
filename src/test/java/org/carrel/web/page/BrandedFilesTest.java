package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.portal.AccentColor;
import org.carrel.domain.portal.Branding;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.config.catalog.AppCatalog.Logo;
import org.carrel.config.catalog.LiveBranding;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

class BrandedFilesTest {
    private static final TestRequest GET = TestRequest.get("/web/tokens.css");

    /// as the settings have it now
    private Branding branding = Branding.USUAL;

    private Optional<Logo> logo = Optional.empty();

    private final BrandedFiles files = new BrandedFiles(StaticFiles.load(), new LiveBranding() {
        @Override
        public Branding branding() {
            return branding;
        }

        @Override
        public Optional<Logo> houseLogo() {
            return logo;
        }
    });

    private String text(String name) {
        return new String(files.answer(GET, name).orElseThrow().body(), StandardCharsets.UTF_8);
    }

    @Test
    void the_houses_colour_takes_the_place_of_the_green_at_once() {
        String plain = text("tokens.css");
        assertThat(plain).endsWith("}\n").doesNotContain("#7a1f3d");
        branding = new Branding("Lab", Optional.empty(), AccentColor.of("#7a1f3d"), List.of(), "");
        assertThat(text("tokens.css")).startsWith(plain).contains(":root {\n  --accent: light-dark(#7a1f3d, #");
        assertThat(text("bar.css")).contains(":host {\n  --accent: light-dark(#7a1f3d, #");
    }

    @Test
    void readers_choose_from_the_languages_of_the_house() {
        assertThat(text("messages/languages.json")).contains("\"en\"", "\"fr\"");
        branding = new Branding("Lab", Optional.empty(), Optional.empty(), List.of("fr", "en"), "");
        assertThat(files.languages().keySet()).containsExactly("fr", "en");
        branding = new Branding("Lab", Optional.empty(), Optional.empty(), List.of("fr"), "");
        assertThat(text("messages/languages.json")).isEqualTo("{\"fr\":\"Français\"}");
    }

    @Test
    void the_logo_is_on_the_tab_too_and_runs_no_scripts() {
        assertThat(files.answer(GET, "logo")).isEmpty();
        assertThat(text("favicon.svg")).contains("<svg");
        logo = Optional.of(new Logo(Path.of("src/main/resources/web/logo.svg"), "image/svg+xml"));
        Answer.Whole answer = files.answer(GET, "logo").orElseThrow();
        assertThat(answer.headers())
                .contains(
                        new Header("Content-Type", "image/svg+xml"), new Header("Content-Security-Policy", "sandbox"));
        assertThat(files.answer(GET, "favicon.svg").orElseThrow().body()).isEqualTo(answer.body());
    }
}
