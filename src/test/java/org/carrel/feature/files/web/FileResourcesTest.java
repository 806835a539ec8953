package org.carrel.feature.files.web;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.GroupFolders;
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.feature.files.service.FilesFixture;
import org.carrel.launch.GroupFolder;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.Reauthenticator;
import org.carrel.web.rest.RestApi;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Calls the REST routes of *My files* on real home directories.
class FileResourcesTest {
    @TempDir
    static Path directory;

    private static FilesFixture homes;
    private final RestApiFixture rest = new RestApiFixture();
    private final List<Audit.Entry> audited = new ArrayList<>();
    private final GroupFolders folders = new GroupFolders() {
        @Override
        public List<GroupFolder> of(AccountId member) {
            return List.of(new GroupFolder("data", false));
        }
    };
    private boolean mayAdd = true;
    private boolean isPaused;

    @BeforeAll
    static void open() throws Exception {
        homes = new FilesFixture(directory);
    }

    @AfterAll
    static void close() throws Exception {
        homes.close();
    }

    private Answer send(TestRequest request) throws Exception {
        var resources =
                new FileResources(homes.manager(), folders, WriteLimits.NONE, _ -> isPaused, _ -> mayAdd, audited::add);
        return new RestApi(resources.routes(), rest, UserStatuses.NONE, new Reauthenticator(rest, rest, rest), "test")
                .answer(request.with(ApiProtocol.CSRF_HEADER, rest.tokenFor(request)));
    }

    private static TestRequest request(String method, String target) {
        return TestRequest.of(method, FileResources.FILES + target).as("ada").body("application/octet-stream", "new");
    }

    private int status(TestRequest request) throws Exception {
        return ((Answer.Whole) send(request)).status();
    }

    private int post(String target) throws Exception {
        return status(request("POST", target));
    }

    @Test
    void listings_say_whether_versions_are_paused() throws Exception {
        Files.createDirectory(homes.home("ada").resolve("paused"));
        for (boolean expected : List.of(false, true)) {
            isPaused = expected;
            for (String route : List.of("", "/versions", "/deleted")) {
                JsonNode body = RestApiFixture.body((Answer.Whole) send(request("GET", route + "?path=paused")));
                assertThat(body.required("versionsPaused").asBoolean()).isEqualTo(expected);
            }
        }
    }

    @Test
    void an_upload_or_a_restore_replaces_a_file_only_on_request() throws Exception {
        Path file = Files.writeString(homes.home("ada").resolve("notes"), "old");
        homes.snapshot("ada");
        assertThat(post("/content?path=notes")).isEqualTo(409);
        assertThat(file).hasContent("old");
        assertThat(post("/content?path=notes&overwrite=true")).isEqualTo(204);
        JsonNode versions = RestApiFixture.body((Answer.Whole) send(request("GET", "/versions?path=notes")));
        String restore =
                "/restore?path=notes&version=" + versions.at("/items/0/version").asText();
        assertThat(post(restore)).isEqualTo(409);
        assertThat(file).hasContent("new");
        assertThat(post(restore + "&overwrite=true")).isEqualTo(204);
        assertThat(file).hasContent("old");
        assertThat(audited).extracting(entry -> entry.more().get("action")).containsExactly("upload", "restore");
    }

    @Test
    void a_restore_that_leaves_something_out_lists_it() throws Exception {
        Path inner = Files.createDirectories(homes.home("ada").resolve("project/inner"));
        Path file = Files.writeString(inner.resolve("a"), "old");
        String version = homes.snapshot("ada").toEpochMilli() + "-n1";
        Files.delete(file);
        Files.delete(inner);
        Files.writeString(inner, "now a file");
        Answer.Whole answer = (Answer.Whole) send(request("POST", "/restore?path=project&version=" + version));
        assertThat(answer.status()).isEqualTo(200);
        assertThat(RestApiFixture.body(answer).path("skipped").findValuesAsText("name"))
                .containsExactly("inner", "inner/a");
    }

    @Test
    void an_archive_names_the_links_that_it_omits() throws Exception {
        Path folder = Files.createDirectory(homes.home("ada").resolve("data"));
        Files.createSymbolicLink(folder.resolve("link"), Files.writeString(folder.resolve("a"), "text"));
        try (ZipFile zip = download("?path=data")) {
            assertThat(zip.stream().map(ZipEntry::getName)).containsExactly("data/", "data/a", "data-omitted.txt");
            assertThat(zip.getInputStream(zip.getEntry("data-omitted.txt")))
                    .asString(StandardCharsets.UTF_8)
                    .endsWith("data/link\n");
        }
        assertThat(status(request("GET", "/content?path=data/link"))).isEqualTo(409);
    }

    @Test
    void a_selection_is_downloaded_as_one_archive() throws Exception {
        Path folder = homes.home("ada").resolve("some");
        Files.createDirectories(folder.resolve("sub"));
        for (String name : List.of("a", "b", "sub/c")) Files.writeString(folder.resolve(name), name);
        try (ZipFile zip = download("?path=some&names=sub/a/a")) {
            assertThat(zip.stream().map(ZipEntry::getName))
                    .containsExactly("some/", "some/sub/", "some/sub/c", "some/a");
            assertThat(zip.getInputStream(zip.getEntry("some/sub/c"))).hasContent("sub/c");
        }
        assertThat(status(request("GET", "/content?path=some&names=a/.."))).isEqualTo(400);
    }

    private ZipFile download(String query) throws Exception {
        Answer.Download download = (Answer.Download) send(request("GET", "/content" + query));
        Path archive = directory.resolve(download.fileName());
        try (var _ = download.source();
                var out = Files.newOutputStream(archive)) {
            download.content().writeTo(out);
        }
        return new ZipFile(archive.toFile());
    }

    @Test
    void a_group_folder_needs_the_membership_on_the_gateway_and_on_its_node() throws Exception {
        assertThat(status(request("GET", "?folder=other"))).isEqualTo(404);
        assertThat(post("/copy?path=a&to-folder=other")).isEqualTo(404);
        assertThat(status(request("GET", "?folder=data"))).isEqualTo(503);
    }

    @Test
    void a_read_only_group_folder_has_no_changes_and_no_versions() throws Exception {
        for (String target : List.of("/content?", "/folders?", "/rename?to=b&", "/copy?to-", "/unpack?to-"))
            assertThat(post(target + "folder=data&path=a")).as(target).isEqualTo(403);
        assertThat(status(request("DELETE", "?folder=data&path=a"))).isEqualTo(403);
        assertThat(post("/share?folder=data&path=a")).isEqualTo(403);
        for (String target : List.of("?version=0-n1&", "/versions?", "/deleted?"))
            assertThat(status(request("GET", target + "folder=data")))
                    .as(target)
                    .isEqualTo(400);
    }

    @Test
    void a_file_in_the_home_cannot_be_shared() throws Exception {
        Files.writeString(homes.home("ada").resolve("diary"), "");
        assertThat(post("/share?path=diary")).isEqualTo(409);
    }

    @Test
    void invalid_parameters_are_refused() throws Exception {
        assertThat(status(request("GET", "?after=f.."))).isEqualTo(400);
        for (String path : List.of("", "..", "a/../b", "/a", "a%00", "x".repeat(256)))
            assertThat(status(request("DELETE", "?path=" + path))).as(path).isEqualTo(400);
        for (String target :
                List.of("/rename?path=a", "/rename?path=a&to=..", "/restore?path=a", "/restore?path=a&version=x"))
            assertThat(post(target)).as(target).isEqualTo(400);
    }

    @Test
    void the_local_socket_does_not_reach_the_files_of_a_user_with_its_name() throws Exception {
        TestRequest list = request("GET", "");
        assertThat(status(list.by(list.principal().orElseThrow(), AuthMethod.LOCAL)))
                .isEqualTo(403);
    }

    @Test
    void a_user_without_an_app_that_keeps_files_can_delete_but_not_add() throws Exception {
        mayAdd = AccessPolicy.mayAddFiles(request("GET", "").principal().orElseThrow(), List.of());
        Path file = Files.writeString(homes.home("ada").resolve("left"), "");
        for (String target : List.of("/content", "/folders", "/restore", "/copy", "/unpack"))
            assertThat(post(target + "?path=b")).as(target).isEqualTo(403);
        assertThat(status(request("DELETE", "?path=left"))).isEqualTo(204);
        assertThat(file).doesNotExist();
        assertThat(status(request("GET", "?folder=data"))).isEqualTo(404);
    }
}
