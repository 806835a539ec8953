package org.carrel.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;

/// Reads the `accounts` setting, which maps Carrel users to Linux accounts.
final class AccountReader {

    private AccountReader() {}

    /// Returns the mapping. If the setting is invalid, records an error in the section and returns empty.
    static Optional<SystemAccountMapping> read(SectionReader section, Setting<Map<String, String>> key) {
        Map<String, String> accounts = section.get(key);
        List<String> errors = new ArrayList<>();
        if (accounts.size() > SystemAccountMapping.MAX_ENTRIES)
            errors.add("can have at most " + SystemAccountMapping.MAX_ENTRIES + " users, not " + accounts.size());
        accounts.forEach((user, account) -> {
            if (!user.equals(SystemAccountMapping.WILDCARD) && !UserId.isWellFormed(user))
                errors.add("contains \"" + SettingsTree.forDisplay(user) + "\", which is not a valid user name");
            if (!SystemAccountMapping.isAccount(account))
                errors.add("contains \"" + SettingsTree.forDisplay(account)
                        + "\", which is not a valid system account name");
        });
        errors.forEach(error -> section.error(key, error));
        return errors.isEmpty() ? Optional.of(new SystemAccountMapping(accounts)) : Optional.empty();
    }
}
