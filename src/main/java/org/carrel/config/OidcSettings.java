package org.carrel.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// OpenID Connect.
/// @param issuer     as the provider writes it; its discovery document lies below
/// @param secretFile of the client; empty: a public client, which has PKCE alone
/// @param username   claim that holds the name of a newcomer
/// @param groups     where the groups are: names of fields, from the outside in
/// @param portal     address by which browsers reach the portal, where it can't be told from `hosts`
/// @param sessionTokens sessions get an access token of their user's
public record OidcSettings(
        URI issuer,
        String clientId,
        Optional<Path> secretFile,
        List<String> scopes,
        String username,
        List<String> groups,
        Optional<URI> portal,
        boolean sessionTokens)
        implements ProviderSettings.Way {
    private static final Pattern PORTAL = Pattern.compile("https?://[a-z0-9.\\[\\]:-]+");
    private static final Pattern ISSUER = Pattern.compile("https?://[^\\s/@?#]+(/[^\\s?#]*)?");

    /// those of this kind
    public static Stream<OidcSettings> of(List<ProviderSettings> providers) {
        return providers.stream()
                .map(ProviderSettings::way)
                .filter(OidcSettings.class::isInstance)
                .map(OidcSettings.class::cast);
    }

    static OidcSettings read(SectionReader section, Path base) {
        for (String needed : List.of("issuer", "client-id"))
            if (!section.has(needed)) section.error(needed, "is missing");
        return new OidcSettings(
                section.value("issuer", OidcSettings::issuer).orElse(URI.create("https://missing.invalid")),
                section.string("client-id").orElse("missing"),
                section.file("client-secret-file", base),
                section.list("scopes", String::strip).orElse(List.of("openid", "profile", "email")),
                section.string("username").orElse("preferred_username"),
                section.value("groups-from", text -> List.of(text.split("\\."))).orElse(List.of("groups")),
                section.value("portal", OidcSettings::portal),
                section.flag("session-tokens"));
    }

    private static URI portal(String text) {
        if (!PORTAL.matcher(text).matches())
            throw new InvalidValueException("must be a URL without a path, such as https://r.lab.example", text);
        return URI.create(text);
    }

    private static URI issuer(String text) {
        if (!ISSUER.matcher(text).matches())
            throw new InvalidValueException("must be a URL such as https://login.lab.example/realms/lab", text);
        return URI.create(text);
    }
}
