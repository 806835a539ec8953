package org.carrel.session.agent.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.support.GitRepositories.commit;
import static org.carrel.support.GitRepositories.git;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Source;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.BackgroundWorkloads;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.support.FakeAgent;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests fetching an app's files with a real process. `AnyPlatformTest` covers fetching as the app's own system user.
class SourceFetcherTest {
    private static final App APP = FakeAgent.app("show", "Show", Audience.EVERYBODY);

    @TempDir
    Path temporary;

    private ProcessLauncher launcher;
    private SourceFetcher sourceFetcher;
    private Path archive;
    private final List<String> progressMessages = new ArrayList<>();
    private List<Path> unneeded = List.of();

    @BeforeEach
    void open() throws Exception {
        Path run = temporary.resolve("r");
        launcher = ProcessLauncher.ofOneUid(Directories.below(temporary.resolve("state"), run));
        sourceFetcher = SourceFetcher.open(launcher, temporary.resolve("notes"), new BackgroundQueue());
        Path packed = Files.createDirectories(temporary.resolve("packed/show-1.0"));
        Files.writeString(packed.resolve("app.txt"), "first");
        archive = temporary.resolve("show.tar.gz");
        assertThat(new ProcessBuilder(
                                "tar", "-C", packed.getParent().toString(), "-czf", archive.toString(), "show-1.0")
                        .start()
                        .waitFor())
                .isZero();
    }

    @AfterEach
    void assertCleanedUp() throws Exception {
        assertThat(temporary.resolve("notes")).isEmptyDirectory();
        assertThat(temporary.resolve("state/boxes")).isEmptyDirectory();
        launcher.close();
    }

    @Test
    void an_archive_is_unpacked_and_prepared() throws Exception {
        Path target = target("0a");
        assertThat(fetch(target, digest(), "sh", "-c", "cat app.txt > made")).isEmpty();
        assertThat(target.resolve("made")).hasContent("first");
        assertThat(progressMessages).first().isEqualTo("downloading the app's files");
    }

    /// Programs that pip or renv installs contain their own absolute path.
    @Test
    void the_prepare_command_runs_in_the_final_directory() throws Exception {
        Path target = target("0e");
        assertThat(fetch(target, digest(), "sh", "-c", "pwd -P > place")).isEmpty();
        assertThat(target.resolve("place")).hasContent(target.toRealPath().toString());
    }

    @Test
    void an_interrupted_download_is_fetched_again() throws Exception {
        Path target = target("0f");
        // The first fetch marks the directories of earlier Carrel versions as complete.
        fetch(target("0e"), digest());
        Files.createDirectories(target.resolve("half"));
        assertThat(SourceFetcher.isComplete(target)).isFalse();
        assertThat(fetch(target, digest())).isEmpty();
        assertThat(SourceFetcher.isComplete(target)).isTrue();
        assertThat(target.resolve("half")).doesNotExist();
    }

    @Test
    void rejects_an_archive_with_the_wrong_checksum() throws Exception {
        assertThat(fetch(target("0b"), "0".repeat(64)).orElseThrow())
                .isEqualTo("checksum mismatch: the archive's SHA-256 is " + digest());
        assertThat(target("0b")).doesNotExist();
    }

    @Test
    void a_failed_prepare_command_leaves_no_files_and_reports_the_reason() throws Exception {
        Optional<String> failure = fetch(target("0c"), digest(), "sh", "-c", "echo no compiler here; exit 3");
        assertThat(failure).contains("no compiler here");
        assertThat(directories()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            fatal: no such repository/Please make sure/and the repository exists. | fatal: no such repository
            * checking/Error in f() : /  no network here/Calls: f/Execution halted | Error in f() :  no network here
            Collecting x/ERROR: No matching distribution found for x | ERROR: No matching distribution found for x
            fatal: no such remote ref/preparing: sh x/no compiler here | no compiler here
            make/no rule to make this | no rule to make this
            """)
    void extracts_the_failure_reason_from_the_output(String output, String reason) {
        assertThat(SourceFetcher.reason(List.of(output.split("/")))).isEqualTo(reason);
    }

    @Test
    void reads_only_the_end_of_very_large_output() throws Exception {
        // The output is too large for an array. The file is sparse, so it uses no disk space.
        String much = "truncate -s 2147483600 /proc/self/fd/1; printf '\\nenough\\n' >>/proc/self/fd/1; exit 3";
        assertThat(fetch(target("0d"), digest(), "sh", "-c", much)).contains("enough");
    }

    @Test
    void unneeded_revisions_are_deleted_only_after_a_successful_fetch() throws Exception {
        for (String name : List.of("01", "02"))
            assertThat(fetch(target(name), digest())).isEmpty();
        assertThat(SourceFetcher.completeRevisions(target("0").getParent()))
                .containsExactly(target("02"), target("01"));
        unneeded = List.of(target("01"));
        assertThat(fetch(target("03"), "0".repeat(64))).isPresent();
        assertThat(directories()).containsExactlyInAnyOrder("01", "02");
        assertThat(fetch(target("03"), digest())).isEmpty();
        assertThat(directories()).containsExactlyInAnyOrder("02", "03");
    }

    private List<String> directories() throws Exception {
        try (Stream<Path> all = Files.list(target("0").getParent())) {
            return all.filter(Files::isDirectory)
                    .map(it -> it.getFileName().toString())
                    .toList();
        }
    }

    @Test
    void passes_on_only_proxy_variables_that_contain_no_password() {
        assertThat(BackgroundWorkloads.proxies(Map.of(
                        "http_proxy", "http://proxy.example.org:3128",
                        "https_proxy", "http://carrel:secret@proxy.example.org:3128",
                        "no_proxy", "localhost",
                        "DB_PASSWORD", "secret")))
                .isEqualTo(Map.of("http_proxy", "http://proxy.example.org:3128", "no_proxy", "localhost"));
    }

    @Test
    @Needs(Thing.GIT)
    void fetches_the_submodules_of_a_repository() throws Exception {
        Path part = temporary.resolve("part");
        commit(part, "sha1", "plot.R", "plot(1)");
        Path whole = temporary.resolve("whole");
        commit(whole, "sha1", "app.txt", "first");
        git(whole, "-c", "protocol.file.allow=always", "submodule", "--quiet", "add", "../part", "part");
        Path target = target("10");
        assertThat(fetch(whole, target, commit(whole, "sha1", "more.txt", "second")))
                .isEmpty();
        assertThat(target.resolve("part")).isDirectoryContaining("glob:**/plot.R");
        assertThat(target.resolve("part/.git")).doesNotExist();
    }

    /// The app may run without the submodule, for example if it is a private submodule for tests.
    @Test
    @Needs(Thing.GIT)
    void an_unreachable_submodule_does_not_prevent_fetching_the_others() throws Exception {
        Path whole = temporary.resolve("whole");
        commit(whole, "sha1", "app.txt", "first");
        for (String name : List.of("a private part", "part")) {
            commit(temporary.resolve(name), "sha1", "plot.R", "plot(1)");
            git(whole, "-c", "protocol.file.allow=always", "submodule", "--quiet", "add", "../" + name, name);
        }
        String revision = commit(whole, "sha1", "more.txt", "second");
        Files.move(temporary.resolve("a private part"), temporary.resolve("gone"));
        Path target = target("13");
        assertThat(fetch(whole, target, revision)).isEmpty();
        assertThat(target.resolve("part")).isDirectoryContaining("glob:**/plot.R");
        assertThat(target.resolve("a private part")).isEmptyDirectory();
    }

    @ParameterizedTest
    @Needs(Thing.GIT)
    @ValueSource(strings = {"sha1", "sha256"})
    void supports_sha1_and_sha256_repositories(String digest) throws Exception {
        Path repository = temporary.resolve("repository");
        String revision = commit(repository, digest, "app.txt", "first");
        assertThat(fetch(repository, target("11"), revision)).isEmpty();
    }

    /// The fetch fails on every machine: either git-lfs is not installed, or it cannot find the object.
    @Test
    @Needs(Thing.GIT)
    void fails_if_a_git_lfs_object_cannot_be_fetched() throws Exception {
        Path repository = temporary.resolve("repository");
        commit(repository, "sha1", "data.bin", """
                version https://git-lfs.github.com/spec/v1
                oid sha256:342c3414c794c04a8626a4011d845f8ddf1bffbff3da8b4925a04c9de040357b
                size 11
                """);
        String revision = commit(repository, "sha1", ".gitattributes", "*.bin filter=lfs\n");
        assertThat(fetch(repository, target("12"), revision)).isPresent();
        assertThat(SourceFetcher.isComplete(target("12"))).isFalse();
    }

    @Test
    @Needs(Thing.GIT)
    void finds_the_commit_of_exactly_the_named_branch() throws Exception {
        Path repository = temporary.resolve("repository");
        commit(repository, "sha1", "app.txt", "first");
        git(repository, "branch", "a/refs/heads/main");
        git(repository, "tag", "stable");
        String newest = commit(repository, "sha1", "app.txt", "second");
        assertThat(sourceFetcher.findCommit(APP, repository.toString(), "main", SourceFetcher.LOOKUP_TIMEOUT))
                .isEqualTo(newest);
        assertThatThrownBy(() ->
                        sourceFetcher.findCommit(APP, repository.toString(), "stable", SourceFetcher.LOOKUP_TIMEOUT))
                .hasMessage("error: the repository has no branch stable");
    }

    @Test
    @Needs(Thing.GIT)
    void keeps_only_the_folder_and_requires_it_to_be_inside_the_source() throws Exception {
        Path repository = temporary.resolve("repository");
        commit(repository, "sha1", "apps/my app/app.txt", "first");
        Files.createSymbolicLink(repository.resolve("link"), temporary.resolve("packed"));
        String revision = commit(repository, "sha1", "README", "text");
        List<String> results = new ArrayList<>();
        for (String folder : List.of("link", "missing", "apps/my app")) {
            Source source =
                    new Source(repository.toString(), revision, List.of("touch", "made"), folder, Optional.empty());
            results.add(sourceFetcher
                    .fetch(APP, source, target("14"), unneeded, _ -> {})
                    .orElse("ok"));
        }
        assertThat(results)
                .containsExactly(
                        "error: the folder link is a link that leads out of the source",
                        "error: the source has no folder missing",
                        "ok");
        assertThat(target("14").toFile().list()).containsExactlyInAnyOrder("app.txt", "made");
    }

    @Test
    @Needs(Thing.GIT)
    @Timeout(60)
    void a_git_that_hangs_is_killed_at_the_deadline() throws Exception {
        try (ServerSocket unresponsive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String address = "git://127.0.0.1:" + unresponsive.getLocalPort() + "/a.git";
            FutureTask<Socket> connection = new FutureTask<>(unresponsive::accept);
            Thread.startVirtualThread(connection);
            // On a busy machine, the deadline can pass before git has connected.
            while (!connection.isDone())
                assertThatThrownBy(() -> sourceFetcher.findCommit(APP, address, "main", Duration.ofSeconds(1)))
                        .hasMessageStartingWith("the lookup timed out");
            try (Socket git = connection.get()) {
                git.setSoTimeout(30_000);
                assertThatCode(git.getInputStream()::readAllBytes)
                        .as("git has ended")
                        .doesNotThrowAnyException();
            }
        }
    }

    @Test
    void other_downloads_are_locked_out_while_the_files_are_prepared() throws Exception {
        assertThat(fetch(target("16"), digest(), "sh", "-c", "flock -n -E 7 ../.lock true; [ $? = 7 ]"))
                .isEmpty();
    }

    @Test
    void hides_credentials_in_the_output() throws Exception {
        assertThat(fetch(
                        target("15"),
                        digest(),
                        "sh",
                        "-c",
                        "echo 'fatal: https://ada:se/cret@localhost/a?token=secret failed'; exit 1"))
                .contains("fatal: https://***@localhost/a?*** failed");
    }

    @Test
    void the_directory_of_a_fixed_revision_has_the_same_name_as_in_earlier_versions() {
        assertThat(SourceFetcher.digest(new Source("/a.git", "0".repeat(40), List.of("make"))))
                .isEqualTo("65639e39309c628c");
    }

    private Path target(String name) {
        return launcher.home(Role.ITSELF.of("show")).resolve("source").resolve(name);
    }

    private Optional<String> fetch(Path target, String revision, String... prepare) throws Exception {
        Source source = new Source(archive.toString(), revision, List.of(prepare));
        return sourceFetcher.fetch(APP, source, target, unneeded, it -> progressMessages.add(it.text()));
    }

    private Optional<String> fetch(Path repository, Path target, String revision) throws Exception {
        return sourceFetcher.fetch(
                APP,
                new Source(repository.toString(), revision, List.of()),
                target,
                unneeded,
                it -> progressMessages.add(it.text()));
    }

    private String digest() throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(archive)));
    }
}
