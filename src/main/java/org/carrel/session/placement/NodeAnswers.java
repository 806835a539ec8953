package org.carrel.session.placement;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.placement.KeyLock;
import org.carrel.domain.placement.KeyLockAnswer;
import org.carrel.domain.placement.KeyLockCall;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Homes;
import org.carrel.session.Reservations;
import org.carrel.cluster.view.Views;
import org.jspecify.annotations.Nullable;

/// What this node says to placements: as the lock server for its share of the keys, and for its agent.
public final class NodeAnswers {
    private final Reservations agent;
    private final Homes homes;
    private final InstantSource time;
    private KeyLock keyLock;
    private volatile @Nullable QuotaServer quotaServer;

    /// @param time steady
    public NodeAnswers(NodeName node, Reservations agent, Homes homes, InstantSource time) {
        this.agent = agent;
        this.homes = homes;
        this.time = time;
        this.keyLock = KeyLock.of(node, agent.epoch());
    }

    /// From now on it counts what is limited, too.
    /// @param views of a gateway, which hears of the sessions of all nodes
    public void count(Views views, AppCatalog appCatalog) {
        quotaServer = new QuotaServer(views, appCatalog, time);
    }

    /// @throws IOException when it could not decide in time: to be asked again
    public PlacementReply answer(PlacementCall call) throws IOException, InterruptedException {
        return decided(call)
                .orElseThrow(() -> new IOException("this node is too busy to handle the request; try again"));
    }

    private Optional<PlacementReply> decided(PlacementCall call) throws InterruptedException {
        return switch (call) {
            case PlacementCall.ForKeyLock(var asked) -> Optional.of(new PlacementReply.OfKeyLock(lock(asked)));
            case PlacementCall.ForQuota(var quota) ->
                Optional.ofNullable(quotaServer).map(it -> new PlacementReply.OfQuota(it.answer(quota)));
            case PlacementCall.Look look ->
                agent.answer(look)
                        .map(answer ->
                                hindered(answer, homes.obstacle(look.ask().key())))
                        .map(PlacementReply.OfAgent::new);
            case PlacementCall.Reserve reserve ->
                homes.awaitChecked(reserve.key())
                        ? homes.beginning(reserve.key(), () -> reserve(reserve)).map(PlacementReply.OfAgent::new)
                        : Optional.empty();
            case PlacementCall.Withdraw withdraw -> agent.answer(withdraw).map(PlacementReply.OfAgent::new);
        };
    }

    private static NodeAnswer hindered(NodeAnswer answer, Optional<String> obstacle) {
        return obstacle.isPresent()
                        && answer instanceof NodeAnswer.Report report
                        && report.obstacle().isEmpty()
                ? report.hinderedBy(obstacle)
                : answer;
    }

    /// Whoever asks may not have heard yet where the files are: this node knows it of itself.
    private Optional<NodeAnswer> reserve(PlacementCall.Reserve reserve) throws InterruptedException {
        Optional<String> obstacle = homes.obstacle(reserve.key());
        if (obstacle.isPresent()) return Optional.of(new NodeAnswer.Impossible(obstacle.get()));
        Optional<NodeAnswer> answer = agent.answer(reserve);
        if (answer.isPresent() && answer.get() instanceof NodeAnswer.Granted) homes.began(reserve.key());
        return answer;
    }

    private synchronized KeyLockAnswer lock(KeyLockCall call) {
        KeyLock.Step step = keyLock.on(call, time.instant());
        keyLock = step.next();
        return step.answer();
    }
}
