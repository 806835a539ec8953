package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeAnswer;
import org.carrel.domain.placement.KeyLock;
import org.carrel.domain.placement.KeyLockAnswer;
import org.carrel.domain.placement.KeyLockCall;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.session.Homes;
import org.carrel.session.Reservations;
import org.jspecify.annotations.Nullable;

/// Handles the placement calls that this node receives. Queries and reservations go to the local agent. This node also
/// manages the locks for a share of the cluster's session keys, and this class handles those lock requests.
public final class PlacementCallHandler {
    private final Reservations agent;
    private final Homes homes;
    private final InstantSource time;
    private final List<BiConsumer<Session, Duration>> grantListeners = new CopyOnWriteArrayList<>();
    private KeyLock keyLock;
    private volatile Function<SessionKey, Optional<Session>> pastJobs = _ -> Optional.empty();
    private volatile @Nullable QuotaServer quotaServer;

    /// @param time a monotonic clock
    public PlacementCallHandler(NodeName node, Reservations agent, Homes homes, InstantSource time) {
        this.agent = agent;
        this.homes = homes;
        this.time = time;
        this.keyLock = KeyLock.of(node, agent.epoch());
    }

    /// Lets this node enforce the cluster's session limits whenever the gateways select it as the quota server.
    /// @param views a gateway's views, which include the sessions of all nodes
    public void enableQuotaServer(Views views, AppCatalog appCatalog) {
        quotaServer = new QuotaServer(views, appCatalog, time);
    }

    /// Sets where to find the jobs that the agent no longer lists, so that a late request cannot repeat them.
    public void findPastJobsWith(Function<SessionKey, Optional<Session>> lookup) {
        pastJobs = lookup;
    }

    /// Reports each session that this node grants, with the time that its request was queued. The listener must not
    /// block.
    public void onGranted(BiConsumer<Session, Duration> listener) {
        grantListeners.add(listener);
    }

    /// @throws IOException if this node could not decide in time, in which case the caller should retry
    public PlacementReply handle(PlacementCall call) throws IOException, InterruptedException {
        return decide(call)
                .orElseThrow(() -> new IOException("this node is too busy to handle the request; try again"));
    }

    private Optional<PlacementReply> decide(PlacementCall call) throws InterruptedException {
        return switch (call) {
            case PlacementCall.ForKeyLock(var asked) -> Optional.of(new PlacementReply.OfKeyLock(lock(asked)));
            case PlacementCall.ForQuota(var quota) ->
                Optional.ofNullable(quotaServer).map(it -> new PlacementReply.OfQuota(it.handle(quota)));
            case PlacementCall.Query look ->
                agent.answer(look)
                        .map(this::withoutSessionInFormerHome)
                        .map(answer -> withPastJob(answer, look.query().key()))
                        .map(answer -> withProblem(
                                answer, homes.homeProblem(look.query().key())))
                        .map(PlacementReply.OfAgent::new);
            case PlacementCall.Reserve reserve ->
                homes.awaitChecked(reserve.key())
                        ? homes.withStartLock(reserve.key(), () -> reserve(reserve))
                                .map(PlacementReply.OfAgent::new)
                        : Optional.empty();
            case PlacementCall.Withdraw withdraw -> agent.answer(withdraw).map(PlacementReply.OfAgent::new);
        };
    }

    /// A new request must open the current home, so only its ID leads to the old session. A job is always
    /// reported, because it must not run twice.
    private NodeAnswer withoutSessionInFormerHome(NodeAnswer answer) {
        if (!(answer instanceof NodeAnswer.Report report)) return answer;
        boolean isHidden = report.existingSession()
                .filter(it -> it.state().isLive() && !it.purpose().runsAtMostOnce() && homes.usesFormerHome(it.key()))
                .isPresent();
        return isHidden ? report.withoutExisting() : report;
    }

    private NodeAnswer withPastJob(NodeAnswer answer, SessionKey key) {
        return answer instanceof NodeAnswer.Report report
                        && report.existingSession().isEmpty()
                ? pastJobs.apply(key).map(report::withExisting).orElse(report)
                : answer;
    }

    private static NodeAnswer withProblem(NodeAnswer answer, Optional<Message> problem) {
        return problem.isPresent()
                        && answer instanceof NodeAnswer.Report report
                        && report.problem().isEmpty()
                ? report.withProblem(problem)
                : answer;
    }

    /// Checks that this node can use the user's home directory, and then reserves the session. The check is
    /// necessary because the calling gateway may have outdated information about where the directory is.
    private Optional<NodeAnswer> reserve(PlacementCall.Reserve reserve) throws InterruptedException {
        Optional<Session> past = pastJobs.apply(reserve.key());
        if (past.isPresent()) return past.map(NodeAnswer.Existing::new);
        Optional<Message> problem = homes.homeProblem(reserve.key());
        if (problem.isPresent()) return Optional.of(new NodeAnswer.Impossible(problem.get()));
        Optional<NodeAnswer> answer = agent.answer(reserve);
        if (answer.isPresent() && answer.get() instanceof NodeAnswer.Granted(var session)) {
            homes.recordStart(reserve.key());
            grantListeners.forEach(listener -> listener.accept(session, reserve.waited()));
        }
        return answer;
    }

    private synchronized KeyLockAnswer lock(KeyLockCall call) {
        KeyLock.Step step = keyLock.on(call, time.instant());
        keyLock = step.next();
        return step.answer();
    }
}
