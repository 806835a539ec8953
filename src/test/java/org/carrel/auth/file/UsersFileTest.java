package org.carrel.auth.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import org.carrel.auth.file.UsersFileContent.Fault;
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
    void a_changed_file_is_reloaded_without_a_restart() throws IOException {
        Path file = file(UsersFileContent.line(ADA, HASH, Set.of()));
        try (UsersFile usersFile = UsersFile.open(file)) {
            Files.writeString(
                    file,
                    UsersFileContent.line(ADA, HASH, Set.of("admin")) + "\n"
                            + UsersFileContent.line(BEN, HASH, Set.of()));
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
    void a_replaced_file_is_reloaded() throws IOException {
        Path file = file(UsersFileContent.line(ADA, HASH, Set.of()));
        try (UsersFile usersFile = UsersFile.open(file)) {
            Path next = directory.resolve("next");
            Files.writeString(next, UsersFileContent.line(BEN, HASH, Set.of()));
            Files.setLastModifiedTime(next, Files.getLastModifiedTime(file));
            Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
            usersFile.refresh();
            assertThat(usersFile.find(BEN)).isPresent();
        }
    }

    @Test
    void keeps_the_previous_users_if_the_file_disappears() throws IOException {
        Path file = file(UsersFileContent.line(ADA, HASH, Set.of()));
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
    void invalid_lines_are_reported_until_they_are_fixed() throws IOException {
        Path file = file("ada:secret\n" + UsersFileContent.line(BEN, HASH, Set.of()));
        try (UsersFile usersFile = UsersFile.open(file)) {
            assertThat(usersFile.find(BEN)).isPresent();
            assertThat(usersFile.faults())
                    .isEqualTo(UsersFile.linesOf(file).faults())
                    .hasSize(1);
            assertThat(usersFile.faults().getFirst().line()).isEqualTo(1);
            Files.write(file, new byte[] {'a', (byte) 0xe9, ':'});
            usersFile.refresh();
            assertThat(usersFile.find(BEN)).as("of before").isPresent();
            assertThat(usersFile.faults().getFirst().what())
                    .endsWith("line 1 is not valid UTF-8; save the file as UTF-8");
            assertThat(UsersFile.linesOf(file).faults())
                    .containsExactly(new Fault(
                            0, "could not read the users file: line 1 is not valid UTF-8; save the file as UTF-8"));
            Files.writeString(file, UsersFileContent.line(ADA, HASH, Set.of()));
            usersFile.refresh();
            assertThat(usersFile.faults()).isEmpty();
            assertThat(usersFile.find(ADA)).isPresent();
        }
    }

    @Test
    void the_first_user_of_a_file_saved_by_windows_can_sign_in() throws IOException {
        Path file = file("\uFEFF" + UsersFileContent.line(ADA, HASH, Set.of()) + "\r\n");
        try (UsersFile usersFile = UsersFile.open(file)) {
            assertThat(usersFile.find(ADA)).isPresent();
        }
    }

    /// Reusing entries reduces garbage collection when a large file is regenerated every hour with few changes.
    @Test
    void a_reload_reuses_unchanged_entries() throws IOException {
        String ada = UsersFileContent.line(ADA, HASH, Set.of("stats", "admin"));
        Path file = file(ada);
        try (UsersFile usersFile = UsersFile.open(file)) {
            var before = usersFile.entry(ADA).orElseThrow();
            Files.writeString(file, ada + "\n" + UsersFileContent.line(BEN, HASH, Set.of()));
            usersFile.refresh();
            assertThat(usersFile.find(BEN)).isPresent();
            assertThat(usersFile.entry(ADA).orElseThrow()).isSameAs(before);
        }
    }

    @Test
    void opening_a_missing_file_fails() {
        assertThatThrownBy(() -> UsersFile.open(directory.resolve("none"))).isInstanceOf(IOException.class);
    }

    private Path file(String content) throws IOException {
        Path file = directory.resolve("users");
        Files.writeString(file, content);
        return file;
    }
}
