package org.carrel.feature.compat.picluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.SessionCounts;
import org.carrel.config.OutdatedSettings;
import org.carrel.domain.machine.AddressRange;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.membership.Candidate;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.compat.CompatibilitySettings;
import org.carrel.support.AccessMatrix;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PiClusterApiTest {
    private static final Principal PI = new Principal(new UserId("pi"), Set.of("admin"), Set.of(Scope.NODES));
    private static final List<AddressRange> NETWORKS = List.of(AddressRange.of(AccessMatrix.LISTED.getAddress(), 24));

    private final FakeAgent agent = FakeAgent.withApps();
    private final List<Audit.Entry> audited = new ArrayList<>();
    private Metadata metadata = Metadata.NONE;
    private PiClusterApi api = createApi(PiClusterResponseFormat.CARREL, List.of());

    private PiClusterApi createApi(PiClusterResponseFormat format, List<AddressRange> networks) {
        return new PiClusterApi(
                new PiClusterNodes(agent, () -> "192.168.86.121"),
                change -> {
                    metadata = metadata.with(change);
                    return metadata;
                },
                audited::add,
                format,
                () -> networks);
    }

    @BeforeEach
    void addOtherNodes() {
        agent.putMember(otherNode("n2", "192.168.86.122:7444", OtherNode.State.UP, "works.nginx_webserver"));
        agent.putMember(otherNode("n3", "[fd00::3]:7444", OtherNode.State.DRAINING, "works.nginx_webserver"));
        agent.putMember(otherNode("n4", "192.168.86.124:7444", OtherNode.State.UNREACHABLE, "works.nginx_webserver"));
    }

    @Test
    void lists_reachable_nodes_as_alive() throws Exception {
        assertThat(get("/nodes/alive").toString()).isEqualTo("[\"192.168.86.121\",\"192.168.86.122\",\"fd00::3\"]");
    }

    @Test
    void reports_node_load_by_address() throws Exception {
        JsonNode all = get("/nodes/monitoring");
        assertThat(all.size()).isEqualTo(3);
        assertThat(all.get("192.168.86.122").toString())
                .isEqualTo("{\"cpu\":12.3,\"ram\":25.0,\"load_averages\":[0.75]}");
    }

    @Test
    void lists_the_nodes_of_a_service_with_all_their_services() throws Exception {
        assertThat(get("/nodes/workingService/nginx_webserver").toString())
                .isEqualTo("[{\"ip\":\"192.168.86.122\",\"services\":[\"nginx_webserver\"]},"
                        + "{\"ip\":\"fd00::3\",\"services\":[\"nginx_webserver\"]}]");
        assertThat(get("/nodes/workingService/other").size()).isZero();
    }

    @Test
    void a_service_is_added_to_this_node_and_removed() throws Exception {
        TestRequest add = TestRequest.of("PUT", "/meta-data/add-service/nginx_webserver");
        assertThat(json(send(add.by(PI, AuthMethod.TOKEN))).toString())
                .isEqualTo("{\"ip\":\"192.168.86.121\",\"services\":[\"nginx_webserver\"]}");
        assertThat(metadata.entries()).containsExactly(Map.entry("works.nginx_webserver", "on"));
        assertThat(audited.getLast().more()).containsEntry("set", "works.nginx_webserver");
        TestRequest remove = TestRequest.of("PUT", "/meta-data/remove-service/nginx_webserver");
        assertThat(json(send(remove.by(PI, AuthMethod.TOKEN))).at("/services").size())
                .isZero();
        assertThat(metadata.entries()).isEmpty();
    }

    @Test
    void the_original_scripts_install_and_remove_a_service_without_a_token() throws Exception {
        api = createApi(PiClusterResponseFormat.ORIGINAL, NETWORKS);
        assertThat(sendAsScript("GET", "/nodes/alive").at("/alivePeers/1").asText())
                .isEqualTo("192.168.86.122");
        assertThat(sendAsScript("GET", "/nodes/monitoring").at("/res/1")).hasToString("""
                {"ip":"192.168.86.122","name":"n2","countCPUs":1,"freemem":3072.0,"totalmem":4096.0,\
                "cpus":0.1234,"loadavg1":0.75,"loadavg5":0.75,"loadavg15":0.75}""");
        assertThat(sendAsScript("GET", "/nodes/workingService/nginx_webserver"))
                .hasToString("{\"res\":[\"192.168.86.122\",\"fd00::3\"]}");
        assertThat(sendAsScript("PUT", "/meta-data/add-service/nginx")).hasToString("{\"service\":\"nginx\"}");
        assertThat(metadata.entries()).containsOnlyKeys("works.nginx");
        assertThat(audited.getLast().who()).isEqualTo("198.51.100.7");
        assertThat(sendAsScript("PUT", "/meta-data/remove-service/nginx")).hasToString("{\"service\":\"nginx\"}");
        assertThat(metadata.entries()).isEmpty();
    }

    private JsonNode sendAsScript(String method, String path) throws Exception {
        Answer.Whole answer = send(TestRequest.of(method, path).from(AccessMatrix.LISTED));
        assertThat(answer.headers()).contains(new Header("Connection", "close"));
        return json(answer);
    }

    @Test
    void a_listed_network_covers_neither_a_proxy_nor_a_web_page() throws Exception {
        TestRequest add = TestRequest.of("PUT", "/meta-data/add-service/x").from(AccessMatrix.LISTED);
        assertThat(send(add).status()).as("no network is listed by default").isEqualTo(401);
        api = createApi(PiClusterResponseFormat.ORIGINAL, NETWORKS);
        assertThat(send(add.with("X-Forwarded-For", "203.0.113.9")).status()).isEqualTo(401);
        assertThat(send(add.with("Origin", "http://localhost:8080")).status()).isEqualTo(403);
        assertThat(metadata.entries()).isEmpty();
    }

    @Test
    void rejects_cookies_and_tokens_without_the_nodes_scope() throws Exception {
        Principal user = new Principal(new UserId("ada"), Set.of(), Set.of(Scope.USE));
        TestRequest add = TestRequest.of("PUT", "/meta-data/add-service/x");
        assertThat(send(add).status()).isEqualTo(401);
        assertThat(send(add.by(user, AuthMethod.TOKEN)).status()).isEqualTo(403);
        assertThat(send(add.by(PI, AuthMethod.COOKIE)).status()).isEqualTo(403);
        assertThat(send(TestRequest.get("/nodes/alive")).status()).isEqualTo(401);
        assertThat(send(TestRequest.get("/nodes/alive").by(user, AuthMethod.TOKEN))
                        .status())
                .isEqualTo(403);
        assertThat(metadata.entries()).isEmpty();
        assertThat(audited).isEmpty();
    }

    @Test
    void invalid_service_names_and_unknown_paths_return_404() throws Exception {
        for (String path : List.of("/nodes/", "/nodes/dead", "/nodes/workingService/", "/nodes/workingService/A b"))
            assertThat(send(TestRequest.get(path).by(PI, AuthMethod.TOKEN)).status())
                    .as(path)
                    .isEqualTo(404);
        String tooLong = "/meta-data/add-service/" + "x".repeat(41);
        for (String path : List.of("/meta-data/add-service/", "/meta-data/add-service/a/b", tooLong))
            assertThat(send(TestRequest.of("PUT", path).by(PI, AuthMethod.TOKEN))
                            .status())
                    .as(path)
                    .isEqualTo(404);
        assertThat(send(TestRequest.post("/meta-data/add-service/x").by(PI, AuthMethod.TOKEN))
                        .status())
                .isEqualTo(405);
    }

    private JsonNode get(String path) throws Exception {
        Answer.Whole answer = send(TestRequest.get(path).by(PI, AuthMethod.TOKEN));
        assertThat(answer.status()).isEqualTo(200);
        return json(answer);
    }

    private Answer.Whole send(TestRequest request) throws Exception {
        assertThat(PiClusterApi.handles(request.path())).isTrue();
        return (Answer.Whole) api.answer(request);
    }

    private static JsonNode json(Answer.Whole answer) throws Exception {
        return Json.readTree(answer.body());
    }

    private static OtherNode otherNode(String name, String address, OtherNode.State state, String works) {
        NodeFacts facts = new NodeFacts(
                new NodeName(name),
                "test",
                Instant.EPOCH,
                new Capacity(Resources.NONE, 0, 1),
                Resources.NONE,
                Optional.empty(),
                SessionCounts.NONE,
                false,
                new MachineReading(12.34, 1L << 30, 4L << 30, 0.75),
                "",
                new Metadata(Map.of(works, "on")),
                java.util.List.of());
        return new OtherNode(
                new NodeId("000000000000000" + name.charAt(1)),
                new NodeName(name),
                address,
                state,
                Optional.empty(),
                Optional.of(new OtherNode.Hint(
                        facts,
                        new Candidate("127.0.0.1", 7443),
                        Map.of(),
                        Set.of(),
                        List.of(),
                        0,
                        Map.of(),
                        Set.of(),
                        "",
                        Instant.EPOCH)));
    }

    @Test
    void every_route_admits_exactly_the_callers_that_its_rule_allows() throws Exception {
        api = createApi(PiClusterResponseFormat.CARREL, NETWORKS);
        assertThat(AccessMatrix.check(api, api.routes(), it -> it.matches("(?s)40[13] .*")))
                .isEmpty();
    }

    @Test
    void an_outdated_list_of_networks_admits_nobody() throws Exception {
        List<String> outdated = new ArrayList<>(List.of("portal.name"));
        CompatibilitySettings.PiCluster settings = new CompatibilitySettings.PiCluster(false, NETWORKS);
        api = new PiClusterApi(
                new PiClusterNodes(agent, () -> "192.168.86.121"),
                _ -> metadata,
                audited::add,
                PiClusterResponseFormat.CARREL,
                () -> settings.trustedNetworks(new OutdatedSettings(Set.copyOf(outdated))));
        TestRequest add = TestRequest.of("PUT", "/meta-data/add-service/x").from(AccessMatrix.LISTED);
        assertThat(send(add).status()).isBetween(200, 204);
        outdated.add("faces.picluster.from");
        assertThat(send(add).status()).isEqualTo(401);
    }
}
