package org.carrel.auth.oidc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.RedirectProvider.Verdict;
import org.carrel.auth.SignInAttempt;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.config.OidcSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.Subject;
import org.carrel.support.SignInRecipes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the guide's example configurations against fakes of their identity providers.
class OidcRecipesTest {
    private static final URI PORTAL = URI.create("http://localhost:8080");

    @TempDir
    Path directory;

    private FakeOidcServer server;
    private ProviderSettings settings;
    private OidcProvider provider;

    private void open(OidcVendor vendor) throws IOException {
        server = new FakeOidcServer(vendor);
        settings = SignInRecipes.read(
                vendor.name().toLowerCase(Locale.ROOT),
                directory,
                recipe -> recipe.replaceFirst("issuer: .*", "issuer: " + server.issuer())
                        .replace("CLIENT-ID", FakeOidcServer.CLIENT));
        provider = new OidcProvider(settings, (OidcSettings) settings.mechanism(), PORTAL, InstantSource.system());
    }

    @AfterEach
    void close() {
        server.close();
    }

    private Verdict signIn(boolean again) throws IOException {
        SignInAttempt attempt = new SignInAttempt(
                settings.id(), "s".repeat(43), "n", "v".repeat(43), Instant.now(), again, PORTAL, "/");
        URI page = provider.start(attempt);
        assertThat(page.getRawQuery().split("prompt=")).hasSizeLessThan(3);
        return provider.finish(attempt, server.signIn(page));
    }

    private Verdict signInWith(String claim, Object value) throws IOException {
        server.tokenFactory = claims -> server.signed(claims.claim(claim, value).build());
        return signIn(false);
    }

    private Status refresh() {
        return provider.find(new Subject(settings.id(), "4711"), Optional.of("r1"));
    }

    @ParameterizedTest
    @CsvSource({"ENTRA,Ada", "OKTA,Ada", "AUTH0,ada@lab.example", "KEYCLOAK,Ada"})
    void a_user_signs_in_with_groups_and_can_reauthenticate(OidcVendor vendor, String name) throws IOException {
        open(vendor);
        assertThat(provider.findProblems()).isEmpty();
        assertThat(signIn(false)).isInstanceOfSatisfying(Verdict.Authenticated.class, user -> {
            assertThat(user.claims().username()).isEqualTo(name);
            assertThat(settings.groups().toLocalGroups(user.claims().groups().orElseThrow()))
                    .containsExactly("stats");
            assertThat(user.refreshToken()).isPresent();
        });
        assertThat(signIn(true)).isInstanceOf(Verdict.Authenticated.class);
    }

    @Test
    void google_admits_only_accounts_of_the_organization() throws IOException {
        open(OidcVendor.GOOGLE);
        assertThat(signIn(false)).isInstanceOfSatisfying(Verdict.Authenticated.class, user -> {
            assertThat(user.claims().username()).isEqualTo("ada@lab.example");
            assertThat(user.refreshToken()).isPresent();
        });
        assertThat(signInWith("hd", "elsewhere.example")).isInstanceOf(Verdict.NotAllowed.class);
        assertThat(signInWith("hd", null)).isInstanceOf(Verdict.NotAllowed.class);
    }

    @Test
    void an_unverified_address_does_not_become_a_user_name() throws IOException {
        open(OidcVendor.GOOGLE);
        assertThat(signInWith("email_verified", false)).isInstanceOf(Verdict.Refused.class);
    }

    @Test
    void a_second_sign_in_at_google_keeps_a_refresh_token_out_of_the_log() throws IOException {
        open(OidcVendor.GOOGLE);
        assertThat(signIn(true)).isInstanceOfSatisfying(Verdict.Unconfirmed.class, verdict -> {
            assertThat(verdict.signIn().orElseThrow().refreshToken()).contains("r1");
            assertThat(verdict.toString()).doesNotContain("r1");
        });
    }

    @Test
    void an_allowed_domain_must_match_a_verified_address_exactly() throws IOException {
        open(OidcVendor.AUTH0);
        assertThat(signInWith("email", "Ada@LAB.example")).isInstanceOf(Verdict.Authenticated.class);
        for (String other : List.of("ada@otherlab.example", "ada@sub.lab.example", "ada@lab.example.test", ""))
            assertThat(signInWith("email", other)).as(other).isInstanceOf(Verdict.NotAllowed.class);
        assertThat(signInWith("email_verified", false)).isInstanceOf(Verdict.NotAllowed.class);
        server.userInfo = Map.of("sub", "4711", "email_verified", "false");
        assertThat(signInWith("email_verified", null)).isInstanceOf(Verdict.NotAllowed.class);
    }

    @Test
    void a_user_who_is_no_longer_allowed_is_disabled_at_the_next_refresh() throws IOException {
        open(OidcVendor.GOOGLE);
        assertThat(refresh()).isInstanceOf(Status.Active.class);
        server.userInfo = Map.of("sub", "4711", "hd", "elsewhere.example");
        assertThat(refresh()).isInstanceOf(Status.Disabled.class);
    }

    @Test
    void a_userinfo_endpoint_that_refuses_the_token_does_not_stop_the_sign_in() throws IOException {
        open(OidcVendor.ENTRA);
        server.userInfo = Map.of("error", Map.of("code", "InvalidAuthenticationToken"));
        server.userInfoStatus = 401;
        assertThat(signInWith("groups", null))
                .isInstanceOfSatisfying(
                        Verdict.Authenticated.class,
                        user -> assertThat(user.claims().groups()).contains(Set.of()));
        server.userInfo = Map.of("error", "invalid_token");
        assertThat(signIn(false)).isInstanceOf(Verdict.Unreachable.class);
        server.userInfoStatus = 503;
        assertThat(signIn(false)).isInstanceOf(Verdict.Unreachable.class);
    }

    @ParameterizedTest
    @CsvSource({
        "ENTRA,400,invalid_grant,AADSTS50057: The user account is disabled.,Disabled",
        "ENTRA,400,invalid_grant,AADSTS70043: sign-in frequency,SignInRequired",
        "ENTRA,400,invalid_grant,AADSTS135011: the device is disabled,SignInRequired",
        "ENTRA,400,interaction_required,AADSTS50076: use a second factor,SignInRequired",
        "ENTRA,401,invalid_client,AADSTS7000222: the secret has expired,Unreachable",
        "GOOGLE,400,invalid_grant,Token has been expired or revoked.,SignInRequired",
        "AUTH0,403,invalid_grant,user is blocked,Disabled",
        "OKTA,500,invalid_request,as Dex responds,Refused",
        "OKTA,503,temporarily_unavailable,try later,Unreachable"
    })
    void only_a_closed_account_is_reported_as_disabled(
            OidcVendor vendor, int status, String code, String text, String expected) throws IOException {
        open(vendor);
        server.refusalStatus = status;
        server.refusalCode = code;
        server.refusal = text;
        assertThat(refresh().getClass().getSimpleName()).isEqualTo(expected);
    }
}
