package org.carrel.cluster.rpc;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.user.Owner;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditLine.Mark;
import org.carrel.base.audit.AuditQuery;
import org.jspecify.annotations.Nullable;

/// The call about a machine's audit log, as JSON.
final class AuditWords {
    private AuditWords() {}

    record Ask(@Nullable String user, Set<String> whats, Instant from, String before, int most) {
        Ask {
            Wire.must(whats, "whats");
            Wire.must(from, "from");
            Wire.must(before, "before");
        }

        static Ask of(AuditQuery query) {
            return new Ask(
                    query.user().map(Owner::value).orElse(null),
                    query.whats(),
                    query.from(),
                    query.before().text(),
                    query.most());
        }

        AuditQuery query() {
            return new AuditQuery(Optional.ofNullable(user).map(Owner::parse), whats, from, Mark.parse(before), most);
        }
    }

    record Line(String mark, String what, String who, String outcome, Map<String, String> more) {
        Line {
            Wire.must(mark, "mark");
            Wire.must(what, "what");
            Wire.must(who, "who");
            Wire.must(outcome, "outcome");
            Wire.must(more, "more");
        }
    }

    record Found(List<Line> entries) {
        Found {
            Wire.must(entries, "entries");
        }

        static Found of(List<AuditLine> lines) {
            return new Found(lines.stream()
                    .map(it -> new Line(it.mark().text(), it.what(), it.who(), it.outcome(), it.more()))
                    .toList());
        }

        List<AuditLine> lines() {
            return entries.stream()
                    .map(it -> new AuditLine(Mark.parse(it.mark()), it.what(), it.who(), it.outcome(), it.more()))
                    .toList();
        }
    }
}
