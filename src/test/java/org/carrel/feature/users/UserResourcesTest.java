package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.Test;

/// Tests managing users and passwords through the REST API.
class UserResourcesTest {
    private static final Principal ADMIN = new Principal(new UserId("admin"), Set.of("admin"), Set.of(Scope.values()));
    private static final String GOOD = "{\"password\":\"a desk by the window\"}";

    private final RestApiFixture fixture = new RestApiFixture();

    private static String basic(String user) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":pw-" + user).getBytes(StandardCharsets.UTF_8));
    }

    private JsonNode change(TestRequest request) throws Exception {
        Answer.Whole answer = fixture.send(request.with("Authorization", basic("admin")));
        assertThat(answer.status())
                .as(new String(answer.body(), StandardCharsets.UTF_8))
                .isBetween(200, 299);
        return answer.body().length == 0
                ? com.fasterxml.jackson.databind.node.NullNode.getInstance()
                : RestApiFixture.body(answer);
    }

    private int status(TestRequest request) throws Exception {
        return fixture.send(request.with("Authorization", basic("admin"))).status();
    }

    @Test
    void changing_users_requires_a_reauthenticated_administrator() throws Exception {
        TestRequest add = TestRequest.post(ApiProtocol.USERS).json("{\"user\":\"ben\"}");
        assertThat(fixture.send(add).status()).isEqualTo(401);
        assertThat(fixture.send(add.by(ADMIN, AuthMethod.TOKEN)).status())
                .as("a token")
                .isEqualTo(401);
        assertThat(fixture.sendWithCsrf(add.by(ADMIN, AuthMethod.COOKIE)).status())
                .as("a cookie")
                .isEqualTo(401);
        Answer.Whole asked =
                fixture.sendWithCsrf(add.by(ADMIN, AuthMethod.COOKIE).with(ApiProtocol.CONFIRMATION_HEADER, ""));
        assertThat(asked.status()).as("a page, which asks then").isEqualTo(403);
        assertThat(RestApiFixture.body(asked).path("type").asText()).isEqualTo("urn:carrel:confirm");
        TestRequest confirmed =
                add.by(ADMIN, AuthMethod.COOKIE).with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED);
        assertThat(fixture.send(confirmed).status()).as("not meant").isEqualTo(403);
        assertThat(fixture.send(add.with("Authorization", basic("ada"))).status())
                .isEqualTo(403);
        assertThat(fixture.registered.users.service().user(new UserId("ben"))).isEmpty();
        assertThat(fixture.sendWithCsrf(confirmed).status()).isEqualTo(201);
        assertThat(fixture.send(TestRequest.post(ApiProtocol.USERS)
                                .json("{\"user\":\"cyd\"}")
                                .by(ADMIN, AuthMethod.LOCAL))
                        .status())
                .as("root of the machine")
                .isEqualTo(201);
    }

    @Test
    void a_user_can_be_added_regrouped_disabled_enabled_and_removed() throws Exception {
        JsonNode made = change(TestRequest.post(ApiProtocol.USERS).json("{\"user\":\"ben\",\"groups\":[\"stats\"]}"));
        assertThat(made.path("link").asText())
                .as("not the loopback address of the request")
                .startsWith("https://r.lab.example/invitation?code=");
        assertThat(made.at("/user/state").asText()).isEqualTo("invited");
        String ben = ApiProtocol.USERS + "/ben";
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
        assertThat(status(TestRequest.post(ApiProtocol.USERS).json("{\"user\":\"ben\"}")))
                .isEqualTo(409);
        change(TestRequest.delete(ben));
        assertThat(status(TestRequest.delete(ben))).isEqualTo(404);
        assertThat(fixture.audited)
                .extracting(entry -> entry.what().word())
                .containsExactly(
                        "user-added", "user-changed", "user-changed", "user-changed", "user-changed", "user-removed");
        assertThat(fixture.audited)
                .anyMatch(entry -> "disabled".equals(entry.more().get("state")));
        assertThat(fixture.audited.toString()).doesNotContain("window", "code=");
    }

    @Test
    void a_missing_required_field_returns_400() throws Exception {
        assertThat(status(TestRequest.post(ApiProtocol.USERS).json("{}"))).isEqualTo(400);
        assertThat(status(TestRequest.post(ApiProtocol.USERS + "/ada/password").json("{}")))
                .isEqualTo(400);
        assertThat(status(TestRequest.post(UserResources.OPEN_INVITATIONS).json("{\"places\":3}")))
                .isEqualTo(400);
    }

    @Test
    void users_from_a_users_file_are_listed_but_cannot_be_changed() throws Exception {
        JsonNode all = RestApiFixture.body(
                fixture.send(TestRequest.get(ApiProtocol.USERS).by(ADMIN, AuthMethod.TOKEN)));
        assertThat(all.findValuesAsText("user")).containsExactly("ada", "chef");
        assertThat(all.at("/items/1/from").asText()).isEqualTo("file");
        assertThat(status(TestRequest.post(ApiProtocol.USERS + "/chef/disable")))
                .isEqualTo(404);
        assertThat(status(TestRequest.post(ApiProtocol.USERS).json("{\"user\":\"chef\"}")))
                .isEqualTo(409);
        assertThat(fixture.send(TestRequest.get(ApiProtocol.USERS).as("ada")).status())
                .isEqualTo(403);
    }

    @Test
    void a_user_or_an_administrator_can_end_all_sign_ins_of_that_user() throws Exception {
        change(TestRequest.post(ApiProtocol.USERS + "/chef/sign-out"));
        assertThat(status(TestRequest.post(ApiProtocol.USERS + "/nobody-here/sign-out")))
                .isEqualTo(404);
        assertThat(fixture.sendWithCsrf(
                                TestRequest.post(ApiProtocol.OWN_SIGN_OUTS).as("ada"))
                        .status())
                .isEqualTo(204);
        assertThat(fixture.registered.signedOut).containsExactly(new UserId("chef"), new UserId("ada"));
    }

    @Test
    void a_class_list_import_is_a_dry_run_unless_apply_is_set() throws Exception {
        String list =
                "Name;E-Mail;Gruppe\nBen Groß;ben@uni.example;stats\nAda;ada@uni.example;stats\nChef;;stats\n;;x\n";
        String all = RosterResources.ROSTER + "?groups=lab";
        JsonNode plan = change(TestRequest.post(all).body("text/csv", list));
        assertThat(plan.findValuesAsText("what")).containsExactly("new", "changed", "skipped", "skipped");
        assertThat(fixture.registered.users.service().user(new UserId("ben"))).isEmpty();
        JsonNode done = change(TestRequest.post(all + "&apply=true&mail=true").body("text/csv", list));
        assertThat(done.at("/items/0/groups")).hasToString("[\"lab\",\"stats\"]");
        String link = done.at("/items/0/link").asText();
        assertThat(fixture.registered.sentEmails)
                .as("ada has no password either")
                .containsExactlyInAnyOrder(
                        "ben@uni.example ben " + link,
                        "ada@uni.example ada " + done.at("/items/1/link").asText());
        assertThat(done.at("/items/0/mailed").asBoolean()).isTrue();
        assertThat(change(TestRequest.post(all).body("text/csv", list)).findValuesAsText("what"))
                .as("once more")
                .containsExactly("same", "same", "skipped", "skipped");
        assertThat(status(TestRequest.post(RosterResources.ROSTER).body("text/csv", "Ada Müller\n")))
                .isEqualTo(400);
    }

    @Test
    void a_user_must_reauthenticate_to_change_their_own_password() throws Exception {
        TestRequest own = TestRequest.post(ApiProtocol.OWN_PASSWORD).json(GOOD);
        assertThat(fixture.sendWithCsrf(own.as("ada")).status()).isEqualTo(401);
        assertThat(fixture.send(own.with("Authorization", basic("ada"))).status())
                .isEqualTo(204);
        Answer.Whole onPage =
                fixture.sendWithCsrf(own.as("ada").with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED));
        assertThat(RestApiFixture.header(onPage, "Set-Cookie")).contains("signed in anew as ada");
        for (String weak : List.of("short", "x".repeat(20)))
            assertThat(fixture.send(TestRequest.post(ApiProtocol.OWN_PASSWORD)
                                    .json("{\"password\":\"" + weak + "\"}")
                                    .with("Authorization", basic("ada")))
                            .status())
                    .isEqualTo(400);
        assertThat(fixture.send(own.with("Authorization", basic("chef"))).status())
                .isEqualTo(409);
    }

    private record Revoked(RequestHead head, Optional<Principal> principal, AuthMethod authMethod, InputStream body)
            implements Request {
        @Override
        public boolean isStillAllowed() {
            return false;
        }
    }

    @Test
    void a_user_who_is_signed_out_while_the_new_password_is_hashed_does_not_change_it() throws Exception {
        TestRequest own = TestRequest.post(ApiProtocol.OWN_PASSWORD)
                .json(GOOD)
                .as("ada")
                .with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED)
                .with(ApiProtocol.CSRF_HEADER, RestApiFixture.CSRF);
        Answer.Whole answer =
                (Answer.Whole) fixture.api.answer(new Revoked(own, own.principal(), own.authMethod(), own.body()));
        assertThat(answer.status()).isEqualTo(403);
        assertThat(RestApiFixture.body(answer).path("detail").asText()).contains("permissions changed");
    }

    @Test
    void a_page_can_reauthenticate_its_user_with_a_password() throws Exception {
        TestRequest confirm = TestRequest.post(ApiProtocol.CONFIRMATION);
        assertThat(fixture.sendWithCsrf(confirm.as("ada").json("{\"password\":\"wrong\"}"))
                        .status())
                .as("401 would mean signed out")
                .isEqualTo(403);
        assertThat(fixture.sendWithCsrf(confirm.as("ada").json("{\"user\":\"ben\",\"password\":\"pw-ben\"}"))
                        .status())
                .isEqualTo(403);
        Answer.Whole proved = fixture.sendWithCsrf(confirm.as("ada").json("{\"password\":\"pw-ada\"}"));
        assertThat(RestApiFixture.body(proved).path("confirmation").asText()).isEqualTo(RestApiFixture.CONFIRMED);
        Answer.Whole token = fixture.sendWithCsrf(TestRequest.post(ApiProtocol.TOKENS)
                .as("ada")
                .with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED));
        assertThat(token.status()).isEqualTo(201);
    }

    @Test
    void bulk_invitation_links_are_only_for_ordinary_users_without_a_password() throws Exception {
        change(TestRequest.post(ApiProtocol.USERS).json("{\"user\":\"boss\",\"groups\":[\"admin\"]}"));
        TestRequest list = TestRequest.post(RosterResources.ROSTER + "?apply=true&groups=lab")
                .body("text/csv", "boss\nben\ncem\ndan\n");
        change(list);
        change(TestRequest.post(ApiProtocol.USERS + "/ben/password").json(GOOD));
        change(TestRequest.post(ApiProtocol.USERS + "/cem/disable"));
        assertThat(change(list).findParents("link"))
                .extracting(it -> it.path("user").asText())
                .containsExactly("dan");
        assertThat(change(TestRequest.post(UserResources.INVITATION_LINKS + "?group=lab"))
                        .findParents("link"))
                .extracting(it -> it.at("/user/user").asText())
                .containsExactly("dan");
    }
}
