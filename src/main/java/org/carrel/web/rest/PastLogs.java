package org.carrel.web.rest;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.cluster.History;
import org.carrel.cluster.Nodes;

/// What sessions printed that are in no list any more.
public record PastLogs(History history, Nodes nodes) {
    Optional<Session> find(String id) throws InterruptedException {
        return SessionId.isWellFormed(id) ? history.find(new SessionId(id)) : Optional.empty();
    }

    List<String> last(Session past, int lines) throws InterruptedException {
        try {
            return nodes.at(past.node()).log(past.id(), lines);
        } catch (IOException unreached) {
            return List.of("(the log is unavailable because the session's server is not responding: "
                    + unreached.getMessage() + ")");
        }
    }
}
