package org.carrel.feature.publishing.schedules;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.feature.publishing.web.PublishedResources;
import org.carrel.support.FakePublishing;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.carrel.web.rest.Route;
import org.junit.jupiter.api.Test;

class ScheduleResourcesTest {
    private static final String APP = PublishedResources.PUBLISHED + "/" + FakePublishing.GUID;
    private final RestApiFixture fixture = new RestApiFixture();

    private Answer.Whole send(TestRequest request, String user) throws Exception {
        return fixture.sendWithCsrf(request.as(user).with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED));
    }

    private Answer.Whole post(String path, String json) throws Exception {
        return send(TestRequest.post(APP + path).json(json.replace('\'', '"')), "ada");
    }

    private JsonNode get(String path) throws Exception {
        return RestApiFixture.body(send(TestRequest.get(APP + path), "ada"));
    }

    @Test
    void every_frequency_is_returned_as_it_was_set() throws Exception {
        for (String fields : List.of(
                "'minutes','interval':15",
                "'hourly','minute':0",
                "'daily','time':'00:00'",
                "'weekly','time':'07:30','weekdays':['mon','sun']",
                "'monthly','time':'23:59','day':31")) {
            String json = "{'frequency':" + fields + ",'zone':'Europe/Paris'}";
            post("/schedule", json);
            assertThat(get("/schedule").get("schedule")).hasToString(json.replace('\'', '"'));
        }
        assertThat(get("/schedule").get("next").asText()).startsWith("2026-11-30T22:59:00");
    }

    @Test
    void an_invalid_schedule_is_refused() throws Exception {
        for (String fields : List.of(
                "null",
                "'yearly'",
                "'minutes'",
                "'minutes','interval':0",
                "'minutes','interval':1441",
                "'hourly','minute':60",
                "'daily','time':'24:00'",
                "'daily','time':'noon'",
                "'daily','time':'07:30','day':1",
                "'weekly','time':'07:30','weekdays':[]",
                "'weekly','time':'07:30','weekdays':[null]",
                "'monthly','time':'07:30','day':0"))
            assertThat(post("/schedule", "{'frequency':" + fields + ",'zone':'UTC'}")
                            .status())
                    .as(fields)
                    .isEqualTo(400);
        assertThat(post("/schedule", ScheduleFixture.DAILY.replace("Paris", "Nowhere"))
                        .status())
                .isEqualTo(400);
        assertThat(get("/schedule").has("schedule")).isFalse();
    }

    @Test
    void a_requested_run_can_be_followed_and_stopped_but_not_started_twice() throws Exception {
        String run =
                "/runs/" + RestApiFixture.body(post("/runs", "{}")).get("id").asText();
        fixture.schedules.pass(1);
        assertThat(post("/runs", "{}").status()).isEqualTo(409);
        assertThat(get(run).at("/lines/0").asText()).isEqualTo("live line");
        post(run + "/stop", "{}");
        fixture.schedules.pass(2);
        assertThat(get(run).at("/run/state").asText()).isEqualTo("failed");
        assertThat(get(run).at("/lines/0").asText()).isEqualTo("stored line");
    }

    @Test
    void a_run_can_be_stopped_before_it_has_a_node() throws Exception {
        String run =
                "/runs/" + RestApiFixture.body(post("/runs", "{}")).get("id").asText();
        assertThat(post(run + "/stop", "{}").status()).isEqualTo(204);
        fixture.schedules.pass(1);
        assertThat(get(run).at("/run/error").asText()).isEqualTo("the run was canceled");
        assertThat(fixture.schedules.executions).isEmpty();
    }

    @Test
    void an_owner_deletes_the_output_of_a_run_that_has_ended() throws Exception {
        String run =
                "/runs/" + RestApiFixture.body(post("/runs", "{}")).get("id").asText();
        TestRequest delete = TestRequest.of("DELETE", APP + run + "/output");
        assertThat(send(delete, "ada").status()).isEqualTo(409);
        fixture.schedules.pass(10);
        assertThat(get(run).at("/run/hasOutput")).hasToString("true");
        assertThat(send(delete, "ada").status()).isEqualTo(204);
        assertThat(get(run).at("/run/hasOutput")).hasToString("false");
        assertThat(get(run).at("/run/state").asText()).isEqualTo("succeeded");
    }

    @Test
    void a_user_who_is_not_an_owner_is_refused_everywhere() throws Exception {
        fixture.schedules.addFinishedRun();
        for (Route route : fixture.schedules.routes()) {
            String path = route.path()
                    .text()
                    .replace("{app}", FakePublishing.GUID)
                    .replace("{run}", ScheduleFixture.FINISHED_RUN.id());
            assertThat(send(TestRequest.of(route.method(), path).json(ScheduleFixture.DAILY), "ben")
                            .status())
                    .as(route.id())
                    .isEqualTo(404);
        }
    }

    private static String daily(String parameters) {
        return "{'frequency':'daily','time':'07:30','zone':'UTC','parameters':" + parameters + "}";
    }

    @Test
    void a_schedule_keeps_its_parameters_until_they_are_replaced() throws Exception {
        post("/schedule", daily("{'n':1.5,'all':true,'in':['a',2]}"));
        post("/schedule", ScheduleFixture.DAILY);
        assertThat(get("/schedule").at("/schedule/parameters"))
                .hasToString("{\"all\":true,\"in\":[\"a\",2],\"n\":1.5}");
        post("/schedule", daily("{}"));
        assertThat(get("/schedule").get("schedule").has("parameters")).isFalse();
    }

    @Test
    void a_manual_run_uses_its_own_parameters_or_those_of_the_schedule() throws Exception {
        post("/schedule", daily("{'a':1}"));
        post("/custom-runs", "{'parameters':{'b':2}}");
        fixture.schedules.finishRun();
        post("/runs", "{}");
        fixture.schedules.finishRun();
        assertThat(fixture.schedules.parameters).containsExactly("{\"b\":2}", "{\"a\":1}");
        assertThat(get("/runs").at("/items/1/parameters")).hasToString("{\"b\":2}");
    }

    @Test
    void only_an_accepted_request_with_parameters_approves_them() throws Exception {
        post("/schedule", daily("{'z':1.50,'a':1e3}"));
        post("/schedule", ScheduleFixture.DAILY);
        post("/runs", "{}");
        post("/custom-runs", "{'parameters':{'refused':1}}");
        fixture.schedules.finishRun();
        post("/custom-runs", "{'parameters':{'b':2}}");
        assertThat(fixture.schedules.publishing.approvedParameters)
                .containsExactly("schedule " + fixture.schedules.parameters.getFirst(), "run {\"b\":2}");
    }

    @Test
    void invalid_parameters_are_refused() throws Exception {
        for (String parameters : List.of(
                "{'a b':1}",
                "{'':1}",
                "{'a':null}",
                "{'a':[[1]]}",
                "{'a':1e999}",
                "{'a':{'tag':'!expr','value':'1'}}",
                "{'a':'" + "x".repeat(2000) + "'}")) {
            assertThat(post("/schedule", daily(parameters)).status())
                    .as(parameters)
                    .isEqualTo(400);
            assertThat(post("/custom-runs", "{'parameters':" + parameters + "}").status())
                    .isEqualTo(400);
        }
    }

    @Test
    void parameters_are_refused_where_they_could_be_ignored() throws Exception {
        fixture.schedules.hasOlderGateway = true;
        assertThat(post("/runs", "{'parameters':{'a':1}}").status()).isEqualTo(400);
        assertThat(post("/schedule", daily("{'a':1}")).status()).isEqualTo(409);
        assertThat(post("/schedule", daily("{}")).status()).isEqualTo(200);
    }

    @Test
    void an_administrator_may_repeat_the_parameters_but_not_choose_them() throws Exception {
        fixture.schedules.publishing.refusesAdministrators = true;
        post("/schedule", daily("{'a':1}"));
        assertThat(postAsAdministrator("/schedule", daily("{'a':2}"))).isEqualTo(403);
        assertThat(postAsAdministrator("/custom-runs", "{'parameters':{'a':2}}"))
                .isEqualTo(403);
        assertThat(postAsAdministrator("/schedule", daily("{'a':1}"))).isEqualTo(200);
    }

    private int postAsAdministrator(String path, String json) throws Exception {
        return fixture.sendWithCsrf(TestRequest.post(APP + path)
                        .json(json.replace('\'', '"'))
                        .as("root", "admin")
                        .with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED))
                .status();
    }
}
