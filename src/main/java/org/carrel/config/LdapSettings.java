package org.carrel.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;

/// A directory: OpenLDAP, Active Directory and others.
/// @param servers      asked in this order: `ldaps://host`, or `ldap://host` with StartTLS
/// @param insecure     no StartTLS: everybody on the way can read the passwords
/// @param caFile       PEM; who signed the servers' certificates; empty: the machine's trust store
/// @param bind         whom Carrel itself signs in as to search; empty: nobody
/// @param passwordFile of `bind`
/// @param base         below which people are
/// @param groupsFrom   below which groups are
/// @param filter       who of the people counts, as RFC 4515 writes it; empty: everybody
/// @param username     attribute that holds people's names; empty: the usual one of this kind of directory
/// @param id           attribute that tells people apart for ever; empty: the same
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
        implements ProviderSettings.Way {
    private static final int SERVERS_MOST = 8;
    private static final Pattern SERVER = Pattern.compile("ldaps?://[^\\s/@?#]+/?");
    private static final Pattern ATTRIBUTE = Pattern.compile("[A-Za-z][A-Za-z0-9-]{0,63}");

    public LdapSettings {
        servers = List.copyOf(servers);
    }

    @Override
    public List<Path> files() {
        return Stream.of(caFile, passwordFile).flatMap(Optional::stream).toList();
    }

    static LdapSettings read(SectionReader section, Path beside) {
        for (String needed : List.of("servers", "base")) if (!section.has(needed)) section.error(needed, "is missing");
        if (section.has("bind") != section.has("password-file"))
            section.error(
                    section.has("bind") ? "password-file" : "bind",
                    "is missing; set both `bind` and `password-file`, or"
                            + " omit both settings to search anonymously");
        List<String> servers = section.list("servers", LdapSettings::server).orElse(List.of());
        if (servers.size() > SERVERS_MOST) section.error("servers", "can have at most " + SERVERS_MOST + " servers");
        String base = section.string("base").orElse("");
        return new LdapSettings(
                servers,
                section.flag("insecure"),
                section.file("ca-file", beside),
                section.string("bind"),
                section.file("password-file", beside),
                base,
                section.string("groups-from").orElse(base),
                section.string("filter"),
                section.value("username", LdapSettings::attribute),
                section.value("id", LdapSettings::attribute));
    }

    private static String server(String text) {
        if (!SERVER.matcher(text).matches())
            throw new InvalidValueException("must be a URL such as ldaps://ldap.lab.example", text);
        return text;
    }

    private static String attribute(String text) {
        if (!ATTRIBUTE.matcher(text).matches())
            throw new InvalidValueException("must be an attribute name such as `uid`", text);
        return text;
    }
}
