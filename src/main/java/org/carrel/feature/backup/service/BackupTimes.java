package org.carrel.feature.backup.service;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;

/// When backups are due: at a time of the day, and from there on in equal steps.
/// @param every a day, or any other time; by the clock on the wall, so that summer time moves none
public record BackupTimes(LocalTime at, Duration every, ZoneId zone) {
    /// The latest one that was due by now. One that was missed, since the machine was off, is due until it is made.
    Instant latest(Instant now) {
        LocalDateTime first = LocalDate.EPOCH.atTime(at);
        Duration since = Duration.between(first, now.atZone(zone).toLocalDateTime());
        return first.plus(every.multipliedBy(since.dividedBy(every)))
                .atZone(zone)
                .toInstant();
    }
}
