package org.carrel.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.base.yaml.SectionReader;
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

    public LdapSettings {
        servers = List.copyOf(servers);
    }

    @Override
    public List<Path> files() {
        return Stream.of(caFile, passwordFile).flatMap(Optional::stream).toList();
    }

    static LdapSettings read(SectionReader section, Path baseDirectory) {
        for (String needed : List.of("servers", "base")) if (!section.has(needed)) section.error(needed, "is missing");
        if (section.has("bind") != section.has("password-file"))
            section.error(
                    section.has("bind") ? "password-file" : "bind",
                    "is missing; set both `bind` and `password-file`, or"
                            + " omit both settings to search anonymously");
        List<String> servers = section.list("servers", SERVER).orElse(List.of());
        if (servers.size() > MAX_SERVERS) section.error("servers", "can have at most " + MAX_SERVERS + " servers");
        String base = section.string("base").orElse("");
        return new LdapSettings(
                servers,
                section.flag("insecure"),
                section.file("ca-file", baseDirectory),
                section.string("bind"),
                section.file("password-file", baseDirectory),
                base,
                section.string("groups-from").orElse(base),
                section.string("filter"),
                section.value("username", ATTRIBUTE),
                section.value("id", ATTRIBUTE));
    }
}
