package org.carrel.feature.publishing.schedules;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Latest;
import org.carrel.feature.publishing.runs.Run;
import org.carrel.feature.publishing.runs.RunHistory;
import org.carrel.feature.publishing.runs.RunParameters;

/// An app's schedule in the replicated store, under the app's GUID.
record ScheduleRecord(Latest<Setting> setting) implements Dependent {
    private static final int MAX_RECORDS = 5000;

    /// A time that is further in the future was written by a wrong clock, and must not postpone runs.
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    static final ScheduleRecord NONE =
            new ScheduleRecord(Latest.initial(new Setting(Optional.empty(), Instant.EPOCH, Optional.empty())));

    static final RecordType<ScheduleRecord> TYPE = RecordType.of(
                    "published-schedules", ScheduleRecord.class, ScheduleRecord::merged, MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES);
    static final RecordType<ScheduleRecord> PARAMETERIZED_TYPE = RecordType.of(
                    "parameterized-schedules", ScheduleRecord.class, ScheduleRecord::merged, MAX_RECORDS)
            .readBy(NodeGroup.ALL_NODES);

    /// @param recurrence empty if the schedule was removed
    /// @param since when the schedule was saved. Earlier times are never due
    record Setting(Optional<Recurrence> recurrence, Instant since, Optional<RunParameters> parameters) {}

    /// Returns the later change. Of two forms of the same change, returns this one.
    ScheduleRecord merged(ScheduleRecord other) {
        return new ScheduleRecord(setting.merged(other.setting));
    }

    RunParameters parameters() {
        return setting.value().parameters().orElse(RunParameters.NONE);
    }

    /// COMPAT(0.10.0): Returns the same change as version 0.10.0 must see it, which is without a schedule.
    ScheduleRecord hidden() {
        Setting none = new Setting(Optional.empty(), setting.value().since(), Optional.empty());
        return new ScheduleRecord(new Latest<>(setting.revision(), setting.writer(), none, setting.replaced()));
    }

    Optional<Recurrence> recurrence() {
        return setting.value().recurrence();
    }

    ScheduleRecord with(Optional<Recurrence> next, RunParameters parameters, Instant now, String writer) {
        if (next.equals(recurrence()) && parameters.equals(parameters())) return this;
        Setting changed = new Setting(next, now, parameters.ifAny());
        return new ScheduleRecord(
                next.isEmpty() ? setting.revokeAt(now, changed, writer) : setting.setAt(now, changed, writer));
    }

    /// Returns the time up to which no run is needed. A run that a user requested also covers the times before it.
    Instant coveredUntil(RunHistory history, Instant now) {
        return Stream.concat(
                        Stream.of(setting.value().since()),
                        history.runs().stream().map(Run::due))
                .filter(now.plus(MAX_CLOCK_SKEW)::isAfter)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return Map.of("schedule", setting);
    }
}
