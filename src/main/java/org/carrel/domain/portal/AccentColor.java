package org.carrel.domain.portal;

import static org.carrel.domain.Require.require;

import java.util.Optional;
import java.util.regex.Pattern;

/// An organization's accent color, from which the portal derives shades that keep text readable.
/// @param rgb the color, 0 to 0xffffff
public record AccentColor(int rgb) {
    /// The minimum contrast ratio between text and its background. Source: WCAG 2.2, 1.4.3.
    static final double MIN_CONTRAST = 4.5;
    /// The contrast ratio to which the color is lightened for the dark theme.
    private static final double DARK_THEME_CONTRAST = 7;
    /// The page backgrounds (tokens.css) against which the accent color has the lowest contrast.
    static final int LIGHT_BACKGROUND = 0xefeae1;
    static final int DARK_BACKGROUND = 0x1b1f23;

    private static final int WHITE = 0xffffff;
    private static final int BLACK = 0x000000;
    private static final int PERCENT = 100;
    private static final Pattern PATTERN = Pattern.compile("#[0-9a-fA-F]{6}");

    /// @param accent the color of links, buttons and markers
    /// @param strong the color of a hovered button
    /// @param wash a tinted background for text in the `accent` color
    /// @param onAccent the color of text on a button
    public record Shades(AccentColor accent, AccentColor strong, AccentColor wash, AccentColor onAccent) {}

    public AccentColor {
        require(rgb >= BLACK && rgb <= WHITE, "invalid color: " + rgb);
    }

    /// Parses a color such as `#14634a`.
    public static Optional<AccentColor> of(String text) {
        return PATTERN.matcher(text).matches()
                ? Optional.of(new AccentColor(Integer.parseInt(text.substring(1), 16)))
                : Optional.empty();
    }

    public boolean isReadable() {
        return contrast(rgb, LIGHT_BACKGROUND) >= MIN_CONTRAST;
    }

    /// Returns the same hue, darkened just enough to be readable on a light background.
    public AccentColor readable() {
        return towards(BLACK, LIGHT_BACKGROUND, MIN_CONTRAST);
    }

    /// Returns the shades for the light theme. This color must be readable.
    public Shades onLight() {
        return new Shades(this, mixed(BLACK, 25), wash(WHITE, 12), new AccentColor(WHITE));
    }

    public Shades onDark() {
        AccentColor light = towards(WHITE, DARK_BACKGROUND, DARK_THEME_CONTRAST);
        return new Shades(light, light.mixed(WHITE, 35), light.wash(DARK_BACKGROUND, 12), new AccentColor(0x0f1214));
    }

    private AccentColor towards(int end, int background, double contrast) {
        AccentColor shade = this;
        for (int percent = 1; contrast(shade.rgb, background) < contrast; percent++) shade = mixed(end, percent);
        return shade;
    }

    /// Mixes up to `maxPercent` of this color into the background. Uses less if text in this color would otherwise
    /// be unreadable on the result.
    private AccentColor wash(int background, int maxPercent) {
        int percent = maxPercent;
        while (percent > 0 && contrast(rgb, mixed(background, PERCENT - percent).rgb) < MIN_CONTRAST) percent--;
        return mixed(background, PERCENT - percent);
    }

    /// @param percent the percentage of the other color in the mix
    private AccentColor mixed(int other, int percent) {
        int mixed = 0;
        for (int shift = 16; shift >= 0; shift -= 8)
            mixed |= ((rgb >> shift & 0xff) * (PERCENT - percent) + (other >> shift & 0xff) * percent) / PERCENT
                    << shift;
        return new AccentColor(mixed);
    }

    /// Returns the contrast ratio, from 1 to 21. Source: WCAG 2.2, "contrast ratio".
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

    /// Returns the color in CSS notation.
    @Override
    public String toString() {
        return String.format("#%06x", rgb);
    }
}
