package org.carrel.gateway.http1;

import java.util.List;
import java.util.Locale;

/// The mapping between a session's URLs as the browser sees them and as the app sees them.
/// @param prefix the part of the path that Carrel adds, either empty or `/s/<id>`
/// @param stripsPrefix whether the prefix is removed before the request reaches the app
/// @param ownOrigin whether the host name belongs only to this session or service
/// @param scheme the scheme that the browser uses
/// @param authority the host and port that the browser uses
/// @param localhost whether the app receives `localhost` instead of the authority
public record UrlMapping(
        String prefix, boolean stripsPrefix, boolean ownOrigin, String scheme, String authority, boolean localhost) {

    /// Returns whether the path is under the session's URL prefix or equal to the prefix. The second case matters
    /// because RStudio uses the bare prefix as the path of its port cookie.
    boolean isBelowPrefix(String path) {
        if (!path.startsWith(prefix)) return false;
        return path.length() == prefix.length() || "/?#".indexOf(path.charAt(prefix.length())) >= 0;
    }

    private boolean putsPrefixBack() {
        return stripsPrefix && !prefix.isEmpty();
    }

    /// Converts the location of an app's redirect to the URL that the browser must use. Locations outside the
    /// session are returned unchanged.
    String rewriteLocation(String location) {
        if (location.startsWith("/") && !location.startsWith("//")) return rewritePath(location);
        int authorityStart = authorityStart(location);
        if (authorityStart < 0) return location;
        int end = authorityStart;
        while (end < location.length() && "/?#".indexOf(location.charAt(end)) < 0) end++;
        if (!isOwn(location.substring(authorityStart, end).toLowerCase(Locale.ROOT))) return location;
        String rest = location.substring(end);
        return scheme + "://" + authority + (rest.startsWith("/") ? rewritePath(rest) : rewritePath("/" + rest));
    }

    private String rewritePath(String path) {
        return putsPrefixBack() && !isBelowPrefix(path) ? prefix + path : path;
    }

    private static int authorityStart(String location) {
        for (String start : List.of("//", "http://", "https://"))
            if (location.regionMatches(true, 0, start, 0, start.length())) return start.length();
        return -1;
    }

    /// Returns whether the host and port in `target` refer to the app itself. An app may call itself `localhost` or
    /// `127.0.0.1`, or use the same address as the browser.
    private boolean isOwn(String target) {
        if (target.equals(authority.toLowerCase(Locale.ROOT))) return true;
        if (target.indexOf('@') >= 0) return false;
        int colon = target.lastIndexOf(':');
        String host = colon < 0 ? target : target.substring(0, colon);
        return host.equals("localhost") || host.equals("127.0.0.1");
    }
}
