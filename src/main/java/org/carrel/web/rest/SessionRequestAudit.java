package org.carrel.web.rest;

import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.session.StartResult;

/// Builds the audit log entry for a session request, whether the request came from a page or from the REST API.
public final class SessionRequestAudit {
    private SessionRequestAudit() {}

    public static Entry entry(SessionKey key, StartResult result) {
        return switch (result) {
            case StartResult.Granted(var session) -> sessionEntry(session, "granted");
            case StartResult.Existing(var session) -> sessionEntry(session, "existing");
            case StartResult.Full(var shortage, var retryAfter) ->
                refusalEntry(key, "full: " + shortage).explainedBy(shortage);
            case StartResult.Waiting(var reason, var again, var expected) ->
                refusalEntry(key, "waits: " + reason.word());
            case StartResult.Limited(var excess) ->
                refusalEntry(key, "limited: " + excess.sentence()).explainedBy(excess.message());
            case StartResult.Draining() -> refusalEntry(key, "draining");
            case StartResult.Impossible(var reason) ->
                refusalEntry(key, "impossible: " + reason).explainedBy(reason);
        };
    }

    private static Entry sessionEntry(Session session, String outcome) {
        Entry entry = Entry.of(EventType.SESSION_ASKED, session.owner(), outcome)
                .with("session", session.id())
                .with("app", session.app());
        // The arguments are left out, because they may contain a password.
        if (session.purpose() instanceof Job job)
            entry = entry.with("job", job.command().getFirst());
        return session.spec().chosen().isEmpty()
                ? entry
                : entry.with("choices", session.spec().chosen());
    }

    private static Entry refusalEntry(SessionKey key, String reason) {
        return Entry.of(EventType.SESSION_ASKED, key.owner(), reason).with("app", key.app());
    }
}
