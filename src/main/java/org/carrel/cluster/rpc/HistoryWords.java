package org.carrel.cluster.rpc;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.cluster.rpc.Words.SessionWords;
import org.jspecify.annotations.Nullable;

/// The call about sessions that have ended, as JSON.
final class HistoryWords {
    private HistoryWords() {}

    record Ask(
            @Nullable String owner,
            @Nullable String app,
            @Nullable String session,
            Instant from,
            Instant until,
            Instant begunBefore,
            int most) {
        Ask {
            Wire.must(from, "from");
            Wire.must(until, "until");
            Wire.must(begunBefore, "begunBefore");
        }

        static Ask of(HistoryQuery query) {
            return new Ask(
                    query.owner().map(Owner::value).orElse(null),
                    query.app().map(AppId::value).orElse(null),
                    query.session().map(SessionId::value).orElse(null),
                    query.from(),
                    query.until(),
                    query.begunBefore(),
                    query.most());
        }

        HistoryQuery query() {
            return new HistoryQuery(
                    Optional.ofNullable(owner).map(Owner::parse),
                    Optional.ofNullable(app).map(AppId::new),
                    Optional.ofNullable(session).map(SessionId::new),
                    from,
                    until,
                    begunBefore,
                    most);
        }
    }

    record Found(List<SessionWords> ended) {
        Found {
            Wire.must(ended, "ended");
        }

        static Found of(List<Session> sessions) {
            return new Found(sessions.stream().map(Wire::words).toList());
        }

        List<Session> sessions() {
            return ended.stream().map(Wire::session).toList();
        }
    }
}
