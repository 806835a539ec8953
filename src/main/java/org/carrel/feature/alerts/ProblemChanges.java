package org.carrel.feature.alerts;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.carrel.base.Alert;
import org.carrel.domain.machine.NodeName;

/// The content of one message about alerts.
record ProblemChanges(List<ReportedProblem> raised, List<ReportedProblem> resolved) {
    /// A list ends once it has this many characters, because chat services reject long messages.
    private static final int MAX_LIST_LENGTH = 6000;

    boolean isEmpty() {
        return raised.isEmpty() && resolved.isEmpty();
    }

    Notification notification(NodeName sender, URI portal) {
        String text = "Carrel: " + counts() + ".\n\n"
                + list(
                        raised,
                        it -> "%s on %s: %s\nWhat to do: %s"
                                .formatted(
                                        Alert.Severity.of(it.severity()) == Alert.Severity.ERROR ? "Error" : "Warning",
                                        it.node(),
                                        it.what(),
                                        it.next()))
                + list(resolved, it -> "Resolved on " + it.node() + ": " + it.what())
                + "Current problems: " + portal.resolve("/admin");
        return new Notification(
                "Carrel: " + summary(),
                text,
                raised.isEmpty() ? "alerts-resolved" : "alerts",
                sender.value(),
                Map.of("raised", raised, "resolved", resolved));
    }

    private String summary() {
        if (raised.size() + resolved.size() > 1) return counts();
        return raised.isEmpty()
                ? "resolved: " + resolved.getFirst().what()
                : raised.getFirst().what();
    }

    private String counts() {
        List<String> parts = new ArrayList<>();
        if (!raised.isEmpty()) parts.add(raised.size() + (raised.size() == 1 ? " new problem" : " new problems"));
        if (!resolved.isEmpty())
            parts.add(resolved.size() + (resolved.size() == 1 ? " problem resolved" : " problems resolved"));
        return String.join(", ", parts);
    }

    private static String list(List<ReportedProblem> problems, Function<ReportedProblem, String> format) {
        StringBuilder text = new StringBuilder();
        int listed = 0;
        while (listed < problems.size() && text.length() < MAX_LIST_LENGTH)
            text.append(format.apply(problems.get(listed++))).append("\n\n");
        return text + (listed < problems.size() ? "And " + (problems.size() - listed) + " more.\n\n" : "");
    }
}
