package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.web.rest.RestApiFixture.body;
import static org.carrel.web.rest.RestApiFixture.header;
import static org.carrel.web.rest.RestApiFixture.id;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.api.TokenRequest;
import org.carrel.base.AlertType;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.Members;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppChanges;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choice.Option;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Selection;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.fronts.web.ConnectionResources;
import org.carrel.feature.pools.web.MachineResources;
import org.carrel.feature.pools.web.PoolResources;
import org.carrel.feature.usage.UsageResources;
import org.carrel.session.StartResult;
import org.carrel.support.FakeAgent;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestApiTest {
    private static final Principal LOCAL = new Principal(new UserId("local"), Set.of(), Set.of(Scope.values()));
    private final RestApiFixture fixture = new RestApiFixture();

    @Test
    void the_catalog_lists_only_apps_whose_audience_includes_the_caller() throws Exception {
        JsonNode ada = body(fixture.send(TestRequest.get(ApiProtocol.APPS).as("ada")));
        JsonNode sue = body(fixture.send(TestRequest.get(ApiProtocol.APPS).as("sue", "stats")));
        assertThat(ada.at("/items").findValuesAsText("id")).containsExactly("faithful", "counter");
        assertThat(sue.at("/items").findValuesAsText("id")).contains("secret");
    }

    @Test
    void an_apps_logo_is_served_only_to_its_audience(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("secret.svg"), "<svg/>");
        fixture.agent.logos.put(new AppId("secret"), new AppCatalog.Logo(file, "image/svg+xml"));
        String logo = ApiProtocol.APPS + "/secret/logo";
        JsonNode secret =
                body(fixture.send(TestRequest.get(ApiProtocol.APPS + "/secret").as("sue", "stats")));
        assertThat(secret.get("logoUrl").asText()).isEqualTo(logo);
        Answer.Whole picture =
                fixture.send(TestRequest.get(logo).as("sue", "stats").with("Accept", "image/avif,image/*"));
        assertThat(picture.body()).isEqualTo(Files.readAllBytes(file));
        assertThat(header(picture, "Content-Type")).contains("image/svg+xml");
        // Without the sandbox, an SVG that is opened directly would run as a page on the portal's origin.
        assertThat(header(picture, "Content-Security-Policy"))
                .hasValueSatisfying(it -> assertThat(it).startsWith("sandbox; default-src 'none'"));
        assertThat(fixture.send(TestRequest.get(logo).as("ada")).status()).isEqualTo(404);
        assertThat(fixture.send(TestRequest.get(ApiProtocol.APPS + "/faithful/logo")
                                .as("ada"))
                        .status())
                .isEqualTo(404);
    }

    @Test
    void an_unavailable_app_reports_the_reason() throws Exception {
        JsonNode counter =
                body(fixture.send(TestRequest.get(ApiProtocol.APPS + "/counter").as("ada")));
        assertThat(counter.get("available").asBoolean()).isFalse();
        assertThat(counter.get("obstacle").asText()).contains("install r-base-core");
    }

    private void offerSizes() {
        AppChanges changes = new AppChanges(
                Optional.of(2000),
                Optional.of(4L << 30),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Map.of(),
                Map.of(),
                Map.of());
        Audience others = new Audience(Set.of(), Set.of("stats"));
        fixture.agent.offer(
                FakeAgent.app("desk", "Desk", Audience.EVERYBODY)
                        .withChoices(new Choices(
                                List.of(new Choice(
                                        "size",
                                        "Size",
                                        List.of(
                                                new Option("small", "Small", Audience.EVERYBODY, AppChanges.NONE),
                                                new Option("large", "Large", Audience.EVERYBODY, changes),
                                                new Option("huge", "Huge", others, changes)))),
                                Selection.NONE)),
                Optional.empty());
    }

    @Test
    void an_app_too_large_for_every_node_is_unavailable_unless_it_has_choices() throws Exception {
        offerSizes();
        fixture.agent.tooLarge = true;
        TestRequest fixed = TestRequest.get(ApiProtocol.APPS + "/faithful").as("ada");
        assertThat(body(fixture.send(fixed)).get("available").asBoolean()).isFalse();
        TestRequest sized = TestRequest.get(ApiProtocol.APPS + "/desk").as("ada");
        assertThat(body(fixture.send(sized)).get("available").asBoolean()).isTrue();
    }

    @Test
    void lists_options_with_their_queue_position_and_price() throws Exception {
        offerSizes();
        JsonNode listed = body(fixture.send(
                        TestRequest.get(ApiProtocol.APPS + "/desk").as("ada")))
                .at("/choices/0/options");
        assertThat(listed.findValuesAsText("name")).containsExactly("small", "large");
        assertThat(listed.at("/0/room").isMissingNode()).isTrue();
        fixture.agent.outlook = new StartOutlook.Queued(2, Optional.empty());
        JsonNode now = body(fixture.send(TestRequest.get(ApiProtocol.APPS + "/desk/choices?chosen=size=small")
                        .as("ada")))
                .at("/items/0/options");
        assertThat(now.at("/1/cpu").asDouble()).isEqualTo(2);
        assertThat(now.at("/1/room").asBoolean(true)).isFalse();
        assertThat(now.at("/1/place").asInt()).isEqualTo(2);
        assertThat(now.at("/1/pricePerHour").asDouble()).isEqualTo(2 * 0.05 + 4 * 0.02);
    }

    @Test
    void a_start_uses_the_selected_options_and_rejects_restricted_ones() throws Exception {
        offerSizes();
        TestRequest start = TestRequest.post(ApiProtocol.SESSIONS).as("ada");
        fixture.sendWithCsrf(start.json("{\"app\":\"desk\",\"choices\":{\"size\":\"large\"}}"));
        assertThat(fixture.agent.requests.getFirst().selection()).hasToString("size=large");
        Answer.Whole refused = fixture.sendWithCsrf(start.json("{\"app\":\"desk\",\"choices\":{\"size\":\"huge\"}}"));
        assertThat(refused.status()).isEqualTo(400);
        assertThat(body(refused).get("detail").asText())
                .isEqualTo("choices: size cannot be huge; valid options: small, large");
        assertThat(fixture.agent.requests).hasSize(1);
    }

    @Test
    void a_restricted_app_returns_404() throws Exception {
        assertThat(fixture.send(TestRequest.get(ApiProtocol.APPS + "/secret").as("ada"))
                        .status())
                .isEqualTo(404);
    }

    @Test
    void only_administrators_can_list_alerts() throws Exception {
        fixture.alerts =
                List.of(AlertType.warning("users.line-invalid", "users:{line}: a group must match", "mend the line")
                        .with("line", 7));
        assertThat(fixture.send(TestRequest.get(ApiProtocol.ALERTS).as("ada")).status())
                .isEqualTo(403);
        JsonNode items = body(fixture.send(TestRequest.get(ApiProtocol.ALERTS).as("admin", "admin")))
                .path("items");
        assertThat(items).hasSize(1);
        assertThat(items.get(0).path("node").asText()).isEqualTo("n1");
        assertThat(items.get(0).path("about").asText()).isEqualTo("users");
        assertThat(items.get(0).path("what").asText()).isEqualTo("users:7: a group must match");
        assertThat(items.get(0).path("next").asText()).isEqualTo("mend the line");
        fixture.alerts = List.of();
        assertThat(body(fixture.send(TestRequest.get(ApiProtocol.ALERTS).as("admin", "admin")))
                        .path("items"))
                .isEmpty();
    }

    @Test
    void the_local_socket_can_list_and_stop_all_sessions_but_cannot_start_one() throws Exception {
        JsonNode session = fixture.start("ada", "faithful");
        TestRequest all = TestRequest.get(ApiProtocol.SESSIONS + "?all=true");
        assertThat(body(fixture.send(all.by(LOCAL, AuthMethod.LOCAL)))
                        .at("/items")
                        .findValuesAsText("id"))
                .containsExactly(session.get("id").asText());
        Answer.Whole refused = fixture.send(TestRequest.post(ApiProtocol.SESSIONS)
                .by(LOCAL, AuthMethod.LOCAL)
                .json("{\"app\":\"faithful\"}"));
        assertThat(refused.status()).isEqualTo(403);
        assertThat(body(refused).path("detail").asText()).contains("send a token");
        assertThat(fixture.send(TestRequest.delete(ApiProtocol.SESSIONS + "/"
                                        + session.get("id").asText())
                                .by(LOCAL, AuthMethod.LOCAL))
                        .status())
                .as("without a page's token")
                .isEqualTo(200);
        assertThat(fixture.audited).anySatisfy(entry -> {
            assertThat(entry.what()).isEqualTo(Audit.EventType.SESSION_STOP);
            assertThat(entry.who()).isEqualTo("local");
        });
    }

    @Test
    void an_unreachable_node_is_not_queried_about_a_home() throws Exception {
        String ada = ApiProtocol.HOMES + "/ada";
        fixture.agent.putMember(org.carrel.support.TestMembers.node(7, OtherNode.State.UP, 1, Metadata.NONE));
        assertThat(postAs(ada + "/move", "root", "{\"to\":\"n7\"}").status()).isEqualTo(202);
        fixture.agent.putMember(unreachableNode());
        assertThat(body(fixture.send(TestRequest.get(ada).as("ada"))).has("moveState"))
                .isFalse();
    }

    @Test
    void only_the_owner_and_administrators_can_access_a_home() throws Exception {
        String ada = ApiProtocol.HOMES + "/ada";
        JsonNode adas = body(fixture.send(TestRequest.get(ada).as("ada")));
        assertThat(adas.path("node").asText()).isEqualTo("n7");
        assertThat(adas.path("returnedIn").asText()).isEqualTo("from n9 2026-01-02 08.30");
        assertThat(fixture.send(TestRequest.get(ada).as("ben")).status()).isEqualTo(404);
        assertThat(fixture.send(TestRequest.get(ApiProtocol.HOMES).as("ben")).status())
                .isEqualTo(403);
        assertThat(fixture.send(TestRequest.get(ApiProtocol.HOMES + "/..%2Fx").as("root", "admin"))
                        .status())
                .isEqualTo(404);
        String move = ada + "/move";
        assertThat(postAs(move, "ada", "{\"to\":\"n1\"}").status()).isEqualTo(403);
        assertThat(postAs(move, "root", "{}").status()).isEqualTo(400);
        assertThat(postAs(move, "root", "{\"to\":\"n9\"}").status()).isEqualTo(404);
        Answer.Whole refused = postAs(move, "root", "{\"to\":\"n1\",\"files\":false}");
        assertThat(refused.status()).isEqualTo(409);
        assertThat(body(refused).path("detail").asText()).isEqualTo("not today");
        assertThat(postAs(move, "root", "{\"to\":\"n1\"}").status()).isEqualTo(202);
        JsonNode home = body(fixture.send(TestRequest.get(ada).as("ada")));
        assertThat(home.path("moveState").asText()).isEqualTo("copying");
        assertThat(home.path("moveBytes").asLong()).isEqualTo(17);
        assertThat(fixture.audited).anySatisfy(entry -> {
            assertThat(entry.what()).isEqualTo(Audit.EventType.HOME_MOVE);
            assertThat(entry.more()).containsEntry("owner", "ada").containsEntry("node", "n1");
        });
        String restore = ada + "/restore";
        assertThat(postAs(restore, "ben", "{}").status()).isEqualTo(404);
        Answer.Whole restored = postAs(restore, "ada", "{}");
        assertThat(restored.status()).isEqualTo(200);
        assertThat(body(restored).path("node").asText()).isEqualTo("n8");
        assertThat(fixture.audited.getLast().what()).isEqualTo(Audit.EventType.HOME_RESTORE);
    }

    @Test
    void a_finished_import_of_a_home_is_audited() throws Exception {
        for (String query : List.of("", "?imported=%2Fhome%2Fada")) {
            TestRequest request =
                    TestRequest.post(ApiProtocol.HOMES + "/ada/prepare" + query).as("root", "admin");
            request = request.by(request.principal().orElseThrow(), AuthMethod.LOCAL);
            assertThat(fixture.sendWithCsrf(request).status()).isEqualTo(204);
        }
        assertThat(fixture.audited).singleElement().satisfies(entry -> {
            assertThat(entry.what()).isEqualTo(Audit.EventType.HOME_IMPORT);
            assertThat(entry.more()).containsEntry("owner", "ada").containsEntry("source", "/home/ada");
        });
    }

    @Test
    void only_administrators_can_manage_pools_and_their_changes_are_audited() throws Exception {
        fixture.pools.requestMachine("rstudio", new UserId("ada"));
        String pool = PoolResources.POOLS + "/rstudio";
        assertThat(fixture.send(TestRequest.get(PoolResources.POOLS).as("ada")).status())
                .isEqualTo(403);
        assertThat(postAs(pool + "/slots/1/retire", "ada", "{}").status()).isEqualTo(403);
        JsonNode first =
                body(fixture.send(TestRequest.get(pool).as("root", "admin"))).at("/slots/0");
        assertThat(first.path("user").asText()).isEqualTo("ada");
        assertThat(first.path("why").asText()).isEqualTo("used just now");
        assertThat(postAs(pool + "/slots/9/retire", "root", "{}").status()).isEqualTo(404);
        assertThat(postAs(pool + "/resize", "root", "{\"minFree\":9}").status()).isEqualTo(400);
        assertThat(fixture.audited).isEmpty();
        assertThat(postAs(pool + "/slots/1/retire", "root", "{\"now\":true}").status())
                .isEqualTo(202);
        assertThat(fixture.audited.getLast().more())
                .containsEntry("machine", "i-0001")
                .containsEntry("now", "true");
    }

    @Test
    void a_pool_app_is_listed_and_a_start_request_returns_its_browser_url() throws Exception {
        offerMachines();
        assertThat(body(fixture.send(TestRequest.get(ApiProtocol.APPS).as("ada")))
                        .toString())
                .contains("\"id\":\"desk\",\"kind\":\"machine\"")
                .doesNotContain("staff");
        assertThat(fixture.send(TestRequest.get(ApiProtocol.APPS + "/desk").as("ada"))
                        .status())
                .isEqualTo(200);
        Answer.Whole start = fixture.sendWithCsrf(
                TestRequest.post(ApiProtocol.SESSIONS).as("ada").json("{\"app\":\"desk\"}"));
        assertThat(start.status()).isEqualTo(409);
        assertThat(body(start).get("detail").asText()).endsWith("open http://localhost:8080/app/desk in a browser");
        assertThat(fixture.agent.requests).isEmpty();
    }

    @Test
    void a_user_can_list_and_release_their_own_machine() throws Exception {
        offerMachines();
        assertThat(machinesOf("ada")).isEmpty();
        fixture.pools.requestMachine("rstudio", new UserId("ada"));
        assertThat(machinesOf("ada"))
                .singleElement()
                .hasToString("{\"app\":\"desk\",\"url\":\"http://localhost:8080/i-0001_ada/\"}");
        assertThat(machinesOf("ben")).isEmpty();
        assertThat(fixture.send(TestRequest.delete(MachineResources.MACHINES + "/desk")
                                .as("ada"))
                        .status())
                .as("not meant")
                .isEqualTo(403);
        assertThat(fixture.sendWithCsrf(TestRequest.delete(MachineResources.MACHINES + "/staff")
                                .as("ada"))
                        .status())
                .isEqualTo(404);
        assertThat(fixture.sendWithCsrf(TestRequest.delete(MachineResources.MACHINES + "/desk")
                                .as("ada"))
                        .status())
                .isEqualTo(204);
        assertThat(machinesOf("ada")).isEmpty();
        assertThat(fixture.audited.getLast().more())
                .containsEntry("owner", "ada")
                .containsEntry("pool", "rstudio");
    }

    @Test
    void streams_the_queue_position_until_a_machine_is_assigned() throws Exception {
        offerMachines();
        for (String user : List.of("a", "b", "c", "d")) fixture.pools.requestMachine("rstudio", new UserId(user));
        TestRequest follow =
                TestRequest.get(MachineResources.MACHINES + "/desk/events").as("ada");
        try (Feed<Answer.Event> events = ((Answer.Events) fixture.api.answer(follow)).feed()) {
            assertThat(events.next(Duration.ofSeconds(9)).orElseThrow().data())
                    .contains("\"kind\":\"machine\"", "\"position\":1", "all machines are in use");
            fixture.pools.releaseMachine("rstudio", new UserId("a"));
            assertThat(events.next(Duration.ofSeconds(9)).orElseThrow().name()).isEqualTo("over");
            assertThat(events.ended()).isTrue();
        }
    }

    private void offerMachines() {
        fixture.agent.machines = List.of(
                new MachineApp(new AppId("desk"), "rstudio", "Desk", "", Audience.EVERYBODY),
                new MachineApp(new AppId("staff"), "rstudio", "Staff", "", new Audience(Set.of(), Set.of("staff"))));
    }

    private JsonNode machinesOf(String user) throws Exception {
        return body(fixture.send(TestRequest.get(MachineResources.MACHINES).as(user)))
                .path("items");
    }

    @Test
    void administrators_see_all_usage_and_other_users_only_their_own() throws Exception {
        JsonNode all = body(fixture.send(TestRequest.get(UsageResources.USAGE).as("root", "admin")));
        assertThat(all.at("/items"))
                .extracting(line -> line.path("name").asText())
                .containsExactly("", "ada", "ben");
        assertThat(all.at("/items/1/usedSeconds").asDouble()).isEqualTo(90 * 60);
        assertThat(all.at("/items/1/starts").asInt()).isEqualTo(1);
        assertThat(all.at("/silent/0").asText()).isEqualTo("n3");
        JsonNode own = body(fixture.send(TestRequest.get(UsageResources.USAGE).as("ben")));
        assertThat(own.at("/items"))
                .extracting(line -> line.path("name").asText())
                .containsExactly("ben");
        for (String others : List.of("user=ada", "machines=true"))
            assertThat(fixture.send(TestRequest.get(UsageResources.USAGE + "?" + others)
                                    .as("ben"))
                            .status())
                    .isEqualTo(403);
        for (String wrong :
                List.of("by=colour", "from=yesterday", "from=2026-12-02&to=2026-12-01", "step=hour&from=2001-01-01"))
            assertThat(fixture.send(TestRequest.get(UsageResources.USAGE + "?" + wrong)
                                    .as("ben"))
                            .status())
                    .as(wrong)
                    .isEqualTo(400);
    }

    private Answer.Whole postAs(String path, String who, String body) throws Exception {
        TestRequest request = TestRequest.post(path);
        return fixture.sendWithCsrf((who.equals("root") ? request.as("root", "admin") : request.as(who)).json(body));
    }

    @Test
    void the_first_start_returns_201_and_a_repeated_start_returns_the_same_session() throws Exception {
        TestRequest start = TestRequest.post(ApiProtocol.SESSIONS).as("ada").json("{\"app\":\"faithful\"}");
        Answer.Whole first = fixture.sendWithCsrf(start);
        Answer.Whole second = fixture.sendWithCsrf(start);
        assertThat(first.status()).isEqualTo(201);
        assertThat(second.status()).isEqualTo(200);
        assertThat(body(second).get("id")).isEqualTo(body(first).get("id"));
        assertThat(header(first, "Location"))
                .contains(ApiProtocol.SESSIONS + "/" + body(first).get("id").asText());
    }

    @Test
    void a_new_session_shows_its_key_node_state_and_address() throws Exception {
        JsonNode session = fixture.start("ada", "faithful");
        assertThat(session.get("app").asText()).isEqualTo("faithful");
        assertThat(session.get("name").asText()).isEqualTo("default");
        assertThat(session.get("owner").asText()).isEqualTo("ada");
        assertThat(session.get("node").asText()).isEqualTo("n1");
        assertThat(session.get("state").asText()).isEqualTo("reserved");
        assertThat(session.get("since").asText()).isEqualTo("2026-11-22T10:00:00Z");
        assertThat(session.get("url").asText()).isEqualTo("http://" + id(session) + ".localhost:8080/");
    }

    @Test
    void a_request_by_ip_address_gets_a_path_mode_url() throws Exception {
        JsonNode session = fixture.start("ada", "faithful");
        JsonNode seen = body(fixture.send(TestRequest.get(ApiProtocol.SESSIONS + "/" + id(session))
                .at("http", "127.0.0.1:8080")
                .as("ada")));
        assertThat(seen.get("url").asText()).isEqualTo("/s/" + id(session) + "/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "secret", "", "../etc", "FAITHFUL"})
    void an_unknown_or_restricted_app_cannot_be_started(String app) throws Exception {
        Answer.Whole answer = fixture.sendWithCsrf(
                TestRequest.post(ApiProtocol.SESSIONS).as("ada").json("{\"app\":\"" + app + "\"}"));
        assertThat(answer.status()).isEqualTo(404);
        assertThat(body(answer).get("type").asText()).isEqualTo("urn:carrel:no-such-app");
        assertThat(fixture.agent.current().sessions()).isEmpty();
    }

    @Test
    void a_session_on_an_unreachable_node_reports_the_last_contact_and_its_successor() throws Exception {
        TestRequest start = TestRequest.post(ApiProtocol.SESSIONS).as("ada");
        String old = body(fixture.sendWithCsrf(start.json("{\"app\":\"faithful\"}")))
                .get("id")
                .asText();
        fixture.agent.moveTo(new SessionId(old), new NodeName("n2"));
        fixture.agent.putMember(org.carrel.support.TestMembers.unreachable(2, FakeAgent.NOW));
        JsonNode unreachable = body(
                fixture.send(TestRequest.get(ApiProtocol.SESSIONS + "/" + old).as("ada")));
        assertThat(unreachable.get("silentSince").asText()).isEqualTo(FakeAgent.NOW.toString());
        assertThat(unreachable.has("successor")).isFalse();

        JsonNode no = body(fixture.sendWithCsrf(start.json("{\"app\":\"faithful\"}")));
        assertThat(no.get("type").asText()).isEqualTo("urn:carrel:holder-silent");
        assertThat(no.get("detail").asText()).contains("n2").contains("\"elsewhere\": true");
        Answer.Whole extended = fixture.sendWithCsrf(
                TestRequest.post(ApiProtocol.SESSIONS + "/" + old + "/extend").as("ada"));
        assertThat(extended.status()).isEqualTo(503);

        JsonNode successor = body(fixture.sendWithCsrf(start.json("{\"app\":\"faithful\",\"elsewhere\":true}")));
        assertThat(successor.has("silentSince")).isFalse();
        assertThat(successor.has("successor")).isFalse();
        assertThat(body(fixture.send(TestRequest.get(ApiProtocol.SESSIONS + "/" + old)
                                .as("ada")))
                        .get("successor"))
                .isEqualTo(successor.get("id"));
    }

    @Test
    void a_queued_start_returns_a_ticket_and_the_queue_position() throws Exception {
        fixture.agent.waiting = new PlacementStage.Queued(2);
        Answer.Whole line = fixture.sendWithCsrf(
                TestRequest.post(ApiProtocol.SESSIONS).as("ada").json("{\"app\":\"faithful\",\"queue\":true}"));
        assertThat(line.status()).isEqualTo(503);
        assertThat(header(line, "Retry-After")).contains("2");
        assertThat(body(line).get("type").asText()).isEqualTo("urn:carrel:in-line");
        assertThat(body(line).get("position").asInt()).isEqualTo(2);
        String ticket = body(line).get("ticket").asText();
        fixture.agent.waiting = null;
        Answer.Whole started = fixture.sendWithCsrf(TestRequest.post(ApiProtocol.SESSIONS)
                .as("ada")
                .json("{\"app\":\"faithful\",\"ticket\":\"" + ticket + "\"}"));
        assertThat(started.status()).isEqualTo(201);
        assertThat(fixture.agent.requests).allMatch(it -> it.ticket().value().equals(ticket) && it.waits());
    }

    @Test
    void deleting_a_ticket_cancels_the_queued_start() throws Exception {
        Answer.Whole given = fixture.sendWithCsrf(TestRequest.delete(ApiProtocol.TICKETS + "/faithful/default/t-1")
                .as("ada"));
        assertThat(given.status()).isEqualTo(204);
        assertThat(fixture.agent.cancelled).containsExactly(new RequestId("t-1"));
        assertThat(fixture.sendWithCsrf(TestRequest.delete(ApiProtocol.TICKETS + "/nothing/default/t-1")
                                .as("ada"))
                        .status())
                .isEqualTo(404);
    }

    @Test
    void a_start_can_select_a_node() throws Exception {
        fixture.sendWithCsrf(
                TestRequest.post(ApiProtocol.SESSIONS).as("ada").json("{\"app\":\"faithful\",\"node\":\"n2\"}"));
        assertThat(fixture.agent.requests.getFirst().on()).contains(new NodeName("n2"));
        assertThat(fixture.sendWithCsrf(TestRequest.post(ApiProtocol.SESSIONS)
                                .as("ada")
                                .json("{\"app\":\"faithful\",\"node\":\"a b\"}"))
                        .status())
                .isEqualTo(400);
    }

    @Test
    void a_full_node_returns_503_with_retry_after() throws Exception {
        for (String user : List.of("ada", "ben", "cyd")) fixture.start(user, "faithful");
        Answer.Whole answer = fixture.sendWithCsrf(
                TestRequest.post(ApiProtocol.SESSIONS).as("dan").json("{\"app\":\"faithful\"}"));
        assertThat(answer.status()).isEqualTo(503);
        assertThat(header(answer, "Retry-After")).contains("30");
        assertThat(header(answer, "Content-Type")).contains(ApiProtocol.PROBLEM_TYPE);
        assertThat(body(answer).get("type").asText()).isEqualTo("urn:carrel:full");
        assertThat(body(answer).get("detail").asText()).contains("all 3 places are taken");
    }

    @Test
    void a_draining_node_starts_no_session() throws Exception {
        fixture.agent.drain(true);
        Answer.Whole answer = fixture.sendWithCsrf(
                TestRequest.post(ApiProtocol.SESSIONS).as("ada").json("{\"app\":\"faithful\"}"));
        assertThat(answer.status()).isEqualTo(503);
        assertThat(header(answer, "Retry-After")).isPresent();
    }

    @Test
    void starting_an_unavailable_app_returns_409_with_the_remedy() throws Exception {
        Answer.Whole answer = fixture.sendWithCsrf(
                TestRequest.post(ApiProtocol.SESSIONS).as("ada").json("{\"app\":\"counter\"}"));
        assertThat(answer.status()).isEqualTo(409);
        assertThat(body(answer).get("detail").asText()).contains("install r-base-core");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{} | app: an app ID is required",
                "{\"app\":null} | app: an app ID is required",
                "{\"app\":\"faithful\",\"name\":\"a b\"} | name: ",
                "{\"app\":\"faithful\",\"nme\":\"x\"} | unknown field \"nme\"; valid fields: app, choices, elsewhere, fresh, name, node, queue, safe, ticket",
                "{\"app\":7} | field \"app\" has the wrong type; expected a string",
                "{\"app\":[\"x\"]} | field \"app\" has the wrong type",
                "{\"app\":\"faithful\",\"app\":\"counter\"} | Duplicate",
                "{\"app\":\"faithful\"} {} | unexpected content after the JSON value",
                "[] | the request body has the wrong type",
                "null | must be a JSON object",
                "{\"app\" | invalid JSON",
                "x | invalid JSON at line 1",
            })
    void rejects_an_invalid_body_and_names_the_field(String sent, String expected) throws Exception {
        Answer.Whole answer = fixture.sendWithCsrf(
                TestRequest.post(ApiProtocol.SESSIONS).as("ada").json(sent));
        assertThat(answer.status()).isEqualTo(400);
        assertThat(body(answer).get("detail").asText()).contains(expected.trim());
        assertThat(fixture.agent.current().sessions()).isEmpty();
    }

    @Test
    void deep_nesting_is_refused() throws Exception {
        String deep = "{\"app\":" + "[".repeat(5000) + "]".repeat(5000) + "}";
        assertThat(fixture.sendWithCsrf(
                                TestRequest.post(ApiProtocol.SESSIONS).as("ada").json(deep))
                        .status())
                .isEqualTo(400);
    }

    @Test
    void a_long_body_is_refused() throws Exception {
        String big = "{\"app\":\"" + "x".repeat(70_000) + "\"}";
        assertThat(fixture.sendWithCsrf(
                                TestRequest.post(ApiProtocol.SESSIONS).as("ada").json(big))
                        .status())
                .isEqualTo(413);
    }

    @Test
    void a_form_body_returns_415() throws Exception {
        assertThat(fixture.sendWithCsrf(
                                TestRequest.post(ApiProtocol.SESSIONS).as("ada").form("app=faithful"))
                        .status())
                .isEqualTo(415);
    }

    @Test
    void every_route_returns_404_for_another_users_session() throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        String one = ApiProtocol.SESSIONS + "/" + id;
        List<TestRequest> tries = List.of(
                TestRequest.get(one),
                TestRequest.of("HEAD", one),
                TestRequest.delete(one),
                TestRequest.post(one + "/extend"),
                TestRequest.get(one + "/logs"),
                TestRequest.get(one + "/events"));
        String absent = ApiProtocol.SESSIONS + "/" + "a".repeat(16);
        byte[] same = fixture.send(TestRequest.get(absent).as("ben")).body();
        for (TestRequest attempt : tries) {
            if (attempt.method().equals("HEAD")) {
                assertThat(fixture.send(attempt.as("ben")).status()).isEqualTo(404);
                continue;
            }
            Answer.Whole answer = fixture.sendWithCsrf(attempt.as("ben"));
            assertThat(answer.status()).as(attempt.path()).isEqualTo(404);
            assertThat(answer.body()).isEqualTo(same);
        }
        assertThat(fixture.agent.current().session(id).orElseThrow().state().isLive())
                .isTrue();
        assertThat(fixture.agent.extended()).isEmpty();
    }

    @Test
    void lists_only_the_callers_sessions_unless_an_administrator_requests_more() throws Exception {
        fixture.start("ada", "faithful");
        fixture.start("ben", "faithful");
        assertThat(owners("ada", "")).containsExactly("ada");
        assertThat(owners("ada", "?all=true")).containsExactly("ada");
        assertThat(owners("ada", "?owner=ben")).isEmpty();
        assertThat(ownersFor(TestRequest.get(ApiProtocol.SESSIONS).as("root", "admin")))
                .isEmpty();
        assertThat(ownersFor(TestRequest.get(ApiProtocol.SESSIONS + "?all=true").as("root", "admin")))
                .containsExactlyInAnyOrder("ada", "ben");
        assertThat(ownersFor(
                        TestRequest.get(ApiProtocol.SESSIONS + "?owner=ben").as("root", "admin")))
                .containsExactly("ben");
    }

    @Test
    void lists_are_filtered_by_app_and_state() throws Exception {
        fixture.start("ada", "faithful");
        assertThat(owners("ada", "?app=faithful&state=reserved")).hasSize(1);
        assertThat(owners("ada", "?app=counter")).isEmpty();
        assertThat(owners("ada", "?state=ended")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"?stat=ended", "?state=dead", "?all=yes"})
    void a_misspelt_filter_is_refused(String query) throws Exception {
        assertThat(fixture.send(TestRequest.get(ApiProtocol.SESSIONS + query).as("root", "admin"))
                        .status())
                .isEqualTo(400);
    }

    @Test
    void a_running_session_reports_its_process_resource_usage_and_stop_time() throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        fixture.agent.ready(id);
        Instant at = Instant.parse("2026-11-22T12:00:00Z");
        fixture.agent.observe(id, 7.5, new IdleVerdict.Warn("no input for 2 h", at));
        JsonNode session = body(
                fixture.send(TestRequest.get(ApiProtocol.SESSIONS + "/" + id).as("ada")));
        assertThat(session.get("state").asText()).isEqualTo("ready");
        assertThat(session.get("pid").asLong()).isEqualTo(4711);
        assertThat(session.get("cpuPercent").asDouble()).isEqualTo(7.5);
        assertThat(session.get("cpuHistory")).hasSize(2);
        assertThat(session.get("verdict").asText()).isEqualTo("warn");
        assertThat(session.get("reason").asText()).isEqualTo("no input for 2 h");
        assertThat(session.get("stopsAt").asText()).isEqualTo("2026-11-22T12:00:00Z");
    }

    @Test
    void a_session_without_an_idle_deadline_has_no_stop_time() throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        fixture.agent.ready(id);
        fixture.agent.observe(id, 7.5, new IdleVerdict.Keep("in use", Instant.MAX));
        JsonNode session = body(
                fixture.send(TestRequest.get(ApiProtocol.SESSIONS + "/" + id).as("ada")));
        assertThat(session.has("stopsAt")).isFalse();
        assertThat(session.get("verdict").asText()).isEqualTo("keep");
    }

    @Test
    void a_failed_session_reports_the_cause_and_the_last_log_lines() throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        fixture.agent.end(id, new End.Failed(Message.plain("not ready in 60 s"), List.of("Error in library(x)")));
        JsonNode session = body(
                fixture.send(TestRequest.get(ApiProtocol.SESSIONS + "/" + id).as("ada")));
        assertThat(session.get("state").asText()).isEqualTo("ended");
        assertThat(session.get("reason").asText()).isEqualTo("not ready in 60 s");
        assertThat(session.at("/log/0").asText()).isEqualTo("Error in library(x)");
    }

    @Test
    void the_history_has_only_the_callers_sessions_unless_an_administrator_requests_all() throws Exception {
        fixture.agent.end(id(fixture.start("ada", "faithful")), new End.Stopped("ada"));
        fixture.agent.end(
                id(fixture.start("ben", "faithful")), End.Idle.because(Message.plain("nobody has used it for 2 h")));
        fixture.start("ada", "faithful");
        JsonNode own = body(fixture.send(TestRequest.get(ApiProtocol.HISTORY).as("ada")));
        assertThat(own.get("items")).hasSize(1);
        assertThat(own.at("/items/0/reason").asText()).isEqualTo("stopped by ada");
        assertThat(own.at("/items/0/endedAt").asText()).isEqualTo(FakeAgent.NOW.toString());
        TestRequest all = TestRequest.get(ApiProtocol.HISTORY + "?all=true");
        assertThat(body(fixture.send(all.as("ada"))).get("items")).hasSize(1);
        assertThat(body(fixture.send(all.as("root", "admin"))).get("items")).hasSize(2);
        TestRequest others = TestRequest.get(ApiProtocol.HISTORY + "?user=ben");
        assertThat(fixture.send(others.as("ada")).status()).isEqualTo(403);
        TestRequest yesterday = TestRequest.get(ApiProtocol.HISTORY + "?day=2020-01-01");
        assertThat(body(fixture.send(yesterday.as("ada"))).get("items")).isEmpty();
    }

    @Test
    void an_app_manager_sees_the_sessions_of_that_app_only() throws Exception {
        Audience students = new Audience(Set.of(new UserId("ben")), Set.of());
        fixture.agent.offer(
                FakeAgent.app("course", "Course", students.managedBy(Set.of("lecturers"))), Optional.empty());
        fixture.agent.end(id(fixture.start("ben", "course")), new End.Exited(1, List.of("Error: boom")));
        fixture.start("ben", "course");
        fixture.start("ben", "faithful");
        for (String path : List.of(ApiProtocol.SESSIONS, ApiProtocol.HISTORY)) {
            TestRequest look = TestRequest.get(path + "?all=true&app=course");
            assertThat(body(fixture.send(look.as("ana", "lecturers"))).get("items"))
                    .isNotEmpty();
            assertThat(body(fixture.send(look.as("ana"))).get("items")).isEmpty();
            TestRequest other = TestRequest.get(path + "?all=true&app=faithful");
            assertThat(body(fixture.send(other.as("ana", "lecturers"))).get("items"))
                    .isEmpty();
        }
    }

    @Test
    void stopping_is_idempotent_and_reports_the_user_who_stopped_the_session() throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        TestRequest stop = TestRequest.delete(ApiProtocol.SESSIONS + "/" + id);
        assertThat(fixture.sendWithCsrf(stop.as("root", "admin")).status()).isEqualTo(200);
        Answer.Whole again = fixture.sendWithCsrf(stop.as("ada"));
        assertThat(again.status()).isEqualTo(200);
        assertThat(body(again).get("reason").asText()).isEqualTo("stopped by root");
        assertThat(fixture.audited)
                .extracting(entry -> entry.what().word() + " " + entry.who() + " "
                        + entry.more().get("session"))
                .containsExactly("session-asked ada " + id, "session-stop root " + id, "session-stop ada " + id);
    }

    @Test
    void a_stop_request_accepts_a_short_single_line_reason() throws Exception {
        String stop = ApiProtocol.SESSIONS + "/" + id(fixture.start("ada", "faithful")) + "?reason=";
        for (String unfit : List.of("x".repeat(201), "a%0Ab", "%1B")) {
            TestRequest refused = TestRequest.delete(stop + unfit).as("root", "admin");
            assertThat(fixture.sendWithCsrf(refused).status()).isEqualTo(400);
        }
        TestRequest withReason = TestRequest.delete(stop + "n1+is+full").as("root", "admin");
        assertThat(body(fixture.sendWithCsrf(withReason)).get("reason").asText())
                .isEqualTo("stopped by root, who says: n1 is full");
    }

    @Test
    void an_extension_is_attributed_to_the_caller() throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        assertThat(fixture.sendWithCsrf(TestRequest.post(ApiProtocol.SESSIONS + "/" + id + "/extend")
                                .as("ada"))
                        .status())
                .isEqualTo(200);
        assertThat(fixture.agent.extended()).containsExactly(new UserId("ada"));
    }

    @Test
    void a_log_is_served_as_plain_text_with_nosniff() throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        fixture.agent.print(id, "one", "<script>alert(1)</script>", "three");
        Answer.Whole log = fixture.send(TestRequest.get(ApiProtocol.SESSIONS + "/" + id + "/logs?lines=2")
                .as("ada"));
        assertThat(new String(log.body(), StandardCharsets.UTF_8)).isEqualTo("<script>alert(1)</script>\nthree\n");
        assertThat(header(log, "Content-Type")).contains("text/plain; charset=utf-8");
        assertThat(header(log, "X-Content-Type-Options")).contains("nosniff");
    }

    @Test
    void reading_a_log_is_audited_unless_the_reader_is_the_owner() throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        TestRequest look = TestRequest.get(ApiProtocol.SESSIONS + "/" + id + "/logs");
        fixture.send(look.as("ada"));
        assertThat(fixture.audited).noneMatch(entry -> entry.what() == Audit.EventType.LOG_READ);
        fixture.send(look.as("root", "admin"));
        assertThat(fixture.audited.getLast().what()).isEqualTo(Audit.EventType.LOG_READ);
        assertThat(fixture.audited.getLast().who()).isEqualTo("root");
        assertThat(fixture.audited.getLast().more())
                .containsEntry("owner", "ada")
                .containsKeys("from", "request");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "10001", "many", "1e3", "99999999999999999999"})
    void rejects_an_invalid_line_count(String lines) throws Exception {
        SessionId id = id(fixture.start("ada", "faithful"));
        String path = ApiProtocol.SESSIONS + "/" + id + "/logs?lines=" + lines;
        assertThat(fixture.send(TestRequest.get(path).as("ada")).status()).isEqualTo(400);
    }

    @Test
    void lists_another_node_with_its_address_and_reachability() throws Exception {
        fixture.agent.putMember(unreachableNode());
        JsonNode nodes =
                body(fixture.send(TestRequest.get(ApiProtocol.NODES).as("ada"))).get("items");
        assertThat(nodes).hasSize(2);
        JsonNode other = nodes.get(1);
        assertThat(other.get("name").asText()).isEqualTo("n7");
        assertThat(other.get("state").asText()).isEqualTo("unreachable");
        assertThat(other.get("address").asText()).isEqualTo("10.0.0.7:7444");
        assertThat(other.get("phi").asDouble()).isEqualTo(12.35);
        assertThat(other.get("phiThreshold").asDouble()).isEqualTo(8);
        assertThat(other.get("lastHeartbeatMs").asLong()).isEqualTo(5000);
        assertThat(nodes.get(0).has("address")).isFalse();
        assertThat(body(fixture.send(TestRequest.get(ApiProtocol.NODES + "/n7").as("ada"))))
                .isEqualTo(other);
        TestRequest drain = TestRequest.post(ApiProtocol.NODES + "/n7/drain").as("root", "admin");
        assertThat(fixture.sendWithCsrf(drain).status()).as("silent").isEqualTo(503);
    }

    @Test
    void reports_the_resources_of_warm_sessions_per_node() throws Exception {
        fixture.agent.putMember(unreachableNode());
        fixture.start("ada", "faithful");
        fixture.agent.end(startWarmSession("ended"), new End.Stopped("ada"));
        startWarmSession("first");
        SessionId second = startWarmSession("second");
        JsonNode nodes = body(fixture.send(TestRequest.get(ApiProtocol.NODES).as("ada")));
        assertThat(nodes.findValuesAsText("warmSessions")).containsExactly("2", "0");
        assertThat(nodes.at("/items/0/warmMemoryBytes").asLong()).isEqualTo(2L << 28);
        assertThat(nodes.at("/items/0/warmCpuMillis").asInt()).isEqualTo(1000);
        assertThat(body(fixture.send(TestRequest.get(ApiProtocol.NODES + "/n1").as("ada"))))
                .isEqualTo(nodes.at("/items/0"));
        fixture.agent.moveTo(second, new NodeName("n7"));
        assertThat(body(fixture.send(TestRequest.get(ApiProtocol.NODES).as("ada")))
                        .findValuesAsText("warmSessions"))
                .containsExactly("1", "1");
    }

    private SessionId startWarmSession(String name) {
        SessionKey key = new SessionKey(Owner.Role.WARM.of("faithful"), new AppId("faithful"), name);
        return ((StartResult.Granted)
                        fixture.agent.startSession(key, TestRequest.get("/").id()))
                .session()
                .id();
    }

    @Test
    void forgetting_a_node_requires_an_administrator_and_an_unreachable_node() throws Exception {
        fixture.agent.putMember(unreachableNode());
        String forget = ApiProtocol.NODES + "/n7/forget";
        assertThat(fixture.sendWithCsrf(TestRequest.post(forget).as("ada")).status())
                .isEqualTo(403);
        fixture.forgetResult = new Members.ForgetResult.Reachable();
        assertThat(fixture.sendWithCsrf(TestRequest.post(forget).as("root", "admin"))
                        .status())
                .isEqualTo(409);
        assertThat(fixture.audited).isEmpty();
        fixture.forgetResult = new Members.ForgetResult.Done();
        assertThat(fixture.sendWithCsrf(TestRequest.post(forget).as("root", "admin"))
                        .status())
                .isEqualTo(202);
        assertThat(fixture.audited.getLast().what()).isEqualTo(Audit.EventType.NODE_FORGET);
        assertThat(fixture.audited.getLast().more()).containsEntry("node", "n7");
        String own = ApiProtocol.NODES + "/n1/forget";
        assertThat(fixture.sendWithCsrf(TestRequest.post(own).as("root", "admin"))
                        .status())
                .isEqualTo(409);
        String nobody = ApiProtocol.NODES + "/n9/forget";
        assertThat(fixture.sendWithCsrf(TestRequest.post(nobody).as("root", "admin"))
                        .status())
                .isEqualTo(404);
    }

    @Test
    void only_administrators_can_revoke_and_readmit_nodes() throws Exception {
        fixture.agent.putMember(unreachableNode());
        String forget = ApiProtocol.NODES + "/n7/forget";
        String revoke = "{\"revoke\":true}";
        for (TestRequest asked : List.of(
                TestRequest.post(forget).as("ada").json(revoke),
                TestRequest.get(ApiProtocol.REVOKED_NODES).as("ada"),
                TestRequest.of("DELETE", ApiProtocol.REVOKED_NODES + "/n7").as("ada")))
            assertThat(fixture.sendWithCsrf(asked).status()).isEqualTo(403);
        assertThat(fixture.revokedNodes.present()).isEmpty();
        assertThat(fixture.sendWithCsrf(
                                TestRequest.post(forget).as("root", "admin").json(revoke))
                        .status())
                .as("whether or not it is out of reach")
                .isEqualTo(202);
        assertThat(fixture.audited.getLast().what()).isEqualTo(Audit.EventType.NODE_SHUT_OUT);
        assertThat(fixture.audited.getLast().more()).containsEntry("id", "0000000000000007");
        String gone = ApiProtocol.NODES + "/00000000000000aa/forget";
        assertThat(fixture.sendWithCsrf(
                                TestRequest.post(gone).as("root", "admin").json(revoke))
                        .status())
                .as("one that is on the list no more")
                .isEqualTo(202);
        String own = ApiProtocol.NODES + "/n1/forget";
        assertThat(fixture.sendWithCsrf(
                                TestRequest.post(own).as("root", "admin").json(revoke))
                        .status())
                .isEqualTo(409);
        assertThat(body(fixture.send(TestRequest.get(ApiProtocol.REVOKED_NODES).as("root", "admin")))
                        .findValuesAsText("name"))
                .containsExactly("n7", "00000000000000aa");
        TestRequest readmit =
                TestRequest.of("DELETE", ApiProtocol.REVOKED_NODES + "/n7").as("root", "admin");
        assertThat(fixture.sendWithCsrf(readmit).status()).isEqualTo(200);
        assertThat(fixture.audited.getLast().what()).isEqualTo(Audit.EventType.NODE_LET_IN);
        assertThat(fixture.sendWithCsrf(readmit).status()).isEqualTo(404);
        fixture.revokedNodes.hasKey = false;
        assertThat(fixture.sendWithCsrf(
                                TestRequest.post(forget).as("root", "admin").json(revoke))
                        .status())
                .isEqualTo(409);
    }

    static OtherNode unreachableNode() {
        return new OtherNode(
                new NodeId("0000000000000007"),
                new NodeName("n7"),
                "10.0.0.7:7444",
                OtherNode.State.UNREACHABLE,
                Optional.of(new OtherNode.Phi(12.345678, 8, java.time.Duration.ofSeconds(5))),
                Optional.empty());
    }

    @Test
    void the_connection_list_names_the_nodes_that_did_not_respond() throws Exception {
        for (int number : List.of(3, 2))
            fixture.agent.putMember(org.carrel.support.TestMembers.node(number, OtherNode.State.UP, 1, Metadata.NONE));
        JsonNode all = body(
                fixture.send(TestRequest.get(ConnectionResources.CONNECTIONS).as("root", "admin")));
        assertThat(all.get("items")).hasSize(3);
        assertThat(all.get("silent")).extracting(JsonNode::asText).containsExactly("n2", "n3");
    }

    @Test
    void only_administrators_can_list_and_close_connections() throws Exception {
        assertThat(fixture.send(TestRequest.get(ConnectionResources.CONNECTIONS).as("ada"))
                        .status())
                .isEqualTo(403);
        JsonNode all = body(
                fixture.send(TestRequest.get(ConnectionResources.CONNECTIONS).as("root", "admin")));
        assertThat(all.get("items").findValuesAsText("state")).containsExactly("left", "busy", "waiting");
        assertThat(all.get("items").get(1).get("receivedBytes").asLong()).isEqualTo(2048);
        assertThat(all.get("items").get(1).get("pid").asLong()).isEqualTo(4711);
        assertThat(all.get("silent")).isEmpty();
        TestRequest other =
                TestRequest.get(ConnectionResources.CONNECTIONS + "?app=other").as("root", "admin");
        assertThat(body(fixture.send(other)).get("items")).isEmpty();
        String one = ConnectionResources.CONNECTIONS + "/n1-4711";
        assertThat(fixture.sendWithCsrf(TestRequest.delete(one).as("ada")).status())
                .isEqualTo(403);
        for (int status : List.of(200, 404))
            assertThat(fixture.sendWithCsrf(TestRequest.delete(one).as("root", "admin"))
                            .status())
                    .isEqualTo(status);
        assertThat(fixture.audited).extracting(Audit.Entry::what).containsExactly(Audit.EventType.CONNECTION_END);
        for (String none : List.of("n7-1", "4711", "n1-x", "n1-99999999999"))
            assertThat(fixture.sendWithCsrf(TestRequest.delete(ConnectionResources.CONNECTIONS + "/" + none)
                                    .as("root", "admin"))
                            .status())
                    .isEqualTo(404);
    }

    @Test
    void only_administrators_can_scale_a_service_and_it_cannot_be_started_as_a_session() throws Exception {
        String site = ApiProtocol.SERVICES + "/site";
        TestRequest launch = TestRequest.post(site).json("{\"copies\":2}");
        assertThat(fixture.sendWithCsrf(launch.as("ada")).status()).isEqualTo(403);
        assertThat(fixture.audited).isEmpty();
        Answer answer =
                fixture.api.answer(launch.as("root", "admin").with(ApiProtocol.CSRF_HEADER, RestApiFixture.CSRF));
        var steps = ((Answer.Events) answer).feed();
        assertThat(steps.next(java.time.Duration.ZERO).orElseThrow().name()).isEqualTo("step");
        assertThat(steps.next(java.time.Duration.ZERO).orElseThrow().data())
                .isEqualTo("{\"what\":\"done\",\"text\":\"copies: 2\"}");
        assertThat(steps.ended()).isTrue();
        assertThat(fixture.audited.getLast().what()).isEqualTo(Audit.EventType.SERVICE_LAUNCH);
        assertThat(fixture.audited.getLast().more()).containsEntry("copies", "2");
        for (String wrong : List.of("{}", "{\"copies\":-1}", "{\"copies\":1001}"))
            assertThat(fixture.sendWithCsrf(
                                    TestRequest.post(site).as("root", "admin").json(wrong))
                            .status())
                    .as(wrong)
                    .isEqualTo(400);
        TestRequest busy = TestRequest.post(site).as("root", "admin").json("{\"copies\":101}");
        assertThat(fixture.sendWithCsrf(busy).status()).isEqualTo(409);
        String app = ApiProtocol.SERVICES + "/faithful";
        assertThat(fixture.sendWithCsrf(
                                TestRequest.post(app).as("root", "admin").json("{\"copies\":1}"))
                        .status())
                .isEqualTo(404);
        assertThat(body(fixture.send(TestRequest.get(ApiProtocol.SERVICES).as("root", "admin")))
                        .at("/items/0/path")
                        .asText())
                .isEqualTo("/service/site/");
        assertThat(fixture.send(TestRequest.get(ApiProtocol.APPS + "/site").as("ada"))
                        .status())
                .isEqualTo(404);
        assertThat(fixture.sendWithCsrf(
                                TestRequest.post(ApiProtocol.SESSIONS).as("ada").json("{\"app\":\"site\"}"))
                        .status())
                .isEqualTo(404);
    }

    @Test
    void administrators_can_set_and_remove_node_metadata() throws Exception {
        String path = ApiProtocol.NODES + "/n1/metadata";
        TestRequest set = TestRequest.post(path).json("{\"set\":{\"rack\":\"b2\",\"owner\":\"lab\"}}");
        assertThat(fixture.sendWithCsrf(set.as("ada")).status()).isEqualTo(403);
        assertThat(fixture.send(TestRequest.get(path).as("ada")).status()).isEqualTo(403);
        assertThat(fixture.metadata.entries()).isEmpty();
        JsonNode now = body(fixture.sendWithCsrf(set.as("root", "admin")));
        assertThat(now.at("/metadata/rack").asText()).isEqualTo("b2");
        assertThat(fixture.audited.getLast().what()).isEqualTo(Audit.EventType.NODE_METADATA);
        assertThat(fixture.audited.getLast().more()).containsEntry("set", "{owner=lab, rack=b2}");
        fixture.sendWithCsrf(TestRequest.post(path).as("root", "admin").json("{\"remove\":[\"rack\"]}"));
        assertThat(fixture.metadata.entries()).containsOnlyKeys("owner");
        assertThat(body(fixture.send(TestRequest.get(path).as("root", "admin")))
                        .at("/metadata/owner")
                        .asText())
                .isEqualTo("lab");
        for (String wrong : List.of(
                "{\"set\":{\"A B\":\"\"}}",
                "{\"set\":{\"a\":null}}",
                "{\"set\":{\"a\":\"\\u0007\"}}",
                "{\"remove\":[null]}"))
            assertThat(fixture.sendWithCsrf(
                                    TestRequest.post(path).as("root", "admin").json(wrong))
                            .status())
                    .as(wrong)
                    .isEqualTo(400);
        String many = java.util.stream.IntStream.range(0, 64)
                .mapToObj(i -> "\"k" + i + "\":\"\"")
                .collect(java.util.stream.Collectors.joining(","));
        TestRequest tooMany = TestRequest.post(path).as("root", "admin").json("{\"set\":{" + many + "}}");
        assertThat(fixture.sendWithCsrf(tooMany).status()).isEqualTo(409);
        fixture.agent.putMember(unreachableNode());
        assertThat(fixture.send(TestRequest.get(ApiProtocol.NODES + "/n7/metadata")
                                .as("root", "admin"))
                        .status())
                .isEqualTo(503);
        assertThat(fixture.send(TestRequest.get(ApiProtocol.NODES + "/n9/metadata")
                                .as("root", "admin"))
                        .status())
                .isEqualTo(404);
    }

    @Test
    void only_administrators_can_drain_a_node() throws Exception {
        String drain = ApiProtocol.NODES + "/n1/drain";
        assertThat(fixture.sendWithCsrf(TestRequest.post(drain).as("ada")).status())
                .isEqualTo(403);
        assertThat(fixture.agent.current().nodes().getFirst().draining()).isFalse();
        JsonNode node = body(fixture.sendWithCsrf(TestRequest.post(drain).as("root", "admin")));
        assertThat(node.get("state").asText()).isEqualTo("draining");
        assertThat(fixture.agent.current().nodes().getFirst().draining()).isTrue();
        fixture.sendWithCsrf(TestRequest.post(ApiProtocol.NODES + "/n1/undrain").as("root", "admin"));
        assertThat(fixture.agent.current().nodes().getFirst().draining()).isFalse();
    }

    @Test
    void an_unknown_node_returns_404() throws Exception {
        assertThat(fixture.send(TestRequest.get(ApiProtocol.NODES + "/n9").as("ada"))
                        .status())
                .isEqualTo(404);
    }

    @Test
    void an_unauthenticated_request_gets_401_with_a_bearer_challenge() throws Exception {
        Answer.Whole answer = fixture.send(TestRequest.get(ApiProtocol.SESSIONS));
        assertThat(answer.status()).isEqualTo(401);
        assertThat(header(answer, "WWW-Authenticate")).contains("Bearer realm=\"carrel\"");
        assertThat(body(answer).get("request").asText()).isEqualTo("test-1");
    }

    @Test
    void a_metrics_token_cannot_list_sessions() throws Exception {
        Principal meter = new Principal(new UserId("prom"), Set.of(), Set.of(Scope.METRICS));
        assertThat(fixture.send(TestRequest.get(ApiProtocol.SESSIONS).by(meter, AuthMethod.TOKEN))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void an_unsafe_request_needs_a_csrf_token_with_a_cookie_but_not_with_a_bearer_token() throws Exception {
        TestRequest start = TestRequest.post(ApiProtocol.SESSIONS).json("{\"app\":\"faithful\"}");
        assertThat(fixture.send(start.as("ada")).status()).isEqualTo(403);
        assertThat(fixture.agent.current().sessions()).isEmpty();
        Principal ada = new Principal(new UserId("ada"), Set.of(), Set.of(Scope.USE));
        assertThat(fixture.send(start.by(ada, AuthMethod.TOKEN)).status()).isEqualTo(201);
    }

    @Test
    void the_me_route_returns_a_csrf_token_only_for_cookie_authentication() throws Exception {
        Principal ada = new Principal(new UserId("ada"), Set.of("b", "a"), Set.of(Scope.USE));
        JsonNode page = body(fixture.send(TestRequest.get(ApiProtocol.ME).by(ada, AuthMethod.COOKIE)));
        assertThat(page.get("csrf").asText()).isEqualTo(RestApiFixture.CSRF);
        assertThat(page.get("groups")).hasToString("[\"a\",\"b\"]");
        assertThat(body(fixture.send(TestRequest.get(ApiProtocol.ME).by(ada, AuthMethod.TOKEN)))
                        .get("csrf")
                        .asText())
                .isEmpty();
    }

    @Test
    void creating_a_token_requires_a_password() throws Exception {
        TestRequest make = TestRequest.post(ApiProtocol.TOKENS);
        assertThat(fixture.sendWithCsrf(make.as("ada")).status()).isEqualTo(401);
        assertThat(fixture.send(make.with("Authorization", basic("ada", "wrong")))
                        .status())
                .isEqualTo(401);
        Answer.Whole made = fixture.send(make.with("Authorization", basic("ada", "pw-ada")));
        assertThat(made.status()).isEqualTo(201);
        assertThat(body(made).get("token").asText()).startsWith("carrel_");
        assertThat(body(made).get("expires").asText()).isEqualTo("2026-11-23T10:00:00Z");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"scopes\":[\"admin\"]}",
                "{\"scopes\":[\"everything\"]}",
                "{\"scopes\":[]}",
                "{\"scopes\":[null]}",
                "{\"expiresIn\":59}",
                "{\"expiresIn\":31536001}",
                "{\"expiresIn\":1.5}",
                "{\"expiresIn\":\"60\"}",
                "{\"digest\":\"carrel_1\"}"
            })
    void rejects_a_token_request_with_invalid_scopes_lifetime_or_digest(String wanted) throws Exception {
        Answer.Whole answer = fixture.send(TestRequest.post(ApiProtocol.TOKENS)
                .with("Authorization", basic("ada", "pw-ada"))
                .json(wanted));
        assertThat(answer.status()).isEqualTo(400);
    }

    @Test
    void a_client_generated_token_is_valid_after_its_user_registers_the_digest() throws Exception {
        String digest = TokenRequest.digestOf("carrel_1");
        TestRequest make = TestRequest.post(ApiProtocol.TOKENS)
                .with("Authorization", basic("ada", "pw-ada"))
                .json("{\"digest\":\"" + digest + "\"}");
        Answer.Whole made = fixture.send(make);
        assertThat(made.status()).isEqualTo(201);
        assertThat(body(made).path("token").asText()).isEmpty();
        assertThat(fixture.bearer(Optional.of("Bearer carrel_1")).orElseThrow().user())
                .isEqualTo(new UserId("ada"));
        assertThat(fixture.send(make).status()).isEqualTo(409);
    }

    @Test
    void too_many_password_attempts_return_429() throws Exception {
        Answer.Whole answer =
                fixture.send(TestRequest.post(ApiProtocol.TOKENS).with("Authorization", basic("mallory", "x")));
        assertThat(answer.status()).isEqualTo(429);
        assertThat(header(answer, "Retry-After")).contains("7");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Basic", "Basic !!!", "Basic YWRh", "Bearer x", "basic"})
    void rejects_malformed_credentials(String sent) throws Exception {
        assertThat(fixture.send(TestRequest.post(ApiProtocol.TOKENS).with("Authorization", sent))
                        .status())
                .isEqualTo(401);
    }

    @Test
    void tokens_are_listed_without_their_secret_and_revoked() throws Exception {
        fixture.send(TestRequest.post(ApiProtocol.TOKENS).with("Authorization", basic("ada", "pw-ada")));
        Answer.Whole list = fixture.send(TestRequest.get(ApiProtocol.TOKENS).as("ada"));
        assertThat(new String(list.body(), StandardCharsets.UTF_8)).doesNotContain("carrel_");
        String id = body(list).at("/items/0/id").asText();
        TestRequest revoke = TestRequest.delete(ApiProtocol.TOKENS + "/" + id).as("ada");
        assertThat(fixture.sendWithCsrf(revoke).status()).isEqualTo(204);
        assertThat(fixture.sendWithCsrf(revoke).status()).isEqualTo(404);
        assertThat(fixture.audited)
                .extracting(entry -> entry.what().word() + " " + entry.who())
                .containsExactly("token-made ada", "token-revoked ada");
        assertThat(fixture.audited.toString()).doesNotContain("carrel_", "pw-ada");
    }

    @Test
    void an_unknown_path_is_404_and_another_method_405_with_allow() throws Exception {
        assertThat(fixture.send(TestRequest.get("/api/v1/nothing").as("ada")).status())
                .isEqualTo(404);
        assertThat(fixture.send(TestRequest.get(ApiProtocol.SESSIONS + "/").as("ada"))
                        .status())
                .isEqualTo(404);
        Answer.Whole other =
                fixture.send(TestRequest.of("PUT", ApiProtocol.SESSIONS).as("ada"));
        assertThat(other.status()).isEqualTo(405);
        assertThat(header(other, "Allow")).contains("GET, HEAD, OPTIONS, POST");
        assertThat(fixture.send(TestRequest.of("TRACE", ApiProtocol.SESSIONS).as("ada"))
                        .status())
                .isEqualTo(405);
    }

    @Test
    void an_options_request_lists_the_allowed_methods() throws Exception {
        Answer.Whole answer = fixture.send(TestRequest.of("OPTIONS", ApiProtocol.SESSIONS + "/" + "a".repeat(16)));
        assertThat(answer.status()).isEqualTo(204);
        assertThat(header(answer, "Allow")).contains("DELETE, GET, HEAD, OPTIONS");
        assertThat(header(answer, "Access-Control-Allow-Origin")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "application/json | 200",
                "*/* | 200",
                "application/* | 200",
                "text/html, */*;q=0.1 | 200",
                "text/html | 406",
                "application/json;q=0 | 406",
                "*/*, application/json;q=0.0 | 406",
            })
    void returns_406_if_the_client_does_not_accept_json(String accept, int status) throws Exception {
        assertThat(fixture.send(TestRequest.get(ApiProtocol.APPS).as("ada").with("Accept", accept))
                        .status())
                .isEqualTo(status);
    }

    private List<String> owners(String user, String query) throws Exception {
        return ownersFor(TestRequest.get(ApiProtocol.SESSIONS + query).as(user));
    }

    private List<String> ownersFor(TestRequest request) throws Exception {
        return body(fixture.send(request)).at("/items").findValuesAsText("owner");
    }

    private static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }
}
