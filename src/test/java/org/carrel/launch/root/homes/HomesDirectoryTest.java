package org.carrel.launch.root.homes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.base.file.FileTimeouts;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.admin.HomeImport;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests returning held files to a user whose system account has a different name.
class HomesDirectoryTest {
    private static final UserId ADA = new UserId("ada");
    private static final AccountId ACCOUNT = AccountId.derived(ADA, 0);

    @TempDir
    Path homes;

    @Test
    void held_files_go_into_the_home_of_the_system_account() throws Exception {
        HomesDirectory directory = directory(FileOwner.self());
        StoredCopy held = hold(directory);
        Path namesake = Files.createDirectory(homes.resolve("ada"));
        assertThatThrownBy(() -> directory.returnToUser(held, ADA, ACCOUNT, "from n1"))
                .hasMessageContaining("does not exist");
        Path home = Files.createDirectory(homes.resolve("alovelace"));
        directory.returnToUser(held, ADA, ACCOUNT, "from n1");
        assertThat(home.resolve("from n1/thesis")).hasContent("dear");
        assertThat(namesake).isEmptyDirectory();
    }

    @Test
    void held_files_never_go_into_a_directory_of_another_uid() throws Exception {
        HomesDirectory directory = directory(new FileOwner(FileOwner.self().uid() + 1, 0));
        StoredCopy held = hold(directory);
        Path home = Files.createDirectory(homes.resolve("alovelace"));
        assertThatThrownBy(() -> directory.returnToUser(held, ADA, ACCOUNT, "from n1"))
                .hasMessageContaining("not owned");
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void an_interrupted_import_is_deleted_with_the_files_of_a_removed_user() throws Exception {
        HomesDirectory directory = directory(FileOwner.self());
        Files.writeString(Files.createDirectory(homes.resolve(".importing.ada")).resolve("thesis"), "dear");
        directory.relabel(directory.find(ADA, Kind.HOME), HomeLabel.NONE.with(ACCOUNT));
        directory.hold(directory.find(ADA, Kind.HOME), true);
        assertThat(HomeImport.unfinished(homes)).isEmpty();
        assertThat(new AsideDirectories(directory, true).formerCopies())
                .extracting(StoredCopy::label)
                .containsExactly(HomeLabel.NONE.with(ACCOUNT));
    }

    @Test
    void a_label_leads_to_the_home_of_a_system_account() throws Exception {
        Path home = Files.createDirectories(homes.resolve("staff/lovelace"));
        HomeLabels labels = new HomeLabels(homes);
        labels.write("ada", HomeLabel.NONE.with(ACCOUNT));
        var nested = new NestedHomes(homes, labels, new SystemAccountMapping(Map.of("ada", "alovelace")), _ -> home);
        assertThat(nested.find(List.of())).isEqualTo(Map.of(ADA, home));
    }

    private HomesDirectory directory(FileOwner ofAda) throws Exception {
        return new HomesDirectory(
                homes, true, FileOwner.self(), _ -> ofAda, _ -> homes.resolve("alovelace"), new FileTimeouts());
    }

    private StoredCopy hold(HomesDirectory directory) throws Exception {
        Files.writeString(Files.createDirectory(homes.resolve("ada")).resolve("thesis"), "dear");
        directory.relabel(directory.find(ADA, Kind.HOME), HomeLabel.NONE.with(ACCOUNT));
        directory.hold(directory.find(ADA, Kind.HOME), false);
        return directory.all().getFirst();
    }
}
