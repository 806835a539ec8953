package org.carrel.peer.rpc;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditLine.Mark;
import org.carrel.base.audit.AuditQuery;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.jspecify.annotations.Nullable;

/// The JSON messages for querying another node's audit log.
@RequiredFields
final class AuditMessages {
    private AuditMessages() {}

    record Query(@Nullable String user, Set<String> whats, Instant from, String before, int most) {
        static Query of(AuditQuery query) {
            return new Query(
                    query.user().map(Owner::value).orElse(null),
                    query.eventTypes(),
                    query.from(),
                    query.before().text(),
                    query.limit());
        }

        AuditQuery query() {
            return new AuditQuery(Optional.ofNullable(user).map(Owner::parse), whats, from, Mark.parse(before), most);
        }
    }

    /// COMPAT(0.10.0): Older nodes omit `reasonMessage`.
    record Line(
            String mark,
            String what,
            String who,
            String outcome,
            Map<String, String> more,
            @Nullable Message reasonMessage) {}

    record Found(List<Line> entries) {
        static Found of(List<AuditLine> lines) {
            return new Found(lines.stream()
                    .map(it -> new Line(
                            it.mark().text(), it.what(), it.who(), it.outcome(), it.more(), it.reasonMessage()))
                    .toList());
        }

        List<AuditLine> lines() {
            return entries.stream()
                    .map(it -> new AuditLine(
                            Mark.parse(it.mark()), it.what(), it.who(), it.outcome(), it.more(), it.reasonMessage()))
                    .toList();
        }
    }
}
