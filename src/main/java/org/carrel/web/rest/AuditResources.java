package org.carrel.web.rest;

import static org.carrel.domain.Require.require;

import java.time.ZoneId;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.web.api.ApiWords;
import org.carrel.web.api.AuditInfo;
import org.carrel.web.api.AuditInfo.AuditEntryInfo;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.base.http.Answer;
import org.carrel.base.audit.Audit.What;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditLine.Mark;
import org.carrel.base.audit.AuditQuery;
import org.carrel.cluster.AuditTrail;
import org.carrel.web.rest.Route.Parameter.Type;
import org.carrel.web.rest.Route.Shape;

/// Who did what, on all machines: for administrators.
public final class AuditResources {
    private static final int USUAL = 100;
    private static final List<String> WHATS =
            Stream.of(What.values()).map(What::word).toList();

    private final AuditTrail trail;
    private final ZoneId zone;

    /// @param zone in which days begin
    public AuditResources(AuditTrail trail, ZoneId zone) {
        this.trail = trail;
        this.zone = zone;
    }

    public List<Route> routes() {
        return List.of(Route.get(ApiWords.AUDIT, "audit", "List the audit log entries of all nodes, newest first")
                .to(AccessRule.ADMIN)
                .parameter(
                        "user",
                        Type.TEXT,
                        "return only actions that this user performed, or that affected this user or their sessions")
                .parameter(
                        "what",
                        Type.TEXT,
                        "return only the event types in this comma-separated list; valid types: "
                                + String.join(", ", WHATS))
                .parameter("day", Type.TEXT, "return only entries recorded on this date. Example: 2026-12-01")
                .parameter(
                        "before",
                        Type.TEXT,
                        "to get the next page of entries, pass the value of"
                                + " the field 'older' from the previous response")
                .parameter(
                        "most",
                        Type.WHOLE_NUMBER,
                        "set the maximum number of entries to return, from 1 to " + AuditQuery.MOST + "; default: "
                                + USUAL)
                .answers(200, new Shape.Record(AuditInfo.class), "the audit log entries")
                .by(this::list));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        AskedDay day = AskedDay.of(apiCall, zone);
        Mark end = Mark.at(day.until());
        AuditTrail.Found found = trail.find(new AuditQuery(
                apiCall.value("user", Owner::parse),
                apiCall.value("what", AuditResources::whats).orElse(Set.of()),
                day.from(),
                apiCall.value("before", Mark::parse)
                        .filter(mark -> mark.isBefore(end))
                        .orElse(end),
                apiCall.number("most", USUAL, 1, AuditQuery.MOST)));
        return ApiCall.json(
                200,
                new AuditInfo(
                        found.entries().stream().map(AuditResources::info).toList(),
                        found.older().map(Mark::text).orElse(null),
                        found.silent().stream().map(NodeName::value).toList()));
    }

    /// A misspelt one must not look as if nothing had happened.
    private static Set<String> whats(String text) {
        List<String> words = List.of(text.split(",", -1));
        require(WHATS.containsAll(words), "must be one or more of " + String.join(", ", WHATS));
        return Set.copyOf(words);
    }

    private static AuditEntryInfo info(AuditTrail.Written written) {
        AuditLine line = written.line();
        return new AuditEntryInfo(
                line.mark().time(),
                written.node().value(),
                line.what(),
                line.who().isEmpty() ? null : line.who(),
                line.outcome(),
                line.more());
    }
}
