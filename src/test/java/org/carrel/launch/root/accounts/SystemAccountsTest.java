package org.carrel.launch.root.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.junit.jupiter.api.Test;

class SystemAccountsTest {
    @Test
    void root_daemon_and_nobody_are_not_personal_accounts() {
        for (String name : new String[] {"root", "daemon", "nobody"}) {
            Account account = SystemAccounts.named(name).orElseThrow();
            assertThat(account.isPersonal()).as(name).isFalse();
            assertThat(SystemAccounts.of(account.uid())).map(Account::uid).contains(account.uid());
        }
        assertThat(SystemAccounts.named("no-such-account")).isEmpty();
    }
}
