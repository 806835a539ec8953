package org.carrel.gateway.routing;

import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.auth.identity.Identities.Identity.Known;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.domain.route.ContentPath;
import org.carrel.domain.route.Origin;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.http1.BadMessageException;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.session.access.PublishedApis;

/// Recognizes the permitted calls to published APIs. The portal answers all other requests below `/content/`, and
/// explains why a call is refused.
final class ApiCallRouter {
    /// Older clients send a key without a scheme.
    private static final Pattern KEY = Pattern.compile("(?is)(Key|Bearer)\\s.*|\\S+");

    private ApiCallRouter() {}

    /// Routes a request to a handler on the portal's origin.
    interface PageRouter {
        RoutingDecision route(Handler handler) throws BadMessageException;
    }

    static RoutingDecision route(GatewayContext parts, ClientIdentity client, RawRequest request, PageRouter pages)
            throws BadMessageException {
        ContentPath path = ContentPath.parse(request.path()).orElse(null);
        if (path == null || path.version().isPresent()) return pages.route(parts.pages::portal);
        PublishedApis.Api api = parts.apis.find(path.name()).orElse(null);
        if (api == null) return pages.route(parts.pages::portal);

        String scheme = client.scheme(request);
        CorsGrant cors = CorsGrant.of(parts, api, request, scheme);
        // A browser sends no key with a preflight request.
        if (cors.answersPreflight(request)) return new RoutingDecision.Reply(cors.preflight());
        Optional<Known> caller = caller(client, request).filter(it -> api.admits(it.principal()));
        if (caller.isEmpty()) return pages.route(cors.addToErrorsOf(parts.pages::portal));
        if (path.rest().isEmpty()) return new RoutingDecision.Reply(cors.addTo(addSlash(request)));
        return new RoutingDecision.Call(api, caller.get(), path.prefix(), scheme, client.remote(request), cors);
    }

    /// A cookie never identifies a caller, because any web page could make a browser send it.
    /// @return empty for an invalid key, and for a browser that must use the app's own origin
    private static Optional<Known> caller(ClientIdentity client, RawRequest request) {
        if (request.fields().occurrences(KnownField.AUTHORIZATION) > 0) {
            Identity identity = client.identify(request, Origin.PORTAL);
            if (identity instanceof Known known && known.authMethod() == AuthMethod.TOKEN) return Optional.of(known);
            if (identity instanceof Identity.Refused || hasKey(request)) return Optional.empty();
        }
        return request.isDocument() || !asksForData(request) ? Optional.empty() : Optional.of(Known.ANYBODY);
    }

    /// Other schemes, such as `Basic`, may be meant for a reverse proxy.
    private static boolean hasKey(RawRequest request) {
        return request.fields()
                .singleValue(KnownField.AUTHORIZATION)
                .map(value -> KEY.matcher(value).matches())
                .orElse(true);
    }

    /// The portal's pages trust the scripts and styles of their own origin, so a public API must not supply any.
    /// Browsers omit this header over plain HTTP, so `ResponseRewrite` also checks the type of the response.
    private static boolean asksForData(RawRequest request) {
        String destination =
                request.fields().singleValue(KnownField.SEC_FETCH_DEST).orElse("empty");
        return destination.equals("empty") || destination.equals("image") || request.isWebSocket();
    }

    private static Answer.Whole addSlash(RawRequest request) {
        String query = request.query().isEmpty() ? "" : "?" + request.query();
        return ApiCallErrors.sandboxed(Answer.redirect(308, request.path() + "/" + query));
    }
}
