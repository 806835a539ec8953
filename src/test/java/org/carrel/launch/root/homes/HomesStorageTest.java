package org.carrel.launch.root.homes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.carrel.base.BytePipe;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.LauncherContract;
import org.carrel.launch.admin.SharedHomesCopy;
import org.carrel.launch.protocol.HomeRequest;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.accounts.UserFileDeleter;
import org.carrel.launch.root.files.LocalUserFiles;
import org.carrel.launch.root.files.StorageTrial;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.HungDisk;
import org.carrel.support.LoopDisk;
import org.carrel.support.Needs;
import org.carrel.support.RStudioServerDouble;
import org.carrel.support.SmallDisk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests homes and uids while their storage is unmounted, copied, replaced or without power.
@Needs({Needs.Thing.ROOT, Needs.Thing.NAMESPACES})
class HomesStorageTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    private static final UserId EVE = new UserId("eve");
    private static final String MOUNT = "mkdir -p server shared; mount --bind server shared";

    @TempDir
    Path root;

    private Directories local;
    private Directories shared;

    @BeforeEach
    void createDirectories() throws IOException {
        SessionDirectory.chmod(root, 0755);
        local = Directories.below(Files.createDirectory(root.resolve("state")), root.resolve("run"));
        shared = local.withHomes(root.resolve("shared"));
    }

    @AfterEach
    void unmount() throws Exception {
        shell("umount -l shared state || true");
    }

    @ParameterizedTest(name = "upgraded at the same time: {0}")
    @ValueSource(booleans = {false, true})
    void nothing_is_written_to_a_bare_mount_point_and_a_late_mount_needs_no_restart(boolean isUpgrade)
            throws Exception {
        shell(MOUNT);
        int ada = save(start(shared), shared, ADA);
        if (isUpgrade) shell("rm state/homes-identity shared/.labels/.identity");
        shell("umount shared");

        LocalUserFiles files = start(shared);
        assertRefused(files);
        assertThatThrownBy(() -> files.owner(BEN)).isInstanceOf(HomesStorage.Unavailable.class);
        assertThatThrownBy(() -> GroupDirectoriesTest.open(shared, _ -> false).prepare(new GroupFolder("lab", true)))
                .isInstanceOf(HomesStorage.Unavailable.class);
        assertThat(shared.homes()).isEmptyDirectory();

        shell(MOUNT);
        assertThat(files.storageProblem()).isEmpty();
        assertThat(save(files, shared, BEN)).isNotEqualTo(ada);
        assertThat(save(files, shared, ADA)).isEqualTo(ada);
    }

    @Test
    void an_unmount_is_noticed_while_running_and_spares_apps_that_need_no_home() throws Exception {
        shell(MOUNT);
        LocalUserFiles files = start(shared);
        save(files, shared, ADA);
        shell("umount shared");
        assertRefused(files);
        SessionDirectory session = SessionDirectory.of(shared, LauncherContract.newId());
        assertThat(files.home(new HomeRequest(ADA, Optional.empty(), false), session))
                .isEqualTo(session.tmp());
    }

    @Test
    void only_the_first_session_of_a_new_starter_waits_longer_for_an_optional_home() throws Exception {
        LocalUserFiles files = start(local);
        assertThat(files.optionalHomeTimeout()).hasSeconds(5);
        files.home(new HomeRequest(ADA, Optional.empty(), false), SessionDirectory.of(local, LauncherContract.newId()));
        assertThat(files.optionalHomeTimeout()).hasMillis(500);
    }

    @Test
    void a_new_node_refuses_a_mount_point_from_fstab_until_it_is_mounted() throws Exception {
        Path fstab =
                Files.writeString(root.resolve("fstab"), "# homes\nnas:/h " + shared.homes() + " nfs nofail 0 0\n");
        HomesStorage storage = new HomesStorage(shared, fstab);
        assertThat(storage.problem().orElseThrow()).endsWith("is not mounted");
        shell(MOUNT);
        assertThat(storage.problem()).isEmpty();
    }

    @Test
    void an_unused_directory_gets_no_identity_and_a_second_node_adopts_the_existing_one() throws Exception {
        Directories second = Directories.below(Files.createDirectory(root.resolve("n2")), local.run())
                .withHomes(shared.homes());
        LocalUserFiles early = start(second);
        assertThat(shared.homes()).isEmptyDirectory();
        shell(MOUNT);
        int ada = save(start(shared), shared, ADA);
        assertThat(save(early, second, ADA)).isEqualTo(ada);
        shell("cmp state/homes-identity n2/homes-identity");
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "rm state/uids", "rm state/homes-identity shared/.labels/.identity"})
    void users_keep_their_uids_when_the_homes_are_copied_to_shared_storage(String variation) throws Exception {
        LocalUserFiles before = start(local);
        int ada = save(before, local, ADA);
        int ben = save(before, local, BEN);
        shell("cp -a state/homes shared; " + variation);

        LocalUserFiles files = start(shared);
        assertThat(save(files, shared, EVE)).isNotIn(ada, ben);
        assertThat(save(files, shared, BEN)).isEqualTo(ben);
        assertThat(save(files, shared, ADA)).isEqualTo(ada);
    }

    @Test
    void the_uids_of_users_without_a_home_move_to_shared_storage_too() throws Exception {
        LocalUserFiles before = start(local);
        int ada = save(before, local, ADA);
        before.setAside(ADA, true);
        shell("cp -a state/homes shared; echo " + (ada + 1) + " >state/uids.retired");
        assertThat(save(start(shared), shared, EVE)).isNotIn(ada, ada + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "rm state/homes-identity state/homes/.labels/.identity"})
    void shared_storage_without_the_homes_is_refused_until_it_is_accepted(String variation) throws Exception {
        int ada = save(start(local), local, ADA);
        shell(variation);
        LocalUserFiles files = start(shared);
        assertRefused(files);
        assertThat(files.storageProblem().orElseThrow().what())
                .endsWith(local.homes().toString());
        new HomesStorage(shared).accept();
        assertThat(save(files, shared, EVE)).isNotEqualTo(ada);
    }

    @Test
    void a_uid_from_before_the_switch_does_not_replace_a_system_account() throws Exception {
        shell("mkdir -p shared/ada; echo ada 70000 >state/uids");
        start(shared.withAccounts(new SystemAccountMapping(Map.of("ada", "lovelace"))));
        assertThat(shared.homes().resolve(Uids.FILE)).isEmptyFile();
    }

    @Test
    void a_server_without_saved_files_can_switch_at_once() throws Exception {
        start(local).awaitHome(request(ADA));
        assertThat(start(shared).present()).isEmpty();
    }

    @Test
    void the_outdated_originals_are_refused_after_a_switch() throws Exception {
        save(start(local), local, ADA);
        shell("cp -a state/homes shared");
        start(shared);
        assertRefused(start(local));
    }

    @Test
    void storage_with_another_identity_is_refused() throws Exception {
        LocalUserFiles files = start(shared);
        save(files, shared, ADA);
        shell("echo other >shared/.labels/.identity");
        assertRefused(files);
    }

    @Test
    void a_local_disk_may_be_new_but_must_be_mounted() throws Exception {
        try (SmallDisk _ = new SmallDisk(local.homes())) {
            save(start(local), local, ADA);
        }
        assertRefused(start(local));
        try (SmallDisk _ = new SmallDisk(local.homes())) {
            assertThat(start(local).all()).isEmpty();
        }
    }

    @Test
    void a_restore_accepts_a_new_file_server_but_no_bare_mount_point() throws Exception {
        shell(MOUNT);
        save(start(shared), shared, ADA);
        shell("umount shared; mv server lost");
        HomesStorage storage = new HomesStorage(shared);
        storage.acceptIfMounted();
        assertThat(storage.problem()).isPresent();
        shell(MOUNT);
        assertThat(storage.problem()).isPresent();
        storage.acceptIfMounted();
        assertThat(storage.problem()).isEmpty();
    }

    @Test
    void a_uid_that_owns_two_homes_keeps_its_own_and_loses_the_other() throws Exception {
        int ada = save(start(local), local, ADA);
        shell("cp -a state/homes shared; cp -a shared/ada shared/ben");
        LocalUserFiles files = start(shared);
        assertThat(save(files, shared, ADA)).isEqualTo(ada);
        shell("! " + readAs(ada, "shared/ben/notes"));
        new WrongOwners(shared, shared.homes().resolve(Uids.FILE)).repair();
        assertThat(save(files, shared, BEN)).isNotEqualTo(ada);
    }

    @Test
    void swapped_homes_and_snapshots_are_locked_and_reported_until_they_are_repaired() throws Exception {
        int wrong = swapUids();
        String snapshot = "shared/.replica.ada/snapshots/1";
        shell("umask 066; mkdir -p shared/.replica.ada/snapshots; cp -a shared/ada " + snapshot);
        List<String> notes = List.of("shared/ada/notes", snapshot + "/notes");
        for (String file : notes) shell(readAs(wrong, file));

        LocalUserFiles files = start(shared);
        for (String file : notes) shell("! " + readAs(wrong, file));
        assertThat(files.storageProblem().orElseThrow().what()).endsWith(": .replica.ada, ada, ben");
        assertThat(files.isIdle()).isFalse();
        assertThatThrownBy(() -> files.awaitHome(request(ADA))).hasMessageEndingWith("carrel storage --repair");
        save(files, shared, EVE);

        new WrongOwners(shared, shared.homes().resolve(Uids.FILE)).repair();
        assertThat(files.storageProblem()).isEmpty();
        for (String file : notes) shell(readAs(files.owner(ADA).uid(), file) + "; ! " + readAs(wrong, file));
    }

    @Test
    void correcting_the_uid_file_unlocks_the_homes() throws Exception {
        int ada = swapUids();
        LocalUserFiles files = start(shared);
        shell("mv shared/uids~ shared/uids; touch -d yesterday shared/uids");
        files.all();
        assertThat(save(files, shared, ADA)).isEqualTo(ada);
    }

    @ParameterizedTest(name = "owned by uid {0}")
    @ValueSource(ints = {0, 54_321})
    void a_home_that_was_copied_in_is_refused_and_reported_until_it_is_moved_away(int uid) throws Exception {
        LocalUserFiles files = start(local);
        shell("mkdir -m 755 state/homes/ada; touch state/homes/ada/notes; chown -R " + uid + " state/homes/ada");
        assertThatThrownBy(() -> files.awaitHome(request(ADA)))
                .hasMessageEndingWith("carrel home import ada /srv/ada --yes");
        assertThat(files.isIdle()).isFalse();
        assertThat(files.storageProblem().orElseThrow().what()).endsWith(": ada");
        assertThat(files.storageProblem().orElseThrow().next()).contains("carrel home import");

        shell("mv state/homes/ada old");
        assertThat(files.storageProblem()).isEmpty();
        save(files, local, ADA);
    }

    @Test
    void a_home_of_another_owner_is_accepted_if_the_user_can_write_to_it_even_on_a_full_disk() throws Exception {
        try (SmallDisk disk = new SmallDisk(local.homes())) {
            LocalUserFiles files = start(local);
            int ada = save(files, local, ADA);
            disk.fill();
            files.awaitHome(request(ADA));
            shell("chown 54321:" + ada + " state/homes/ada; chmod 770 state/homes/ada");
            files.awaitHome(request(ADA));
            assertThat(files.storageProblem()).isEmpty();
        }
    }

    @Test
    void a_home_with_the_name_of_its_system_account_is_backed_up_and_restored_in_place() throws Exception {
        List<String> accounts = List.of("carrel-t-hub-Ada", "carrel-t-outsider");
        shell("mkdir -m 755 shared shared/ada; touch shared/ada/unrelated");
        try {
            for (String account : accounts) RStudioServerDouble.makeAccount(account, shared.homes());
            Path notes = Files.writeString(shared.homes().resolve("carrel-t-hub-Ada/notes"), "saved");
            shell("chown carrel-t-hub-Ada shared/carrel-t-hub-Ada/notes");
            LocalUserFiles files = start(shared.withAccounts(new SystemAccountMapping(Map.of("*", "carrel-t-hub-*"))));
            assertThat(files.present()).containsExactly(ADA);
            ByteArrayOutputStream backup = new ByteArrayOutputStream();
            assertThat(files.packInUse(ADA, backup)).isEmpty();

            Files.delete(notes);
            files.unpack(ADA, new ByteArrayInputStream(backup.toByteArray()));
            assertThat(notes).hasContent("saved");
            assertThat(shared.homes().resolve("ada/unrelated")).exists();
            shell("rm -r shared/ada");
            assertThat(files.present()).containsExactly(ADA);
        } finally {
            for (String account : accounts) RStudioServerDouble.removeAccount(account);
        }
    }

    @ParameterizedTest(name = "on another mount: {0}")
    @ValueSource(booleans = {false, true})
    void a_nested_home_is_backed_up_and_restored_in_place(boolean isMounted) throws Exception {
        String account = "carrel-t-nested";
        shell("mkdir -m 755 shared shared/staff server");
        if (isMounted) shell("mount --bind server shared/staff");
        try {
            RStudioServerDouble.makeAccount(account, shared.homes().resolve("staff"));
            Path notes = Files.writeString(shared.homes().resolve("staff/carrel-t-nested/notes"), "saved");
            shell("chown carrel-t-nested shared/staff/carrel-t-nested/notes");
            LocalUserFiles files = start(shared.withAccounts(new SystemAccountMapping(Map.of("ada", account))));
            assertThat(files.present()).containsExactly(ADA);
            ByteArrayOutputStream backup = new ByteArrayOutputStream();
            assertThat(files.packInUse(ADA, backup)).isEmpty();

            Files.delete(notes);
            files.unpack(ADA, new ByteArrayInputStream(backup.toByteArray()));
            assertThat(notes).hasContent("saved");

            // An older backup has a home for the user "staff".
            files.unpack(new UserId("staff"), InputStream.nullInputStream());
            assertThat(notes).hasContent("saved");
        } finally {
            RStudioServerDouble.removeAccount(account);
            if (isMounted) shell("umount shared/staff");
        }
    }

    @Test
    void the_alert_about_a_home_ends_when_the_user_gets_the_account_that_owns_it() throws Exception {
        String account = "carrel-t-adopted";
        RStudioServerDouble.makeAccount(account, root);
        try {
            shell("mkdir -m 755 shared; install -d -o " + account + " shared/ada; echo ada 70000 >shared/uids");
            LocalUserFiles files = start(shared.withAccounts(new SystemAccountMapping(Map.of("ada", account))));
            assertThatThrownBy(() -> files.awaitHome(request(ADA))).hasMessageContaining("system account");
            assertThat(files.storageProblem()).isPresent();

            shell(": >shared/uids; touch -d tomorrow shared/uids");
            files.awaitHome(request(ADA));
            assertThat(files.storageProblem()).isEmpty();
        } finally {
            RStudioServerDouble.removeAccount(account);
        }
    }

    /// Returns the uid that owns Ada's files and is now assigned to Ben.
    private int swapUids() throws Exception {
        LocalUserFiles files = start(shared);
        int ada = save(files, shared, ADA);
        save(files, shared, BEN);
        shell(
                "chmod 600 shared/ada/notes; chgrp 100 shared/ada/notes; sed -i~ 's/ada/ben/; t; s/ben/ada/' shared/uids");
        return ada;
    }

    private static String readAs(int uid, String file) {
        return "setpriv --reuid=" + uid + " --regid=" + uid + " --clear-groups cat " + file;
    }

    @Test
    void the_originals_under_a_mount_point_are_refused_until_they_are_accepted() throws Exception {
        save(start(shared), shared, ADA);
        shell("cp -a shared server; " + MOUNT);
        LocalUserFiles files = start(shared);
        shell("umount shared");
        assertRefused(files);
        new HomesStorage(shared).accept();
        assertThat(files.present()).containsExactly(ADA);
    }

    @Test
    void an_original_state_directory_under_a_mount_point_is_recognized_through_fstab() throws Exception {
        save(start(local), local, ADA);
        Path fstab = Files.writeString(root.resolve("fstab"), "/dev/sdb " + local.state() + " ext4 nofail 0 0\n");
        HomesStorage storage = new HomesStorage(local, fstab);
        assertThat(storage.problem().orElseThrow()).endsWith("is not mounted");
        storage.accept();
        assertThat(storage.problem()).isEmpty();
    }

    @Test
    void a_whole_state_directory_can_move_off_its_own_disk() throws Exception {
        shell("mkdir -m 755 disk; mount --bind disk state");
        save(start(local), local, ADA);
        shell("umount state; cp -a disk/. state");
        assertThat(start(local).present()).containsExactly(ADA);
    }

    @ParameterizedTest
    @Needs(Needs.Thing.RSYNC)
    @CsvSource({"true, false", "chmod 0 shared/ada/notes, true", "mkdir -m 0 shared/ada/closed, true"})
    void a_returned_home_has_work_of_its_own_only_if_some_of_it_was_unreadable(String change, boolean hasOwnWork)
            throws Exception {
        LocalUserFiles files = start(shared);
        save(files, shared, ADA);
        shell(change + "; echo lineage home >shared/.labels/ada");
        files.hold(files.find(ADA, StoredCopy.Kind.HOME), false);
        StoredCopy held = files.all().getFirst();
        files.awaitHome(request(ADA));
        try (ExecutorService sender = Executors.newVirtualThreadPerTaskExecutor();
                BytePipe sent = new BytePipe();
                BytePipe replies = new BytePipe()) {
            Future<Boolean> returned = sender.submit(() -> {
                try (sent) {
                    files.serve(held, ADA, replies.input(), sent.output());
                }
                return files.relabel(held, HomeLabel.NONE);
            });
            files.receiveIntoFolder(ADA, "from n1", false, 1 << 30, sent.input(), replies.output());
            assertThat(returned.get()).isTrue();
        }
        assertThat(files.formerCopies().getFirst().label().lineage().isPresent())
                .isEqualTo(hasOwnWork);
    }

    @Test
    @Needs(Needs.Thing.FUSE)
    void a_hung_home_does_not_block_a_new_user() throws Exception {
        LocalUserFiles files = start(shared);
        int ada = save(files, shared, ADA);
        try (HungDisk _ = HungDisk.at(shared.homes().resolve("ada"))) {
            assertThat(save(files, shared, BEN)).isNotEqualTo(ada);
        }
    }

    @Test
    @Needs(Needs.Thing.LOOP_DEVICE)
    void an_unpacked_home_survives_a_power_cut() throws Exception {
        try (LoopDisk disk = new LoopDisk(local.homes())) {
            LocalUserFiles files = start(local);
            save(files, local, ADA);
            ByteArrayOutputStream archive = new ByteArrayOutputStream();
            files.pack(ADA, archive);
            files.unpack(BEN, new ByteArrayInputStream(archive.toByteArray()));
            disk.cutPower();
            assertThat(local.homes().resolve("ben/notes")).hasContent("ada");
        }
    }

    @Test
    @Needs(Needs.Thing.LOOP_DEVICE)
    void moved_homes_keep_their_uids_and_survive_a_power_cut() throws Exception {
        LocalUserFiles before = start(local);
        save(before, local, ADA);
        int ben = save(before, local, BEN);
        try (LoopDisk disk = new LoopDisk(shared.homes())) {
            shell("mkdir -p state/homes/.replica.ada state/homes/ada/.replica.x shared/.moving/homes/interrupted");
            moveHomes();
            disk.cutPower();
            assertThat(shared.homes().toFile().list()).containsOnly("ada", "ben", ".labels", "uids", "lost+found");
            assertThat(shared.homes().resolve("ben/notes")).hasContent("ben");
            assertThat(shared.homes().resolve("ada/.replica.x")).exists();
            assertThat(save(start(shared), shared, BEN)).isEqualTo(ben);
            assertRefused(start(local));
            assertThat(new SharedHomesCopy(local, shared.homes()).isDone()).isTrue();
            assertThatThrownBy(this::moveHomes).hasMessageContaining("last used those in " + shared.homes());
        }
    }

    @Test
    void a_group_folder_with_its_own_mount_moves_with_the_homes_only_while_it_is_mounted() throws Exception {
        save(start(local), local, ADA);
        String mount = "mount --bind disk state/homes/.folders/lab";
        shell("mkdir -p shared disk state/homes/.folders/lab; echo work >disk/data; " + mount);
        try {
            new FolderStorage(local.homes()).accept(new GroupFolder("lab", true));
            shell("umount state/homes/.folders/lab");
            assertThatThrownBy(this::moveHomes).hasMessageContaining("lab is not mounted");
            shell(mount);
            moveHomes();
        } finally {
            shell("umount state/homes/.folders/lab || true");
        }
        assertThat(shared.writableFolders().resolve("lab/data")).hasContent("work");
        assertThat(new FolderStorage(shared.homes()).problems()).isEmpty();
    }

    @Test
    void a_move_that_was_interrupted_between_two_homes_continues_with_the_current_files() throws Exception {
        save(start(local), local, ADA);
        shell("mkdir -p shared/.moving/homes shared/ada; echo outdated >shared/ada/notes");
        shell("echo ada >shared/.moving/installing");
        assertThat(new SharedHomesCopy(local, shared.homes()).isDone()).isFalse();
        moveHomes();
        assertThat(shared.homes().resolve("ada/notes")).hasContent("ada");
    }

    @Test
    void homes_are_not_moved_over_other_homes() throws Exception {
        save(start(local), local, ADA);
        shell("mkdir -p shared/ada");
        assertThatThrownBy(this::moveHomes).hasMessageContaining("ada already exists");
    }

    @Test
    void a_damaged_copy_of_the_homes_is_not_used() throws Exception {
        save(start(local), local, ADA);
        shell("""
                mkdir -p shared/.moving; cp -a state/homes shared/.moving/
                printf bad >shared/.moving/homes/ada/notes; touch -r state/homes/ada/notes shared/.moving/homes/ada/notes
                """);
        assertThatThrownBy(this::moveHomes).hasMessageContaining("ada/notes differs");
        assertThat(new HomesStorage(local).problem()).isEmpty();
        assertRefused(start(shared));
    }

    @Test
    void homes_are_not_moved_under_a_running_session() throws Exception {
        save(start(local), local, ADA);
        shell("mkdir shared");
        ProcessBuilder builder = new ProcessBuilder("cat");
        builder.environment().put("HOME", local.homes().resolve("ada").toString());
        Process session = builder.start();
        try {
            assertThatThrownBy(this::moveHomes).hasMessageContaining("process " + session.pid());
        } finally {
            session.destroy();
        }
    }

    @Test
    void a_local_disk_passes_the_trial_and_keeps_no_trace_of_it() throws Exception {
        shell("mkdir -m 700 shared");
        assertThat(StorageTrial.run(shared.homes())).isEmpty();
        assertThat(shared.homes()).isEmptyDirectory();
    }

    private void moveHomes() throws Exception {
        SharedHomesCopy copy = new SharedHomesCopy(local, shared.homes());
        copy.check();
        copy.run();
    }

    @ParameterizedTest(name = "removed before the upgrade: {0}")
    @ValueSource(booleans = {false, true})
    void a_namesake_gets_a_new_uid_and_can_still_receive_the_former_files(boolean isUpgrade) throws Exception {
        LocalUserFiles files = start(local);
        int former = save(files, requestOfAda(0));
        files.hold(files.find(ADA, StoredCopy.Kind.HOME), true);
        StoredCopy held = files.all().getFirst();
        if (isUpgrade) shell("rm state/homes/.labels/.uid.*");

        files = start(local);
        files.awaitHome(requestOfAda(1));
        int namesake = files.owner(ADA).uid();
        assertThat(namesake).isNotEqualTo(former);
        assertThat(save(files, local, BEN)).isNotEqualTo(former);

        files.returnToUser(held, ADA, AccountId.derived(ADA, 1), "former");
        assertThat(Files.getAttribute(local.homes().resolve("ada/former/notes"), "unix:uid"))
                .isEqualTo(namesake);
    }

    @Test
    void a_namesake_gets_a_new_uid_after_the_files_from_before_the_upgrade_are_erased() throws Exception {
        LocalUserFiles files = start(local);
        int former = save(files, requestOfAda(0));
        files.hold(files.find(ADA, StoredCopy.Kind.HOME), true);
        shell("rm state/homes/.labels/.uid.*");
        files.erase(files.formerCopies().getFirst());
        assertThat(save(files, requestOfAda(1))).isNotEqualTo(former);
    }

    @Test
    void a_user_whose_home_is_relabeled_keeps_the_uid() throws Exception {
        LocalUserFiles files = start(local);
        int before = save(files, requestOfAda(0));
        StoredCopy home = files.find(ADA, StoredCopy.Kind.HOME);
        files.relabel(home, home.label().with(AccountId.derived(ADA, 1)));
        assertThat(save(files, requestOfAda(1))).isEqualTo(before);
    }

    private static HomeRequest requestOfAda(int generation) {
        return new HomeRequest(ADA, Optional.of(AccountId.derived(ADA, generation)), true);
    }

    private int save(LocalUserFiles files, HomeRequest request) throws Exception {
        files.awaitHome(request);
        FileOwner owner = files.owner(request.user());
        owner.chown(Files.writeString(local.homes().resolve(request.user() + "/notes"), "private"));
        return owner.uid();
    }

    private static void assertRefused(LocalUserFiles files) throws IOException {
        assertThatThrownBy(() -> files.awaitHome(request(ADA))).hasMessageContaining("are not available");
        assertThatThrownBy(files::present).isInstanceOf(HomesStorage.Unavailable.class);
        assertThatThrownBy(files::all).isInstanceOf(HomesStorage.Unavailable.class);
        assertThatThrownBy(() -> files.unpack(ADA, InputStream.nullInputStream()))
                .isInstanceOf(HomesStorage.Unavailable.class);
        assertThat(files.storageProblem()).isPresent();
    }

    private LocalUserFiles start(Directories directories) throws IOException {
        Path uids = (directories.equals(local) ? local.state() : directories.homes()).resolve(Uids.FILE);
        LocalUserFiles files = new LocalUserFiles(
                directories,
                Optional.of(UidsOnDisk.uidsFor(directories, uids)),
                FileOwner.self(),
                FileOwner.self().uid(),
                new UserFileDeleter(true));
        files.openIfAvailable();
        return files;
    }

    /// Saves a file in the user's home, and returns the user's uid.
    private static int save(LocalUserFiles files, Directories directories, UserId user) throws Exception {
        files.awaitHome(request(user));
        FileOwner owner = files.owner(user);
        owner.chown(Files.writeString(directories.homes().resolve(user + "/notes"), user.value()));
        return owner.uid();
    }

    private static HomeRequest request(UserId user) {
        return new HomeRequest(user, Optional.empty(), true);
    }

    private void shell(String script) throws Exception {
        Process shell = new ProcessBuilder("/bin/sh", "-ec", script)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        String output = shell.inputReader().readAllAsString();
        assertThat(shell.waitFor()).as(output).isZero();
    }
}
