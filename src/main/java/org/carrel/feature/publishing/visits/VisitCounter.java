package org.carrel.feature.publishing.visits;

import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.carrel.base.Loop;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.service.PerAppRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the visits of documents on this gateway. While readers arrive, their visits are added to the replicated
/// store once a minute.
public final class VisitCounter implements AutoCloseable {
    /// A reader's further requests within this time belong to the same visit.
    static final Duration VISIT_LENGTH = Duration.ofHours(1);

    /// Further visits are not counted until earlier ones have expired.
    private static final int MAX_OPEN_VISITS = 100_000;

    private static final Logger log = LoggerFactory.getLogger(VisitCounter.class);

    private final PerAppRecords<DocumentVisits> records;
    private final InstantSource time;
    private final Map<Visit, Long> expiryMillis = new ConcurrentHashMap<>();
    private final BlockingQueue<Visit> unsaved = new LinkedBlockingQueue<>(MAX_OPEN_VISITS);
    private final Loop saver = Loop.onDemand("document-visits", Duration.ofMinutes(1), this::save);

    /// @param address present for a reader who is not signed in
    private record Visit(String guid, Owner reader, Optional<InetAddress> address) {}

    public VisitCounter(PerAppRecords<DocumentVisits> records, InstantSource time) {
        this.records = records;
        this.time = time;
    }

    /// Records a request, which may start a visit. This method may run on an event loop.
    public void count(String guid, Owner reader, InetAddress from) {
        Visit visit = new Visit(guid, reader, reader instanceof UserId ? Optional.empty() : Optional.of(from));
        long now = time.millis();
        Long expiry = expiryMillis.get(visit);
        if (expiry != null && now < expiry) return;
        if (expiry != null) expiryMillis.remove(visit, expiry);
        if (expiryMillis.size() < MAX_OPEN_VISITS
                && expiryMillis.putIfAbsent(visit, now + VISIT_LENGTH.toMillis()) == null) unsaved.offer(visit);
        saver.request();
    }

    /// Returns this gateway's visits, and those that the other gateways have saved.
    DocumentVisits of(String guid) {
        save();
        return records.get(guid).orElse(DocumentVisits.NONE);
    }

    /// @return whether to run again in a minute
    private synchronized boolean save() {
        long now = time.millis();
        expiryMillis.values().removeIf(expiry -> expiry <= now);
        List<Visit> visits = new ArrayList<>();
        unsaved.drainTo(visits);
        visits.stream().collect(Collectors.groupingBy(Visit::guid)).forEach(this::add);
        return !visits.isEmpty() || expiryMillis.size() >= MAX_OPEN_VISITS;
    }

    private void add(String guid, List<Visit> visits) {
        long today = LocalDate.ofInstant(time.instant(), ZoneOffset.UTC).toEpochDay();
        Set<String> readers = visits.stream()
                .filter(it -> it.address().isEmpty())
                .map(it -> DocumentVisits.readerKey(guid, it.reader()))
                .collect(Collectors.toSet());
        try {
            records.map()
                    .enforce(
                            guid,
                            known -> known.orElse(DocumentVisits.NONE)
                                    .plus(today, visits.size(), readers, records.writer()));
        } catch (WriteRefused refused) {
            log.warn("could not record the visits of a document guid={} cause=\"{}\"", guid, refused.getMessage());
        }
    }

    @Override
    public void close() {
        saver.close();
        save();
    }
}
