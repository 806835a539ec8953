package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PageHouse.header;
import static org.carrel.web.page.PageHouse.text;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.carrel.auth.Confirmations;
import org.carrel.auth.Confirmations.Confirmation;
import org.carrel.base.http.Answer;
import org.carrel.domain.user.UserId;
import org.carrel.support.TestRequest;
import org.carrel.web.page.PageHouse;
import org.carrel.web.page.Visitor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Coming in by a link, and proving again who one is.
class InvitationPagesTest {
    @TempDir
    Path directory = Path.of("/");

    private PageHouse house;

    @BeforeEach
    void open() throws IOException {
        house = new PageHouse(directory);
        house.registered.with("cyd");
    }

    @AfterEach
    void close() throws IOException {
        house.close();
    }

    private String code() {
        UserInvitations invitations = house.registered.users.invitations();
        return invitations
                .of(house.registered.users.desk().user(new UserId("cyd")).orElseThrow(), Duration.ofDays(1))
                .code();
    }

    private static TestRequest form(String origin, String code, String password) {
        return TestRequest.post("/invitation")
                .with("Origin", origin)
                .form("code=" + code + "&user=cyd&password=" + password);
    }

    @Test
    void whoever_opens_the_link_chooses_a_password_and_is_signed_in() {
        Visitor visitor = house.visitor();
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
    void another_site_chooses_nobodys_password() {
        assertThat(house.visitor()
                        .send(form("https://elsewhere.example", code(), "a+desk+by+the+window"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void a_confirmation_counts_for_minutes_and_beside_its_own_sign_in_only() {
        Visitor ada = house.visitor();
        ada.signIn("ada");
        Confirmations confirmations = house.auth.confirmations();
        TestRequest asks = ada.withCookies(TestRequest.get("/"));
        Confirmation given = confirmations.give(asks, false).orElseThrow();
        assertThat(confirmations.holds(asks, given.text())).isTrue();
        assertThat(confirmations.holds(asks, "")).isFalse();
        Visitor other = house.visitor();
        other.signIn("ada");
        assertThat(confirmations.holds(other.withCookies(TestRequest.get("/")), given.text()))
                .isFalse();
        assertThat(confirmations.holds(TestRequest.get("/"), given.text())).isFalse();
        assertThat(confirmations.give(TestRequest.get("/"), false)).isEmpty();
        Confirmation longer = confirmations.give(asks, true).orElseThrow();
        house.clock.advance(Confirmations.LIFE);
        assertThat(confirmations.holds(asks, given.text())).isFalse();
        assertThat(confirmations.holds(asks, longer.text())).isTrue();
        house.clock.advance(Confirmations.TAB_LIFE.minus(Confirmations.LIFE));
        assertThat(confirmations.holds(asks, longer.text())).isFalse();
    }

    @Test
    void the_page_of_users_is_for_administrators_and_the_account_for_its_owner() {
        Visitor ada = house.visitor();
        ada.signIn("ada");
        assertThat(ada.visit("/people").status()).isEqualTo(403);
        assertThat(text(ada.visit("/account"))).contains("\"password\":\"file\"");
        Visitor admin = house.visitor();
        admin.signIn("admin");
        assertThat(text(admin.visit("/people"))).contains("\"mail\":true");
    }
}
