package org.carrel.feature.notices;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;

/// The replicated record of the notice that an administrator announced.
/// @param notice empty if the notice was withdrawn
public record Announcement(Latest<Optional<NoticeInfo>> notice) implements Edited {
    public static final Announcement NONE = new Announcement(Latest.initial(Optional.empty()));
    /// The key of the only record.
    public static final String KEY = "current";

    public static final RecordType<Announcement> TYPE = RecordType.of(
                    "announcement", Announcement.class, Announcement::merged, 1)
            .validIf((key, announcement) -> key.equals(KEY) && announcement.isValid());

    /// @param by this node's writer ID in the store
    Announcement set(Optional<Notice> next, Instant now, String by) {
        return new Announcement(notice.setAt(now, next.map(NoticeInfo::of), by));
    }

    Announcement merged(Announcement other) {
        return new Announcement(notice.merged(other.notice));
    }

    private boolean isValid() {
        try {
            notice.value().ifPresent(NoticeInfo::notice);
            return true;
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return Map.of("notice", notice);
    }

    @Override
    public Optional<String> displayName() {
        return Optional.of("Carrel");
    }
}
