package org.carrel.feature.backup.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.carrel.auth.identity.Accounts;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.backup.service.HomeRestore.SetAside;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.StoredCopies;
import org.carrel.support.AuthNode;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests restoring onto one machine when a user has home directories on several nodes.
class HomeRestoreTest {
    private static final Owner ADA = new UserId("ada");

    @TempDir
    Path state;

    private final Map<NodeName, byte[]> backup = new LinkedHashMap<>();
    private ProcessLauncher launcher;
    private HomeFiles files;
    private Path home;
    private Accounts accounts = Accounts.BY_NAME;
    private Instant made = Instant.EPOCH;

    @BeforeEach
    void open() throws IOException {
        launcher = ProcessLauncher.ofOneUid(Directories.below(state, state.resolve("r")));
        files = launcher.homes();
        home = state.resolve("homes/ada");
    }

    @AfterEach
    void close() throws IOException {
        launcher.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void the_recorded_home_is_restored_wherever_it_is_in_the_archive(String current) throws Exception {
        for (String node : List.of("n1", "n2", "n3")) backUp(node, node.equals(current) ? "thesis" : "");
        HomeRestore.Result result = restore(recordedOn(current), Set.of());
        assertThat(home.resolve("file")).hasContent("thesis");
        assertThat(result).isEqualTo(new HomeRestore.Result(1, 0, List.of()));
        assertThat(filesSetAside()).isEmpty();
    }

    @Test
    void other_directories_with_files_are_set_aside_and_reported() throws Exception {
        backUp("n1", "thesis");
        backUp("n2", "old and large ".repeat(5000));
        Files.writeString(Files.createDirectory(home).resolve("file"), "was here");
        HomeRestore.Result result = restore(recordedOn("n1"), Set.of());
        assertThat(home.resolve("file")).hasContent("thesis");
        assertThat(filesSetAside()).containsExactlyInAnyOrder("was here", "old and large ".repeat(5000));
        assertThat(result.setAside())
                .containsExactly(
                        new SetAside(ADA, Optional.empty()), new SetAside(ADA, Optional.of(new NodeName("n2"))));
    }

    @Test
    void without_a_recorded_home_a_directory_with_files_wins_over_an_empty_one() throws Exception {
        backUp("n1", "");
        backUp("n2", "thesis");
        backUp("n3", "");
        restore(HomeLocations.EMPTY, Set.of());
        assertThat(home.resolve("file")).hasContent("thesis");
    }

    @Test
    void a_home_that_is_in_use_stays() throws Exception {
        backUp("n1", "thesis");
        backUp("n2", "old");
        Files.writeString(Files.createDirectory(home).resolve("file"), "newer");
        assertThat(restore(recordedOn("n1"), Set.of(ADA))).isEqualTo(new HomeRestore.Result(0, 1, List.of()));
        assertThat(home.resolve("file")).hasContent("newer");
    }

    private static HomeLocations recordedOn(String node) {
        return HomeLocations.EMPTY.with(ADA, new HomeLocations.Entry(new NodeName(node), 1));
    }

    /// @param text the content of the home directory's only file, or empty for an empty directory
    private void backUp(String node, String text) throws Exception {
        Files.createDirectories(home);
        if (!text.isEmpty()) Files.writeString(home.resolve("file"), text);
        ByteArrayOutputStream tar = new ByteArrayOutputStream();
        files.packInUse(ADA, tar);
        backup.put(new NodeName(node), tar.toByteArray());
        Files.deleteIfExists(home.resolve("file"));
        Files.delete(home);
    }

    private HomeRestore.Result restore(HomeLocations locations, Set<Owner> inUse) throws Exception {
        HomeRestore.Survey survey = new HomeRestore.Survey();
        for (NodeName node : backup.keySet()) survey.add(node, ADA, backup.get(node).length, tar(node));
        HomeRestore restore = new HomeRestore(
                files, new RestoredOwners(launcher.copies(), accounts, made), survey.choose(locations), inUse);
        if (restore.hasOutdated()) for (NodeName node : backup.keySet()) restore.restoreOutdated(node, ADA, tar(node));
        for (NodeName node : backup.keySet()) restore.restoreCurrent(node, ADA, tar(node));
        return restore.result();
    }

    private InputStream tar(NodeName node) {
        return new ByteArrayInputStream(backup.get(node));
    }

    private List<String> filesSetAside() throws IOException {
        List<String> texts = new ArrayList<>();
        try (Stream<Path> all = Files.list(home.getParent())) {
            for (Path directory : all.filter(path -> !path.equals(home) && !path.endsWith(".labels"))
                    .toList()) texts.add(Files.readString(directory.resolve("file")));
        }
        return texts;
    }

    @Test
    void a_home_that_is_lost_or_is_a_link_cannot_be_packed() throws Exception {
        ByteArrayOutputStream tar = new ByteArrayOutputStream();
        assertThat(files.packInUse(ADA, tar)).as("never created").isEmpty();
        Files.createSymbolicLink(home, state);
        assertThatThrownBy(() -> files.packInUse(ADA, tar)).hasMessageContaining("symbolic link");
        Files.delete(home);
        StoredCopies copies = launcher.copies();
        copies.relabel(copies.find(ADA, Kind.HOME), HomeLabel.NONE.with(Lineage.start(UUID.randomUUID())));
        assertThatThrownBy(() -> files.packInUse(ADA, tar)).hasMessageContaining("is missing");
    }

    @Test
    void a_home_without_a_label_does_not_go_to_a_newcomer_with_the_same_name() throws Exception {
        TestClock clock = new TestClock();
        AuthNode node = new AuthNode(state.resolve("auth"), clock);
        UserId ada = new UserId("ada");
        node.registry.noteUsed(List.of(ada));
        AccountId former = node.registry.idOf(ada);
        backUp("n1", "thesis");
        made = clock.instant();
        clock.advance(Duration.ofDays(1));
        node.users.add(ada, Optional.empty(), Set.of());
        accounts = node.registry;
        restore(recordedOn("n1"), Set.of());
        assertThat(launcher.copies().find(ADA, Kind.HOME).label().account()).contains(former);
        assertThat(accounts.owns(ada, former)).isFalse();
    }
}
