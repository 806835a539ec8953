package org.carrel.feature.alerts;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import org.carrel.base.Alert;
import org.carrel.base.Digests;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.Excerpts;
import org.carrel.domain.machine.NodeName;

/// An alert in the form in which it is stored and sent to administrators.
/// @param id is the same on every node, and for as long as the problem lasts
/// @param node the node that saw the problem
@RequiredFields
public record ReportedProblem(String id, String key, String severity, String node, String what, String next) {
    private static final int ID_BYTES = 8;
    private static final int MAX_TEXT_LENGTH = 500;
    private static final int MAX_LENGTH = 3000;
    static final Comparator<ReportedProblem> ERRORS_FIRST = Comparator.comparing(
                    (ReportedProblem it) -> Alert.Severity.of(it.severity()))
            .reversed()
            .thenComparing(ReportedProblem::key)
            .thenComparing(ReportedProblem::what);

    static ReportedProblem of(Alert alert, NodeName node) {
        byte[] id = Digests.sha256(alert.key() + " " + alert.reportedBy(node).subject());
        return new ReportedProblem(
                HexFormat.of().formatHex(id, 0, ID_BYTES),
                alert.key(),
                alert.severity().word(),
                node.value(),
                oneLine(alert.what()),
                oneLine(alert.next()));
    }

    private static String oneLine(String text) {
        return Excerpts.of(text.replaceAll("\\p{Cc}+", " "), MAX_TEXT_LENGTH);
    }

    static boolean areWithinLimits(List<ReportedProblem> problems, int maxCount) {
        return problems.size() <= maxCount
                && problems.stream().allMatch(it -> it.toString().length() <= MAX_LENGTH);
    }
}
