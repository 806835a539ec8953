package org.carrel.web.page;

import java.util.Optional;
import java.util.Set;
import org.carrel.auth.AuthCookies;
import org.carrel.base.http.RequestHead;

/// Classifies browser requests by their purpose, mainly using the Fetch Metadata headers.
final class Navigation {
    private static final Set<String> TRUSTED_FETCH_SITES = Set.of("same-origin", "none");

    private Navigation() {}

    /// Returns whether the response will be shown to a person and should be an HTML page. Other requests get
    /// problem+json.
    static boolean wantsPage(RequestHead head) {
        if (!head.method().equals("GET") && !head.method().equals("HEAD")) return false;
        if (isWebSocket(head) || head.header("X-Requested-With").isPresent()) return false;
        Optional<String> destination = head.header("Sec-Fetch-Dest");
        if (destination.isPresent()) return destination.get().equals("document");
        String accept = head.header("Accept").orElse("*/*");
        return accept.contains("text/html") || accept.contains("*/*");
    }

    /// Returns whether the `Upgrade` header asks for a WebSocket. The header's presence is not enough, because a
    /// client that sends `Upgrade: h2c` still wants a page.
    private static boolean isWebSocket(RequestHead head) {
        return head.header("Upgrade").filter("websocket"::equalsIgnoreCase).isPresent();
    }

    /// Returns whether the response will be shown in a frame.
    static boolean isFrame(RequestHead head) {
        return AuthCookies.isFrame(head);
    }

    /// Returns whether an anonymous visitor's request should get an HTML page. The request must come from a window,
    /// a frame, or the polling script of Carrel's waiting page.
    static boolean wantsVisitorPage(RequestHead head) {
        if (!head.method().equals("GET")
                || !head.header("Accept").orElse("").contains("text/html")
                || isWebSocket(head)) return false;
        boolean isOwnScript =
                head.header("Sec-Fetch-Site").filter("same-origin"::equals).isPresent()
                        && head.header("Sec-Fetch-Dest").filter("empty"::equals).isPresent();
        return wantsPage(head) || isFrame(head) || isOwnScript;
    }

    /// Returns whether a person followed a link or typed the URL.
    static boolean isClick(RequestHead head) {
        return wantsPage(head)
                && head.header("Sec-Fetch-User").filter("?1"::equals).isPresent();
    }

    /// Returns whether the browser is prefetching a link.
    static boolean isPrefetch(RequestHead head) {
        return head.header("Sec-Purpose").orElse("").contains("prefetch");
    }

    /// Returns whether the request may start a session without asking the user for consent. The request must be a
    /// top-level navigation from the portal or the address bar.
    ///
    /// Over plain HTTP, browsers omit the Fetch Metadata headers, so two other checks apply. The Referer must not
    /// name another site. The request must also accept HTML, which rules out images, scripts and fetch calls.
    static boolean mayStart(RequestHead head) {
        if (!head.method().equals("GET") || !wantsPage(head)) return false;
        Optional<String> site = head.header("Sec-Fetch-Site");
        Optional<String> destination = head.header("Sec-Fetch-Dest");
        if (site.isPresent() || destination.isPresent())
            return site.filter(TRUSTED_FETCH_SITES::contains).isPresent()
                    && head.header("Sec-Fetch-Mode").orElse("navigate").equals("navigate");
        if (!head.header("Accept").orElse("").contains("text/html")) return false;
        String own = head.scheme() + "://" + head.authority() + "/";
        return head.header("Referer").map(it -> it.startsWith(own)).orElse(true);
    }

    /// Returns whether the request came from another web origin.
    static boolean isCrossOrigin(RequestHead head) {
        Optional<String> site = head.header("Sec-Fetch-Site");
        return site.isPresent() && !TRUSTED_FETCH_SITES.contains(site.get());
    }

    /// Returns the raw path and query.
    static String target(RequestHead head) {
        return head.path() + (head.query().isEmpty() ? "" : "?" + head.query());
    }
}
