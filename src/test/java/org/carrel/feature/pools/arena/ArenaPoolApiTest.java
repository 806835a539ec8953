package org.carrel.feature.pools.arena;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.json.Json;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.support.AccessMatrix;
import org.carrel.support.FakePools;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

/// Tests the pool compatibility API with the requests that clients of the original service send.
class ArenaPoolApiTest {
    private static final Principal ARENA = new Principal(new UserId("arena"), Set.of("admin"), Set.of(Scope.POOL));
    private static final String USER_PAYLOAD = "{\"userId\":\"1234-abcd\"}";

    private final FakePools pools = new FakePools("rstudio", 2, 3, Optional.of(URI.create("http://10.0.0.7:8787")));
    private final List<Audit.Entry> audited = new ArrayList<>();
    private final ArenaPoolApi api = new ArenaPoolApi(pools, audited::add);

    @Test
    void the_same_user_gets_the_same_machine_and_others_another() throws Exception {
        assertThat(responseTo("REQUEST_RSTUDIO", USER_PAYLOAD)).isEqualTo(assigned("i-0001"));
        assertThat(responseTo("REQUEST_RSTUDIO", USER_PAYLOAD)).isEqualTo(assigned("i-0001"));
        assertThat(responseTo("REQUEST", "{\"userId\":\"ben\",\"purpose\":\"RStudio\"}"))
                .isEqualTo(assigned("i-0002"));
        assertThat(audited.getFirst().more()).containsEntry("owner", "_1234-abcd");
    }

    @Test
    void arena_checks_for_a_machine_requests_one_and_terminates_it() throws Exception {
        String none = "{\"rStudioProxyUrl\":\"https://r.lab.example/\"}";
        assertThat(responseTo("CHECK_INSTANCES", USER_PAYLOAD)).isEqualTo(none);
        assertThat(responseTo("REQUEST_RSTUDIO", USER_PAYLOAD)).isEqualTo(assigned("i-0001"));
        JsonNode checked = json(send(command("CHECK_INSTANCES", USER_PAYLOAD)));
        assertThat(checked.at("/instance/instanceId").asText()).isEqualTo("i-0001");
        assertThat(checked.at("/rStudioProxyUrl").asText()).isEqualTo("https://r.lab.example/");
        assertThat(responseTo("CHECK_INSTANCES", "{\"userId\":\"ben\"}")).isEqualTo(none);
        assertThat(send(command("CHECK_INSTANCES", "{}")).status()).isEqualTo(403);
        responseTo("DELETE", "{\"userId\":\"1234-abcd\",\"instanceId\":\"i-0001\"}");
        assertThat(responseTo("CHECK_INSTANCES", USER_PAYLOAD)).isEqualTo(none);
    }

    @Test
    void a_machine_launched_for_a_user_is_reported_while_it_boots() throws Exception {
        pools.booting = true;
        assertThat(responseTo("REQUEST_RSTUDIO", USER_PAYLOAD)).isEqualTo(assigned("i-0001"));
        assertThat(responseTo("GET_STATUS", "{}")).isEqualTo("{\"instances\":[\"i-0001\"]}");
        assertThat(responseTo("GET_STATUS", "{\"instanceId\":\"i-0001\",\"userId\":\"1234-abcd\"}"))
                .contains("\"userId\":\"1234-abcd\"");
    }

    @Test
    void a_pool_is_found_by_its_purpose_before_its_name() throws Exception {
        FakePools gpu = new FakePools("gpu", 1, 1, Optional.of(URI.create("http://10.0.0.8:8787")));
        gpu.purpose = "Deep Learning";
        pools.purpose = "Statistics";
        ArenaPoolApi both = new ArenaPoolApi(new TwoPools(pools, gpu), audited::add);
        Map<String, String> asked =
                Map.of("deep learning", "gpu", "Statistics", "rstudio", "GPU", "gpu", "RStudio", "rstudio");
        for (Map.Entry<String, String> purpose : asked.entrySet()) {
            TestRequest request = TestRequest.post("/pool")
                    .json(command("REQUEST", "{\"userId\":\"ada\",\"purpose\":\"" + purpose.getKey() + "\"}"));
            assertThat(((Answer.Whole) both.answer(request.by(ARENA, AuthMethod.TOKEN))).status())
                    .isEqualTo(200);
            assertThat(audited.getLast().more()).containsEntry("pool", purpose.getValue());
        }
        pools.unreachableManagers = List.of(new NodeName("n2"));
        TestRequest unknown =
                TestRequest.post("/pool").json(command("REQUEST", "{\"userId\":\"ada\",\"purpose\":\"jupyter\"}"));
        assertThat(((Answer.Whole) both.answer(unknown.by(ARENA, AuthMethod.TOKEN))).status())
                .as("it may be one of n2's")
                .isEqualTo(503);
    }

    @Test
    void returns_the_original_error_if_no_machine_is_free() throws Exception {
        for (String user : List.of("a", "b", "c")) responseTo("REQUEST_RSTUDIO", "{\"userId\":\"" + user + "\"}");
        assertThat(responseTo("REQUEST_RSTUDIO", USER_PAYLOAD))
                .isEqualTo("{\"error\":\"There are not free RStudio servers, try later.\"}");
        assertThat(audited.getLast().outcome()).isEqualTo("all machines are in use");
    }

    @Test
    void the_status_lists_assigned_machines_or_the_details_of_one() throws Exception {
        assertThat(responseTo("GET_STATUS", "{}")).isEqualTo("{\"instances\":[]}");
        responseTo("REQUEST_RSTUDIO", USER_PAYLOAD);
        assertThat(responseTo("GET_STATUS", "{}")).isEqualTo("{\"instances\":[\"i-0001\"]}");
        assertThat(json(send("{\"command\":\"GET_STATUS\"}")).toString()).isEqualTo("{\"instances\":[\"i-0001\"]}");
        assertThat(responseTo("GET_STATUS", "{\"instanceId\":\"i-0001\",\"userId\":\"1234-abcd\"}"))
                .isEqualTo(
                        "{\"instance\":{\"instanceId\":\"i-0001\",\"url\":\"10.0.0.7\",\"keyName\":\"LambdaInstance\","
                                + "\"userId\":\"1234-abcd\",\"Team\":\"stats\",\"Purpose\":\"rstudio\"}}");
        assertThat(responseTo("GET_STATUS", "{\"instanceId\":\"i-0001\",\"userId\":\"ben\"}"))
                .isEqualTo("{}");
        assertThat(responseTo("GET_STATUS", "{\"instanceId\":\"i-9999\"}")).isEqualTo("{}");
    }

    @Test
    void a_machine_is_released_by_its_id() throws Exception {
        responseTo("REQUEST_RSTUDIO", USER_PAYLOAD);
        assertThat(send(command("DELETE", "{\"instanceId\":\"i-0001\",\"userId\":\"ben\"}"))
                        .status())
                .isEqualTo(403);
        assertThat(responseTo("GET_STATUS", "{}")).contains("i-0001");
        assertThat(responseTo("DELETE", "{\"instanceId\":\"i-0001\"}")).isEqualTo("{\"status\":\"OK\"}");
        assertThat(responseTo("DELETE", "{\"instanceId\":\"i-0001\"}")).isEqualTo("{\"status\":\"OK\"}");
        assertThat(responseTo("GET_STATUS", "{}")).isEqualTo("{\"instances\":[]}");
        assertThat(pools.all().pools().getFirst().slots())
                .filteredOn(slot -> slot.state() instanceof SlotState.Ready)
                .as("refilled")
                .hasSize(2);
    }

    @Test
    void returns_503_until_a_restarted_manager_has_listed_its_machines() throws Exception {
        responseTo("REQUEST_RSTUDIO", USER_PAYLOAD);
        for (String command : List.of(
                "{\"command\":\"GET_STATUS\"}",
                command("CHECK_INSTANCES", USER_PAYLOAD),
                command("GET_STATUS", "{\"instanceId\":\"i-0001\"}"),
                command("DELETE", "{\"instanceId\":\"i-0001\"}"))) {
            pools.incompleteListings.set(2);
            Answer.Whole answer = send(command);
            assertThat(answer.status()).as(command).isEqualTo(503);
            assertThat(json(answer).path("error").asText()).contains("has not listed its machines yet; try again");
        }
        pools.incompleteListings.set(0);
        assertThat(responseTo("GET_STATUS", "{}")).isEqualTo("{\"instances\":[\"i-0001\"]}");
    }

    @Test
    void an_unreachable_node_does_not_affect_the_pools_of_other_nodes() throws Exception {
        responseTo("REQUEST_RSTUDIO", USER_PAYLOAD);
        pools.unreachableManagers = List.of(new NodeName("n2"));
        assertThat(responseTo("GET_STATUS", "{}")).isEqualTo("{\"instances\":[\"i-0001\"]}");
        assertThat(responseTo("GET_STATUS", "{\"instanceId\":\"i-0001\"}")).contains("1234-abcd");
        // The unknown instance may belong to a pool of n2.
        assertThat(send(command("GET_STATUS", "{\"instanceId\":\"i-9999\"}")).status())
                .isEqualTo(503);
        Answer.Whole unknown = send(command("DELETE", "{\"instanceId\":\"i-9999\"}"));
        assertThat(unknown.status()).isEqualTo(503);
        assertThat(json(unknown).path("error").asText()).contains("n2; try again");
    }

    @Test
    void returns_403_without_a_key_or_user() throws Exception {
        String wanted = command("REQUEST_RSTUDIO", USER_PAYLOAD);
        Principal user = new Principal(new UserId("ada"), Set.of(), Set.of(Scope.USE));
        TestRequest request = TestRequest.post("/pool").json(wanted);
        assertThat(answer(request).status()).isEqualTo(403);
        assertThat(answer(request.by(user, AuthMethod.TOKEN)).status()).isEqualTo(403);
        assertThat(answer(request.by(ARENA, AuthMethod.COOKIE)).status()).isEqualTo(403);
        for (String command : List.of("GET_STATUS", "DELETE"))
            assertThat(answer(TestRequest.post("/pool").json(command(command, "{}")))
                            .status())
                    .isEqualTo(403);
        assertThat(send(command("REQUEST_RSTUDIO", "{}")).status()).isEqualTo(403);
        assertThat(pools.all().pools().getFirst().slots())
                .noneMatch(slot -> slot.state() instanceof SlotState.Assigned);
    }

    @Test
    void returns_400_for_invalid_requests_and_503_for_an_unreachable_manager() throws Exception {
        for (String body : List.of(
                "",
                "{}",
                "[]",
                "{\"command\":\"CHECK\"}",
                "{\"command\":\"REQUEST\",\"payload\":{\"userId\":\"a\"}}",
                command("REQUEST", "{\"userId\":\"a\",\"purpose\":\"jupyter\"}"),
                command("REQUEST_RSTUDIO", "{\"userId\":\"Ada\"}"),
                command("REQUEST_RSTUDIO", "{\"userId\":\"_1234\"}"),
                command("REQUEST_RSTUDIO", "{\"userId\":\"_anybody\"}"),
                command("DELETE", "{}")))
            assertThat(send(body).status()).as(body).isEqualTo(400);
        assertThat(answer(TestRequest.get("/pool").by(ARENA, AuthMethod.TOKEN)).status())
                .isEqualTo(405);
        pools.unreachable = true;
        assertThat(send(command("REQUEST_RSTUDIO", USER_PAYLOAD)).status()).isEqualTo(503);
    }

    private static String assigned(String id) {
        return "{\"instanceId\":\"" + id + "\",\"rStudioProxyUrl\":\"https://r.lab.example/\"}";
    }

    private static String command(String command, String payload) {
        return "{\"command\":\"" + command + "\",\"payload\":" + payload + "}";
    }

    private String responseTo(String command, String payload) throws Exception {
        Answer.Whole answer = send(command(command, payload));
        assertThat(answer.status()).isEqualTo(200);
        return json(answer).toString();
    }

    private Answer.Whole send(String body) throws Exception {
        return answer(TestRequest.post("/pool")
                .at("https", "r.lab.example")
                .json(body)
                .by(ARENA, AuthMethod.TOKEN));
    }

    private Answer.Whole answer(TestRequest request) throws Exception {
        return (Answer.Whole) api.answer(request);
    }

    private static JsonNode json(Answer.Whole answer) throws Exception {
        return Json.readTree(answer.body());
    }

    @Test
    void every_route_admits_exactly_the_callers_that_its_rule_allows() throws Exception {
        assertThat(AccessMatrix.check(api, api.routes(), it -> it.contains("authentication required")))
                .isEmpty();
    }
}
