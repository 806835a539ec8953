package org.carrel.feature.usage.api;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.session.QuotaUsage;

/// Creates usage reports for the whole cluster.

@FunctionalInterface
public interface UsageReports {
    /// Creates a report, and blocks for at most a few seconds.
    /// @throws IOException if no usage data is available; the message says what to do
    Report report(UsageQuery usageQuery) throws IOException, InterruptedException;

    /// @param unreachable the nodes that did not respond, whose usage is missing
    record Report(List<UsageLine> lines, Set<NodeName> unreachable) {
        public Report {
            lines = List.copyOf(lines);
            unreachable = Set.copyOf(unreachable);
        }
    }

    /// Adds up the session time of each user, as the quota report needs it.
    default QuotaUsage.Totals timeByUser(Instant from, Instant until, Optional<Owner> user, Optional<AppId> app)
            throws IOException, InterruptedException {
        Report report = report(new UsageQuery(UsageQuery.GroupBy.USER, List.of(from, until), false, user, app));
        Map<String, Duration> byUser = new HashMap<>();
        for (UsageLine line : report.lines())
            byUser.merge(line.name(), line.sums().assignedTime(), Duration::plus);
        return new QuotaUsage.Totals(byUser, report.unreachable());
    }
}
