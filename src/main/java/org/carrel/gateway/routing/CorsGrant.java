package org.carrel.gateway.routing;

import java.util.List;
import java.util.regex.Pattern;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Header;
import org.carrel.gateway.context.GatewayContext;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.session.access.PublishedApis;

/// The permission for one web origin to read the responses of a published API (ADR 117). It never includes
/// credentials, so a browser hides any response to a request with cookies. Source: Fetch standard, "CORS protocol".
public record CorsGrant(List<Header> headers) {
    static final CorsGrant NONE = new CorsGrant(List.of());

    /// The response repeats the origin. This also keeps an origin apart from the GUIDs in an API's list.
    private static final Pattern ORIGIN = Pattern.compile("null|[a-z][a-z0-9+.-]{0,31}://[!-~]{1,260}");

    /// Each response is checked again, so a cached preflight does not let a removed origin read anything.
    private static final String PREFLIGHT_SECONDS = "600";

    static CorsGrant of(GatewayContext parts, PublishedApis.Api api, RawRequest request, String scheme) {
        String origin = request.fields().singleValue(KnownField.ORIGIN).orElse(null);
        if (origin == null || !ORIGIN.matcher(origin).matches()) return NONE;
        boolean isAllowed = api.allowsOrigin(origin)
                || parts.addresses
                        .get()
                        .idOfOrigin(origin, scheme, request.authority())
                        .filter(id -> api.allowsPagesOf(id, parts.views.current()))
                        .isPresent();
        return isAllowed
                ? new CorsGrant(List.of(
                        new Header("Access-Control-Allow-Origin", origin),
                        new Header("Access-Control-Expose-Headers", "*")))
                : NONE;
    }

    boolean answersPreflight(RawRequest request) {
        return !headers.isEmpty()
                && request.isMethod("OPTIONS")
                && request.fields().has("access-control-request-method");
    }

    /// The wildcard does not cover `Authorization`.
    Answer.Whole preflight() {
        return addTo(Answer.empty(204))
                .with("Access-Control-Allow-Methods", "*")
                .with("Access-Control-Allow-Headers", "Authorization, *")
                .with("Access-Control-Max-Age", PREFLIGHT_SECONDS);
    }

    public Answer.Whole addTo(Answer.Whole answer) {
        Answer.Whole result = answer.with("Vary", "Origin");
        for (Header header : headers) result = result.with(header.name(), header.value());
        return result;
    }

    /// Lets a page read why the portal refused its call, but no other response of the portal.
    Handler addToErrorsOf(Handler portal) {
        if (headers.isEmpty()) return portal;
        return request -> {
            Answer answer = portal.answer(request);
            return answer instanceof Answer.Whole whole && whole.status() >= 400 ? addTo(whole) : answer;
        };
    }
}
