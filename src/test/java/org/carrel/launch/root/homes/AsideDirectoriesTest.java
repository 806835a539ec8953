package org.carrel.launch.root.homes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.carrel.base.file.FileTimeouts;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.storage.FormerCopies;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the deletion of directories that were set aside.
class AsideDirectoriesTest {
    private static final UserId ADA = new UserId("ada");
    private static final HomeLabel LABEL = HomeLabel.NONE.with(AccountId.derived(ADA, 0));
    private static final HomeLabel WITH_LINEAGE = LABEL.with(Lineage.parse("home,a:1"));

    @TempDir
    Path homes;

    private HomesDirectory directory;
    private AsideDirectories aside;

    @BeforeEach
    void createHome() throws IOException {
        FileOwner self = FileOwner.self();
        directory = new HomesDirectory(
                homes, false, self, _ -> self, user -> homes.resolve(user.value()), new FileTimeouts());
        aside = new AsideDirectories(directory, false);
        Files.writeString(Files.createDirectories(homes.resolve("ada/locked")).resolve("notes"), "text");
        directory.relabel(directory.find(ADA, StoredCopy.Kind.HOME), LABEL);
    }

    @Test
    void a_home_that_moved_away_keeps_its_account_but_is_not_returned() throws IOException {
        directory.setAside(ADA, true);
        assertThat(aside.formerCopies()).map(StoredCopy::label).containsExactly(LABEL);
        assertThat(directory.all()).isEmpty();
    }

    @Test
    void deletion_includes_locked_folders_and_follows_no_links() throws Exception {
        Path others =
                Files.writeString(Files.createDirectory(homes.resolve("ben")).resolve("thesis"), "text");
        Files.createSymbolicLink(homes.resolve("ada/link"), homes.resolve("ben"));
        Files.setPosixFilePermissions(homes.resolve("ada/locked"), Set.of());
        directory.hold(directory.find(ADA, StoredCopy.Kind.HOME), true);
        aside.erase(aside.formerCopies().getFirst());
        assertThat(aside.formerCopies()).isEmpty();
        assertThat(directory.labels().names()).noneMatch(name -> name.contains("aside"));
        assertThat(others).exists();
    }

    @Test
    void the_home_of_a_removed_account_keeps_its_lineage() throws IOException {
        directory.hold(homeWithLineage(), true);
        assertThat(formerLabel()).isEqualTo(WITH_LINEAGE);
    }

    @Test
    void a_held_home_is_part_of_no_other_copy_until_all_of_it_has_been_returned() throws IOException {
        directory.hold(homeWithLineage(), false);
        directory.markRedundant(HomesDirectory.name(directory.all().getFirst()));
        assertThat(formerLabel().divergesFrom(WITH_LINEAGE)).isTrue();
        directory.relabel(directory.all().getFirst(), HomeLabel.NONE);
        assertThat(formerLabel()).isEqualTo(LABEL);
    }

    @Test
    void a_home_that_a_backup_has_replaced_is_part_of_no_other_copy() throws IOException {
        directory.install(
                ADA,
                Files.createDirectory(homes.resolve(".arriving.ada")),
                homeWithLineage().label());
        assertThat(formerLabel().divergesFrom(WITH_LINEAGE)).isTrue();
    }

    @Test
    void a_directory_that_an_earlier_version_set_aside_is_part_of_no_other_copy() throws IOException {
        String name = ".aside.ada.20261001-080000-000";
        Files.move(homes.resolve("ada"), homes.resolve(name));
        directory.labels().write(AsideDirectories.accountLabel(name), LABEL);
        assertThat(formerLabel()).isEqualTo(LABEL.with(FormerCopies.UNKNOWN));
    }

    @Test
    void a_second_home_from_a_backup_is_part_of_no_other_copy() throws IOException {
        directory.setAside(ADA, false);
        assertThat(formerLabel()).isEqualTo(LABEL.with(FormerCopies.UNKNOWN));
    }

    private StoredCopy homeWithLineage() throws IOException {
        directory.relabel(directory.find(ADA, StoredCopy.Kind.HOME), WITH_LINEAGE);
        return directory.find(ADA, StoredCopy.Kind.HOME);
    }

    private HomeLabel formerLabel() throws IOException {
        return aside.formerCopies().getFirst().label();
    }

    @Test
    void a_current_home_is_never_deleted() {
        assertThatThrownBy(() -> aside.erase(directory.find(ADA, StoredCopy.Kind.HOME)))
                .hasMessageContaining("has not been set aside");
        assertThat(homes.resolve("ada/locked/notes")).exists();
    }
}
