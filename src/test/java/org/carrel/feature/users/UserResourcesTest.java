package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.Proof;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.support.TestRequest;
import org.carrel.web.api.ApiWords;
import org.carrel.web.rest.ApiHouse;
import org.junit.jupiter.api.Test;

/// Users and their passwords, by REST.
class UserResourcesTest {
    private static final Principal ADMIN = new Principal(new UserId("admin"), Set.of("admin"), Set.of(Scope.values()));
    private static final String GOOD = "{\"password\":\"a desk by the window\"}";

    private final ApiHouse house = new ApiHouse();

    private static String basic(String user) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":pw-" + user).getBytes(StandardCharsets.UTF_8));
    }

    private JsonNode change(TestRequest request) throws Exception {
        Answer.Whole answer = house.ask(request.with("Authorization", basic("admin")));
        assertThat(answer.status())
                .as(new String(answer.body(), StandardCharsets.UTF_8))
                .isBetween(200, 299);
        return answer.body().length == 0
                ? com.fasterxml.jackson.databind.node.NullNode.getInstance()
                : ApiHouse.body(answer);
    }

    private int status(TestRequest request) throws Exception {
        return house.ask(request.with("Authorization", basic("admin"))).status();
    }

    @Test
    void only_an_administrator_who_has_just_proved_who_they_are_changes_users() throws Exception {
        TestRequest add = TestRequest.post(ApiWords.USERS).json("{\"user\":\"ben\"}");
        assertThat(house.ask(add).status()).isEqualTo(401);
        assertThat(house.ask(add.by(ADMIN, Proof.TOKEN)).status()).as("a token").isEqualTo(401);
        assertThat(house.askMeant(add.by(ADMIN, Proof.COOKIE)).status())
                .as("a cookie")
                .isEqualTo(401);
        Answer.Whole asked = house.askMeant(add.by(ADMIN, Proof.COOKIE).with(ApiWords.CONFIRMATION_HEADER, ""));
        assertThat(asked.status()).as("a page, which asks then").isEqualTo(403);
        assertThat(ApiHouse.body(asked).path("type").asText()).isEqualTo("urn:carrel:confirm");
        TestRequest confirmed = add.by(ADMIN, Proof.COOKIE).with(ApiWords.CONFIRMATION_HEADER, ApiHouse.CONFIRMED);
        assertThat(house.ask(confirmed).status()).as("not meant").isEqualTo(403);
        assertThat(house.ask(add.with("Authorization", basic("ada"))).status()).isEqualTo(403);
        assertThat(house.registered.users.desk().user(new UserId("ben"))).isEmpty();
        assertThat(house.askMeant(confirmed).status()).isEqualTo(201);
        assertThat(house.ask(TestRequest.post(ApiWords.USERS)
                                .json("{\"user\":\"cyd\"}")
                                .by(ADMIN, Proof.LOCAL))
                        .status())
                .as("root of the machine")
                .isEqualTo(201);
    }

    @Test
    void a_user_is_added_regrouped_shut_out_let_in_and_removed() throws Exception {
        JsonNode made = change(TestRequest.post(ApiWords.USERS).json("{\"user\":\"ben\",\"groups\":[\"stats\"]}"));
        assertThat(made.path("link").asText())
                .as("not the loopback address of the request")
                .startsWith("https://r.lab.example/invitation?code=");
        assertThat(made.at("/user/state").asText()).isEqualTo("invited");
        String ben = ApiWords.USERS + "/ben";
        assertThat(change(TestRequest.post(ben + "/groups").json("{\"add\":[\"lab\"],\"remove\":[\"stats\"]}"))
                        .path("groups"))
                .hasToString("[\"lab\"]");
        assertThat(change(TestRequest.post(ben + "/password").json(GOOD))
                        .path("state")
                        .asText())
                .isEqualTo("active");
        assertThat(change(TestRequest.post(ben + "/disable")).path("state").asText())
                .isEqualTo("disabled");
        assertThat(change(TestRequest.post(ben + "/enable")).path("state").asText())
                .isEqualTo("active");
        assertThat(status(TestRequest.post(ApiWords.USERS).json("{\"user\":\"ben\"}")))
                .isEqualTo(409);
        change(TestRequest.delete(ben));
        assertThat(status(TestRequest.delete(ben))).isEqualTo(404);
        assertThat(house.audited)
                .extracting(entry -> entry.what().word())
                .containsExactly(
                        "user-added", "user-changed", "user-changed", "user-changed", "user-changed", "user-removed");
        assertThat(house.audited)
                .anyMatch(entry -> "disabled".equals(entry.more().get("state")));
        assertThat(house.audited.toString()).doesNotContain("window", "code=");
    }

    @Test
    void what_a_body_lacks_is_asked_for() throws Exception {
        assertThat(status(TestRequest.post(ApiWords.USERS).json("{}"))).isEqualTo(400);
        assertThat(status(TestRequest.post(ApiWords.USERS + "/ada/password").json("{}")))
                .isEqualTo(400);
        assertThat(status(TestRequest.post(ApiWords.OPEN_INVITATIONS).json("{\"places\":3}")))
                .isEqualTo(400);
    }

    @Test
    void those_of_a_users_file_are_shown_and_changed_there() throws Exception {
        JsonNode all = ApiHouse.body(house.ask(TestRequest.get(ApiWords.USERS).by(ADMIN, Proof.TOKEN)));
        assertThat(all.findValuesAsText("user")).containsExactly("ada", "chef");
        assertThat(all.at("/items/1/from").asText()).isEqualTo("file");
        assertThat(status(TestRequest.post(ApiWords.USERS + "/chef/disable"))).isEqualTo(404);
        assertThat(status(TestRequest.post(ApiWords.USERS).json("{\"user\":\"chef\"}")))
                .isEqualTo(409);
        assertThat(house.ask(TestRequest.get(ApiWords.USERS).as("ada")).status())
                .isEqualTo(403);
    }

    @Test
    void sign_ins_are_ended_by_their_owner_and_by_an_administrator() throws Exception {
        change(TestRequest.post(ApiWords.USERS + "/chef/sign-out"));
        assertThat(status(TestRequest.post(ApiWords.USERS + "/nobody-here/sign-out")))
                .isEqualTo(404);
        assertThat(house.askMeant(TestRequest.post(ApiWords.OWN_SIGN_OUTS).as("ada"))
                        .status())
                .isEqualTo(204);
        assertThat(house.registered.signedOut).containsExactly(new UserId("chef"), new UserId("ada"));
    }

    @Test
    void a_class_list_says_first_what_it_changes_and_changes_it_when_told_to() throws Exception {
        String list =
                "Name;E-Mail;Gruppe\nBen Groß;ben@uni.example;stats\nAda;ada@uni.example;stats\nChef;;stats\n;;x\n";
        String all = ApiWords.ROSTER + "?groups=lab";
        JsonNode plan = change(TestRequest.post(all).body("text/csv", list));
        assertThat(plan.findValuesAsText("what")).containsExactly("new", "changed", "skipped", "skipped");
        assertThat(house.registered.users.desk().user(new UserId("ben"))).isEmpty();
        JsonNode done = change(TestRequest.post(all + "&apply=true&mail=true").body("text/csv", list));
        assertThat(done.at("/items/0/groups")).hasToString("[\"lab\",\"stats\"]");
        String link = done.at("/items/0/link").asText();
        assertThat(house.registered.letters)
                .as("ada has no password either")
                .containsExactlyInAnyOrder(
                        "ben@uni.example ben " + link,
                        "ada@uni.example ada " + done.at("/items/1/link").asText());
        assertThat(done.at("/items/0/mailed").asBoolean()).isTrue();
        assertThat(change(TestRequest.post(all).body("text/csv", list)).findValuesAsText("what"))
                .as("once more")
                .containsExactly("same", "same", "skipped", "skipped");
        assertThat(status(TestRequest.post(ApiWords.ROSTER).body("text/csv", "Ada Müller\n")))
                .isEqualTo(400);
    }

    @Test
    void one_changes_ones_own_password_by_the_old_one() throws Exception {
        TestRequest own = TestRequest.post(ApiWords.OWN_PASSWORD).json(GOOD);
        assertThat(house.askMeant(own.as("ada")).status()).isEqualTo(401);
        assertThat(house.ask(own.with("Authorization", basic("ada"))).status()).isEqualTo(204);
        Answer.Whole onPage = house.askMeant(own.as("ada").with(ApiWords.CONFIRMATION_HEADER, ApiHouse.CONFIRMED));
        assertThat(ApiHouse.header(onPage, "Set-Cookie")).contains("signed in anew as ada");
        for (String weak : List.of("short", "x".repeat(20)))
            assertThat(house.ask(TestRequest.post(ApiWords.OWN_PASSWORD)
                                    .json("{\"password\":\"" + weak + "\"}")
                                    .with("Authorization", basic("ada")))
                            .status())
                    .isEqualTo(400);
        assertThat(house.ask(own.with("Authorization", basic("chef"))).status()).isEqualTo(409);
    }

    @Test
    void a_page_proves_by_a_password_who_sits_there() throws Exception {
        TestRequest confirm = TestRequest.post(ApiWords.CONFIRMATION);
        assertThat(house.askMeant(confirm.as("ada").json("{\"password\":\"wrong\"}"))
                        .status())
                .as("401 would mean signed out")
                .isEqualTo(403);
        assertThat(house.askMeant(confirm.as("ada").json("{\"user\":\"ben\",\"password\":\"pw-ben\"}"))
                        .status())
                .isEqualTo(403);
        Answer.Whole proved = house.askMeant(confirm.as("ada").json("{\"password\":\"pw-ada\"}"));
        assertThat(ApiHouse.body(proved).path("confirmation").asText()).isEqualTo(ApiHouse.CONFIRMED);
        Answer.Whole token = house.askMeant(
                TestRequest.post(ApiWords.TOKENS).as("ada").with(ApiWords.CONFIRMATION_HEADER, ApiHouse.CONFIRMED));
        assertThat(token.status()).isEqualTo(201);
    }

    @Test
    void links_in_bulk_are_only_for_ordinary_users_without_a_password() throws Exception {
        change(TestRequest.post(ApiWords.USERS).json("{\"user\":\"boss\",\"groups\":[\"admin\"]}"));
        TestRequest list =
                TestRequest.post(ApiWords.ROSTER + "?apply=true&groups=lab").body("text/csv", "boss\nben\ncem\ndan\n");
        change(list);
        change(TestRequest.post(ApiWords.USERS + "/ben/password").json(GOOD));
        change(TestRequest.post(ApiWords.USERS + "/cem/disable"));
        assertThat(change(list).findParents("link"))
                .extracting(it -> it.path("user").asText())
                .containsExactly("dan");
        assertThat(change(TestRequest.post(ApiWords.INVITATION_LINKS + "?group=lab"))
                        .findParents("link"))
                .extracting(it -> it.at("/user/user").asText())
                .containsExactly("dan");
    }
}
