package org.carrel.feature.backup.service;

import static org.carrel.base.yaml.ValueType.duration;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.text;

import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.feature.backup.age.AgeRecipient;

/// The settings for scheduled backups.
/// @param to the directory to which backups are written
/// @param recipient the public key that encrypts the backups. The node cannot decrypt its backups with this key
/// @param at the time of day, in this machine's time zone
/// @param every the interval between backups, from 1 hour to 31 days, counted from `at`
/// @param keep the number of recent backups to keep
public record BackupSettings(Path to, String recipient, LocalTime at, Duration every, int keep) {

    private static final LocalTime DEFAULT_TIME = LocalTime.of(3, 0);
    private static final int DEFAULT_KEEP = 14;

    // One node backs up the whole cluster, and root creates the target directory.
    private static final Setting<Void> BACKUP =
            Setting.of("backup", section()).scope(SettingScope.LOCAL).help("Scheduled backups.");
    private static final Setting<String> TO = BACKUP.declare("to", text())
            .describeDefault("required")
            .help("The directory for backup files. The directory must be owned by the system user that runs"
                    + " Carrel. Carrel creates the directory if it does not exist.");
    private static final Setting<String> RECIPIENT = BACKUP.declare("recipient", parsedBy(BackupSettings::recipient))
            .describeDefault("required")
            .help("The public key that `age-keygen` printed. The backups cannot be opened without the matching"
                    + " private key.");
    private static final Setting<LocalTime> AT = BACKUP.declare("at", parsedBy(BackupSettings::time))
            .byDefault(DEFAULT_TIME)
            .help("The time of day at which the backup starts.");
    private static final Setting<Duration> EVERY = BACKUP.declare(
                    "every", duration(Duration.ofHours(1), Duration.ofDays(31)))
            .byDefault(Duration.ofDays(1))
            .help("The interval between backups, from {range}. The intervals are counted from the time of day"
                    + " in `backup.at`.");
    private static final Setting<Integer> KEEP = BACKUP.declare("keep", number(1, 1000))
            .byDefault(DEFAULT_KEEP)
            .help("The number of recent backups to keep.");

    public static final SettingsSection<Optional<BackupSettings>> SECTION = new SettingsSection<>(BACKUP) {

        @Override
        protected Optional<BackupSettings> read(SectionReader top, Path base, Settings core) {
            return top.section(BACKUP).flatMap(section -> BackupSettings.read(section, base));
        }
    };

    private static Optional<BackupSettings> read(SectionReader section, Path base) {
        Optional<Path> to = section.location(TO, base);
        Optional<String> recipient = section.find(RECIPIENT);
        for (Setting<?> key : List.of(TO, RECIPIENT))
            if (!section.has(key))
                section.error(
                        key,
                        "is missing; backups require a target directory (`to`)"
                                + " and a public key for encryption (`recipient`)");
        LocalTime at = section.get(AT);
        Duration every = section.get(EVERY);
        int keep = section.get(KEEP);
        section.rejectUnknownKeys();
        return to.isEmpty() || recipient.isEmpty()
                ? Optional.empty()
                : Optional.of(new BackupSettings(to.get(), recipient.get(), at, every, keep));
    }

    private static String recipient(String text) {
        try {
            AgeRecipient.of(text);
            return text;
        } catch (IllegalArgumentException invalid) {
            throw new InvalidValueException("must be a public key from age-keygen (age1…)", text);
        }
    }

    private static LocalTime time(String text) {
        try {
            return LocalTime.parse(text);
        } catch (DateTimeParseException invalid) {
            throw new InvalidValueException("must be a time such as \"03:00\"", text);
        }
    }
}
