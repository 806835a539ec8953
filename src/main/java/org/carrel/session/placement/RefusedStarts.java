package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.base.Threads;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.FencingToken;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.End;
import org.carrel.domain.session.FairQueue;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes expendable sleepers give way to callers who retry instead of waiting in line (docs/adr/0099).
///
/// A refused start leaves an entry in one node's queue. Other requests can overtake the entry within a second, but
/// the node makes room for it until it expires. Each owner has one entry, so that a loop cannot clear a whole node.
final class RefusedStarts {
    private static final Logger log = LoggerFactory.getLogger(RefusedStarts.class);
    private static final String REQUEST_ID = "refused start";
    /// Most of a node's queue stays free for users who really wait.
    private static final int MAX_ENTRIES = 64;

    private record Entry(SessionKey key, NodeName node, Instant until) {}

    private final Views views;
    private final Placements.CallSender calls;
    private final InstantSource time;
    private final Map<Owner, Entry> entries = new HashMap<>();

    RefusedStarts(Views views, Placements.CallSender calls, InstantSource time) {
        this.views = views;
        this.calls = calls;
        this.time = time;
    }

    /// Records that none of the candidates had capacity for the request.
    synchronized void onRefused(PlacementRequest request, List<NodeName> candidates) {
        Instant now = time.instant();
        entries.values().removeIf(it -> now.isAfter(it.until()));
        SessionKey key = request.key();
        Entry earlier = entries.get(key.owner());
        if (earlier == null ? entries.size() >= MAX_ENTRIES : !earlier.key().equals(key)) return;
        // A retry stays with the node that is already making room.
        chooseNode(candidates.stream()
                        .filter(it -> earlier == null || it.equals(earlier.node()))
                        .toList())
                .ifPresent(node -> {
                    entries.put(key.owner(), new Entry(key, node, now.plus(FairQueue.RETENTION)));
                    send(node, enqueueCall(request, node));
                });
    }

    /// Withdraws the entry, because the session may have started on another node.
    synchronized void onStarted(SessionKey key) {
        Entry entry = entries.get(key.owner());
        if (entry == null || !entry.key().equals(key)) return;
        entries.remove(key.owner());
        End unused = new End.Stopped(key.owner().toString());
        send(
                entry.node(),
                new PlacementCall.Withdraw(new NodeEvent.Withdraw(key, REQUEST_ID, NodeEvent.Extent.LINE, unused)));
    }

    private Optional<NodeName> chooseNode(List<NodeName> candidates) {
        Map<NodeName, Long> sleepers = views.current()
                .reachableSessions()
                .filter(Session::isExpendable)
                .collect(Collectors.groupingBy(Session::node, Collectors.counting()));
        return candidates.stream()
                .filter(sleepers::containsKey)
                .max(Comparator.comparingLong(it -> sleepers.getOrDefault(it, 0L)));
    }

    private static PlacementCall enqueueCall(PlacementRequest request, NodeName node) {
        // This token precedes all real ones, so it supersedes no placement.
        FencingToken token = new FencingToken(0, node, 0);
        return new PlacementCall.Query(
                new NodeEvent.Query(
                        request.key(),
                        request.demand(),
                        REQUEST_ID,
                        REQUEST_ID,
                        token,
                        Optional.of(Duration.ZERO),
                        Duration.ZERO),
                request.selection(),
                request.purpose());
    }

    private void send(NodeName node, PlacementCall call) {
        Thread.ofVirtual().name("refused-start-" + node).start(Threads.untilInterrupted(() -> {
            try {
                calls.call(node, call);
            } catch (IOException e) {
                log.debug("could not report a refused start node={} cause={}", node, e.toString());
            }
        }));
    }
}
