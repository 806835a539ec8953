package org.carrel.feature.files.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.zip.Zip64Mode;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.feature.files.service.FileManager.Created;
import org.carrel.feature.files.service.FileManager.Place;
import org.carrel.launch.storage.FileWorkers;
import org.carrel.support.LoopDisk;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Copies, unpacks and restores with the real worker.
class FileManagerTest {
    /// The offsets of fields in an entry of a ZIP archive's central directory.
    private static final int FLAGS_AND_METHOD = 8;

    private static final int CRC = 16;
    private static final int SIZE = 24;

    @TempDir
    Path directory;

    private FilesFixture fixture;
    private FileManager manager;
    private AccountId ada;
    private Path home;

    @BeforeEach
    void open() throws Exception {
        fixture = new FilesFixture(directory);
        manager = fixture.manager();
        ada = fixture.account("ada");
        home = fixture.home("ada");
    }

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void a_copy_takes_a_free_name_and_reports_links() throws Exception {
        Files.createSymbolicLink(write("work/a.tar.gz", "a").resolveSibling("link"), Path.of("a.tar.gz"));
        assertThat(manager.copy(at("work/a.tar.gz"), at("work")).path().value()).isEqualTo("work/a (2).tar.gz");
        assertThat(skipped(manager.copy(at("work"), at("")))).containsExactly("LINK link");
        assertThat(filesIn("work (2)")).containsExactly("a (2).tar.gz", "a.tar.gz");
        assertThatThrownBy(() -> manager.copy(at("work"), at("work/sub"))).hasMessageContaining("into itself");
    }

    @Test
    void a_long_name_is_shortened_between_characters() throws Exception {
        assertThat(FreeName.ofFile(HomePath.ROOT, "😀".repeat(63) + ".R")
                        .claim("x", _ -> {})
                        .value())
                .isEqualTo("😀".repeat(62) + " (x).R");
    }

    @Test
    void tiny_files_and_implied_folders_count_toward_the_quota() throws Exception {
        for (String name : List.of("a", "b", "c", "d")) write("work/" + name, "x");
        zip("UTF-8", "a/b/c/d");
        fixture.limitWith(new WriteLimits() {
            @Override
            public long remainingBytes(AccountId account) {
                return 3 * 4096;
            }
        });
        assertThatThrownBy(() -> manager.copy(at("work"), at(""))).hasMessageContaining("quota");
        assertThatThrownBy(this::unpack).hasMessageContaining("quota");
        assertThat(home.toFile().list()).containsExactlyInAnyOrder("work", "data.zip");
    }

    @Test
    void an_archive_from_macos_gets_composed_names_and_keeps_an_existing_folder() throws Exception {
        Path mine = write("Thèse/été.R", "mine");
        zip("UTF-8", "The\u0300se/", "The\u0300se/e\u0301te\u0301.R", "The\u0300se/.DS_Store", "__MACOSX/._x");
        assertThat(skipped(unpack())).isEmpty();
        assertThat(filesIn("Thèse (2)")).containsExactly("été.R");
        assertThat(mine).hasContent("mine");
    }

    @Test
    void an_archive_from_windows_has_a_code_page_and_backslashes() throws Exception {
        zip("IBM850", "Données\\vide\\", "Données\\Øl.csv", "lisez-moi");
        unpack();
        assertThat(filesIn("data")).containsExactly("Données/Øl.csv", "lisez-moi");
        assertThat(home.resolve("data/Données/vide")).isEmptyDirectory();
        // The second byte of this character is a backslash.
        assertThat(ZipNames.decode("表".getBytes(Charset.forName("windows-31j")), ByteBuffer.allocate(0), Locale.JAPAN))
                .isEqualTo("表");
    }

    @Test
    void zip64_deflate64_and_unicode_fields_are_read() throws Exception {
        // Without long repetitions, Deflate is also valid Deflate64.
        byte[] content = new byte[200_000];
        new Random(1).nextBytes(content);
        try (var zip = new ZipArchiveOutputStream(home.resolve("data.zip"))) {
            zip.setUseZip64(Zip64Mode.Always);
            zip.setEncoding("IBM866");
            zip.setCreateUnicodeExtraFields(ZipArchiveOutputStream.UnicodeExtraFieldPolicy.ALWAYS);
            zip.putArchiveEntry(new ZipArchiveEntry("данные"));
            zip.write(content);
            zip.closeArchiveEntry();
        }
        changeLastEntry(FLAGS_AND_METHOD, 9 << 16);
        unpack();
        assertThat(Arrays.mismatch(Files.readAllBytes(home.resolve("data/данные")), content))
                .isEqualTo(-1);
    }

    @Test
    void links_escaping_names_and_duplicates_are_left_out_and_named() throws Exception {
        zip("UTF-8", "../up", "..\\back", "/absolute", "C:\\drive", "link", "link/x", "a", "./a", "a/below");
        assertThat(skipped(unpack()))
                .containsExactly(
                        "INVALID_NAME ../up",
                        "INVALID_NAME ../back",
                        "INVALID_NAME /absolute",
                        "INVALID_NAME C:/drive",
                        "LINK link",
                        "DUPLICATE a",
                        "DUPLICATE a/below");
        assertThat(filesIn("")).containsExactly("data.zip", "data/a", "data/link/x");
        assertThat(home.resolve("data/a")).hasContent("a");
    }

    @Test
    void an_empty_folder_with_the_name_of_a_file_in_the_same_archive_is_named() throws Exception {
        zip("UTF-8", "a", "a/", "b/");
        assertThat(skipped(unpack())).containsExactly("DUPLICATE a");
    }

    @Test
    void an_archive_does_not_become_a_hidden_folder() throws Exception {
        zip("UTF-8", ".jupyter/a");
        unpack();
        assertThat(filesIn("")).containsExactly("data.zip", "data/.jupyter/a");
    }

    @Test
    void a_worker_sends_no_failure_after_the_last_request() throws Exception {
        var spec =
                new FileWorkers.Spec(ada.originalName(), ada, FileWorkers.Access.READ, Instant.EPOCH, Optional.empty());
        var output = new ByteArrayOutputStream();
        assertThat(fixture.workers.runWorker(spec, InputStream.nullInputStream(), output))
                .isTrue();
        assertThat(output.size()).isZero();
    }

    @Test
    void a_refused_archive_leaves_nothing() throws Exception {
        assertRefused(SIZE, Integer.MAX_VALUE, "would expand to 2048 MiB");
        assertRefused(SIZE, 1, "damaged");
        assertRefused(CRC, 0, "damaged");
        assertRefused(FLAGS_AND_METHOD, 1, "password");
        assertRefused(FLAGS_AND_METHOD, 14 << 16, "compression method");
        write("data.zip", "<html>Sign in to download this file</html>");
        assertThatThrownBy(this::unpack).hasMessageContaining("not a ZIP archive");
    }

    @Test
    void a_worker_of_an_earlier_version_asks_for_an_upgrade() {
        fixture.workers = (_, _, to) -> {
            Frame.of(Frame.FAILURE, "DENIED").writeTo(to);
            return true;
        };
        assertThatThrownBy(this::unpack).hasMessageContaining("upgraded");
    }

    @Test
    void each_restore_keeps_the_file_that_it_replaces() throws Exception {
        Path file = Files.setAttribute(write("a.R", "saved"), "unix:mode", 0644);
        var version = new FileSource.Snapshot(new NodeName("n1"), fixture.snapshot("ada"));
        for (String text : List.of("first", "second")) {
            write("a.R", text);
            manager.restore(ada, new HomePath("a.R"), version);
        }
        assertThat(filesIn("")).hasSize(3);
        assertThat(file).hasContent("saved");
        assertThat(Files.getAttribute(file, "unix:mode")).isEqualTo(0100644);
        assertThat(home.resolve("a (before restore).R")).hasContent("first");
        assertThat(home.resolve("a (before restore 2).R")).hasContent("second");
    }

    @Test
    void the_first_version_can_be_restored_after_later_snapshots() throws Exception {
        Path file = write("a.R", "first");
        fixture.snapshot("ada");
        var listed = fixture.files().versions(ada, new HomePath("a.R")).items();
        for (String text : List.of("the second", "and the third")) {
            write("a.R", text);
            fixture.snapshot("ada");
        }
        restore("a.R", listed.getFirst().source());
        assertThat(file).hasContent("first");
    }

    @Test
    void a_replica_that_the_home_has_left_behind_keeps_its_time_as_a_snapshot() throws Exception {
        Path file = write("a.R", "first");
        Instant copied = fixture.snapshot("ada");
        fixture.retireReplica("ada", copied.plusSeconds(3 * 86_400));
        Files.delete(file);
        var version = manager.deleted(ada, HomePath.ROOT).items().getFirst();
        assertThat(version.at()).isEqualTo(copied);
        restore("a.R", version.source());
        assertThat(file).hasContent("first");
    }

    @Test
    void a_version_that_is_listed_before_the_new_label_is_written_keeps_its_files() throws Exception {
        write("other", "other");
        fixture.snapshot("ada");
        Path label = home.resolveSibling(".labels/.replica.ada");
        byte[] earlierLabel = Files.readAllBytes(label);
        Path file = write("a.R", "new");
        fixture.snapshot("ada");
        byte[] laterLabel = Files.readAllBytes(label);
        Files.write(label, earlierLabel);
        var listed = fixture.files().versions(ada, new HomePath("a.R")).items();
        Files.write(label, laterLabel);
        Files.delete(file);
        restore("a.R", listed.getFirst().source());
        assertThat(file).hasContent("new");
    }

    @Test
    void a_running_worker_keeps_its_version_when_the_replica_is_replaced() throws Exception {
        write("a.R", "first");
        fixture.snapshot("ada");
        FileRouter router = ((ClusterFiles) fixture.files()).router();
        NodeFiles node = router.nodes().at(new NodeName("n1")).api(NodeFiles.class);
        try (WorkerConnection worker = router.openVersions(ada, node)) {
            worker.startInteractive("browse");
            Files.move(home.resolve("a.R"), home.resolve("b.R"));
            fixture.snapshot("ada");
            assertThat(worker.request(HomePath.ROOT).entry().path().value()).isEqualTo("a.R");
        }
    }

    @Test
    void a_worker_that_starts_just_after_an_update_reads_the_former_replica() throws Exception {
        Path file = write("a.R", "newer");
        Instant time = fixture.snapshot("ada");
        // The node still lists the replica with this time, as it does just before an update.
        Path former = Files.createDirectories(home.resolveSibling(".replica.ada/former/" + time.toEpochMilli()));
        Files.writeString(former.resolve("a.R"), "listed");
        Files.delete(file);
        restore("a.R", new FileSource.Snapshot(new NodeName("n1"), time));
        assertThat(file).hasContent("listed");
    }

    @Test
    void a_restored_folder_has_its_links() throws Exception {
        Path link = Files.createSymbolicLink(write("work/v2.csv", "rows").resolveSibling("rows"), Path.of("v2.csv"));
        Path outside = Files.createSymbolicLink(home.resolve("work/python"), Path.of("/nowhere/python3"));
        var version = new FileSource.Snapshot(new NodeName("n1"), fixture.snapshot("ada"));
        fixture.files().delete(ada, new HomePath("work"));
        for (int i = 0; i < 2; i++)
            assertThat(skipped(restore("work", version))).isEmpty();
        assertThat(link).isSymbolicLink().hasContent("rows");
        assertThat(Files.readSymbolicLink(outside)).hasToString("/nowhere/python3");
    }

    @Test
    void a_deleted_link_is_listed_and_restored_but_replaces_nothing() throws Exception {
        Path link = Files.createSymbolicLink(write("v2.csv", "rows").resolveSibling("rows"), Path.of("v2.csv"));
        fixture.snapshot("ada");
        Files.delete(link);
        var version = manager.deleted(ada, HomePath.ROOT).items().getFirst().source();
        restore("rows", version);
        assertThat(link).isSymbolicLink().hasContent("rows");
        assertThatThrownBy(() -> restore("rows", version)).isInstanceOf(FileFailure.class);
        Files.delete(link);
        Files.writeString(link, "now a file");
        assertThatThrownBy(() -> restore("rows", version)).hasMessageContaining("already exists");
    }

    @Test
    void a_restore_names_the_files_whose_place_is_taken_and_follows_no_link() throws Exception {
        for (String name : List.of("work/same", "work/data/a", "other/b")) write(name, "old");
        var version = new FileSource.Snapshot(new NodeName("n1"), fixture.snapshot("ada"));
        fixture.files().delete(ada, new HomePath("work/data"));
        Files.createSymbolicLink(home.resolve("work/data"), Path.of("../other"));
        assertThat(skipped(restore("work", version))).containsExactly("DUPLICATE data", "DUPLICATE data/a");
        assertThat(filesIn("other")).containsExactly("b");
    }

    @Test
    void a_restore_says_that_its_version_is_incomplete_even_after_a_later_snapshot() throws Exception {
        write("work/a", "a");
        var first = new FileSource.Snapshot(new NodeName("n1"), fixture.snapshot("ada"));
        // The tests may run as root, who can read every file.
        Path replica = home.resolveSibling(".replica.ada");
        Object inode = Files.getAttribute(replica.resolve("files"), "unix:ino");
        Files.createFile(Files.createDirectory(replica.resolve("incomplete")).resolve(inode.toString()));
        assertThat(isIncomplete(first)).isTrue();
        var second = new FileSource.Snapshot(new NodeName("n1"), fixture.snapshot("ada"));
        assertThat(isIncomplete(first)).isTrue();
        assertThat(isIncomplete(second)).isFalse();
    }

    private boolean isIncomplete(FileSource.Snapshot version) throws Exception {
        return manager.restore(ada, new HomePath("work"), version).isVersionIncomplete();
    }

    @Test
    void a_restore_names_an_empty_folder_whose_place_a_file_has_taken() throws Exception {
        Path empty = Files.createDirectory(write("work/a", "a").resolveSibling("results"));
        var version = new FileSource.Snapshot(new NodeName("n1"), fixture.snapshot("ada"));
        Files.delete(empty);
        write("work/results", "mine");
        assertThat(skipped(restore("work", version))).containsExactly("DUPLICATE results");
        assertThat(home.resolve("work/results")).hasContent("mine");
    }

    @Test
    void a_worker_of_an_earlier_version_gets_no_link_and_the_restore_says_so() throws Exception {
        Files.createSymbolicLink(write("work/a", "a").resolveSibling("link"), Path.of("a"));
        var version = new FileSource.Snapshot(new NodeName("n1"), fixture.snapshot("ada"));
        fixture.files().delete(ada, new HomePath("work"));
        FileWorkers real = fixture.workers;
        fixture.workers = (spec, from, to) -> {
            if (spec.access() != FileWorkers.Access.RESTORE) return real.runWorker(spec, from, to);
            // Without the last argument, the worker responds as that of 0.17.0 does.
            Frame.read(from);
            var request = new ByteArrayOutputStream();
            Frame.of(Frame.REQUEST, "add", "work", 1000).writeTo(request);
            return real.runWorker(
                    spec, new SequenceInputStream(new ByteArrayInputStream(request.toByteArray()), from), to);
        };
        assertThat(skipped(restore("work", version))).containsExactly("LINK link");
        assertThat(filesIn("work")).containsExactly("a");
    }

    /// A new type of entry must either arrive or be reported.
    @Test
    void every_type_of_entry_is_added_or_reported() throws Exception {
        for (FileEntry.Type type : FileEntry.Type.values()) {
            var entry = new FileEntry(new HomePath(type.name()), type, 0, Instant.EPOCH, false);
            var unsent = new ArrayDeque<>(List.of(new FileEntries.Item(entry, InputStream.nullInputStream())));
            var added = fixture.files().addTree(ada, HomePath.ROOT, () -> Optional.ofNullable(unsent.poll()));
            assertThat(added.skipped()).as(type.name()).hasSize(Files.exists(home.resolve(type.name())) ? 0 : 1);
        }
    }

    @Test
    void a_restore_that_fails_at_either_rename_leaves_the_file_as_it_was() throws Exception {
        write("a.R", "saved");
        var version = new FileSource.Snapshot(new NodeName("n1"), fixture.snapshot("ada"));
        Path file = write("a.R", "current");
        FileWorkers real = fixture.workers;
        for (int failing : List.of(2, 1)) {
            AtomicInteger changes = new AtomicInteger();
            fixture.workers = (spec, from, to) -> {
                if (spec.access() == FileWorkers.Access.CHANGE && changes.incrementAndGet() == failing)
                    throw new IOException("the node is busy");
                return real.runWorker(spec, from, to);
            };
            assertThatThrownBy(() -> manager.restore(ada, new HomePath("a.R"), version))
                    .hasMessageContaining("busy");
            assertThat(filesIn("")).containsExactly("a.R");
            assertThat(file).hasContent("current");
        }
    }

    @Test
    void free_names_do_not_run_out() throws Exception {
        Set<HomePath> taken = new HashSet<>();
        for (int i = 0; i < 110; i++)
            FreeName.ofFile(HomePath.ROOT, "a.R").claim("before restore", path -> {
                if (!taken.add(path)) throw new FileFailure(FileFailure.Reason.EXISTS);
            });
        assertThat(taken).hasSize(110);
    }

    @Test
    @Needs({Needs.Thing.ROOT, Needs.Thing.LOOP_DEVICE})
    void unpacking_onto_a_full_disk_leaves_nothing() throws Exception {
        try (var zip = new ZipArchiveOutputStream(home.resolve("data.zip"))) {
            for (int i = 0; i < 8; i++) {
                zip.putArchiveEntry(new ZipArchiveEntry("file" + i));
                zip.write("x".repeat(1 << 20).getBytes(StandardCharsets.UTF_8));
                zip.closeArchiveEntry();
            }
        }
        try (LoopDisk disk = new LoopDisk(home.resolve("disk"), 4)) {
            assertThatThrownBy(() -> manager.unpack(at("data.zip"), at("disk"), Locale.FRANCE))
                    .isInstanceOfSatisfying(
                            FileFailure.class, it -> assertThat(it.reason()).isEqualTo(FileFailure.Reason.DISK_FULL));
            assertThat(disk.at().toFile().list()).containsExactly("lost+found");
        }
    }

    @Test
    void a_node_that_stops_while_unpacking_leaves_only_whole_files_in_a_marked_folder() throws Exception {
        zip("UTF-8", "first", "second");
        FileWorkers real = fixture.workers;
        fixture.workers = (spec, from, to) -> {
            if (spec.access() != FileWorkers.Access.RESTORE) return real.runWorker(spec, from, to);
            fixture.workers = (_, _, _) -> false;
            Frame.of(Frame.RESULT).writeTo(to);
            // The request, the first file's entry, data and end, and the second file without its end.
            var sent = new ByteArrayOutputStream();
            for (int i = 0; i < 6; i++) Frame.read(from).writeTo(sent);
            return real.runWorker(spec, new ByteArrayInputStream(sent.toByteArray()), OutputStream.nullOutputStream());
        };
        assertThatThrownBy(this::unpack).isInstanceOf(IOException.class);
        fixture.workers = real;
        unpack();
        assertThat(home.resolve("data (incomplete)").toFile().list()).isSubsetOf("first");
        assertThat(filesIn("data")).containsExactly("first", "second");
    }

    @Test
    void deleted_files_are_found_in_subfolders_with_their_newest_version() throws Exception {
        for (String name : List.of("early", "0/é", "0/z", "0/late", "gone/a", ".cache/x")) write(name, "old");
        fixture.snapshot("ada");
        Files.delete(home.resolve("early"));
        write("0/late", "newer");
        fixture.snapshot("ada");
        for (String name : List.of("0/late", "0/z", "gone/a", "gone", ".cache/x")) Files.delete(home.resolve(name));
        fixture.addAbsentNode("n9");
        FileManager.Deleted deleted = manager.deleted(ada, HomePath.ROOT);
        assertThat(deleted.items())
                .extracting(it -> it.entry().path().value())
                .containsExactly("0/late", "0/z", "early", "gone");
        assertThat(deleted.isComplete()).isTrue();
        assertThat(deleted.silent()).containsExactly("n9");
        manager.restore(ada, new HomePath("0/late"), deleted.items().getFirst().source());
        assertThat(home.resolve("0/late")).hasContent("newer");
    }

    @Test
    void deleted_files_are_found_in_a_folder_whose_name_a_file_has_taken() throws Exception {
        write("work/sub/lost", "old");
        fixture.snapshot("ada");
        fixture.files().delete(ada, new HomePath("work/sub"));
        write("work/sub", "now a file");
        assertThat(deletedPaths()).containsExactly("work/sub/lost");
        fixture.snapshot("ada");
        assertThat(deletedPaths()).containsExactly("work/sub/lost");
    }

    private List<String> deletedPaths() throws Exception {
        return manager.deleted(ada, HomePath.ROOT).items().stream()
                .map(it -> it.entry().path().value())
                .toList();
    }

    private void assertRefused(int field, int value, String message) throws IOException {
        zip("UTF-8", "first", "second");
        changeLastEntry(field, value);
        assertThatThrownBy(this::unpack).hasMessageContaining(message);
        assertThat(home.toFile().list()).containsExactly("data.zip");
    }

    /// Writes `data.zip` with data descriptors and without the flag for UTF-8. Each file contains its name.
    private void zip(String encoding, String... names) throws IOException {
        try (var zip = new ZipArchiveOutputStream(Files.newOutputStream(home.resolve("data.zip")))) {
            zip.setEncoding(encoding);
            zip.setUseLanguageEncodingFlag(false);
            for (String name : names) {
                // The library would replace the backslashes.
                ZipArchiveEntry entry = new ZipArchiveEntry(name) {
                    @Override
                    public String getName() {
                        return name;
                    }
                };
                if (name.equals("link")) entry.setUnixMode(0120777);
                zip.putArchiveEntry(entry);
                zip.write(name.getBytes(StandardCharsets.UTF_8));
                zip.closeArchiveEntry();
            }
        }
    }

    private void changeLastEntry(int field, int value) throws IOException {
        byte[] bytes = Files.readAllBytes(home.resolve("data.zip"));
        int header = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("PK\1\2");
        ByteBuffer.wrap(bytes).putInt(header + field, Integer.reverseBytes(value));
        Files.write(home.resolve("data.zip"), bytes);
    }

    private Created restore(String path, FileSource.Snapshot version) throws Exception {
        return manager.restore(ada, new HomePath(path), version).created();
    }

    private Created unpack() throws Exception {
        return manager.unpack(at("data.zip"), at(""), Locale.FRANCE);
    }

    private static List<String> skipped(Created created) {
        assertThat(created.skippedCount()).isEqualTo(created.skipped().size());
        return created.skipped().stream()
                .map(it -> it.cause() + " " + it.name())
                .toList();
    }

    private Place at(String path) {
        return new Place(ada, Optional.empty(), new HomePath(path));
    }

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(home.resolve(name).getParent());
        return Files.writeString(home.resolve(name), text);
    }

    private List<String> filesIn(String folder) throws IOException {
        Path top = home.resolve(folder);
        try (Stream<Path> all = Files.walk(top)) {
            return all.filter(it -> !Files.isDirectory(it))
                    .map(it -> top.relativize(it).toString())
                    .sorted()
                    .toList();
        }
    }
}
