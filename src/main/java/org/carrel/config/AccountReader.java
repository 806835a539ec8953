package org.carrel.config;

import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;

/// Reads the `accounts` setting, which maps Carrel users to Linux accounts.
final class AccountReader {
    private static final String KEY = "accounts";

    private AccountReader() {}

    /// Returns the mapping. If the setting is invalid, records an error in the section and returns empty.
    static Optional<SystemAccountMapping> read(SectionReader section) {
        Map<String, String> accounts = section.stringMap(KEY);
        boolean isValid = accounts.size() <= SystemAccountMapping.MAX_ENTRIES;
        if (!isValid)
            section.error(
                    KEY, "can have at most " + SystemAccountMapping.MAX_ENTRIES + " users, not " + accounts.size());
        for (Map.Entry<String, String> entry : accounts.entrySet()) {
            if (!entry.getKey().equals(SystemAccountMapping.WILDCARD) && !UserId.isWellFormed(entry.getKey())) {
                section.error(
                        KEY,
                        "contains \"" + SettingsTree.forDisplay(entry.getKey()) + "\", which is not a valid user name");
                isValid = false;
            }
            if (!SystemAccountMapping.isAccount(entry.getValue())) {
                section.error(
                        KEY,
                        "contains \"" + SettingsTree.forDisplay(entry.getValue())
                                + "\", which is not a valid system account name");
                isValid = false;
            }
        }
        return isValid ? Optional.of(new SystemAccountMapping(accounts)) : Optional.empty();
    }
}
