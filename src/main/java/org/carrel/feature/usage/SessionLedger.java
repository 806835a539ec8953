package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.SessionChanges;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.usage.api.UsageLine;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachinePeriods.FinishedRun;
import org.carrel.feature.usage.model.MachineUsageRecords;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.feature.usage.model.SessionPeriods.Update;
import org.carrel.feature.usage.model.UsageAggregator;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.session.SessionUse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the usage of this node's sessions. A separate thread watches the node's [View], independently of the agent.
///
/// A usage period is written immediately when it starts or ends, and every `WRITE_INTERVAL` in between. After a crash,
/// accounting resumes from the stored periods and the agent's journal, without gaps or duplicates.
public final class SessionLedger implements NodeLedger, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SessionLedger.class);
    static final Duration WRITE_INTERVAL = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);
    /// The minimum time between scans of all sessions. In between, only changed sessions are examined.
    private static final Duration MIN_FULL_SCAN_INTERVAL = Duration.ofSeconds(1);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final LocalLedger localLedger;
    private final SessionUse use;
    private final SessionPeriods periods;
    private final InstantSource time;
    private final Instant opened;
    /// The accounting state of each live session.
    private final Map<SessionId, SessionPeriods.AccountingState> accounting = new ConcurrentHashMap<>();
    private final Set<SessionId> finished = new HashSet<>();
    /// The sessions whose accounting failed, so that each failure is logged only once.
    private final Set<SessionId> failed = new HashSet<>();
    private Instant lastWrite = Instant.MIN;
    private Instant lastFullScan = Instant.MIN;
    private final SessionChanges changes = new SessionChanges();

    private Optional<Following> following = Optional.empty();
    private View lastView = View.EMPTY;

    private record Following(Feed<View> views, Loop loop) {}

    SessionLedger(LocalLedger localLedger, SessionUse use, SessionPeriods periods, Instant opened, InstantSource time) {
        this.localLedger = localLedger;
        this.use = use;
        this.periods = periods;
        this.time = time;
        this.opened = opened;
    }

    /// @param localLedger the ledger, which the caller must close after closing this object
    /// @param opened a time before the agent started. If the agent finds at startup that a session has died, this
    ///     time shows that the session ended while Carrel was not running
    public static SessionLedger open(
            LocalLedger localLedger,
            Views views,
            SessionUse use,
            SessionPeriods periods,
            Instant opened,
            InstantSource time) {
        SessionLedger ledger = new SessionLedger(localLedger, use, periods, opened, time);
        Feed<View> feed = views.followSessions();
        // Use a platform thread, because the native database library would pin a virtual thread's carrier.
        Loop loop = Loop.of("session-ledger", MIN_FULL_SCAN_INTERVAL, () -> ledger.follow(feed))
                .onPlatformThread();
        ledger.following = Optional.of(new Following(feed, loop.start()));
        return ledger;
    }

    @Override
    public List<UsageLine> tally(UsageQuery usageQuery) throws IOException {
        Instant now = time.instant();
        UsageAggregator tally = new UsageAggregator(usageQuery);
        Map<LocalLedger.Key, UsagePeriod> newest = localLedger.unwritten();
        for (UsagePeriod period : currentPeriods()) newest.put(LocalLedger.Key.of(period), period.until(now));
        localLedger.read(usageQuery, period -> {
            if (!newest.containsKey(LocalLedger.Key.of(period))) tally.add(period);
        });
        newest.values().forEach(tally::add);
        return tally.lines();
    }

    @Override
    public MachineUsageRecords machines(Instant from, Instant until, List<FinishedRun> receivedRuns)
            throws IOException {
        localLedger.add(receivedRuns);
        return localLedger.machines(from, until);
    }

    @Override
    public void close() {
        if (following.isEmpty()) return;
        following.get().views().close();
        following.get().loop().finish(CLOSE_TIMEOUT);
    }

    private Trigger follow(Feed<View> views) throws InterruptedException {
        if (views.ended()) {
            localLedger.put(currentPeriods());
            localLedger.flush();
            return Trigger.END;
        }
        boolean isIdle = lastView.sessions().isEmpty();
        lastView = views.next(isIdle ? WRITE_INTERVAL : POLL_INTERVAL).orElse(lastView);
        update(lastView);
        return Trigger.NOW;
    }

    void update(View view) {
        Instant now = time.instant();
        boolean all = isDue(lastFullScan, MIN_FULL_SCAN_INTERVAL, now);
        if (all) lastFullScan = now;
        boolean mustWrite = false;
        SessionChanges.Difference difference = changes.advanceTo(view);
        for (Session session : all ? view.sessions().values() : difference.changed())
            try {
                if (!finished.contains(session.id())) mustWrite |= update(session);
            } catch (RuntimeException broken) {
                // Continue with the other sessions, whose usage still counts toward quotas.
                if (failed.add(session.id()))
                    log.error("could not record session usage session={}", session.id(), broken);
            }
        for (SessionId id : difference.removed()) {
            finished.remove(id);
            failed.remove(id);
            accounting.remove(id);
        }
        boolean due = isDue(lastWrite, WRITE_INTERVAL, now);
        if (due) {
            localLedger.put(currentPeriods());
            lastWrite = now;
        }
        if (mustWrite || due) localLedger.flush();
    }

    /// Returns the current usage period of each live session. A query treats these periods as lasting until the time
    /// of the query.
    private List<UsagePeriod> currentPeriods() {
        return accounting.values().stream()
                .map(SessionPeriods.AccountingState::period)
                .toList();
    }

    /// Returns whether the interval has elapsed or the clock was set back.
    private static boolean isDue(Instant last, Duration interval, Instant now) {
        return now.isBefore(last) || !now.isBefore(last.plus(interval));
    }

    /// @return whether a period started or the session ended
    private boolean update(Session session) {
        Optional<SessionPeriods.AccountingState> before = Optional.ofNullable(accounting.get(session.id()));
        try {
            if (before.isEmpty())
                before = localLedger.accountingState(session.id().value());
        } catch (IOException unreadable) {
            return false; // The next update catches up once the ledger is readable.
        }
        Update step = periods.observe(before, session, use.observed(session.id()), opened, time.instant());
        boolean live = session.state().isLive();
        boolean mustWrite = !live || step.entries().size() > 1 || before.isEmpty();
        // Store a finished period before it leaves `accounting`, which queries read concurrently.
        if (mustWrite) localLedger.put(step.entries());
        if (live) accounting.put(session.id(), step.accounting());
        else {
            accounting.remove(session.id());
            finished.add(session.id());
        }
        return mustWrite;
    }
}
