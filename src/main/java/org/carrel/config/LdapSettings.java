package org.carrel.config;

import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.text;
import static org.carrel.base.yaml.ValueType.variant;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.ValueParsers;

/// The settings for signing in with an LDAP directory, such as OpenLDAP or Active Directory.
/// @param servers the servers in the order in which they are tried, as `ldaps://host`, or `ldap://host` for StartTLS
/// @param insecure whether to skip StartTLS, which sends passwords unencrypted
/// @param caFile a PEM file with the CA of the servers' certificates, or empty to use the system trust store
/// @param bind the account that Carrel binds as to search, or empty to search anonymously
/// @param passwordFile the file that contains the password of `bind`
/// @param base the search base for users
/// @param groupsFrom the search base for groups
/// @param filter an RFC 4515 filter that users must match, or empty to allow all users
/// @param username the attribute that holds the user name, or empty for the directory type's default
/// @param id the attribute that permanently identifies a user, or empty for the directory type's default
public record LdapSettings(
        List<String> servers,
        boolean insecure,
        Optional<Path> caFile,
        Optional<String> bind,
        Optional<Path> passwordFile,
        String base,
        String groupsFrom,
        Optional<String> filter,
        Optional<String> username,
        Optional<String> id)
        implements ProviderSettings.Mechanism {
    private static final int MAX_SERVERS = 8;
    private static final Function<String, String> SERVER =
            ValueParsers.matching("ldaps?://[^\\s/@?#]+/?", "must be a URL such as ldaps://ldap.lab.example");
    private static final Function<String, String> ATTRIBUTE =
            ValueParsers.matching("[A-Za-z][A-Za-z0-9-]{0,63}", "must be an attribute name such as `uid`");

    static final Setting<Void> LDAP = Setting.of("ldap", variant()).help("An LDAP directory.");
    private static final Setting<List<String>> SERVERS = LDAP.declare("servers", listOf(parsedBy(SERVER)))
            .describeDefault("required")
            .help("A list of `ldaps://HOST` or `ldap://HOST` URLs. Carrel encrypts `ldap://` connections with"
                    + " StartTLS. If a server does not respond within 5 seconds, Carrel tries the next server.");
    private static final Setting<String> CA_FILE = LDAP.declare("ca-file", text())
            .describeDefault("the [machine's trust store](config.md#outgoing-connections)")
            .help("A PEM file with the CA certificate that signed the LDAP servers' certificates.");
    private static final Setting<Boolean> INSECURE = LDAP.declare("insecure", flag())
            .byDefault(false)
            .help("If `true`, Carrel does not encrypt `ldap://` connections. Anyone who can intercept the"
                    + " traffic can then read users' passwords.");
    private static final Setting<String> BASE = LDAP.declare("base", text())
            .describeDefault("required")
            .help("The base DN under which Carrel searches for users.");
    private static final Setting<String> BIND = LDAP.declare("bind", text())
            .describeDefault("anonymous search")
            .help("A service account that can read users and groups.");
    private static final Setting<String> PASSWORD_FILE =
            LDAP.declare("password-file", text()).help("A file that contains the password of the `bind` account.");
    private static final Setting<String> GROUPS_FROM = LDAP.declare("groups-from", text())
            .describeDefault("the value of `base`")
            .help("The base DN under which Carrel searches for groups. Only administrators should be able to"
                    + " create groups under this DN. If other users can also create groups there, they could create"
                    + " a group with the same name as a group that you mapped. In that case, write each group's full"
                    + " DN in the `groups` setting.");
    private static final Setting<String> FILTER = LDAP.declare("filter", text())
            .describeDefault("all users")
            .help("An LDAP filter that selects the users who may sign in, such as `(departmentNumber=7)`.");
    private static final Setting<String> USERNAME = LDAP.declare("username", parsedBy(ATTRIBUTE))
            .describeDefault("`uid` or `sAMAccountName`")
            .help("The attribute that contains the user name.");
    private static final Setting<String> ID = LDAP.declare("id", parsedBy(ATTRIBUTE))
            .describeDefault(
                    "`objectGUID`, or the first of `entryUUID`, `ipaUniqueID` and `nsUniqueId` that Carrel can read")
            .help("The attribute that contains a permanent user ID. Carrel uses this ID to recognize a user"
                    + " whose name has changed.");

    public LdapSettings {
        servers = List.copyOf(servers);
    }

    @Override
    public List<Path> files() {
        return Stream.of(caFile, passwordFile).flatMap(Optional::stream).toList();
    }

    static LdapSettings read(SectionReader section, Path baseDirectory) {
        for (Setting<?> needed : List.of(SERVERS, BASE)) if (!section.has(needed)) section.error(needed, "is missing");
        if (section.has(BIND) != section.has(PASSWORD_FILE))
            section.error(
                    section.has(BIND) ? PASSWORD_FILE : BIND,
                    "is missing; set both `bind` and `password-file`, or"
                            + " omit both settings to search anonymously");
        List<String> servers = section.get(SERVERS);
        if (servers.size() > MAX_SERVERS) section.error(SERVERS, "can have at most " + MAX_SERVERS + " servers");
        String base = section.find(BASE).orElse("");
        return new LdapSettings(
                servers,
                section.get(INSECURE),
                section.file(CA_FILE, baseDirectory),
                section.find(BIND),
                section.file(PASSWORD_FILE, baseDirectory),
                base,
                section.find(GROUPS_FROM).orElse(base),
                section.find(FILTER),
                section.find(USERNAME),
                section.find(ID));
    }
}
