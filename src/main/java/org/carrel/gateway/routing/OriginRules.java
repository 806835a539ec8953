package org.carrel.gateway.routing;

import java.util.Optional;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.gateway.http1.KnownField;
import org.carrel.gateway.http1.RawRequest;

/// Protects sessions against cross-site request forgery, which is possible because browsers attach cookies to requests
/// from any page.
///
/// The gateway cannot leave this protection to the apps. Some apps never check the `Origin` header. Others skip the
/// check when a request carries the app's token, which Carrel adds.
final class OriginRules {
    private OriginRules() {}

    /// Returns the reason for rejecting the request, or empty if the request is allowed.
    static Optional<String> check(RawRequest request, AuthMethod credential, String scheme) {
        int originCount = request.fields().occurrences(KnownField.ORIGIN);
        if (originCount > 1) return Optional.of("the request has more than one Origin header");
        boolean sameOrigin = originCount == 1
                && request.fields()
                        .singleValue(KnownField.ORIGIN)
                        .orElseThrow()
                        .equals(scheme + "://" + request.authority());
        if (!request.upgrade().isEmpty()) {
            if (originCount == 1 && !sameOrigin) return Optional.of("cross-origin upgrade requests are not allowed");
            if (originCount == 0 && credential == AuthMethod.COOKIE)
                return Optional.of("an HTTP upgrade request that uses a cookie must have an Origin header");
            return Optional.empty();
        }
        if (credential != AuthMethod.COOKIE || isSafe(request)) return Optional.empty();
        if (originCount == 1 && !sameOrigin && !isSameOriginWithNullOrigin(request))
            return Optional.of("cross-origin requests that change data are not allowed");
        if (originCount == 0 && isCrossOrigin(request))
            return Optional.of("cross-site requests that change data are not allowed");
        return Optional.empty();
    }

    private static boolean isSafe(RawRequest request) {
        return request.isMethod("GET") || request.isMethod("HEAD") || request.isMethod("OPTIONS");
    }

    /// Detects a same-origin request that has `Origin: null`. Forms send that value under `Referrer-Policy:
    /// no-referrer`. This method relies on `Sec-Fetch-Site` instead, which pages cannot forge. Source: Fetch
    /// standard, "append a request Origin header".
    private static boolean isSameOriginWithNullOrigin(RawRequest request) {
        return request.fields()
                        .singleValue(KnownField.ORIGIN)
                        .filter("null"::equals)
                        .isPresent()
                && request.fields()
                        .singleValue(KnownField.SEC_FETCH_SITE)
                        .filter("same-origin"::equals)
                        .isPresent();
    }

    /// Returns whether `Sec-Fetch-Site` says that the request came from another web origin. Returns false if the
    /// header is missing, as it is in older browsers.
    private static boolean isCrossOrigin(RawRequest request) {
        if (request.fields().occurrences(KnownField.SEC_FETCH_SITE) == 0) return false;
        Optional<String> site = request.fields().singleValue(KnownField.SEC_FETCH_SITE);
        return !(site.isPresent()
                && (site.get().equals("same-origin") || site.get().equals("none")));
    }
}
