package org.carrel.session.agent.source;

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
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.AppCatalog.Entry;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Source;
import org.carrel.domain.text.Message;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.GitRepositories;
import org.carrel.support.Needs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests when the files of apps become available and when they are removed. `SourceFetcherTest` tests the download
/// itself.
class DownloadingAppCatalogTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path temporary;

    private Path run;
    private Path archive;
    private String digest;
    private final List<Entry> offered = new CopyOnWriteArrayList<>();
    private Runnable reloadListener = () -> {};

    @BeforeEach
    void pack() throws Exception {
        run = temporary.resolve("r");
        byte[] nothing = new byte[10_240]; // A block of zeros is an empty tar archive.
        archive = Files.write(temporary.resolve("empty.tar"), nothing);
        digest = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(nothing));
    }

    private DownloadingAppCatalog open(ProcessLauncher launcher) throws IOException {
        return DownloadingAppCatalog.open(
                new AppCatalog() {
                    @Override
                    public List<Entry> entries() {
                        return offered;
                    }

                    @Override
                    public void onReload(Runnable listener) {
                        reloadListener = listener;
                    }
                },
                launcher,
                app -> Optional.empty(),
                Map.of(),
                Optional.empty(),
                temporary.resolve("notes"),
                new BackgroundQueue());
    }

    private ProcessLauncher launcher() throws IOException {
        return ProcessLauncher.ofOneUid(Directories.below(temporary.resolve("state"), run));
    }

    @Test
    void an_unresponsive_server_does_not_block_other_apps() throws Exception {
        try (ServerSocket mute = new ServerSocket(0, 9, InetAddress.getLoopbackAddress());
                ProcessLauncher launcher = launcher();
                DownloadingAppCatalog appSources = open(launcher)) {
            add(entry("mute", "http://127.0.0.1:" + mute.getLocalPort() + "/a.tar"));
            Await.until("its turn", TIMEOUT, () -> isBeingFetched(appSources, "mute"));
            add(entry("show", archive.toString()));
            Await.until(
                    "the other's files",
                    TIMEOUT,
                    () -> problem(appSources, "show").isEmpty());
            assertThat(isBeingFetched(appSources, "mute")).isTrue();
        }
    }

    @Test
    @Tag("slow")
    void keeps_the_current_files_and_the_files_that_sessions_use() throws Exception {
        Set<Path> used = new CopyOnWriteArraySet<>();
        try (ProcessLauncher launcher = launcher();
                DownloadingAppCatalog appSources = open(launcher)) {
            appSources.enableCleanup(() -> used);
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
    void after_a_restart_new_sessions_use_the_previous_files_until_the_new_ones_arrive() throws Exception {
        try (ProcessLauncher launcher = launcher()) {
            Path former;
            try (DownloadingAppCatalog appSources = open(launcher)) {
                deploy(appSources, 1);
                former = deploy(appSources, 2);
            }
            offer(new Source(archive.toString(), "0".repeat(64), List.of()));
            try (DownloadingAppCatalog appSources = open(launcher)) {
                Await.until(
                        "the former files",
                        TIMEOUT,
                        () -> directory(appSources).equals(Optional.of(former))
                                && problem(appSources, "show").isEmpty());
            }
        }
    }

    @Test
    void a_failed_revision_keeps_the_previous_one_and_raises_an_alert() throws Exception {
        try (ProcessLauncher launcher = launcher();
                DownloadingAppCatalog appSources = open(launcher)) {
            Path former = deploy(appSources, 1);
            offer(new Source(archive.toString(), digest, List.of("sh", "-c", "echo Error: no network here; exit 1")));
            Await.until("it is told", TIMEOUT, () -> !appSources.activeAlerts().isEmpty());
            assertThat(appSources.activeAlerts().getFirst().what())
                    .isEqualTo(
                            "show is still using its previous files because the update failed: could not download the app's files: Error: no network here");
            assertThat(appSources.updateError(new AppId("show")).orElseThrow()).endsWith("no network here");
            assertThat(directory(appSources)).contains(former);
            assertThat(problem(appSources, "show")).isEmpty();
            deploy(appSources, 2);
            assertThat(appSources.activeAlerts()).isEmpty();
            assertThat(appSources.updateError(new AppId("show"))).isEmpty();
        }
    }

    @Test
    @Needs(Needs.Thing.GIT)
    void a_restart_with_new_settings_does_not_serve_a_commit_that_was_never_live() throws Exception {
        Path repository = temporary.resolve("repository");
        String live = GitRepositories.commit(repository, "sha1", "version", "live");
        String head = GitRepositories.commit(repository, "sha1", "version", "never live");
        try (ProcessLauncher launcher = launcher()) {
            offer(branch(repository, "main"));
            try (DownloadingAppCatalog sources = open(launcher)) {
                sources.enableBranches(_ -> new BranchCommits(Optional.of(live), Optional.of(head), 0));
                Await.until(
                        "both commits are prepared",
                        TIMEOUT,
                        () -> sources.checkoutStatus(offered.getFirst().app())
                                        .orElseThrow()
                                        .prepared()
                                        .size()
                                == 2);
            }
            for (Source next :
                    List.of(branch(repository, "missing"), new Source(archive.toString(), "0".repeat(64), List.of()))) {
                offer(next);
                try (DownloadingAppCatalog sources = open(launcher)) {
                    sources.enableBranches(_ -> BranchCommits.NONE);
                    Await.until(
                            "the app has files",
                            TIMEOUT,
                            () -> problem(sources, "show").isEmpty());
                    assertThat(directory(sources).orElseThrow().resolve("version"))
                            .hasContent("live");
                }
            }
        }
    }

    private static Source branch(Path repository, String name) {
        return new Source(
                repository.toString(), "", List.of(), "", Optional.of(new Source.Branch(name, Optional.empty())));
    }

    /// Deploys a revision and returns the directory that contains its files.
    private Path deploy(DownloadingAppCatalog appSources, int revision) throws Exception {
        Source source = new Source(archive.toString(), digest, List.of("true", "" + revision));
        offer(source);
        Await.until(
                "revision " + revision,
                TIMEOUT,
                () -> directory(appSources)
                        .filter(it -> it.endsWith(SourceFetcher.digest(source)))
                        .isPresent());
        return directory(appSources).orElseThrow();
    }

    private void offer(Source source) {
        App app = FakeAgent.app("show", "show", Audience.EVERYBODY).withSource(source);
        offered.clear();
        add(new Entry(app, Optional.empty()));
    }

    private static Optional<Path> directory(DownloadingAppCatalog appSources) {
        return appSources
                .find(new AppId("show"))
                .orElseThrow()
                .app()
                .directory()
                .map(Path::of);
    }

    private static boolean isBeingFetched(DownloadingAppCatalog appSources, String app) {
        return problem(appSources, app)
                .filter(why -> why.startsWith("downloading the app's files"))
                .isPresent();
    }

    private static Optional<String> problem(DownloadingAppCatalog appSources, String app) {
        return appSources.find(new AppId(app)).orElseThrow().problem().map(Message::text);
    }

    private Entry entry(String id, String address) {
        App app = FakeAgent.app(id, id, Audience.EVERYBODY);
        return new Entry(app.withSource(new Source(address, digest, List.of())), Optional.empty());
    }

    private void add(Entry entry) {
        offered.add(entry);
        reloadListener.run();
    }
}
