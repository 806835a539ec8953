package org.carrel.auth.oidc;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.config.OidcSettings;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.Subject;

/// Finds the name and the groups in what a provider tells of somebody.
/// @param username name of the claim
/// @param groups   where they are: names of fields, from the outside in
record ClaimsReader(String username, List<String> groups) {
    /// Entra ID's word for claims that it keeps back because they are too many
    private static final String ELSEWHERE = "_claim_names";

    static ClaimsReader of(OidcSettings settings) {
        return new ClaimsReader(settings.username(), settings.groups());
    }

    /// Whether nothing more is to be asked for.
    boolean isWhole(Map<String, Object> told) {
        return told.get(username) instanceof String && (groups(told).isPresent() || areElsewhere(told));
    }

    /// @param told by all that the provider could be asked: groups that aren't there are none, but for those that it
    /// says
    ///             are elsewhere
    /// @throws IllegalArgumentException when nobody can be known by it; the message is for administrators
    Claims claims(Subject subject, Map<String, Object> told) {
        if (!(told.get(username) instanceof String name) || name.isBlank())
            throw new IllegalArgumentException("the identity provider did not send the claim `" + username
                    + "`; add the claim at the provider, or set `username`"
                    + " to one of the claims that the provider sent: " + told.keySet());
        Optional<Set<String>> found = groups(told);
        return new Claims(
                subject, name.strip(), found.isPresent() || areElsewhere(told) ? found : Optional.of(Set.of()));
    }

    /// The same of somebody who is a user already, so that no name is needed.
    /// @param byIdToken whether an ID token was among it. A refresh needn't bring one (OpenID Connect Core 1.0,
    ///                  section 12.2), and groups that are missing without it aren't told, rather than none
    Claims later(Subject subject, Map<String, Object> told, boolean byIdToken) {
        Optional<Set<String>> found = groups(told);
        return new Claims(
                subject,
                subject.id(),
                found.isEmpty() && byIdToken && !areElsewhere(told) ? Optional.of(Set.of()) : found);
    }

    private boolean areElsewhere(Map<String, Object> told) {
        return told.get(ELSEWHERE) instanceof Map<?, ?> names && names.containsKey(groups.getFirst());
    }

    private Optional<Set<String>> groups(Map<String, Object> told) {
        Object at = told;
        for (String field : groups) {
            if (!(at instanceof Map<?, ?> fields) || !fields.containsKey(field)) return Optional.empty();
            at = fields.get(field);
        }
        Collection<?> names =
                at instanceof Collection<?> several ? several : at instanceof String one ? List.of(one) : List.of();
        Set<String> groups = new HashSet<>();
        for (Object name : names) if (name instanceof String group) addWithOuter(group, groups);
        return Optional.of(groups);
    }

    /// Keycloak names the innermost group only, `/staff/stats`: its members are in `/staff` too.
    private static void addWithOuter(String group, Set<String> groups) {
        groups.add(group);
        if (!group.startsWith("/")) return;
        for (int end = group.lastIndexOf('/'); end > 0; end = group.lastIndexOf('/', end - 1))
            groups.add(group.substring(0, end));
    }
}
