package org.carrel.web.page;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.Digests;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.base.json.Json;
import org.carrel.config.catalog.LiveBranding;
import org.carrel.domain.portal.AccentColor;
import org.carrel.domain.portal.AccentColor.Shades;
import org.carrel.domain.portal.Branding;

/// Serves the static web files, and applies the organization's branding to the files that it affects. The branding
/// consists of an accent color, a logo and a list of languages. The logo is also the favicon.
///
/// Each file is also available as `VERSION/NAME`, which browsers cache for a year (ADR 159).
final class BrandedFiles {
    static final String LOGO = "logo";
    private static final String FAVICON = "favicon.svg";
    private static final String LANGUAGES = "messages/languages.json";
    private static final int VERSION_BYTES = 8;
    private static final Pattern VERSIONED = Pattern.compile("([0-9a-f]{16})/(.+)");

    private final StaticFiles files;
    private final LiveBranding liveBranding;
    private final BooleanSupplier hasOlderGateway;

    /// @param hasOlderGateway whether a request may reach a gateway that does not know addresses with a version
    BrandedFiles(StaticFiles files, LiveBranding liveBranding, BooleanSupplier hasOlderGateway) {
        this.files = files;
        this.liveBranding = liveBranding;
        this.hasOlderGateway = hasOlderGateway;
    }

    /// Returns the folder below `web/` from which pages load their files, or empty if they must use `web/` itself.
    Optional<String> version() {
        return hasOlderGateway.getAsBoolean() ? Optional.empty() : Optional.of(versionOf(liveBranding.branding()));
    }

    /// The version covers everything that decides the content of a file, except the logo's file.
    private String versionOf(Branding branding) {
        String inputs = files.digest()
                + branding.accent().map(BrandedFiles::cssRule).orElse("")
                + branding.languages()
                + branding.logo().isPresent();
        return HexFormat.of().formatHex(Digests.sha256(inputs), 0, VERSION_BYTES);
    }

    /// A request for another version gets this node's file, which the browser must revalidate. COMPAT(0.17.0): This
    /// happens during a rolling upgrade, and in a page that was opened before an upgrade.
    /// @param path a path relative to `web/`, with or without a version
    Optional<Answer.Whole> serve(RequestHead head, String path) {
        Matcher versioned = VERSIONED.matcher(path);
        if (!versioned.matches()) return serveByName(head, path);
        String name = versioned.group(2);
        Branding branding = liveBranding.branding();
        Optional<Answer.Whole> answer = serveByName(head, name);
        // An administrator can replace the logo's file at any time, or change the branding during this request.
        boolean isImmutable = versioned.group(1).equals(versionOf(branding))
                && !name.equals(LOGO)
                && !(name.equals(FAVICON) && branding.logo().isPresent())
                && branding.equals(liveBranding.branding());
        return isImmutable
                ? answer.map(it -> replaceHeader(it, "Cache-Control", "private, max-age=31536000, immutable"))
                : answer;
    }

    /// Serves a script, a style sheet or a message file to the toolbar of any session, whatever its web origin is.
    Optional<Answer.Whole> serveToAnyOrigin(RequestHead head, String path) {
        if (!path.endsWith(".js") && !path.endsWith(".css") && !path.endsWith(".json")) return Optional.empty();
        return serve(head, path)
                .map(it -> replaceHeader(it, "Cross-Origin-Resource-Policy", "cross-origin"))
                .map(it -> it.with("Access-Control-Allow-Origin", "*"));
    }

    private static Answer.Whole replaceHeader(Answer.Whole answer, String name, String value) {
        List<Header> others =
                answer.headers().stream().filter(it -> !it.name().equals(name)).toList();
        return new Answer.Whole(answer.status(), others, answer.body()).with(name, value);
    }

    private Optional<Answer.Whole> serveByName(RequestHead head, String name) {
        return switch (name) {
            case LOGO -> logo(head);
            case FAVICON -> logo(head).or(() -> files.serve(head, name));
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
