package org.carrel.auth.oidc;

import com.nimbusds.jwt.JWTClaimsSet;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;

/// Models how real identity providers differ, according to their documentation and public bug reports.
public enum OidcVendor {
    /// Sends nothing optional.
    MINIMAL,
    /// Dates tokens five minutes back (openid/AppAuth-iOS#264), and never sends `email_verified`.
    ENTRA,
    /// Has no `preferred_username`, `auth_time` or sign-out, and rejects `offline_access` (int128/kubelogin#405).
    GOOGLE,
    /// Sends groups only for the scope `groups`.
    OKTA,
    /// Has no `preferred_username`. Its issuer ends with a slash, and its custom claims are named by URLs.
    AUTH0,
    /// Always sends a refresh token, and names groups by their paths.
    KEYCLOAK;

    void adapt(JWTClaimsSet.Builder claims, Map<String, String> request) {
        if (this == MINIMAL) return;
        Instant now = Instant.now();
        claims.claim("email", "ada@lab.example");
        if (this != ENTRA) claims.claim("email_verified", true);
        if (this != GOOGLE && request.containsKey("max_age")) claims.claim("auth_time", now.getEpochSecond());
        Date backdated = Date.from(now.minusSeconds(300));
        switch (this) {
            case ENTRA ->
                claims.issueTime(backdated).notBeforeTime(backdated).claim("groups", List.of("GROUP-OBJECT-ID"));
            case GOOGLE ->
                claims.claim("preferred_username", null).claim("sid", null).claim("hd", "lab.example");
            case OKTA -> claims.claim("groups", hasScope(request, "groups") ? List.of("Statistics") : null);
            case AUTH0 ->
                claims.claim("preferred_username", null).claim("https://lab.example/roles", List.of("Statistics"));
            case KEYCLOAK -> claims.claim("groups", List.of("/staff/statistics"));
            case MINIMAL -> {}
        }
    }

    boolean rejects(Map<String, String> request) {
        return this == GOOGLE && hasScope(request, "offline_access");
    }

    /// Returns whether the provider issues a refresh token to a user who has signed in before.
    boolean sendsRefreshToken(Map<String, String> request) {
        if (this == GOOGLE)
            return "offline".equals(request.get("access_type"))
                    && request.getOrDefault("prompt", "").contains("consent");
        return this == KEYCLOAK || hasScope(request, "offline_access");
    }

    private static boolean hasScope(Map<String, String> request, String scope) {
        return List.of(request.get("scope").split(" ")).contains(scope);
    }
}
