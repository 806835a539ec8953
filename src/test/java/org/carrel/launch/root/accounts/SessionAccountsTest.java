package org.carrel.launch.root.accounts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.admin.HomeOwnershipTransfer;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.support.Needs;
import org.carrel.support.RStudioServerDouble;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests under which system account a user's sessions run.
@Needs(Needs.Thing.ROOT)
class SessionAccountsTest {
    private static final String ACCOUNT = "carrel-t-lovelace";
    private static final UserId ADA = new UserId("ada");

    @TempDir
    static Path homes;

    @TempDir
    Path temporary;

    @BeforeAll
    static void makeAccount() throws Exception {
        RStudioServerDouble.makeAccount(ACCOUNT, homes);
    }

    @AfterAll
    static void removeAccount() throws Exception {
        RStudioServerDouble.removeAccount(ACCOUNT);
    }

    private SessionAccounts with(Map<String, String> accounts) throws IOException {
        Uids uids = new Uids(temporary.resolve("uids"));
        uids.read();
        return new SessionAccounts(new SystemAccountMapping(accounts), uids, homes);
    }

    @Test
    void a_user_gets_the_account_that_the_settings_specify() throws Exception {
        Account account = with(Map.of("ada", ACCOUNT)).of(ADA);
        assertThat(account.name()).isEqualTo(ACCOUNT);
        assertThat(account.isPersonal()).isTrue();
        assertThat(with(Map.of("ada", ACCOUNT)).home(ADA)).isEqualTo(homes.resolve(ACCOUNT));
        assertThat(temporary.resolve("uids")).doesNotExist();
    }

    @Test
    void a_user_without_an_account_gets_a_uid_from_carrels_range() throws Exception {
        SessionAccounts everybody = with(Map.of("*", "*"));
        assertThat(Uids.isInCarrelRange(everybody.of(ADA).uid())).isTrue();
        assertThat(everybody.home(ADA)).isEqualTo(homes.resolve("ada"));
        assertThat(everybody.of(new UserId(ACCOUNT)).isPersonal()).isTrue();
    }

    @Test
    void a_pattern_finds_the_account_also_if_its_name_has_capital_letters() throws Exception {
        assertThat(with(Map.of("*", "carrel-t-*")).home(new UserId("lovelace"))).isEqualTo(homes.resolve(ACCOUNT));
        String capitals = "carrel-t-Anna.B";
        RStudioServerDouble.makeAccount(capitals, homes);
        try {
            assertThat(with(Map.of("*", "*")).home(new UserId("carrel-t-anna.b")))
                    .isEqualTo(homes.resolve(capitals));
            assertThat(with(Map.of("*", "carrel-t-*")).of(new UserId("anna.b")).name())
                    .isEqualTo(capitals);
        } finally {
            RStudioServerDouble.removeAccount(capitals);
        }
    }

    @Test
    void a_pattern_never_gives_a_reserved_account() {
        assertThatThrownBy(() -> with(Map.of("*", "dae*")).of(new UserId("mon")))
                .hasMessageContaining("outside the range for regular users");
    }

    /// An app may have the same name as a user.
    @Test
    void a_service_never_gets_a_users_system_account() throws Exception {
        Owner app = Owner.Role.SERVICE.of("ada");
        assertThat(Uids.isInCarrelRange(with(Map.of("*", ACCOUNT)).of(app).uid()))
                .isTrue();
    }

    @Test
    void a_user_keeps_an_allocated_uid_until_it_is_removed_from_the_file() throws Exception {
        int before = with(Map.of()).of(ADA).uid();
        SessionAccounts later = with(Map.of("ada", ACCOUNT));
        assertThat(later.of(ADA).uid()).isEqualTo(before);
        Files.writeString(temporary.resolve("uids"), "ben 70009\n");
        assertThat(later.of(ADA).name()).isEqualTo(ACCOUNT);
    }

    @Test
    void a_handover_changes_the_owner_of_only_the_users_own_files() throws Exception {
        Path other = Files.createDirectory(temporary.resolve("homes"));
        int before = 74_321; // No other Carrel process on this machine uses this UID.
        Files.writeString(temporary.resolve("uids"), "ada " + before + "\n");
        Path home = Files.createDirectories(other.resolve("ada/deep"));
        Path strangers = Files.writeString(home.resolve("strangers"), "");
        Path outside = Files.writeString(temporary.resolve("outside"), "");
        Files.createSymbolicLink(home.resolve("link"), outside);
        for (Path theirs : List.of(other.resolve("ada"), home, outside)) new FileOwner(before, before).chown(theirs);
        HomeOwnershipTransfer handover = new HomeOwnershipTransfer(
                Directories.below(temporary, temporary)
                        .withHomes(other)
                        .withAccounts(new SystemAccountMapping(Map.of("ada", ACCOUNT))),
                temporary.resolve("uids"));
        assertThat(handover.pending()).hasSize(1);
        handover.apply(handover.pending().getFirst());
        int now = SystemAccounts.named(ACCOUNT).orElseThrow().uid();
        assertThat(uid(home)).isEqualTo(uid(other.resolve("ada"))).isEqualTo(now);
        assertThat(uid(strangers)).isZero();
        assertThat(uid(outside)).isEqualTo(before);
        assertThat(handover.pending()).isEmpty();
        assertThat(with(Map.of("ada", ACCOUNT)).of(ADA).uid()).isEqualTo(now);
    }

    private static int uid(Path path) throws IOException {
        return (int) Files.getAttribute(path, "unix:uid");
    }

    @Test
    void rejects_reserved_system_accounts_and_reports_a_missing_account() throws Exception {
        assertThatThrownBy(() -> with(Map.of("ada", "daemon")).of(ADA))
                .hasMessageContaining("the account daemon has uid 1, which is outside the range for regular users");
        assertThatThrownBy(() -> with(Map.of("*", "*")).of(new UserId("daemon")))
                .hasMessageContaining("outside the range for regular users");
        assertThatThrownBy(() -> with(Map.of("ada", "nobody-here")).of(ADA))
                .hasMessageContainingAll("the system account nobody-here", "does not exist on this node");
        assertThat(SessionAccounts.problems(
                        new SystemAccountMapping(Map.of("ada", "nobody-here", "ben", ACCOUNT, "*", "*"))))
                .singleElement()
                .asString()
                .contains("the system account nobody-here", "does not exist");
    }
}
