package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.api.SignedTokenRequest;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.json.Json;
import org.carrel.cluster.JoinTokens;
import org.carrel.cluster.Members;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.idle.IdleVerdict;
import org.carrel.domain.quota.Grant;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.sharing.ShareRole;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.UserId;
import org.carrel.feature.backup.web.BackupResources;
import org.carrel.feature.courses.CourseRequest;
import org.carrel.feature.courses.CourseResources;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.files.web.FileResources;
import org.carrel.feature.fronts.web.ConnectionResources;
import org.carrel.feature.pools.web.MachineResources;
import org.carrel.feature.pools.web.PoolResources;
import org.carrel.feature.publishing.details.DetailsFixture;
import org.carrel.feature.publishing.schedules.ScheduleFixture;
import org.carrel.feature.publishing.web.PublishedResources;
import org.carrel.feature.quotas.term.TermResources;
import org.carrel.feature.revisions.FakeRevisions;
import org.carrel.support.CourseFixture;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakePublishing;
import org.carrel.support.SigningClient;
import org.carrel.support.TarGz;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks the OpenAPI document, which is generated from the routing table, against the actual responses of the
/// operations.
class OpenApiTest {
    private static final Course COURSE = CourseFixture.course("stats", "faithful", 60, Duration.ZERO);
    private static final String NEW_PASSWORD = "{\"password\":\"a desk by the window\"}";

    private final RestApiFixture fixture = new RestApiFixture();
    private JsonNode document = NullNode.getInstance();
    private String job = "none";
    private String session = "";
    /// The ID of ben's session.
    private String otherSession = "";

    @BeforeEach
    void start_a_session_and_read_the_description() throws Exception {
        SessionId id = RestApiFixture.id(fixture.start("root", "faithful"));
        fixture.agent.ready(id);
        fixture.agent.observe(id, 1.5, new IdleVerdict.Keep("in use", FakeAgent.NOW.plusSeconds(60)));
        fixture.send(TestRequest.post(ApiProtocol.TOKENS).with("Authorization", password()));
        fixture.agent.putMember(RestApiTest.unreachableNode());
        fixture.forgetResult = new Members.ForgetResult.Done();
        session = id.value();
        SessionId other = RestApiFixture.id(fixture.start("ben", "faithful"));
        fixture.agent.ready(other);
        otherSession = other.value();
        fixture.agent.share(id, new UserId("ada"), new SharingChange.Ask(ShareRole.VIEW, false));
        document = RestApiFixture.body(fixture.send(TestRequest.get(ApiProtocol.OPENAPI)));
    }

    @Test
    void every_route_is_described_and_nothing_else() {
        List<String> described = new ArrayList<>();
        document.get("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .properties()
                        .forEach(operation ->
                                described.add(operation.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey())));
        List<String> routed = fixture.api.routes().stream()
                .map(route -> route.method() + " " + route.path().text())
                .toList();
        assertThat(described).containsExactlyInAnyOrderElementsOf(routed);
        assertThat(document.get("openapi").asText()).isEqualTo("3.1.0");
        assertThat(document.at("/info/version").asText()).isEqualTo("0.1.0-test");
    }

    @Test
    void operation_ids_are_unique() {
        List<String> names = document.findValuesAsText("operationId");
        assertThat(names).doesNotHaveDuplicates().hasSameSizeAs(fixture.api.routes());
    }

    @Test
    void the_schema_names_of_0_10_0_describe_the_same_fields_as_their_successors() {
        JsonNode schemas = document.at("/components/schemas");
        assertThat(schemas.required("ReportAddress")).isEqualTo(schemas.required("EmailInfo"));
        assertThat(schemas.required("ReportAddressRequest")).isEqualTo(schemas.required("AddressRequest"));
        assertThat(schemas.required("ReportAddressConfirmation")).isEqualTo(schemas.required("AddressConfirmation"));
    }

    @Test
    void every_reference_resolves() {
        for (String reference : document.findValuesAsText("$ref"))
            assertThat(document.at(reference.substring(1)).isMissingNode())
                    .as(reference)
                    .isFalse();
    }

    @Test
    void every_response_matches_its_schema() throws Exception {
        fixture.invited = new JoinTokens.Invited.Token("carrel-join-abc", "0a1b2c3d", FakeAgent.NOW);
        fixture.agent.machines = List.of(new MachineApp(new AppId("desk"), "rstudio", "Desk", "", Audience.EVERYBODY));
        fixture.courses.courses.store().put(COURSE);
        fixture.schedules.addFinishedRun();
        // Several routes start a session.
        fixture.agent.capacity = 10;
        fixture.pools.requestMachine("rstudio", new UserId("root"));
        fixture.revokedNodes.revoke("0000000000000007");
        Path picture = Path.of("src/main/resources/web/logo.svg");
        fixture.agent.logos.put(new AppId("faithful"), new AppCatalog.Logo(picture, "image/svg+xml"));
        Grant grant = new Grant(
                session,
                new UserId("ada"),
                Duration.ofHours(1),
                0,
                Instant.now().plusSeconds(3600),
                "root");
        fixture.grants.add(grant);
        fixture.registered.users.service().add(new UserId("graduate"), Optional.empty(), Set.of("stats"));
        fixture.registered.with("leaver").users.service().remove(new UserId("leaver"));
        fixture.registered.with("former").users.service().remove(new UserId("former"));
        List<Route> routes = fixture.api.routes().stream()
                .sorted((a, b) ->
                        Boolean.compare(a.method().equals("DELETE"), b.method().equals("DELETE")))
                .toList();
        for (Route route : routes) {
            if (route.id().equals("getJob"))
                job = fixture.agent.startJob("root").value();
            if (route.id().equals("startCustomRun")) fixture.schedules.finishRun();
            Optional<TestRequest> ofAssignment = fixture.assignments.sampleRequest(route);
            Answer answer = fixture.api.answer(fixture.teaching
                    .sampleRequest(route)
                    .or(() -> ofAssignment)
                    .or(() -> fixture.reports.sampleRequest(route))
                    .or(() -> fixture.registered.email.sampleRequest(route))
                    .orElseGet(() -> requestFor(route)));

            if (answer instanceof Answer.Events events) {
                events.feed().close();
                assertThat(route.produces()).isEqualTo("text/event-stream");
                continue;
            }
            if (answer instanceof Answer.Download download) {
                download.source().close();
                assertThat(download.headers().getFirst().value()).isEqualTo(route.produces());
                continue;
            }
            Answer.Whole whole = (Answer.Whole) answer;
            assertThat(whole.status())
                    .as("%s: %s", route.id(), new String(whole.body(), StandardCharsets.UTF_8))
                    .isBetween(200, 299);
            assertMatchesSchema(route, whole);
        }
    }

    @Test
    void every_error_response_matches_its_schema() throws Exception {
        for (Route route : fixture.api.routes()) {
            Answer.Whole answer = (Answer.Whole)
                    (route.access() == AccessRule.ANYONE
                            ? fixture.api.answer(requestFor(route).with("Accept", "image/png"))
                            : fixture.api.answer(TestRequest.of(route.method(), pathOf(route))));
            assertThat(answer.status()).as(route.id()).isIn(401, 406);
            assertMatchesSchema(route, answer);
        }
    }

    @Test
    void the_schema_checker_detects_mismatches() throws Exception {
        JsonNode schema = tree("{\"$ref\":\"#/components/schemas/Problem\"}");
        SchemaCheck check = new SchemaCheck(document);
        assertThat(check.validate(schema, tree("{\"type\":\"x\",\"title\":\"x\",\"status\":1}")))
                .isEmpty();
        assertThat(check.validate(schema, tree("{\"type\":\"x\",\"title\":7,\"extra\":1}")))
                .hasSize(3);
        assertThat(check.validate(schema, tree("[]"))).hasSize(1);
    }

    private void assertMatchesSchema(Route route, Answer.Whole answer) throws Exception {
        JsonNode described = document.get("paths")
                .get(route.path().text())
                .get(route.method().toLowerCase(Locale.ROOT))
                .get("responses")
                .get(Integer.toString(answer.status()));
        assertThat(described).as(route.id() + " answered " + answer.status()).isNotNull();
        if (!described.has("content")) {
            assertThat(answer.body()).isEmpty();
            return;
        }
        String type = described.get("content").fieldNames().next();
        assertThat(RestApiFixture.header(answer, "Content-Type").orElse("")).startsWith(type.replace("*", ""));
        if (!type.endsWith("json")) return;
        JsonNode schema = described.get("content").get(type).get("schema");
        assertThat(new SchemaCheck(document).validate(schema, RestApiFixture.body(answer)))
                .as(route.id())
                .isEmpty();
    }

    private TestRequest requestFor(Route route) {
        if (route.id().equals("startTestSession"))
            return FakeRevisions.sampleRequest(route).json("{\"app\":\"faithful\"}");
        if (route.access() == AccessRule.LOCAL_SOCKET && !route.id().equals("prepareHome"))
            return FakeRevisions.sampleRequest(route);
        TestRequest request =
                TestRequest.of(route.method(), pathOf(route)).with(ApiProtocol.CSRF_HEADER, RestApiFixture.CSRF);
        if (route.id().equals("confirmClient"))
            return request.as("root", "admin")
                    .with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED)
                    .json(Json.text(new SignedTokenRequest(
                            "c".repeat(43), SigningClient.ONE.key().text())));
        if (route.access() == AccessRule.PASSWORD) {
            boolean own = route.id().equals("changePassword");
            return (own ? request.json(NEW_PASSWORD) : request).with("Authorization", password());
        }
        request = request.as("root", "admin");
        if (route.path().text().startsWith(ApiProtocol.BATCH))
            return request.by(request.principal().orElseThrow(), AuthMethod.LOCAL)
                    .json("{\"method\":\"DELETE\",\"path\":\"/api/v1/sessions/{}\",\"values\":[]}");
        if (route.access() == AccessRule.ADMIN_PASSWORD)
            return request.by(request.principal().orElseThrow(), AuthMethod.LOCAL)
                    .json(userRouteBody(route));
        if (route.id().equals("setPublishedPicture"))
            return request.with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED)
                    .body("application/octet-stream", DetailsFixture.PNG);
        if (route.id().equals("setPublishedOption"))
            return request.with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED)
                    .json("{\"name\":\"origins\",\"add\":[\"*\"]}");
        if (route.id().equals("setSchedule"))
            return request.with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED)
                    .json(ScheduleFixture.DAILY);
        if (route.id().equals("uploadFolder"))
            return request.with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED)
                    .body("application/gzip", archive());
        if (Set.of("buildEnvironment", "removeEnvironment").contains(route.id()))
            return request.with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED)
                    .body("text/plain", "numpy");
        if (route.access() == AccessRule.PUBLISH)
            return request.with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED)
                    .json(route.id().equals("trustPublished") ? "{\"trusted\":true}" : "{}");
        if (route.id().equals("confirm")) return request.json("{\"password\":\"pw-root\"}");
        if (route.id().equals("announce")) return request.json("{\"text\":\"Closed on Monday\"}");
        if (Set.of("planCourse", "changeCourse").contains(route.id()))
            return request.json(Json.text(CourseRequest.of(COURSE)));
        if (route.id().equals("setSecret")) return request.json("{\"value\":\"x\"}");
        if (route.id().equals("moveHome")) return request.json("{\"to\":\"n1\"}");
        if (route.id().equals("invite")
                || route.access() == AccessRule.LOCAL_SOCKET
                || route.path().text().startsWith(TermResources.TERMS)
                || route.path().text().startsWith(BackupResources.BACKUPS))
            return request.by(request.principal().orElseThrow(), AuthMethod.LOCAL)
                    .json("{}");
        if (route.id().equals("grantMore")) return request.json("{\"seconds\":3600}");
        if (route.id().equals("answerJoinRequest")) return request.json("{\"yes\":true}");
        if (route.id().equals("resizePool")) return request.json("{\"max\":5}");
        if (route.id().equals("startJob")) return request.json("{\"app\":\"faithful\",\"command\":[\"id\"]}");
        if (route.id().equals("launchService")) return request.json("{\"copies\":1}");
        return route.id().equals("startSession") ? request.json("{\"app\":\"faithful\"}") : request;
    }

    private static String userRouteBody(Route route) {
        return switch (route.id()) {
            case "addUser" -> "{\"user\":\"cyd\"}";
            case "setPassword" -> NEW_PASSWORD;
            case "inviteMany" -> "{\"group\":\"stats\",\"places\":30}";
            case "handOverUser" -> "{\"to\":\"ada\"}";
            case "importUsers" -> "name;group\nBen;stats\n";
            default -> "{}";
        };
    }

    private String pathOf(Route route) {
        if (route.path().text().startsWith(FileResources.FILES))
            return route.path().text()
                    + switch (route.id()) {
                        case "listMyGroupFolders" -> "";
                        case "renameFile" -> "?path=a&to=b";
                        case "restoreFile" -> "?path=a&version=0-n1&overwrite=true";
                        default -> "?path=a";
                    };
        if (route.path().text().contains("/me/secret"))
            return route.path().text().replaceAll("\\{\\w+}", "faithful");
        if (route.id().equals("previewHandOver")) return ApiProtocol.USERS + "/former/hand-over";
        if (route.id().equals("getJob")) return ApiProtocol.JOBS + "/" + job;
        if (route.id().equals("getWrittenFiles")) return ApiProtocol.APPS + "/faithful/written-files/n1/" + session;
        boolean pool = route.path().text().startsWith(PoolResources.POOLS);
        String node = pool ? "rstudio" : route.id().equals("forgetNode") ? "n7" : "n1";
        String path = route.path()
                .text()
                .replace("{name}", node)
                .replace("{node}", "n7")
                .replace("{slot}", "1")
                .replace("/runs/{run}", "/runs/" + ScheduleFixture.FINISHED_RUN.id())
                .replace("{number}", "1")
                .replace("{language}", "python")
                .replace("{build}", "b1")
                .replace("{folder}", "data")
                .replace("{user}", route.id().equals("handOverUser") ? "leaver" : "ada")
                .replace("{group}", "stats")
                .replace("{app}", route.path().text().startsWith(ApiProtocol.SERVICES) ? "site" : "faithful");
        if (path.startsWith(PublishedResources.PUBLISHED))
            return path.replace("faithful", FakePublishing.GUID).replace("{id}", FakePublishing.DEPLOYMENT);
        if (path.startsWith(MachineResources.MACHINES)) return path.replace("faithful", "desk");
        if (path.startsWith(ApiProtocol.TICKETS)) return path.replace("{ticket}", "t-1");
        if (path.startsWith(ApiProtocol.APPS)) return path.replace("{id}", "faithful");
        if (path.startsWith(CourseResources.COURSES)) return path.replace("{id}", COURSE.id());
        if (path.startsWith(ApiProtocol.TOKENS)) return path.replace("{id}", "t1");
        if (path.startsWith(TermResources.TERMS))
            return path.replace(
                    "{account}",
                    fixture.registered.registry.idOf(new UserId("graduate")).value());
        if (path.startsWith(BackupResources.BACKUPS))
            return path.replace("{id}", "b1").replace("{piece}", "0");
        if (path.startsWith(ConnectionResources.CONNECTIONS)) return path.replace("{id}", "n1-4711");
        return path.replace("{id}", route.id().equals("askToJoin") ? otherSession : session);
    }

    private static JsonNode tree(String json) throws Exception {
        return Json.readTree(json.getBytes(StandardCharsets.UTF_8));
    }

    private static String password() {
        return "Basic " + Base64.getEncoder().encodeToString("ada:pw-ada".getBytes(StandardCharsets.UTF_8));
    }

    private static byte[] archive() {
        try {
            return new TarGz().file("data", "").bytes();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
