package org.carrel.config;

import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.domain.user.AccountRule;
import org.carrel.domain.user.UserId;

/// Reads `accounts`: who has which account of the machine.
final class AccountReader {
    private static final String KEY = "accounts";

    private AccountReader() {}

    /// @return empty where something is wrong with it: then findings hold an error
    static Optional<AccountRule> read(SectionReader section) {
        Map<String, String> accounts = section.texts(KEY);
        boolean isSound = accounts.size() <= AccountRule.MOST;
        if (!isSound) section.error(KEY, "can have at most " + AccountRule.MOST + " users, not " + accounts.size());
        for (Map.Entry<String, String> one : accounts.entrySet()) {
            if (!one.getKey().equals(AccountRule.EVERYBODY) && !UserId.isWellFormed(one.getKey())) {
                section.error(
                        KEY, "contains \"" + SettingsTree.shown(one.getKey()) + "\", which is not a valid user name");
                isSound = false;
            }
            if (!AccountRule.isAccount(one.getValue())) {
                section.error(
                        KEY,
                        "contains \"" + SettingsTree.shown(one.getValue())
                                + "\", which is not a valid system account name");
                isSound = false;
            }
        }
        return isSound ? Optional.of(new AccountRule(accounts)) : Optional.empty();
    }
}
