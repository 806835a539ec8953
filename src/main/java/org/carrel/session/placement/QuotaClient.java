package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.carrel.base.Threads;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.placement.PlacementStage;
import org.carrel.domain.placement.PlacementState;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.quota.Budget;
import org.carrel.domain.quota.Limit;
import org.carrel.domain.quota.QuotaAnswer;
import org.carrel.domain.quota.QuotaCall;
import org.carrel.domain.quota.QuotaExceeded;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.session.QuotaGrants;
import org.carrel.session.SessionRequest;
import org.carrel.session.StartResult;
import org.carrel.session.UsedTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the quota server for a permit to start a session. The quota server is the gateway that enforces the cluster's
/// session limits. If any limit applies to a session, the session never starts without a permit.
final class QuotaClient {
    private static final Logger log = LoggerFactory.getLogger(QuotaClient.class);
    /// The maximum number of tracked requests. The least recently polled requests are evicted first.
    private static final int MAX_TRACKED_REQUESTS = 4096;
    /// The interval at which a waiting request polls the quota server.
    static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /// A permit outlasts a request that nobody polls by 15 seconds, so it must be renewed within that time.
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(10);

    private static final Duration RETRY = Duration.ofSeconds(5);

    static final Message OVERLOADED =
            Message.of("start.overloaded", "too many sessions are starting at once; try again in a moment");

    private record Request(SessionKey key, String ticket) {}

    /// @param since when the request first arrived
    /// @param until when this entry expires
    private record TrackedRequest(Instant since, Instant until) {}

    private final Parts parts;
    private final Map<Request, TrackedRequest> tracked = new LinkedHashMap<>();

    /// @param time a monotonic clock
    record Parts(
            Views views,
            AppCatalog catalog,
            NodeTracker nodeTracker,
            Placements.CallSender calls,
            Nodes nodes,
            RecentSessionEnds recentEnds,
            PlacementReadiness ready,
            UsedTime used,
            QuotaGrants grants,
            InstantSource time) {}

    QuotaClient(Parts parts) {
        this.parts = parts;
    }

    /// Checks whether the user's quotas allow another session. Returning to an existing session is always allowed.
    /// @return empty if the session may start
    Optional<StartResult> check(SessionRequest start, App app) throws InterruptedException {
        View view = parts.views().current();
        Owner user = start.key().owner();
        Allowance allowance = allowance(app, user);
        boolean returns = view.live(start.key())
                .filter(session -> view.unreachableSince(session).isEmpty())
                .isPresent();
        Optional<StartResult> spent = returns ? Optional.empty() : checkBudgets(user, allowance.budgets());
        List<Limit> limits = allowance.limits();
        if (spent.isPresent() || limits.isEmpty()) return spent;
        // The quota server cannot be determined until the other nodes are known. A job has already waited for them.
        if (!start.purpose().runsAtMostOnce()) parts.ready().awaitMembers(start);
        Optional<StartResult> refusal = parts.ready().isReady()
                ? requestPermit(start, limits)
                : unanswered(start, Message.of("start.joining", "this server is still joining the cluster"));
        return refusal.filter(any -> !returns).map(this::withEstimatedWait);
    }

    /// Keeps the permit of a request that waits for a node or for its home. The request has been admitted, so
    /// it continues even if the quota server does not respond.
    void renew(SessionRequest start, App app) throws InterruptedException {
        Instant renewedUntil = parts.time().instant().minus(RENEWAL_INTERVAL).plus(PlacementState.RENEWAL_TIMEOUT);
        synchronized (tracked) {
            TrackedRequest known =
                    tracked.get(new Request(start.key(), start.ticket().value()));
            if (known == null || known.until().isAfter(renewedUntil)) return;
        }
        List<Limit> limits = allowance(app, start.key().owner()).limits();
        if (!limits.isEmpty()) requestPermit(start, limits);
    }

    /// See `WeeklyHours.areSpent`.
    boolean areHoursSpent(SessionKey key) throws InterruptedException {
        Optional<App> app = parts.catalog().definition(key.app());
        return app.isPresent()
                && checkBudgets(key.owner(), allowance(app.get(), key.owner()).budgets())
                        .isPresent();
    }

    private Allowance allowance(App app, Owner user) {
        return parts.catalog()
                .allowance(app, user)
                .with(parts.grants().all(), user, parts.time().instant());
    }

    /// Checks the user's weekly limits on session time. Time used on unreachable nodes is unknown and does not
    /// count. An unreachable node therefore never causes a refusal.
    private Optional<StartResult> checkBudgets(Owner user, List<Budget> budgets) throws InterruptedException {
        if (budgets.isEmpty()) return Optional.empty();
        UsedTime.Used used = parts.used().thisWeek(user);
        for (Budget budget : budgets) {
            Duration time = used.time(budget.app());
            if (time.compareTo(budget.weekly()) >= 0)
                return Optional.of(new StartResult.Limited(
                        new QuotaExceeded.Time(budget, time, used.week().until())));
        }
        return Optional.empty();
    }

    private StartResult withEstimatedWait(StartResult refusal) {
        if (!(refusal instanceof StartResult.Waiting(PlacementStage.AtLimit(var limit, var place), var again, var _)))
            return refusal;
        Predicate<Session> freesPlace = session -> limit.scope().includes(session.key(), parts.catalog()::quotaGroup);
        return new StartResult.Waiting(
                new PlacementStage.AtLimit(limit, place),
                again,
                parts.recentEnds().estimateWait(place, freesPlace));
    }

    private Optional<StartResult> requestPermit(SessionRequest start, List<Limit> limits) throws InterruptedException {
        QuotaCall ask = new QuotaCall.Acquire(
                start.key(), start.ticket().value(), limits, start.waits(), trackWaitTime(start), POLL_INTERVAL);
        Optional<NodeName> quotaServer = parts.nodeTracker().quotaServer();
        if (quotaServer.isEmpty())
            return unanswered(
                    start, Message.of("start.no-quota-server", "no server that enforces session limits is reachable"));
        try {
            PlacementReply reply = send(quotaServer.get(), new PlacementCall.ForQuota(ask));
            if (reply instanceof PlacementReply.OfQuota(var answer)) return check(start, makeRoom(start, answer));
            throw new IOException("unexpected response to a quota request: " + reply);
        } catch (IOException unreachable) {
            log.warn(
                    "could not check session limits quota_server={} cause=\"{}\"",
                    quotaServer.get(),
                    unreachable.getMessage());
            return unanswered(
                    start,
                    Message.of(
                            "start.quota-server-unreachable",
                            "{node}, the server that enforces session limits, is not responding",
                            quotaServer.get()));
        }
    }

    /// Sends the call a second time if one of the two nodes has just started, because the first calls of a process are
    /// slow. The quota server recognizes a repeated request by its ticket.
    private PlacementReply send(NodeName quotaServer, PlacementCall call) throws IOException, InterruptedException {
        try {
            return parts.calls().call(quotaServer, call);
        } catch (IOException unanswered) {
            if (!parts.ready().joinWait().hasJustConnected(quotaServer)) throw unanswered;
            return parts.calls().call(quotaServer, call);
        }
    }

    /// If unopened sessions use up a limit, stops one of them for this request. The request then only has to wait.
    private QuotaAnswer makeRoom(SessionRequest start, QuotaAnswer answer) throws InterruptedException {
        if (start.purpose().isUnclaimed()
                || !(answer instanceof QuotaAnswer.LimitReached(var limit, var used, var _, var before))) return answer;
        // Every poll and every gateway picks the same session for a place in the queue.
        Optional<Session> unopened = parts.views()
                .current()
                .reachableSessions()
                .filter(it ->
                        it.isUnopened() && it.state().isLive() && !it.key().equals(start.key()))
                .filter(it -> limit.scope().includes(it.key(), parts.catalog()::quotaGroup))
                .sorted(Comparator.comparing(Session::id))
                .skip(before)
                .findFirst();
        if (unopened.isEmpty()) return answer;
        try {
            parts.nodes().at(unopened.get().node()).stop(unopened.get().id(), NodeEvent.Retire.EVICTED);
            return new QuotaAnswer.LimitReached(limit, used, true, before);
        } catch (IOException failure) {
            log.warn(
                    "could not stop an unopened session session={} cause={}",
                    unopened.get().id(),
                    failure.toString());
            return answer;
        }
    }

    private static Optional<StartResult> check(SessionRequest start, QuotaAnswer answer) {
        return switch (answer) {
            case QuotaAnswer.Permitted() -> Optional.empty();
            case QuotaAnswer.LimitReached(var limit, var used, var ending, var before) -> {
                // A user whose other session is already stopping only has to wait.
                boolean waits = start.waits() && (ending || !limit.scope().isOneUsers());
                if (waits)
                    yield Optional.of(
                            new StartResult.Waiting(new PlacementStage.AtLimit(limit, before + 1), POLL_INTERVAL));
                if (limit.scope().isOneUsers())
                    yield Optional.of(new StartResult.Limited(new QuotaExceeded.Sessions(limit, used)));
                yield Optional.of(new StartResult.Full(
                        limit.max() == 1
                                ? Message.of("limit.one-in-use", "{limit} is in use; try again later", limit.describe())
                                : Message.of(
                                        "limit.all-in-use", "{limit} are in use; try again later", limit.describe()),
                        RETRY));
            }
            case QuotaAnswer.Overloaded() -> Optional.of(new StartResult.Full(OVERLOADED, RETRY));
            case QuotaAnswer.Acknowledged() ->
                throw new IllegalStateException("unexpected response to a quota request");
        };
    }

    private static Optional<StartResult> unanswered(SessionRequest start, Message reason) {
        return Optional.of(
                start.waits()
                        ? new StartResult.Waiting(new PlacementStage.Looking(), POLL_INTERVAL)
                        : new StartResult.Full(
                                reason.then(Message.of("advice.retry-soon", "try again in a moment")), RETRY));
    }

    /// Releases the permit of a request that failed or was abandoned.
    void release(SessionKey key, String ticket) {
        notifyServer(new QuotaCall.Release(key, ticket), ticket);
    }

    /// Like `release`, but also for a request that has waited at another gateway.
    void cancel(SessionKey key, String ticket) {
        untrack(key, ticket);
        sendInBackground(new QuotaCall.Release(key, ticket));
    }

    void reportStarted(SessionKey key, String ticket, SessionId session) {
        notifyServer(new QuotaCall.Started(key, ticket, session), ticket);
    }

    /// Notifies the quota server. Does nothing if no permit was requested for this ticket.
    private void notifyServer(QuotaCall update, String ticket) {
        if (untrack(update.key(), ticket)) sendInBackground(update);
    }

    private boolean untrack(SessionKey key, String ticket) {
        synchronized (tracked) {
            return tracked.remove(new Request(key, ticket)) != null;
        }
    }

    private void sendInBackground(QuotaCall update) {
        SessionKey key = update.key();
        Threads.start("permit-news", () -> {
            try {
                Optional<NodeName> quotaServer = parts.nodeTracker().quotaServer();
                if (quotaServer.isPresent()) parts.calls().call(quotaServer.get(), new PlacementCall.ForQuota(update));
            } catch (IOException lost) {
                log.debug(
                        "could not notify the quota server, so the permit to"
                                + " start a session is left to expire key={} cause=\"{}\"",
                        key,
                        lost.getMessage());
            }
        });
    }

    private Duration trackWaitTime(SessionRequest start) {
        Instant now = parts.time().instant();
        Request request = new Request(start.key(), start.ticket().value());
        synchronized (tracked) {
            TrackedRequest before = tracked.remove(request);
            Instant since = before == null ? now : before.since();
            tracked.put(request, new TrackedRequest(since, now.plus(PlacementState.RENEWAL_TIMEOUT)));
            // The map is ordered by the time of the last poll.
            var oldest = tracked.values().iterator();
            while (oldest.hasNext() && (!now.isBefore(oldest.next().until()) || tracked.size() > MAX_TRACKED_REQUESTS))
                oldest.remove();
            return Duration.between(since, now);
        }
    }
}
