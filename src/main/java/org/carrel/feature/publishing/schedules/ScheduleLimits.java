package org.carrel.feature.publishing.schedules;

import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.section;

import java.nio.file.Path;
import java.time.Duration;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;

/// The `schedules` section of the settings file.
/// @param minInterval the shortest interval of a schedule, counted in whole minutes
/// @param timeout the time limit of one run
/// @param perPublisher how many of one publisher's apps may have a schedule. Zero turns all runs off
public record ScheduleLimits(Duration minInterval, Duration timeout, int perPublisher) {
    public static final ScheduleLimits DEFAULT = new ScheduleLimits(Duration.ofMinutes(1), Duration.ofHours(1), 20);

    private static final Setting<Void> SCHEDULES =
            Setting.of("schedules", section()).scope(SettingScope.SHARED).help("The limits of scheduled runs.");
    private static final Setting<Duration> MIN_INTERVAL = SCHEDULES
            .declare("min-interval", duration(Duration.ofMinutes(1), Duration.ofDays(1)))
            .byDefault(DEFAULT.minInterval)
            .help("The shortest interval that owners can choose, in whole minutes and at most `1d`. If you"
                    + " raise it, existing schedules with a shorter interval use this one.");
    private static final Setting<Duration> TIMEOUT = SCHEDULES
            .declare("timeout", duration(Duration.ofSeconds(10), Duration.ofDays(1)))
            .byDefault(DEFAULT.timeout)
            .help("Carrel stops a run that takes longer.");
    private static final Setting<Integer> PER_PUBLISHER = SCHEDULES
            .declare("per-publisher", number(0, 100))
            .byDefault(DEFAULT.perPublisher)
            .help("How many of one publisher's apps can have a schedule. Lowering the number does not affect"
                    + " existing schedules, except that `0` turns off all schedules and *Run now*.");

    public static final SettingsSection<ScheduleLimits> SECTION = new SettingsSection<>(SCHEDULES) {

        @Override
        protected ScheduleLimits read(SectionReader top, Path base, Settings core) {
            return ScheduleLimits.read(top.sectionOrEmpty(SCHEDULES));
        }
    };

    private static ScheduleLimits read(SectionReader section) {
        ScheduleLimits limits =
                new ScheduleLimits(section.get(MIN_INTERVAL), section.get(TIMEOUT), section.get(PER_PUBLISHER));
        section.rejectUnknownKeys();
        return limits;
    }
}
