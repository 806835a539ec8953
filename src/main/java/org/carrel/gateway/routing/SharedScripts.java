package org.carrel.gateway.routing;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.auth.AuthCookies;
import org.carrel.base.http.Answer;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.session.SessionId;
import org.carrel.gateway.context.CompressionCache;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.http1.HeaderFields;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.gateway.http1.StaticText;

/// Gives an editor's scripts the same address in all sessions, so that browsers download them once (ADR 101).
///
/// The browser still requests each script from its session. The gateway reads the session's response, and redirects
/// to an address that contains the digest of the body. A page therefore runs only the bytes that its own session
/// has sent, whatever other sessions have put into the cache of the gateway or the browser.
public final class SharedScripts {
    public static final String CONTENT_TYPE = "text/javascript; charset=utf-8";

    /// The query of a request that must not be redirected again.
    private static final String DIRECT_QUERY = "direct";
    /// The toolbar (`bar.js`) sets this cookie if it cannot load the probe.
    private static final String DIRECT_COOKIE = "carrel_direct";

    private static final String PROBE = "probe.js";
    private static final Pattern REFERER = Pattern.compile("https?://([^/]+)(/[^?]*).*");

    private final GatewayContext parts;

    public SharedScripts(GatewayContext parts) {
        this.parts = parts;
    }

    /// Returns the address of an empty script, with which a page tests whether it can load shared scripts. Returns
    /// empty if the page will not use any.
    public Optional<String> probe(RawRequest request, RoutingDecision.Proxy to, ProxyRules rules) {
        return isAvailable(request, to, rules) ? Optional.of(baseAddress(to) + PROBE) : Optional.empty();
    }

    /// Returns whether a request to a session may be redirected.
    public boolean includes(RawRequest request, RoutingDecision.Proxy to, ProxyRules rules) {
        String path = to.destination().stripPrefix(request.path());
        return rules.sharedScripts().stream().anyMatch(path::startsWith)
                && !request.query().equals(DIRECT_QUERY)
                && isClassicScript(request.fields())
                && referringSession(request)
                        .filter(page -> page.id().equals(to.destination().id()))
                        .isPresent()
                && isAvailable(request, to, rules);
    }

    private boolean isAvailable(RawRequest request, RoutingDecision.Proxy to, ProxyRules rules) {
        if (rules.sharedScripts().isEmpty() || to.isShared() || hasOlderGateway()) return false;
        String cookies = request.fields().joinedValues("cookie");
        // In another site's frame, the toolbar may be unable to set its cookie.
        if (cookies.contains(DIRECT_COOKIE + "=") || cookies.contains(AuthCookies.FRAME + "=")) return false;
        if (!to.destination().ownOrigin()) return true;
        // A worker cannot come from another host, and only Sec-Fetch-Dest identifies a worker. An authenticating
        // proxy would require a sign-in on the shared host.
        return parts.addresses.get().scriptHost().isPresent()
                && request.fields().has("sec-fetch-dest")
                && parts.identities.proxyHeaders().isEmpty();
    }

    /// A load balancer could send the redirected request to a gateway that does not know the address.
    /// COMPAT(0.10.0): An older gateway does not serve shared scripts.
    private boolean hasOlderGateway() {
        return MinimumVersion.V0_11.isMissedByAGateway(parts.views.current());
    }

    /// Modules and workers resolve relative addresses against the target of a redirect, but classic scripts do not.
    /// Browsers omit the `Sec-Fetch` headers over plain HTTP.
    private static boolean isClassicScript(HeaderFields fields) {
        if (!fields.has("sec-fetch-dest")) return !fields.has("origin") && !fields.has("service-worker");
        return fields.joinedValues("sec-fetch-dest").equals("script")
                && fields.joinedValues("sec-fetch-mode").equals("no-cors");
    }

    /// Returns the redirect to a script that the session has just sent, and allows the browser to follow it.
    public Answer.Whole redirect(RawRequest request, RoutingDecision.Proxy to, String digest, boolean isLongLived) {
        parts.scriptGrants.add(to.destination().id(), to.asked().remote(), digest);
        return Answer.redirect(307, baseAddress(to) + digest + to.destination().stripPrefix(request.path()))
                .with("Cache-Control", isLongLived ? "private, max-age=3600" : "no-store")
                .with("Vary", "Cookie, Sec-Fetch-Mode");
    }

    private String baseAddress(RoutingDecision.Proxy to) {
        if (!to.destination().ownOrigin()) return Addresses.SCRIPT_PREFIX;
        String port = Addresses.portIn(to.asked().authority());
        return "//" + parts.addresses.get().scriptHost().orElseThrow() + port + Addresses.SCRIPT_PREFIX;
    }

    /// Serves a shared address. Without a grant, as after a restart or on another gateway, the browser is sent back
    /// to its session.
    /// @param path the digest, followed by the script's path in the session
    RoutingDecision route(ClientIdentity client, RawRequest request, String path) {
        Optional<Destination.InSession> page = referringSession(request).filter(_ -> isClassicScript(request.fields()));
        if (page.isPresent() && path.equals(PROBE)) return uncached(Answer.of(200, CONTENT_TYPE, new byte[0]));
        int slash = path.indexOf('/');
        if (page.isEmpty() || slash < 0)
            return uncached(Answer.text(404, "404: this address serves scripts only to the pages of sessions\n"));
        SessionId session = page.get().id();
        String digest = path.substring(0, slash);
        if (StaticText.allowsGzip(request) && parts.scriptGrants.redeem(session, client.remote(request), digest)) {
            Optional<CompressionCache.Body> script = parts.compression.open(digest);
            if (script.isPresent()) return new RoutingDecision.Script(script.get());
        }
        String origin = page.get().ownOrigin()
                ? parts.addresses.get().originFor(session, client.scheme(request), request.authority())
                : "";
        return uncached(Answer.redirect(
                307, origin + Addresses.SESSION_PREFIX + session + path.substring(slash) + "?" + DIRECT_QUERY));
    }

    private static RoutingDecision uncached(Answer.Whole answer) {
        return new RoutingDecision.Reply(answer.with("Cache-Control", "no-store"));
    }

    private Optional<Destination.InSession> referringSession(RawRequest request) {
        Matcher url = REFERER.matcher(request.fields().joinedValues("referer"));
        if (!url.matches()) return Optional.empty();
        Destination page = parts.addresses.get().locate(Addresses.hostIn(url.group(1)), url.group(1), url.group(2), "");
        return page instanceof Destination.InSession session ? Optional.of(session) : Optional.empty();
    }
}
