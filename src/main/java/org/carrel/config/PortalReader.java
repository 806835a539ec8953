package org.carrel.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.carrel.base.json.Json;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.domain.portal.AccentColor;
import org.carrel.domain.portal.Branding;

/// `portal`: the house whose portal it is.
public final class PortalReader {
    /// those the pages have words in, by their codes
    private static final String LANGUAGES = "/web/messages/languages.json";

    private PortalReader() {}

    static Branding read(SectionReader top, Path base) {
        SectionReader section = top.sectionOrEmpty("portal");
        Branding usual = Branding.USUAL;
        Optional<Path> logo = section.value("logo", text -> section.fileAt(base, logo(text)));
        if (logo.isPresent() && Logos.at(logo.get()).isEmpty())
            section.warning(
                    "logo",
                    "must be a readable file of at most 512K; check the file " + logo.get()
                            + ". Until this is fixed, pages show the Carrel logo");
        Branding branding = new Branding(
                section.value("name", text -> text(text, 1, Branding.NAME_MOST)).orElse(usual.name()),
                logo.map(Path::toString),
                section.value("color", PortalReader::color),
                section.list("languages", PortalReader::language).orElse(usual.languages()),
                section.value("contact", text -> text(text, 0, Branding.CONTACT_MOST))
                        .orElse(usual.contact()));
        section.done();
        return branding;
    }

    private static String logo(String text) {
        if (!Logos.isPicture(text))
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
        List<String> known = languages();
        if (known.contains(text)) return text;
        throw new InvalidValueException("must be one of " + String.join(", ", known), text, known);
    }

    public static List<String> languages() {
        try (InputStream file = PortalReader.class.getResourceAsStream(LANGUAGES)) {
            if (file == null) return List.of("en"); // the program was built without its pages
            List<String> codes = new ArrayList<>();
            for (Iterator<String> names = Json.readTree(file.readAllBytes()).fieldNames(); names.hasNext(); )
                codes.add(names.next());
            return codes;
        } catch (IOException broken) {
            throw new UncheckedIOException("could not read a file that is part of Carrel: " + LANGUAGES, broken);
        }
    }

    private static String text(String text, int least, int most) {
        String stripped = text.strip();
        if (stripped.length() < least || stripped.length() > most)
            throw new IllegalArgumentException(
                    "must have " + least + " to " + most + " characters, not " + stripped.length());
        return stripped;
    }
}
