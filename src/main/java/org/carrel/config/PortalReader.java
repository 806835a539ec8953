package org.carrel.config;

import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.json.Json;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.base.yaml.ValueParsers;
import org.carrel.base.yaml.ValueType;
import org.carrel.domain.portal.AccentColor;
import org.carrel.domain.portal.Branding;

/// Reads the `portal` section, which defines the organization's branding.
public final class PortalReader {
    /// The resource that lists, by code, the languages into which the pages are translated.
    private static final String LANGUAGES_FILE = "/web/messages/languages.json";

    static final Setting<Void> PORTAL = Setting.of("portal", section())
            .scope(SettingScope.GATEWAYS)
            .live()
            .help("The name, logo and languages of the portal.");
    private static final Setting<String> NAME = PORTAL.declare(
                    "name", parsedBy(text -> text(text, 1, Branding.MAX_NAME_LENGTH)))
            .byDefault(Branding.DEFAULT.name())
            .help("The site name that appears in the header and title of every page, up to 40 characters.");
    private static final Setting<String> LOGO = PORTAL.declare("logo", ValueType.text())
            .describeDefault("Carrel's logo")
            .help("The logo in the page header, on the sign-in page and in the browser tab. The logo can be an"
                    + " `.svg`, `.png`, `.jpg` or `.webp` file of up to 512 KiB.");
    private static final Setting<AccentColor> COLOR = PORTAL.declare("color", parsedBy(PortalReader::color))
            .describeDefault("`\"#14634a\"`")
            .help("The color of links and buttons. Put the value in quotes. Carrel derives the color for the"
                    + " dark theme automatically. If a color is too pale to read, Carrel rejects it and suggests the"
                    + " closest readable color.");
    private static final Setting<List<String>> LANGUAGES = PORTAL.declare(
                    "languages", listOf(parsedBy(PortalReader::language)))
            .describeDefault("`[en, fr]`")
            .help("The languages that users can select. If the browser requests none of these languages, Carrel"
                    + " uses the first language in the list.");
    private static final Setting<String> CONTACT = PORTAL.declare(
                    "contact", parsedBy(text -> text(text, 0, Branding.MAX_CONTACT_LENGTH)))
            .help("Contact information for the footer of every page, up to 200 characters. Email addresses and"
                    + " URLs in the text become links.");

    private PortalReader() {}

    static Branding read(SectionReader top, Path base) {
        SectionReader section = top.sectionOrEmpty(PORTAL);

        Optional<Path> logo = section.value(LOGO, text -> section.fileAt(LOGO, base, logo(text)));
        if (logo.isPresent() && Logos.at(logo.get()).isEmpty())
            section.warning(
                    LOGO,
                    "must be a readable file of at most 512K; check the file " + logo.get()
                            + ". Until this is fixed, pages show the Carrel logo");
        Branding branding = new Branding(
                section.get(NAME),
                logo.map(Path::toString),
                section.find(COLOR),
                section.get(LANGUAGES),
                section.find(CONTACT).orElse(Branding.DEFAULT.contact()));
        section.rejectUnknownKeys();
        return branding;
    }

    private static String logo(String text) {
        if (!Logos.hasImageExtension(text))
            throw new InvalidValueException("must be a file that ends in .svg, .png, .jpg or .webp", text);
        return text;
    }

    private static AccentColor color(String text) {
        AccentColor color = AccentColor.of(text)
                .orElseThrow(() -> new InvalidValueException(
                        "must be a color in quotes, such as \"#14634a\"; without quotes, `#` starts a YAML comment",
                        text));
        if (!color.isReadable())
            throw new IllegalArgumentException("is too light to read on a light background (\"" + color
                    + "\" has a contrast ratio below 4.5:1); the closest readable color is \"" + color.readable()
                    + "\"");
        return color;
    }

    private static String language(String text) {
        return ValueParsers.oneOf(languages()).apply(text);
    }

    public static List<String> languages() {
        try (InputStream file = PortalReader.class.getResourceAsStream(LANGUAGES_FILE)) {
            if (file == null) return List.of("en"); // Carrel was built without its web pages.
            List<String> codes = new ArrayList<>();
            Json.readTree(file.readAllBytes()).fieldNames().forEachRemaining(codes::add);
            return codes;
        } catch (IOException broken) {
            throw new UncheckedIOException("could not read a file that is part of Carrel: " + LANGUAGES_FILE, broken);
        }
    }

    private static String text(String text, int minLength, int maxLength) {
        String stripped = text.strip();
        if (stripped.length() < minLength || stripped.length() > maxLength)
            throw new IllegalArgumentException(
                    "must have " + minLength + " to " + maxLength + " characters, not " + stripped.length());
        return stripped;
    }
}
