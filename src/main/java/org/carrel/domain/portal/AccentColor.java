package org.carrel.domain.portal;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import java.util.regex.Pattern;

/// A house's colour, and the shades that pages make of it so that words in it are read with ease.
/// @param rgb 0 to 0xffffff
public record AccentColor(int rgb) {
    /// contrast of text with its ground. Source: WCAG 2.2, 1.4.3
    static final double LEAST_CONTRAST = 4.5;
    /// what the shade for dark pages is lightened to
    private static final double CONTRAST_IN_THE_DARK = 7;
    /// of the pages' grounds (tokens.css) those on which the colour is read worst
    static final int LIGHT_GROUND = 0xefeae1;
    static final int DARK_GROUND = 0x1b1f23;

    private static final int WHITE = 0xffffff;
    private static final int BLACK = 0x000000;
    private static final int PERCENT = 100;
    private static final Pattern FORM = Pattern.compile("#[0-9a-fA-F]{6}");

    /// @param accent   links, buttons and marks
    /// @param strong   a button below the pointer
    /// @param wash     a ground for words in `accent`
    /// @param onAccent words on a button
    public record Shades(AccentColor accent, AccentColor strong, AccentColor wash, AccentColor onAccent) {}

    public AccentColor {
        require(rgb >= BLACK && rgb <= WHITE, "invalid color: " + rgb);
    }

    /// `#14634a`
    public static Optional<AccentColor> of(String text) {
        return FORM.matcher(text).matches()
                ? Optional.of(new AccentColor(Integer.parseInt(text.substring(1), 16)))
                : Optional.empty();
    }

    public boolean isReadable() {
        return contrast(rgb, LIGHT_GROUND) >= LEAST_CONTRAST;
    }

    /// The same hue, as much darker as it takes.
    public AccentColor readable() {
        return towards(BLACK, LIGHT_GROUND, LEAST_CONTRAST);
    }

    /// @return of a readable colour
    public Shades onLight() {
        return new Shades(this, mixed(BLACK, 25), wash(WHITE, 12), new AccentColor(WHITE));
    }

    public Shades onDark() {
        AccentColor light = towards(WHITE, DARK_GROUND, CONTRAST_IN_THE_DARK);
        return new Shades(light, light.mixed(WHITE, 35), light.wash(DARK_GROUND, 12), new AccentColor(0x0f1214));
    }

    private AccentColor towards(int end, int ground, double contrast) {
        AccentColor shade = this;
        for (int percent = 1; contrast(shade.rgb, ground) < contrast; percent++) shade = mixed(end, percent);
        return shade;
    }

    /// As much of this colour in the ground as leaves it readable there.
    private AccentColor wash(int ground, int mostPercent) {
        int percent = mostPercent;
        while (percent > 0 && contrast(rgb, mixed(ground, PERCENT - percent).rgb) < LEAST_CONTRAST) percent--;
        return mixed(ground, PERCENT - percent);
    }

    /// @param percent of the other
    private AccentColor mixed(int other, int percent) {
        int mixed = 0;
        for (int shift = 16; shift >= 0; shift -= 8)
            mixed |= ((rgb >> shift & 0xff) * (PERCENT - percent) + (other >> shift & 0xff) * percent) / PERCENT
                    << shift;
        return new AccentColor(mixed);
    }

    /// 1 to 21. Source: WCAG 2.2, "contrast ratio"
    static double contrast(int one, int other) {
        double first = luminance(one);
        double second = luminance(other);
        return (Math.max(first, second) + 0.05) / (Math.min(first, second) + 0.05);
    }

    private static double luminance(int rgb) {
        return 0.2126 * linear(rgb >> 16) + 0.7152 * linear(rgb >> 8 & 0xff) + 0.0722 * linear(rgb & 0xff);
    }

    private static double linear(int channel) {
        double share = channel / 255.0;
        return share <= 0.04045 ? share / 12.92 : Math.pow((share + 0.055) / 1.055, 2.4);
    }

    /// as in a style sheet
    @Override
    public String toString() {
        return String.format("#%06x", rgb);
    }
}
