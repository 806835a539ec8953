package org.carrel.feature.usage.api;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.carrel.domain.machine.NodeName;

/// Creates usage reports for the whole cluster.
@FunctionalInterface
public interface UsageReports {
    /// Creates a report, and blocks for at most a few seconds.
    /// @throws IOException if no usage data is available; the message says what to do
    Report report(UsageQuery usageQuery) throws IOException, InterruptedException;

    /// @param unreachable the nodes that did not respond, whose usage is missing
    record Report(List<UsageAggregator.Line> lines, Set<NodeName> unreachable) {
        public Report {
            lines = List.copyOf(lines);
            unreachable = Set.copyOf(unreachable);
        }
    }
}
