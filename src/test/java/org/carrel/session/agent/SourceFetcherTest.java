package org.carrel.session.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Source;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.Errands;
import org.carrel.launch.process.Directories;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.support.FakeAgent;
import org.carrel.support.Needs;
import org.carrel.support.Needs.Thing;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Files of an app, fetched by a real process. Under a user of the app's own: `AnyPlatformTest`.
class SourceFetcherTest {
    private static final App APP = FakeAgent.app("show", "Show", Audience.EVERYBODY);

    @TempDir
    Path temporary;

    private ProcessLauncher launcher;
    private SourceFetcher sourceFetcher;
    private Path archive;
    private final List<String> told = new ArrayList<>();
    private List<Path> unneeded = List.of();

    @BeforeEach
    void open() throws Exception {
        Path run = temporary.resolve("r");
        launcher = ProcessLauncher.ofOneUid(Directories.below(temporary.resolve("state"), run));
        sourceFetcher = SourceFetcher.open(launcher, temporary.resolve("notes"), run);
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
    void leavesNothingButFiles() throws Exception {
        assertThat(temporary.resolve("notes")).isEmptyDirectory();
        assertThat(temporary.resolve("state/boxes")).isEmptyDirectory();
        launcher.close();
    }

    @Test
    void an_archive_is_unpacked_and_prepared() throws Exception {
        Path target = target("0a");
        assertThat(fetch(target, digest(), "sh", "-c", "cat app.txt > made")).isEmpty();
        assertThat(target.resolve("made")).hasContent("first");
        assertThat(told).first().isEqualTo("downloading the app's files");
    }

    /// As programs that pip installs do, and those of renv.
    @Test
    void what_is_prepared_may_name_the_place_where_it_is() throws Exception {
        Path target = target("0e");
        assertThat(fetch(target, digest(), "sh", "-c", "pwd -P > place")).isEmpty();
        assertThat(target.resolve("place")).hasContent(target.toRealPath().toString());
    }

    @Test
    void what_was_broken_off_is_fetched_anew() throws Exception {
        Path target = target("0f");
        fetch(target("0e"), digest()); // the first marks what earlier programs have fetched
        Files.createDirectories(target.resolve("half"));
        assertThat(SourceFetcher.isComplete(target)).isFalse();
        assertThat(fetch(target, digest())).isEmpty();
        assertThat(SourceFetcher.isComplete(target)).isTrue();
        assertThat(target.resolve("half")).doesNotExist();
    }

    @Test
    void another_archive_than_the_pinned_one_is_refused() throws Exception {
        assertThat(fetch(target("0b"), "0".repeat(64)).orElseThrow())
                .isEqualTo("checksum mismatch: the archive's SHA-256 is " + digest());
        assertThat(target("0b")).doesNotExist();
    }

    @Test
    void what_cannot_be_prepared_is_not_there_and_says_why() throws Exception {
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
    void of_what_it_said_the_reason_is_told(String output, String reason) {
        assertThat(SourceFetcher.reason(List.of(output.split("/")))).isEqualTo(reason);
    }

    @Test
    void however_much_it_says_only_the_end_is_read() throws Exception {
        // more than fits into an array; sparse, so it takes no room
        String much = "truncate -s 2147483600 /proc/self/fd/1; printf '\\nenough\\n' >>/proc/self/fd/1; exit 3";
        assertThat(fetch(target("0d"), digest(), "sh", "-c", much)).contains("enough");
    }

    @Test
    void what_is_no_longer_needed_goes_once_the_new_files_are_there() throws Exception {
        for (String name : List.of("01", "02"))
            assertThat(fetch(target(name), digest())).isEmpty();
        assertThat(SourceFetcher.complete(target("0").getParent())).containsExactly(target("02"), target("01"));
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
    void an_app_gets_to_know_proxies_but_no_password_of_theirs() {
        assertThat(Errands.proxies(Map.of(
                        "http_proxy", "http://proxy.example.org:3128",
                        "https_proxy", "http://carrel:secret@proxy.example.org:3128",
                        "no_proxy", "localhost",
                        "DB_PASSWORD", "secret")))
                .isEqualTo(Map.of("http_proxy", "http://proxy.example.org:3128", "no_proxy", "localhost"));
    }

    @Test
    @Needs(Thing.GIT)
    void a_repository_brings_its_submodules() throws Exception {
        Path part = temporary.resolve("part");
        committed(part, "sha1", "plot.R", "plot(1)");
        Path whole = temporary.resolve("whole");
        committed(whole, "sha1", "app.txt", "first");
        git(whole, "-c", "protocol.file.allow=always", "submodule", "--quiet", "add", "../part", "part");
        Path target = target("10");
        assertThat(fetch(whole, target, committed(whole, "sha1", "more.txt", "second")))
                .isEmpty();
        assertThat(target.resolve("part")).isDirectoryContaining("glob:**/plot.R");
        assertThat(target.resolve("part/.git")).doesNotExist();
    }

    /// A private one for tests, say: the app may run without it.
    @Test
    @Needs(Thing.GIT)
    void a_submodule_that_is_out_of_reach_keeps_nobody_from_the_others() throws Exception {
        Path whole = temporary.resolve("whole");
        committed(whole, "sha1", "app.txt", "first");
        for (String name : List.of("a private part", "part")) {
            committed(temporary.resolve(name), "sha1", "plot.R", "plot(1)");
            git(whole, "-c", "protocol.file.allow=always", "submodule", "--quiet", "add", "../" + name, name);
        }
        String revision = committed(whole, "sha1", "more.txt", "second");
        Files.move(temporary.resolve("a private part"), temporary.resolve("gone"));
        Path target = target("13");
        assertThat(fetch(whole, target, revision)).isEmpty();
        assertThat(target.resolve("part")).isDirectoryContaining("glob:**/plot.R");
        assertThat(target.resolve("a private part")).isEmptyDirectory();
    }

    @ParameterizedTest
    @Needs(Thing.GIT)
    @ValueSource(strings = {"sha1", "sha256"})
    void a_repository_may_count_its_revisions_by_either_digest(String digest) throws Exception {
        Path repository = temporary.resolve("repository");
        String revision = committed(repository, digest, "app.txt", "first");
        assertThat(fetch(repository, target("11"), revision)).isEmpty();
    }

    /// Without git-lfs it isn't installed, and with it there is nothing to be had.
    @Test
    @Needs(Thing.GIT)
    void what_git_lfs_should_bring_and_does_not_is_missed() throws Exception {
        Path repository = temporary.resolve("repository");
        committed(repository, "sha1", "data.bin", """
                version https://git-lfs.github.com/spec/v1
                oid sha256:342c3414c794c04a8626a4011d845f8ddf1bffbff3da8b4925a04c9de040357b
                size 11
                """);
        String revision = committed(repository, "sha1", ".gitattributes", "*.bin filter=lfs\n");
        assertThat(fetch(repository, target("12"), revision)).isPresent();
        assertThat(SourceFetcher.isComplete(target("12"))).isFalse();
    }

    /// @return the revision
    private static String committed(Path repository, String digest, String file, String text) throws Exception {
        if (!Files.exists(repository)) {
            Files.createDirectory(repository);
            git(repository, "init", "--quiet", "--object-format=" + digest);
        }
        Files.writeString(repository.resolve(file), text);
        // filters of this machine's settings would look for what isn't there
        git(repository, "-c", "filter.lfs.clean=cat", "-c", "filter.lfs.process=", "add", ".");
        git(repository, "-c", "user.name=t", "-c", "user.email=t@example.org", "commit", "--quiet", "-m", "next");
        return git(repository, "rev-parse", "HEAD");
    }

    private static String git(Path directory, String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("git"));
        command.addAll(List.of(words));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        assertThat(process.waitFor()).as(said).isZero();
        return said;
    }

    private Path target(String name) {
        return launcher.home(Role.ITSELF.of("show"))
                .orElseThrow()
                .resolve("source")
                .resolve(name);
    }

    private Optional<String> fetch(Path target, String revision, String... prepare) throws Exception {
        Source source = new Source(archive.toString(), revision, List.of(prepare));
        return sourceFetcher.fetch(APP, source, target, unneeded, told::add);
    }

    private Optional<String> fetch(Path repository, Path target, String revision) throws Exception {
        return sourceFetcher.fetch(
                APP, new Source(repository.toString(), revision, List.of()), target, unneeded, told::add);
    }

    private String digest() throws Exception {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(archive)));
    }
}
