package org.carrel.feature.quotas.disk;

import static org.carrel.base.yaml.ValueType.mapOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.text;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.CoreKeys;
import org.carrel.config.QuotaReader;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.config.SettingsSection;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.quota.GroupRules;
import org.carrel.domain.user.UserId;

/// The disk quotas in the settings. Any of the sizes may be `GroupRule.UNLIMITED_DISK`.
public record DiskLimits(long defaultBytes, Map<UserId, Long> byUser, GroupRules groups, GroupDiskLimits shared) {
    private static final int MAX_USERS = 10_000;

    private static final Setting<Long> DISK = Setting.of("disk", parsedBy(QuotaReader::diskBytes))
            .byDefault(GroupRule.UNLIMITED_DISK, "unlimited")
            .scope(SettingScope.SHARED)
            .live()
            .help("The quota of users who have no other quota.");
    private static final Setting<Map<String, String>> DISK_BY_USER = Setting.of("disk-by-user", mapOf(text()))
            .scope(SettingScope.SHARED)
            .live()
            .help("The quotas of up to 10,000 individual users. They override both other settings.");

    public static final SettingsSection<DiskLimits> SECTION =
            new SettingsSection<>(CoreKeys.HOMES.withOnly(
                    DISK, DISK_BY_USER, GroupDiskLimits.GROUP_DISK, GroupDiskLimits.GROUP_DISK_BY_NAME)) {

                @Override
                protected DiskLimits read(SectionReader top, Path base, Settings core) {
                    SectionReader homes = top.sectionOrEmpty(CoreKeys.HOMES);
                    return new DiskLimits(
                            homes.get(DISK),
                            readUsers(homes),
                            core.catalog().groups(),
                            GroupDiskLimits.read(homes, top.namesIn("folders")));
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
        SectionReader users = homes.sectionOrEmpty(DISK_BY_USER);
        if (users.keys().size() > MAX_USERS) homes.error(DISK_BY_USER, "can have at most " + MAX_USERS + " users");
        Map<UserId, Long> limits = new HashMap<>();
        for (String name : users.keys()) {
            Optional<Long> bytes = users.value(DISK_BY_USER.entry(name), QuotaReader::diskBytes);
            if (UserId.isWellFormed(name)) bytes.ifPresent(it -> limits.put(new UserId(name), it));
            else users.error(DISK_BY_USER.entry(name), "is not a valid user name");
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
