package org.carrel.feature.usage.api;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.carrel.domain.machine.NodeName;

/// What the whole cluster has been used for.
@FunctionalInterface
public interface UsageReports {
    /// Blocks for some seconds at most.
    /// @throws IOException when nobody could tell, with the next step
    Report report(UsageQuery usageQuery) throws IOException, InterruptedException;

    /// @param silent machines that didn't tell: their part is missing
    record Report(List<Tally.Line> lines, Set<NodeName> silent) {
        public Report {
            lines = List.copyOf(lines);
            silent = Set.copyOf(silent);
        }
    }
}
