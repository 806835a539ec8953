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
import org.carrel.base.yaml.YamlWriter;
import org.carrel.cli.conversion.ImportResult.Notes;

/// Converts ShinyProxy's OpenID Connect or LDAP settings to a Carrel identity provider. Secrets are not copied, because
/// Carrel keeps them in separate files. Source: `OpenIDAuthenticationBackend` and `LDAPAuthenticationBackend` of
/// containerproxy.
record ShinyProxySignIn(String kind, SpringSection section, SourcePosition where, Notes notes) {
    private static final String OPENID = "openid";
    private static final String LDAP = "ldap";

    /// The rules that derive the issuer from the authorization URL, for Keycloak and Entra ID. ShinyProxy has no
    /// setting for the issuer.
    private static final Map<Pattern, String> ISSUERS = Map.of(
            Pattern.compile("(https?://.+)/protocol/openid-connect/auth"),
            "$1",
            Pattern.compile("(https://login\\.microsoftonline\\.com/[^/]+)/oauth2/v2\\.0/authorize"),
            "$1/v2.0");

    private static final Pattern HOST = Pattern.compile("(https?://[^/]+).*");
    private static final Pattern LDAP_URL = Pattern.compile("(ldaps?://[^/\\s]+)(?:/(\\S*))?");
    /// Extracts the user name attribute from a pattern such as `uid={0},ou=people` or
    /// `(&(objectClass=person)(sAMAccountName={0}))`.
    private static final Pattern USERNAME_ATTRIBUTE = Pattern.compile("([A-Za-z][A-Za-z0-9-]*)=\\{0}");

    /// @param authentication the value of `proxy.authentication`
    /// @return empty if the method is neither `openid` nor `ldap`, or if the identity provider's URL is missing
    static Optional<ShinyProxySignIn> of(String authentication, SpringSection proxy, Notes notes) {
        if (!authentication.equals(OPENID) && !authentication.equals(LDAP)) return Optional.empty();
        SourcePosition where = proxy.where(authentication);
        SpringSection section = proxy.section(authentication);
        return section.has(authentication.equals(OPENID) ? "auth-url" : "url")
                ? Optional.of(new ShinyProxySignIn(authentication, section, where, notes))
                : Optional.empty();
    }

    /// @param groups the Carrel names of the groups that apps refer to
    /// @param adminGroups the ShinyProxy names of the administrator groups
    void write(YamlWriter yaml, Set<String> groups, Set<String> adminGroups) {
        yaml.open("sign-in").open("providers").open(kind);
        if (kind.equals(OPENID)) writeOidc(yaml);
        else writeLdap(yaml);
        writeGroups(yaml, groups, adminGroups);
        yaml.close().close().close();
        section.reportUnread(
                Map.of("starttls", "", "logout-url", "", "token-url", "", "jwks-url", ""), "was not imported");
    }

    private void writeOidc(YamlWriter yaml) {
        String page = section.text("auth-url").orElse("");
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
        section.text("client-id").ifPresent(id -> yaml.value("client-id", id));
        writeSecretFile(yaml, "client-secret", "client-secret-file", "openid-secret");
        List<String> scopes = new ArrayList<>(List.of("openid", "email"));
        for (String more : section.texts("scopes")) if (!scopes.contains(more)) scopes.add(more);
        yaml.list("scopes", scopes);
        yaml.value("username", section.text("username-attribute").orElse("email"));
        section.text("roles-claim").ifPresent(claim -> yaml.value("groups-from", claim));
        notes.add(where, "register Carrel's URLs with the identity provider; `carrel check` lists them");
    }

    private void writeLdap(YamlWriter yaml) {
        List<String> servers = new ArrayList<>();
        String base = "";
        for (String url : section.text("url").orElse("").strip().split("[\\s,]+(?=ldap)")) {
            Matcher found = LDAP_URL.matcher(url);
            if (!found.matches()) continue;
            servers.add(found.group(1));
            if (found.group(2) != null) base = URLDecoder.decode(found.group(2), StandardCharsets.UTF_8);
        }
        yaml.value("kind", LDAP).list("servers", servers);
        yaml.value("base", resolveDn(section.text("user-search-base"), base));
        Optional<String> groupsFrom = section.text("group-search-base");
        if (groupsFrom.isPresent()) yaml.value("groups-from", resolveDn(groupsFrom, base));
        section.text("manager-dn").ifPresent(name -> yaml.value("bind", name));
        writeSecretFile(yaml, "manager-password", "password-file", "ldap-password");
        section.text("user-search-filter")
                .or(() -> section.text("user-dn-pattern"))
                .map(USERNAME_ATTRIBUTE::matcher)
                .filter(Matcher::find)
                .ifPresent(typed -> yaml.value("username", typed.group(1)));
        List.of("user-dn-pattern", "group-search-filter").forEach(section::take);
        if (servers.stream().anyMatch(server -> server.startsWith("ldap://"))
                && section.text("starttls").isEmpty())
            notes.add(
                    where,
                    "ShinyProxy sent passwords to the LDAP server unencrypted, but Carrel uses StartTLS. If"
                            + " the LDAP server does not support StartTLS, use ldaps:// or set `insecure: true`");
    }

    private static String resolveDn(Optional<String> place, String base) {
        return place.filter(it -> !it.isBlank())
                .map(it -> base.isEmpty() ? it : it + "," + base)
                .orElse(base);
    }

    private void writeSecretFile(YamlWriter yaml, String key, String fileKey, String file) {
        String note = key + " was not copied. Save its value in the file " + file
                + " next to carrel.yaml. Make that file readable only by root";
        if (section.skip(key, note)) yaml.value(fileKey, file);
    }

    /// Writes the mapping between Carrel's groups and the identity provider's groups. The names are in lower case,
    /// because ShinyProxy ignores the case of group names.
    private static void writeGroups(YamlWriter yaml, Set<String> groups, Set<String> adminGroups) {
        if (groups.isEmpty() && adminGroups.isEmpty()) return;
        yaml.open("groups");
        for (String group : new TreeSet<>(groups)) yaml.list(group, List.of(ShinyProxyApps.originalGroupName(group)));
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
