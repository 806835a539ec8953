package org.carrel.config;

import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.mapOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.text;
import static org.carrel.base.yaml.ValueType.variant;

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
import org.carrel.base.yaml.Setting;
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
    private static final Pattern PORTAL_FORMAT = Pattern.compile("https?://[a-z0-9.\\[\\]:-]+");
    private static final Function<String, String> ISSUER_FORMAT = ValueParsers.matching(
            "https?://[^\\s/@?#]+(/[^\\s?#]*)?", "must be a URL such as https://login.lab.example/realms/lab");

    static final Setting<Void> OIDC =
            Setting.of("oidc", variant()).help("An OpenID Connect provider.").with(AllowRule.ALLOW);
    private static final Setting<URI> ISSUER = OIDC.declare("issuer", parsedBy(ISSUER_FORMAT.andThen(URI::create)))
            .describeDefault("required")
            .help("The provider's issuer URL, exactly as the provider publishes it.");
    private static final Setting<String> CLIENT_ID = OIDC.declare("client-id", text())
            .describeDefault("required")
            .help("The client ID that the provider assigned to Carrel.");
    static final Setting<String> CLIENT_SECRET_FILE = OIDC.declare("client-secret-file", text())
            .help("A file that contains the client secret. Only root needs to be able to read this file."
                    + " Without a secret, Carrel acts as a public client.");
    private static final Setting<List<String>> SCOPES = OIDC.declare("scopes", listOf(parsedBy(String::strip)))
            .byDefault(List.of("openid", "profile", "email"))
            .help("The scopes that Carrel requests. Add `offline_access` to [detect disabled"
                    + " users](sign-in.md#detect-disabled-users).");
    private static final Setting<String> USERNAME = OIDC.declare("username", text())
            .byDefault(DEFAULT_USERNAME)
            .describeDefault("{default}, or else `email`")
            .help("The claim from which Carrel derives the name of a new user.");
    private static final Setting<String> GROUPS_FROM = OIDC.declare("groups-from", text())
            .byDefault("groups")
            .help("The claim that contains the user's groups, such as `resource_access.carrel.roles` or"
                    + " `https://lab.example/roles`.");
    private static final Setting<Map<String, String>> PARAMETERS = OIDC.declare("parameters", mapOf(text()))
            .help("Up to 16 additional parameters for the authorization request. For example, `{prompt: login}`"
                    + " asks for the password at every sign-in.");
    private static final Setting<Boolean> CONFIRM_BY_SIGN_IN = OIDC.declare("confirm-by-sign-in", flag())
            .byDefault(false)
            .help("If `true`, users can [confirm their identity](sign-in.md#confirm-identity) by signing in"
                    + " again, even if the provider does not send the `auth_time` claim.");
    private static final Setting<String> CA_FILE = OIDC.declare("ca-file", text())
            .describeDefault("the [machine's trust store](config.md#outgoing-connections)")
            .help("A PEM file with the CA certificate that signed the provider's certificate.");
    private static final Setting<URI> PORTAL = OIDC.declare("portal", parsedBy(OidcSettings::portal))
            .describeDefault("the [`public-url`](config.md) setting")
            .help("The portal URL that Carrel uses with this provider. Set this key only if the URL differs"
                    + " from `public-url`.");
    private static final Setting<Boolean> SESSION_TOKENS = OIDC.declare("session-tokens", flag())
            .byDefault(false)
            .help("If `true`, each session receives an [access token for its"
                    + " user](sign-in.md#pass-access-tokens-to-apps).");

    /// Returns the settings of the providers that use OpenID Connect.
    public static Stream<OidcSettings> of(List<ProviderSettings> providers) {
        return providers.stream()
                .map(ProviderSettings::mechanism)
                .filter(OidcSettings.class::isInstance)
                .map(OidcSettings.class::cast);
    }

    static OidcSettings read(SectionReader section, Path base) {
        for (Setting<?> needed : List.of(ISSUER, CLIENT_ID))
            if (!section.has(needed)) section.error(needed, "is missing");
        return new OidcSettings(
                section.find(ISSUER).orElse(URI.create("https://missing.invalid")),
                section.find(CLIENT_ID).orElse("missing"),
                section.file(CLIENT_SECRET_FILE, base),
                section.get(SCOPES),
                section.get(USERNAME),
                section.get(GROUPS_FROM),
                section.find(PORTAL),
                section.get(SESSION_TOKENS),
                section.file(CA_FILE, base),
                AllowRule.read(section),
                parameters(section),
                section.get(CONFIRM_BY_SIGN_IN));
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
        Map<String, String> parameters = section.get(PARAMETERS);
        if (parameters.size() > MAX_PARAMETERS)
            section.error(PARAMETERS, "can have at most " + MAX_PARAMETERS + " parameters");
        for (String name : parameters.keySet())
            if (RESERVED_PARAMETER.matcher(name).matches())
                section.error(PARAMETERS, "cannot contain " + name + ", because Carrel controls that parameter");
        return Map.copyOf(parameters);
    }

    static URI portal(String text) {
        if (!PORTAL_FORMAT.matcher(text).matches())
            throw new InvalidValueException("must be a URL without a path, such as https://r.lab.example", text);
        return URI.create(text);
    }
}
