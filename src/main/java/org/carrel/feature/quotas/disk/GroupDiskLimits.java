package org.carrel.feature.quotas.disk;

import static org.carrel.base.yaml.ValueType.mapOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.text;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.QuotaReader;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.user.Owner;
import org.carrel.launch.GroupFolder;

/// The disk quotas of the homes that a group shares: writable group folders and the archives of courses.
public record GroupDiskLimits(long defaultBytes, Map<Owner, Long> byOwner) {
    public static final GroupDiskLimits NONE = new GroupDiskLimits(GroupRule.UNLIMITED_DISK, Map.of());

    private static final String FOLDER = "folder.";
    private static final String COURSE = "course.";
    private static final int MAX_ENTRIES = 10_000;

    static final Setting<Long> GROUP_DISK = Setting.of("group-disk", parsedBy(QuotaReader::diskBytes))
            .byDefault(GroupRule.UNLIMITED_DISK, "unlimited")
            .scope(SettingScope.SHARED)
            .live()
            .help("The quota of each writable [group folder](group-folders.md), and of each course's collected"
                    + " assignments. Administrators get an alert at 80%.");
    static final Setting<Map<String, String>> GROUP_DISK_BY_NAME = Setting.of("group-disk-by-name", mapOf(text()))
            .scope(SettingScope.SHARED)
            .live()
            .help("The quotas of individual folders and courses, such as `{folder.lab: 50G, course.ID: 5G}`.");

    public GroupDiskLimits {
        byOwner = Map.copyOf(byOwner);
    }

    static GroupDiskLimits read(SectionReader homes, Set<String> folders) {
        SectionReader names = homes.sectionOrEmpty(GROUP_DISK_BY_NAME);
        if (names.keys().size() > MAX_ENTRIES)
            homes.error(GROUP_DISK_BY_NAME, "can have at most " + MAX_ENTRIES + " entries");
        Map<Owner, Long> limits = new HashMap<>();
        for (String name : names.keys()) {
            Optional<Long> bytes = names.value(GROUP_DISK_BY_NAME.entry(name), QuotaReader::diskBytes);
            Optional<Owner> owner = parse(name);
            if (owner.isPresent()) bytes.ifPresent(it -> limits.put(owner.get(), it));
            else names.error(GROUP_DISK_BY_NAME.entry(name), "must be folder.NAME or course.ID");
            if (owner.isPresent() && name.startsWith(FOLDER) && !folders.contains(name.substring(FOLDER.length())))
                names.warning(
                        GROUP_DISK_BY_NAME.entry(name), "has no effect, because there is no such folder in `folders`");
        }
        return new GroupDiskLimits(homes.get(GROUP_DISK), limits);
    }

    private static Optional<Owner> parse(String name) {
        try {
            if (name.startsWith(FOLDER))
                return Optional.of(new GroupFolder(name.substring(FOLDER.length()), true).owner());
            return Optional.of(name).filter(it -> it.startsWith(COURSE)).map(Owner.Role.STORAGE::of);
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    /// Returns the owner's name in the settings, or empty if the owner is neither a folder nor a course.
    static Optional<String> nameOf(Owner owner) {
        return owner instanceof Owner.OfApp storage && owner.is(Owner.Role.STORAGE)
                ? Optional.of(storage.app()).filter(it -> it.startsWith(FOLDER) || it.startsWith(COURSE))
                : Optional.empty();
    }

    Optional<Long> of(Owner owner) {
        return nameOf(owner)
                .map(_ -> byOwner.getOrDefault(owner, defaultBytes))
                .filter(it -> it != GroupRule.UNLIMITED_DISK);
    }

    boolean hasAny() {
        return !equals(NONE);
    }
}
