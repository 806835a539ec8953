package org.carrel.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;

/// OpenID Connect.
/// @param issuer     as the provider writes it; its discovery document lies below
/// @param secretFile of the client; empty: a public client, which has PKCE alone
/// @param username   claim that holds the name of a newcomer
/// @param groups     claim that holds the groups
/// @param portal     address by which browsers reach the portal, where it can't be told from `hosts`
/// @param sessionTokens sessions get an access token of their user's
/// @param caFile     PEM; the CA of the provider's certificate; empty: the machine's trust store
/// @param parameters added to each authorization request
/// @param confirmBySignIn a new sign-in confirms a user's identity even without `auth_time` (ADR 61)
public record OidcSettings(
        URI issuer,
        String clientId,
        Optional<Path> secretFile,
        List<String> scopes,
        String username,
        String groups,
        Optional<URI> portal,
        boolean sessionTokens,
        Optional<Path> caFile,
        AllowRule allow,
        Map<String, String> parameters,
        boolean confirmBySignIn)
        implements ProviderSettings.Way {
    public static final String DEFAULT_USERNAME = "preferred_username";
    private static final int MAX_PARAMETERS = 16;
    /// The security of the code flow depends on these.
    private static final Pattern RESERVED_PARAMETER = Pattern.compile(
            "client_id|redirect_uri|response_(type|mode)|scope|state|nonce|code_challenge(_method)?|request(_uri)?|max_age");
    /// Anybody can get an account at these. The tenant is the one of personal Microsoft accounts.
    private static final Pattern PUBLIC_ISSUER = Pattern.compile(
            "https://(accounts\\.google\\.com|gitlab\\.com|orcid\\.org|cilogon\\.org|appleid\\.apple\\.com"
                    + "|[^/]+\\.auth0\\.com|login\\.microsoftonline\\.com/9188040d-6c67-4c5b-b112-36a304b66dad)(/.*)?");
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
                section.string("username").orElse(DEFAULT_USERNAME),
                section.string("groups-from").orElse("groups"),
                section.value("portal", OidcSettings::portal),
                section.flag("session-tokens"),
                section.file("ca-file", base),
                AllowRule.read(section),
                parameters(section),
                section.flag("confirm-by-sign-in"));
    }

    @Override
    public List<Path> files() {
        return caFile.stream().toList();
    }

    /// Whether Carrel requests a refresh token that outlasts the user's session at the provider.
    public boolean isOffline() {
        return scopes.contains("offline_access") || "offline".equals(parameters.get("access_type"));
    }

    /// Risks of valid settings, for `carrel check`.
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        boolean isGoogle = "accounts.google.com".equals(issuer.getHost());
        if (allow.equals(AllowRule.EVERYBODY)
                && PUBLIC_ISSUER.matcher(issuer.toString()).matches())
            warnings.add("anybody with an account at " + issuer.getHost()
                    + " can sign in, unless the provider restricts" + " this client; add `allow: "
                    + (isGoogle ? "{claims: {hd: YOUR-DOMAIN}}`" : "{domains: [YOUR-DOMAIN]}`"));
        // Keycloak sends a refresh token without being asked.
        if (!isOffline() && !issuer.getPath().contains("/realms/"))
            warnings.add("no refresh token is requested, so users who are disabled at the provider may keep their"
                    + " sign-ins and tokens; add "
                    + (isGoogle
                            ? "`parameters: {access_type: offline, prompt: consent}`"
                            : "offline_access to `scopes`"));
        return warnings;
    }

    private static Map<String, String> parameters(SectionReader section) {
        Map<String, String> parameters = section.texts("parameters");
        if (parameters.size() > MAX_PARAMETERS)
            section.error("parameters", "can have at most " + MAX_PARAMETERS + " parameters");
        for (String name : parameters.keySet())
            if (RESERVED_PARAMETER.matcher(name).matches())
                section.error("parameters", "cannot contain " + name + ", because Carrel controls that parameter");
        return Map.copyOf(parameters);
    }

    static URI portal(String text) {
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
