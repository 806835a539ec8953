package org.carrel.feature.compat.shinyproxy;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.SessionKey;

/// A parsed ShinyProxy URL that opens an app.
/// @param app the app's ID in Carrel
/// @param name the session name
/// @param rest the undecoded path within the app, without a leading `/`
record ShinyProxyAppLink(AppId app, String name, String rest) {
    private static final String APP = "/app/";
    /// ShinyProxy's name for a user's default session of an app.
    private static final String DEFAULT_INSTANCE = "_";

    /// Parses a request path.
    /// @return empty if the path is not a ShinyProxy app URL, or if it is one of Carrel's own `/app/…` URLs
    static Optional<ShinyProxyAppLink> of(String path) {
        for (String prefix : new String[] {"/app_i/", "/app_direct_i/"})
            if (path.startsWith(prefix)) {
                String[] parts = path.substring(prefix.length()).split("/", 3);
                return parts.length < 2 ? Optional.empty() : of(parts[0], parts[1], parts.length > 2 ? parts[2] : "");
            }
        if (path.startsWith("/app_direct/")) return ofDefaultInstance(path.substring("/app_direct/".length()));
        return path.startsWith(APP)
                ? ofDefaultInstance(path.substring(APP.length())).filter(link -> !link.isPortalPath(path))
                : Optional.empty();
    }

    private static Optional<ShinyProxyAppLink> ofDefaultInstance(String subpath) {
        String[] parts = subpath.split("/", 2);
        return of(parts[0], DEFAULT_INSTANCE, parts.length > 1 ? parts[1] : "");
    }

    private static Optional<ShinyProxyAppLink> of(String app, String instance, String rest) {
        String name = instance.equals(DEFAULT_INSTANCE) ? SessionKey.DEFAULT_NAME : instance;
        if (!name.matches("[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,39}")) return Optional.empty();
        return AppId.nearest(decoded(app)).map(id -> new ShinyProxyAppLink(id, name, rest));
    }

    /// Decodes an app name. ShinyProxy's app names may contain spaces and other characters that are percent-encoded
    /// in URLs.
    private static String decoded(String part) {
        try {
            return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException asSent) {
            return part;
        }
    }

    /// Returns whether the path has Carrel's own form, which is `/app/<app>` or `/app/<app>/<session name>`.
    private boolean isPortalPath(String path) {
        return path.startsWith(APP + app) && !rest.replaceFirst("/$", "").contains("/");
    }

    /// Returns the equivalent URL in Carrel's portal.
    /// @param query the undecoded query string
    String toPortalUrl(String query) {
        StringBuilder url = new StringBuilder(APP).append(app);
        if (!name.equals(SessionKey.DEFAULT_NAME)) url.append('/').append(name);
        String to = rest.isEmpty() ? "" : "carrel-to=" + URLEncoder.encode(rest, StandardCharsets.UTF_8);
        String both = to + (to.isEmpty() || query.isEmpty() ? "" : "&") + query;
        return both.isEmpty() ? url.toString() : url.append('?').append(both).toString();
    }
}
