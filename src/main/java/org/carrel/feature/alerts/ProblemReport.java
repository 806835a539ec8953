package org.carrel.feature.alerts;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.BinaryOperator;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;

/// The lasting problems that one node sees. Only gateways receive the reports, because alerts can quote settings.
/// @param sequence increases with each report of the node
/// @param recipients the IDs of the recipients that the node offers to notify
@RequiredFields
public record ProblemReport(long sequence, List<ReportedProblem> problems, List<String> recipients) {
    static final int MAX_PROBLEMS = 200;
    static final ProblemReport EMPTY = new ProblemReport(0, List.of(), List.of());
    private static final int MAX_NODES = 10_000;

    /// The key is the node's name.
    static final RecordType<ProblemReport> TYPE = RecordType.of(
                    "alert-reports",
                    ProblemReport.class,
                    BinaryOperator.maxBy(
                            Comparator.comparingLong(ProblemReport::sequence).thenComparing(ProblemReport::toString)),
                    MAX_NODES)
            .writtenBy(NodeGroup.ALL_NODES)
            .validIf((_, report) -> ReportedProblem.areWithinLimits(report.problems(), MAX_PROBLEMS));

    public ProblemReport {
        problems = List.copyOf(problems);
        recipients = List.copyOf(recipients);
    }

    /// An agent never gets its own report back. The clock lets it replace that report even after losing its disk.
    ProblemReport with(List<ReportedProblem> newProblems, List<String> newRecipients, Instant now) {
        if (newProblems.equals(problems) && newRecipients.equals(recipients)) return this;
        return new ProblemReport(Math.max(sequence + 1, now.toEpochMilli()), newProblems, newRecipients);
    }
}
