package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PortalPagesFixture.header;
import static org.carrel.web.page.PortalPagesFixture.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.carrel.auth.Confirmations;
import org.carrel.auth.Confirmations.Confirmation;
import org.carrel.base.http.Answer;
import org.carrel.domain.user.UserId;
import org.carrel.support.TestRequest;
import org.carrel.web.page.PortalPagesFixture;
import org.carrel.web.page.PortalTestBrowser;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests invitation links and re-authentication.
class InvitationPagesTest {
    @TempDir
    Path directory = Path.of("/");

    private PortalPagesFixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new PortalPagesFixture(directory);
        fixture.registered.with("cyd");
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    private String code() {
        UserInvitations invitations = fixture.registered.users.invitations();
        return invitations
                .createForUser(
                        fixture.registered
                                .users
                                .service()
                                .user(new UserId("cyd"))
                                .orElseThrow(),
                        Duration.ofDays(1))
                .code();
    }

    private static TestRequest form(String origin, String code, String password) {
        return TestRequest.post("/invitation")
                .with("Origin", origin)
                .form("code=" + code + "&user=cyd&password=" + password);
    }

    @Test
    void an_invited_user_chooses_a_password_and_is_signed_in() {
        PortalTestBrowser visitor = fixture.newBrowser();
        String code = code();
        assertThat(text(visitor.visit("/invitation?code=" + code))).contains("\"user\":\"cyd\"");
        Answer.Whole weak = visitor.send(form("http://localhost:8080", code, "short"));
        assertThat(weak.status()).isEqualTo(400);
        assertThat(text(weak)).contains("too short");
        Answer.Whole in = visitor.send(form("http://localhost:8080", code, "a+desk+by+the+window"));
        assertThat(header(in, "Location")).isEqualTo("/");
        assertThat(text(visitor.visit("/"))).contains("\"user\":\"cyd\"");
        assertThat(visitor.visit("/invitation?code=" + code).status()).isEqualTo(410);
    }

    @Test
    void rejects_an_invitation_form_from_another_origin() {
        assertThat(fixture.newBrowser()
                        .send(form("https://elsewhere.example", code(), "a+desk+by+the+window"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void a_confirmation_expires_and_is_valid_only_with_its_own_sign_in() {
        PortalTestBrowser ada = fixture.newBrowser();
        ada.signIn("ada");
        Confirmations confirmations = fixture.auth.confirmations();
        TestRequest asks = ada.withCookies(TestRequest.get("/"));
        Confirmation given = confirmations.issue(asks, false).orElseThrow();
        assertThat(confirmations.isValid(asks, given.text())).isTrue();
        assertThat(confirmations.isValid(asks, "")).isFalse();
        PortalTestBrowser other = fixture.newBrowser();
        other.signIn("ada");
        assertThat(confirmations.isValid(other.withCookies(TestRequest.get("/")), given.text()))
                .isFalse();
        assertThat(confirmations.isValid(TestRequest.get("/"), given.text())).isFalse();
        assertThat(confirmations.issue(TestRequest.get("/"), false)).isEmpty();
        Confirmation longer = confirmations.issue(asks, true).orElseThrow();
        fixture.clock.advance(Confirmations.LIFETIME);
        assertThat(confirmations.isValid(asks, given.text())).isFalse();
        assertThat(confirmations.isValid(asks, longer.text())).isTrue();
        fixture.clock.advance(Confirmations.TAB_LIFETIME.minus(Confirmations.LIFETIME));
        assertThat(confirmations.isValid(asks, longer.text())).isFalse();
    }

    @Test
    void the_users_page_requires_an_administrator_but_the_account_page_does_not() {
        PortalTestBrowser ada = fixture.newBrowser();
        ada.signIn("ada");
        assertThat(ada.visit("/people").status()).isEqualTo(403);
        assertThat(text(ada.visit("/account"))).contains("\"password\":\"file\"");
        PortalTestBrowser admin = fixture.newBrowser();
        admin.signIn("admin");
        assertThat(text(admin.visit("/people"))).contains("\"mail\":true");
    }
}
