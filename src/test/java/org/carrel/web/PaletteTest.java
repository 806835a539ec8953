package org.carrel.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks the contrast ratios of the palette in both themes against WCAG 2.2: 4.5:1 for text (1.4.3) and 3:1 for the
/// borders of controls (1.4.11).
class PaletteTest {
    private static final Pattern COLOUR =
            Pattern.compile("--([a-z-]+): light-dark\\((#[0-9a-f]{6}), (#[0-9a-f]{6})\\);");
    private static final List<String> BACKGROUNDS = List.of("paper", "sheet", "sunk");

    private final Map<String, Pair> palette = colours("tokens.css");

    record Pair(String light, String dark) {
        String in(boolean dark) {
            return dark ? this.dark : light;
        }
    }

    @Test
    void text_has_enough_contrast_on_every_background() {
        for (String ground : BACKGROUNDS) {
            assertContrast("ink", ground, 7);
            assertContrast("soft", ground, 4.5);
            assertContrast("accent", ground, 4.5);
            assertContrast("warn", ground, 4.5);
            assertContrast("bad", ground, 4.5);
        }
    }

    @Test
    void colored_text_has_enough_contrast_on_its_tinted_background() {
        assertContrast("accent", "accent-wash", 4.5);
        assertContrast("warn", "warn-wash", 4.5);
        assertContrast("bad", "bad-wash", 4.5);
    }

    @Test
    void the_primary_button_has_enough_contrast_with_and_without_hover() {
        assertContrast("on-accent", "accent", 4.5);
        assertContrast("on-accent", "accent-strong", 4.5);
    }

    @Test
    void control_borders_have_enough_contrast() {
        assertContrast("edge", "sheet", 3);
        assertContrast("edge", "paper", 3);
    }

    @Test
    void the_toolbar_uses_the_same_colors_as_the_pages() {
        Map<String, Pair> toolbar = colours("bar.css");
        assertThat(toolbar).isNotEmpty();
        toolbar.forEach((name, colour) -> {
            // The toolbar's border is slightly stronger in the dark theme, because the toolbar is shown on top of
            // third-party pages.
            if (!name.equals("line")) assertThat(colour).as(name).isEqualTo(palette.get(name));
        });
    }

    private void assertContrast(String front, String back, double minRatio) {
        for (boolean dark : List.of(false, true))
            assertThat(contrast(palette.get(front).in(dark), palette.get(back).in(dark)))
                    .as("%s on %s, %s", front, back, dark ? "dark" : "light")
                    .isGreaterThanOrEqualTo(minRatio);
    }

    private static Map<String, Pair> colours(String file) {
        Map<String, Pair> colours = new LinkedHashMap<>();
        COLOUR.matcher(WebFiles.read(file))
                .results()
                .forEach(it -> colours.put(it.group(1), new Pair(it.group(2), it.group(3))));
        return colours;
    }

    private static double contrast(String one, String other) {
        double a = luminance(one);
        double b = luminance(other);
        return (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05);
    }

    private static double luminance(String colour) {
        int rgb = Integer.parseInt(colour.substring(1), 16);
        return 0.2126 * linear(rgb >> 16) + 0.7152 * linear(rgb >> 8 & 0xff) + 0.0722 * linear(rgb & 0xff);
    }

    private static double linear(int channel) {
        double share = channel / 255.0;
        return share <= 0.04045 ? share / 12.92 : Math.pow((share + 0.055) / 1.055, 2.4);
    }
}
