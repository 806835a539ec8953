package org.carrel.feature.revisions;

import java.util.Comparator;
import java.util.function.BinaryOperator;
import org.carrel.api.RevisionStatus;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;

/// What a node did with a revision. Reports are only displayed; they never decide which revision a node uses.
///
/// @param sequence increases with each report of the node
/// @param target the ID of the revision that was current for the node
/// @param targetNumber the number of that revision
@RequiredFields
public record NodeReport(long sequence, String target, int targetNumber, RevisionStatus status) {
    private static final int MAX_NODES = 10_000;
    private static final int MAX_LENGTH = 16_384;

    /// The key is the node's ID.
    static final RecordType<NodeReport> TYPE = RecordType.of(
                    "revision-reports",
                    NodeReport.class,
                    BinaryOperator.maxBy(
                            Comparator.comparingLong(NodeReport::sequence).thenComparing(NodeReport::toString)),
                    MAX_NODES)
            .writtenBy(NodeGroup.ALL_NODES)
            .readBy(NodeGroup.ALL_NODES)
            .validIf((node, report) -> node.length() + report.toString().length() <= MAX_LENGTH);
}
