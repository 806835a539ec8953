package org.carrel.web.page;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.json.Json;
import org.carrel.domain.portal.AccentColor;
import org.carrel.domain.portal.AccentColor.Shades;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestHead;
import org.carrel.config.catalog.LiveBranding;

/// The pages' files as this house has them: its colour behind the palette, its picture as `logo` and on the browser's
/// tab, and the languages it offers. All others are as they came.
final class BrandedFiles {
    static final String LOGO = "logo";
    private static final String LANGUAGES = "messages/languages.json";

    private final StaticFiles files;
    private final LiveBranding house;

    BrandedFiles(StaticFiles files, LiveBranding house) {
        this.files = files;
        this.house = house;
    }

    /// @param name below `web/`
    Optional<Answer.Whole> answer(RequestHead head, String name) {
        return switch (name) {
            case LOGO -> logo(head);
            case "favicon.svg" -> logo(head).or(() -> files.answer(head, name));
            case "tokens.css" -> styled(head, name, ":root");
            case "bar.css" -> styled(head, name, ":host");
            case LANGUAGES ->
                Optional.of(StaticFiles.answer(
                        head, Json.text(languages()).getBytes(StandardCharsets.UTF_8), "application/json"));
            default -> files.answer(head, name);
        };
    }

    /// Names by their codes, the one first that is for who wants none of them.
    Map<String, String> languages() {
        Map<String, String> all = files.words("languages");
        List<String> offered = new ArrayList<>(house.branding().languages());
        offered.retainAll(all.keySet());
        if (offered.isEmpty()) return all;
        Map<String, String> names = new LinkedHashMap<>();
        for (String code : offered) names.put(code, all.getOrDefault(code, code));
        return names;
    }

    private Optional<Answer.Whole> logo(RequestHead head) {
        return house.houseLogo().map(logo -> {
            try {
                return StaticFiles.answer(head, Files.readAllBytes(logo.file()), logo.type())
                        // an SVG opened by itself is a page that could hold scripts
                        .with("Content-Security-Policy", "sandbox");
            } catch (IOException gone) {
                throw new UncheckedIOException("could not read the logo file: " + logo.file(), gone);
            }
        });
    }

    private Optional<Answer.Whole> styled(RequestHead head, String name, String root) {
        Optional<AccentColor> accent = house.branding().accent();
        if (accent.isEmpty()) return files.answer(head, name);
        return files.text(name)
                .map(style -> StaticFiles.answer(
                        head,
                        (style + root + rule(accent.get())).getBytes(StandardCharsets.UTF_8),
                        "text/css; charset=utf-8"));
    }

    private static String rule(AccentColor accent) {
        Shades light = accent.onLight();
        Shades dark = accent.onDark();
        return " {\n"
                + property("accent", light.accent(), dark.accent())
                + property("accent-strong", light.strong(), dark.strong())
                + property("accent-wash", light.wash(), dark.wash())
                + property("on-accent", light.onAccent(), dark.onAccent())
                + "}\n";
    }

    private static String property(String name, AccentColor light, AccentColor dark) {
        return "  --" + name + ": light-dark(" + light + ", " + dark + ");\n";
    }
}
