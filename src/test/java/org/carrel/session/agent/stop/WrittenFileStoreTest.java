package org.carrel.session.agent.stop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.carrel.api.WrittenFilesInfo;
import org.carrel.domain.app.AppId;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.UserId;
import org.carrel.launch.WorkingCopyRules;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs shell commands in a working copy and checks how the files that they write are stored.
class WrittenFileStoreTest {
    private static final Path SCRIPTS = Path.of("src/main/resources").toAbsolutePath();
    private static final Instant ENDED = Instant.parse("2026-12-01T10:00:00Z");
    private static final SessionId ID = new SessionId("a".repeat(SessionId.LENGTH));

    @TempDir
    Path directory;

    private Path app;
    private WrittenFileStore store;
    private int maxFiles = WorkingCopyRules.MAX_FILES;
    private int maxBytes = WorkingCopyRules.MAX_BYTES;

    @BeforeEach
    void createApp() throws IOException {
        app = Files.createDirectories(directory.resolve("my app/data")).getParent();
        Files.writeString(app.resolve("data/answers.csv"), "old\n");
        Files.writeString(app.resolve("app.R"), "unchanged");
        store = new WrittenFileStore(directory.resolve("store"), 10_000);
    }

    @Test
    void new_and_changed_files_are_reported_and_the_app_stays_as_it_was() throws Exception {
        Files.writeString(directory.resolve("shared.txt"), "next to the app");
        run(
                "survey",
                "copy-all",
                "echo new > data/answers.csv; cp ../shared.txt é; ln -s ../shared.txt link;"
                        + " mkdir __pycache__; touch __pycache__/a.pyc");
        assertThat(archive("survey")).isEqualTo(Map.of("data/answers.csv", "new\n", "é", "next to the app"));
        assertThat(app.resolve("data/answers.csv")).hasContent("old");
        assertThat(archive("other")).isEmpty();
    }

    @Test
    void a_directory_that_is_already_writable_is_used_in_place() throws Exception {
        run("survey", "keep-writable", "echo new > data/answers.csv");
        assertThat(app.resolve("data/answers.csv")).hasContent("new");
        assertThat(store.reports("survey", Instant.MAX)).isEmpty();
    }

    @Test
    void large_files_are_named_but_neither_copied_nor_kept() throws Exception {
        try (RandomAccessFile large =
                new RandomAccessFile(app.resolve("large.db").toFile(), "rw")) {
            large.setLength(65 << 20);
        }
        assertThat(run("survey", "copy-all", "test -L large.db; truncate -s 65M dump; touch small"))
                .contains("read-only: large.db");
        assertThat(store.reports("survey", Instant.MAX).getFirst().files())
                .extracting(WrittenFilesInfo.WrittenFile::path)
                .containsExactly("dump", "small");
        assertThat(archive("survey")).containsOnlyKeys("small");
    }

    @Test
    void names_are_safe_to_unpack_on_windows() throws Exception {
        run("survey", "copy-all", "touch '..\\a' .._a C:b");
        assertThat(archive("survey")).containsOnlyKeys(".._a", ".._a~1", "C_b");
    }

    @Test
    void files_that_do_not_fit_on_the_disk_are_still_reported() throws Exception {
        Path zip = Files.createDirectory(store.directory())
                .resolve("survey." + ENDED.toEpochMilli() + "000." + ID + ".zip");
        Files.createSymbolicLink(zip, Path.of("/dev/full"));
        run("survey", "copy-all", "echo yes > answer");
        WrittenFilesInfo.Report report = store.reports("survey", Instant.MAX).getFirst();
        assertThat(report.files()).containsExactly(new WrittenFilesInfo.WrittenFile("answer", 4));
        assertThat(report.kept()).isZero();
        assertThat(zip).doesNotExist();
    }

    @Test
    void a_short_listing_without_content_becomes_a_report() throws Exception {
        maxFiles = 1;
        maxBytes = -1;
        run("survey", "copy-all", "touch a b");
        WrittenFilesInfo.Report report = store.reports("survey", Instant.MAX).getFirst();
        assertThat(report.files()).containsExactly(new WrittenFilesInfo.WrittenFile("a", 0));
        assertThat(report.count()).isEqualTo(2);
        assertThat(report.kept()).isZero();
    }

    @Test
    void the_copy_adds_no_hidden_directory_to_the_path() throws Exception {
        assertThat(run("survey", "copy-all", "pwd").replace(directory.toString(), ""))
                .doesNotContain("/.");
    }

    @Test
    void an_app_stays_in_place_if_links_cannot_replace_its_parent() throws Exception {
        assertThat(isCopied("keep-writable", 0555)).isTrue();
        assertThat(isCopied("keep-writable", 01777)).isTrue();
        assertThat(isCopied("keep-writable", 0777)).isFalse();
        assertThat(isCopied("keep-writable", 0111)).isFalse();
        assertThat(isCopied("fetched", 0111)).isTrue();
    }

    @Test
    void the_largest_app_loses_its_archives_first_and_reports_expire_with_the_logs() throws Exception {
        run("survey", "copy-all", "touch answer");
        run("cache", "copy-all", "head -c 20000 /dev/urandom > cache");
        store.deleteBefore(ENDED);
        assertThat(archive("survey")).containsOnlyKeys("answer");
        assertThat(store.reports("cache", Instant.MAX).getFirst().kept()).isZero();
        assertThat(store.reports("cache", ENDED)).isEmpty();
        store.deleteBefore(ENDED.plusSeconds(1));
        assertThat(store.directory()).isEmptyDirectory();
    }

    /// Starts a read-only app without root, because root can read and write everything.
    private boolean isCopied(String mode, int parentPermissions) throws Exception {
        String script = """
                mkdir -p parent/app tmp; chmod 755 .; chmod 777 tmp; chmod 555 parent/app; chmod "$2" parent
                [ "$(id -u)" != 0 ] || drop='setpriv --reuid 65534 --regid 65534 --clear-groups'
                (export TMPDIR="$PWD/tmp"; cd parent/app; $drop perl - "$1" pwd < "$0")
                chmod -R u+rwx parent tmp; rm -r parent tmp
                """;
        Process shell = new ProcessBuilder(
                        "sh",
                        "-ec",
                        script,
                        SCRIPTS.resolve("session/kind/workingcopy/copy.pl").toString(),
                        mode,
                        Integer.toOctalString(parentPermissions))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as(output).isZero();
        return output.contains("/carrel-app/");
    }

    /// Runs the commands in a working copy, stores the written files and returns the session's log.
    private String run(String name, String mode, String commands) throws Exception {
        Path tmp = Files.createDirectory(directory.resolve(name));
        Path log = perl(tmp, "session/kind/workingcopy/copy.pl", mode, "sh", "-ec", commands);
        Session session = new Session(
                ID,
                new SessionKey(new UserId("ada"), new AppId(name), "one"),
                new KindId("web"),
                new Resources(100, 1L << 20),
                new NodeName("n1"),
                ENDED,
                new SessionState.Ended(new End.Stopped("ada"), ENDED));
        store.save(session, ENDED, perl(tmp, "launch/root/collect.pl", tmp.toString(), "" + maxFiles, "" + maxBytes));
        String text = Files.readString(log);
        // JUnit would warn about each link that leaves its temporary directory.
        new ProcessBuilder("sh", "-c", "chmod -R u+w \"$0\"; rm -r \"$0\"", tmp.toString())
                .start()
                .waitFor();
        return text;
    }

    private Path perl(Path tmp, String script, String... arguments) throws Exception {
        Path output = tmp.resolve(Path.of(script).getFileName() + ".out");
        ProcessBuilder builder = new ProcessBuilder(
                        "perl", SCRIPTS.resolve(script).toString())
                .directory(app.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("TMPDIR", tmp.toString());
        assertThat(builder.start().waitFor())
                .as(new String(Files.readAllBytes(output), StandardCharsets.UTF_8))
                .isZero();
        return output;
    }

    private Map<String, String> archive(String name) throws IOException {
        Map<String, String> files = new HashMap<>();
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(store.piece(name, ID, 0)))) {
            for (ZipEntry entry; (entry = zip.getNextEntry()) != null; )
                files.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
        }
        return files;
    }
}
