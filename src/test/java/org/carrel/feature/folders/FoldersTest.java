package org.carrel.feature.folders;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.api.ApiProtocol;
import org.carrel.base.Closer;
import org.carrel.cluster.content.ArchiveLimit;
import org.carrel.config.OutdatedSettings;
import org.carrel.config.SettingsFixture;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.GroupFolder;
import org.carrel.server.OpenedNode;
import org.carrel.support.ManySessions;
import org.carrel.support.MergeLaws;
import org.carrel.support.TarGz;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FoldersTest {
    private static final GroupFolder LAB = new GroupFolder("lab", true);
    private static final List<FolderSettings> SETTINGS = List.of(
            new FolderSettings(LAB, Set.of("lab"), Set.of(), Optional.empty(), Optional.empty(), Optional.empty()));
    private static final Session SESSION = ManySessions.live(1, "ada", "n1");
    private static final UserStatus MEMBER = new UserStatus.Active(Set.of("lab"));
    private final RestApiFixture fixture = new RestApiFixture();

    @TempDir
    Path directory;

    private OutdatedSettings outdated = OutdatedSettings.NONE;

    private int upload(String folder, String file, String user, String... groups) throws Exception {
        return upload(folder, new TarGz().file(file, "").bytes(), user, groups);
    }

    private int upload(String folder, byte[] content, String user, String... groups) throws Exception {
        return fixture.sendWithCsrf(TestRequest.post("/api/v1/folders/" + folder + "/content")
                        .as(user, groups)
                        .with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED)
                        .body("application/gzip", content))
                .status();
    }

    @Test
    void only_uploaders_and_administrators_replace_a_read_only_folder() throws Exception {
        assertThat(upload("data", "a", "ben", "stats")).isEqualTo(404);
        assertThat(upload("lab", "a", "root", "admin")).isEqualTo(409);
        assertThat(upload("data", new byte[1], "ada")).isEqualTo(400);
        assertThat(upload("data", new byte[1001], "ada")).isEqualTo(413);
        assertThat(upload("data", new TarGz().file("a", "a".repeat(1001)).bytes(), "ada"))
                .isEqualTo(413);
        assertThat(upload("data", "../a", "ada")).isEqualTo(400);
        assertThat(fixture.folderContents.all()).isEmpty();
        assertThat(upload("data", "a", "ada")).isEqualTo(202);
        assertThat(upload("data", "b", "root", "admin")).isEqualTo(202);
    }

    @Test
    void the_default_size_limit_is_that_of_publishing() throws Exception {
        var file = new SettingsFixture(directory)
                .file("{run-directory: run, node: {docker: {socket: none.sock}}, publishing: {size: 5G}}");
        try (Closer closer = new Closer()) {
            assertThat(OpenedNode.open(file, closer).extensions.find(ArchiveLimit.class))
                    .contains(new ArchiveLimit(5L << 30));
        }
    }

    private int delete(String folder, String user, String... groups) throws Exception {
        return fixture.sendWithCsrf(TestRequest.of("DELETE", "/api/v1/folders/" + folder)
                        .as(user, groups)
                        .with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED))
                .status();
    }

    @Test
    void only_administrators_delete_a_writable_folder_and_only_after_it_has_left_the_settings() throws Exception {
        assertThat(delete("data", "ada")).isEqualTo(403);
        assertThat(delete("lab", "root", "admin")).isEqualTo(409);
        assertThat(delete("typo", "root", "admin")).isEqualTo(404);
        assertThat(delete("No.Name", "root", "admin")).isEqualTo(404);
        assertThat(delete("data", "root", "admin")).isEqualTo(204);
    }

    @Test
    void a_failed_update_keeps_the_previous_version_until_a_retry_succeeds() throws Exception {
        ReadOnlyCopies copies = new ReadOnlyCopies(fixture.folderContents, fixture.archives, _ -> directory, true);
        Path current = ReadOnlyCopies.current(directory);
        assertThat(current).isEmptyDirectory();
        upload("data", "first", "ada");
        assertThat(copies.install()).isTrue();
        Path first = current.toRealPath();
        upload("data", "second", "ada");
        Path archive = fixture.archives.path(copies.needed().getFirst());
        byte[] intact = Files.readAllBytes(archive);
        Files.write(archive, new TarGz().file("second", "").file("../third", "").bytes());
        assertThat(copies.install()).isFalse();
        assertThat(current.toFile().list()).containsExactly("first");
        assertThat(directory.toFile().list()).hasSize(3);
        assertThat(copies.problems.activeAlerts()).singleElement().asString().contains("third");
        Files.write(archive, intact);
        assertThat(copies.install()).isTrue();
        assertThat(current.toFile().list()).containsExactly("second");
        assertThat(first).doesNotExist();
        assertThat(copies.problems.activeAlerts()).isEmpty();
    }

    @Test
    void uploads_converge() {
        MergeLaws.check(
                FolderContent.after(Optional.empty(), version(0), "n1"),
                FolderContent::merged,
                (record, writer, random) ->
                        FolderContent.after(Optional.of(record), version(random.nextInt(9)), writer));
    }

    @Test
    void records_of_a_writable_folder_converge() {
        MergeLaws.check(
                new KnownFolder(Instant.EPOCH),
                KnownFolder::merged,
                (record, _, random) -> new KnownFolder(record.since().minusSeconds(random.nextInt(9))));
    }

    private static FolderContent.Version version(int bytes) {
        return new FolderContent.Version(new FolderContent.Archive("a".repeat(64), bytes), Instant.EPOCH);
    }

    @Test
    void only_known_members_get_a_folder() {
        assertThat(List.of(
                        MEMBER,
                        new UserStatus.Active(Set.of("admin")),
                        new UserStatus.Unknown(),
                        new UserStatus.Disabled(),
                        new UserStatus.FormerAccount()))
                .filteredOn(user -> AccessPolicy.mayOpenFolder(user, Set.of("lab")))
                .containsExactly(MEMBER);
    }

    @Test
    void a_session_that_loses_a_folder_is_stopped_even_after_a_restart() throws Exception {
        new FolderGrants(directory, () -> SETTINGS, (_, _) -> MEMBER).add(SESSION.id(), List.of(LAB));
        assertThat(stopsAfterRestart(SETTINGS, MEMBER)).isFalse();
        assertThat(stopsAfterRestart(SETTINGS, new UserStatus.Unknown())).isFalse();
        assertThat(stopsAfterRestart(SETTINGS, new UserStatus.Active(Set.of("other"))))
                .isTrue();
        assertThat(stopsAfterRestart(SETTINGS, new UserStatus.Disabled())).isTrue();
        assertThat(stopsAfterRestart(SETTINGS, new UserStatus.SignedOut())).isTrue();
        assertThat(stopsAfterRestart(List.of(), MEMBER)).isTrue();
    }

    @Test
    void an_outdated_folder_is_taken_only_from_a_disabled_user() throws Exception {
        new FolderGrants(directory, () -> SETTINGS, (_, _) -> MEMBER).add(SESSION.id(), List.of(LAB));
        UserStatus outsider = new UserStatus.Active(Set.of("other"));
        outdated = OutdatedSettings.ALL;
        assertThat(stopsAfterRestart(SETTINGS, outsider)).isFalse();
        assertThat(stopsAfterRestart(SETTINGS, new UserStatus.Disabled())).isTrue();
        outdated = new OutdatedSettings(Set.of("folders.unrelated.groups"));
        assertThat(stopsAfterRestart(SETTINGS, outsider)).isTrue();
    }

    private boolean stopsAfterRestart(List<FolderSettings> settings, UserStatus user) throws Exception {
        List<SessionId> stopped = new ArrayList<>();
        new FolderGrants(directory, () -> settings, (_, _) -> user)
                .enforce(outdated, _ -> Optional.of(SESSION), (id, _) -> stopped.add(id));
        return stopped.contains(SESSION.id());
    }

    @Test
    void a_grant_lasts_from_before_its_session_is_listed_until_it_ends() throws Exception {
        FolderGrants grants = new FolderGrants(directory, () -> SETTINGS, (_, _) -> MEMBER);
        grants.add(SESSION.id(), List.of(LAB));
        assertThat(grants.enforce(outdated, _ -> Optional.empty(), (_, _) -> {}))
                .isTrue();
        assertThat(grants.enforce(outdated, _ -> Optional.of(ManySessions.ended(SESSION)), (_, _) -> {}))
                .isFalse();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void links_are_updated_without_touching_the_users_own_files() throws Exception {
        Path script =
                Files.copy(Path.of("src/main/resources/feature/folders/link-folders.sh"), directory.resolve("script"));
        Files.writeString(
                directory.resolve("group-folders"), "data /new state/folders/data/current\nmine /h/.folders/mine\n");
        Path links = Files.createDirectories(directory.resolve("home/group-folders"));
        Files.createDirectory(links.resolve("mine"));
        Files.createSymbolicLink(links.resolve("data"), Path.of("/old/folders/data/current"));
        Files.createSymbolicLink(links.resolve("left"), Path.of("/h/.folders/left"));
        Files.createSymbolicLink(links.resolve("own"), Path.of("/elsewhere"));
        assertThat(new ProcessBuilder(
                                "env",
                                "HOME=" + directory.resolve("home"),
                                "sh",
                                script.toString(),
                                "home",
                                "sh",
                                "-c",
                                "exit 7")
                        .start()
                        .waitFor())
                .isEqualTo(7);
        assertThat(links.toFile().list()).containsExactlyInAnyOrder("data", "mine", "own");
        assertThat(Files.readSymbolicLink(links.resolve("data"))).hasToString("/new state/folders/data/current");
        assertThat(links.resolve("mine")).isEmptyDirectory();
    }
}
