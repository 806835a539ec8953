package org.carrel.feature.publishing.visits;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Digests;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.user.Owner;

/// The recent visits of one document. The component names are a storage format.
/// @param days the counts of the last days with visits, newest first
/// @param lastDayByReader the epoch day of each signed-in reader's last visit, by a digest of the reader's name
public record DocumentVisits(List<DailyCalls> days, Map<String, Long> lastDayByReader) {
    static final int MAX_READERS = 2_000;
    private static final int MAX_RECORDS = 40_000;
    private static final int READER_BYTES = 4;

    static final DocumentVisits NONE = new DocumentVisits(List.of(), Map.of());
    public static final RecordType<DocumentVisits> TYPE = RecordType.of(
                    "document-visits", DocumentVisits.class, DocumentVisits::merged, MAX_RECORDS)
            .keptUntil(it -> Instant.EPOCH.plus(Duration.ofDays(lastDay(it.days) + VisitReport.DAYS + 1)));

    public DocumentVisits {
        days = List.copyOf(days);
        lastDayByReader = Map.copyOf(lastDayByReader);
    }

    static String readerKey(String guid, Owner user) {
        return HexFormat.of().formatHex(Digests.sha256(guid + "/" + user.value()), 0, READER_BYTES);
    }

    DocumentVisits plus(long epochDay, long visits, Set<String> readers, String writer) {
        return merged(new DocumentVisits(
                List.of(on(epochDay).plus(visits, writer)),
                readers.stream().collect(Collectors.toMap(it -> it, _ -> epochDay))));
    }

    DailyCalls on(long epochDay) {
        return days.stream()
                .filter(it -> it.epochDay() == epochDay)
                .findFirst()
                .orElseGet(() -> new DailyCalls(epochDay, Map.of()));
    }

    Stream<String> readersSince(long epochDay) {
        return lastDayByReader.entrySet().stream()
                .filter(it -> it.getValue() >= epochDay)
                .map(Map.Entry::getKey);
    }

    DocumentVisits merged(DocumentVisits other) {
        Map<Long, DailyCalls> byDay = new TreeMap<>(Comparator.reverseOrder());
        Stream.concat(days.stream(), other.days.stream())
                .forEach(it -> byDay.merge(it.epochDay(), it, DailyCalls::merged));
        List<DailyCalls> kept = byDay.values().stream().limit(VisitReport.DAYS).toList();
        Map<String, Long> readers = new HashMap<>(lastDayByReader);
        other.lastDayByReader.forEach((reader, day) -> readers.merge(reader, day, Math::max));
        return new DocumentVisits(
                kept,
                readers.entrySet().stream()
                        .filter(it -> !kept.isEmpty()
                                && it.getValue() >= kept.getLast().epochDay())
                        .sorted(Map.Entry.<String, Long>comparingByValue()
                                .reversed()
                                .thenComparing(Map.Entry::getKey))
                        .limit(MAX_READERS)
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    private static long lastDay(List<DailyCalls> days) {
        return days.isEmpty() ? 0 : days.getFirst().epochDay();
    }
}
