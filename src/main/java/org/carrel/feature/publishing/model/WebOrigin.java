package org.carrel.feature.publishing.model;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Converts the address of a website to the form that browsers send in `Origin`. Source: RFC 6454, section 6.2.
public final class WebOrigin {
    public static final String ANY = "*";

    private static final Pattern ADDRESS =
            Pattern.compile("(https?)://([a-z0-9_.-]{1,253}|\\[[0-9a-f:]{2,39}])(?::([1-9][0-9]{0,4}))?/?");

    private WebOrigin() {}

    /// @return empty if the address is invalid. That includes a path, because browsers cannot restrict access by path
    public static Optional<String> parse(String address) {
        if (address.equals(ANY)) return Optional.of(ANY);
        Matcher parts = ADDRESS.matcher(address.toLowerCase(Locale.ROOT));
        if (!parts.matches()) return Optional.empty();
        int defaultPort = parts.group(1).equals("https") ? 443 : 80;
        int port = parts.group(3) == null ? defaultPort : Integer.parseInt(parts.group(3));
        if (port > 65_535) return Optional.empty();
        return Optional.of(parts.group(1) + "://" + parts.group(2) + (port == defaultPort ? "" : ":" + port));
    }
}
