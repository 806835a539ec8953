package org.carrel.feature.alerts;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.store.RecordType;

/// The problems that are unresolved according to the messages that one recipient has received.
/// @param sequence increases with each message
@RequiredFields
public record NotifiedProblems(long sequence, List<ReportedProblem> problems) {
    static final int MAX_PROBLEMS = 1000;
    static final NotifiedProblems NONE = new NotifiedProblems(0, List.of());
    private static final int MAX_RECIPIENTS = 10_000;

    /// The key is the recipient's ID.
    static final RecordType<NotifiedProblems> TYPE = RecordType.of(
            "alert-notifications",
            NotifiedProblems.class,
            BinaryOperator.maxBy(
                    Comparator.comparingLong(NotifiedProblems::sequence).thenComparing(NotifiedProblems::toString)),
            MAX_RECIPIENTS);

    public NotifiedProblems {
        problems = List.copyOf(problems);
    }

    NotifiedProblems after(ProblemChanges changes) {
        List<ReportedProblem> open = new ArrayList<>(problems);
        open.removeAll(changes.resolved());
        open.addAll(changes.raised());
        return new NotifiedProblems(sequence + 1, open);
    }

    /// @param uncertain the problems that are neither announced nor resolved, because their node has just left
    ProblemChanges changesTo(List<ReportedProblem> current, List<ReportedProblem> uncertain) {
        Set<String> unresolved = ids(current);
        unresolved.addAll(ids(uncertain));
        Set<String> known = ids(problems);
        List<ReportedProblem> raised = new ArrayList<>();
        for (ReportedProblem problem :
                current.stream().sorted(ReportedProblem.ERRORS_FIRST).toList())
            if (known.size() < MAX_PROBLEMS && known.add(problem.id())) raised.add(problem);
        return new ProblemChanges(
                raised,
                problems.stream().filter(it -> !unresolved.contains(it.id())).toList());
    }

    private static Set<String> ids(List<ReportedProblem> problems) {
        return problems.stream().map(ReportedProblem::id).collect(Collectors.toCollection(HashSet::new));
    }
}
