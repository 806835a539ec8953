package org.carrel.web.page;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestId;
import org.carrel.domain.app.App;
import org.carrel.domain.route.SafePath;
import org.carrel.web.rest.QueueTickets;

/// The page and query that an app link opens inside a session. For example, `/app/<app>?to=report/3&year=2025` opens
/// `report/3?year=2025` under the session's URL.
///
/// Carrel consumes `to` and its own parameters, which start with `carrel-`. The app receives all other query
/// parameters.
/// @param parameters the raw query parameters. They include `to` and `carrel-to`, but exclude the parameters for
///     starting a session, such as `carrel-ticket`
/// @param passesWholeQuery whether the app also receives `to`. If so, only `carrel-to` selects the page
public record DeepLink(List<String> parameters, boolean passesWholeQuery) {
    private static final String TO = "to";
    public static final String CARREL_TO = "carrel-to";
    /// Matches a `to` parameter that has a JSON value. In a Shiny bookmark, such a parameter is an input of the app
    /// and does not select a page.
    private static final Pattern INPUT_NAMED_TO = Pattern.compile("to=((%22|%5B|%7B|\\[).*|-?[0-9.]+|true|false|null)");
    /// Matches the parts of a file name that a URL cannot contain. An existing escape such as `%20` is not matched, so
    /// a path that was encoded twice opens the same page.
    private static final Pattern NEEDS_ENCODING = Pattern.compile("[ \\P{ASCII}]+|%(?!\\p{XDigit}{2})");

    private static final Set<String> BOOKMARK_PARAMETERS = Set.of("_inputs_", "_values_", "_state_id_");
    /// The query parameter that makes the portal ask for the user's consent before a session starts.
    static final String ASK = "carrel-ask";
    static final String TICKET = "carrel-ticket";
    static final String ELSEWHERE = "carrel-elsewhere";
    static final String ON = "carrel-on";
    /// The query parameter that starts an editor without its user's settings (docs/adr/0148).
    static final String SAFE = "carrel-safe";
    /// An anonymous visitor opens an app in two consecutive requests. This query parameter marks the second.
    static final String ENTER = "carrel-enter";
    private static final Set<String> START_PARAMETERS = Set.of(ASK, TICKET, ELSEWHERE, ON, SAFE, ENTER);
    /// COMPAT(cd1a2a9): The name of the queue ticket parameter in earlier versions.
    private static final String LEGACY_TICKET = "ticket";

    /// The kinds of app in which the toolbar can open a folder (`editorfolder.js`).
    private static final Set<String> EDITORS = Set.of("jupyter", "rstudio", "vscode");

    public DeepLink {
        parameters = List.copyOf(parameters);
    }

    /// @param query the raw query string, without `?`
    static DeepLink of(String query, boolean passesWholeQuery) {
        List<String> parameters = new ArrayList<>();
        for (String parameter : query.split("&"))
            if (!parameter.isEmpty() && !START_PARAMETERS.contains(name(parameter))) parameters.add(parameter);
        boolean namesPage = parameters.stream().map(DeepLink::name).anyMatch(CARREL_TO::equals);
        boolean isInput = isBookmark(query) && parameters.stream().anyMatch(INPUT_NAMED_TO.asMatchPredicate());
        return new DeepLink(parameters, passesWholeQuery || namesPage || isInput);
    }

    /// Returns the link that opens a folder in the user's session of the app (docs/adr/0119).
    /// @param folder relative to the user's home
    /// @return empty unless the app is an editor that works in the user's home
    public static Optional<String> toFolder(App app, String folder) {
        boolean isInHome = app.storage().isEmpty()
                && app.service().isEmpty()
                && app.where().files().orElse(true);
        return isInHome && isEditor(app)
                ? Optional.of("/app/" + app.id() + "?carrel-folder=" + PortalLinks.encoded(folder))
                : Optional.empty();
    }

    static boolean isEditor(App app) {
        return EDITORS.contains(app.kind().value());
    }

    /// Whether the query is a Shiny bookmark.
    static boolean isBookmark(String query) {
        return Stream.of(query.split("&")).map(DeepLink::name).anyMatch(BOOKMARK_PARAMETERS::contains);
    }

    /// Adds `carrel-ask` to an app link, so that the portal asks for consent before it starts a session. A link
    /// from another site needs this if the user has to sign in first.
    static String requiringConsent(String next) {
        if (!next.startsWith("/app/")) return next;
        String[] parts = next.split("#", 2)[0].split("\\?", 2);
        return of(parts.length > 1 ? parts[1] : "", true).appendTo(parts[0], ASK + "=1");
    }

    static Optional<RequestId> ticket(Request request) {
        return Optional.ofNullable(request.parameters().get(TICKET))
                .flatMap(QueueTickets::parse)
                .or(() -> Optional.ofNullable(request.parameters().get(LEGACY_TICKET))
                        .flatMap(QueueTickets::parseStrictly));
    }

    boolean isAppRoot() {
        return parameters.isEmpty();
    }

    /// Appends this link's parameters to a portal path.
    /// @param extra additional parameters, which are placed first
    public String appendTo(String path, String... extra) {
        List<String> all = new ArrayList<>(List.of(extra));
        all.addAll(parameters);
        return all.isEmpty() ? path : path + "?" + String.join("&", all);
    }

    /// Returns the path and query relative to the session's URL, such as `report/3?year=2025`. If the path would
    /// lead outside the session, it is left out.
    public String relativeUrl() {
        String to = "";
        List<String> query = new ArrayList<>();
        for (String parameter : parameters) {
            String name = name(parameter);
            if (!name.equals(CARREL_TO) && (passesWholeQuery || !name.equals(TO))) query.add(parameter);
            else if (parameter.length() > name.length()) to = path(parameter.substring(name.length() + 1));
        }
        return to + (query.isEmpty() ? "" : "?" + String.join("&", query));
    }

    private static String path(String encoded) {
        try {
            String path = NEEDS_ENCODING
                    .matcher(URLDecoder.decode(encoded, StandardCharsets.UTF_8))
                    .replaceAll(text -> URLEncoder.encode(text.group(), StandardCharsets.UTF_8)
                            .replace("+", "%20"));
            boolean escapes = path.matches("(?i)(.*/)?(\\.|%2e){1,2}(/.*)?") || path.matches(".*[?#].*");
            return SafePath.isSafe("/" + path) && !escapes ? path : "";
        } catch (IllegalArgumentException malformed) {
            return "";
        }
    }

    private static String name(String parameter) {
        int equals = parameter.indexOf('=');
        return equals < 0 ? parameter : parameter.substring(0, equals);
    }
}
