package org.carrel.feature.files.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.feature.files.api.FileSource.HOME;
import static org.carrel.feature.files.api.HomePath.ROOT;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.AccountFiles;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileFailure.Reason;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.FileTree;
import org.carrel.feature.files.api.HomePath;
import org.carrel.feature.files.api.WriteLimits;
import org.carrel.launch.storage.FileWorkers;
import org.carrel.support.LoopDisk;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the file operations with the real worker.
class AccountFilesTest {
    @TempDir
    Path directory;

    private FilesFixture fixture;
    private AccountFiles files;
    private AccountId ada;
    private Path home;

    @BeforeEach
    void open() throws Exception {
        fixture = new FilesFixture(directory, Duration.ZERO);
        files = fixture.files();
        ada = fixture.account("ada");
        home = fixture.home("ada");
    }

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void the_list_of_versions_names_the_nodes_that_did_not_respond() throws Exception {
        assertThat(files.versions(ada, path("missing")).silent()).isEmpty();
        fixture.addAbsentNode("n9");
        assertThat(files.versions(ada, path("missing")).silent()).containsExactly("n9");
    }

    @Test
    void only_a_change_creates_a_home() throws Exception {
        AccountId bob = fixture.account("bob");
        assertThat(files.list(bob, ROOT, HOME, "", 10).entries()).isEmpty();
        assertThat(files.measure(bob, ROOT).bytes()).isZero();
        assertThat(files.versions(bob, ROOT).items()).isEmpty();
        assertThat(home.resolveSibling("bob")).doesNotExist();
        files.createFolder(bob, path("a/b"));
        assertThat(home.resolveSibling("bob/a/b")).isDirectory();
    }

    @Test
    void a_file_that_is_larger_than_all_buffers_survives() throws Exception {
        byte[] bytes = new byte[3_000_001];
        new Random(1).nextBytes(bytes);
        files.write(ada, path("0/1"), false, out -> out.write(bytes));
        try (InputStream in = files.read(ada, path("0/1"), HOME)) {
            assertThat(Arrays.mismatch(in.readAllBytes(), bytes)).isEqualTo(-1);
        }
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        assertThat(files.pack(ada, archive)).isEmpty();
        assertThat(archive.size()).isGreaterThan(bytes.length);
    }

    @Test
    void every_name_can_be_listed_in_pages_and_deleted() throws Exception {
        shell(
                "mkdir z; for n in 'a\\nb' 'B \\303\\274' 'c\\377' 'd\\357\\277\\275'; do touch \"$(printf \"$n\")\"; done");
        List<String> names = new ArrayList<>();
        for (Optional<String> after = Optional.of(""); after.isPresent(); ) {
            AccountFiles.Page page = files.list(ada, ROOT, HOME, after.get(), 1);
            names.add(page.entries().getFirst().path().value());
            after = page.next();
        }
        assertThat(names).containsExactly("z", "a\nb", "B ü", "c\uFFFDff", "d\uFFFDef\uFFFDbf\uFFFDbd");
        for (String name : names) files.delete(ada, path(name));
        assertThat(tree(HOME))
                .as("an empty home would be recovered from its replica")
                .containsExactly("FOLDER .carrel");
    }

    @Test
    void a_path_cannot_leave_the_home() {
        for (String invalid : List.of(
                "..", "/a", "a//b", "a/./b", "a\0", "\uFFFD2e\uFFFD2e", "a\uFFFD2fb", "\uFFFD", "x".repeat(256)))
            assertThatThrownBy(() -> path(invalid)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void links_and_fifos_are_never_opened() throws Exception {
        Path secret = Files.writeString(fixture.home("bob").resolve("secret"), "secret");
        shell("ln -s ../bob out; ln -s ../bob/secret link; mkfifo fifo");
        for (String name : List.of("out/secret", "link", "fifo")) {
            assertFails(Reason.WRONG_TYPE, () -> files.read(ada, path(name), HOME));
            assertFails(Reason.WRONG_TYPE, () -> write(name, "x"));
        }
        assertFails(Reason.WRONG_TYPE, () -> files.readTree(ada, path("out"), HOME));
        assertFails(Reason.WRONG_TYPE, () -> files.delete(ada, path("out/secret")));
        assertFails(Reason.WRONG_TYPE, () -> files.rename(ada, path("out/secret"), path("mine")));
        assertThat(tree(HOME)).containsExactlyInAnyOrder("LINK out", "LINK link", "OTHER fifo");
        files.delete(ada, path("out"));
        assertThat(secret).hasContent("secret");
    }

    @Test
    void a_failed_upload_leaves_nothing() throws Exception {
        write("old", "old");
        IOException failure = new IOException("connection lost");
        for (String name : List.of("old", "new/file"))
            assertThatThrownBy(() -> files.write(ada, path(name), true, out -> {
                        out.write(new byte[1 << 20]);
                        throw failure;
                    }))
                    .isSameAs(failure);
        assertThat(tree(HOME)).containsExactly("FILE old");
        assertThat(home.resolve("old")).hasContent("old");
    }

    @Test
    void nothing_is_replaced_without_permission() throws Exception {
        write("b", "b");
        assertFails(
                Reason.EXISTS,
                () -> files.write(ada, path("a"), false, _ -> Files.writeString(home.resolve("a"), "from a session")));
        assertFails(Reason.EXISTS, () -> files.rename(ada, path("b"), path("a")));
        assertFails(Reason.EXISTS, () -> files.createFolder(ada, path("a")));
        assertFails(Reason.DENIED, () -> files.delete(ada, ROOT));
        files.rename(ada, path("a"), path("c"));
        assertThat(home.resolve("c")).hasContent("from a session");
    }

    @Test
    void an_added_tree_keeps_existing_work() throws Exception {
        shell(
                "mkdir -p from/sub from/link to other; for f in a sub/b link/c; do echo new > from/$f; done; echo mine > to/a; ln -s ../other to/link");
        try (FileTree tree = files.readTree(ada, path("from"), HOME)) {
            var blocked = List.of(
                    new AccountFiles.Skipped("link", AccountFiles.Skipped.Cause.DUPLICATE),
                    new AccountFiles.Skipped("link/c", AccountFiles.Skipped.Cause.DUPLICATE));
            assertThat(files.addTree(ada, path("to"), tree)).isEqualTo(new AccountFiles.Added(1, 2, blocked));
        }
        assertThat(home.resolve("to/a")).hasContent("mine");
        assertThat(home.resolve("to/sub/b")).hasContent("new");
        assertThat(home.resolve("other")).isEmptyDirectory();
    }

    @Test
    @Needs({Needs.Thing.ROOT, Needs.Thing.LOOP_DEVICE})
    void an_added_tree_survives_a_power_cut() throws Exception {
        Files.writeString(Files.createDirectories(home.resolve("from/sub")).resolve("a"), "work");
        try (LoopDisk disk = new LoopDisk(home.resolve("disk"))) {
            try (var tree = files.readTree(ada, path("from"), HOME)) {
                files.addTree(ada, path("disk/to"), tree);
            }
            disk.cutPower();
            assertThat(home.resolve("disk/to/sub/a")).hasContent("work");
        }
    }

    @Test
    void the_quota_stops_an_endless_upload() {
        fixture.limitWith(new WriteLimits() {
            @Override
            public long remainingBytes(AccountId account) {
                return 100_000;
            }
        });
        assertFails(
                Reason.OVER_QUOTA,
                () -> files.write(ada, path("a"), false, out -> {
                    while (true) out.write(new byte[8192]);
                }));
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void the_node_that_writes_stops_an_endless_upload_at_the_reserve() {
        AtomicLong spareBytes = new AtomicLong(500_000);
        fixture.disk = (_, _) -> bytes -> spareBytes.addAndGet(-bytes) >= 0;
        assertFails(
                Reason.DISK_FULL,
                () -> files.write(ada, path("a"), false, out -> {
                    while (true) out.write(new byte[8192]);
                }));
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void a_user_who_gets_no_space_can_still_rename_and_delete() throws Exception {
        write("from/a", "old");
        fixture.disk = (_, isUrgent) -> _ -> isUrgent;
        assertFails(Reason.DISK_FULL, () -> write("from/a", "new"));
        try (FileTree tree = files.readTree(ada, path("from"), HOME)) {
            assertFails(Reason.DISK_FULL, () -> files.addTree(ada, path("to"), tree));
        }
        files.forDeadline().write(ada, path("collected"), false, out -> out.write('x'));
        files.rename(ada, path("from/a"), path("b"));
        assertThat(home.resolve("b")).hasContent("old");
        files.delete(ada, path("b"));
        assertThat(home.resolve("b")).doesNotExist();
    }

    @Test
    void deep_and_closed_folders_are_measured_and_deleted() throws Exception {
        shell(
                "mkdir top; cd top; truncate -s 10G sparse; perl -e 'for (1..30) { mkdir q(x) x 200; chdir q(x) x 200 } open F, q(>a); print F pack q(N), rand 2**32 for 1..250000; link q(a), q(b)'; chmod 0 .");
        AccountFiles.Usage usage = files.measure(ada, ROOT);
        assertThat(usage.bytes()).isBetween(1_000_000L, 1_500_000L);
        assertThat(usage.isComplete()).isTrue();
        assertThat(usage.largest().getFirst().bytes()).isEqualTo(usage.bytes());
        assertThat(Files.getPosixFilePermissions(home.resolve("top"))).isEmpty();
        shell("chmod 700 top; rm top/sparse");
        assertThat(tree(HOME).getLast()).startsWith("UNREADABLE");
        files.delete(ada, path("top"));
        assertThat(home.resolve("top")).doesNotExist();
    }

    @Test
    void a_storage_has_files_like_a_user() throws Exception {
        AccountId storage =
                fixture.users.ofHome(Owner.Role.STORAGE.of("course.1")).orElseThrow();
        files.write(storage, path("a"), false, out -> out.write('x'));
        assertThat(files.read(storage, path("a"), HOME)).hasContent("x");
    }

    @Test
    void one_users_transfers_block_only_that_users_transfers() throws Exception {
        shell("truncate -s 10G sparse");
        List<InputStream> downloads = new ArrayList<>();
        for (int i = 0; i < OperationPermits.MAX_TRANSFERS_PER_HOME; i++)
            downloads.add(files.read(ada, path("sparse"), HOME));
        assertFails(Reason.UNAVAILABLE, () -> write("a", "a"));
        files.createFolder(fixture.account("bob"), path("a"));
        assertThat(files.measure(ada, ROOT).isComplete()).isTrue();
        assertThat(files.list(ada, ROOT, HOME, "", 10).entries()).hasSize(1);
        files.forDeadline()
                .write(
                        ada,
                        path("archive"),
                        false,
                        _ -> files.forDeadline().readTree(ada, ROOT, HOME).close());
        for (InputStream download : downloads) download.close();
        write("a", "a");
    }

    @Test
    void earlier_versions_are_restored() throws Exception {
        write("work/a", "first");
        shell("truncate -s 4M work/sparse");
        fixture.snapshot("ada");
        fixture.snapshot("ada");
        FileSource.Snapshot folder =
                files.versions(ada, path("work")).items().getFirst().source();
        write("work/a", "the second");
        files.delete(ada, path("work/sparse"));
        fixture.snapshot("ada");
        fixture.manager().restore(ada, path("work"), folder);
        assertThat(home.resolve("work/a")).hasContent("the second");
        assertThat(home.resolve("work/sparse")).hasSize(4 << 20);
        assertThat(files.measure(ada, ROOT).bytes()).isLessThan(1 << 20);
        List<AccountFiles.Version> versions =
                files.versions(ada, path("work/a")).items();
        assertThat(versions).hasSize(2);
        fixture.manager().restore(ada, path("work/a"), versions.getLast().source());
        assertThat(home.resolve("work/a")).hasContent("first");
        assertFails(Reason.NOT_FOUND, () -> tree(new FileSource.Snapshot(folder.node(), Instant.EPOCH)));
    }

    @Test
    void every_read_falls_back_to_the_replica_if_the_homes_are_not_mounted() throws Exception {
        write("a", "a");
        Instant time = fixture.snapshot("ada");
        FileWorkers real = fixture.workers;
        fixture.workers = (spec, from, to) -> {
            if (spec.access().usesHome()) throw new IOException("the homes are not mounted");
            return real.runWorker(spec, from, to);
        };
        assertFails(Reason.UNAVAILABLE, () -> tree(HOME));
        assertFails(Reason.UNAVAILABLE, () -> tree(new FileSource.Current(FileSource.Fallback.IF_UNREACHABLE)));
        FileSource source = FileSource.HOME_OR_REPLICA;
        assertThat(files.list(ada, ROOT, source, "", 10).entries())
                .anyMatch(it -> it.path().equals(path("a")));
        assertThat(files.describe(ada, path("a"), source).bytes()).isEqualTo(1);
        try (InputStream content = files.read(ada, path("a"), source)) {
            assertThat(content).hasContent("a");
        }
        try (FileTree tree = files.readTree(ada, ROOT, source)) {
            assertThat(tree.replicaTime()).contains(time);
        }
    }

    @Test
    void only_a_caller_that_cannot_wait_reads_the_replica_of_a_busy_node() throws Exception {
        write("a", "a");
        Instant time = fixture.snapshot("ada");
        fixture.isBusy = true;
        assertFails(Reason.UNAVAILABLE, () -> tree(FileSource.HOME_OR_REPLICA));
        try (FileTree tree = files.readTree(ada, ROOT, new FileSource.Current(FileSource.Fallback.IF_BUSY))) {
            assertThat(tree.replicaTime()).contains(time);
        }
    }

    @Test
    void the_replica_is_read_only_on_request() throws Exception {
        write("a", "a");
        Instant time = fixture.snapshot("ada");
        fixture.locations =
                HomeLocations.EMPTY.with(new UserId("ada"), new HomeLocations.Entry(new NodeName("down"), 1));
        assertFails(Reason.UNAVAILABLE, () -> tree(HOME));
        try (FileTree tree = files.readTree(ada, ROOT, FileSource.HOME_OR_REPLICA)) {
            assertThat(tree.replicaTime()).contains(time);
            assertThat(tree.next().orElseThrow().content()).hasContent("a");
        }
    }

    @Test
    void a_new_user_with_the_same_name_gets_nothing() throws Exception {
        write("a", "a");
        fixture.snapshot("ada");
        fixture.users.replace("ada");
        AccountId successor = fixture.account("ada");
        assertFails(Reason.DENIED, () -> tree(HOME));
        assertFails(Reason.UNAVAILABLE, () -> files.read(successor, path("a"), HOME));
        assertFails(Reason.UNAVAILABLE, () -> files.pack(successor, OutputStream.nullOutputStream()));
        assertThat(files.versions(successor, path("a")).items()).isEmpty();
    }

    @Test
    void invalid_output_of_a_worker_is_rejected() {
        for (Frame invalid : List.of(
                Frame.of(Frame.ENTRY, "FILE", 0, 0, 0, "../a"),
                Frame.of(Frame.ENTRY, "FILE", -1, 0, 0, "a"),
                Frame.of(Frame.ENTRY, "FILE", 5, 0, 0, "short"),
                Frame.of(Frame.ENTRY, "FILE"),
                Frame.of(Frame.FAILURE, "<b>"),
                new Frame(Frame.RESULT, new byte[Frame.MAX_PAYLOAD_BYTES + 1]))) {
            fixture.workers = (_, _, to) -> {
                for (Frame frame : List.of(Frame.of(Frame.RESULT), invalid, Frame.of(Frame.RESULT))) frame.writeTo(to);
                return true;
            };
            assertThatThrownBy(() -> tree(HOME)).hasMessageContaining("invalid response");
        }
    }

    private static HomePath path(String text) {
        return new HomePath(text);
    }

    private void write(String name, String text) throws Exception {
        files.write(ada, path(name), true, out -> out.write(text.getBytes(UTF_8)));
    }

    private List<String> tree(FileSource source) throws Exception {
        List<String> entries = new ArrayList<>();
        try (FileTree tree = files.readTree(ada, ROOT, source)) {
            for (var next = tree.next(); next.isPresent(); next = tree.next())
                entries.add(next.get().entry().type() + " "
                        + next.get().entry().path().value());
        }
        return entries;
    }

    private void shell(String script) throws Exception {
        assertThat(new ProcessBuilder("sh", "-ec", script)
                        .directory(home.toFile())
                        .start()
                        .waitFor())
                .isZero();
    }

    private static void assertFails(Reason reason, ThrowingCallable operation) {
        assertThatThrownBy(operation)
                .isInstanceOfSatisfying(
                        FileFailure.class, it -> assertThat(it.reason()).isEqualTo(reason));
    }
}
