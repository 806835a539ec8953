package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.carrel.base.BytePipe;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.homes.FolderFiles;
import org.carrel.launch.root.homes.FolderStorage;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.storage.FolderCheck;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the identity and the copies of a writable group folder, with real uids, tar and rsync.
@Needs({Needs.Thing.ROOT, Needs.Thing.RSYNC})
class FolderCopiesTest {
    /// The longest possible name does not fit in an owner's name.
    private static final GroupFolder LAB = new GroupFolder("lab".repeat(21), true);
    private static final Owner OWNER = LAB.owner();
    private static final int ADA = 69_001;
    private static final int BEN = 69_002;

    @TempDir
    Path root;

    private ProcessLauncher n1;
    private ProcessLauncher n2;
    private Path folder;

    @BeforeEach
    void open() throws Exception {
        SessionDirectory.chmod(root, 0711);
        n1 = launcher("n1");
        n2 = launcher("n2");
        folder = n1.prepareFolder(LAB);
        assertThat(run(ADA, folder, "mkdir sub; echo plan >sub/plan; ln -s /etc link"))
                .isEmpty();
    }

    @AfterEach
    void close() throws Exception {
        n1.close();
        n2.close();
    }

    private ProcessLauncher launcher(String node) throws IOException {
        Directories directories = Directories.below(root.resolve(node), root.resolve("run-" + node));
        return ProcessLauncher.of(
                directories,
                LocalProcessControl.ofRoot(
                        directories,
                        new FileOwner(69_999, 69_999),
                        new Uids(root.resolve(node + "/uids")),
                        Cgroups.none()));
    }

    private static String run(int member, Path folder, String script) throws Exception {
        try (UserProgram shell = FolderFiles.startAsMember(
                folder,
                new FileOwner(member, member),
                List.of("sh", "-c", "exec 2>&1; umask 077; cd \"$0\" || exit; " + script, folder.toString()),
                Map.of())) {
            return new String(shell.output().readAllBytes(), StandardCharsets.UTF_8).strip();
        }
    }

    private static FolderCheck.Result protect(ProcessLauncher node) throws Exception {
        return node.checkFolder(new FolderCheck(LAB, true, Optional.of(new AccountId(OWNER + "~0"))));
    }

    private interface Receiver {
        void receive(InputStream from, OutputStream to) throws Exception;
    }

    private void send(StoredCopy copy, Receiver receiver) throws Exception {
        try (var threads = Executors.newCachedThreadPool();
                BytePipe data = new BytePipe();
                BytePipe requests = new BytePipe()) {
            threads.submit(() -> {
                n1.replicas().serve(copy, OWNER, requests.input(), data.output());
                return null;
            });
            receiver.receive(data.input(), requests.output());
        }
    }

    private void replicateTo(ProcessLauncher node) throws Exception {
        StoredCopy home = n1.copies().find(OWNER, StoredCopy.Kind.HOME);
        HomeLabel label =
                home.label().with(new HomeLabel.Transfer(new NodeName("n1"), Instant.now(), Instant.EPOCH, ""));
        send(home, (from, to) -> node.replicas().receive(OWNER, label, 1 << 30, from, to));
    }

    private void assertMembersCanWork(ProcessLauncher node) throws Exception {
        Path copy = node.prepareFolder(LAB);
        assertThat(copy).endsWith(Path.of(".folders", LAB.name()));
        assertThat(run(ADA, copy, "echo new >sub/new; echo more >>sub/plan; cat sub/plan; readlink link"))
                .isEqualTo("plan\nmore\n/etc");
        assertThat(run(BEN, copy, "echo too >>sub/new; cat sub/new")).isEqualTo("new\ntoo");
        assertThat(Files.readAttributes(copy, "unix:uid,mode")).isEqualTo(Map.of("uid", 0, "mode", 042770));
        assertThat(node.homes().present()).containsExactly(OWNER);
        assertThat(copy.resolveSibling(".restricted." + OWNER)).doesNotExist();
    }

    @Test
    void a_folder_is_a_home_only_after_it_was_protected() throws Exception {
        assertThat(n1.checkFolder(new FolderCheck(LAB, true, Optional.empty())))
                .isEqualTo(FolderCheck.Result.UNPROTECTED);
        assertThat(n1.homes().present()).isEmpty();
        assertThat(n1.copies().all()).isEmpty();

        protect(n1);
        assertThat(n1.copies().all()).extracting(StoredCopy::content).containsExactly(StoredCopy.Content.FILES);
    }

    @Test
    void a_backup_has_files_of_any_owner_and_a_restore_keeps_the_newer_files_aside() throws Exception {
        protect(n1);
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        assertThat(n1.homes().packInUse(OWNER, archive)).isEmpty();
        run(BEN, folder, "echo later >later");
        for (ProcessLauncher node : List.of(n1, n2)) {
            node.homes().unpack(OWNER, new ByteArrayInputStream(archive.toByteArray()));
            assertMembersCanWork(node);
        }
        assertThat(n1.homesDirectory()).isDirectoryRecursivelyContaining("glob:**/.aside.*/later");
    }

    @Test
    void a_replica_becomes_the_folder_and_gets_the_files_that_it_missed() throws Exception {
        protect(n1);
        replicateTo(n2);
        n2.replicas().restore(OWNER);
        Path recovered = n2.prepareFolder(LAB);

        run(BEN, folder, "echo late >late");
        n1.copies().hold(n1.copies().find(OWNER, StoredCopy.Kind.HOME), false);
        send(
                n1.copies().all().getFirst(),
                (from, to) -> n2.replicas().receiveIntoFolder(OWNER, "old", false, 1 << 30, from, to));

        assertThat(run(BEN, recovered, "find old -type f; cat old/late")).isEqualTo("old/late\nlate");
        assertMembersCanWork(n2);
        assertThat(new FolderStorage(n1.homesDirectory()).problems()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "replica", "returned"})
    void a_copy_gives_members_no_new_rights_and_loses_nothing(String way) throws Exception {
        protect(n1);
        assertThat(run(ADA, folder, """
                mkdir closed sticky
                for f in private locked moved readable closed/file sticky/file; do echo $f >$f; done
                chmod 600 private; chmod 0 locked; chmod 644 readable; chmod 700 closed; chmod +t sticky
                chgrp $(id -g) moved
                """)).isEmpty();
        String rights = """
                for f in private locked moved readable closed/file sub/plan; do
                  test -r $f && echo read $f; test -w $f && echo write $f
                done
                rm -f sticky/file 2>/dev/null; ls sticky
                """;
        String before = run(BEN, folder, rights);
        assertThat(before.lines()).containsExactly("read readable", "read sub/plan", "write sub/plan", "file");

        Path copy = copyBy(way);

        assertThat(run(BEN, copy, rights)).isEqualTo(before);
        assertThat(run(BEN, copy, "touch new")).isEmpty();
        for (String file : List.of("private", "locked", "moved", "closed/file"))
            assertThat(copy.resolve(file)).hasContent(file);
        assertThat(n2.prepareFolder(LAB).resolveSibling(".restricted." + OWNER))
                .hasContent(
                        Files.getAttribute(copy.resolve("private"), "unix:uid").toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "replica", "returned"})
    @Needs(Needs.Thing.PYTHON)
    void a_file_that_an_acl_opens_to_one_member_stays_closed_to_the_others(String way) throws Exception {
        protect(n1);
        // This is `chmod 600 marks; setfacl -m u:1:r marks`.
        assertThat(run(ADA, folder, """
                echo secret >marks
                python3 -c 'import os, struct
                entries = (1, 6, -1, 2, 4, 1, 4, 0, -1, 16, 4, -1, 32, 0, -1)
                os.setxattr("marks", "system.posix_acl_access", struct.pack("<i" + "hhi" * 5, 2, *entries))'
                """)).isEmpty();

        Path copy = copyBy(way);

        assertThat(run(BEN, copy, "cat marks")).contains("denied");
        assertThat(copy.resolve("marks")).hasContent("secret");
        assertThat(n2.prepareFolder(LAB).resolveSibling(".restricted." + OWNER)).exists();
    }

    private Path copyBy(String way) throws Exception {
        switch (way) {
            case "backup" -> {
                ByteArrayOutputStream archive = new ByteArrayOutputStream();
                assertThat(n1.homes().packInUse(OWNER, archive)).isEmpty();
                n2.homes().unpack(OWNER, new ByteArrayInputStream(archive.toByteArray()));
            }
            case "replica" -> {
                replicateTo(n2);
                n2.replicas().restore(OWNER);
            }
            default -> {
                Path other = n2.prepareFolder(LAB);
                n1.copies().hold(n1.copies().find(OWNER, StoredCopy.Kind.HOME), false);
                send(
                        n1.copies().all().getFirst(),
                        (from, to) -> n2.replicas().receiveIntoFolder(OWNER, "old", false, 1 << 30, from, to));
                return other.resolve("old");
            }
        }
        return n2.prepareFolder(LAB);
    }

    @Test
    void a_deleted_folder_can_be_erased_with_its_replica_and_snapshots() throws Exception {
        protect(n1);
        replicateTo(n2);
        replicateTo(n2);
        for (ProcessLauncher node : List.of(n1, n2)) {
            for (StoredCopy copy : node.copies().all()) node.copies().hold(copy, true);
            for (StoredCopy copy : node.formerCopies().formerCopies())
                node.formerCopies().erase(copy);
            assertThat(node.copies().all()).isEmpty();
            assertThat(new FolderStorage(node.homesDirectory()).problems()).isEmpty();
        }
        try (var left = Files.walk(root)) {
            assertThat(left).noneMatch(file -> file.endsWith("plan"));
        }
    }

    @Test
    void a_missing_or_different_directory_is_refused_until_it_is_accepted() throws Exception {
        protect(n1);
        Path original = Files.move(folder, root.resolve("original"));
        assertRefused("is missing");
        Files.createDirectories(folder.resolve("other"));
        assertRefused("is not the directory");
        Files.delete(folder.resolve("other"));
        Files.setAttribute(folder, "unix:gid", FolderFiles.gidOf(original));
        assertRefused("is not the directory");

        new FolderStorage(n1.homesDirectory()).accept(LAB);
        assertThat(n1.prepareFolder(LAB)).isEmptyDirectory();
    }

    private void assertRefused(String reason) throws Exception {
        assertThatThrownBy(() -> n1.prepareFolder(LAB)).hasMessageContaining(reason);
        assertThatThrownBy(() -> n1.homes().packInUse(OWNER, OutputStream.nullOutputStream()))
                .hasMessageContaining(reason);
        assertThat(n1.copies().all()).noneMatch(copy -> copy.content() == StoredCopy.Content.EMPTY);
        assertThat(new FolderStorage(n1.homesDirectory()).problems()).containsOnlyKeys(LAB);
    }

    @Test
    void a_single_server_names_its_copy_of_a_lost_folder_and_takes_the_files_back() throws Exception {
        protect(n1);
        replicateTo(n1);
        Files.move(folder, root.resolve("lost"));
        Path copy = n1.homesDirectory().resolve(".replica." + OWNER + "/files");
        assertThatThrownBy(() -> n1.prepareFolder(LAB)).hasMessageContaining("a copy is in " + copy);

        Path arrived = n1.homesDirectory().resolve(OWNER.value());
        assertThat(new ProcessBuilder("cp", "-a", copy.toString(), arrived.toString())
                        .start()
                        .waitFor())
                .isZero();
        assertMembersCanWork(n1);
    }

    @Test
    void a_folder_that_the_cluster_knows_is_not_created_on_a_new_disk() throws Exception {
        assertThat(n2.checkFolder(new FolderCheck(LAB, false, Optional.empty())))
                .isEqualTo(FolderCheck.Result.ABSENT);
        assertThatThrownBy(() -> protect(n2)).hasMessageContaining("is missing");
        new FolderStorage(n2.homesDirectory()).accept(LAB);
        assertThat(protect(n2)).isEqualTo(FolderCheck.Result.PROTECTED);
    }

    @Test
    void a_folder_keeps_its_identity_when_it_is_copied_or_emptied() throws Exception {
        protect(n1);
        Path original = Files.move(folder, root.resolve("original"));
        assertThat(new ProcessBuilder("cp", "-a", original.toString(), folder.toString())
                        .start()
                        .waitFor())
                .isZero();
        assertThat(n1.prepareFolder(LAB)).isNotEmptyDirectory();
        run(ADA, folder, "rm -rf sub link");
        assertThat(n1.copies().all())
                .as("an empty home would be recovered")
                .extracting(StoredCopy::content)
                .containsExactly(StoredCopy.Content.FILES);
        assertThat(n1.prepareFolder(LAB)).isEmptyDirectory();
    }

    @Test
    void a_folder_that_was_lost_before_the_upgrade_is_not_new() throws Exception {
        new FolderStorage(n1.homesDirectory()).forget(OWNER);
        Files.move(folder, root.resolve("lost"));
        assertThatThrownBy(() -> n1.checkFolder(new FolderCheck(LAB, false, Optional.empty())))
                .hasMessageContaining("is missing");
    }

    @Test
    void a_folder_that_root_has_replaced_with_a_link_moves_with_its_files() throws Exception {
        protect(n1);
        Files.createSymbolicLink(folder, Files.move(folder, root.resolve("elsewhere")));
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        n1.homes().pack(OWNER, archive);
        n2.homes().unpack(OWNER, new ByteArrayInputStream(archive.toByteArray()));
        assertMembersCanWork(n2);
    }

    @Test
    void private_files_count_toward_the_size() throws Exception {
        run(ADA, folder, "head -c 1M /dev/urandom >sub/data; chmod 700 sub");
        assertThat(n1.measureFolder(LAB)).isBetween(1L << 20, 2L << 20);
    }
}
