package org.carrel.auth;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;

/// Reads and writes our cookies. On https their names begin with `__Host-`, so that no other host can set them.
public final class AuthCookies {
    public static final String PORTAL = "carrel_portal";
    public static final String SESSION = "carrel_session";
    public static final String VERIFIER = "carrel_verifier";
    public static final String VISITOR = "carrel_visitor";
    /// In place of `PORTAL` and `SESSION` within others' pages. A name of its own, since a browser may send both.
    public static final String FRAME = "carrel_frame";
    /// this browser signs in for a frame just now
    public static final String POPUP = "carrel_popup";
    /// by which provider somebody signed in, and how it knows them
    static final String PROVIDER = "carrel_provider";
    /// of one attempt to sign in there, with its name behind
    static final String ATTEMPT = "carrel_attempt_";
    private static final String HOST_ONLY = "__Host-";
    private static final Set<String> FRAMES = Set.of("iframe", "frame");

    private AuthCookies() {}

    public sealed interface Found {
        record One(String value) implements Found {}

        record None() implements Found {}

        /// Two of one name: somebody set one beside ours. Neither is believed.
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

    /// @return our cookies whose names begin so, as `find` wants them
    static List<String> names(RequestHead head, String prefix) {
        String begin = nameOn(head.scheme(), prefix);
        return head.headers("Cookie").stream()
                .flatMap(header -> Stream.of(header.split(";")))
                .map(pair -> pair.split("=", 2)[0].strip())
                .filter(name -> name.startsWith(begin))
                .map(name -> prefix + name.substring(begin.length()))
                .toList();
    }

    /// HttpOnly, SameSite=Lax, for this host only.
    public static Header set(String scheme, String name, String value, Duration life) {
        String attributes = "; Path=/; Max-Age=" + life.toSeconds() + "; HttpOnly; SameSite=Lax";
        return new Header(
                "Set-Cookie",
                nameOn(scheme, name) + "=" + value + attributes + (scheme.equals("https") ? "; Secure" : ""));
    }

    /// The same for who may come to an app within somebody else's page: there browsers keep
    /// cookies for that page's site alone. Elsewhere nothing is different. Source: CHIPS, `Partitioned`; browsers
    /// take `Secure` over plain http from loopback only.
    public static Header setInFrames(RequestHead head, String name, String value, Duration life) {
        Header usual = set(head.scheme(), name, value, life);
        boolean safe = head.scheme().equals("https")
                || head.host().equals("localhost")
                || head.host().endsWith(".localhost");
        if (!isFrame(head) || !safe) return usual;
        String attributes = usual.value().replace("; SameSite=Lax", "; SameSite=None; Partitioned");
        return new Header(usual.name(), attributes.contains("; Secure") ? attributes : attributes + "; Secure");
    }

    /// Whether the answer is shown within another page.
    public static boolean isFrame(RequestHead head) {
        return head.header("Sec-Fetch-Dest").filter(FRAMES::contains).isPresent();
    }

    public static Header clear(String scheme, String name) {
        return set(scheme, name, "", Duration.ZERO);
    }
}
