package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Defines the sign-in tests that run against every LDAP directory. The directory must contain two users with the
/// password `RunningCarrel.PASSWORD`. The user cleo is in the group `inner`, which is nested in `stats`. The user dora
/// is in no group.
abstract class DirectoryContract {
    /// Returns the identity provider's YAML settings, indented by six spaces.
    abstract String providerSettings();

    /// Returns the certificate of the CA that signed the directory's certificate.
    abstract Path caCertificate();

    /// Returns the password of Carrel's service account in the directory.
    abstract String password();

    /// Returns the different spellings of cleo's user name.
    abstract List<String> spellings();

    void writeSettings(Path directory, int port) throws Exception {
        Files.copy(caCertificate(), directory.resolve("ca.pem"));
        Files.writeString(directory.resolve("password"), password());
        Files.writeString(directory.resolve("users"), RunningCarrel.USERS);
        Files.writeString(directory.resolve("carrel.yaml"), """
                listen: 127.0.0.1:%d
                state-directory: n
                run-directory: r
                apps:
                  lab: %ssign-in:
                  providers:
                    lab:
                      kind: ldap
                      ca-file: ca.pem
                      password-file: password
                      groups: [stats]
                %s""".formatted(
                        port, StubApp.settings("groups: [stats], "), providerSettings()));
    }

    @Test
    void a_nested_group_grants_access_and_all_spellings_of_a_name_share_one_session() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.upWithSettings(this::writeSettings)) {
            Set<String> sessions = new HashSet<>();
            for (String name : spellings()) {
                JsonNode session = carrel.start(name, "lab", "default");
                assertThat(session.get("owner").asText()).isEqualTo("cleo");
                sessions.add(session.get("id").asText());
            }
            assertThat(sessions).hasSize(1);
            assertThat(carrel.send("dora", "POST", "/api/v1/sessions", "{\"app\":\"lab\"}")
                            .statusCode())
                    .isIn(403, 404);
        }
    }
}
