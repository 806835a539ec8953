package org.carrel.auth.oidc;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.carrel.config.OidcSettings;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.Subject;

/// Finds a user's name and groups in the claims that the settings name.
record ClaimsReader(OidcSettings settings) {
    /// Whether a userinfo request is unnecessary.
    boolean isComplete(UserClaims claims) {
        return claims.text(settings.username()).isPresent()
                && !lacksGroups(claims)
                && claims.violating(settings.allow()).isEmpty()
                // The userinfo response may reveal that the address in the ID token is unverified.
                && (settings.allow().domains().isEmpty()
                        || claims.text("email_verified").isPresent());
    }

    boolean lacksGroups(UserClaims claims) {
        return claims.values(settings.groups()).isEmpty() && !claims.isWithheld(settings.groups());
    }

    /// @throws IllegalArgumentException if there is no user name; the message is for administrators
    Claims atSignIn(Subject subject, UserClaims claims) {
        // Google, and Dex in front of LDAP, send no `preferred_username`.
        boolean mayUseEmail = settings.username().equals(OidcSettings.DEFAULT_USERNAME);
        String name = claims.text(settings.username())
                .or(() -> claims.trustedEmail().filter(_ -> mayUseEmail))
                .orElseThrow(() -> new IllegalArgumentException("the identity provider did not send the claim `"
                        + settings.username() + "`; add the claim at the provider, or set `username`"
                        + " to one of the claims that the provider sent: "
                        + claims.all().keySet()));
        return new Claims(subject, name, lacksGroups(claims) ? Optional.of(Set.of()) : groups(claims));
    }

    /// For an existing user, so no name is needed.
    /// @param hasIdToken a refresh need not return one (OpenID Connect Core 1.0, section 12.2); missing groups are
    ///                   then unknown rather than empty
    Claims atRefresh(Subject subject, UserClaims claims, boolean hasIdToken) {
        return new Claims(
                subject, subject.id(), hasIdToken && lacksGroups(claims) ? Optional.of(Set.of()) : groups(claims));
    }

    private Optional<Set<String>> groups(UserClaims claims) {
        return claims.values(settings.groups()).map(names -> {
            Set<String> groups = new HashSet<>();
            names.forEach(name -> addWithOuter(name, groups));
            return groups;
        });
    }

    /// Keycloak names the innermost group only, `/staff/stats`: its members are in `/staff` too.
    private static void addWithOuter(String group, Set<String> groups) {
        groups.add(group);
        if (!group.startsWith("/")) return;
        for (int end = group.lastIndexOf('/'); end > 0; end = group.lastIndexOf('/', end - 1))
            groups.add(group.substring(0, end));
    }
}
