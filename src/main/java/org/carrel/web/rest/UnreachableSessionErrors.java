package org.carrel.web.rest;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestHead;
import org.carrel.cluster.view.View;
import org.carrel.domain.session.Session;
import org.carrel.domain.text.Message;

/// Builds the API errors for requests about a session whose node is not responding.
final class UnreachableSessionErrors {
    private UnreachableSessionErrors() {}

    enum Change {
        STOP,
        EXTEND
    }

    /// Returns the error for an attempt to reopen the session.
    static Answer.Whole cannotReopen(RequestHead head, Session session, View view) {
        return ProblemResponses.withCode(
                head,
                503,
                "holder-silent",
                "this session runs on " + session.node() + ", which " + describeNode(session, view)
                        + "; wait for that server to come back, or start a new"
                        + " session on another server (\"elsewhere\": true)");
    }

    /// Returns the error for an attempt to change the session.
    /// @param action the action as a past participle, such as "stopped" in "the session cannot be stopped"
    static Answer.Whole cannotChange(RequestHead head, Session session, View view, Change action) {
        return ProblemResponses.withCode(
                head,
                503,
                "unreachable",
                switch (action) {
                    case STOP ->
                        Message.of(
                                "session.cannot-stop",
                                "the session cannot be stopped because it runs on {node}, which {detail}; try"
                                        + " again when that server is back, or start the app on another server",
                                session.node(),
                                describeNode(session, view));
                    case EXTEND ->
                        Message.of(
                                "session.cannot-extend",
                                "the session cannot be extended because it runs on {node}, which {detail}; try"
                                        + " again when that server is back, or start the app on another server",
                                session.node(),
                                describeNode(session, view));
                });
    }

    private static String describeNode(Session session, View view) {
        Optional<Instant> since = view.unreachableSince(session);
        return since.map(it -> "has not responded since " + it.truncatedTo(ChronoUnit.SECONDS))
                .orElse("is not responding");
    }
}
