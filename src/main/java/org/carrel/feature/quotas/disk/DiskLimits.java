package org.carrel.feature.quotas.disk;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.config.QuotaReader;
import org.carrel.config.SettingScope;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.config.SettingsSection;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.user.UserId;

/// The disk quotas in the settings. Any of the sizes may be `GroupRule.UNLIMITED_DISK`.
public record DiskLimits(long defaultBytes, Map<UserId, Long> byUser, GroupRules groups, GroupDiskLimits shared) {
    private static final int MAX_USERS = 10_000;

    public static final SettingsSection<DiskLimits> SECTION =
            new SettingsSection<>("homes.disk", "homes.disk-by-user", "homes.group-disk", "homes.group-disk-by-name") {
                @Override
                protected Map<String, SettingScope> scopes(SettingsTree.Fields top) {
                    return Map.of(
                            "homes.disk",
                            SettingScope.SHARED,
                            "homes.disk-by-user",
                            SettingScope.SHARED,
                            "homes.group-disk",
                            SettingScope.SHARED,
                            "homes.group-disk-by-name",
                            SettingScope.SHARED);
                }

                @Override
                protected DiskLimits read(SectionReader top, Path base, Settings core) {
                    SectionReader homes = top.sectionOrEmpty("homes");
                    return new DiskLimits(
                            homes.value("disk", QuotaReader::diskBytes).orElse(GroupRule.UNLIMITED_DISK),
                            readUsers(homes),
                            core.catalog().groups(),
                            GroupDiskLimits.read(
                                    homes,
                                    top.isSection("folders")
                                            ? top.sectionOrEmpty("folders").keys()
                                            : Set.of()));
                }

                @Override
                protected boolean isReloadable() {
                    return true;
                }

                @Override
                protected List<String> warnings(Settings settings, SettingsCheck.MachineChecks checks) {
                    return settings.node()
                            .engine()
                            .filter(_ -> settings.of(this).hasAny())
                            .map(
                                    engine -> List.of(
                                            "disk quotas do not apply to sessions on " + engine
                                                    + ", because Carrel does not store their files; limit the volumes or the file system instead"))
                            .orElse(List.of());
                }

                @Override
                protected List<String> summary(Settings settings) {
                    long bytes = settings.of(this).defaultBytes();
                    return isFinite(bytes) ? List.of("default disk quota " + QuotaReader.formatDisk(bytes)) : List.of();
                }
            };

    public DiskLimits {
        byUser = Map.copyOf(byUser);
    }

    private static Map<UserId, Long> readUsers(SectionReader homes) {
        SectionReader users = homes.sectionOrEmpty("disk-by-user");
        if (users.keys().size() > MAX_USERS) homes.error("disk-by-user", "can have at most " + MAX_USERS + " users");
        Map<UserId, Long> limits = new HashMap<>();
        for (String name : users.keys()) {
            Optional<Long> bytes = users.value(name, QuotaReader::diskBytes);
            if (UserId.isWellFormed(name)) bytes.ifPresent(it -> limits.put(new UserId(name), it));
            else users.error(name, "is not a valid user name");
        }
        return limits;
    }

    /// Returns the user's own quota, or else the most generous quota of the user's groups, or else the default.
    Optional<Long> of(UserId user, Set<String> memberships) {
        long bytes = Optional.ofNullable(byUser.get(user))
                .or(() -> groups.diskBytes(memberships))
                .orElse(defaultBytes);
        return Optional.of(bytes).filter(DiskLimits::isFinite);
    }

    public boolean hasAny() {
        return isFinite(defaultBytes)
                || !byUser.isEmpty()
                || shared.hasAny()
                || groups.diskBytes(groups.rules().keySet()).isPresent();
    }

    private static boolean isFinite(long bytes) {
        return bytes != GroupRule.UNLIMITED_DISK;
    }
}
