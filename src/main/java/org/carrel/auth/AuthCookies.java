package org.carrel.auth;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;

/// Reads and writes Carrel's authentication cookies. Over HTTPS, their names have the prefix `__Host-`, so that no
/// other host can set them.
public final class AuthCookies {
    public static final String PORTAL = "carrel_portal";
    public static final String SESSION = "carrel_session";
    public static final String VERIFIER = "carrel_verifier";
    public static final String VISITOR = "carrel_visitor";
    /// The cookie that replaces `PORTAL` and `SESSION` in a frame on another site. It needs its own name, because a
    /// browser may send it together with the normal cookie.
    public static final String FRAME = "carrel_frame";
    /// Indicates that the browser is currently signing in on behalf of a frame.
    public static final String POPUP = "carrel_popup";
    /// Stores the identity provider that the user signed in with, and the hint that identifies the user to that
    /// provider.
    static final String PROVIDER = "carrel_provider";
    /// On the content host, identifies the user for whom the browser's storage was last cleared.
    static final String LAST_USER = "carrel_last_user";
    /// The name prefix of the cookie for one sign-in attempt at a provider. The attempt's ID follows the prefix.
    static final String ATTEMPT = "carrel_attempt_";
    private static final String HOST_ONLY = "__Host-";
    private static final Set<String> FRAMES = Set.of("iframe", "frame");

    private AuthCookies() {}

    public sealed interface Found {
        record One(String value) implements Found {}

        record None() implements Found {}

        /// The request has several cookies with the same name. Carrel sets only one, so another party must have
        /// set the rest. None of them is trusted.
        record Several() implements Found {}

        default Optional<String> one() {
            return this instanceof One(var value) ? Optional.of(value) : Optional.empty();
        }
    }

    /// @param scheme `https` or `http`, as the browser sees it
    public static String nameOn(String scheme, String name) {
        return scheme.equals("https") ? HOST_ONLY + name : name;
    }

    public static Found find(RequestHead head, String name) {
        String wanted = nameOn(head.scheme(), name);
        Optional<String> found = Optional.empty();
        for (String header : head.headers("Cookie")) {
            int at = 0;
            while (at < header.length()) {
                int end = header.indexOf(';', at);
                if (end < 0) end = header.length();
                int equals = header.indexOf('=', at);
                if (equals > 0
                        && equals < end
                        && header.substring(at, equals).strip().equals(wanted)) {
                    if (found.isPresent()) return new Found.Several();
                    found = Optional.of(header.substring(equals + 1, end).strip());
                }
                at = end + 1;
            }
        }
        return found.<Found>map(Found.One::new).orElseGet(Found.None::new);
    }

    /// Returns the names of the request's cookies that start with the prefix, in the form that `find` expects.
    static List<String> names(RequestHead head, String prefix) {
        String fullPrefix = nameOn(head.scheme(), prefix);
        return head.headers("Cookie").stream()
                .flatMap(header -> Stream.of(header.split(";")))
                .map(pair -> pair.split("=", 2)[0].strip())
                .filter(name -> name.startsWith(fullPrefix))
                .map(name -> prefix + name.substring(fullPrefix.length()))
                .toList();
    }

    /// Returns a header that sets a host-only cookie with HttpOnly and SameSite=Lax.
    public static Header set(String scheme, String name, String value, Duration lifetime) {
        String attributes = "; Path=/; Max-Age=" + lifetime.toSeconds() + "; HttpOnly; SameSite=Lax";
        return new Header(
                "Set-Cookie",
                nameOn(scheme, name) + "=" + value + attributes + (scheme.equals("https") ? "; Secure" : ""));
    }

    /// Returns a `Set-Cookie` header for a cookie that also works in a frame on another site. A request for a frame
    /// gets a `Partitioned` cookie (CHIPS). Other requests get a normal cookie.
    ///
    /// Partitioning requires the `Secure` attribute. Over plain HTTP, browsers accept that attribute only from
    /// loopback hosts.
    public static Header setInFrames(RequestHead head, String name, String value, Duration lifetime) {
        Header standard = set(head.scheme(), name, value, lifetime);
        boolean safe = head.scheme().equals("https")
                || head.host().equals("localhost")
                || head.host().endsWith(".localhost");
        if (!isFrame(head) || !safe) return standard;
        String attributes = standard.value().replace("; SameSite=Lax", "; SameSite=None; Partitioned");
        return new Header(standard.name(), attributes.contains("; Secure") ? attributes : attributes + "; Secure");
    }

    /// Returns whether the response will be displayed in a frame.
    public static boolean isFrame(RequestHead head) {
        return head.header("Sec-Fetch-Dest").filter(FRAMES::contains).isPresent();
    }

    public static Header clear(String scheme, String name) {
        return set(scheme, name, "", Duration.ZERO);
    }
}
