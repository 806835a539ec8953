package org.carrel.gateway;

import java.util.Optional;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.RawRequest;
import org.carrel.base.http.Request.Proof;

/// Which page may cause which request to a session. Browsers send cookies along with whatever any page asks of them;
/// workloads don't check, and some stop checking when we inject their token.
final class OriginRules {
    private OriginRules() {}

    /// @return why it is refused; empty when it isn't
    static Optional<String> objection(RawRequest request, Proof proof, String scheme) {
        int given = request.fields().times(KnownField.ORIGIN);
        if (given > 1) return Optional.of("the request has more than one Origin header");
        boolean own = given == 1
                && request.fields().only(KnownField.ORIGIN).orElseThrow().equals(scheme + "://" + request.authority());
        if (!request.upgrade().isEmpty()) {
            if (given == 1 && !own) return Optional.of("cross-origin upgrade requests are not allowed");
            if (given == 0 && proof == Proof.COOKIE)
                return Optional.of("an HTTP upgrade request that uses a cookie must have an Origin header");
            return Optional.empty();
        }
        if (proof != Proof.COOKIE || isSafe(request)) return Optional.empty();
        if (given == 1 && !own && !isOwnUnnamed(request))
            return Optional.of("cross-origin requests that change data are not allowed");
        if (given == 0 && isFromElsewhere(request))
            return Optional.of("cross-site requests that change data are not allowed");
        return Optional.empty();
    }

    private static boolean isSafe(RawRequest request) {
        return request.isMethod("GET") || request.isMethod("HEAD") || request.isMethod("OPTIONS");
    }

    /// A page that tells nobody where it is, as with `Referrer-Policy: no-referrer`, sends its forms with `null`. No
    /// page can write what the browser says beside it. Source: Fetch standard, "append a request Origin header"
    private static boolean isOwnUnnamed(RawRequest request) {
        return request.fields().only(KnownField.ORIGIN).filter("null"::equals).isPresent()
                && request.fields()
                        .only(KnownField.SEC_FETCH_SITE)
                        .filter("same-origin"::equals)
                        .isPresent();
    }

    /// Older browsers don't send it.
    private static boolean isFromElsewhere(RawRequest request) {
        if (request.fields().times(KnownField.SEC_FETCH_SITE) == 0) return false;
        Optional<String> site = request.fields().only(KnownField.SEC_FETCH_SITE);
        return !(site.isPresent()
                && (site.get().equals("same-origin") || site.get().equals("none")));
    }
}
