package org.carrel.feature.revisions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.base.file.WriteFault;
import org.carrel.base.json.Json;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.cluster.content.ContentArea;
import org.carrel.cluster.content.NodeContent;
import org.carrel.config.SettingsSplit;
import org.carrel.config.SharedSettings;
import org.carrel.domain.Digest;
import org.carrel.domain.access.AccessRule;
import org.carrel.feature.revisions.ContentStore.Part;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.web.rest.Route;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how the files of revisions are packed, stored, deleted and protected.
class RevisionContentTest {
    @TempDir
    Path directory;

    private ContentStore store;
    private Path app;

    @BeforeEach
    void createApp() throws IOException {
        store = open(0);
        app = PrivateDirectory.makeReadable(directory.resolve("app"));
        write("app.R", "first", "rw-r--r--");
    }

    @Test
    void an_unpacked_app_has_the_same_digest_as_the_original() throws IOException {
        PrivateDirectory.makeReadable(app.resolve("www"));
        write("www/" + "long".repeat(40), "text", "rwxr-xr-x");
        Digest index = storeApp();

        assertThat(AppArchive.write(store.unpack(index).resolve("app"), OutputStream.nullOutputStream(), _ -> {}))
                .isEqualTo(store.index(index).apps().get("app"));
    }

    @Test
    void an_unpacked_app_gets_a_working_copy_although_its_parent_cannot_be_listed() throws Exception {
        // The session must not run as root, which can read and write everything.
        String script = """
                mkdir -m 777 tmp; chmod 755 .; chmod -R u-w "$1/"
                [ "$(id -u)" != 0 ] || drop='setpriv --reuid 65534 --regid 65534 --clear-groups'
                (export TMPDIR="$PWD/tmp"; cd "$1"; $drop perl - keep-writable sh -c 'cp app.R new; cat new' < "$0")
                chmod -R u+w tmp "$1/"; rm -r tmp
                """;
        Path copy =
                Path.of("src/main/resources/session/kind/workingcopy/copy.pl").toAbsolutePath();
        Path unpacked = store.unpack(storeApp()).resolve("app");
        Process shell = new ProcessBuilder("sh", "-c", script, copy.toString(), unpacked.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();

        assertThat(shell.inputReader().readAllAsString()).isEqualTo("first");
    }

    @Test
    void a_private_file_stays_private() throws IOException {
        write("secret", "text", "rw-r-----");
        Path unpacked = store.unpack(storeApp()).resolve("app");

        assertThat(mode(unpacked.resolve("secret"))).isEqualTo("rw-------");
        assertThat(mode(unpacked.resolve("app.R"))).isEqualTo("rw-r--r--");
    }

    @Test
    void apply_warns_that_a_writable_file_becomes_read_only() throws IOException {
        write("answers.csv", "", "rw-rw-rw-");
        write("secret", "", "rw-------");
        List<String> warnings = new ArrayList<>();
        Draft.read(
                new SettingsSplit(SettingsReport.CLEAN, directory, SharedSettings.NONE, SharedSettings.NONE),
                warnings::add);

        assertThat(warnings)
                .anyMatch(it -> it.contains("able to write to " + app.resolve("answers.csv")))
                .anyMatch(it -> it.contains("able to read " + app.resolve("secret")));
    }

    @Test
    void a_link_in_an_app_is_not_followed() throws IOException {
        Files.createSymbolicLink(app.resolve("data"), Files.writeString(directory.resolve("outside"), "text"));

        assertThatThrownBy(this::storeApp).hasMessageContaining("app/data is a link");
    }

    @Test
    void an_index_cannot_name_a_path() {
        for (String name : List.of("..", "a/b", "/a", ""))
            assertThatThrownBy(() -> new AppIndex(Map.of(name, ArchiveStore.digest(""))))
                    .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void old_files_are_deleted_once_their_last_session_has_ended() throws IOException {
        Path pins = directory.resolve("pins");
        Instant later = Instant.now().plus(Duration.ofDays(1));
        Digest first = storeApp();
        Path old = store.unpack(first).resolve("app/app.R").toRealPath();
        SessionPins.update(pins, Set.of("session"), Set.of(first));
        write("app.R", "second", "rw-r--r--");
        Digest second = storeApp();
        Path current = store.unpack(second).resolve("app/app.R");
        List<Content> kept = List.of(new Content(second, second, second));

        store.prune(kept, SessionPins.update(pins, Set.of("session"), Set.of(second)), later);
        assertThat(old).hasContent("first");
        assertThat(store.needed(kept)).hasSize(4);

        store.prune(kept, SessionPins.update(pins, Set.of(), Set.of(second)), later);
        assertThat(old).doesNotExist();
        assertThat(current).hasContent("second");
        assertThat(store.needed(kept)).hasSize(2);
    }

    @Test
    void a_full_disk_leaves_no_partial_app() throws IOException {
        Digest index = storeApp();

        assertThatThrownBy(() -> open(Long.MAX_VALUE).unpack(index)).hasMessageContaining("disk space");
        assertThat(directory.resolve("state/trees")).isEmptyDirectory();
    }

    @Test
    void only_gateways_can_download_the_settings_for_gateways() throws IOException {
        NodeProtocol protocol = new NodeProtocol();
        Digest secret = store.of(Part.GATEWAYS).put(new byte[] {1});

        assertThat(protocol.find("/v1/revisions/gateways").orElseThrow().asks()).isEqualTo(NodeCall.GATEWAYS);
        assertThat(store.of(Part.SHARED).local().piece(secret, 0)).isEmpty();
    }

    @Test
    void only_the_status_is_available_over_the_network() throws Exception {
        assertThat(FakeRevisions.routes(_ -> {}))
                .filteredOn(route -> route.access() != AccessRule.LOCAL_SOCKET)
                .extracting(Route::id)
                .containsExactly("getRevisionStatus");
    }

    @Test
    void the_difference_hides_values_that_may_be_secret() {
        String yaml = "{apps: {a: {memory: %s, env: {title: %s}}}, tls: {key: 'carrel-file:tls.key'}}";
        Digest any = ArchiveStore.digest("");
        Snapshot before = new Snapshot(
                new SharedSettings(yaml.formatted("1G", "old"), new TreeMap<>(Map.of("tls.key", "AAAA"))),
                new AppIndex(Map.of("b", any, "c", any)));
        Snapshot after = new Snapshot(
                new SharedSettings(yaml.formatted("2G", "new"), new TreeMap<>(Map.of("tls.key", "BBBB"))),
                new AppIndex(Map.of("c", any, "d", any)));

        assertThat(after.differenceFrom(before))
                .containsExactly(
                        "~ apps.a.env.title: (hidden)",
                        "~ apps.a.memory: 1G -> 2G",
                        "~ tls.key: (file)",
                        "- apps/b/",
                        "+ apps/d/");
    }

    private ContentStore open(long reserveBytes) throws IOException {
        Path state = directory.resolve("state");
        var stores = Map.of(
                ContentArea.REVISIONS,
                new ArchiveStore(state.resolve("shared"), reserveBytes),
                ContentArea.GATEWAY_SETTINGS,
                new ArchiveStore(state.resolve("gateways"), reserveBytes));
        return new ContentStore(state, new NodeContent(stores, InstantSource.system()));
    }

    private void write(String name, String text, String mode) throws IOException {
        WriteFault.ensurePermissions(Files.writeString(app.resolve(name), text), mode);
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    /// Returns the digest of an index that lists the app.
    private Digest storeApp() throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        Digest digest = AppArchive.write(app, archive, _ -> {});
        store.of(Part.SHARED).put(archive.toByteArray());
        return store.of(Part.SHARED).put(Json.bytes(new AppIndex(Map.of("app", digest))));
    }
}
