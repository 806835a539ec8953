package org.carrel.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.ValueParsers;

/// The settings for signing in with an OpenID Connect provider.
/// @param issuer the issuer URL exactly as the provider spells it, which is also the base URL of the discovery document
/// @param secretFile the file with the client secret, or empty for a public client that relies on PKCE alone
/// @param username the claim from which a new user's name is taken
/// @param groups the claim that holds the groups
/// @param portal the portal's public URL, if it cannot be derived from `hosts`
/// @param sessionTokens whether sessions receive an access token for their user
/// @param caFile a PEM file with the CA of the provider's certificate, or empty to use the system trust store
/// @param parameters additional parameters for each authorization request
/// @param confirmBySignIn whether a new sign-in confirms a user's identity even without `auth_time` (ADR 12)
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
        implements ProviderSettings.Mechanism {
    public static final String DEFAULT_USERNAME = "preferred_username";
    private static final int MAX_PARAMETERS = 16;
    /// The parameters that cannot be overridden, because the security of the authorization code flow depends on
    /// them.
    private static final Pattern RESERVED_PARAMETER = Pattern.compile(
            "client_id|redirect_uri|response_(type|mode)|scope|state|nonce|code_challenge(_method)?|request(_uri)?|max_age");
    /// The issuers at which anybody can create an account. The Microsoft tenant ID is the one for personal
    /// accounts.
    private static final Pattern PUBLIC_ISSUER = Pattern.compile(
            "https://(accounts\\.google\\.com|gitlab\\.com|orcid\\.org|cilogon\\.org|appleid\\.apple\\.com"
                    + "|[^/]+\\.auth0\\.com|login\\.microsoftonline\\.com/9188040d-6c67-4c5b-b112-36a304b66dad)(/.*)?");
    private static final Pattern PORTAL = Pattern.compile("https?://[a-z0-9.\\[\\]:-]+");
    private static final Function<String, String> ISSUER = ValueParsers.matching(
            "https?://[^\\s/@?#]+(/[^\\s?#]*)?", "must be a URL such as https://login.lab.example/realms/lab");

    /// Returns the settings of the providers that use OpenID Connect.
    public static Stream<OidcSettings> of(List<ProviderSettings> providers) {
        return providers.stream()
                .map(ProviderSettings::mechanism)
                .filter(OidcSettings.class::isInstance)
                .map(OidcSettings.class::cast);
    }

    static OidcSettings read(SectionReader section, Path base) {
        for (String needed : List.of("issuer", "client-id"))
            if (!section.has(needed)) section.error(needed, "is missing");
        return new OidcSettings(
                section.value("issuer", ISSUER.andThen(URI::create)).orElse(URI.create("https://missing.invalid")),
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

    /// Returns warnings about valid but risky settings, for `carrel check`.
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
        Map<String, String> parameters = section.stringMap("parameters");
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
}
