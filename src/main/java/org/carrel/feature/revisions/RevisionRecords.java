package org.carrel.feature.revisions;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.carrel.api.RevisionStatus;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.web.rest.ActiveRevisions;

/// Reads and writes this feature's records in the replicated store.
final class RevisionRecords implements ActiveRevisions {
    private final String cluster;
    private final NodeId self;
    private final NodeName name;
    private final ReplicatedMap<RevisionHistory> histories;
    private final ReplicatedMap<NodeReport> reports;

    RevisionRecords(ReplicatedStore store, ClusterKey key, NodeId self, NodeName name) throws IOException {
        this.cluster = key.fingerprint();
        this.self = self;
        this.name = name;
        histories = store.map(RevisionHistory.type(key));
        reports = store.map(NodeReport.TYPE);
    }

    RevisionHistory history() {
        return histories.get(cluster).orElse(RevisionHistory.EMPTY);
    }

    /// Calls the listener when the history or this node's report changes. After a restore, another node may send a
    /// report that this node has to correct.
    void subscribe(Runnable listener) {
        histories.subscribe((_, _) -> listener.run());
        reports.subscribe((node, _) -> {
            if (node.equals(self.value())) listener.run();
        });
    }

    /// @return false if the revision's parent is no longer current, in which case nothing is added
    boolean add(SignedManifest revision) throws IOException {
        RevisionHistory after = histories.update(
                cluster,
                _ -> history().currentId().equals(revision.manifest().parent())
                        ? new RevisionHistory(List.of(revision))
                        : history());
        histories.awaitReplication();
        return after.revisions().contains(revision);
    }

    /// Publishes this node's status, even if the disk is full.
    ///
    /// @return whether the status changed
    boolean report(SignedManifest target, RevisionStatus status) throws IOException {
        Optional<NodeReport> last = reports.get(self.value());
        if (last.filter(it -> it.target().equals(target.id()) && it.status().equals(status))
                .isPresent()) return false;
        // Without this, the reports of removed nodes would accumulate.
        int oldest = target.number() - RevisionHistory.MAX_REVISIONS;
        reports.forget((_, report) -> report.targetNumber() < oldest);
        reports.enforce(
                self.value(),
                _ -> new NodeReport(
                        last.map(NodeReport::sequence).orElse(0L) + 1, target.id(), target.number(), status));
        return true;
    }

    @Override
    public Optional<Integer> numberOf(Optional<NodeId> other) {
        return reports.get(other.orElse(self).value()).map(it -> it.status().revision());
    }

    RevisionStatus ownStatus() {
        return status(self, name, RevisionStatus.PENDING);
    }

    /// Returns the status of all nodes, starting with this node.
    List<RevisionStatus> statuses(View view) {
        Map<String, RevisionStatus> others = new TreeMap<>();
        for (String absent : view.absentNames())
            others.put(absent, new RevisionStatus(absent, RevisionStatus.UNREACHABLE, null, null, List.of()));
        for (OtherNode other : view.others().values())
            others.put(other.name().value(), status(other.id(), other.name(), stateWithoutReport(other, view)));
        others.remove(name.value());
        return Stream.concat(Stream.of(ownStatus()), others.values().stream()).toList();
    }

    private static String stateWithoutReport(OtherNode node, View view) {
        if (node.state() == OtherNode.State.UNREACHABLE) return RevisionStatus.UNREACHABLE;
        // COMPAT(c597d6f5): An older node has no revisions, so it never reports one.
        // A node that runs the same build as this node has revisions, whatever the build's number is.
        boolean isOld = node.hint()
                .map(it -> it.facts().version())
                .filter(version ->
                        view.nodes().stream().noneMatch(own -> own.version().equals(version)))
                .filter(version -> !MinimumVersion.V0_8.isMetBy(version))
                .isPresent();
        return isOld ? RevisionStatus.UNSUPPORTED : RevisionStatus.PENDING;
    }

    private RevisionStatus status(NodeId id, NodeName node, String stateWithoutReport) {
        String current = history().currentId();
        return reports.get(id.value())
                .filter(it -> it.target().equals(current))
                .map(NodeReport::status)
                .orElseGet(() -> new RevisionStatus(
                        node.value(),
                        current.isEmpty() ? RevisionStatus.NONE : stateWithoutReport,
                        numberOf(Optional.of(id)).orElse(null),
                        null,
                        List.of()));
    }
}
