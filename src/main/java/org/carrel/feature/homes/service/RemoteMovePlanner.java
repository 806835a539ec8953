package org.carrel.feature.homes.service;

import static org.carrel.peer.rpc.NodeCall.GATEWAYS;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.feature.homes.model.MoveReason;
import org.carrel.feature.homes.model.MoveRequest;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.rpc.RemoteNode;
import org.carrel.session.Homes;
import org.jspecify.annotations.Nullable;

/// Asks another gateway whether a home moves.
@RequiredFields
record RemoteMovePlanner(RemoteNode node) implements MovePlanner {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final NodeCall<Question, Reply> PLAN = new NodeCall<>(
            "/v1/home/plan",
            GATEWAYS,
            GATEWAYS,
            Question.class,
            Reply.class,
            (server, _, question) -> Reply.of(server.api(MovePlanner.class).plan(question.request())));

    record Charge(String node, int cpuMillis, long memoryBytes, int gpus) {}

    record Question(
            String owner,
            String user,
            String app,
            String name,
            List<Charge> charges,
            @Nullable String homeProblem,
            long waitMillis,
            boolean balances) {
        static Question of(MoveRequest request) {
            List<Charge> charges = request.charges().entrySet().stream()
                    .map(it -> new Charge(
                            it.getKey().value(),
                            it.getValue().cpuMillis(),
                            it.getValue().memoryBytes(),
                            it.getValue().gpus()))
                    .toList();
            SessionKey key = request.key();
            return new Question(
                    request.owner().value(),
                    key.owner().value(),
                    key.app().value(),
                    key.name(),
                    charges,
                    request.homeProblem().map(MoveReason::word).orElse(null),
                    request.expectedWait().toMillis(),
                    request.balances());
        }

        MoveRequest request() {
            Map<NodeName, Resources> byNode = new HashMap<>();
            for (Charge it : charges)
                byNode.put(new NodeName(it.node()), new Resources(it.cpuMillis(), it.memoryBytes(), it.gpus()));
            return new MoveRequest(
                    Owner.parse(owner),
                    new SessionKey(Owner.parse(user), new AppId(app), name),
                    byNode,
                    Optional.ofNullable(homeProblem).map(MoveReason::of),
                    Duration.ofMillis(waitMillis),
                    balances);
        }
    }

    /// @param percent present while the home is moving
    record Reply(
            @Nullable Integer percent,
            @Nullable Message obstacle,
            @Nullable HomeRecord location) {
        static Reply of(Outcome outcome) {
            HomeRecord location = outcome.location().map(HomeRecord::of).orElse(null);
            return switch (outcome.advice()) {
                case Homes.Advice.Moving(var percent) -> new Reply(percent, null, location);
                case Homes.Advice.Stay(var obstacle) -> new Reply(null, obstacle.orElse(null), location);
            };
        }

        Outcome outcome() {
            return new Outcome(
                    percent == null
                            ? new Homes.Advice.Stay(Optional.ofNullable(obstacle))
                            : new Homes.Advice.Moving(percent),
                    Optional.ofNullable(location).map(HomeRecord::entry));
        }
    }

    static void addTo(NodeProtocol protocol) {
        protocol.add(PLAN);
        protocol.addClient(MovePlanner.class, "automatic moves of home directories", RemoteMovePlanner::new);
    }

    @Override
    public Outcome plan(MoveRequest request) throws IOException, InterruptedException {
        return node.callAndDecode(PLAN, Question.of(request), TIMEOUT, Reply::outcome);
    }
}
