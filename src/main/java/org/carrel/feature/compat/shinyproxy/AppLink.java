package org.carrel.feature.compat.shinyproxy;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionKey;

/// An address by which ShinyProxy led to an app.
/// @param app  as it is called here
/// @param name of the session
/// @param rest the path below the app, as sent, without a first `/`
record AppLink(AppId app, String name, String rest) {
    private static final String APP = "/app/";
    /// the name of an instance that has none
    private static final String NAMELESS = "_";

    /// @return empty for what is no such address, and for `/app/…` as our own pages write it
    static Optional<AppLink> of(String path) {
        for (String prefix : new String[] {"/app_i/", "/app_direct_i/"})
            if (path.startsWith(prefix)) {
                String[] parts = path.substring(prefix.length()).split("/", 3);
                return parts.length < 2 ? Optional.empty() : of(parts[0], parts[1], parts.length > 2 ? parts[2] : "");
            }
        if (path.startsWith("/app_direct/")) return plain(path.substring("/app_direct/".length()));
        return path.startsWith(APP)
                ? plain(path.substring(APP.length())).filter(link -> !link.isOurs(path))
                : Optional.empty();
    }

    private static Optional<AppLink> plain(String below) {
        String[] parts = below.split("/", 2);
        return of(parts[0], NAMELESS, parts.length > 1 ? parts[1] : "");
    }

    private static Optional<AppLink> of(String app, String instance, String rest) {
        String name = instance.equals(NAMELESS) ? SessionKey.DEFAULT_NAME : instance;
        if (!name.matches("[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,39}")) return Optional.empty();
        return AppId.nearest(decoded(app)).map(id -> new AppLink(id, name, rest));
    }

    /// Names may hold spaces and letters there that no address has as they are.
    private static String decoded(String part) {
        try {
            return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException asSent) {
            return part;
        }
    }

    /// `/app/<app>` and `/app/<app>/<name of a session>`
    private boolean isOurs(String path) {
        return path.startsWith(APP + app) && !rest.replaceFirst("/$", "").contains("/");
    }

    /// The same place, as our pages know it.
    /// @param query as sent
    String asOurs(String query) {
        StringBuilder ours = new StringBuilder(APP).append(app);
        if (!name.equals(SessionKey.DEFAULT_NAME)) ours.append('/').append(name);
        String to = rest.isEmpty() ? "" : "carrel-to=" + URLEncoder.encode(rest, StandardCharsets.UTF_8);
        String both = to + (to.isEmpty() || query.isEmpty() ? "" : "&") + query;
        return both.isEmpty() ? ours.toString() : ours.append('?').append(both).toString();
    }
}
