package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Source;
import org.carrel.launch.process.Directories;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.config.catalog.AppCatalog.Entry;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which apps have their files, and when. How one app's are fetched: `SourceFetcherTest`.
class AppSourcesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path temporary;

    private Path run;
    private Path archive;
    private String digest;
    private final List<Entry> offered = new CopyOnWriteArrayList<>();

    @BeforeEach
    void pack() throws Exception {
        run = temporary.resolve("r");
        byte[] nothing = new byte[10_240]; // to tar
        archive = Files.write(temporary.resolve("empty.tar"), nothing);
        digest = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(nothing));
    }

    private AppSources open(ProcessLauncher launcher) throws IOException {
        return AppSources.open(
                () -> offered, launcher, app -> Optional.empty(), Map.of(), temporary.resolve("notes"), run);
    }

    private ProcessLauncher launcher() throws IOException {
        return ProcessLauncher.ofOneUid(Directories.below(temporary.resolve("state"), run));
    }

    @Test
    void a_server_that_never_answers_holds_up_no_other_app() throws Exception {
        try (ServerSocket mute = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());
                ProcessLauncher launcher = launcher();
                AppSources appSources = open(launcher)) {
            offered.add(entry("mute", "http://127.0.0.1:" + mute.getLocalPort() + "/a.tar"));
            Await.until("its turn", PATIENCE, () -> isBeingFetched(appSources, "mute"));
            offered.add(entry("show", archive.toString()));
            Await.until(
                    "the other's files",
                    PATIENCE,
                    () -> obstacle(appSources, "show").isEmpty());
            assertThat(isBeingFetched(appSources, "mute")).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void files_that_sessions_use_stay_and_so_do_those_that_new_sessions_get() throws Exception {
        Set<Path> used = new CopyOnWriteArraySet<>();
        try (ProcessLauncher launcher = launcher();
                AppSources appSources = open(launcher)) {
            appSources.spare(() -> used);
            Path first = deploy(appSources, 1);
            used.add(first);
            Path second = deploy(appSources, 2);
            for (int revision = 3; revision <= 5; revision++) deploy(appSources, revision);
            assertThat(first).isDirectory();
            assertThat(second).doesNotExist();

            used.clear();
            assertThat(deploy(appSources, 1)).as("back to what is there").isEqualTo(first);
            deploy(appSources, 6);
            assertThat(first).isDirectory();
            deploy(appSources, 7);
            assertThat(first).doesNotExist();
        }
    }

    @Test
    void after_a_restart_new_sessions_get_the_former_files_until_the_new_ones_are_there() throws Exception {
        try (ProcessLauncher launcher = launcher()) {
            Path former;
            try (AppSources appSources = open(launcher)) {
                deploy(appSources, 1);
                former = deploy(appSources, 2);
            }
            offer(new Source(archive.toString(), "0".repeat(64), List.of()));
            try (AppSources appSources = open(launcher)) {
                Await.until(
                        "the former files",
                        PATIENCE,
                        () -> directory(appSources).equals(Optional.of(former))
                                && obstacle(appSources, "show").isEmpty());
            }
        }
    }

    @Test
    void a_revision_that_fails_leaves_the_former_one_and_is_told() throws Exception {
        try (ProcessLauncher launcher = launcher();
                AppSources appSources = open(launcher)) {
            Path former = deploy(appSources, 1);
            offer(new Source(archive.toString(), digest, List.of("sh", "-c", "echo Error: no network here; exit 1")));
            Await.until("it is told", PATIENCE, () -> !appSources.present().isEmpty());
            assertThat(appSources.present().getFirst().what())
                    .isEqualTo(
                            "show is still using its previous files because the update failed: could not download the app's files: Error: no network here");
            assertThat(directory(appSources)).contains(former);
            assertThat(obstacle(appSources, "show")).isEmpty();
            deploy(appSources, 2);
            assertThat(appSources.present()).isEmpty();
        }
    }

    /// @return where its files are
    private Path deploy(AppSources appSources, int revision) throws Exception {
        Source source = new Source(archive.toString(), digest, List.of("true", "" + revision));
        offer(source);
        Await.until(
                "revision " + revision,
                PATIENCE,
                () -> directory(appSources)
                        .filter(it -> it.endsWith(SourceFetcher.digest(source)))
                        .isPresent());
        return directory(appSources).orElseThrow();
    }

    private void offer(Source source) {
        App app = FakeAgent.app("show", "show", Audience.EVERYBODY).from(source);
        offered.clear();
        offered.add(new Entry(app, Optional.empty()));
    }

    private static Optional<Path> directory(AppSources appSources) {
        return appSources
                .find(new AppId("show"))
                .orElseThrow()
                .app()
                .directory()
                .map(Path::of);
    }

    private static boolean isBeingFetched(AppSources appSources, String app) {
        return obstacle(appSources, app)
                .filter(why -> why.startsWith("downloading the app's files"))
                .isPresent();
    }

    private static Optional<String> obstacle(AppSources appSources, String app) {
        return appSources.find(new AppId(app)).orElseThrow().obstacle();
    }

    private Entry entry(String id, String address) {
        App app = FakeAgent.app(id, id, Audience.EVERYBODY);
        return new Entry(app.from(new Source(address, digest, List.of())), Optional.empty());
    }
}
