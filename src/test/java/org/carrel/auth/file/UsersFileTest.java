package org.carrel.auth.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import org.carrel.auth.file.UserLines.Fault;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UsersFileTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    private static final PasswordHash HASH = PasswordHash.of("pw");

    @TempDir
    Path directory;

    @Test
    void a_changed_file_counts_without_restart() throws IOException {
        Path file = file(UserLines.line(ADA, HASH, Set.of()));
        try (UsersFile usersFile = UsersFile.open(file)) {
            Files.writeString(
                    file, UserLines.line(ADA, HASH, Set.of("admin")) + "\n" + UserLines.line(BEN, HASH, Set.of()));
            usersFile.refresh();
            assertThat(usersFile.find(ADA).orElseThrow().groups()).containsExactly("admin");
            assertThat(usersFile.find(BEN)).isPresent();
            long before = usersFile.version();
            Files.writeString(file, "# nobody\n");
            usersFile.refresh();
            assertThat(usersFile.version()).isGreaterThan(before);
            assertThat(usersFile.find(ADA)).isEmpty();
        }
    }

    @Test
    void a_file_that_was_put_in_place_of_the_old_one_counts_too() throws IOException {
        Path file = file(UserLines.line(ADA, HASH, Set.of()));
        try (UsersFile usersFile = UsersFile.open(file)) {
            Path next = directory.resolve("next");
            Files.writeString(next, UserLines.line(BEN, HASH, Set.of()));
            Files.setLastModifiedTime(next, Files.getLastModifiedTime(file));
            Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
            usersFile.refresh();
            assertThat(usersFile.find(BEN)).isPresent();
        }
    }

    @Test
    void a_file_that_vanished_leaves_the_users_of_before() throws IOException {
        Path file = file(UserLines.line(ADA, HASH, Set.of()));
        try (UsersFile usersFile = UsersFile.open(file)) {
            Path away = Files.move(file, directory.resolve("away"));
            usersFile.refresh();
            assertThat(usersFile.find(ADA)).isPresent();
            assertThat(usersFile.faults())
                    .containsExactly(
                            new Fault(
                                    0,
                                    "could not read the users file, so the previously loaded users stay in effect: the file does not exist"));
            Files.move(away, file);
            usersFile.refresh();
            assertThat(usersFile.faults()).as("when it is back").isEmpty();
        }
    }

    @Test
    void bad_lines_are_faults_until_they_are_mended() throws IOException {
        Path file = file("ada:secret\n" + UserLines.line(BEN, HASH, Set.of()));
        try (UsersFile usersFile = UsersFile.open(file)) {
            assertThat(usersFile.find(BEN)).isPresent();
            assertThat(usersFile.faults()).isEqualTo(UsersFile.faultsOf(file)).hasSize(1);
            assertThat(usersFile.faults().getFirst().line()).isEqualTo(1);
            Files.write(file, new byte[] {'a', (byte) 0xe9, ':'});
            usersFile.refresh();
            assertThat(usersFile.find(BEN)).as("of before").isPresent();
            assertThat(usersFile.faults().getFirst().what())
                    .endsWith("line 1 is not valid UTF-8; save the file as UTF-8");
            assertThat(UsersFile.faultsOf(file))
                    .containsExactly(new Fault(
                            0, "could not read the users file: line 1 is not valid UTF-8; save the file as UTF-8"));
            Files.writeString(file, UserLines.line(ADA, HASH, Set.of()));
            usersFile.refresh();
            assertThat(usersFile.faults()).isEmpty();
            assertThat(usersFile.find(ADA)).isPresent();
        }
    }

    @Test
    void the_first_user_of_a_file_saved_by_windows_can_sign_in() throws IOException {
        Path file = file("\uFEFF" + UserLines.line(ADA, HASH, Set.of()) + "\r\n");
        try (UsersFile usersFile = UsersFile.open(file)) {
            assertThat(usersFile.find(ADA)).isPresent();
        }
    }

    /// What stays needn't be collected: a large list that comes from elsewhere every hour hardly changes.
    @Test
    void who_stands_there_as_before_is_not_made_anew() throws IOException {
        String ada = UserLines.line(ADA, HASH, Set.of("stats", "admin"));
        Path file = file(ada);
        try (UsersFile usersFile = UsersFile.open(file)) {
            var before = usersFile.entry(ADA).orElseThrow();
            Files.writeString(file, ada + "\n" + UserLines.line(BEN, HASH, Set.of()));
            usersFile.refresh();
            assertThat(usersFile.find(BEN)).isPresent();
            assertThat(usersFile.entry(ADA).orElseThrow()).isSameAs(before);
        }
    }

    @Test
    void without_a_users_file_nothing_starts() {
        assertThatThrownBy(() -> UsersFile.open(directory.resolve("none"))).isInstanceOf(IOException.class);
    }

    private Path file(String content) throws IOException {
        Path file = directory.resolve("users");
        Files.writeString(file, content);
        return file;
    }
}
