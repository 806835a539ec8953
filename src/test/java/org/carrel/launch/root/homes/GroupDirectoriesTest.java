package org.carrel.launch.root.homes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.file.FileTimeouts;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Visitor;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.ManySessions;
import org.carrel.support.Needs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Needs(Needs.Thing.ROOT)
class GroupDirectoriesTest {
    private static final GroupFolder LAB = new GroupFolder("lab", true);
    private final Set<Integer> systemGroups = new HashSet<>();

    @TempDir
    Path temporary;

    private GroupDirectories open(String machine) throws IOException {
        Directories directories = Directories.below(temporary.resolve(machine), Path.of("/run/unused"));
        Files.createDirectories(directories.homes());
        return open(directories, systemGroups::contains);
    }

    static GroupDirectories open(Directories directories, GroupDirectories.SystemGroups groups) {
        FileOwner root = new FileOwner(0, 0);
        HomesDirectory homes = new HomesDirectory(
                directories.homes(), true, root, _ -> root, _ -> directories.homes(), new FileTimeouts());
        return new GroupDirectories(directories, homes, 69_999, groups);
    }

    private int gidOf(String machine, GroupFolder folder) throws Exception {
        GroupDirectories groups = open(machine);
        groups.prepare(folder);
        return groups.gidsOf(List.of(folder)).getFirst();
    }

    @Test
    void each_folder_keeps_its_own_gid_from_the_reserved_range() throws Exception {
        // The first two names have the same hash.
        List<GroupFolder> folders = List.of(
                new GroupFolder("an", true),
                new GroupFolder("c0", true),
                new GroupFolder("an", false),
                new GroupFolder("root", true));
        List<Integer> gids = new ArrayList<>();
        for (GroupFolder folder : folders) gids.add(gidOf("a", folder));
        assertThat(gids).doesNotHaveDuplicates().allMatch(gid -> gid >= 80_000 && gid <= 99_999);
        assertThat(gidOf("a", folders.get(1))).isEqualTo(gids.get(1));
    }

    @Test
    void the_gid_of_a_system_group_is_never_used() throws Exception {
        systemGroups.add(gidOf("a", LAB));
        assertThat(gidOf("b", LAB)).isNotIn(systemGroups);
        assertThatThrownBy(() -> gidOf("a", LAB)).hasMessageContaining("belongs to a group of this machine");
        assertThat(GroupDirectories.isSystemGroup(0)).isTrue();
    }

    @Test
    void the_gid_is_not_taken_from_the_directory() throws Exception {
        int gid = gidOf("a", LAB);
        Files.setAttribute(open("a").prepare(LAB), "unix:gid", 4);
        new FolderStorage(temporary.resolve("a/homes")).accept(LAB);
        assertThat(gidOf("a", LAB)).isEqualTo(gid);
    }

    /// Visitors, published apps, warm sessions and shared sessions all run under such an account.
    @Test
    void a_single_use_account_cannot_get_a_folder() {
        SessionId id = ManySessions.id(1);
        assertThatThrownBy(() -> new ProcessSpec(
                        id,
                        new Visitor(id.value()),
                        List.of("true"),
                        Map.of(),
                        "",
                        Map.of(),
                        ResourceLimits.NONE,
                        false,
                        false,
                        Optional.empty(),
                        List.of(LAB)))
                .hasMessageContaining("own session");
    }

    @Test
    void a_name_cannot_be_a_path() {
        for (String name : List.of("..", "a/b", "/a", ".gids", ""))
            assertThatThrownBy(() -> new GroupFolder(name, true)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void new_files_are_writable_by_the_group_whatever_the_umask() throws Exception {
        Path folder = open("a").prepare(LAB);
        new ProcessBuilder("sh", "-c", "umask 077; mkdir sub; touch sub/file")
                .directory(folder.toFile())
                .start()
                .waitFor();
        assertThat(Files.readAttributes(folder.resolve("sub/file"), "unix:gid,mode"))
                .isEqualTo(Map.of("gid", gidOf("a", LAB), "mode", 0100660));
    }
}
