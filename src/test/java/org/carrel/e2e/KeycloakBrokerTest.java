package org.carrel.e2e;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.support.Chromium;
import org.carrel.support.KeycloakRealm;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;

/// Tests SAML sign-in through a broker, as the guide describes it. The scenario `keycloak` starts a Keycloak server, in
/// which one realm acts as the identity provider. A second realm has no users and acts as the broker. It uses SAML with
/// the first realm and OpenID Connect with Carrel.
@LongScenario("keycloak")
@Needs({Thing.ROOT, Thing.CHROMIUM})
class KeycloakBrokerTest {
    private static final String CAMPUS = "carrel-campus";
    private static final String BROKER = "carrel-broker";

    @Test
    void users_of_a_saml_provider_sign_in_with_their_name_and_groups() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.upWithSettings(KeycloakBrokerTest::write);
                KeycloakRealm _ = KeycloakRealm.create(CAMPUS, campus());
                KeycloakRealm broker = KeycloakRealm.create(BROKER, broker(carrel.portal()));
                Playwright playwright = Chromium.playwright()) {
            broker.awaitDiscovered(carrel.portal(), "uni");
            Page page = Chromium.launch(playwright).newPage();
            page.navigate(carrel.portal() + "/sign-in/uni?next=/");
            page.locator("#social-campus").click();
            page.waitForURL(url -> url.startsWith(KeycloakRealm.issuer(CAMPUS)));
            KeycloakRealm.signIn(page, "grace");
            page.waitForURL(carrel.portal() + "/");
            assertThat(page.locator(".who")).hasText("grace");
            assertThat(page.request().get(carrel.portal() + "/api/v1/me").text())
                    .contains("\"groups\":[\"stats\"]");
        }
    }

    private static void write(Path directory, int port) throws Exception {
        Files.writeString(directory.resolve("users"), RunningCarrel.USERS);
        Files.writeString(directory.resolve("secret"), KeycloakRealm.SECRET);
        Files.writeString(directory.resolve("carrel.yaml"), """
                listen: 127.0.0.1:%d
                state-directory: n
                run-directory: r
                sign-in:
                  providers:
                    uni: {kind: oidc, issuer: "%s", client-id: carrel, client-secret-file: secret,
                          groups: {stats: [/staff]}}
                """.formatted(port, KeycloakRealm.issuer(BROKER)));
    }

    private static String campus() {
        String attributes = forEach("""
                {"name": "%1$s", "protocol": "saml", "protocolMapper": "saml-user-property-mapper",
                 "config": {"attribute.name": "%1$s", "attribute.nameformat": "Basic", "user.attribute": "%1$s"}}
                """, "username", "email", "firstName", "lastName");
        String grace = KeycloakRealm.user("grace", "Grace", "H", List.of("/employees"));
        return """
                "groups": [{"name": "employees"}], "users": [%1$s],
                "clients": [{"clientId": "%2$s", "protocol": "saml", "redirectUris": ["%2$s/broker/campus/endpoint"],
                  "attributes": {"saml.client.signature": "false", "saml.server.signature": "true",
                    "saml.authnstatement": "true"},
                  "protocolMappers": [%3$s,
                    {"name": "groups", "protocol": "saml", "protocolMapper": "saml-group-membership-mapper",
                     "config": {"attribute.name": "groups", "attribute.nameformat": "Basic", "full.path": "false"}}]}]
                """.formatted(grace, KeycloakRealm.issuer(BROKER), attributes);
    }

    private static String broker(String portal) throws Exception {
        String attributes = forEach("""
                {"name": "%1$s", "identityProviderAlias": "campus",
                 "identityProviderMapper": "saml-user-attribute-idp-mapper",
                 "config": {"syncMode": "INHERIT", "attribute.name": "%1$s", "user.attribute": "%1$s"}}
                """, "email", "firstName", "lastName");
        String campus = KeycloakRealm.issuer(CAMPUS) + "/protocol/saml";
        return """
                "groups": [{"name": "staff"}], "clients": [%s],
                "identityProviders": [{"alias": "campus", "providerId": "saml", "enabled": true, "config": {
                  "singleSignOnServiceUrl": "%s", "postBindingResponse": "true", "syncMode": "FORCE",
                  "nameIDPolicyFormat": "urn:oasis:names:tc:SAML:2.0:nameid-format:persistent",
                  "validateSignature": "true", "signingCertificate": "%s"}}],
                "identityProviderMappers": [%s,
                  {"name": "username", "identityProviderAlias": "campus",
                   "identityProviderMapper": "saml-username-idp-mapper",
                   "config": {"syncMode": "INHERIT", "template": "${ATTRIBUTE.username}"}},
                  {"name": "staff", "identityProviderAlias": "campus",
                   "identityProviderMapper": "saml-advanced-group-idp-mapper",
                   "config": {"syncMode": "INHERIT", "group": "/staff",
                     "attributes": "[{\\"key\\": \\"groups\\", \\"value\\": \\"employees\\"}]"}}]
                """.formatted(KeycloakRealm.carrelClient(portal, "uni"), campus, certificate(campus), attributes);
    }

    private static String forEach(String json, String... attributes) {
        return Stream.of(attributes).map(json::formatted).collect(Collectors.joining(", "));
    }

    private static String certificate(String provider) throws Exception {
        try (InputStream metadata = URI.create(provider + "/descriptor").toURL().openStream()) {
            return new String(metadata.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceFirst("(?s).*?X509Certificate>([^<]+)<.*", "$1");
        }
    }
}
