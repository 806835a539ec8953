package org.carrel.gateway.http1;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Filters the cookies between browsers and apps. Carrel's cookies never reach an app, and an app cannot set, clear or
/// shadow them.
final class CookieFilter {
    private static final String CARREL_PREFIX = "carrel_";
    private static final String HOST_PREFIX = "__host-";
    private static final List<String> SECURITY_PREFIXES = List.of(HOST_PREFIX, "__secure-");
    /// The prefix that replaces `__Host-` in an app's cookie names in path mode. Path mode restricts each cookie to
    /// the session's path, but browsers accept a `__Host-` cookie only if it applies to the whole host.
    private static final String ESCAPED_HOST_PREFIX = "__Secure-carrel_host-";

    private CookieFilter() {}

    static boolean isCarrelCookie(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        for (String prefix : SECURITY_PREFIXES) if (lower.startsWith(prefix)) lower = lower.substring(prefix.length());
        return lower.startsWith(CARREL_PREFIX);
    }

    /// Quickly tests whether a `Cookie` header might contain one of Carrel's cookies. False positives are possible,
    /// but false negatives are not.
    static boolean mayContainCarrelCookie(byte[] bytes, int from, int to) {
        for (int i = from; i + CARREL_PREFIX.length() <= to; i++)
            if ((bytes[i] | 0x20) == 'c'
                    && HttpChars.matchesIgnoreCase(bytes, i, i + CARREL_PREFIX.length(), CARREL_PREFIX)) return true;
        return false;
    }

    /// Converts cookie names to lower case for comparison.
    static Set<String> normalizeNames(Set<String> names) {
        return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }

    /// Removes the cookies that the app must not see.
    /// @param value the value of a `Cookie` field
    /// @param mapping the mapping between the browser's and the app's URLs
    /// @param withheld the lower-case names of cookies to remove in addition to Carrel's own
    /// @return the remaining cookies, or an empty string
    static String filterCookies(String value, UrlMapping mapping, Set<String> withheld) {
        StringBuilder kept = new StringBuilder(value.length());
        for (String pair : value.split(";")) {
            String sent = pair.strip();
            boolean isEscaped = !mapping.ownOrigin() && sent.startsWith(ESCAPED_HOST_PREFIX);
            String trimmed = isEscaped ? "__Host-" + sent.substring(ESCAPED_HOST_PREFIX.length()) : sent;
            if (trimmed.isEmpty() || isCarrelCookie(nameOf(trimmed)) || isOneOf(withheld, nameOf(trimmed))) continue;
            if (!kept.isEmpty()) kept.append("; ");
            kept.append(trimmed);
        }
        return kept.toString();
    }

    private static boolean isOneOf(Set<String> names, String name) {
        return !names.isEmpty() && names.contains(name.strip().toLowerCase(Locale.ROOT));
    }

    /// Rewrites a cookie that an app sets.
    /// @param value the value of the app's `Set-Cookie` field
    /// @param withheld the lower-case names of cookies that browsers must never receive
    /// @return the value for the browser, or empty if the cookie must be dropped
    static Optional<String> rewriteSetCookie(String value, UrlMapping mapping, Set<String> withheld) {
        String[] parts = value.split(";");
        if (parts.length == 0) return Optional.empty();
        String name = nameOf(parts[0].strip()).strip();
        // Browsers send a nameless cookie as its bare value, which could imitate one of Carrel's cookies.
        if (name.isEmpty() || parts[0].strip().startsWith("=") || isCarrelCookie(name)) return Optional.empty();
        if (isOneOf(withheld, name)) return Optional.empty();
        String pair = parts[0].strip();
        boolean needsEscape =
                !mapping.ownOrigin() && name.toLowerCase(Locale.ROOT).startsWith(HOST_PREFIX);
        List<String> kept = new ArrayList<>();
        kept.add(needsEscape ? ESCAPED_HOST_PREFIX + pair.substring(HOST_PREFIX.length()) : pair);
        Optional<String> path = Optional.empty();
        for (int i = 1; i < parts.length; i++) {
            String attribute = parts[i].strip();
            String attributeName = nameOf(attribute).strip().toLowerCase(Locale.ROOT);
            // Drop the Domain attribute, so that an app can set cookies only for its own host.
            if (attributeName.equals("domain")) continue;
            if (attributeName.equals("path") && !mapping.ownOrigin())
                path = Optional.of(
                        attribute.substring(attribute.indexOf('=') + 1).strip());
            else if (!attribute.isEmpty()) kept.add(attribute);
        }
        path.ifPresent(wanted -> kept.add("Path=" + rewritePath(wanted, mapping)));
        return Optional.of(String.join("; ", kept));
    }

    private static String rewritePath(String path, UrlMapping mapping) {
        if (mapping.isBelowPrefix(path)) return path;
        return mapping.stripsPrefix() && path.startsWith("/") ? mapping.prefix() + path : mapping.prefix() + "/";
    }

    private static String nameOf(String pair) {
        int equals = pair.indexOf('=');
        return equals < 0 ? pair : pair.substring(0, equals);
    }
}
