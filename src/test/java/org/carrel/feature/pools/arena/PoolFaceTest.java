package org.carrel.feature.pools.arena;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.json.Json;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.pools.model.SlotState;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.Proof;
import org.carrel.base.audit.Audit;
import org.carrel.support.AccessMatrix;
import org.carrel.support.FakePools;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

/// The older service's words, as its clients say them.
class PoolFaceTest {
    private static final Principal ARENA = new Principal(new UserId("arena"), Set.of("admin"), Set.of(Scope.POOL));
    private static final String ADAS = "{\"userId\":\"1234-abcd\"}";

    private final FakePools pools = new FakePools("rstudio", 2, 3, Optional.of(URI.create("http://10.0.0.7:8787")));
    private final List<Audit.Entry> audited = new ArrayList<>();
    private final PoolFace face = new PoolFace(pools, audited::add);

    @Test
    void the_same_user_gets_the_same_machine_and_others_another() throws Exception {
        assertThat(said("REQUEST_RSTUDIO", ADAS)).isEqualTo(assigned("i-0001"));
        assertThat(said("REQUEST_RSTUDIO", ADAS)).isEqualTo(assigned("i-0001"));
        assertThat(said("REQUEST", "{\"userId\":\"ben\",\"purpose\":\"RStudio\"}"))
                .isEqualTo(assigned("i-0002"));
        assertThat(audited.getFirst().more()).containsEntry("owner", "_1234-abcd");
    }

    @Test
    void arena_checks_for_a_machine_requests_one_and_terminates_it() throws Exception {
        String none = "{\"rStudioProxyUrl\":\"https://r.lab.example/\"}";
        assertThat(said("CHECK_INSTANCES", ADAS)).isEqualTo(none);
        assertThat(said("REQUEST_RSTUDIO", ADAS)).isEqualTo(assigned("i-0001"));
        JsonNode checked = json(ask(command("CHECK_INSTANCES", ADAS)));
        assertThat(checked.at("/instance/instanceId").asText()).isEqualTo("i-0001");
        assertThat(checked.at("/rStudioProxyUrl").asText()).isEqualTo("https://r.lab.example/");
        assertThat(said("CHECK_INSTANCES", "{\"userId\":\"ben\"}")).isEqualTo(none);
        assertThat(ask(command("CHECK_INSTANCES", "{}")).status()).isEqualTo(403);
        said("DELETE", "{\"userId\":\"1234-abcd\",\"instanceId\":\"i-0001\"}");
        assertThat(said("CHECK_INSTANCES", ADAS)).isEqualTo(none);
    }

    @Test
    void a_machine_that_was_launched_for_who_asks_is_told_while_it_boots() throws Exception {
        pools.booting = true;
        assertThat(said("REQUEST_RSTUDIO", ADAS)).isEqualTo(assigned("i-0001"));
        assertThat(said("GET_STATUS", "{}")).isEqualTo("{\"instances\":[\"i-0001\"]}");
        assertThat(said("GET_STATUS", "{\"instanceId\":\"i-0001\",\"userId\":\"1234-abcd\"}"))
                .contains("\"userId\":\"1234-abcd\"");
    }

    @Test
    void a_pool_is_found_by_its_purpose_before_its_name() throws Exception {
        FakePools gpu = new FakePools("gpu", 1, 1, Optional.of(URI.create("http://10.0.0.8:8787")));
        gpu.purpose = "Deep Learning";
        pools.purpose = "Statistics";
        PoolFace both = new PoolFace(new TwoPools(pools, gpu), audited::add);
        Map<String, String> asked =
                Map.of("deep learning", "gpu", "Statistics", "rstudio", "GPU", "gpu", "RStudio", "rstudio");
        for (Map.Entry<String, String> purpose : asked.entrySet()) {
            TestRequest request = TestRequest.post("/pool")
                    .json(command("REQUEST", "{\"userId\":\"ada\",\"purpose\":\"" + purpose.getKey() + "\"}"));
            assertThat(((Answer.Whole) both.answer(request.by(ARENA, Proof.TOKEN))).status())
                    .isEqualTo(200);
            assertThat(audited.getLast().more()).containsEntry("pool", purpose.getValue());
        }
        pools.others = List.of(new NodeName("n2"));
        TestRequest unknown =
                TestRequest.post("/pool").json(command("REQUEST", "{\"userId\":\"ada\",\"purpose\":\"jupyter\"}"));
        assertThat(((Answer.Whole) both.answer(unknown.by(ARENA, Proof.TOKEN))).status())
                .as("it may be one of n2's")
                .isEqualTo(503);
    }

    @Test
    void when_there_is_no_free_one_that_is_its_error() throws Exception {
        for (String user : List.of("a", "b", "c")) said("REQUEST_RSTUDIO", "{\"userId\":\"" + user + "\"}");
        assertThat(said("REQUEST_RSTUDIO", ADAS))
                .isEqualTo("{\"error\":\"There are not free RStudio servers, try later.\"}");
        assertThat(audited.getLast().outcome()).isEqualTo("all machines are in use");
    }

    @Test
    void the_status_lists_those_that_are_somebodys_and_tells_all_of_one() throws Exception {
        assertThat(said("GET_STATUS", "{}")).isEqualTo("{\"instances\":[]}");
        said("REQUEST_RSTUDIO", ADAS);
        assertThat(said("GET_STATUS", "{}")).isEqualTo("{\"instances\":[\"i-0001\"]}");
        assertThat(json(ask("{\"command\":\"GET_STATUS\"}")).toString()).isEqualTo("{\"instances\":[\"i-0001\"]}");
        assertThat(said("GET_STATUS", "{\"instanceId\":\"i-0001\",\"userId\":\"1234-abcd\"}"))
                .isEqualTo(
                        "{\"instance\":{\"instanceId\":\"i-0001\",\"url\":\"10.0.0.7\",\"keyName\":\"LambdaInstance\","
                                + "\"userId\":\"1234-abcd\",\"Team\":\"stats\",\"Purpose\":\"rstudio\"}}");
        assertThat(said("GET_STATUS", "{\"instanceId\":\"i-0001\",\"userId\":\"ben\"}"))
                .isEqualTo("{}");
        assertThat(said("GET_STATUS", "{\"instanceId\":\"i-9999\"}")).isEqualTo("{}");
    }

    @Test
    void a_machine_is_given_back_by_its_id() throws Exception {
        said("REQUEST_RSTUDIO", ADAS);
        assertThat(ask(command("DELETE", "{\"instanceId\":\"i-0001\",\"userId\":\"ben\"}"))
                        .status())
                .isEqualTo(403);
        assertThat(said("GET_STATUS", "{}")).contains("i-0001");
        assertThat(said("DELETE", "{\"instanceId\":\"i-0001\"}")).isEqualTo("{\"status\":\"OK\"}");
        assertThat(said("DELETE", "{\"instanceId\":\"i-0001\"}")).isEqualTo("{\"status\":\"OK\"}");
        assertThat(said("GET_STATUS", "{}")).isEqualTo("{\"instances\":[]}");
        assertThat(pools.all().pools().getFirst().slots())
                .filteredOn(slot -> slot.state() instanceof SlotState.Ready)
                .as("refilled")
                .hasSize(2);
    }

    @Test
    void a_manager_that_has_just_begun_claims_nothing_of_machines_it_has_not_heard_of() throws Exception {
        said("REQUEST_RSTUDIO", ADAS);
        for (String command : List.of(
                "{\"command\":\"GET_STATUS\"}",
                command("CHECK_INSTANCES", ADAS),
                command("GET_STATUS", "{\"instanceId\":\"i-0001\"}"),
                command("DELETE", "{\"instanceId\":\"i-0001\"}"))) {
            pools.unheard.set(2);
            Answer.Whole answer = ask(command);
            assertThat(answer.status()).as(command).isEqualTo(503);
            assertThat(json(answer).path("error").asText()).contains("has not listed its machines yet; try again");
        }
        pools.unheard.set(0);
        assertThat(said("GET_STATUS", "{}")).isEqualTo("{\"instances\":[\"i-0001\"]}");
    }

    @Test
    void a_node_that_is_gone_with_its_pools_leaves_the_others_as_they_are() throws Exception {
        said("REQUEST_RSTUDIO", ADAS);
        pools.others = List.of(new NodeName("n2"));
        assertThat(said("GET_STATUS", "{}")).isEqualTo("{\"instances\":[\"i-0001\"]}");
        assertThat(said("GET_STATUS", "{\"instanceId\":\"i-0001\"}")).contains("1234-abcd");
        // it may be one of n2's
        assertThat(ask(command("GET_STATUS", "{\"instanceId\":\"i-9999\"}")).status())
                .isEqualTo(503);
        Answer.Whole unknown = ask(command("DELETE", "{\"instanceId\":\"i-9999\"}"));
        assertThat(unknown.status()).isEqualTo(503);
        assertThat(json(unknown).path("error").asText()).contains("n2; try again");
    }

    @Test
    void without_key_or_user_it_is_403() throws Exception {
        String wanted = command("REQUEST_RSTUDIO", ADAS);
        Principal user = new Principal(new UserId("ada"), Set.of(), Set.of(Scope.USE));
        TestRequest request = TestRequest.post("/pool").json(wanted);
        assertThat(answer(request).status()).isEqualTo(403);
        assertThat(answer(request.by(user, Proof.TOKEN)).status()).isEqualTo(403);
        assertThat(answer(request.by(ARENA, Proof.COOKIE)).status()).isEqualTo(403);
        for (String command : List.of("GET_STATUS", "DELETE"))
            assertThat(answer(TestRequest.post("/pool").json(command(command, "{}")))
                            .status())
                    .isEqualTo(403);
        assertThat(ask(command("REQUEST_RSTUDIO", "{}")).status()).isEqualTo(403);
        assertThat(pools.all().pools().getFirst().slots())
                .noneMatch(slot -> slot.state() instanceof SlotState.Assigned);
    }

    @Test
    void what_can_not_be_understood_is_400_and_silence_503() throws Exception {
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
            assertThat(ask(body).status()).as(body).isEqualTo(400);
        assertThat(answer(TestRequest.get("/pool").by(ARENA, Proof.TOKEN)).status())
                .isEqualTo(405);
        pools.silent = true;
        assertThat(ask(command("REQUEST_RSTUDIO", ADAS)).status()).isEqualTo(503);
    }

    private static String assigned(String id) {
        return "{\"instanceId\":\"" + id + "\",\"rStudioProxyUrl\":\"https://r.lab.example/\"}";
    }

    private static String command(String command, String payload) {
        return "{\"command\":\"" + command + "\",\"payload\":" + payload + "}";
    }

    private String said(String command, String payload) throws Exception {
        Answer.Whole answer = ask(command(command, payload));
        assertThat(answer.status()).isEqualTo(200);
        return json(answer).toString();
    }

    private Answer.Whole ask(String body) throws Exception {
        return answer(TestRequest.post("/pool")
                .at("https", "r.lab.example")
                .json(body)
                .by(ARENA, Proof.TOKEN));
    }

    private Answer.Whole answer(TestRequest request) throws Exception {
        return (Answer.Whole) face.answer(request);
    }

    private static JsonNode json(Answer.Whole answer) throws Exception {
        return Json.readTree(answer.body());
    }

    @Test
    void every_route_admits_exactly_the_callers_that_its_rule_allows() throws Exception {
        assertThat(AccessMatrix.check(face, face.routes(), it -> it.contains("authentication required")))
                .isEmpty();
    }
}
