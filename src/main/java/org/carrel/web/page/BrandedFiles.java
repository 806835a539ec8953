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
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestHead;
import org.carrel.base.json.Json;
import org.carrel.config.catalog.LiveBranding;
import org.carrel.domain.portal.AccentColor;
import org.carrel.domain.portal.AccentColor.Shades;

/// Serves the static web files, and applies the organization's branding to the files that it affects. The branding
/// consists of an accent color, a logo and a list of languages. The logo is also the favicon.
final class BrandedFiles {
    static final String LOGO = "logo";
    private static final String LANGUAGES = "messages/languages.json";

    private final StaticFiles files;
    private final LiveBranding liveBranding;

    BrandedFiles(StaticFiles files, LiveBranding liveBranding) {
        this.files = files;
        this.liveBranding = liveBranding;
    }

    /// @param name a path relative to `web/`
    Optional<Answer.Whole> serve(RequestHead head, String name) {
        return switch (name) {
            case LOGO -> logo(head);
            case "favicon.svg" -> logo(head).or(() -> files.serve(head, name));
            case "tokens.css" -> serveWithAccent(head, name, ":root");
            case "bar.css" -> serveWithAccent(head, name, ":host");
            case LANGUAGES ->
                Optional.of(StaticFiles.serve(
                        head, Json.text(languages()).getBytes(StandardCharsets.UTF_8), "application/json"));
            default -> files.serve(head, name);
        };
    }

    /// Returns the names of the offered languages by language code. The first entry is the default language.
    Map<String, String> languages() {
        Map<String, String> all = files.messages("languages");
        List<String> offered = new ArrayList<>(liveBranding.branding().languages());
        offered.retainAll(all.keySet());
        if (offered.isEmpty()) return all;
        Map<String, String> names = new LinkedHashMap<>();
        for (String code : offered) names.put(code, all.getOrDefault(code, code));
        return names;
    }

    private Optional<Answer.Whole> logo(RequestHead head) {
        return liveBranding.portalLogo().map(logo -> {
            try {
                return StaticFiles.serve(head, Files.readAllBytes(logo.file()), logo.type())
                        // An SVG that is opened directly could run scripts.
                        .with("Content-Security-Policy", "sandbox");
            } catch (IOException gone) {
                throw new UncheckedIOException("could not read the logo file: " + logo.file(), gone);
            }
        });
    }

    private Optional<Answer.Whole> serveWithAccent(RequestHead head, String name, String root) {
        Optional<AccentColor> accent = liveBranding.branding().accent();
        if (accent.isEmpty()) return files.serve(head, name);
        return files.text(name)
                .map(style -> StaticFiles.serve(
                        head,
                        (style + root + cssRule(accent.get())).getBytes(StandardCharsets.UTF_8),
                        "text/css; charset=utf-8"));
    }

    private static String cssRule(AccentColor accent) {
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
