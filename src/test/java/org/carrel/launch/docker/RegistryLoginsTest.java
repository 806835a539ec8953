package org.carrel.launch.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import org.carrel.domain.app.Container;
import org.carrel.launch.LaunchException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the formats in which `docker login` stores credentials. Sources: docker/cli, `config/types/authconfig.go` and
/// `config/credentials`; docker login(1), "Credential helper protocol".
class RegistryLoginsTest {
    private static final String ADA = text("ada:quiet");

    @TempDir
    private Path directory;

    private Duration helperTimeout = Duration.ofMinutes(1);

    private static String text(String login) {
        return Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    }

    private RegistryLogins logins(String json) throws IOException {
        return new RegistryLogins(
                Files.writeString(directory.resolve("config.json"), json), "/nowhere:" + directory, helperTimeout);
    }

    private JsonNode sent(String image, String json) throws IOException {
        Optional<String> token = logins(json).of(image).token();
        assertThat(token).isPresent();
        return DockerApi.JSON.readTree(Base64.getUrlDecoder().decode(token.get()));
    }

    private void helper(String script) throws IOException {
        Path helper = Files.writeString(directory.resolve("docker-credential-safe"), "#!/bin/sh\n" + script);
        assertThat(helper.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void a_docker_hub_login_applies_to_every_form_of_its_image_names() throws Exception {
        String json = "{\"auths\": {\"https://index.docker.io/v1/\": {\"auth\": \"" + ADA + "\"}}}";
        for (String image : new String[] {"me/x", "tiny:1", "docker.io/me/x", "index.docker.io/me/x:2"})
            assertThat(sent(image, json).path("password").asText()).as(image).isEqualTo("quiet");
        assertThat(logins(json).of("registry.example/me/x")).isEqualTo(RegistryLogins.Login.NONE);
    }

    @Test
    void a_registry_may_be_named_by_its_address() throws Exception {
        String json = "{\"auths\": {\"https://r.example:5000/v2/\": {\"auth\": \"" + ADA + "\"}}}";
        assertThat(sent("r.example:5000/x", json).path("username").asText()).isEqualTo("ada");
    }

    @Test
    void sends_an_identity_token_instead_of_a_password() throws Exception {
        JsonNode sent = sent(
                "lab.azurecr.io/x",
                "{\"auths\": {\"lab.azurecr.io\": {\"auth\": \"" + text("0000:")
                        + "\", \"identitytoken\": \"long\"}}}");
        assertThat(sent.path("identitytoken").asText()).isEqualTo("long");
        assertThat(sent.has("password")).isFalse();
    }

    @Test
    void queries_a_credential_helper() throws Exception {
        helper("read -r who; echo '{\"Username\": \"ada\", \"Secret\": \"'$1-$who'\"}'");
        String store = "{\"auths\": {\"r.example\": {}}, \"credsStore\": \"safe\"}";
        assertThat(sent("r.example/x", store).path("password").asText()).isEqualTo("get-r.example");
        helper("echo '{\"Username\": \"<token>\", \"Secret\": \"long\"}'");
        String one = "{\"credHelpers\": {\"r.example\": \"safe\"}}";
        assertThat(sent("r.example/x", one).path("identitytoken").asText()).isEqualTo("long");
    }

    /// Missing credentials are not an error by themselves, because public images can still be pulled.
    @Test
    void a_rejected_pull_reports_why_credentials_were_unavailable() throws Exception {
        String json = "{\"credsStore\": \"safe\"}";
        assertThat(logins(json).of("r.example/x").problem().orElseThrow())
                .contains("docker-credential-safe", "installed");
        helper("echo credentials not found; exit 1");
        assertThat(logins(json).of("r.example/x").problem().orElseThrow()).contains("credentials not found");
        try (FakeEngine engine = new FakeEngine()) {
            DockerImages images = new DockerImages(engine.api(), Optional.of(directory.resolve("config.json")));
            assertThatThrownBy(() -> images.prepare(new Container("r.example/x"), percent -> {}))
                    .isInstanceOf(LaunchException.class)
                    .hasMessageContaining("could not get the credentials for the registry r.example");
        }
    }

    @Test
    @Timeout(60)
    void a_credential_helper_whose_child_hangs_costs_only_its_deadline() throws Exception {
        helper("sleep 120; echo late");
        helperTimeout = Duration.ofMillis(100);
        assertThat(logins("{\"credsStore\": \"safe\"}")
                        .of("r.example/x")
                        .problem()
                        .orElseThrow())
                .contains("docker-credential-safe did not finish within");
    }
}
