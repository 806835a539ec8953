package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.Needs.Thing.PERL;
import static org.carrel.support.Needs.Thing.SLAPD;

import java.nio.file.Path;
import java.util.List;
import org.carrel.support.Needs;
import org.carrel.support.Slapd;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests sign-in against a real OpenLDAP server.
@Needs({SLAPD, PERL})
class LdapUsersTest extends DirectoryContract {
    @TempDir
    private Path directory;

    private Slapd slapd;

    @BeforeEach
    void open() throws Exception {
        slapd = Slapd.open(directory);
        slapd.add("""
                dn: uid=cleo,%1$s
                objectClass: inetOrgPerson
                cn: Cleo
                sn: C
                mail: cleo@lab.example
                userPassword: %2$s

                dn: uid=dora,%1$s
                objectClass: inetOrgPerson
                cn: Dora
                sn: D
                userPassword: %2$s

                dn: cn=inner,%1$s
                objectClass: groupOfNames
                member: uid=cleo,%1$s

                dn: cn=stats,%1$s
                objectClass: groupOfNames
                member: cn=inner,%1$s
                """.formatted(Slapd.BASE, RunningCarrel.PASSWORD));
    }

    @AfterEach
    void close() throws Exception {
        slapd.close();
    }

    @Test
    void an_administrator_from_the_users_file_can_sign_in_while_ldap_is_down() throws Exception {
        slapd.close();
        try (RunningCarrel carrel = RunningCarrel.upWithSettings(this::writeSettings)) {
            assertThat(carrel.get("admin", "/api/v1/me").path("admin").asBoolean())
                    .isTrue();
        }
    }

    @Override
    String providerSettings() {
        return """
                      servers: ["%s"]
                      base: %s
                      bind: %s
                """.formatted(slapd.plain(), Slapd.BASE, Slapd.ROOT);
    }

    @Override
    Path caCertificate() {
        return slapd.authority();
    }

    @Override
    String password() {
        return Slapd.PASSWORD;
    }

    @Override
    List<String> spellings() {
        return List.of("cleo", "Cleo", "cleo@lab.example");
    }
}
