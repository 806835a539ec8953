package org.carrel.config;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.SectionReader;
import org.carrel.domain.app.Quota;
import org.carrel.domain.quota.GroupRule;
import org.carrel.domain.quota.GroupRules;

/// Reads how much may be had, of an app or by a group.
final class QuotaReader {
    static final List<String> KEYS = List.of("sessions", "per-user", "weekly");

    private static final int GROUPS_MOST = 500;
    private static final int SESSIONS_MOST = 100_000;
    private static final Duration LEAST_TIME = Duration.ofMinutes(1);
    /// more than eight sessions around the clock
    private static final Duration MOST_WEEKLY = Duration.ofDays(60);

    private static final Duration MOST_TIME = Duration.ofDays(366);
    private static final String UNLIMITED = "unlimited";

    private QuotaReader() {}

    static Quota read(SectionReader section) {
        return new Quota(
                section.value("per-user", QuotaReader::sessions),
                section.value("sessions", QuotaReader::sessions),
                section.value("weekly", text -> time(text, UNLIMITED, MOST_WEEKLY)));
    }

    static GroupRules groups(SectionReader top) {
        SectionReader groups = top.sectionOrEmpty("groups");
        if (groups.keys().size() > GROUPS_MOST) top.error("groups", "can have at most " + GROUPS_MOST + " groups");
        Map<String, GroupRule> rules = new LinkedHashMap<>();
        for (String name : groups.keys()) {
            try {
                AppReader.group(name);
            } catch (IllegalArgumentException wrong) {
                groups.error(name, String.valueOf(wrong.getMessage()));
            }
            if (groups.isEmptied(name)) groups.warning(name, "is empty, so it sets no limits for the group's members");
            groups.section(name).ifPresent(group -> rules.put(name, group(group)));
        }
        return new GroupRules(rules);
    }

    private static GroupRule group(SectionReader section) {
        GroupRule rule = new GroupRule(
                section.value("idle", text -> time(text, "never", MOST_TIME)),
                section.value("max-life", text -> time(text, "never", MOST_TIME)),
                read(section));
        section.done();
        return rule;
    }

    private static int sessions(String text) {
        if (text.equals(UNLIMITED)) return Quota.ANY_NUMBER;
        if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < 1 || Integer.parseInt(text) > SESSIONS_MOST)
            throw new InvalidValueException(
                    "must be a whole number from 1 to " + SESSIONS_MOST + ", or " + UNLIMITED, text);
        return Integer.parseInt(text);
    }

    private static Duration time(String text, String any, Duration most) {
        if (text.equals(any)) return Quota.ALWAYS;
        Duration time = Quantities.duration(text);
        if (time.compareTo(LEAST_TIME) < 0 || time.compareTo(most) > 0)
            throw new InvalidValueException(
                    "must be from " + Quantities.words(LEAST_TIME) + " to " + Quantities.words(most) + ", or " + any,
                    text);
        return time;
    }

    /// As it would be written in the file, for `carrel check`; empty when nothing is said.
    static String words(GroupRule rule) {
        Map<String, Optional<String>> said = new LinkedHashMap<>();
        said.put("idle", rule.idle().map(time -> words(time, "never")));
        said.put("max-life", rule.maxLife().map(time -> words(time, "never")));
        said.put("sessions", rule.quota().sessions().map(QuotaReader::words));
        said.put("per-user", rule.quota().perUser().map(QuotaReader::words));
        said.put("weekly", rule.quota().weekly().map(time -> words(time, UNLIMITED)));
        return String.join(
                ", ",
                said.entrySet().stream()
                        .flatMap(entry -> entry.getValue().map(value -> entry.getKey() + " " + value).stream())
                        .toList());
    }

    private static String words(Duration time, String any) {
        return time.equals(Quota.ALWAYS) ? any : Quantities.words(time);
    }

    private static String words(int sessions) {
        return sessions == Quota.ANY_NUMBER ? UNLIMITED : Integer.toString(sessions);
    }
}
