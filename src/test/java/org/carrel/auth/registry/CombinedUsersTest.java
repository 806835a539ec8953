package org.carrel.auth.registry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UsersFile;
import org.carrel.base.file.Rewrites;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.support.AuthNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CombinedUsersTest {
    private static final UserId ADA = new UserId("ada");
    private static final PasswordHash HASH = AuthNode.hash("ada");
    private static final String FIRST_LINE = "ben:" + HASH.text() + ":\n";
    private static final String COMPLETE = FIRST_LINE + "ada:" + HASH.text() + ":admin-office,lab\n";
    private static final Set<String> GROUPS = Set.of("admin-office", "lab");

    @TempDir
    Path directory;

    private volatile Instant now = Instant.parse("2026-11-22T12:00:00Z");
    private UsersFile file;
    private CombinedUsers users;
    private UserService service;

    @BeforeEach
    void open() throws IOException {
        file = UsersFile.open(Files.writeString(directory.resolve("users"), COMPLETE), () -> now);
        UserRegistry registry = new AuthNode(directory, () -> now).registry;
        registry.follow(file);
        users = new CombinedUsers(file, registry);
        service = new UserService(registry, file, RemoteUserNames.NONE, Set.of(), Set.of());
    }

    @AfterEach
    void close() {
        file.close();
    }

    private void rewrite(String text) throws IOException {
        Files.move(Files.writeString(directory.resolve("next"), text), file.file(), StandardCopyOption.ATOMIC_MOVE);
        file.refresh();
    }

    private void pass(Duration time) {
        now = now.plus(time);
        file.refresh();
    }

    @Test
    void a_file_that_is_cut_at_any_character_grants_nothing_and_takes_no_folder() throws Exception {
        service.importFromUsersFile(ADA, HASH, Set.of("admin"));
        for (int length = 0; length < COMPLETE.length() - 1; length++) {
            rewrite(COMPLETE.substring(0, length));
            pass(Duration.ofSeconds(30));
            assertThat(users.find(ADA)).as("cut at " + length).isEmpty();
            assertThat(users.groupsOf(ADA)).isEqualTo(GROUPS);
            assertThat(AccessPolicy.mayKeepFolder(users.statusOf(ADA), Set.of("lab")))
                    .isTrue();
            rewrite(COMPLETE);
        }
    }

    @Test
    void a_shortened_last_line_counts_after_the_wait() throws Exception {
        rewrite(COMPLETE.replace(",lab\n", ""));
        pass(Rewrites.TIMEOUT);
        assertThat(users.statusOf(ADA)).isEqualTo(new UserStatus.Active(Set.of("admin-office")));
    }

    @Test
    void nobody_can_take_a_name_while_the_file_is_empty() throws Exception {
        rewrite("");
        assertThat(service.add(ADA, Optional.empty(), Set.of())).isInstanceOf(UserService.Outcome.Refused.class);
        pass(Rewrites.TIMEOUT);
        assertThat(service.add(ADA, Optional.empty(), Set.of())).isInstanceOf(UserService.Outcome.Done.class);
    }

    @Test
    void an_imported_user_keeps_working_when_the_line_is_deleted() throws Exception {
        service.importFromUsersFile(ADA, HASH, GROUPS);
        rewrite(FIRST_LINE);
        assertThat(users.statusOf(ADA)).isEqualTo(new UserStatus.Active(GROUPS));
    }

    @Test
    void a_user_who_only_has_to_sign_in_again_is_not_disabled() throws Exception {
        UserId name = new UserId("cleo");
        service.add(name, Optional.empty(), Set.of());
        RegisteredUser user = users.registry().user(name).orElseThrow();
        users.registry()
                .replace(
                        Optional.of(user),
                        user.with(user.provided()
                                .suspended(
                                        RegisteredUser.Provided.SIGN_IN_REQUIRED + "expired",
                                        users.registry().writer())));
        assertThat(users.statusOf(name)).isEqualTo(new UserStatus.SignedOut());
        service.disable(name);
        assertThat(users.statusOf(name)).isEqualTo(new UserStatus.Disabled());
    }

    @Test
    void disabling_an_imported_user_overrides_the_file() throws Exception {
        service.importFromUsersFile(ADA, HASH, GROUPS);
        service.disable(ADA);
        assertThat(users.statusOf(ADA)).isEqualTo(new UserStatus.Disabled());
        assertThat(service.remove(ADA)).isInstanceOf(UserService.Outcome.Refused.class);
        service.enable(ADA);
        assertThat(users.find(ADA)).isPresent();
    }

    @Test
    void a_revocation_that_the_file_would_override_is_refused() throws Exception {
        service.importFromUsersFile(ADA, HASH, GROUPS);
        assertThat(List.of(service.setGroups(ADA, Set.of("lab")), service.setPassword(ADA, AuthNode.hash("new"))))
                .hasOnlyElementsOfType(UserService.Outcome.Refused.class);
    }

    @Test
    void a_cut_is_noticed_in_a_line_with_a_new_hash_or_a_new_user() throws Exception {
        String hash = AuthNode.hash("new").text();
        for (String groups : List.of("", ":", ":admin", ":lab", ":lab,admin")) {
            rewrite(FIRST_LINE + "ada:" + hash + groups);
            assertThat(users.statusOf(ADA)).as(groups).isEqualTo(new UserStatus.Missing());
            rewrite(COMPLETE);
        }
        rewrite(COMPLETE + "zoe:" + hash + ":admin");
        assertThat(users.find(new UserId("zoe"))).isEmpty();
    }

    @Test
    void a_new_password_or_user_needs_no_final_line_break() throws Exception {
        String hash = AuthNode.hash("new").text();
        rewrite(FIRST_LINE + "ada:" + hash + ":admin-office,lab");
        assertThat(users.statusOf(ADA)).isEqualTo(new UserStatus.Active(GROUPS));
        rewrite(COMPLETE);
        rewrite(COMPLETE + "zoe:" + hash + ":lab");
        assertThat(users.find(new UserId("zoe"))).isPresent();
    }
}
