package org.carrel.feature.backup.service;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;

/// The backup schedule, which starts at a time of day and repeats at a fixed interval.
/// @param interval the interval. It is measured in local time, so that daylight saving time does not shift the backups
public record BackupSchedule(LocalTime at, Duration interval, ZoneId zone) {
    /// Returns the most recent scheduled time. A backup that was missed while the machine was off stays due until
    /// it is created.
    Instant lastDueTime(Instant now) {
        LocalDateTime first = LocalDate.EPOCH.atTime(at);
        Duration since = Duration.between(first, now.atZone(zone).toLocalDateTime());
        return first.plus(interval.multipliedBy(since.dividedBy(interval)))
                .atZone(zone)
                .toInstant();
    }
}
