package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.regex.Pattern;

/// Whose pages may show an app in a frame.
/// @param sites scheme, host and port of each, such as `https://www.example.org`; at most `SITES_MOST`
public record Embedding(List<String> sites) {
    public static final int SITES_MOST = 50;
    private static final Pattern SITE =
            Pattern.compile("https?://(\\*\\.)?[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?(:[0-9]{1,5})?");
    public static final Embedding NOWHERE = new Embedding(List.of());

    public Embedding {
        require(sites.size() <= SITES_MOST, "at most " + SITES_MOST + " sites can embed an app");
        sites = List.copyOf(sites);
        sites.forEach(site -> require(isSite(site), "invalid site address: " + site));
    }

    public static boolean isSite(String text) {
        return SITE.matcher(text).matches();
    }

    public boolean isAllowed() {
        return !sites.isEmpty();
    }

    /// Whether a page that shows the other app, whichever it is, may show this one too.
    public boolean covers(Embedding other) {
        return other.isAllowed() && sites.containsAll(other.sites);
    }
}
