package org.carrel.feature.backup.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.carrel.feature.backup.age.AgeIdentity;
import org.carrel.feature.backup.age.AgeInputStream;
import org.carrel.feature.backup.age.AgeKey;
import org.carrel.feature.backup.age.AgeRecipient;
import org.carrel.feature.backup.model.Completeness;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests scheduled backups with a manually advanced clock.
class BackupSchedulerTest {
    private static final BackupSchedule NIGHTLY =
            new BackupSchedule(LocalTime.of(3, 0), Duration.ofDays(1), ZoneId.of("Europe/Berlin"));

    @TempDir
    Path directory;

    private final AgeKey key = AgeKey.generate();
    private Instant now = Instant.parse("2026-12-20T12:00:00Z");
    private List<String> missing = List.of();
    private Optional<String> broken = Optional.empty();

    private BackupScheduler calendar(Path to) {
        return new BackupScheduler(
                new BackupScheduler.Plan(NIGHTLY, to, AgeRecipient.of(key.publicText()), 2),
                out -> {
                    out.write(now.toString().getBytes(StandardCharsets.UTF_8));
                    if (broken.isPresent()) throw new IOException(broken.get());
                    return new BackupOutcome(
                            missing.isEmpty() ? Completeness.COMPLETE : Completeness.PARTS_MISSING, missing);
                },
                () -> now);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.startsWith("."))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void backs_up_every_night_and_keeps_the_newest_backups() throws Exception {
        Files.writeString(directory.resolve("somebody-else's"), "");
        Files.writeString(directory.resolve("carrel-20261219T020000Z.age.part"), "broken off");
        BackupScheduler calendar = calendar(directory);
        for (int hours = 0; hours < 72; hours++) {
            assertThat(calendar.runIfDue()).isTrue();
            now = now.plus(Duration.ofHours(1));
        }
        assertThat(names())
                .containsExactly("carrel-20261222T020000Z.age", "carrel-20261223T020000Z.age", "somebody-else's");
        assertThat(directory.resolve(".carrel-20261221T020000Z.age.json")).doesNotExist();
        try (AgeInputStream newest = new AgeInputStream(
                Files.newInputStream(directory.resolve("carrel-20261223T020000Z.age")),
                new AgeIdentity.SecretKey(key))) {
            assertThat(newest.readAllBytes()).asString().isEqualTo("2026-12-23T02:00:00Z");
        }
        assertThat(calendar.activeAlerts()).isEmpty();
    }

    @Test
    void the_age_counts_from_the_last_complete_backup() throws Exception {
        BackupScheduler scheduler = calendar(directory);
        assertThat(scheduler.ageSeconds()).isInfinite();
        scheduler.runIfDue();
        missing = List.of("node n2 was not backed up");
        now = now.plus(Duration.ofDays(1));
        scheduler.runIfDue();
        assertThat(scheduler.ageSeconds()).isEqualTo(86_400);
    }

    @Test
    void a_backup_that_reaches_the_reserve_is_deleted_and_repeated_later() throws Exception {
        AtomicBoolean isLow = new AtomicBoolean();
        AtomicBoolean isTooLarge = new AtomicBoolean(true);
        BackupScheduler.Writer writer = out -> {
            isLow.set(isTooLarge.get());
            out.write(new byte[ReserveKeepingWriter.CHECK_INTERVAL_BYTES]);
            return new BackupOutcome(Completeness.COMPLETE, List.of());
        };
        BackupScheduler scheduler = new BackupScheduler(
                new BackupScheduler.Plan(NIGHTLY, directory, AgeRecipient.of(key.publicText()), 2),
                new ReserveKeepingWriter(writer, isLow::get),
                () -> now);
        assertThat(scheduler.runIfDue()).isFalse();
        assertThat(names()).isEmpty();
        assertThat(scheduler.activeAlerts().getFirst().what()).contains("below the reserve");

        isTooLarge.set(false);
        assertThat(scheduler.runIfDue()).isFalse();
        isLow.set(false);
        assertThat(scheduler.runIfDue()).isTrue();
        assertThat(names()).hasSize(1);
    }

    @Test
    void a_missed_backup_runs_later() throws Exception {
        calendar(directory).runIfDue();
        now = now.plus(Duration.ofDays(5));
        calendar(directory).runIfDue();
        assertThat(names()).hasSize(2);
    }

    @Test
    void the_last_complete_backup_and_the_alert_survive_incomplete_backups_and_restarts() throws Exception {
        calendar(directory).runIfDue();
        missing = List.of("node n2 was not backed up");
        for (int day = 0; day < 5; day++) {
            now = now.plus(Duration.ofDays(1));
            calendar(directory).runIfDue();
        }
        assertThat(names()).hasSize(3).startsWith("carrel-20261220T120000Z.age");
        BackupScheduler restarted = calendar(directory);
        restarted.runIfDue();
        assertThat(restarted.activeAlerts().getFirst().what()).contains("node n2 was not backed up");

        missing = List.of();
        now = now.plus(Duration.ofDays(1));
        restarted.runIfDue();
        assertThat(names()).containsExactly("carrel-20261225T120000Z.age", "carrel-20261226T120000Z.age");
    }

    @Test
    void a_backup_without_a_usable_record_stays_until_there_is_a_complete_one() throws Exception {
        for (int day = 10; day < 14; day++)
            Files.writeString(directory.resolve("carrel-202612" + day + "T020000Z.age"), "");
        Files.writeString(directory.resolve(".carrel-20261210T020000Z.age.json"), "{}");
        missing = List.of("node n2 was not backed up");
        assertThat(calendar(directory).runIfDue()).isTrue();
        assertThat(names()).hasSize(5);
    }

    @Test
    void daylight_saving_time_does_not_change_the_local_backup_time() {
        assertThat(NIGHTLY.lastDueTime(Instant.parse("2026-07-01T12:00:00Z"))).isEqualTo("2026-07-01T01:00:00Z");
        assertThat(NIGHTLY.lastDueTime(Instant.parse("2026-12-01T01:59:00Z"))).isEqualTo("2026-11-30T02:00:00Z");
    }

    @Test
    void a_failure_raises_an_alert_until_a_backup_succeeds() throws Exception {
        BackupScheduler calendar = calendar(directory);
        broken = Optional.of("the disk is full");
        assertThat(calendar.runIfDue()).isFalse();
        assertThat(names()).isEmpty();
        assertThat(calendar.activeAlerts().getFirst().what()).contains("the disk is full");
        broken = Optional.empty();
        missing = List.of("node n2 was not backed up");
        assertThat(calendar.runIfDue()).isTrue();
        assertThat(calendar.activeAlerts().getFirst().what()).contains("node n2 was not backed up");
        missing = List.of();
        now = now.plus(Duration.ofDays(1));
        assertThat(calendar.runIfDue()).isTrue();
        assertThat(calendar.activeAlerts()).isEmpty();

        BackupScheduler nowhere = calendar(directory.resolve("none"));
        assertThat(nowhere.runIfDue()).isFalse();
        assertThat(nowhere.activeAlerts().getFirst().what()).contains("none: no such file or directory");
    }
}
