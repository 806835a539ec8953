package org.carrel.web.rest;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.cluster.History;
import org.carrel.cluster.Nodes;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;

/// Retrieves the logs of sessions that have ended and are no longer listed.
public record EndedSessionLogs(History history, Nodes nodes) {
    Optional<Session> find(String id) throws InterruptedException {
        return SessionId.isWellFormed(id) ? history.find(new SessionId(id)) : Optional.empty();
    }

    List<String> lastLines(Session session, int lines) throws InterruptedException {
        try {
            return nodes.at(session.node()).log(session.id(), lines);
        } catch (IOException unreachable) {
            return List.of("(the log is unavailable because the session's server is not responding: "
                    + unreachable.getMessage() + ")");
        }
    }
}
