package org.carrel.feature.backup.service;

import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.feature.backup.age.Lock;

/// Backups by calendar.
/// @param to        directory that they are written to
/// @param recipient public key that they are encrypted for: who makes them can't read them
/// @param at        by this machine's clock
/// @param every     1 h to 31 d, counted from `at`
/// @param keep      how many stay, the newest
public record BackupSettings(Path to, String recipient, LocalTime at, Duration every, int keep) {
    private static final LocalTime USUAL_TIME = LocalTime.of(3, 0);
    private static final int USUAL_KEEP = 14;

    public static Optional<BackupSettings> read(SectionReader section, Path base) {
        Optional<Path> to = section.location("to", base);
        Optional<String> recipient = section.value("recipient", BackupSettings::recipient);
        for (String key : new String[] {"to", "recipient"})
            if (!section.has(key))
                section.error(
                        key,
                        "is missing; backups require a target directory (`to`)"
                                + " and a public key for encryption (`recipient`)");
        LocalTime at = section.value("at", BackupSettings::time).orElse(USUAL_TIME);
        Duration every = section.duration("every", Duration.ofHours(1), Duration.ofDays(31), Duration.ofDays(1));
        int keep = section.number("keep", 1, 1000, USUAL_KEEP);
        section.done();
        return to.isEmpty() || recipient.isEmpty()
                ? Optional.empty()
                : Optional.of(new BackupSettings(to.get(), recipient.get(), at, every, keep));
    }

    private static String recipient(String text) {
        try {
            Lock.of(text);
            return text;
        } catch (IllegalArgumentException unfit) {
            throw new InvalidValueException("must be a public key from age-keygen (age1…)", text);
        }
    }

    private static LocalTime time(String text) {
        try {
            return LocalTime.parse(text);
        } catch (DateTimeParseException notOne) {
            throw new InvalidValueException("must be a time such as \"03:00\"", text);
        }
    }
}
