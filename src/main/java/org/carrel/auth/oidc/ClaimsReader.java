package org.carrel.auth.oidc;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.carrel.config.OidcSettings;
import org.carrel.domain.user.Author;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.Subject;

/// Reads a user's name and groups from the configured claims.
record ClaimsReader(OidcSettings settings) {
    /// Returns whether all required claims are present, so that no userinfo request is needed.
    boolean isComplete(UserClaims claims) {
        return claims.text(settings.username()).isPresent()
                && !lacksGroups(claims)
                && claims.findViolation(settings.allow()).isEmpty()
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
        return new Claims(subject, name, lacksGroups(claims) ? Optional.of(Set.of()) : groups(claims), author(claims));
    }

    /// Reads the claims after a token refresh. The user already exists, so no name is required.
    /// @param hasIdToken whether the response had an ID token, which is optional (OpenID Connect Core 1.0, section
    ///     12.2). Without an ID token, missing groups are treated as unknown rather than empty
    Claims atRefresh(Subject subject, UserClaims claims, boolean hasIdToken) {
        return new Claims(
                subject,
                subject.id(),
                hasIdToken && lacksGroups(claims) ? Optional.of(Set.of()) : groups(claims),
                author(claims));
    }

    /// Source of the claims' names: OpenID Connect Core 1.0, section 5.1.
    private static Author author(UserClaims claims) {
        String parts = claims.text("given_name").orElse("") + " "
                + claims.text("family_name").orElse("");
        return new Author(
                claims.text("name").orElse(parts), claims.trustedEmail().orElse(""));
    }

    private Optional<Set<String>> groups(UserClaims claims) {
        return claims.values(settings.groups()).map(names -> {
            Set<String> groups = new HashSet<>();
            names.forEach(name -> addWithParents(name, groups));
            return groups;
        });
    }

    /// Adds a group and its parent groups. Keycloak sends only the innermost group, such as `/staff/stats`, whose
    /// members also belong to `/staff`.
    private static void addWithParents(String group, Set<String> groups) {
        groups.add(group);
        if (!group.startsWith("/")) return;
        for (int end = group.lastIndexOf('/'); end > 0; end = group.lastIndexOf('/', end - 1))
            groups.add(group.substring(0, end));
    }
}
