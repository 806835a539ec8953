package org.carrel.peer.rpc;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.app.AppId;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.peer.rpc.NodeMessages.SessionJson;
import org.jspecify.annotations.Nullable;

/// The JSON messages for querying another node's ended sessions.
@RequiredFields
final class HistoryMessages {
    private HistoryMessages() {}

    record Query(
            @Nullable String owner,
            @Nullable String app,
            @Nullable String session,
            Instant from,
            Instant until,
            Instant begunBefore,
            int most) {
        static Query of(HistoryQuery query) {
            return new Query(
                    query.owner().map(Owner::value).orElse(null),
                    query.app().map(AppId::value).orElse(null),
                    query.session().map(SessionId::value).orElse(null),
                    query.from(),
                    query.until(),
                    query.startedBefore(),
                    query.limit());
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

    record Found(List<SessionJson> ended) {
        static Found of(List<Session> sessions) {
            return new Found(sessions.stream().map(NodeMessageCodec::toJson).toList());
        }

        List<Session> sessions() {
            return ended.stream().map(NodeMessageCodec::session).toList();
        }
    }
}
