package org.carrel.web.rest;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.carrel.domain.session.Session;
import org.carrel.base.http.Answer;
import org.carrel.base.http.RequestHead;
import org.carrel.cluster.view.View;

/// What programs are told who want something of a session whose machine doesn't answer.
final class UnreachableSessions {
    private UnreachableSessions() {}

    /// Who wants to return to it.
    static Answer.Whole toReturn(RequestHead head, Session session, View view) {
        return Problems.named(
                head,
                503,
                "holder-silent",
                "this session runs on " + silence(session, view) + "; wait for that server to come back, or start a new"
                        + " session on another server (\"elsewhere\": true)");
    }

    /// Who wants to change it.
    /// @param what as in "the session cannot be stopped"
    static Answer.Whole toChange(RequestHead head, Session session, View view, String what) {
        return Problems.named(
                head,
                503,
                "unreachable",
                "the session cannot be " + what + " because it runs on " + silence(session, view)
                        + "; try again when that server is back, or start the app on another server");
    }

    private static String silence(Session session, View view) {
        Optional<Instant> since = view.silentSince(session);
        return session.node() + ", which "
                + since.map(it -> "has not responded since " + it.truncatedTo(ChronoUnit.SECONDS))
                        .orElse("is not responding");
    }
}
