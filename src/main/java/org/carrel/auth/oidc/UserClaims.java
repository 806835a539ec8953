package org.carrel.auth.oidc;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.carrel.config.AllowRule;

/// The claims of an ID token, together with those of a userinfo response.
record UserClaims(Map<String, Object> all) {
    /// Returns the values of a claim, or empty if the claim is missing.
    /// @param name the claim's name. A dot selects a field of a nested object, unless the dot is part of a name
    ///     such as Auth0's `https://lab.example/roles`
    Optional<List<String>> values(String name) {
        return find(all, name)
                .map(value -> (value instanceof Collection<?> several ? several : List.of(value))
                        .stream()
                                .filter(it -> it instanceof String || it instanceof Number || it instanceof Boolean)
                                .map(Object::toString)
                                .toList());
    }

    /// @return empty unless the claim has exactly one value
    Optional<String> text(String name) {
        return values(name)
                .filter(it -> it.size() == 1)
                .map(it -> it.getFirst().strip())
                .filter(it -> !it.isEmpty());
    }

    /// Returns the email address unless it is marked as unverified. A missing `email_verified` claim counts as
    /// verified. Providers such as Entra ID omit that claim, because administrators assign their addresses.
    Optional<String> trustedEmail() {
        return text("email").filter(_ -> text("email_verified").orElse("true").equalsIgnoreCase("true"));
    }

    /// Returns whether the provider sent a reference instead of the claim (OpenID Connect Core 1.0, section 5.6.2).
    /// Entra ID does this if a claim has too many values.
    boolean isWithheld(String name) {
        return values("_claim_names." + name).isPresent();
    }

    /// Returns the name of the first claim that violates the rule.
    Optional<String> findViolation(AllowRule rule) {
        boolean isInDomain = trustedEmail()
                .map(email -> email.toLowerCase(Locale.ROOT))
                .filter(email -> rule.domains().stream().anyMatch(domain -> email.endsWith("@" + domain)))
                .isPresent();
        if (!rule.domains().isEmpty() && !isInDomain) return Optional.of("email");
        return rule.claims().entrySet().stream()
                .filter(it -> values(it.getKey()).orElse(List.of()).stream().noneMatch(it.getValue()::contains))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static Optional<Object> find(Map<?, ?> fields, String name) {
        Optional<Object> found = Optional.ofNullable(fields.get(name));
        for (int dot = name.indexOf('.'); found.isEmpty() && dot >= 0; dot = name.indexOf('.', dot + 1))
            if (fields.get(name.substring(0, dot)) instanceof Map<?, ?> inner)
                found = find(inner, name.substring(dot + 1));
        return found;
    }
}
