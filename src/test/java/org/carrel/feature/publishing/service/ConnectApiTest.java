package org.carrel.feature.publishing.service;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.api.TokenRequest;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.SignedTokens.Claim;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Header;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.json.Json;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.connect.ConnectApi;
import org.carrel.feature.publishing.connect.ContentUrlHandler;
import org.carrel.feature.publishing.content.ApiDirectory;
import org.carrel.feature.publishing.content.ApiLoads;
import org.carrel.feature.publishing.content.ContentAccess;
import org.carrel.feature.publishing.scaling.GatewayScaling;
import org.carrel.feature.publishing.scaling.ScalingFixture;
import org.carrel.gateway.support.DirectoryTree;
import org.carrel.session.access.PublishedApis;
import org.carrel.support.AccessMatrix;
import org.carrel.support.SigningClient;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the Posit Connect compatibility API against the real publishing components, with R simulated.
class ConnectApiTest {
    private static final Principal ADA = user("ada", "publishers", Scope.PUBLISH);
    private static final Principal BEN = user("ben", "publishers", Scope.PUBLISH);
    private static final SigningClient CLIENT = SigningClient.ONE;

    private PublishingFixture lab;
    private ConnectApi api;
    private ContentAccess access;
    private ContentUrlHandler contentUrls;
    private Claim claim = new Claim.Confirmed(ADA, CLIENT.key());
    private String guid;
    private String content;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        lab = new PublishingFixture(directory, 1, false);
        api = new ConnectApi(lab.node(1).publishing, ScalingFixture.ranges(), _ -> claim, lab.clock);
        access = new ContentAccess(lab.node(1).appStore, lab.node(1).pins, UserStatuses.NONE, _ -> {});
        contentUrls = new ContentUrlHandler(
                lab.node(1).publishing,
                _ -> claim,
                lab.clock,
                access,
                (_, _) -> new DirectoryTree(Path.of("unused"), ""));
        guid = ok(ADA, "POST /v1/content", "{\"name\":\"tides\",\"newer\":{}}")
                .get("guid")
                .asText();
        content = "/v1/content/" + guid;
    }

    @AfterEach
    void close() throws Exception {
        lab.close();
    }

    @Test
    void requires_a_publish_token_of_a_user_who_may_publish() throws Exception {
        TestRequest asked = request("GET /v1/user", "");
        assertThat(answer(asked.by(ADA, AuthMethod.TOKEN)).status()).isEqualTo(200);
        assertRefused(asked, 401, "an API key is required");
        assertRefused(asked.by(ADA, AuthMethod.COOKIE), 401, "an API key is required");
        assertRefused(asked.with("Authorization", "Key old"), 401, "unknown, revoked or expired");
        assertRefused(
                asked.by(user("ada", "publishers", Scope.USE), AuthMethod.TOKEN),
                403,
                "does not have the `publish` scope");
        assertRefused(
                asked.by(user("ada", "left", Scope.PUBLISH), AuthMethod.TOKEN),
                403,
                "does not have permission to publish");
        assertThat(json(answer(request("GET /server_settings", "")))
                        .get("version")
                        .asText())
                .isEqualTo("2025.06.0");
    }

    @Test
    void a_description_is_kept_until_a_client_replaces_it() throws Exception {
        assertThat(ok(ADA, "POST /v1/content", "{\"name\":\"new\",\"description\":\"New\"}")
                        .path("description")
                        .asText())
                .isEqualTo("New");
        ok(ADA, "PATCH " + content, "{\"description\":\"Daily\\r\\n" + "x".repeat(4000) + "\"}");
        ok(ADA, "PATCH " + content, "{\"title\":\"Alert\",\"description\":null}");
        assertThat(ok(ADA, "GET " + content, "").path("description").asText())
                .startsWith("Daily x")
                .endsWith("…");
        ok(ADA, "PATCH " + content, "{\"description\":\"\"}");
        assertThat(ok(ADA, "GET " + content, "").get("description").asText()).isEmpty();
    }

    @Test
    void unsupported_fields_are_reported_or_refused() throws Exception {
        assertThat(ok(ADA, "PATCH " + content, "{\"run_as\":\"x\",\"locked\":false}")
                        .path("warnings"))
                .singleElement()
                .asString()
                .contains("run_as");
        assertRefused(request("PATCH " + content, "{\"locked\":true}").by(ADA, AuthMethod.TOKEN), 400, "cannot lock");
        assertRefused(request("PATCH " + content, "{\"owner_guid\":\"ben\"}").by(ADA, AuthMethod.TOKEN), 400, "owners");
    }

    @Test
    void lists_the_python_versions_of_the_reachable_nodes(@TempDir Path directory) throws Exception {
        assertThat(ok(ADA, "GET /v1/server_settings/python", "").findValuesAsText("version"))
                .containsExactly("3.9.0", "3.11.0");
        try (PublishingFixture cluster = new PublishingFixture(directory, 3, false)) {
            cluster.node(2).isPartitioned = true;
            assertThat(cluster.node(1).publishing.toolVersions("python")).containsExactly("3.9.0", "3.11.0", "3.13.0");
        }
    }

    @Test
    void a_search_by_name_finds_only_apps_that_the_caller_owns_and_has_published_to() throws Exception {
        Principal admin = new Principal(new UserId("admin"), Set.of("admin"), Set.of(Scope.values()));
        String byName = "GET /applications?filter=account_id:1&filter=name%3Atides&count=100&offset=0";
        ok(ADA, "POST /applications", "{\"name\":\"other\"}");
        assertThat(ok(ADA, byName, "").findValuesAsText("guid")).containsExactly(guid);
        for (Principal other : List.of(BEN, admin)) {
            assertThat(ok(other, byName, "").get("applications")).isEmpty();
            assertThat(ok(other, "GET /v1/content?name=tides", "")).isEmpty();
        }
        String bens =
                ok(BEN, "POST /v1/content", "{\"name\":\"tides\"}").get("guid").asText();
        ok(ADA, "POST " + content + "/permissions", grant("user", "ben", "owner"));
        assertThat(ok(BEN, byName, "").findValuesAsText("guid")).containsExactly(bens);
        ok(BEN, "DELETE /v1/content/" + bens, "");
        assertRefused(request(byName, "").by(BEN, AuthMethod.TOKEN), 409, "specify the app ID " + guid);
        assertRefused(
                request("POST /v1/content", "{\"name\":\"tides\"}").by(ADA, AuthMethod.TOKEN), 409, "with this name");
    }

    @Test
    void older_clients_get_a_paginated_list() throws Exception {
        lab.clock.advance(Duration.ofSeconds(1));
        ok(ADA, "POST /applications", "{\"name\":\"other\"}");
        for (String from : List.of("offset", "start")) {
            JsonNode page = ok(ADA, "GET /applications?count=1&" + from + "=1", "");
            assertThat(page.findValuesAsText("name")).containsExactly("other");
            assertThat(page.get("total").asInt()).isEqualTo(2);
        }
    }

    @Test
    void a_draft_has_its_own_url_and_is_live_only_when_activated() throws Exception {
        String bundle = upload("fine");
        String preview = "/content/" + guid + "/_bundle" + bundle + "/";
        assertRefused(TestRequest.get(preview).by(ADA, AuthMethod.TOKEN), 503, "has not started");
        assertThat(deployAndWait("{\"bundle_id\":\"" + bundle + "\",\"activate\":false}")
                        .get("code")
                        .asInt())
                .isZero();
        assertThat(answer(TestRequest.get(preview).by(ADA, AuthMethod.TOKEN)).status())
                .isEqualTo(200);
        TestRequest live = TestRequest.get("/content/" + guid + "/?year=2026");
        assertRefused(live.by(ADA, AuthMethod.TOKEN), 503, "has not started");
        assertThat(ok(ADA, "GET " + content, "").get("app_mode").asText()).isEqualTo("unknown");

        deployAndWait("{\"bundle_id\":\"" + bundle + "\"}");
        assertThat(answer(live.by(ADA, AuthMethod.TOKEN)).status()).isEqualTo(200);
        assertThat(ok(ADA, "GET " + content, "").get("app_mode").asText()).isEqualTo("shiny");
        assertRefused(live.by(BEN, AuthMethod.TOKEN), 404, "the app does not exist");
        assertThat(answer(live).headers()).contains(new Header("Location", "/app/tides?year=2026"));
        assertThat(answer(TestRequest.get(preview).as("ada")).headers())
                .contains(new Header("Location", "/app/tides/version-1"));
    }

    @Test
    void a_browser_keeps_its_path_and_cannot_tell_which_names_exist() throws Exception {
        for (var address :
                Map.of(guid, "tides", "tides", "tides", "unknown", "unknown").entrySet()) {
            TestRequest request = TestRequest.get("/content/" + address.getKey() + "/a/b%20c?to=1");
            assertThat(answer(request.with("Accept", "text/html")).headers())
                    .contains(new Header("Location", "/app/" + address.getValue() + "?carrel-to=a%2Fb%2520c&to=1"));
            assertRefused(request, 401, "an API key is required");
        }
    }

    @Test
    void files_need_a_content_token_of_the_audience() throws Exception {
        String bundle = publishAs("static");
        Principal ben = user("ben", "viewers", Scope.CONTENT);
        TestRequest file = TestRequest.get("/content/tides/a.csv");
        assertRefused(file.by(ben, AuthMethod.TOKEN), 404, "do not have access");
        ok(ADA, "POST " + content + "/permissions", grant("user", "ben", "viewer"));
        Answer.Whole answer = answer(file.by(ben, AuthMethod.TOKEN));
        assertThat(answer.body()).asString().isEqualTo("/a.csv");
        assertRefused(
                TestRequest.get("/content/tides/_bundle" + bundle + "/").by(ben, AuthMethod.TOKEN),
                404,
                "do not have access");
        AccessMatrix.check(
                contentUrls,
                file,
                AccessRule.CONTENT,
                Pattern.compile("API key|`content` scope").asPredicate());
    }

    @Test
    void an_api_follows_its_audience_and_keeps_the_deployment_check() throws Exception {
        ApiLoads loads = new ApiLoads();
        ApiDirectory apis = new ApiDirectory(
                access,
                loads,
                new GatewayScaling(loads, _ -> false, lab.clock),
                lab.node(1).options,
                _ -> Optional.empty());
        assertThat(apis.find(guid)).isEmpty();
        String bundle = publishAs("api");
        PublishedApis.Api tides = apis.find("tides").orElseThrow();
        assertThat(tides.admits(ADA)).isTrue();
        for (Principal other :
                List.of(BEN, user("ada", "publishers", Scope.METRICS), Identities.Identity.Known.ANYBODY.principal()))
            assertThat(tides.admits(other)).as("%s", other).isFalse();
        assertThat(answer(TestRequest.get("/content/" + guid + "/_bundle" + bundle + "/")
                                .by(ADA, AuthMethod.TOKEN))
                        .status())
                .isEqualTo(200);

        for (String key : List.of("Key abc", "Bearer abc"))
            assertRefused(TestRequest.get("/content/tides/").with("Authorization", key), 401, "API key");

        assertThat(tides.load()).isSameAs(loads.all().get(guid));
        long before = apis.version();
        ok(ADA, "DELETE " + content, "");
        assertThat(apis.version()).isGreaterThan(before);
        assertThat(tides.admits(ADA)).isFalse();
        assertThat(apis.find(guid)).isEmpty();
        assertThat(loads.all()).isEmpty();
    }

    @Test
    void an_app_that_is_named_after_a_guid_does_not_get_that_address() throws Exception {
        lab.clock.advance(Duration.ofSeconds(1));
        ok(BEN, "POST /v1/content", "{\"name\":\"" + guid + "\"}");
        assertThat(access.find(guid).orElseThrow().app().guid()).isEqualTo(guid);
    }

    /// Publishes a version with this `appmode`, and returns its ID.
    private String publishAs(String mode) throws Exception {
        lab.runtime = Map.of("mode", mode);
        String bundle = upload("fine");
        deployAndWait("{\"bundle_id\":\"" + bundle + "\"}");
        return bundle;
    }

    @Test
    void a_failed_task_is_reported_in_both_api_versions() throws Exception {
        JsonNode task = deployAndWait("{\"bundle_id\":" + upload("stop('no tides')") + "}");
        assertThat(task.get("code").asInt()).isNotZero();
        assertThat(task.get("error").asText()).isNotEmpty();
        JsonNode older = ok(ADA, "GET /tasks/" + task.get("id").asText() + "?first_status=0", "");
        assertThat(older.get("status").toString()).contains("no tides");
        assertThat(older.get("last_status").asInt())
                .isEqualTo(older.get("status").size());
    }

    @Test
    void variables_can_be_set_and_removed_and_only_their_names_are_returned() throws Exception {
        String set = "PATCH " + content + "/environment";
        assertThat(ok(ADA, set, "[{\"name\":\"A\",\"value\":\"x\"},{\"name\":\"B\",\"value\":\"\"}]"))
                .hasToString("[\"A\",\"B\"]");
        assertThat(ok(ADA, set, "[{\"name\":\"A\",\"value\":null}]")).hasToString("[\"B\"]");
        assertRefused(request(set, "[{\"name\":\"PATH\",\"value\":\"x\"}]").by(ADA, AuthMethod.TOKEN), 400, "PATH");
        assertRefused(request(set, "[{\"name\":").by(ADA, AuthMethod.TOKEN), 400, "not valid JSON");
    }

    @Test
    void permissions_can_be_granted_changed_and_revoked_except_for_the_last_owner() throws Exception {
        String permissions = content + "/permissions";
        ok(ADA, "POST " + permissions, grant("group", "ben", "viewer"));
        ok(ADA, "POST " + permissions, grant("user", "ben", "owner"));
        String id = ok(ADA, "POST " + permissions, grant("user", "ben", "viewer"))
                .get("id")
                .asText();
        assertThat(ok(ADA, "GET " + permissions, "").findValuesAsText("role"))
                .containsExactly("owner", "viewer", "viewer");
        ok(ADA, "DELETE " + permissions + "/" + id, "");
        assertThat(ok(ADA, "GET " + permissions, "").findValuesAsText("principal_type"))
                .containsExactly("user", "group");
        assertRefused(
                request("POST " + permissions, grant("user", "ada", "viewer")).by(ADA, AuthMethod.TOKEN),
                400,
                "must have at least one owner");
        assertRefused(
                request("POST " + permissions, grant("user", "A b", "viewer")).by(ADA, AuthMethod.TOKEN), 400, "user");
    }

    @Test
    void a_patch_keeps_omitted_fields_and_a_deleted_app_is_not_found() throws Exception {
        ok(ADA, "PATCH " + content, "{\"access_type\":\"logged_in\"}");
        JsonNode changed = ok(ADA, "PATCH " + content, "{\"name\":\"\",\"title\":\"Tides\",\"access_type\":null}");
        assertThat(changed.get("name").asText()).isEqualTo("tides");
        assertThat(changed.get("access_type").asText()).isEqualTo("logged_in");
        assertRefused(
                request("PATCH " + content, "{\"access_type\":\"all\"}").by(ADA, AuthMethod.TOKEN),
                400,
                "require users to sign in");
        ok(ADA, "DELETE " + content, "");
        assertRefused(request("GET " + content, "").by(ADA, AuthMethod.TOKEN), 404, "the app does not exist");
    }

    @Test
    void the_token_claim_url_needs_no_state_on_the_gateway() throws Exception {
        assertThat(json(answer(newToken(CLIENT))).get("token_claim_url").asText())
                .isEqualTo("http://localhost:8080/account?client=" + TokenRequest.digestOf(CLIENT.token()) + "&key="
                        + CLIENT.key().text());
        assertRefused(newToken(SigningClient.of(CLIENT.token(), 1024)), 400, "2048 to 4096 bits");
    }

    @Test
    void a_client_gets_500_until_its_token_is_confirmed_and_401_after_revocation() throws Exception {
        TestRequest who = signed(request("GET /users/current", ""));
        assertThat(json(answer(who)).get("username").asText()).isEqualTo("ada");
        claim = new Claim.Unknown();
        assertRefused(who, 500, "has not been confirmed");
        assertRefused(signed(request("GET /v1/user", "")), 500, "has not been confirmed");
        assertRefused(signed(request("GET /v1/content", "")), 401, "has not been confirmed");
        claim = new Claim.Ended();
        assertRefused(who, 401, "revoked");
    }

    @Test
    void a_signature_is_valid_only_for_its_key_and_request_and_for_five_minutes() throws Exception {
        TestRequest read = request("GET " + content, "");
        TestRequest signed = signed(read);
        assertRefused(
                SigningClient.of(CLIENT.token(), 2048).sign(read, lab.clock.instant()),
                401,
                "signature does not match");
        assertRefused(withHeadOf(signed, request("DELETE " + content, "")), 401, "signature does not match");
        assertRefused(withHeadOf(signed, request("GET /v1/content", "")), 401, "signature does not match");
        assertRefused(CLIENT.sign(read, lab.clock.instant().plusSeconds(302)), 403, "clock");
        lab.clock.advance(Duration.ofSeconds(299));
        assertThat(answer(signed).status()).isEqualTo(200);
        lab.clock.advance(Duration.ofSeconds(2));
        assertRefused(signed, 403, "clock");
    }

    @Test
    void rejects_a_body_that_does_not_match_the_signed_checksum() throws Exception {
        for (String type : List.of("application/gzip", "multipart/form-data; boundary=edge")) {
            TestRequest signed = signed(bundle(type, "fine"));
            int before = ok(ADA, "GET " + content + "/bundles", "").size();
            assertRefused(withHeadOf(signed, bundle(type, "other")), 400, "checksum");
            assertThat(ok(ADA, "GET " + content + "/bundles", "")).hasSize(before);
            assertThat(answer(signed).status()).isEqualTo(200);
        }
        TestRequest titled = signed(request("PATCH " + content, "{\"title\":\"A\"}"));
        assertRefused(withHeadOf(titled, request("PATCH " + content, "{\"title\":\"B\"}")), 400, "checksum");
    }

    private static Principal user(String name, String group, Scope scope) {
        return new Principal(new UserId(name), Set.of(group), Set.of(scope));
    }

    private static String grant(String type, String name, String role) {
        return Json.text(Map.of("principal_type", type, "principal_guid", name, "role", role));
    }

    private static TestRequest newToken(SigningClient client) {
        return request(
                "POST /tokens",
                Json.text(Map.of("token", client.token(), "public_key", client.publicKey(), "user_id", 0)));
    }

    private TestRequest signed(TestRequest request) throws Exception {
        return CLIENT.sign(request, lab.clock.instant());
    }

    @Test
    void clients_set_the_number_of_processes_within_the_limit() throws Exception {
        assertThat(processesAfter("{\"min_processes\":4}")).containsExactly(4, 4);
        assertThat(processesAfter("{\"max_processes\":100}")).containsExactly(4, 8);
        assertThat(processesAfter("{\"title\":\"Tides\"}")).containsExactly(4, 8);
        assertThat(processesAfter("{\"min_processes\":null,\"max_processes\":null}"))
                .containsExactly(0, 3);
        assertRefused(
                request("PATCH " + content, "{\"min_processes\":-1}").by(ADA, AuthMethod.TOKEN), 400, "min_processes");
    }

    private List<Integer> processesAfter(String change) throws Exception {
        JsonNode app = ok(ADA, "PATCH " + content, change);
        return List.of(
                app.get("min_processes").asInt(), app.get("max_processes").asInt());
    }

    private static TestRequest withHeadOf(TestRequest signed, TestRequest other) {
        return new TestRequest(
                other.method(),
                other.path(),
                "",
                other.authority(),
                other.scheme(),
                signed.allHeaders(),
                other.remote(),
                other.id(),
                Optional.empty(),
                AuthMethod.NONE,
                other.content());
    }

    private TestRequest bundle(String type, String code) throws IOException {
        String body = new String(PublishingFixture.bundle(code).readAllBytes(), ISO_8859_1);
        if (type.startsWith("multipart"))
            body = "--edge\r\nContent-Disposition: form-data; name=\"archive\"\r\n\r\n" + body + "\r\n--edge--\r\n";
        return TestRequest.post("/__api__" + content + "/bundles").body(type, body.getBytes(ISO_8859_1));
    }

    private String upload(String code) throws Exception {
        return json(answer(bundle("", code).by(ADA, AuthMethod.TOKEN)))
                .get("id")
                .asText();
    }

    /// Starts a deployment and returns its task after the task has finished.
    private JsonNode deployAndWait(String wanted) throws Exception {
        String id =
                ok(ADA, "POST " + content + "/deploy", wanted).get("task_id").asText();
        JsonNode task = ok(ADA, "GET /v1/tasks/" + id, "");
        while (!task.get("finished").asBoolean())
            task = ok(ADA, "GET /v1/tasks/" + id + "?wait=1&first=" + task.get("last"), "");
        return task;
    }

    /// @param call the HTTP method and the path relative to `/__api__`, separated by a space
    private static TestRequest request(String call, String body) {
        String[] parts = call.split(" ");
        return TestRequest.of(parts[0], "/__api__" + parts[1]).body("text/plain", body);
    }

    private JsonNode ok(Principal who, String call, String body) throws Exception {
        Answer.Whole answer = answer(request(call, body).by(who, AuthMethod.TOKEN));
        assertThat(answer.status()).as(call + json(answer)).isEqualTo(200);
        return json(answer);
    }

    private void assertRefused(TestRequest request, int status, String message) throws Exception {
        Answer.Whole answer = answer(request);
        assertThat(answer.status()).as(json(answer).toString()).isEqualTo(status);
        assertThat(json(answer).get("error").asText()).contains(message);
    }

    private Answer.Whole answer(TestRequest request) throws Exception {
        if (ContentUrlHandler.handles(request.path())) {
            Answer answer = contentUrls.answer(request);
            return answer instanceof Answer.File file ? Answer.text(200, file.path()) : (Answer.Whole) answer;
        }
        assertThat(ConnectApi.handles(request.path())).isTrue();
        return (Answer.Whole) api.answer(request);
    }

    private static JsonNode json(Answer.Whole answer) throws IOException {
        return Json.readTree(answer.body());
    }
}
