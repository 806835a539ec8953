package org.carrel.feature.revisions;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.cluster.view.View;
import org.carrel.web.api.RevisionStatus;

/// Reports lost conflicts, and nodes that do not use the current revision.
record RevisionAlerts(RevisionRecords records, Supplier<View> view) implements AlertSource {
    private static final String TOPIC = "revisions";

    @Override
    public List<Alert> activeAlerts() {
        RevisionHistory history = records.history();
        if (history.current().isEmpty()) return List.of();
        RevisionManifest current = history.current().get().manifest();
        return Stream.concat(
                        history.conflicts().stream().map(lost -> conflict(lost.manifest(), current)),
                        records.statuses(view.get()).stream().flatMap(it -> problem(it, current).stream()))
                .limit(MAX_ALERTS)
                .toList();
    }

    private static Alert conflict(RevisionManifest lost, RevisionManifest current) {
        return new Alert(
                TOPIC,
                "revision %d from %s lost a conflict with revision %d from %s, so its changes are not in effect"
                        .formatted(lost.number(), lost.author(), current.number(), current.author()),
                "combine the changes on one node, and run `carrel apply` there. To keep the"
                        + " current settings instead, run `carrel apply --rollback " + current.number() + "`");
    }

    private static Optional<Alert> problem(RevisionStatus status, RevisionManifest current) {
        String what = status.node() + " cannot use revision " + current.number() + ": ";
        if (status.state().equals(RevisionStatus.UNSUPPORTED)
                && current.content().isPresent())
            return Optional.of(new Alert(
                    TOPIC,
                    what + "its version of Carrel is too old",
                    "upgrade the node; until then, it uses its own files"));
        return Optional.ofNullable(status.problem())
                .map(problem -> new Alert(
                        TOPIC,
                        what + problem,
                        "fix the problem, or run `carrel apply --rollback`."
                                + " Until then, the node keeps its previous settings and apps"));
    }
}
