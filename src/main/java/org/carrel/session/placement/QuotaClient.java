package org.carrel.session.placement;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.NodeName;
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
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.session.QuotaGrants;
import org.carrel.session.SessionRequest;
import org.carrel.session.UsedTime;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the quota server before a session begins that limits hold for. Without its word nothing begins.
final class QuotaClient {
    private static final Logger log = LoggerFactory.getLogger(QuotaClient.class);
    /// Requests remembered; the longest unasked go first.
    private static final int MOST = 4096;
    /// Between two questions of one who waits.
    static final Duration AGAIN = Duration.ofSeconds(2);

    private static final Duration RETRY = Duration.ofSeconds(5);

    private record Request(SessionKey key, String once) {}

    /// @param since when this request first came
    /// @param until it is remembered
    private record Asked(Instant since, Instant until) {}

    private final Parts parts;
    private final Map<Request, Asked> asked = new LinkedHashMap<>();

    /// @param ready whether the other members are known as well as they are going to be
    /// @param time  steady
    record Parts(
            Views views,
            AppCatalog catalogue,
            NodeTracker nodeTracker,
            Placements.Carrying calls,
            RecentEnds departures,
            Placement.Readiness ready,
            UsedTime used,
            QuotaGrants grants,
            InstantSource time) {}

    QuotaClient(Parts parts) {
        this.parts = parts;
    }

    /// What the rules for this user have against one more session. Nothing keeps anybody from returning to one.
    /// @return empty when it may begin
    Optional<Begun> objection(SessionRequest start, App app) throws InterruptedException {
        View view = parts.views().current();
        Owner user = start.key().owner();
        Allowance allowance = parts.catalogue()
                .allowance(app, user)
                .with(parts.grants().all(), user, parts.time().instant());
        boolean returns = view.live(start.key())
                .filter(session -> view.silentSince(session).isEmpty())
                .isPresent();
        Optional<Begun> spent = returns ? Optional.empty() : spent(user, allowance.budgets());
        List<Limit> limits = allowance.limits();
        if (spent.isPresent() || limits.isEmpty()) return spent;
        // before it knows the others it can't know who counts
        Optional<Begun> objection = parts.ready().isReady()
                ? ask(start, limits)
                : unanswered(start, "this server is still joining the cluster");
        return objection.filter(any -> !returns).map(this::withExpected);
    }

    /// Only what is known to be used counts: a machine that doesn't tell refuses nobody.
    private Optional<Begun> spent(Owner user, List<Budget> budgets) throws InterruptedException {
        if (budgets.isEmpty()) return Optional.empty();
        UsedTime.Used used = parts.used().thisWeek(user);
        for (Budget budget : budgets) {
            Duration time = used.time(budget.app());
            if (time.compareTo(budget.weekly()) >= 0)
                return Optional.of(new Begun.Limited(
                        new QuotaExceeded.Time(budget, time, used.week().until())));
        }
        return Optional.empty();
    }

    private Begun withExpected(Begun objection) {
        return objection instanceof Begun.Waiting(PlacementStage.AtLimit(var limit, var place), var again, var unknown)
                ? new Begun.Waiting(
                        new PlacementStage.AtLimit(limit, place),
                        again,
                        parts.departures()
                                .wait(
                                        place,
                                        session -> limit.counted()
                                                .includes(session.key(), parts.catalogue()::countedWith)))
                : objection;
    }

    private Optional<Begun> ask(SessionRequest start, List<Limit> limits) throws InterruptedException {
        QuotaCall ask =
                new QuotaCall.Ask(start.key(), start.ticket().value(), limits, start.waits(), waited(start), AGAIN);
        Optional<NodeName> quotaServer = parts.nodeTracker().quotaServer();
        if (quotaServer.isEmpty()) return unanswered(start, "no server that enforces session limits is reachable");
        try {
            PlacementReply reply = parts.calls().call(quotaServer.get(), new PlacementCall.ForQuota(ask));
            if (reply instanceof PlacementReply.OfQuota(var answer)) return objection(start, answer);
            throw new IOException("unexpected response to a quota request: " + reply);
        } catch (IOException silent) {
            log.warn(
                    "could not check session limits quota_server={} cause=\"{}\"",
                    quotaServer.get(),
                    silent.getMessage());
            return unanswered(
                    start, quotaServer.get() + ", the server that enforces session limits, is not responding");
        }
    }

    private static Optional<Begun> objection(SessionRequest start, QuotaAnswer answer) {
        return switch (answer) {
            case QuotaAnswer.Permitted() -> Optional.empty();
            case QuotaAnswer.Reached(var limit, var used, var ending, var before) -> {
                // who has asked for the end of one need not do more
                boolean waits = start.waits() && (ending || !limit.counted().isOneUsers());
                if (waits) yield Optional.of(new Begun.Waiting(new PlacementStage.AtLimit(limit, before + 1), AGAIN));
                if (limit.counted().isOneUsers())
                    yield Optional.of(new Begun.Limited(new QuotaExceeded.Sessions(limit, used)));
                yield Optional.of(new Begun.Full(
                        limit.taken() + (limit.most() == 1 ? " is" : " are") + " in use; try again later", RETRY));
            }
            case QuotaAnswer.Crowded() ->
                Optional.of(new Begun.Full("too many sessions are starting at once; try again in a moment", RETRY));
            case QuotaAnswer.Noted() -> throw new IllegalStateException("unexpected response to a quota request");
        };
    }

    private static Optional<Begun> unanswered(SessionRequest start, String why) {
        return Optional.of(
                start.waits()
                        ? new Begun.Waiting(new PlacementStage.Looking(), AGAIN)
                        : new Begun.Full(why + "; try again in a moment", RETRY));
    }

    /// Nothing came of this request, or nobody waits for it any more.
    void giveBack(SessionKey key, String once) {
        tell(new QuotaCall.GiveBack(key, once), once);
    }

    void begun(SessionKey key, String once, SessionId session) {
        tell(new QuotaCall.Begun(key, once, session), once);
    }

    /// Does nothing for a request that was never asked for.
    private void tell(QuotaCall news, String once) {
        SessionKey key = news.key();
        synchronized (asked) {
            if (asked.remove(new Request(key, once)) == null) return;
        }
        Thread.ofVirtual().name("permit-news").start(() -> {
            try {
                Optional<NodeName> quotaServer = parts.nodeTracker().quotaServer();
                if (quotaServer.isPresent()) parts.calls().call(quotaServer.get(), new PlacementCall.ForQuota(news));
            } catch (IOException lost) {
                log.debug(
                        "could not notify the quota server, so the permit to"
                                + " start a session is left to expire key={} cause=\"{}\"",
                        key,
                        lost.getMessage());
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private Duration waited(SessionRequest start) {
        Instant now = parts.time().instant();
        Request request = new Request(start.key(), start.ticket().value());
        synchronized (asked) {
            Asked before = asked.remove(request);
            Instant since = before == null ? now : before.since();
            asked.put(request, new Asked(since, now.plus(PlacementState.TICKET_LIFE)));
            // in the order in which they were last asked for
            var oldest = asked.values().iterator();
            while (oldest.hasNext() && (!now.isBefore(oldest.next().until()) || asked.size() > MOST)) oldest.remove();
            return Duration.between(since, now);
        }
    }
}
