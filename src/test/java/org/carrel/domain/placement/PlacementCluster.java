package org.carrel.domain.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.NodeRules;
import org.carrel.domain.node.NodeState;
import org.carrel.domain.placement.PlacementState.Send;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.PreloadedSessionKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.Workload;
import org.carrel.domain.user.Owner.Role;

/// Runs the real node and placement state machines on one simulated clock. Calls arrive immediately unless a test
/// delays them.
final class PlacementCluster {
    /// One placement, together with its calls that have not been delivered yet.
    final class PlacementRun {
        PlacementState placing;
        final Deque<Send> outbox = new ArrayDeque<>();

        PlacementStage stage() {
            return placing.stage();
        }

        PlacementOutcome.Placed placed() {
            return (PlacementOutcome.Placed) ((PlacementStage.Finished) stage()).outcome();
        }

        void on(PlacementEvent event) {
            PlacementState.Step step = placing.on(event, now);
            placing = step.next();
            outbox.addAll(step.sends());
        }

        /// Delivers the next call and its response.
        void deliverOne() {
            Send send = outbox.remove();
            calls.add(send);
            if (unreachable.contains(send.to())) return;
            PlacementReply reply = reply(send);
            if (!responsesLost.contains(send.to())) on(new PlacementEvent.ReplyReceived(send.to(), send.call(), reply));
        }

        void deliverAll() {
            while (!outbox.isEmpty()) deliverOne();
        }

        /// Runs until the placement finishes or has to wait. The clock advances only to the wake-up times that
        /// the placement requests.
        PlacementRun run() {
            for (int i = 0; i < 40 && !placing.isDone(); i++) {
                deliverAll();
                if (placing.isDone() || isWaiting()) return this;
                now = placing.nextTickAt().isAfter(now) ? placing.nextTickAt() : now;
                on(new PlacementEvent.Tick());
            }
            return this;
        }

        PlacementRun runFor(Duration time) {
            Instant until = now.plus(time);
            while (now.isBefore(until)) {
                deliverAll();
                now = now.plusMillis(50);
                on(new PlacementEvent.Tick());
            }
            deliverAll();
            return this;
        }

        /// Runs for the given time, delaying each response by `latency`. A call that is in flight is not sent
        /// again.
        PlacementRun runSlowly(Duration latency, Duration time) {
            Map<Send, Instant> underWay = new LinkedHashMap<>();
            Instant until = now.plus(time);
            while (now.isBefore(until) && !placing.isDone()) {
                while (!outbox.isEmpty()) underWay.putIfAbsent(outbox.remove(), now.plus(latency));
                for (Send send : List.copyOf(underWay.keySet()))
                    if (!now.isBefore(underWay.get(send))) {
                        underWay.remove(send);
                        outbox.addFirst(send);
                        deliverOne();
                    }
                now = now.plusMillis(50);
                on(new PlacementEvent.Tick());
            }
            return this;
        }

        private boolean isWaiting() {
            return stage() instanceof PlacementStage.Queued
                            && placing.nextTickAt().isAfter(now)
                    || stage() instanceof PlacementStage.HolderUnresponsive
                    || stage() instanceof PlacementStage.HomeUnavailable;
        }
    }

    private static final String FINGERPRINT = "ab";
    private static final Workload WORKLOAD =
            new Workload(new Handle("test", 1, Map.of()), new Endpoint.Unix("/run/test/s"), OptionalLong.empty());

    final Map<NodeName, NodeState> nodes = new LinkedHashMap<>();
    final Map<NodeName, KeyLock> lockServers = new LinkedHashMap<>();
    /// Calls to these nodes are lost.
    final Set<NodeName> unreachable = new HashSet<>();
    /// These nodes receive calls, but their responses are lost.
    final Set<NodeName> responsesLost = new HashSet<>();
    final List<Send> calls = new ArrayList<>();
    KnownNodes knownNodes = new KnownNodes(List.of());
    Instant now = KnownNodeFixtures.NOW;
    private int ids;

    PlacementCluster(int... gib) {
        List<KnownNode> members = new ArrayList<>();
        for (int size : gib) {
            NodeName name = new NodeName("n" + (nodes.size() + 1));
            nodes.put(name, NodeState.empty(rules(name, size), 1));
            lockServers.put(name, KeyLock.of(name, 1));
            members.add(KnownNodeFixtures.member(name.value(), size));
        }
        knownNodes = new KnownNodes(members);
    }

    static NodeRules rules(NodeName name, int gib) {
        return new NodeRules(
                name,
                new Capacity(new Resources(64_000, gib * KnownNodeFixtures.GIB), 1000, 2),
                Duration.ofHours(1),
                Duration.ofSeconds(30),
                Duration.ofSeconds(60),
                Duration.ofMinutes(10),
                50,
                Duration.ofSeconds(30),
                List.of());
    }

    PlacementRun place(String user, String requestId) {
        return place(PlacementRequest.of(KnownNodeFixtures.key(user), KnownNodeFixtures.DEMAND), requestId);
    }

    PlacementRun place(PlacementRequest placementRequest, String requestId) {
        PlacementRun run = new PlacementRun();
        PlacementState.Step step =
                PlacementState.start(placementRequest, requestId, requestId + "@" + ids++, knownNodes, now);
        run.placing = step.next();
        run.outbox.addAll(step.sends());
        return run;
    }

    Optional<Session> start(NodeName node, String user) {
        NodeAnswer answer =
                on(node, new NodeEvent.Start(KnownNodeFixtures.key(user), app(), freshId(), "before-" + ids));
        return answer instanceof NodeAnswer.Granted(var session) ? Optional.of(session) : Optional.empty();
    }

    /// Creates a ready, unclaimed warm session on the node.
    Session warm(NodeName node) {
        SessionKey key = PreloadedSessionKeys.of(Role.WARM, KnownNodeFixtures.APP_ID, FINGERPRINT, 0);
        Session warm = ((NodeAnswer.Granted) on(node, new NodeEvent.Start(key, app(), freshId(), "warm"))).session();
        on(node, new NodeEvent.Launched(warm.id(), WORKLOAD));
        on(node, new NodeEvent.ProbeSucceeded(warm.id()));
        return warm;
    }

    void fill(String... names) {
        for (String name : names) {
            int i = 0;
            while (start(new NodeName(name), name + "-" + i).isPresent()) i++;
        }
    }

    void end(String node) {
        NodeState state = nodes.get(new NodeName(node));
        Session session = state.sessions().stream()
                .filter(live -> live.state().word().equals("reserved"))
                .findFirst()
                .orElseThrow();
        on(new NodeName(node), new NodeEvent.Stop(session.id(), new End.Stopped("test")));
    }

    NodeAnswer on(NodeName node, NodeEvent event) {
        NodeState.Step step = nodes.get(node).on(event, now);
        nodes.put(node, step.next());
        return step.answer();
    }

    /// Restarts the node, which discards its state.
    void restart(String name) {
        NodeName node = new NodeName(name);
        long epoch = nodes.get(node).epoch() + 1;
        nodes.put(node, NodeState.empty(rules(node, 8), epoch));
        lockServers.put(node, KeyLock.of(node, epoch));
    }

    int live(SessionKey key) {
        return (int) nodes.values().stream()
                .flatMap(state -> state.sessions().stream())
                .filter(session -> session.key().equals(key) && session.state().isLive())
                .count();
    }

    NodeName lockServerOf(String user) {
        return knownNodes.lockServer(KnownNodeFixtures.key(user), now).orElseThrow();
    }

    void replace(KnownNode member) {
        List<KnownNode> members = new ArrayList<>(knownNodes.members());
        members.removeIf(other -> other.name().equals(member.name()));
        members.add(member);
        knownNodes = new KnownNodes(members);
    }

    PlacementReply reply(Send send) {
        return switch (send.call()) {
            case PlacementCall.ForQuota other -> throw new AssertionError(other);
            case PlacementCall.ForKeyLock(var call) -> {
                KeyLock.Step step = lockServers.get(send.to()).on(call, now);
                lockServers.put(send.to(), step.next());
                yield new PlacementReply.OfKeyLock(step.answer());
            }
            case PlacementCall.Query(var ask, var _, var _) -> new PlacementReply.OfAgent(on(send.to(), ask));
            case PlacementCall.Reserve reserve ->
                new PlacementReply.OfAgent(on(send.to(), reserve.event(app(), freshId(), Optional.of(FINGERPRINT))));
            case PlacementCall.Withdraw(var withdraw) -> new PlacementReply.OfAgent(on(send.to(), withdraw));
        };
    }

    private SessionId freshId() {
        byte[] bytes = new byte[10];
        bytes[9] = (byte) ids;
        bytes[8] = (byte) (ids++ >> 8);
        return SessionId.of(bytes);
    }

    static App app() {
        return new App(
                KnownNodeFixtures.APP_ID,
                new KindId("shiny"),
                "Desk",
                "",
                Optional.empty(),
                List.of(),
                Map.of(),
                KnownNodeFixtures.DEMAND,
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                Duration.ofHours(1));
    }
}
