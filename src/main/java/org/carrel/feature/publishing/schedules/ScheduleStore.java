package org.carrel.feature.publishing.schedules;

import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.feature.publishing.runs.RunParameters;
import org.carrel.feature.publishing.service.PerAppRecords;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.PublishedAppStore;

/// The schedules of all apps, by GUID. COMPAT(0.10.0): A gateway with version 0.10.0 would run a schedule without its
/// parameters. A schedule with parameters is therefore stored in a record type that this version does not know (ADR
/// 116).
record ScheduleStore(PerAppRecords<ScheduleRecord> plain, PerAppRecords<ScheduleRecord> parameterized) {
    static ScheduleStore open(ReplicatedStore store, PublishedAppStore apps) throws IOException {
        return new ScheduleStore(
                apps.attach(store.map(ScheduleRecord.TYPE)), apps.attach(store.map(ScheduleRecord.PARAMETERIZED_TYPE)));
    }

    ScheduleRecord of(String guid) {
        ScheduleRecord other = plain.get(guid).orElse(ScheduleRecord.NONE);
        return parameterized.get(guid).map(it -> it.merged(other)).orElse(other);
    }

    Stream<String> guids() {
        return Stream.of(plain, parameterized)
                .flatMap(it -> it.all().keySet().stream())
                .distinct();
    }

    void subscribe(Consumer<String> listener) {
        plain.map().subscribe((guid, _) -> listener.accept(guid));
        parameterized.map().subscribe((guid, _) -> listener.accept(guid));
    }

    void set(String guid, Recurrence recurrence, RunParameters parameters, Instant now) throws PublishRefusal {
        boolean hasParameters = parameters.ifAny().isPresent();
        ScheduleRecord saved = (hasParameters ? parameterized : plain)
                .update(guid, _ -> of(guid).with(Optional.of(recurrence), parameters, now, plain.writer()));
        if (hasParameters) plain.enforce(guid, _ -> saved.hidden());
    }

    void remove(String guid, Instant now) throws PublishRefusal {
        plain.enforce(guid, _ -> of(guid).with(Optional.empty(), RunParameters.NONE, now, plain.writer()));
    }
}
