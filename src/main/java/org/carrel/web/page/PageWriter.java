package org.carrel.web.page;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.carrel.base.RandomBytes;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.base.json.Json;
import org.carrel.config.catalog.LiveBranding;
import org.carrel.domain.route.Addresses;
import org.carrel.web.page.PageFacts.BrandingFacts;
import org.carrel.web.rest.Banners;
import org.jspecify.annotations.Nullable;

/// Renders page templates, and adds the security headers that restrict scripts, framing and form targets.
public final class PageWriter {

    private final StaticFiles files;
    private final Supplier<Addresses> addresses;
    private final Map<String, Map<String, String>> bundles;
    private final BrandedFiles branded;
    private final LiveBranding branding;
    private final Banners banners;
    private final BooleanSupplier hasEngines;
    private final Tabs tabs;

    /// @param hasEngines whether pages must load the messages about Kubernetes and Slurm
    /// @param hasOlderGateway whether the cluster may have a gateway that serves web files only without a version
    public PageWriter(
            Supplier<Addresses> addresses,
            LiveBranding branding,
            Banners banners,
            BooleanSupplier hasEngines,
            BooleanSupplier hasOlderGateway,
            Tabs tabs) {
        this.files = StaticFiles.load();
        this.branded = new BrandedFiles(files, branding, hasOlderGateway);
        this.addresses = addresses;
        this.branding = branding;
        this.banners = banners;
        this.tabs = tabs;
        this.hasEngines = hasEngines;
        this.bundles = files.bundles();
    }

    /// Adds a script to a page of this server only. A script that every server loads needs no call; see
    /// [WebResources#withFeatureScripts].
    public void addScript(String page, String script) {
        files.addScript(page, script);
    }

    String title() {
        return branding.branding().name();
    }

    BrandedFiles files() {
        return branded;
    }

    Banners banners() {
        return banners;
    }

    /// Renders a page that is served on the portal's host, with the user's tabs.
    public Answer.Whole page(Request request, int status, PageFacts pageFacts) {
        return render(request.head(), status, facts(pageFacts, tabs.visibleTo(request)), "/web", List.of(), Map.of());
    }

    /// Renders a page that shows a normal state, such as a queue position. Browser navigations get status 200.
    /// @param status the status for all other clients
    public Answer.Whole statusPage(Request request, int status, PageFacts pageFacts) {
        return page(request, ExpectedRefusals.navigationStatus(request.head(), status), pageFacts);
    }

    Answer.Whole statusPage(RequestHead head, int status, PageFacts pageFacts, String web) {
        return page(head, ExpectedRefusals.navigationStatus(head, status), pageFacts, web);
    }

    /// @param web the base path of the static files on the host that serves the page
    Answer.Whole page(RequestHead head, int status, PageFacts pageFacts, String web) {
        return page(head, status, pageFacts, web, List.of(), Map.of());
    }

    /// @param sites the sites that may frame this page, or `*` for all sites
    /// @param placeholders the HTML for each placeholder in the template
    Answer.Whole page(
            RequestHead head,
            int status,
            PageFacts pageFacts,
            String web,
            List<String> sites,
            Map<String, String> placeholders) {
        return render(head, status, facts(pageFacts, Optional.empty()), web, sites, placeholders);
    }

    private Answer.Whole render(
            RequestHead head,
            int status,
            AllFacts facts,
            String web,
            List<String> sites,
            Map<String, String> placeholders) {
        String nonce = Base64.getEncoder().encodeToString(RandomBytes.next(16));
        String template = files.template(facts.page().page()).orElse(FALLBACK_TEMPLATE);
        String folder = branded.version().map(version -> web + "/" + version).orElse(web);
        String html = template.replace("=\"/web/", "=\"" + folder + "/").replace("{{web}}", folder);
        for (var placeholder : placeholders.entrySet())
            html = html.replace("{{" + placeholder.getKey() + "}}", placeholder.getValue());
        html = html.replace("{{lang}}", language(head))
                .replace("{{nonce}}", nonce)
                .replace("{{name}}", escapeHtml(title()))
                .replace("{{facts}}", escapeForScript(Json.text(facts)));
        List<Header> headers = new ArrayList<>(SECURITY_HEADERS);
        // X-Frame-Options cannot list allowed sites, so remove the header.
        if (!sites.isEmpty()) headers.removeIf(it -> it.name().equals("X-Frame-Options"));
        String frames = sites.isEmpty() ? "'none'" : "'self' " + String.join(" ", sites);
        headers.add(new Header("Content-Security-Policy", contentSecurityPolicy(head, nonce, frames)));
        headers.add(new Header("Vary", "Accept-Language"));
        Answer.Whole answer = Answer.html(status, html);
        headers.addAll(answer.headers());
        return new Answer.Whole(status, headers, answer.body());
    }

    private AllFacts facts(PageFacts pageFacts, Optional<Tabs.Visible> visible) {
        return new AllFacts(
                pageFacts,
                new BrandingFacts(
                        branding.portalLogo().isPresent(), branding.branding().contact(), banners.banners()),
                hasEngines.getAsBoolean(),
                visible.orElse(null));
    }

    /// @param page the page's data, whose fields are serialized at the top level
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record AllFacts(
            @JsonUnwrapped PageFacts page, BrandingFacts house, boolean hasEngines, Tabs.@Nullable Visible tabs) {}

    /// The security headers for pages and redirects.
    ///
    /// The Referrer-Policy is `same-origin`, which reveals as little to other sites as `no-referrer` does. With
    /// `no-referrer`, browsers would submit forms with `Origin: null`, so the CSRF check could not use that header.
    /// Source: Fetch standard, "append a request Origin header".
    static final List<Header> SECURITY_HEADERS = List.of(
            new Header("Cache-Control", "no-store"),
            new Header("X-Content-Type-Options", "nosniff"),
            new Header("Referrer-Policy", "same-origin"),
            new Header("X-Frame-Options", "DENY"),
            new Header("Cross-Origin-Opener-Policy", "same-origin"),
            new Header("Cross-Origin-Resource-Policy", "same-origin"));

    public static Answer.Whole redirect(int status, String location) {
        List<Header> headers = new ArrayList<>(SECURITY_HEADERS);
        headers.add(new Header("Location", location));
        return new Answer.Whole(status, headers, new byte[0]);
    }

    private String contentSecurityPolicy(RequestHead head, String nonce, String frames) {
        return "default-src 'none'; script-src 'self' 'nonce-" + nonce + "'; style-src 'self'; img-src 'self' data:; "
                + "connect-src 'self'; font-src 'self'; form-action 'self'" + contentOrigins(head)
                + "; frame-ancestors " + frames + "; base-uri 'none'";
    }

    /// Returns the web origins of sessions and services, for the CSP directive `form-action`. A submitted form may
    /// redirect to one of them, and browsers check that redirect against the directive too.
    private String contentOrigins(RequestHead head) {
        Addresses now = addresses.get();
        List<String> names = new ArrayList<>(
                now.services().owners().keySet().stream().sorted().toList());
        if (now.hasOwnOrigins(head.host())) now.contentDomain().ifPresent(domain -> names.add("*." + domain));
        now.contentHost().ifPresent(host -> names.add(host.name()));
        String port = Addresses.portIn(head.authority());
        return names.stream()
                .map(name -> " " + head.scheme() + "://" + name + port)
                .collect(Collectors.joining());
    }

    /// Escapes JSON for a script element. A `<` could end the script or start a comment, and older engines treat
    /// U+2028 and U+2029 as line breaks.
    static String escapeForScript(String json) {
        return json.replace("<", "\\u003c")
                .replace(">", "\\u003e")
                .replace("&", "\\u0026")
                .replace("\u2028", "\\u2028")
                .replace("\u2029", "\\u2029");
    }

    /// Escapes text for use in a template's HTML content or attributes.
    static String escapeHtml(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("{", "&#123;");
    }

    /// Returns the message bundle for the browser's language.
    Map<String, String> messages(RequestHead head) {
        return messages(language(head));
    }

    Map<String, String> messages(String language) {
        return bundles.getOrDefault(language, Map.of());
    }

    private String language(RequestHead head) {
        return language(head.header("Accept-Language").orElse(""));
    }

    /// Returns the first language in Accept-Language that the portal offers. Weights are ignored, because browsers
    /// list the preferred language first.
    String language(String accepted) {
        Set<String> offered = branded.languages().keySet();
        for (String range :
                accepted.substring(0, Math.min(accepted.length(), 200)).split(",")) {
            String language = range.strip().split("[-;]", 2)[0].toLowerCase(Locale.ROOT);
            if (offered.contains(language)) return language;
        }
        return offered.stream().findFirst().orElse("en");
    }

    /// The template to use if Carrel was built without its web files.
    private static final String FALLBACK_TEMPLATE = "<!doctype html><html lang=\"{{lang}}\"><title>Carrel</title>"
            + "<script type=\"application/json\" id=\"facts\">{{facts}}</script>"
            + "<form method=post action=/sign-in><input name=user><input name=password type=password><button>Sign in";
}
