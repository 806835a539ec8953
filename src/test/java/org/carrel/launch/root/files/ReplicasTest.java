package org.carrel.launch.root.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.support.Needs.Thing.RSYNC;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.MappedByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.carrel.base.child.ChildProgram;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.PerlScript;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.support.LoopDisk;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests replication between the directories of two nodes with the real rsync, using pipes instead of a network.
@Needs(RSYNC)
class ReplicasTest {
    private static final UserId ADA = new UserId("ada");
    private static final long FAST = 1 << 30;
    private static final String RSTUDIO = ".local/share/rstudio-apps/rstudio/rstudio/";
    private static final Instant NOW = Instant.parse("2026-01-02T10:00:00Z");
    private static final HomeLabel.Transfer TRANSFER =
            new HomeLabel.Transfer(new NodeName("n1"), NOW, Instant.EPOCH, "");

    @TempDir
    Path root;

    private ProcessLauncher n1;
    private ProcessLauncher n2;
    private Path home;
    private Path replica;

    @BeforeEach
    void open() throws IOException {
        n1 = ProcessLauncher.ofOneUid(Directories.below(root.resolve("n1"), root.resolve("r1")));
        n2 = ProcessLauncher.ofOneUid(Directories.below(root.resolve("n2"), root.resolve("r2")));
        home = n1.home(ADA);
        replica = n2.home(ADA).resolveSibling(".replica.ada");
        Files.createDirectories(home);
    }

    @AfterEach
    void close() throws Exception {
        n1.close();
        n2.close();
    }

    private interface Receiving<T> {
        T over(ReplicaFiles files, InputStream from, OutputStream to) throws Exception;
    }

    private <T> T between(Receiving<T> receiving) throws Exception {
        Pipe there = Pipe.open();
        Pipe back = Pipe.open();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor();
                InputStream fromHome = Channels.newInputStream(there.source());
                OutputStream toHome = Channels.newOutputStream(back.sink())) {
            threads.submit(() -> {
                n1.replicas()
                        .serve(
                                n1.copies().find(ADA, Kind.HOME),
                                ADA,
                                Channels.newInputStream(back.source()),
                                Channels.newOutputStream(there.sink()));
                return null;
            });
            return receiving.over(n2.replicas(), fromHome, toHome);
        }
    }

    private String copy() throws Exception {
        return copy(HomeLabel.NONE.with(Lineage.start(UUID.randomUUID())));
    }

    /// Replicates the home directory and returns the description of any missing files.
    private String copy(HomeLabel label) throws Exception {
        return between((files, from, to) -> {
            files.receive(ADA, label.with(TRANSFER), FAST, from, to);
            return n2.copies()
                    .find(ADA, Kind.REPLICA)
                    .label()
                    .transfer()
                    .orElseThrow()
                    .missing();
        });
    }

    private boolean returned() throws Exception {
        return between((files, from, to) -> files.receiveIntoFolder(ADA, "from n1", false, FAST, from, to))
                .isPresent();
    }

    @Test
    @Needs({RSYNC, Needs.Thing.ROOT, Needs.Thing.LOOP_DEVICE})
    void new_files_in_a_replica_survive_a_power_cut_even_if_they_are_hard_links() throws Exception {
        Files.createLink(home.resolve("link"), Files.writeString(home.resolve("thesis"), "work"));
        try (LoopDisk disk = new LoopDisk(replica)) {
            copy();
            disk.cutPower();
            assertThat(replica.resolve("files").resolve("thesis")).hasContent("work");
        }
    }

    @Test
    @Needs({RSYNC, Needs.Thing.ROOT, Needs.Thing.LOOP_DEVICE})
    void a_home_with_a_mount_point_does_not_become_a_replica() throws Exception {
        try (LoopDisk _ = new LoopDisk(home.resolve("data"))) {
            assertThat(n1.replicas().inspect(ADA).obstacle()).endsWith("data is a mount point");
            assertThatThrownBy(() -> n1.replicas().demote(ADA, HomeLabel.NONE.with(TRANSFER)))
                    .hasMessageContaining("mount point");
        }
    }

    @Test
    @Needs({RSYNC, Needs.Thing.ROOT})
    void a_home_with_a_folder_of_another_uid_does_not_become_a_replica() throws Exception {
        Path folder = Files.createDirectory(home.resolve("handouts"));
        Files.setAttribute(folder, "unix:uid", 12345);
        assertThatThrownBy(() -> n1.replicas().demote(ADA, HomeLabel.NONE.with(TRANSFER)))
                .isInstanceOf(IOException.class);
        assertThat(folder).exists();
    }

    @Test
    void a_replica_omits_only_caches_special_files_and_excluded_files() throws Exception {
        Files.createDirectories(home.resolve("a directory"));
        Files.writeString(home.resolve("a directory/ü\n'$x"), "dear");
        Files.createSymbolicLink(home.resolve("link"), Path.of("/nowhere/at all"));
        Files.writeString(home.resolve("run.sh"), "#!/bin/sh\n").toFile().setExecutable(true);
        Files.createDirectories(home.resolve(".cache"));
        Files.writeString(home.resolve(".cache/page"), "made again");
        Files.writeString(home.resolve("large"), "left out by its user");
        Files.writeString(home.resolve(".rsync-filter"), "- /large\n");
        assertThat(new ProcessBuilder("mkfifo", home.resolve("fifo").toString())
                        .start()
                        .waitFor())
                .isZero();

        assertThat(copy()).isEmpty();
        Path files = replica.resolve("files");
        assertThat(files.resolve("a directory/ü\n'$x")).hasContent("dear");
        assertThat(Files.readSymbolicLink(files.resolve("link"))).isEqualTo(Path.of("/nowhere/at all"));
        assertThat(files.resolve("run.sh").toFile().canExecute()).isTrue();
        try (Stream<Path> all = Files.list(files)) {
            assertThat(all.map(path -> path.getFileName().toString()))
                    .containsExactlyInAnyOrder("a directory", "link", "run.sh", ".rsync-filter");
        }
    }

    @Test
    void replaced_and_deleted_files_are_kept_in_a_snapshot() throws Exception {
        Files.writeString(home.resolve("note"), "first");
        Files.writeString(home.resolve("gone"), "deleted by mistake");
        Files.writeString(home.resolve("same"), "stored once");
        copy();
        Files.writeString(home.resolve("note"), "written half");
        Files.delete(home.resolve("gone"));
        copy();
        assertThat(replica.resolve("files/note")).hasContent("written half");
        assertThat(replica.resolve("files/gone")).doesNotExist();
        Path older;
        try (Stream<Path> days = Files.list(replica.resolve("snapshots"))) {
            older = days.findFirst().orElseThrow();
        }
        assertThat(older.resolve("note")).hasContent("first");
        assertThat(older.resolve("gone")).hasContent("deleted by mistake");
        assertThat(Files.isSameFile(older.resolve("same"), replica.resolve("files/same")))
                .isTrue();
    }

    /// Replicates the home directory as a sender that can list its changed files.
    private void copyWithFingerprint() throws Exception {
        HomeLabel label = HomeLabel.NONE
                .with(Lineage.start(UUID.randomUUID()))
                .with(new HomeLabel.Transfer(TRANSFER.from(), NOW, Instant.EPOCH, "", "a".repeat(32)));
        between((files, from, to) -> {
            files.receive(ADA, label, FAST, from, to);
            return true;
        });
    }

    private static Path writeWithOldTime(Path file, String text) throws IOException {
        Files.createDirectories(file.resolve("..").normalize());
        return Files.setLastModifiedTime(Files.writeString(file, text), FileTime.from(NOW));
    }

    @Test
    void content_that_keeps_its_size_and_time_reaches_the_replica_and_leaves_the_snapshot_alone() throws Exception {
        String name = "a folder/line\n*";
        writeWithOldTime(home.resolve(name), "x = 1");
        Files.write(home.resolve("large"), new byte[1 << 20]);
        copyWithFingerprint();
        // Beside a large file, the changed file is sent again.
        Files.delete(home.resolve("large"));
        writeWithOldTime(home.resolve(name), "x = 2");
        copyWithFingerprint();
        assertThat(replica.resolve("files").resolve(name)).hasContent("x = 2");
        assertThat(replica.resolve("snapshots/20260102-100000-000").resolve(name))
                .hasContent("x = 1");
        assertThat(replica.resolve("basis")).doesNotExist();
    }

    @Test
    void a_large_hidden_change_is_compared_and_equal_files_stay_shared() throws Exception {
        writeWithOldTime(home.resolve("data"), "1".repeat(1 << 16));
        writeWithOldTime(home.resolve("same"), "stored once");
        copyWithFingerprint();
        writeWithOldTime(home.resolve("data"), "2".repeat(1 << 16));
        copyWithFingerprint();
        assertThat(replica.resolve("files/data")).hasSameBinaryContentAs(home.resolve("data"));
        assertThat(Files.getAttribute(replica.resolve("files/same"), "unix:nlink"))
                .isEqualTo(2);
    }

    @Test
    void a_second_write_to_a_mapped_page_reaches_the_replica() throws Exception {
        Path data = Files.writeString(home.resolve("data"), "0");
        try (FileChannel file = FileChannel.open(data, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            MappedByteBuffer page = file.map(FileChannel.MapMode.READ_WRITE, 0, 1);
            page.put(0, (byte) '1');
            copyWithFingerprint();
            page.put(0, (byte) '2');
            copyWithFingerprint();
        }
        assertThat(replica.resolve("files/data")).hasContent("2");
    }

    @Test
    void a_transfer_without_a_list_leaves_the_hidden_change_to_the_next_one() throws Exception {
        writeWithOldTime(home.resolve("note"), "x = 1");
        copyWithFingerprint();
        writeWithOldTime(home.resolve("note"), "x = 2");
        copy();
        copyWithFingerprint();
        assertThat(replica.resolve("files/note")).hasContent("x = 2");
    }

    @Test
    void the_basis_lacks_only_hidden_changes_and_no_link_is_followed() throws Exception {
        Path previous = root.resolve("previous");
        Path basis = Files.createDirectory(root.resolve("basis"));
        writeWithOldTime(previous.resolve("large"), "0".repeat(1 << 16));
        Path hidden = writeWithOldTime(previous.resolve("note"), "x = 1");
        Path real = writeWithOldTime(home.resolve("note"), "x = 2");
        Files.createSymbolicLink(previous.resolve("link"), home);
        String entry = "5 " + NOW.getEpochSecond() + " ./";
        ChildProgram.Result result = ChildProgram.of(PerlScript.command("hidden-changes.pl", previous, basis))
                .input(entry + "note\0" + entry + "link/note\0" + entry + "large\0")
                .run(Duration.ofMinutes(1));
        assertThat(result.status()).isEqualTo(201);
        assertThat(basis.toFile().list()).containsExactlyInAnyOrder("large", "link");
        assertThat(real).exists();
        assertThat(hidden).exists();
    }

    @Test
    void a_restore_makes_the_replica_the_home_and_sets_the_old_directory_aside() throws Exception {
        Files.writeString(home.resolve("note"), "dear");
        copy();
        Path there = n2.home(ADA);
        Files.createDirectories(there);
        Files.writeString(there.resolve("of before"), "kept");
        n2.replicas().restore(ADA);
        assertThat(there.resolve("note")).hasContent("dear");
        assertThat(there.resolve("of before")).doesNotExist();
        assertThatThrownBy(() -> n2.replicas().restore(ADA)).hasMessageContaining("no replica");
        n2.replicas().prune(ADA, true, NOW);
        assertThat(replica).doesNotExist();
        assertThat(there.resolve("note")).hasContent("dear");
    }

    /// Leaves two snapshots of the same files, and returns the home that the replica has become.
    private Path promoteWithSnapshots() throws Exception {
        for (int i = 0; i < 3; i++) copy();
        n2.replicas().restore(ADA);
        return n2.home(ADA);
    }

    private void unshare() throws Exception {
        for (int steps = 1; n2.replicas().unshareSnapshots(ADA); steps++)
            assertThat(steps).isLessThan(100);
    }

    @Test
    void a_write_to_a_promoted_replica_does_not_change_its_snapshots() throws Exception {
        String name = "a folder/line\n*";
        Files.setAttribute(writeWithOldTime(home.resolve(name), "x = 1"), "unix:mode", 0640);
        Files.setLastModifiedTime(home.resolve("a folder"), FileTime.from(NOW));
        Path there = promoteWithSnapshots();
        unshare();
        Files.writeString(there.resolve(name), "x = 2");

        Path first = replica.resolve("snapshots/20260102-100000-000");
        assertThat(first.resolve(name)).hasContent("x = 1");
        assertThat(Files.getAttribute(first.resolve(name), "unix:mode")).isEqualTo(0100640);
        assertThat(Files.getAttribute(first.resolve(name), "unix:nlink")).isEqualTo(2);
        for (String path : List.of(name, "a folder"))
            assertThat(Files.getLastModifiedTime(first.resolve(path))).isEqualTo(FileTime.from(NOW));
        assertThat(replica.toFile().list()).doesNotContain("shared", "unsharing", "incomplete");
    }

    @Test
    void a_file_that_is_written_before_it_is_unshared_leaves_the_snapshots() throws Exception {
        writeWithOldTime(home.resolve("note"), "x = 1");
        writeWithOldTime(home.resolve("other"), "kept");
        Path there = promoteWithSnapshots();
        // The clock of a file system can lag behind, so the marker gets an earlier time.
        Path marker = replica.resolve("shared");
        Files.writeString(marker, Files.readString(marker).replaceAll(" \\d+", " " + (NOW.getEpochSecond() + 1)));
        Files.writeString(there.resolve("note"), "x = 2");
        Files.delete(there.resolve("note"));
        unshare();
        assertThat(replica.resolve("snapshots/20260102-100000-000").toFile().list())
                .containsExactly("other");
        assertThat(replica.resolve("incomplete").toFile().list()).hasSize(2);
    }

    @Test
    void a_home_that_has_become_the_replica_again_keeps_sharing_its_files() throws Exception {
        writeWithOldTime(home.resolve("note"), "x = 1");
        promoteWithSnapshots();
        n2.replicas().demote(ADA, HomeLabel.NONE.with(TRANSFER));
        unshare();
        assertThat(Files.getAttribute(replica.resolve("files/note"), "unix:nlink"))
                .isEqualTo(3);
        assertThat(replica.resolve("shared")).doesNotExist();
    }

    @Test
    void a_returned_file_that_differs_only_in_its_content_is_kept() throws Exception {
        Path note = Files.writeString(home.resolve("note"), "x = 1");
        copy();
        n2.replicas().restore(ADA);
        Files.setLastModifiedTime(
                Files.writeString(n2.home(ADA).resolve("note"), "x = 2"), Files.getLastModifiedTime(note));
        assertThat(returned()).isTrue();
        assertThat(n2.home(ADA).resolve("from n1/note")).hasContent("x = 1");
    }

    @Test
    void differing_files_from_a_returning_node_are_placed_in_a_separate_folder() throws Exception {
        Files.writeString(home.resolve("same"), "the same");
        Files.writeString(home.resolve("large"), "left out of replicas");
        Files.writeString(home.resolve(".rsync-filter"), "- /large\n");
        Files.writeString(home.resolve("note"), "before");
        copy();
        n2.replicas().restore(ADA);
        Path there = n2.home(ADA);
        assertThat(there.resolve("large")).doesNotExist();
        Files.copy(home.resolve("large"), there.resolve("large"), StandardCopyOption.COPY_ATTRIBUTES);
        assertThat(returned()).isFalse();
        assertThat(there.resolve("from n1")).doesNotExist();

        Files.delete(there.resolve("large"));
        Files.createDirectories(home.resolve("empty"));
        Files.writeString(home.resolve("note"), "written before the machine died");
        Files.writeString(there.resolve("note"), "written since");
        assertThat(returned()).isTrue();
        assertThat(there.resolve("note")).hasContent("written since");
        try (Stream<Path> beside = Files.list(there.resolve("from n1"))) {
            assertThat(beside).containsExactlyInAnyOrder(there.resolve("from n1/note"), there.resolve("from n1/large"));
        }
        assertThat(there.resolve("from n1/note")).hasContent("written before the machine died");
    }

    @Test
    void the_state_of_editors_alone_causes_no_folder() throws Exception {
        Path there = failOver();
        for (String state : List.of(
                ".config/rstudio/rstudio-prefs.json",
                ".config/rstudio/dictionaries/languages-system/en_US.dic",
                RSTUDIO + "sessions/active/session-1/properites/running",
                RSTUDIO + "sessions/active/session-1/suspended-session-data/environment",
                RSTUDIO + "sources/session-1/C105ED00-contents",
                "thesis/.Rproj.user/shared/notebooks/paths",
                "thesis/.Rhistory",
                "thesis/.ipynb_checkpoints/plots-checkpoint.ipynb",
                ".jupyter/lab/workspaces/default-37a8.jupyterlab-workspace",
                ".ipython/profile_default/history.sqlite",
                ".local/share/code-server/logs/20260102T100000/remoteagent.log",
                ".safe-starts/2026-01-02-Ab3dEf/README",
                ".bash_history")) write(home.resolve(state), "state");
        writeDocument(RSTUDIO + "sources/session-1/5A7ED000", "\"path\": \"~/a.R\",\n\"dirty\": false", "saved");
        writeDocument(RSTUDIO + "sources/session-1/49DA31A8", "\"path\": null,\n\"dirty\": true", "replicated");
        write(there.resolve(RSTUDIO + "sources/session-2/49DA31A8-contents"), "replicated");
        assertThat(returned()).isFalse();
        assertThat(there.resolve("from n1")).doesNotExist();
        assertThat(there.resolve(".recovered-editor-state/from n1/thesis/.Rhistory"))
                .hasContent("state");
    }

    @Test
    void a_later_recovery_does_not_replace_the_state_of_an_earlier_one() throws Exception {
        Path hidden = failOver().resolve(".recovered-editor-state");
        write(home.resolve(".bash_history"), "first");
        returned();
        write(home.resolve(".bash_history"), "second");
        returned();
        assertThat(hidden.resolve("from n1/.bash_history")).hasContent("first");
        assertThat(hidden.resolve("from n1 (2)/.bash_history")).hasContent("second");
    }

    @Test
    void both_workspaces_of_a_safe_start_get_visible_names() throws Exception {
        Path there = failOver();
        for (String start : List.of("safe", "skipped"))
            write(
                    home.resolve(RSTUDIO + "workspaces/" + start + "/suspended-session-data/environment"),
                    start.repeat(99));
        assertThat(returned()).isTrue();
        assertThat(there.resolve("from n1").toFile().list())
                .containsExactlyInAnyOrder("saved R workspace.RData", "saved 2 R workspace.RData");
    }

    @Test
    void a_hand_over_keeps_the_state_of_editors_in_its_folder() throws Exception {
        Path there = failOver();
        write(home.resolve("thesis/.Rhistory"), "state");
        between((files, from, to) -> files.receiveIntoFolder(ADA, "from n1", true, FAST, from, to));
        assertThat(there.resolve("from n1/thesis/.Rhistory")).hasContent("state");
    }

    @Test
    void unsaved_documents_and_workspaces_arrive_once_under_visible_names() throws Exception {
        Path there = failOver();
        String untitled = "\"type\": \"r_source\",\n\"dirty\": true,\n\"properties\": {\"tempName\": \"Untitled1\"}";
        writeDocument(RSTUDIO + "sources/session-1/49DA31A8", untitled, "x <- 1");
        writeDocument("thesis/.Rproj.user/1/sources/session-1/0BADCAFE", untitled, "x <- 2");
        writeDocument(RSTUDIO + "sources/per/t/D1271000", "\"path\": \"~/a/model.R\",\n\"dirty\": true", "x <- 3");
        write(home.resolve(RSTUDIO + "sessions/active/session-1/suspended-session-data/environment"), "R".repeat(99));
        write(
                home.resolve(".local/share/code-server/User/Backups/1/vscode-remote/2"),
                "vscode-remote://host/nowhere/week%201.py {\"typeId\":\"\"}\nx = 4");
        write(home.resolve(".Rprofile"), "options(digits = 3)");
        // The name that the receiver gives has a date, by which later recoveries find the folder.
        Receiving<Optional<String>> recovery =
                (files, from, to) -> files.receiveIntoFolder(ADA, "from n1 2026-01-02 10.00", false, FAST, from, to);

        Path folder = there.resolve(between(recovery).orElseThrow());
        assertThat(folder.toFile().list())
                .containsExactlyInAnyOrder(
                        ".Rprofile",
                        "saved R workspace.RData",
                        "unsaved Untitled1.R",
                        "unsaved 2 Untitled1.R",
                        "unsaved model.R",
                        "unsaved week 1.py");
        assertThat(folder.resolve("unsaved model.R")).hasContent("x <- 3");
        assertThat(folder.resolve("unsaved week 1.py")).hasContent("x = 4");
        assertThat(between(recovery)).isEmpty();
    }

    /// Returns the home that the replica has become.
    private Path failOver() throws Exception {
        Files.writeString(home.resolve("note"), "replicated");
        copy();
        n2.replicas().restore(ADA);
        return n2.home(ADA);
    }

    private void writeDocument(String id, String properties, String text) throws IOException {
        write(home.resolve(id), "{\n" + properties + "\n}");
        write(home.resolve(id + "-contents"), text);
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    @Test
    void an_interrupted_transfer_fails_and_leaves_the_replica_intact() throws Exception {
        Files.writeString(home.resolve("note"), "first");
        copy();
        assertThatThrownBy(() -> n2.replicas()
                        .receive(
                                ADA,
                                HomeLabel.NONE.with(TRANSFER),
                                FAST,
                                InputStream.nullInputStream(),
                                OutputStream.nullOutputStream()))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("could not copy the home directory");
        assertThat(replica.resolve("files/note")).hasContent("first");
        assertThat(Files.exists(replica, LinkOption.NOFOLLOW_LINKS)).isTrue();
    }

    @Test
    void an_obsolete_replica_stays_for_a_week_as_a_snapshot() throws Exception {
        Files.writeString(Files.createDirectory(home.resolve("read-only")).resolve("note"), "dear");
        home.resolve("read-only").toFile().setReadOnly();
        copy();
        n2.replicas().prune(ADA, true, NOW);
        assertThat(replica.resolve("files")).doesNotExist();
        assertThat(replica.resolve("snapshots/20260102-100000-000/read-only/note"))
                .hasContent("dear");
        n2.replicas().prune(ADA, false, NOW.plus(Duration.ofDays(9)));
        assertThat(replica).doesNotExist();
        assertThat(n2.copies().all()).isEmpty();
        home.resolve("read-only").toFile().setWritable(true);
    }

    @Test
    void only_a_replica_that_has_missed_a_generation_is_marked_as_outdated() throws Exception {
        Files.writeString(home.resolve("note"), "dear");
        Lineage first = Lineage.start(UUID.randomUUID()).next("a");
        List<Lineage> sent =
                List.of(first, first.next("a"), first.next("a").next("b").next("b"));
        for (int i = 0; i < sent.size(); i++) {
            HomeLabel label = HomeLabel.NONE
                    .with(sent.get(i))
                    .with(new HomeLabel.Transfer(TRANSFER.from(), NOW.plusSeconds(i), Instant.EPOCH, ""));
            between((files, from, to) -> {
                files.receive(ADA, label, FAST, from, to);
                return true;
            });
        }
        assertThat(replica.resolve("former").toFile().list())
                .filteredOn(name -> name.endsWith(".outdated"))
                .containsExactly(NOW.plusSeconds(1).toEpochMilli() + ".outdated");
    }

    @Test
    void only_files_that_keep_changing_cost_snapshots() throws Exception {
        Path shared = Files.write(home.resolve("data"), new byte[1 << 20]);
        Path snapshots = replica.resolve("snapshots");
        for (int second = 10; second < 25; second++) {
            Path snapshot = Files.createDirectories(snapshots.resolve("20260102-0900" + second + "-000"));
            Files.createLink(snapshot.resolve("data"), shared);
        }
        n2.replicas().limitSnapshots(ADA, 1 << 20, NOW);
        assertThat(snapshots.toFile().list()).hasSize(15);

        byte[] changed = new byte[1 << 20];
        new Random(1).nextBytes(changed);
        Files.write(snapshots.resolve("20260102-090024-000/result"), changed);
        for (int expected : List.of(13, 12, 12)) {
            n2.replicas().limitSnapshots(ADA, 1 << 20, NOW);
            assertThat(snapshots.toFile().list()).hasSize(expected);
        }
        assertThat(snapshots.toFile().list()).contains("20260102-090010-000", "20260102-090024-000");
    }

    @Test
    void an_empty_home_from_an_earlier_version_does_not_replace_the_replica() throws Exception {
        Files.writeString(home.resolve("note"), "dear");
        copy(HomeLabel.NONE);
        Files.delete(home.resolve("note"));
        assertThatThrownBy(() -> copy(HomeLabel.NONE)).hasMessageContaining("is empty");
        assertThat(replica.resolve("files/note")).hasContent("dear");
    }

    @Test
    void the_partial_files_of_an_earlier_version_are_deleted() throws Exception {
        Files.writeString(
                Files.createDirectories(replica.resolve("files/.~tmp~")).resolve("large"), "half");
        Files.writeString(replica.resolve("files/note"), "dear");
        n2.replicas().prune(ADA, false, NOW);
        assertThat(replica.resolve("files/.~tmp~")).doesNotExist();
        assertThat(replica.resolve("files/note")).hasContent("dear");
    }

    @Test
    void a_crash_between_the_two_renames_leaves_a_usable_replica() throws Exception {
        Files.writeString(home.resolve("note"), "first");
        copy();
        Files.move(replica.resolve("files"), replica.resolve("complete"));
        assertThat(n2.copies().find(ADA, Kind.REPLICA).exists()).isTrue();
        Files.writeString(home.resolve("note"), "the second");
        copy();
        assertThat(replica.resolve("files/note")).hasContent("the second");
        assertThat(replica.resolve("complete")).doesNotExist();
    }

    @Test
    void the_label_travels_in_the_archive_and_an_ordinary_tar_ignores_it() throws Exception {
        Files.writeString(home.resolve("note"), "dear");
        n1.awaitHome(ADA);
        Path archive = root.resolve("home.tar");
        try (OutputStream to = Files.newOutputStream(archive)) {
            n1.homes().pack(ADA, to);
        }
        try (InputStream from = Files.newInputStream(archive)) {
            n2.homes().unpack(ADA, from);
        }
        assertThat(n2.copies().all())
                .isEqualTo(n1.copies().all())
                .allMatch(copy -> copy.label().lineage().isPresent());

        Process tar = new ProcessBuilder("tar", "--list", "--file=" + archive)
                .redirectErrorStream(true)
                .start();
        assertThat(tar.getInputStream()).hasContent("./\n./note");
        assertThat(tar.waitFor()).isZero();
        try (TarArchiveInputStream entries = new TarArchiveInputStream(Files.newInputStream(archive))) {
            assertThat(entries.getNextEntry().getName()).isEqualTo("./");
            assertThat(entries.getNextEntry().getName()).isEqualTo("./note");
        }
    }

    @Test
    void a_home_with_many_files_is_replicated() throws Exception {
        for (int i = 0; i < 250; i++) Files.writeString(home.resolve("file" + i), "number " + i);
        assertThat(copy()).isEmpty();
        try (Stream<Path> all = Files.list(replica.resolve("files"))) {
            assertThat(all).hasSize(250);
        }
    }
}
