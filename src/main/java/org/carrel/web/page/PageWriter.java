package org.carrel.web.page;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.carrel.base.json.Json;
import org.carrel.feature.notices.NoticeInfo;
import org.carrel.domain.route.Addresses;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.web.page.PageFacts.HouseFacts;
import org.carrel.config.catalog.LiveBranding;
import org.carrel.feature.notices.Notices;

/// Puts facts into templates, and around each page the policy that keeps others' scripts, frames and forms out.
public final class PageWriter {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final StaticFiles files;
    private final Supplier<Addresses> addresses;
    private final Map<String, Map<String, String>> bundles;
    private final BrandedFiles branded;
    private final LiveBranding house;
    private final Notices notices;

    public PageWriter(StaticFiles files, BrandedFiles branded, Supplier<Addresses> addresses, PortalSettings settings) {
        this.files = files;
        this.branded = branded;
        this.addresses = addresses;
        this.house = settings.house();
        this.notices = settings.notices();
        this.bundles = files.bundles();
    }

    /// a page of the portal
    public Answer.Whole page(RequestHead head, int status, PageFacts pageFacts) {
        return page(head, status, pageFacts, "/web");
    }

    /// A page of the portal that shows no failure, such as a place in line.
    /// @param status as programs get it
    public Answer.Whole everyday(RequestHead head, int status, PageFacts pageFacts) {
        return everyday(head, status, pageFacts, "/web");
    }

    Answer.Whole everyday(RequestHead head, int status, PageFacts pageFacts, String web) {
        return page(head, ExpectedRefusals.everyday(head, status), pageFacts, web);
    }

    /// @param web where the static files lie, as this page's address sees it
    Answer.Whole page(RequestHead head, int status, PageFacts pageFacts, String web) {
        return page(head, status, pageFacts, web, List.of(), Map.of());
    }

    /// @param sites  whose pages may show this one within them; `*`: all
    /// @param places in the template, with the HTML for them
    Answer.Whole page(
            RequestHead head,
            int status,
            PageFacts pageFacts,
            String web,
            List<String> sites,
            Map<String, String> places) {
        byte[] random = new byte[16];
        RANDOM.nextBytes(random);
        String nonce = Base64.getEncoder().encodeToString(random);
        String template = files.template(pageFacts.page()).orElse(PLAIN);
        String html = template.replace("=\"/web/", "=\"" + web + "/").replace("{{web}}", web);
        for (var place : places.entrySet()) html = html.replace("{{" + place.getKey() + "}}", place.getValue());
        html = html.replace("{{lang}}", language(head))
                .replace("{{nonce}}", nonce)
                .replace("{{name}}", escaped(house.branding().name()))
                .replace("{{facts}}", inScript(facts(pageFacts)));
        List<Header> headers = new ArrayList<>(SAFETY);
        if (!sites.isEmpty()) headers.removeIf(it -> it.name().equals("X-Frame-Options")); // it knows no lists
        String frames = sites.isEmpty() ? "'none'" : "'self' " + String.join(" ", sites);
        headers.add(new Header("Content-Security-Policy", policy(head, nonce, frames)));
        headers.add(new Header("Vary", "Accept-Language"));
        Answer.Whole answer = Answer.html(status, html);
        headers.addAll(answer.headers());
        return new Answer.Whole(status, headers, answer.body());
    }

    private String facts(PageFacts pageFacts) {
        return Json.text(new AllFacts(
                pageFacts,
                new HouseFacts(
                        house.houseLogo().isPresent(),
                        house.branding().contact(),
                        notices.shown().stream().map(NoticeInfo::of).toList())));
    }

    /// @param page its fields stand beside `house`
    private record AllFacts(@JsonUnwrapped PageFacts page, HouseFacts house) {}

    /// For pages and redirects alike.
    ///
    /// The Referrer-Policy is not `no-referrer`: with that, browsers send `Origin: null` with the forms of a page,
    /// and the check of the exact Origin would have nothing to hold on to. `same-origin` tells other sites as
    /// little. Source: Fetch standard, "append a request Origin header".
    static final List<Header> SAFETY = List.of(
            new Header("Cache-Control", "no-store"),
            new Header("X-Content-Type-Options", "nosniff"),
            new Header("Referrer-Policy", "same-origin"),
            new Header("X-Frame-Options", "DENY"),
            new Header("Cross-Origin-Opener-Policy", "same-origin"),
            new Header("Cross-Origin-Resource-Policy", "same-origin"));

    public static Answer.Whole redirect(int status, String location) {
        List<Header> headers = new ArrayList<>(SAFETY);
        headers.add(new Header("Location", location));
        return new Answer.Whole(status, headers, new byte[0]);
    }

    private String policy(RequestHead head, String nonce, String frames) {
        return "default-src 'none'; script-src 'self' 'nonce-" + nonce + "'; style-src 'self'; img-src 'self' data:; "
                + "connect-src 'self'; font-src 'self'; form-action 'self'" + contentOrigins(head)
                + "; frame-ancestors " + frames + "; base-uri 'none'";
    }

    /// Browsers hold the redirect that answers a form to `form-action` too.
    private String contentOrigins(RequestHead head) {
        Addresses now = addresses.get();
        List<String> names = new ArrayList<>(
                now.services().owners().keySet().stream().sorted().toList());
        if (now.hasOwnOrigins(head.host())) now.contentDomain().ifPresent(domain -> names.add("*." + domain));
        StringBuilder origins = new StringBuilder();
        for (String name : names)
            origins.append(' ')
                    .append(head.scheme())
                    .append("://")
                    .append(name)
                    .append(Addresses.portIn(head.authority()));
        return origins.toString();
    }

    /// `<` could end the script or begin a comment; U+2028 and U+2029 end lines in older engines.
    static String inScript(String json) {
        return json.replace("<", "\\u003c")
                .replace(">", "\\u003e")
                .replace("&", "\\u0026")
                .replace("\u2028", "\\u2028")
                .replace("\u2029", "\\u2029");
    }

    /// for text and attributes of a template
    static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("{", "&#123;");
    }

    /// The words for this browser, by their keys.
    Map<String, String> words(RequestHead head) {
        return bundles.getOrDefault(language(head), Map.of());
    }

    /// the first language of the browser's list that is offered; the weights are in falling order in practice
    private String language(RequestHead head) {
        Set<String> offered = branded.languages().keySet();
        String accepted = head.header("Accept-Language").orElse("");
        for (String range :
                accepted.substring(0, Math.min(accepted.length(), 200)).split(",")) {
            String language = range.strip().split("[-;]", 2)[0].toLowerCase(Locale.ROOT);
            if (offered.contains(language)) return language;
        }
        return offered.stream().findFirst().orElse("en");
    }

    /// when the program was built without its pages
    private static final String PLAIN = "<!doctype html><html lang=\"{{lang}}\"><title>Carrel</title>"
            + "<script type=\"application/json\" id=\"facts\">{{facts}}</script>"
            + "<form method=post action=/sign-in><input name=user><input name=password type=password><button>Sign in";
}
