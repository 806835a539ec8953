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
import org.carrel.cluster.claim.ClusterTask;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.machine.NodeName;

/// Notifies administrators of lasting alerts (ADR 95). Each node stores a report of its problems. For each recipient,
/// one gateway compares all reports with what the recipient already knows, and sends the difference. Outages are not
/// stored, because an agent must be able to report that the only gateway is down. This class is not thread-safe.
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
    private final NodeOutageDetector outages = new NodeOutageDetector();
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
        sendOutages(view, now);
        List<Recipient> available = recipients.stream()
                .filter(it -> store.isGateway() && it.wantsAlerts && it.isAvailable(now))
                .toList();
        report(lasting.update(poll, now), available.stream().map(it -> it.id).toList(), now);
        if (!store.isGateway()) return;

        Set<String> members = members(view);
        List<ReportedProblem> current = problemsOf(members);
        List<ReportedProblem> uncertain = problemsOf(recentlyDeparted(members, now));
        for (Recipient recipient : recipients) {
            if (!recipient.wantsAlerts) continue;
            NotifiedProblems known = notified.get(recipient.id).orElse(NotifiedProblems.NONE);
            ProblemChanges changes = known.changesTo(
                    current.stream()
                            .filter(it -> !recipient.isSubjectOf(it, me))
                            .toList(),
                    uncertain);
            if (changes.isEmpty()) recipient.recordUpToDate();
            else if (available.contains(recipient)
                    && isSender(recipient, responding(view).filter(it -> offers(it, recipient)))
                    && recipient.sendIfDue(changes.notification(me, portal), now))
                // A full disk is a likely subject of the message, and must not make this node repeat it.
                notified.enforce(recipient.id, _ -> known.after(changes));
        }
    }

    private void sendOutages(View view, Instant now) throws InterruptedException {
        for (NodeOutageDetector.Event event : outages.check(view, now))
            for (Recipient recipient : recipients)
                if (sendsOutage(event, recipient, view, now)) recipient.enqueue(Notification.of(event));
        for (Recipient recipient : recipients) recipient.sendQueued(now);
    }

    /// One of the nodes that saw the outage start sends it. An agent sends only if no gateway saw it.
    private boolean sendsOutage(NodeOutageDetector.Event event, Recipient recipient, View view, Instant now) {
        Instant start = switch (event) {
            case NodeOutageDetector.Event.Down down -> down.since();
            case NodeOutageDetector.Event.Recovered recovered -> now.minus(recovered.after());
        };
        List<OtherNode> witnesses = responding(view)
                .filter(it -> !it.name().equals(event.node()))
                .filter(it -> it.state() != OtherNode.State.JOINING && it.state() != OtherNode.State.LEAVING)
                .filter(it -> it.hint()
                        .filter(hint -> hint.facts().since().isAfter(start))
                        .isEmpty())
                .toList();
        // COMPAT(0.17.0): older nodes send an outage if their name sorts first, and expect the same of this node.
        if (MinimumVersion.V0_18.isMissedByANode(view))
            return witnesses.stream()
                    .noneMatch(it -> it.state() == OtherNode.State.UP
                            && it.name().value().compareTo(me.value()) < 0);
        List<OtherNode> gateways = witnesses.stream()
                .filter(it -> it.hint()
                        .filter(hint -> hint.roles().contains("gateway"))
                        .isPresent())
                .toList();
        return store.isGateway()
                ? isSender(recipient, gateways.stream())
                : gateways.isEmpty() && isSender(recipient, witnesses.stream());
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

    private static Stream<OtherNode> responding(View view) {
        return view.others().values().stream().filter(it -> it.state() != OtherNode.State.UNREACHABLE);
    }

    /// COMPAT(0.10.0): Agents and nodes of earlier versions offer nothing.
    private boolean offers(OtherNode node, Recipient recipient) {
        return reportOf(node.name()).recipients().contains(recipient.id);
    }

    private boolean isSender(Recipient recipient, Stream<OtherNode> others) {
        List<NodeName> candidates =
                Stream.concat(Stream.of(me), others.map(OtherNode::name)).toList();
        return ClusterTask.of("alerts", recipient.id)
                .rank(candidates)
                .getFirst()
                .equals(me);
    }

    private ProblemReport reportOf(NodeName node) {
        return reports.get(node.value()).orElse(ProblemReport.EMPTY);
    }
}
