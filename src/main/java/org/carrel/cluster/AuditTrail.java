package org.carrel.cluster;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditLine.Mark;
import org.carrel.base.audit.AuditQuery;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;

/// The audit logs of all machines as one. One whose disk was copied from another has that one's entries, too: each is
/// told once.
public record AuditTrail(Views views, Nodes nodes) {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /// @param node in whose log it stands
    public record Written(NodeName node, AuditLine line) {}

    /// @param entries the newest first
    /// @param older   before which there may be more
    /// @param silent  machines that didn't tell, also those of a version that can't: theirs are missing
    public record Found(List<Written> entries, Optional<Mark> older, Set<NodeName> silent) {}

    public Found find(AuditQuery query) throws InterruptedException {
        Nodes.Heard<List<AuditLine>> heard = nodes.all(views.current(), PATIENCE, node -> node.audit(query));
        SortedMap<Mark, Written> all = new TreeMap<>(Comparator.reverseOrder());
        heard.answers().forEach((node, lines) -> {
            for (AuditLine line : lines) if (query.wants(line)) all.putIfAbsent(line.mark(), new Written(node, line));
        });
        List<Written> entries = all.values().stream().limit(query.most()).toList();
        Optional<Mark> older = entries.size() < query.most()
                ? Optional.empty()
                : Optional.of(entries.getLast().line().mark());
        return new Found(entries, older, heard.silent());
    }
}
