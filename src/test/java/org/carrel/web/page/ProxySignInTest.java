package org.carrel.web.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.page.PageHouse.header;
import static org.carrel.web.page.PageHouse.text;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.carrel.web.api.ApiWords;
import org.carrel.base.http.Answer;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A browser behind a proxy that has signed people in.
class ProxySignInTest {
    @TempDir
    Path directory;

    private PageHouse house;
    private Visitor visitor;

    @BeforeEach
    void open() throws IOException {
        house = new PageHouse(directory);
        visitor = house.visitor();
    }

    @AfterEach
    void close() throws IOException {
        house.close();
    }

    @Test
    void who_signed_in_at_the_proxy_lands_where_they_wanted_without_a_form() {
        visitor.named = "ada";
        assertThat(text(visitor.visit("/"))).contains("\"user\":\"ada\"");
        assertThat(visitor.seen)
                .containsExactly("http://localhost:8080/", "http://localhost:8080/sign-in", "http://localhost:8080/");
    }

    @Test
    void without_a_name_there_is_the_ordinary_form() {
        assertThat(visitor.visit("/").status()).isEqualTo(200);
        assertThat(text(visitor.visit("/"))).contains("\"next\":\"/\"").doesNotContain("Lab account");
    }

    @Test
    void the_cookie_holds_only_while_the_proxy_names_the_same_user() {
        visitor.named = "ada";
        visitor.visit("/");
        TestRequest kept = visitor.withCookies(TestRequest.get("/").navigation());
        assertThat(house.whole(kept).status()).as("without a name").isEqualTo(302);
        assertThat(house.whole(kept.with(PageHouse.PROXY_USER, "ben")).status()).isEqualTo(302);
        assertThat(house.whole(kept.with(PageHouse.PROXY_USER, "ada")).status()).isEqualTo(200);
        visitor.named = "ben";
        assertThat(text(visitor.visit("/"))).contains("\"user\":\"ben\"");
        assertThat(house.whole(kept.with(PageHouse.PROXY_USER, "ada")).status())
                .as("the sign-in of the user before has ended")
                .isEqualTo(302);
    }

    @Test
    void a_proxy_that_names_people_only_at_the_sign_in_leads_to_a_page_that_says_so() {
        visitor.named = "ada";
        visitor.namedAt = "/sign-in";
        Answer.Whole answer = visitor.visit("/usage?from=1");
        assertThat(answer.status()).isEqualTo(500);
        assertThat(text(answer)).contains("but not on requests to /usage", "proxy_set_header X-Remote-User");
        visitor.namedAt = "";
        assertThat(text(visitor.visit("/"))).as("once it is mended").contains("\"user\":\"ada\"");
    }

    @Test
    void who_has_signed_out_at_the_proxy_gets_the_ordinary_form() {
        visitor.named = "ada";
        visitor.visit("/");
        visitor.named = "";
        assertThat(visitor.visit("/").status()).isEqualTo(200);
        assertThat(visitor.seen).endsWith("http://localhost:8080/sign-in");
    }

    @Test
    void a_password_counts_whoever_the_proxy_names() {
        visitor.named = "ada";
        visitor.signIn("admin");
        assertThat(text(visitor.visit("/"))).contains("\"user\":\"admin\"");
    }

    @Test
    void who_signs_out_is_not_signed_in_again_unasked() {
        visitor.named = "ada";
        visitor.visit("/");
        assertThat(signOut().status()).isEqualTo(204);
        assertThat(text(visitor.visit("/sign-in?out")))
                .contains("{\"title\":\"Lab account\",\"url\":\"/sign-in?next=%2F\"}");
        assertThat(text(visitor.visit("/sign-in?next=%2F"))).contains("\"user\":\"ada\"");
    }

    @Test
    void signing_out_leads_on_to_the_proxy_where_it_has_a_place_for_that() {
        house.proxySignOut = Optional.of(URI.create("/mellon/logout?ReturnTo=/"));
        visitor.named = "ada";
        visitor.visit("/");
        assertThat(text(signOut())).contains("/mellon/logout?ReturnTo=/");
    }

    private Answer.Whole signOut() {
        String csrf = text(visitor.visit("/")).replaceFirst("(?s).*\"csrf\":\"([^\"]+)\".*", "$1");
        return visitor.send(TestRequest.post("/sign-out")
                .with("Origin", "http://localhost:8080")
                .with(ApiWords.CSRF_HEADER, csrf)
                .json("{}"));
    }

    @Test
    void who_may_not_come_in_here_is_told_why() {
        visitor.named = "stranger";
        Answer.Whole answer = visitor.visit("/");
        assertThat(answer.status()).isEqualTo(403);
        assertThat(text(answer)).contains("Ask for an account.");
        assertThat(header(answer, "Set-Cookie")).isEmpty();
    }

    @Test
    void a_sessions_own_origin_may_be_without_a_name_but_not_with_anothers() {
        visitor.named = "ada";
        String id = house.ready("ada").id().value();
        String address = "http://" + id + ".localhost:8080/";
        assertThat(text(visitor.visit(address))).isEqualTo(PageHouse.CARRIED);
        visitor.named = "";
        assertThat(text(visitor.visit(address))).isEqualTo(PageHouse.CARRIED);
        visitor.named = "ben";
        assertThat(text(visitor.visit(address))).isNotEqualTo(PageHouse.CARRIED);
    }

    @Test
    void other_groups_count_from_the_next_page_on() {
        visitor.named = "ada";
        visitor.visit("/");
        String cookie = visitor.jar("localhost").get("carrel_portal");
        visitor.visit("/");
        assertThat(visitor.jar("localhost")).containsEntry("carrel_portal", cookie);
        house.proxyGroups = Set.of("staff");
        assertThat(visitor.visit("/").status()).isEqualTo(200);
        assertThat(visitor.jar("localhost").get("carrel_portal")).isNotEqualTo(cookie);
    }
}
