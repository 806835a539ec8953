package org.carrel.feature.publishing.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.carrel.auth.identity.SignedTokens.Claim;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Handler;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.http.ServedTree;
import org.carrel.base.json.Json;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.app.Visitors;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.connect.ConnectApi;
import org.carrel.feature.publishing.connect.ContentUrlHandler;
import org.carrel.feature.publishing.content.ContentAccess;
import org.carrel.feature.publishing.content.DocumentFiles;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Option;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.outputs.OutputFiles;
import org.carrel.feature.publishing.runs.RunStore;
import org.carrel.feature.publishing.scaling.ScalingFixture;
import org.carrel.support.AccessMatrix;
import org.carrel.support.TarGz;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what readers, outsiders and co-owners can do with pins and static files. Items are published on one node and
/// read on another.
class PinsTest {
    private static final Publishing.Actor OWNER = PublishingFixture.asker("ada", "publishers");
    private static final Principal ADA = user("ada", Scope.PUBLISH, "publishers");
    private static final Principal READER = user("ben", Scope.CONTENT, "lab");
    private static final Principal OUTSIDER = user("eva", Scope.CONTENT);
    private static final Principal COLLEAGUE = user("ida", Scope.PUBLISH, "lab", "publishers");
    private static final Map<String, String> PIN = Map.of("mode", "static", Release.PIN, "true");
    private static final Map<String, String> PAGES = Map.of("mode", "static", "entry", "data.txt");

    private PublishingFixture lab;
    private Publishing publishing;
    private Handler gateway;
    private String guid;
    private String content;
    private String files;
    private String userAgent = "libcurl/8.5.0 r-curl/5.2.0 httr/1.4.7";

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        lab = new PublishingFixture(directory, 2, true);
        lab.visitors = Optional.of(new Visitors(3));
        lab.restart(1);
        lab.restart(2);
        publishing = lab.node(1).publishing;
        PublishingFixture.Machine node = lab.node(2);
        Handler api = new ConnectApi(node.publishing, ScalingFixture.ranges(), _ -> new Claim.Unknown(), lab.clock);
        Handler urls = new ContentUrlHandler(
                node.publishing,
                _ -> new Claim.Unknown(),
                lab.clock,
                new ContentAccess(node.appStore, node.pins, UserStatuses.NONE, _ -> {}),
                new DocumentFiles(
                        node.service.installer(),
                        new OutputFiles(new OutputFiles.Parts(
                                node.appStore,
                                new RunStore(node.store.map(RunStore.TYPE)),
                                node.archives,
                                node.files,
                                null,
                                node.others))));
        gateway = request -> (ConnectApi.handles(request.head().path()) ? api : urls).answer(request);
        PublishedApp app = publishing.create(OWNER, "cars", "Road tests");
        publishing.permit(
                OWNER, app, new Permissions(Set.of(ADA.person(), COLLEAGUE.person()), false, Set.of(), Set.of("lab")));
        guid = app.guid();
        content = "/__api__/v1/content/" + guid;
        files = "/content/" + guid + "/";
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void the_audience_finds_a_pin_and_an_outsider_gets_the_same_responses_as_if_it_did_not_exist() throws Exception {
        int first = publish(PIN, "one");
        publish(PIN, "two");
        assertThat(get(READER, files + "data.txt")).isEqualTo("200 two");
        assertThat(get(READER, "/__api__/applications?filter=content_type:pin&search=boats"))
                .doesNotContain(guid);
        Map<String, String> expected = Map.of(
                "/__api__/applications?filter=content_type%3Apin&search=ROAD",
                guid,
                "/__api__/v1/content?name=cars",
                guid,
                "/__api__/v1/users/ada",
                "ada",
                content,
                guid,
                content + "/bundles",
                "" + first,
                files + "_rev" + first + "/data.txt",
                "one");
        Map<String, String> refusals = new HashMap<>();
        for (String path : expected.keySet()) {
            assertThat(get(READER, path)).startsWith("200").contains(expected.get(path));
            refusals.put(path, get(OUTSIDER, path));
        }
        publishing.delete(OWNER, guid);
        for (String path : expected.keySet()) assertThat(get(OUTSIDER, path)).isEqualTo(refusals.get(path));
    }

    @Test
    void viewers_get_neither_source_code_nor_earlier_versions_that_are_not_pins() throws Exception {
        int app = publish(Map.of(), "source");
        assertThat(get(READER, files + "app.R")).startsWith("404");
        int pages = publish(PAGES, "withdrawn");
        assertThat(get(READER, files)).isEqualTo("200 withdrawn");
        assertThat(get(READER, content + "/bundles")).startsWith("404");
        assertThat(get(user("ada", Scope.CONTENT, "publishers"), content)).startsWith("404");
        assertThat(get(user("ada", Scope.CONTENT, "publishers"), "/__api__/v1/content"))
                .doesNotContain(guid);
        publish(PIN, "data");
        for (int version : List.of(app, pages)) {
            assertThat(get(READER, files + "_rev" + version + "/data.txt")).startsWith("404");
            assertThat(get(READER, content + "/bundles")).doesNotContain("" + version);
        }
    }

    @Test
    void the_audience_reads_a_draft_only_after_it_was_live() throws Exception {
        int first = publish(PIN, "one");
        int draft = deploy(PIN, "draft", false);
        String file = files + "_rev" + draft + "/data.txt";
        assertThat(get(READER, file)).startsWith("404");
        assertThat(get(READER, content + "/bundles")).contains("" + first).doesNotContain("" + draft);
        assertThat(get(ADA, content + "/bundles")).contains("" + draft);
        for (int version : List.of(draft, first)) publishing.deploy(OWNER, guid, OptionalInt.of(version), true);
        assertThat(get(READER, file)).isEqualTo("200 draft");
    }

    @Test
    void a_stored_version_has_only_the_fields_that_older_nodes_know() throws Exception {
        publish(PIN, "one");
        JsonNode version = Json.tree(publishing.find(ADA, guid).history().live().orElseThrow());
        assertThat(version.fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder("id", "number", "by", "at", "bundle", "bytes", "requirements", "release");
        assertThat(version.get("release").fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder("files", "packages", "runtime");
    }

    @Test
    void a_public_pin_accepts_the_key_of_any_user_but_needs_one() throws Exception {
        publish(PIN, "one");
        publishing.setPublic(OWNER, guid, true);
        assertThat(get(OUTSIDER, files + "data.txt")).isEqualTo("200 one");
        var anonymous = (Answer.Whole) gateway.answer(TestRequest.get(files + "data.txt"));
        assertThat(anonymous.status()).isEqualTo(401);
    }

    @Test
    void public_files_need_no_key_until_the_item_is_closed() throws Exception {
        int withdrawn = publish(PAGES, "withdrawn");
        publish(PAGES, "page");
        TestRequest request = TestRequest.get(files + "data.txt");
        assertThat(text(gateway.answer(request))).startsWith("401");
        publishing.setPublic(OWNER, guid, true);
        var file = (Answer.File) gateway.answer(request);
        assertThat(text(file)).isEqualTo("200 page");
        assertThat(file.use()).isEqualTo(Answer.File.Use.SANDBOXED);
        assertThat(text(gateway.answer(request.with("Authorization", "Key revoked"))))
                .startsWith("401");
        for (String version : List.of("_rev", "_bundle"))
            assertThat(text(gateway.answer(TestRequest.get(files + version + withdrawn + "/data.txt"))))
                    .startsWith("40");
        assertThat(file.isAllowed().getAsBoolean()).isTrue();
        publishing.setPublic(OWNER, guid, false);
        assertThat(file.isAllowed().getAsBoolean()).isFalse();
    }

    @Test
    void the_source_of_a_public_app_is_not_a_public_file() throws Exception {
        publish(Map.of(), "source");
        publishing.setPublic(OWNER, guid, true);
        assertThat(text(gateway.answer(TestRequest.get(files + "app.R")))).startsWith("401");
    }

    @Test
    void private_files_need_a_key_and_are_not_served_as_pages() throws Exception {
        publish(PAGES, "page");
        var file = (Answer.File) gateway.answer(TestRequest.get(files).by(READER, AuthMethod.TOKEN));
        assertThat(file.use()).isEqualTo(Answer.File.Use.WITH_KEY);
        AccessMatrix.check(
                gateway, TestRequest.get(files + "data.txt"), AccessRule.CONTENT, it -> it.matches("(?s)40[13] .*"));
    }

    @Test
    void an_owner_deletes_any_version_except_the_live_one() throws Exception {
        int first = publish(PIN, "one");
        int live = publish(PIN, "two");
        assertThat(send(ADA, TestRequest.delete(content + "/bundles/" + live))).startsWith("400");
        assertThat(send(ADA, TestRequest.delete(content + "/bundles/" + first))).startsWith("200");
        publish(PIN, "three");
        assertThat(publishing.find(ADA, guid).history().versions())
                .extracting(AppVersion::number)
                .containsExactly(3, 2);
        assertThat(get(READER, files + "_rev" + first + "/data.txt")).startsWith("404");
    }

    @Test
    void a_user_who_was_made_an_owner_does_not_write_to_the_pin_by_accident() throws Exception {
        publish(PIN, "one");
        assertThat(get(COLLEAGUE, "/__api__/v1/content?name=cars"))
                .startsWith("200")
                .contains(guid);
        TestRequest upload = TestRequest.post(content + "/bundles").body("application/gzip", bundle("private"));
        assertThat(send(COLLEAGUE, upload)).startsWith("409").contains("carrel published use cars 1");
        publishing.deploy(new Publishing.Actor(COLLEAGUE, OWNER.head()), guid, OptionalInt.empty(), true);
        assertThat(send(COLLEAGUE, upload)).startsWith("200");

        userAgent = "rsconnect/1.7.0";
        assertThat(get(user("ben", Scope.PUBLISH, "lab", "publishers"), "/__api__/v1/content?name=cars"))
                .startsWith("200")
                .doesNotContain(guid);
    }

    @Test
    void the_highest_id_that_python_sees_is_always_the_live_version() throws Exception {
        userAgent = "python-requests/2.32.5";
        List<Integer> ids =
                List.of(publish(PIN, "one"), publish(PIN, "two"), publish(PIN, "three"), deploy(PIN, "draft", false));
        assertThat(ids).isSorted();
        publishing.deploy(OWNER, guid, OptionalInt.of(ids.get(1)), true);
        assertThat(get(ADA, content + "/bundles"))
                .contains("" + ids.get(0), "" + ids.get(1))
                .doesNotContain("" + ids.get(2), "" + ids.get(3));
        assertThat(get(READER, content + "/bundles/" + ids.get(2))).startsWith("200");
        assertThat(get(READER, content + "/bundles/" + ids.get(3))).startsWith("404");
        assertThat(send(ADA, TestRequest.delete(content + "/bundles/" + ids.get(0))))
                .isEqualTo("200 ");
    }

    @Test
    void python_finds_only_the_users_and_pins_that_the_caller_can_see() throws Exception {
        userAgent = "python-requests/2.32.5";
        String search = "/__api__/v1/content?name=cars&owner_guid=";
        assertThat(get(ADA, search + "ada")).contains(guid);
        publish(PIN, "one");
        assertThat(get(READER, search + "ada")).contains(guid);
        assertThat(get(COLLEAGUE, search + "ida")).startsWith("200").doesNotContain(guid);
        assertThat(get(OUTSIDER, search + "ada")).startsWith("200").doesNotContain(guid);
        assertThat(get(READER, "/__api__/v1/users?prefix=a")).contains("ada").doesNotContain("ben");
        assertThat(get(READER, "/__api__/v1/users?page_number=2")).doesNotContain("ada");
        assertThat(get(OUTSIDER, "/__api__/v1/users")).contains("eva").doesNotContain("ada");
    }

    @Test
    void a_keyless_pin_serves_only_its_live_version_and_only_until_it_is_closed() throws Exception {
        int first = publish(PIN, "one");
        lab.node(1).options.set(guid, Option.KEYLESS, true);
        publish(PIN, "two");
        assertThat(isServedWithoutKey("data.txt")).isFalse();
        publishing.setPublic(OWNER, guid, true);
        assertThat(isServedWithoutKey("data.txt")).isTrue();
        assertThat(isServedWithoutKey("_rev" + first + "/data.txt")).isFalse();
        publishing.setPublic(OWNER, guid, false);
        publishing.setPublic(OWNER, guid, true);
        assertThat(isServedWithoutKey("data.txt")).isFalse();
    }

    private boolean isServedWithoutKey(String path) throws Exception {
        return gateway.answer(TestRequest.get(files + path)) instanceof Answer.File;
    }

    private int publish(Map<String, String> runtime, String data) throws Exception {
        return deploy(runtime, data, true);
    }

    private int deploy(Map<String, String> runtime, String data, boolean activates) throws Exception {
        lab.runtime = runtime;
        int id = publishing
                .upload(OWNER, guid, new ByteArrayInputStream(bundle(data)))
                .id();
        Deployment deployment = publishing.deploy(OWNER, guid, OptionalInt.of(id), activates);
        while (deployment.runs())
            deployment = publishing
                    .await(ADA, deployment.id(), 1000, Duration.ofSeconds(1))
                    .deployment();
        return id;
    }

    private static byte[] bundle(String data) throws IOException {
        TarGz archive = new TarGz().file("manifest.json", "{}");
        for (String name : List.of("app.R", "data.txt")) archive = archive.file(name, data);
        return archive.bytes();
    }

    private static Principal user(String name, Scope scope, String... groups) {
        return new Principal(new UserId(name), Set.of(groups), Set.of(scope));
    }

    private String get(Principal who, String path) throws Exception {
        return send(who, TestRequest.get(path));
    }

    /// Returns the status and the body.
    private String send(Principal who, TestRequest request) throws Exception {
        return text(gateway.answer(request.with("User-Agent", userAgent).by(who, AuthMethod.TOKEN)));
    }

    private static String text(Answer answer) throws Exception {
        if (answer instanceof Answer.Whole whole)
            return whole.status() + " " + new String(whole.body(), StandardCharsets.UTF_8);
        var file = (Answer.File) answer;
        ServedTree.Local tree = file.tree().open();
        return "200 "
                + Files.readString(tree.directory()
                        .resolve(
                                file.path().equals("/")
                                        ? tree.startPage()
                                        : file.path().substring(1)));
    }
}
