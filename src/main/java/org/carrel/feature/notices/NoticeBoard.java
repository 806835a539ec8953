package org.carrel.feature.notices;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.WriteRefused;

/// Provides the notices from the settings and the notice that an administrator announced.
/// @param ofSettings supplies the notices in the current settings
public record NoticeBoard(ReplicatedMap<Announcement> records, Supplier<List<Notice>> ofSettings, InstantSource time)
        implements Notices {
    @Override
    public List<Notice> shown() {
        Optional<Notice> announced =
                records.get(Announcement.KEY).flatMap(it -> it.notice().value()).map(NoticeInfo::notice);
        return Stream.concat(announced.stream(), ofSettings.get().stream())
                .filter(notice -> notice.isShownAt(time.instant()))
                .toList();
    }

    @Override
    public void announce(Optional<Notice> notice) throws IOException, InterruptedException {
        if (notice.flatMap(Notice::until)
                .filter(end -> !end.isAfter(time.instant()))
                .isPresent()) throw new IllegalArgumentException("until: must be in the future; choose a later time");
        Function<Optional<Announcement>, Announcement> change =
                known -> known.orElse(Announcement.NONE).set(notice, records.now(), records.writer());
        try {
            if (notice.isPresent()) records.update(Announcement.KEY, change);
            else records.enforce(Announcement.KEY, change);
        } catch (WriteRefused notAGateway) {
            throw new IllegalStateException(
                    "this node does not serve users; post the announcement on a node that does", notAGateway);
        }
        records.awaitReplication();
    }
}
