package org.carrel.launch.root;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.process.StarterClient;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.accounts.UserProgram;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.support.FakeUsers;
import org.carrel.support.HungDisk;
import org.carrel.support.Needs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests home directories and replicas through the privileged starter, where every user has a separate UID.
@Needs(Needs.Thing.ROOT)
class HomeIsolationTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");

    @TempDir
    Path root;

    private final FakeUsers users = new FakeUsers();
    private Directories directories;
    private Starter starter;
    private ProcessLauncher launcher;
    private Path home;
    private int uid;

    @BeforeEach
    void createHome() throws Exception {
        SessionDirectory.chmod(root, 0755);
        directories = Directories.below(root, root.resolve("run"));
        open();
        launcher.awaitHome(ADA);
        home = launcher.home(ADA);
        uid = uidOf(home);
        assertThat(succeeds(uid, "echo answers > " + home + "/exam")).isTrue();
    }

    private void open() throws IOException {
        LocalProcessControl control = LocalProcessControl.ofRoot(
                directories, FileOwner.self(), new Uids(root.resolve("uids")), Cgroups.none());
        Path socket = directories.run().resolve("starter.sock");
        starter = Starter.listen(control, socket.resolveSibling("starts.lock"), socket, FileOwner.self());
        launcher = ProcessLauncher.of(directories, new StarterClient(socket));
        launcher.identifyUsersWith(users);
    }

    @AfterEach
    void close() throws Exception {
        launcher.close();
        starter.close();
    }

    private static int uidOf(Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:uid");
    }

    private static boolean succeeds(int uid, String script) throws Exception {
        try (UserProgram shell = UserProgram.start(OptionalInt.of(uid), List.of("/bin/sh", "-c", script), Map.of())) {
            return shell.awaitExit("the script hangs") == 0;
        }
    }

    /// Returns the names of all files that the UID can read, including files in directories that it cannot list.
    private List<String> readableBy(int uid) throws Exception {
        List<String> readable = new ArrayList<>();
        try (Stream<Path> all = Files.walk(directories.homes())) {
            for (Path file : all.filter(Files::isRegularFile).toList())
                if (!file.endsWith(".rsyncd.conf") && succeeds(uid, "test -r '" + file + "'"))
                    readable.add(file.getFileName().toString());
        }
        return readable;
    }

    /// The node receives its own home as a replica.
    private void replicate() throws Exception {
        ReplicaFiles files = launcher.replicas();
        StoredCopy copy = launcher.copies().find(ADA, Kind.HOME);
        HomeLabel label =
                copy.label().with(new HomeLabel.Transfer(new NodeName("n1"), Instant.now(), Instant.EPOCH, ""));
        Pipe there = Pipe.open();
        Pipe back = Pipe.open();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                InputStream from = Channels.newInputStream(there.source());
                OutputStream to = Channels.newOutputStream(back.sink())) {
            threads.submit(() -> {
                files.serve(copy, ADA, Channels.newInputStream(back.source()), Channels.newOutputStream(there.sink()));
                return null;
            });
            files.receive(ADA, label, 1 << 30, from, to);
        }
    }

    private void holdAll() throws IOException {
        for (StoredCopy copy : launcher.copies().all()) launcher.copies().hold(copy, true);
    }

    @Test
    @Needs(Needs.Thing.RSYNC)
    void a_newcomer_with_the_same_name_can_read_neither_the_home_nor_the_replica_nor_a_snapshot() throws Exception {
        replicate();
        replicate();
        assertThat(readableBy(uid)).as("the labels are out of reach").containsExactly("exam", "exam", "exam");

        users.replace("ada");
        holdAll();
        launcher.awaitHome(ADA);
        assertThat(uidOf(home)).isNotEqualTo(uid);
        assertThat(home).isEmptyDirectory();
        assertThat(readableBy(uid)).isEmpty();
        assertThat(readableBy(uidOf(home))).isEmpty();
    }

    @Test
    void a_newcomer_does_not_get_a_uid_from_an_earlier_version_on_a_node_without_the_former_home() throws Exception {
        close();
        Files.writeString(root.resolve("uids"), "ada " + uid + "\nben 70500\neve 70501\n");
        open();
        users.replace("ben");

        launcher.awaitHome(BEN);
        int newcomer = uidOf(launcher.home(BEN));
        assertThat(newcomer).isNotEqualTo(70_500);
        launcher.awaitHome(BEN);
        assertThat(root.resolve("uids")).content().contains("ben " + newcomer);

        UserId eve = new UserId("eve");
        launcher.awaitHome(eve);
        assertThat(uidOf(launcher.home(eve))).as("the name was not reused").isEqualTo(70_501);
    }

    @Test
    void a_home_that_an_earlier_version_set_aside_is_sealed_at_startup() throws Exception {
        Files.move(home, home.resolveSibling(".aside.ada.20260102-100000-000"));
        assertThat(readableBy(uid)).containsExactly("exam");
        close();
        open();
        assertThat(readableBy(uid)).isEmpty();
    }

    @Test
    void files_that_are_handed_over_belong_to_the_uid_of_their_new_owner() throws Exception {
        holdAll();
        StoredCopy held = launcher.copies().all().getFirst();
        assertThat(launcher.copies().returnToUser(held, BEN, users.idOf(BEN), "from n1"))
                .isEmpty();
        launcher.awaitHome(BEN);
        Path bens = launcher.home(BEN);
        assertThat(succeeds(uidOf(bens), "echo more >> " + bens + "/exam")).isTrue();
        assertThat(bens.resolve("exam")).hasContent("answers\nmore");
        assertThat(readableBy(uid)).isEmpty();
    }

    @Test
    void the_check_for_changes_has_only_the_rights_of_the_user() throws Exception {
        assertThat(launcher.replicas().fingerprint(ADA, Duration.ZERO)).isNotEmpty();
        assertThat(succeeds(uid, "mkdir -m 0 " + home + "/closed")).isTrue();
        assertThat(launcher.replicas().fingerprint(ADA, Duration.ZERO)).isEmpty();
    }

    @Test
    void the_home_of_a_system_account_stays_in_place() throws Exception {
        new FileOwner(4242, 4242).chown(home);
        holdAll();
        assertThat(home.resolve("exam")).exists();
    }

    @Test
    @Needs(Needs.Thing.RSYNC)
    void a_file_that_has_become_unreadable_stays_in_the_replica() throws Exception {
        replicate();
        assertThat(succeeds(uid, "cd " + home + " && echo longer >> exam && chmod 0 exam && echo new > other"))
                .isTrue();
        replicate();
        Path replica = home.resolveSibling(".replica.ada/files");
        assertThat(replica.resolve("exam")).hasContent("answers");
        assertThat(replica.resolve("other")).hasContent("new");
        assertThat(replica.resolveSibling("incomplete/" + Files.getAttribute(replica, "unix:ino")))
                .exists();
        assertThat(launcher.copies()
                        .find(ADA, Kind.REPLICA)
                        .label()
                        .transfer()
                        .orElseThrow()
                        .missing())
                .isNotEmpty();
    }

    @Test
    @Needs({Needs.Thing.FUSE, Needs.Thing.PERL})
    void a_home_that_hangs_is_not_taken_for_missing_and_does_not_hide_the_others() throws Exception {
        launcher.awaitHome(BEN);
        try (HungDisk _ = HungDisk.at(home)) {
            assertThat(launcher.copies().all())
                    .extracting(StoredCopy::user, StoredCopy::content)
                    .containsExactly(tuple(ADA, StoredCopy.Content.FILES), tuple(BEN, StoredCopy.Content.EMPTY));
        }
    }
}
