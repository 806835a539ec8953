package org.carrel.feature.publishing.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.support.FakePublishing;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.carrel.web.rest.Route;
import org.junit.jupiter.api.Test;

class PublishedResourcesTest {
    private static final String APP = PublishedResources.PUBLISHED + "/" + FakePublishing.GUID;

    private final RestApiFixture fixture = new RestApiFixture();

    private Answer.Whole change(String what, String json) throws Exception {
        return fixture.sendWithCsrf(TestRequest.post(APP + what)
                .as("ada")
                .with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED)
                .json(json));
    }

    private JsonNode shown() throws Exception {
        return RestApiFixture.body(fixture.send(TestRequest.get(APP).as("ada")));
    }

    private static TestRequest withToken(TestRequest request, Scope... scopes) {
        return request.by(new Principal(new UserId("ada"), Set.of(), Set.of(scopes)), AuthMethod.TOKEN);
    }

    @Test
    void an_unconfirmed_cookie_or_a_token_without_the_publish_scope_changes_nothing() throws Exception {
        PublishedApp before = fixture.published.app;
        List<Route> changes = fixture.api.routes().stream()
                .filter(it -> it.path().text().startsWith(PublishedResources.PUBLISHED)
                        && !it.method().equals("GET"))
                .toList();
        assertThat(changes).isNotEmpty();
        for (Route route : changes) {
            TestRequest request =
                    TestRequest.of(route.method(), route.path().text().replace("{app}", FakePublishing.GUID));
            assertThat(fixture.sendWithCsrf(request.as("ada", "admin")).status())
                    .as(route.id())
                    .isEqualTo(401);
            assertThat(fixture.send(withToken(request, Scope.USE, Scope.ADMIN)).status())
                    .as(route.id())
                    .isEqualTo(403);
        }
        assertThat(fixture.published.app).isEqualTo(before);
        assertThat(fixture.published.deleted).isFalse();
    }

    @Test
    void a_token_for_publishing_reads_and_changes_published_apps_and_nothing_else() throws Exception {
        assertThat(fixture.send(withToken(TestRequest.get(APP), Scope.PUBLISH)).status())
                .isEqualTo(200);
        assertThat(fixture.send(withToken(TestRequest.delete(APP), Scope.PUBLISH))
                        .status())
                .isEqualTo(204);
        assertThat(fixture.send(withToken(TestRequest.get(ApiProtocol.SESSIONS), Scope.PUBLISH))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void a_version_can_be_previewed_activated_and_rolled_back_by_its_number() throws Exception {
        assertThat(RestApiFixture.body(change("/versions", "")).get("number").asInt())
                .isEqualTo(2);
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
    void only_a_memory_limit_that_is_too_high_refers_to_an_administrator() throws Exception {
        assertThat(RestApiFixture.body(change("/memory", "{\"limitBytes\":512}"))
                        .toString())
                .contains("from 16M to 1G")
                .doesNotContain("administrator");
        assertThat(RestApiFixture.body(change("/memory", "{\"limitBytes\":2000000000}"))
                        .toString())
                .contains("raise publishing.max-memory");
    }

    @Test
    void a_malformed_change_of_an_option_is_a_bad_request() throws Exception {
        for (String body : List.of(
                "{}",
                "{'name':'x'}",
                "{'name':'keyless'}",
                "{'name':'keyless','value':'yes'}",
                "{'name':'origins','value':'*'}",
                "{'name':'origins','add':[null]}",
                "{'name':'keyless','value':'on','add':['*']}"))
            assertThat(change("/options", body.replace('\'', '"')).status())
                    .as(body)
                    .isEqualTo(400);
    }

    @Test
    void a_public_app_stays_public_until_a_request_excludes_visitors_or_everybody() throws Exception {
        for (String field : List.of("visitors", "everybody")) {
            change("/permissions", "{\"visitors\":true}");
            change("/permissions", "{\"groups\":[]}");
            assertThat(shown().at("/permissions/visitors").asBoolean()).isTrue();
            change("/permissions", "{\"" + field + "\":false}");
            assertThat(shown().at("/permissions/visitors").asBoolean(true)).isFalse();
        }
    }

    @Test
    void no_response_contains_a_secret_value_a_digest_or_a_path() throws Exception {
        List<Answer.Whole> answers = List.of(
                change("/variables", "{\"set\":{\"KEY\":\"sesame\"}}"),
                fixture.send(TestRequest.get(PublishedResources.PUBLISHED).as("ada")),
                fixture.send(TestRequest.get(APP + "/deployments/" + FakePublishing.DEPLOYMENT)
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
    void omitted_permissions_are_kept_and_unknown_users_are_reported() throws Exception {
        change("/permissions", "{\"groups\":[\"stats\"]}");
        change("/permissions", "{\"users\":[\"ben\"]}");
        Answer.Whole refused = change("/permissions", "{\"owners\":[\"ada\",\"zzz\"]}");
        assertThat(RestApiFixture.body(refused).get("detail").asText()).startsWith("user not found: \"zzz\";");
        for (String senseless : List.of("{\"owners\":[]}", "{\"users\":[null]}", "{\"groups\":[null]}"))
            assertThat(change("/permissions", senseless).status()).isEqualTo(400);
        assertThat(shown().get("permissions"))
                .hasToString(
                        "{\"owners\":[\"ada\"],\"everybody\":false,\"users\":[\"ben\"],\"groups\":[\"stats\"],\"visitors\":false}");
    }

    @Test
    void in_path_mode_a_shared_app_is_held_back_until_it_is_trusted() throws Exception {
        assertThat(shown().get("heldBack").asBoolean()).isFalse();
        change("/permissions", "{\"everybody\":true}");
        assertThat(shown().get("heldBack").asBoolean()).isTrue();
        change("/trust", "{\"trusted\":true}");
        assertThat(shown().get("heldBack").asBoolean()).isFalse();
    }
}
