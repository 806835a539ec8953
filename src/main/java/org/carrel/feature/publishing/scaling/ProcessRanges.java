package org.carrel.feature.publishing.scaling;

import java.util.Map;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Latest;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.PerAppRecords;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// The numbers of processes that owners have chosen for their APIs.
/// @param limit the administrator's limit, which also applies to ranges that were stored before it was lowered
public record ProcessRanges(PerAppRecords<Stored> records, int limit) {
    private static final int MAX_RECORDS = 5000;

    public static final RecordType<Stored> TYPE =
            RecordType.of("published-processes", Stored.class, Stored::merged, MAX_RECORDS);

    /// Both numbers are one value, so that a merge cannot put the minimum above the maximum.
    public record Stored(Latest<ProcessRange> range) implements Dependent {
        static final Stored DEFAULT = new Stored(Latest.initial(ProcessRange.DEFAULT));

        Stored merged(Stored other) {
            return new Stored(range.merged(other.range));
        }

        @Override
        public Map<String, Latest<?>> editedFields() {
            return Map.of("processes", range);
        }
    }

    public ProcessRange of(String guid) {
        return records.get(guid).orElse(Stored.DEFAULT).range().value().limitedTo(limit);
    }

    /// Changes an app's range. The app need not be an API yet, because clients set the range before the first
    /// deployment.
    public void set(Publishing publishing, Publishing.Actor actor, String guid, int min, int max)
            throws PublishRefusal {
        PublishedApp app = publishing.findChangeable(actor, guid);
        if (max > limit)
            throw PublishRefusal.badRequest("an API can have at most " + limit
                    + " processes; for more, ask an administrator to raise publishing.max-processes");
        ProcessRange before = of(app.guid());
        records.update(
                app.guid(),
                known -> new Stored(known.orElse(Stored.DEFAULT)
                        .range()
                        .setAt(records.map().now(), new ProcessRange(min, max), records.writer())));
        if (!of(app.guid()).equals(before)) publishing.auditChange(actor, app, "processes", min + " to " + max);
    }
}
