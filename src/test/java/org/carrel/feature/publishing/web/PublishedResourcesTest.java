package org.carrel.feature.publishing.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.Proof;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.support.FakePublishing;
import org.carrel.support.TestRequest;
import org.carrel.web.api.ApiWords;
import org.carrel.web.rest.ApiHouse;
import org.carrel.web.rest.Route;
import org.junit.jupiter.api.Test;

class PublishedResourcesTest {
    private static final String APP = ApiWords.PUBLISHED + "/" + FakePublishing.GUID;

    private final ApiHouse house = new ApiHouse();

    private Answer.Whole change(String what, String json) throws Exception {
        return house.askMeant(TestRequest.post(APP + what)
                .as("ada")
                .with(ApiWords.CONFIRMATION_HEADER, ApiHouse.CONFIRMED)
                .json(json));
    }

    private JsonNode shown() throws Exception {
        return ApiHouse.body(house.ask(TestRequest.get(APP).as("ada")));
    }

    private static TestRequest withToken(TestRequest request, Scope... scopes) {
        return request.by(new Principal(new UserId("ada"), Set.of(), Set.of(scopes)), Proof.TOKEN);
    }

    @Test
    void neither_a_cookie_nor_another_token_alone_changes_anything() throws Exception {
        PublishedApp before = house.published.app;
        List<Route> changes = house.api.routes().stream()
                .filter(it -> it.path().text().startsWith(ApiWords.PUBLISHED)
                        && !it.method().equals("GET"))
                .toList();
        assertThat(changes).isNotEmpty();
        for (Route route : changes) {
            TestRequest request =
                    TestRequest.of(route.method(), route.path().text().replace("{app}", FakePublishing.GUID));
            assertThat(house.askMeant(request.as("ada", "admin")).status())
                    .as(route.id())
                    .isEqualTo(401);
            assertThat(house.ask(withToken(request, Scope.USE, Scope.ADMIN)).status())
                    .as(route.id())
                    .isEqualTo(403);
        }
        assertThat(house.published.app).isEqualTo(before);
        assertThat(house.published.deleted).isFalse();
    }

    @Test
    void a_token_for_publishing_reads_and_changes_published_apps_and_nothing_else() throws Exception {
        assertThat(house.ask(withToken(TestRequest.get(APP), Scope.PUBLISH)).status())
                .isEqualTo(200);
        assertThat(house.ask(withToken(TestRequest.delete(APP), Scope.PUBLISH)).status())
                .isEqualTo(204);
        assertThat(house.ask(withToken(TestRequest.get(ApiWords.SESSIONS), Scope.PUBLISH))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void a_version_is_previewed_switched_to_and_left_by_its_number() throws Exception {
        assertThat(ApiHouse.body(change("/versions", "")).get("number").asInt()).isEqualTo(2);
        change("/deployments", "{\"preview\":true}");
        assertThat(shown().get("live").asInt()).isEqualTo(1);
        assertThat(shown().at("/versions/0/previewUrl").asText()).isEqualTo("/app/sales/version-2");
        change("/deployments", "{\"version\":2}");
        assertThat(shown().get("live").asInt()).isEqualTo(2);
        change("/deployments", "{\"version\":1}");
        assertThat(shown().get("live").asInt()).isEqualTo(1);
        assertThat(change("/deployments", "{\"version\":101}").status()).isEqualTo(404);
    }

    @Test
    void no_answer_has_a_value_a_digest_or_a_path() throws Exception {
        List<Answer.Whole> answers = List.of(
                change("/variables", "{\"set\":{\"KEY\":\"sesame\"}}"),
                house.ask(TestRequest.get(ApiWords.PUBLISHED).as("ada")),
                house.ask(TestRequest.get(APP + "/deployments/" + FakePublishing.DEPLOYMENT)
                        .as("ada")));
        for (Answer.Whole answer : answers) {
            assertThat(answer.status()).isEqualTo(200);
            assertThat(new String(answer.body(), StandardCharsets.UTF_8)).doesNotContain("sesame", "abababab", "/opt");
        }
        assertThat(shown().get("variables")).hasToString("[\"KEY\"]");
        change("/variables", "{\"remove\":[\"KEY\"]}");
        assertThat(shown().get("variables")).isEmpty();
        assertThat(change("/variables", "{\"set\":{\"KEY\":null}}").status()).isEqualTo(400);
    }

    @Test
    void permissions_that_are_left_out_stay_and_unknown_users_are_named() throws Exception {
        change("/permissions", "{\"groups\":[\"stats\"]}");
        change("/permissions", "{\"users\":[\"ben\"]}");
        Answer.Whole refused = change("/permissions", "{\"owners\":[\"ada\",\"zzz\"]}");
        assertThat(ApiHouse.body(refused).get("detail").asText()).startsWith("user not found: \"zzz\";");
        for (String senseless : List.of("{\"owners\":[]}", "{\"users\":[null]}", "{\"groups\":[null]}"))
            assertThat(change("/permissions", senseless).status()).isEqualTo(400);
        assertThat(shown().get("permissions"))
                .hasToString("{\"owners\":[\"ada\"],\"everybody\":false,\"users\":[\"ben\"],\"groups\":[\"stats\"]}");
    }

    @Test
    void an_app_is_held_back_while_path_mode_keeps_somebody_out() throws Exception {
        assertThat(shown().get("heldBack").asBoolean()).isFalse();
        change("/permissions", "{\"everybody\":true}");
        assertThat(shown().get("heldBack").asBoolean()).isTrue();
        change("/trust", "{\"trusted\":true}");
        assertThat(shown().get("heldBack").asBoolean()).isFalse();
    }
}
