package org.carrel.feature.publishing.visits;

import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.carrel.base.Loop;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.feature.publishing.service.PerAppRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the calls that this gateway receives at the stable addresses. While calls arrive, the counts are added to the
/// replicated store once a minute.
public final class CallCounter implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(CallCounter.class);

    private final PerAppRecords<DailyCalls> records;
    private final InstantSource time;
    private final Map<String, LongAdder> unsaved = new ConcurrentHashMap<>();
    private final Loop saver = Loop.onDemand("published-calls", Duration.ofMinutes(1), this::save);
    private volatile boolean isSaveRequested;

    public CallCounter(PerAppRecords<DailyCalls> records, InstantSource time) {
        this.records = records;
        this.time = time;
    }

    /// Counts one call. This method may run on an event loop.
    public void count(String guid) {
        unsaved.computeIfAbsent(guid, _ -> new LongAdder()).increment();
        if (isSaveRequested) return;
        isSaveRequested = true;
        saver.request();
    }

    /// Returns the saved calls of all gateways.
    long callsOn(String guid, LocalDate day) {
        return records.get(key(guid, day)).map(DailyCalls::total).orElse(0L);
    }

    /// @return whether there were new calls
    synchronized boolean save() {
        isSaveRequested = false;
        boolean hasCalls = false;
        for (var app : unsaved.entrySet()) {
            long calls = app.getValue().sumThenReset();
            if (calls == 0) continue;
            add(app.getKey(), calls);
            hasCalls = true;
        }
        return hasCalls;
    }

    private void add(String guid, long calls) {
        LocalDate today = LocalDate.ofInstant(time.instant(), ZoneOffset.UTC);
        DailyCalls none = new DailyCalls(today.toEpochDay(), Map.of());
        try {
            records.map().enforce(key(guid, today), known -> known.orElse(none).plus(calls, records.writer()));
        } catch (WriteRefused refused) {
            log.warn("could not record the calls of a published app guid={} cause=\"{}\"", guid, refused.getMessage());
        }
    }

    private static String key(String guid, LocalDate day) {
        return guid + "/" + day;
    }

    @Override
    public void close() {
        saver.close();
        save();
    }
}
