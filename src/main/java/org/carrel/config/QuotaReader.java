package org.carrel.config;

import static org.carrel.base.yaml.ValueType.namedSections;
import static org.carrel.base.yaml.ValueType.parsedBy;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.domain.app.Quota;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.quota.GroupRules;

/// Reads the usage limits of an app or a group.
public final class QuotaReader {
    static final List<Setting<?>> KEYS = List.of(AppKeys.SESSIONS, AppKeys.PER_USER, AppKeys.WEEKLY);

    private static final int MAX_GROUPS = 500;
    private static final int MAX_SESSIONS = 100_000;
    private static final Duration MIN_TIME = Duration.ofMinutes(1);
    /// The largest weekly quota, which is enough for more than eight sessions that run all week.
    private static final Duration MAX_WEEKLY = Duration.ofDays(60);

    private static final Duration MAX_TIME = Duration.ofDays(366);
    private static final long MIN_DISK_BYTES = 1 << 20;
    private static final String UNLIMITED = "unlimited";

    static final Setting<Void> GROUPS = Setting.of("groups", namedSections())
            .scope(SettingScope.SHARED)
            .live()
            .help("The usage limits of each group.");
    private static final Setting<Long> DISK = GROUPS.declare("disk", parsedBy(QuotaReader::diskBytes))
            .help("The quota of each member of the group. It overrides `homes.disk`. If several of a user's"
                    + " groups set a quota, the largest applies.");
    private static final Setting<Duration> IDLE = GROUPS.declare(
                    "idle", parsedBy(text -> time(text, "never", MAX_TIME)))
            .help("The idle timeout for the sessions of group members.");
    private static final Setting<Duration> MAX_LIFE = GROUPS.declare(
                    "max-life", parsedBy(text -> time(text, "never", MAX_TIME)))
            .help("The maximum lifetime for the sessions of group members.");

    static {
        // `read` reads these keys for both apps and groups.
        GROUPS.declareLike(AppKeys.PER_USER)
                .help("The maximum number of concurrent sessions for each group member, across all apps.");
        GROUPS.declareLike(AppKeys.SESSIONS)
                .help("The maximum number of concurrent sessions for all group members combined.");
        GROUPS.declareLike(AppKeys.WEEKLY)
                .help("The maximum session time per week for each group member, across all apps.");
    }

    private QuotaReader() {}

    static Quota read(SectionReader section) {
        return new Quota(section.find(AppKeys.PER_USER), section.find(AppKeys.SESSIONS), section.find(AppKeys.WEEKLY));
    }

    static GroupRules groups(SectionReader top) {
        SectionReader groups = top.sectionOrEmpty(GROUPS);
        if (groups.keys().size() > MAX_GROUPS) top.error(GROUPS, "can have at most " + MAX_GROUPS + " groups");
        Map<String, GroupRule> rules = new LinkedHashMap<>();
        for (String name : groups.keys()) {
            try {
                AppReader.group(name);
            } catch (IllegalArgumentException wrong) {
                groups.error(GROUPS.entry(name), String.valueOf(wrong.getMessage()));
            }
            if (groups.isPresentButEmpty(GROUPS.entry(name)))
                groups.warning(GROUPS.entry(name), "is empty, so it sets no limits for the group's members");
            groups.section(GROUPS.entry(name)).ifPresent(group -> rules.put(name, group(group)));
        }
        return new GroupRules(rules);
    }

    private static GroupRule group(SectionReader section) {
        GroupRule rule = new GroupRule(section.find(IDLE), section.find(MAX_LIFE), read(section), section.find(DISK));
        section.rejectUnknownKeys();
        return rule;
    }

    /// Parses a disk quota, which is a size or `unlimited`.
    public static long diskBytes(String text) {
        if (text.equals(UNLIMITED)) return GroupRule.UNLIMITED_DISK;
        long bytes = Quantities.bytes(text);
        if (bytes < MIN_DISK_BYTES)
            throw new InvalidValueException("must be a size of at least 1M, or " + UNLIMITED, text);
        return bytes;
    }

    public static String formatDisk(long bytes) {
        return bytes == GroupRule.UNLIMITED_DISK ? UNLIMITED : Quantities.format(bytes);
    }

    static Duration weekly(String text) {
        return time(text, UNLIMITED, MAX_WEEKLY);
    }

    static int sessions(String text) {
        if (text.equals(UNLIMITED)) return Quota.UNLIMITED_SESSIONS;
        if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < 1 || Integer.parseInt(text) > MAX_SESSIONS)
            throw new InvalidValueException(
                    "must be a whole number from 1 to " + MAX_SESSIONS + ", or " + UNLIMITED, text);
        return Integer.parseInt(text);
    }

    private static Duration time(String text, String unlimitedKeyword, Duration max) {
        if (text.equals(unlimitedKeyword)) return Quota.UNLIMITED_TIME;
        return Quantities.durationBetween(text, MIN_TIME, max, ", or " + unlimitedKeyword);
    }

    /// Formats a rule in the syntax of the settings file, for `carrel check`. Returns an empty string if the rule
    /// sets no limits.
    static String format(GroupRule rule) {
        StringJoiner limits = new StringJoiner(", ");
        rule.idle().ifPresent(time -> limits.add("idle " + format(time, "never")));
        rule.maxLife().ifPresent(time -> limits.add("max-life " + format(time, "never")));
        rule.quota().sessions().ifPresent(count -> limits.add("sessions " + format(count)));
        rule.quota().perUser().ifPresent(count -> limits.add("per-user " + format(count)));
        rule.quota().weekly().ifPresent(time -> limits.add("weekly " + format(time, UNLIMITED)));
        rule.diskBytes().ifPresent(bytes -> limits.add("disk " + formatDisk(bytes)));
        return limits.toString();
    }

    private static String format(Duration time, String unlimitedKeyword) {
        return time.equals(Quota.UNLIMITED_TIME) ? unlimitedKeyword : Quantities.format(time);
    }

    private static String format(int sessions) {
        return sessions == Quota.UNLIMITED_SESSIONS ? UNLIMITED : Integer.toString(sessions);
    }
}
