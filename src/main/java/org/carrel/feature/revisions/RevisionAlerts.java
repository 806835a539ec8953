package org.carrel.feature.revisions;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.api.RevisionStatus;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.view.View;

/// Reports lost conflicts, and nodes that do not use the current revision.
record RevisionAlerts(RevisionRecords records, Supplier<View> view) implements AlertSource {
    private static final AlertType CONFLICT = AlertType.warning(
                    "revisions.conflict",
                    "revision {lost} from {loser} lost a conflict with revision {current}"
                            + " from {winner}, so its changes are not in effect",
                    "combine the changes on one node, and run `carrel apply` there. To keep the current"
                            + " settings instead, run `carrel apply --rollback {current}`")
            .per("lost", "loser")
            .clusterWide();
    private static final AlertType UNSUPPORTED = AlertType.warning(
                    "revisions.unsupported",
                    "{node} cannot use revision {revision}: its version of Carrel is too old",
                    "upgrade the node; until then, it uses its own files")
            .per("node")
            .clusterWide();
    private static final AlertType UNUSABLE = AlertType.error(
                    "revisions.unusable",
                    "{node} cannot use revision {revision}: {cause}",
                    "fix the problem, or run `carrel apply --rollback`. Until then, the"
                            + " node keeps its previous settings, and admits only administrators to what the revision changes")
            .per("node")
            .clusterWide();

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
        return CONFLICT.with(
                "lost", lost.number(), "loser", lost.author(), "current", current.number(), "winner", current.author());
    }

    private static Optional<Alert> problem(RevisionStatus status, RevisionManifest current) {
        if (status.state().equals(RevisionStatus.UNSUPPORTED)
                && current.content().isPresent())
            return Optional.of(UNSUPPORTED.with("node", status.node(), "revision", current.number()));
        return Optional.ofNullable(status.problem())
                .map(problem -> UNUSABLE.with("node", status.node(), "revision", current.number(), "cause", problem));
    }
}
