package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.regex.Pattern;

/// The websites that may embed an app in a frame.
/// @param sites at most `MAX_SITES` web origins, such as `https://www.example.org`
public record Embedding(List<String> sites) {
    public static final int MAX_SITES = 50;
    private static final Pattern SITE =
            Pattern.compile("https?://(\\*\\.)?[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?(:[0-9]{1,5})?");
    public static final Embedding NOWHERE = new Embedding(List.of());

    public Embedding {
        require(sites.size() <= MAX_SITES, "at most " + MAX_SITES + " sites can embed an app");
        sites = List.copyOf(sites);
        sites.forEach(site -> require(isSite(site), "invalid site address: " + site));
    }

    public static boolean isSite(String text) {
        return SITE.matcher(text).matches();
    }

    public boolean isAllowed() {
        return !sites.isEmpty();
    }

    /// Returns whether this list contains all the sites of `other`. Returns false if `other` has no sites.
    public boolean covers(Embedding other) {
        return other.isAllowed() && sites.containsAll(other.sites);
    }
}
