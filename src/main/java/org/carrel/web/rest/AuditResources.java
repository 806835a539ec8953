package org.carrel.web.rest;

import static org.carrel.domain.Require.require;

import java.time.ZoneId;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.api.AuditInfo;
import org.carrel.api.AuditInfo.AuditEntryInfo;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditLine.Mark;
import org.carrel.base.audit.AuditQuery;
import org.carrel.base.http.Answer;
import org.carrel.cluster.AuditTrail;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.web.rest.Route.Parameter.Type;

/// Provides the REST endpoints with which administrators read the audit log of all nodes.
///
/// @param zone the time zone that determines day boundaries
public record AuditResources(AuditTrail trail, ZoneId zone) {
    private static final int DEFAULT_LIMIT = 100;
    private static final List<String> EVENT_TYPES =
            Stream.of(EventType.values()).map(EventType::word).toList();

    public List<Route> routes() {
        return List.of(
                withFilters(Route.get(
                                ApiProtocol.AUDIT, "audit", "List the audit log entries of all nodes, newest first"))
                        .parameter(
                                "before",
                                Type.TEXT,
                                "to get the next page of entries, pass the value of"
                                        + " the field 'older' from the previous response")
                        .parameter(
                                "most",
                                Type.INTEGER,
                                "set the maximum number of entries to return, from 1 to " + AuditQuery.MAX_LIMIT
                                        + "; default: " + DEFAULT_LIMIT)
                        .answers(200, AuditInfo.class, "the audit log entries")
                        .handledBy(this::list),
                withFilters(Route.get(
                                ApiProtocol.AUDIT + "/export", "exportAudit", "Download the audit log of all nodes"))
                        .answers(200, new Route.Shape.Binary(), "a CSV file with all matching entries, newest first")
                        .handledBy(this::export));
    }

    private static Route.Builder withFilters(Route.Builder route) {
        return route.requires(AccessRule.ADMIN)
                .parameter(
                        "user",
                        Type.TEXT,
                        "return only actions that this user performed, or that affected this user or their sessions")
                .parameter(
                        "what",
                        Type.TEXT,
                        "return only the event types in this comma-separated list; valid types: "
                                + String.join(", ", EVENT_TYPES))
                .parameter("day", Type.TEXT, "return only entries recorded on this date. Example: 2026-12-01")
                .parameter("from", Type.TEXT, "without `day`, return only entries recorded on or after this date")
                .parameter("to", Type.TEXT, "without `day`, return only entries recorded on or before this date");
    }

    private AuditQuery query(ApiCall apiCall, int limit) {
        DayFilter days = DayFilter.ofRange(apiCall, zone);
        return new AuditQuery(
                apiCall.value("user", Owner::parse),
                apiCall.value("what", AuditResources::parseEventTypes).orElse(Set.of()),
                days.from(),
                Mark.at(days.until()),
                limit);
    }

    private Answer export(ApiCall apiCall) {
        return new Answer.Download(
                "audit-log.csv", OptionalLong.empty(), new AuditExport(trail, query(apiCall, AuditQuery.MAX_LIMIT)));
    }

    private Answer list(ApiCall apiCall) throws InterruptedException {
        AuditQuery query = query(apiCall, apiCall.number("most", DEFAULT_LIMIT, 1, AuditQuery.MAX_LIMIT));
        AuditTrail.Found found = trail.find(apiCall.value("before", Mark::parse)
                .filter(mark -> mark.isBefore(query.before()))
                .map(query::endingBefore)
                .orElse(query));
        return ApiCall.json(
                200,
                new AuditInfo(
                        found.entries().stream().map(AuditResources::info).toList(),
                        found.older().map(Mark::text).orElse(null),
                        found.unreachable().stream().map(NodeName::value).toList()));
    }

    /// Parses a comma-separated list of event types, and rejects unknown types. Otherwise, a typo would give an
    /// empty result, as if no events had occurred.
    private static Set<String> parseEventTypes(String text) {
        List<String> types = List.of(text.split(",", -1));
        require(EVENT_TYPES.containsAll(types), "must be one or more of " + String.join(", ", EVENT_TYPES));
        return Set.copyOf(types);
    }

    private static AuditEntryInfo info(AuditTrail.Written written) {
        AuditLine line = written.line();
        return new AuditEntryInfo(
                line.mark().time(),
                written.node().value(),
                line.what(),
                line.who().isEmpty() ? null : line.who(),
                line.outcome(),
                line.more(),
                line.reasonMessage());
    }
}
