package org.carrel.launch.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.admin.ImportSource.Omission;
import org.carrel.launch.admin.ImportSource.Size;
import org.carrel.launch.protocol.HomeRequest;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.accounts.UserFileDeleter;
import org.carrel.launch.root.files.LocalUserFiles;
import org.carrel.launch.root.homes.UidsOnDisk;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.Needs;
import org.carrel.support.SmallDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Imports the directory `old`, whose owner has no account, as Ada's home.
@Needs({Needs.Thing.ROOT, Needs.Thing.NAMESPACES})
class HomeImportTest {
    private static final UserId ADA = new UserId("ada");
    private static final String GIVE_TO_OWNER = "chown -hR 54321:54321 old";
    private static final String DESCRIBE_SOURCE = "find old -printf '%p %U %m %s %C@\\n'";

    @TempDir
    Path root;

    private final List<Omission> omissions = new ArrayList<>();
    private Directories directories;
    private Path home;

    @BeforeEach
    void createSource() throws Exception {
        SessionDirectory.chmod(root, 0755);
        directories = Directories.below(Files.createDirectory(root.resolve("state")), root.resolve("run"));
        home = directories.homes().resolve("ada");
        shell("chmod 755 state; mkdir -m 750 old old/work; printf hello >old/work/notes; " + GIVE_TO_OWNER);
    }

    @Test
    void the_user_owns_the_copy_and_the_source_is_unchanged() throws Exception {
        shell("touch old/--help 'old/a\\tb\nc' \"old/$(printf 'caf\\351')\"; " + GIVE_TO_OWNER);
        String before = shell(DESCRIBE_SOURCE);
        int uid = createHome();

        assertThat(copy()).isEqualTo(new Size(4, 5));
        assertThat(omissions).isEmpty();
        shell("diff -r old state/homes/ada");
        assertThat(shell("find state/homes/ada ! -uid " + uid)).isEmpty();
        assertThat(shell("stat -c %a state/homes/ada")).isEqualTo("700\n");
        assertThat(shell(DESCRIBE_SOURCE)).isEqualTo(before);
        shell("rm old/caf* state/homes/ada/caf*"); // Java may be unable to name these files for the cleanup.
    }

    @Test
    void a_link_is_copied_as_a_link() throws Exception {
        shell("ln -s /etc old/settings; " + GIVE_TO_OWNER);
        createHome();
        assertThat(copy().files()).isOne();
        assertThat(Files.readSymbolicLink(home.resolve("settings"))).isEqualTo(Path.of("/etc"));
    }

    @Test
    void the_preview_and_the_import_list_what_is_left_out() throws Exception {
        shell("mkdir -m 755 data 'old/data[1]'; touch data/big old/tool; mkfifo old/pipe; " + GIVE_TO_OWNER);
        shell("chmod 6755 old/tool; touch old/secret; chmod 600 old/secret; mkdir -m 700 old/closed");
        shell("mount --bind data 'old/data[1]'");
        try {
            List<Omission> previewed = new ArrayList<>();
            Size expected = new ImportSource(root.resolve("old")).preview(previewed::add);
            createHome();
            assertThat(copy()).isEqualTo(expected);
            assertThat(omissions).containsExactlyInAnyOrderElementsOf(previewed);
        } finally {
            shell("umount 'old/data[1]'");
        }
        assertThat(omissions)
                .extracting(Omission::path)
                .containsExactlyInAnyOrder("closed", "data[1]", "pipe", "secret", "tool");
        assertThat(shell("ls -A state/homes/ada")).isEqualTo("tool\nwork\n");
        assertThat(shell("stat -c %a state/homes/ada/tool")).isEqualTo("755\n");
    }

    @Test
    void a_home_with_files_is_never_replaced() throws Exception {
        createHome();
        Files.writeString(home.resolve("thesis"), "mine");
        assertThatThrownBy(this::copy).hasMessageContaining("already contains files");
        assertThat(shell("ls -A state/homes/ada")).isEqualTo("thesis\n");
    }

    @Test
    void files_that_arrive_after_an_interrupted_import_do_not_pass_for_imported() throws Exception {
        createHome();
        Files.createDirectory(directories.homes().resolve(".importing.ada"));
        HomeImport homes = new HomeImport(directories, uidFile());
        homes.requireNoLostImport(ADA);
        assertThat(HomeImport.unfinished(directories.homes())).containsExactly("ada");
        Files.writeString(home.resolve(".bashrc"), "");
        assertThatThrownBy(() -> homes.requireNoLostImport(ADA)).hasMessageContaining("interrupted");
    }

    @Test
    void an_import_that_fills_the_disk_leaves_nothing_behind() throws Exception {
        shell("head -c 6M /dev/urandom >old/big; " + GIVE_TO_OWNER);
        try (SmallDisk _ = new SmallDisk(directories.homes())) {
            createHome();
            assertThatThrownBy(this::copy).hasMessageContaining("could not write all files");
            assertThat(home).isEmptyDirectory();
            assertThat(directories.homes().resolve(".importing.ada")).doesNotExist();
        }
    }

    @Test
    void a_link_or_a_directory_of_root_is_refused_as_the_source() throws Exception {
        shell("ln -s old link; mkdir roots");
        assertThatThrownBy(() -> new ImportSource(root.resolve("link"))).hasMessageContaining("symbolic link");
        assertThatThrownBy(() -> new ImportSource(root.resolve("roots"))).hasMessageContaining("belongs to root");
    }

    /// Creates the empty home as the running Carrel does, and returns Ada's uid.
    private int createHome() throws Exception {
        LocalUserFiles files = new LocalUserFiles(
                directories,
                Optional.of(UidsOnDisk.uidsFor(directories, uidFile())),
                FileOwner.self(),
                FileOwner.self().uid(),
                new UserFileDeleter(true));
        files.awaitHome(new HomeRequest(ADA, Optional.of(AccountId.derived(ADA, 0)), true));
        return files.owner(ADA).uid();
    }

    private Size copy() throws Exception {
        return new HomeImport(directories, uidFile()).copy(new ImportSource(root.resolve("old")), ADA, omissions::add);
    }

    private Path uidFile() {
        return directories.state().resolve(Uids.FILE);
    }

    private String shell(String script) throws Exception {
        Process shell = new ProcessBuilder("/bin/sh", "-ec", script)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        String output = shell.inputReader().readAllAsString();
        assertThat(shell.waitFor()).as(output).isZero();
        return output;
    }
}
