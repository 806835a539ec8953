package org.carrel.tools.importers;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.yaml.SourcePosition;
import org.carrel.tools.importers.ImportResult.Notes;

/// The provider of OpenID Connect, or the directory, by which people signed in to ShinyProxy, as one of Carrel's.
/// Passwords don't come along: they belong into files of their own.
/// Source: `OpenIDAuthenticationBackend` and `LDAPAuthenticationBackend` of containerproxy.
final class ShinyProxySignIn {
    private static final String OPENID = "openid";
    private static final String LDAP = "ldap";

    /// Where a provider's pages lie below its issuer, which ShinyProxy didn't ask for: Keycloak, and Entra ID.
    private static final Map<Pattern, String> ISSUERS = Map.of(
            Pattern.compile("(https?://.+)/protocol/openid-connect/auth"),
            "$1",
            Pattern.compile("(https://login\\.microsoftonline\\.com/[^/]+)/oauth2/v2\\.0/authorize"),
            "$1/v2.0");

    private static final Pattern HOST = Pattern.compile("(https?://[^/]+).*");
    private static final Pattern DIRECTORY = Pattern.compile("(ldaps?://[^/\\s]+)(?:/(\\S*))?");
    /// `uid={0},ou=people` and `(&(objectClass=person)(sAMAccountName={0}))` name the attribute that people type
    private static final Pattern TYPED = Pattern.compile("([A-Za-z][A-Za-z0-9-]*)=\\{0}");

    private final String kind;
    private final SpringSection said;
    private final SourcePosition where;
    private final Notes notes;

    private ShinyProxySignIn(String kind, SpringSection said, SourcePosition where, Notes notes) {
        this.kind = kind;
        this.said = said;
        this.where = where;
        this.notes = notes;
    }

    /// @param authentication as `proxy` said
    /// @return empty when it was another way, or nothing says where the provider is
    static Optional<ShinyProxySignIn> of(String authentication, SpringSection proxy, Notes notes) {
        if (!authentication.equals(OPENID) && !authentication.equals(LDAP)) return Optional.empty();
        SourcePosition where = proxy.where(authentication);
        SpringSection said = proxy.section(authentication);
        return said.has(authentication.equals(OPENID) ? "auth-url" : "url")
                ? Optional.of(new ShinyProxySignIn(authentication, said, where, notes))
                : Optional.empty();
    }

    /// @param groups      that apps name, as they are called here
    /// @param adminGroups as they were called there
    void write(YamlText yaml, Set<String> groups, Set<String> adminGroups) {
        yaml.open("sign-in").open("providers").open(kind);
        if (kind.equals(OPENID)) openId(yaml);
        else directory(yaml);
        groups(yaml, groups, adminGroups);
        yaml.close().close().close();
        said.rest(Map.of("starttls", "", "logout-url", "", "token-url", "", "jwks-url", ""), "was not imported");
    }

    private void openId(YamlText yaml) {
        String page = said.text("auth-url").orElse("");
        Optional<String> issuer = ISSUERS.entrySet().stream()
                .map(known -> known.getKey().matcher(page))
                .filter(Matcher::matches)
                .findFirst()
                .map(found -> found.replaceFirst(ISSUERS.get(found.pattern())));
        yaml.value("kind", "oidc");
        yaml.value("issuer", issuer.orElse(HOST.matcher(page).replaceFirst("$1")));
        if (issuer.isEmpty())
            notes.add(
                    where,
                    "the issuer URL is a guess; check it against the `issuer` field in"
                            + " the identity provider's /.well-known/openid-configuration");
        said.text("client-id").ifPresent(id -> yaml.value("client-id", id));
        secret(yaml, "client-secret", "client-secret-file", "openid-secret");
        List<String> scopes = new ArrayList<>(List.of("openid", "email"));
        for (String more : said.texts("scopes")) if (!scopes.contains(more)) scopes.add(more);
        yaml.list("scopes", scopes);
        yaml.value("username", said.text("username-attribute").orElse("email"));
        said.text("roles-claim").ifPresent(claim -> yaml.value("groups-from", claim));
        notes.add(where, "register Carrel's URLs with the identity provider; `carrel check` lists them");
    }

    private void directory(YamlText yaml) {
        List<String> servers = new ArrayList<>();
        String base = "";
        for (String url : said.text("url").orElse("").strip().split("[\\s,]+(?=ldap)")) {
            Matcher found = DIRECTORY.matcher(url);
            if (!found.matches()) continue;
            servers.add(found.group(1));
            if (found.group(2) != null) base = URLDecoder.decode(found.group(2), StandardCharsets.UTF_8);
        }
        yaml.value("kind", LDAP).list("servers", servers);
        yaml.value("base", below(said.text("user-search-base"), base));
        Optional<String> groupsFrom = said.text("group-search-base");
        if (groupsFrom.isPresent()) yaml.value("groups-from", below(groupsFrom, base));
        said.text("manager-dn").ifPresent(name -> yaml.value("bind", name));
        secret(yaml, "manager-password", "password-file", "ldap-password");
        said.text("user-search-filter")
                .or(() -> said.text("user-dn-pattern"))
                .map(TYPED::matcher)
                .filter(Matcher::find)
                .ifPresent(typed -> yaml.value("username", typed.group(1)));
        List.of("user-dn-pattern", "group-search-filter").forEach(said::take);
        if (servers.stream().anyMatch(server -> server.startsWith("ldap://"))
                && said.text("starttls").isEmpty())
            notes.add(
                    where,
                    "ShinyProxy sent passwords to the LDAP server unencrypted, but Carrel uses StartTLS. If"
                            + " the LDAP server does not support StartTLS, use ldaps:// or set `insecure: true`");
    }

    private static String below(Optional<String> place, String base) {
        return place.filter(it -> !it.isBlank())
                .map(it -> base.isEmpty() ? it : it + "," + base)
                .orElse(base);
    }

    private void secret(YamlText yaml, String key, String fileKey, String file) {
        SourcePosition at = said.where(key);
        if (said.take(key).isEmpty()) return;
        yaml.value(fileKey, file);
        notes.add(
                at,
                key + " was not copied. Save its value in the file " + file
                        + " next to carrel.yaml. Make that file readable only by root");
    }

    /// Upper case meant nothing there either.
    private static void groups(YamlText yaml, Set<String> groups, Set<String> adminGroups) {
        if (groups.isEmpty() && adminGroups.isEmpty()) return;
        yaml.open("groups");
        for (String group : new TreeSet<>(groups)) yaml.list(group, List.of(ShinyProxyApps.nameThere(group)));
        if (!adminGroups.isEmpty())
            yaml.list(
                    ShinyProxyApps.ADMIN,
                    adminGroups.stream()
                            .map(name -> name.toLowerCase(Locale.ROOT))
                            .sorted()
                            .toList());
        yaml.close();
    }
}
