package org.carrel.feature.alerts;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.claim.ClusterJob;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;

/// Notifies administrators of lasting alerts (ADR 95). Each node stores a report of its problems. For each recipient,
/// one gateway compares all reports with what the recipient already knows, and sends the difference. This class is not
/// thread-safe.
final class AlertNotifier {
    /// A node that has left the cluster may only be restarting, so its problems are not resolved before this time.
    static final Duration DEPARTURE_GRACE = Duration.ofMinutes(15);

    private final NodeName me;
    private final URI portal;
    private final ReplicatedStore store;
    private final ReplicatedMap<ProblemReport> reports;
    private final ReplicatedMap<NotifiedProblems> notified;
    private final List<Recipient> recipients;
    private final LastingProblems lasting;
    private final Map<String, Instant> departedSince = new HashMap<>();

    AlertNotifier(NodeName me, URI portal, ReplicatedStore store, List<Recipient> recipients, Instant now)
            throws IOException {
        this.me = me;
        this.portal = portal;
        this.store = store;
        this.reports = store.map(ProblemReport.TYPE);
        this.notified = store.map(NotifiedProblems.TYPE);
        this.recipients = List.copyOf(recipients);
        this.lasting = new LastingProblems(me, reportOf(me).problems(), now);
    }

    /// Must be called periodically.
    void update(AlertPoller.Result poll, View view, Instant now) throws IOException, InterruptedException {
        List<Recipient> available = recipients.stream()
                .filter(it -> store.isGateway() && it.isAvailable(now))
                .toList();
        report(lasting.update(poll, now), available.stream().map(it -> it.id).toList(), now);
        if (!store.isGateway()) return;

        Set<String> members = members(view);
        List<ReportedProblem> current = problemsOf(members);
        List<ReportedProblem> uncertain = problemsOf(recentlyDeparted(members, now));
        for (Recipient recipient : recipients) {
            NotifiedProblems known = notified.get(recipient.id).orElse(NotifiedProblems.NONE);
            ProblemChanges changes = known.changesTo(
                    current.stream()
                            .filter(it -> !recipient.isSubjectOf(it, me))
                            .toList(),
                    uncertain);
            if (changes.isEmpty()) recipient.recordUpToDate();
            else if (available.contains(recipient)
                    && isSender(recipient, view)
                    && recipient.sendIfDue(changes.notification(me, portal), now))
                // A full disk is a likely subject of the message, and must not make this node repeat it.
                notified.enforce(recipient.id, _ -> known.after(changes));
        }
    }

    /// Empties the report of a node that no longer has notifications configured, so that no gateway relies on it.
    void withdraw(Instant now) throws IOException {
        report(List.of(), List.of(), now);
    }

    private void report(List<ReportedProblem> problems, List<String> offered, Instant now) throws IOException {
        ProblemReport next = reportOf(me).with(problems, offered, now);
        if (!next.equals(reportOf(me))) reports.enforce(me.value(), _ -> next);
    }

    /// Includes the nodes that do not respond, because nobody knows whether their problems have ended.
    private Set<String> members(View view) {
        Set<String> members = new TreeSet<>(view.absentNames());
        view.others().keySet().forEach(it -> members.add(it.value()));
        members.add(me.value());
        return members;
    }

    private Set<String> recentlyDeparted(Set<String> members, Instant now) {
        reports.all().keySet().forEach(node -> departedSince.putIfAbsent(node, now));
        departedSince.keySet().removeAll(members);
        return departedSince.entrySet().stream()
                .filter(it -> now.isBefore(it.getValue().plus(DEPARTURE_GRACE)))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private List<ReportedProblem> problemsOf(Set<String> nodes) {
        return nodes.stream()
                .flatMap(node -> reports.get(node).stream())
                .flatMap(it -> it.problems().stream())
                .toList();
    }

    /// The sender is one of the responding nodes that offer to notify the recipient. COMPAT(0.10.0): Agents and nodes
    /// of earlier versions offer nothing.
    private boolean isSender(Recipient recipient, View view) {
        Stream<NodeName> others = view.others().values().stream()
                .filter(it -> it.state() != OtherNode.State.UNREACHABLE)
                .map(OtherNode::name)
                .filter(it -> reportOf(it).recipients().contains(recipient.id));
        List<NodeName> candidates = Stream.concat(Stream.of(me), others).toList();
        return ClusterJob.of("alerts", recipient.id).rank(candidates).getFirst().equals(me);
    }

    private ProblemReport reportOf(NodeName node) {
        return reports.get(node.value()).orElse(ProblemReport.EMPTY);
    }
}
