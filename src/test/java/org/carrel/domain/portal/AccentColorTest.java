package org.carrel.domain.portal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.carrel.domain.portal.AccentColor.Shades;
import org.junit.jupiter.api.Test;

class AccentColorTest {
    private static double contrast(AccentColor one, AccentColor other) {
        return AccentColor.contrast(one.rgb(), other.rgb());
    }

    @Test
    void any_accent_color_gives_readable_text_in_light_and_dark_mode() {
        Random some = new Random(7);
        for (int i = 0; i < 2000; i++) {
            AccentColor wanted = new AccentColor(some.nextInt(0x1000000));
            AccentColor color = wanted.readable();
            assertThat(color.isReadable()).as("%s for %s", color, wanted).isTrue();
            assertThat(wanted.isReadable()).isEqualTo(color.equals(wanted));
            for (Shades shades : new Shades[] {color.onLight(), color.onDark()}) {
                assertThat(contrast(shades.accent(), shades.wash()))
                        .as("%s", color)
                        .isGreaterThanOrEqualTo(4.5);
                assertThat(contrast(shades.onAccent(), shades.accent()))
                        .as("%s", color)
                        .isGreaterThanOrEqualTo(4.5);
                assertThat(contrast(shades.onAccent(), shades.strong()))
                        .as("%s", color)
                        .isGreaterThanOrEqualTo(4.5);
            }
            assertThat(AccentColor.contrast(color.onDark().accent().rgb(), AccentColor.DARK_BACKGROUND))
                    .isGreaterThanOrEqualTo(4.5);
        }
    }

    @Test
    void the_background_colors_match_the_style_sheet() throws IOException {
        assertThat(Files.readString(Path.of("src/main/resources/web/tokens.css")))
                .contains("--sunk: light-dark(" + new AccentColor(AccentColor.LIGHT_BACKGROUND) + ",")
                .containsPattern("--sheet: light-dark\\(#[0-9a-f]{6}, " + new AccentColor(AccentColor.DARK_BACKGROUND));
    }

    @Test
    void colors_use_css_hex_notation() {
        assertThat(AccentColor.of("#14634A")).hasToString("Optional[#14634a]");
        assertThat(AccentColor.of("green")).isEmpty();
    }
}
