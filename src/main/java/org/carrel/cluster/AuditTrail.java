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

/// Queries the audit logs of all nodes as one log. Duplicates are removed, because a node whose disk was cloned also
/// has the original node's entries.
public record AuditTrail(Views views, Nodes nodes) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// @param node the node whose log contains the entry
    public record Written(NodeName node, AuditLine line) {}

    /// @param entries the entries, newest first
    /// @param older the position before which there may be more entries
    /// @param unreachable the nodes whose entries are missing, because they did not respond or run a version
    ///     without this query
    public record Found(List<Written> entries, Optional<Mark> older, Set<NodeName> unreachable) {}

    public Found find(AuditQuery query) throws InterruptedException {
        Nodes.Responses<List<AuditLine>> responses = nodes.all(views.current(), TIMEOUT, node -> node.audit(query));
        SortedMap<Mark, Written> all = new TreeMap<>(Comparator.reverseOrder());
        responses.answers().forEach((node, lines) -> {
            for (AuditLine line : lines) if (query.matches(line)) all.putIfAbsent(line.mark(), new Written(node, line));
        });
        List<Written> entries = all.values().stream().limit(query.limit()).toList();
        Optional<Mark> older = entries.size() < query.limit()
                ? Optional.empty()
                : Optional.of(entries.getLast().line().mark());
        return new Found(entries, older, responses.unreachable());
    }
}
