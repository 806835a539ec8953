package org.carrel.feature.usage.model;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.session.Job;
import org.carrel.domain.session.Purpose;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionObservation;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.session.SessionState.Reserved;
import org.carrel.domain.session.SessionState.Starting;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.OfApp;
import org.carrel.feature.usage.api.ResourceConsumption;
import org.carrel.feature.usage.api.UsageCategory;

/// Divides a session's lifetime, from its reservation to its end, into contiguous usage periods.
///
/// The caller observes the session at intervals, and writes each new or changed period to the ledger. After Carrel
/// restarts, accounting resumes from the last stored period (`AccountingState.resume`). Such a restart, or a late
/// observation, can shift the boundary between two periods but never changes the total.
public final class SessionPeriods {
    /// A session counts as idle after this long without user activity or computation.
    public static final Duration IDLE_AFTER = Duration.ofMinutes(5);

    private final Prices prices;
    private final Function<Owner, Set<String>> groups;

    /// @param groups returns a user's current groups
    public SessionPeriods(Prices prices, Function<Owner, Set<String>> groups) {
        this.prices = prices;
        this.groups = groups;
    }

    /// The accounting state of one session.
    /// @param period the current usage period
    /// @param cpuMillis how much of the session's CPU counter has already been assigned to periods; see
    ///     `SessionObservation`
    public record AccountingState(UsagePeriod period, long cpuMillis) {
        /// Resumes accounting from the ledger.
        /// @param written the session's latest stored period
        /// @param cpuMillis the total CPU time of the session's periods
        public static AccountingState resume(UsagePeriod written, long cpuMillis) {
            return new AccountingState(written, cpuMillis);
        }

        /// If the session's CPU counter has decreased, treats the new value as already accounted for. The
        /// counter can decrease when Carrel restarts, because it then omits processes that have exited. A value
        /// of 0 is ignored, because it means that there is no measurement yet.
        private AccountingState rebaseCpuCounter(SessionObservation observation) {
            boolean counterDecreased = observation.cpuMillis() > 0 && observation.cpuMillis() < cpuMillis;
            return counterDecreased ? new AccountingState(period, observation.cpuMillis()) : this;
        }
    }

    /// The result of one observation.
    /// @param entries the periods to write to the ledger, in order; the last is the current period of `accounting`
    public record Update(AccountingState accounting, List<UsagePeriod> entries) {
        public Update {
            entries = List.copyOf(entries);
        }
    }

    /// Updates a session's accounting state from a new observation.
    /// @param before the previous state, or empty if the ledger has no period for the session
    /// @param observingSince when this Carrel process started to observe sessions. If the session died before that
    ///     time, billing ends at the session's last observation
    public Update observe(
            Optional<AccountingState> before,
            Session session,
            SessionObservation observation,
            Instant observingSince,
            Instant time) {
        Instant now = millis(time);
        AccountingState accounting =
                before.orElseGet(() -> initialState(session, observation)).rebaseCpuCounter(observation);
        Instant until =
                session.state() instanceof Ended(var end, var at) ? billedEndTime(accounting, at, observingSince) : now;
        Sample sample = new Sample(session, observation, until, new ArrayList<>());
        if (accounting.period().use() == UsageCategory.WAITING)
            accounting = switchAt(observation.launched(), accounting, sample, UsageCategory.BOOTING);
        if (isBeforeReady(accounting.period().use()))
            accounting = switchAt(observation.ready(), accounting, sample, initialUse(session));
        // A warm session that was just claimed returns to the starting state for another readiness check.
        boolean isClaimed = session.state() instanceof Starting
                && !isBeforeReady(accounting.period().use());
        UsageCategory use = (isClaimed
                        ? Optional.of(useByRecentActivity(session, observation, now))
                        : use(session, observation, now))
                .orElse(accounting.period().use());
        if (!accounting.period().owner().equals(payer(session).ledgerOwner()))
            accounting = startNextPeriod(accounting, sample, until, use);
        else if (use == UsageCategory.IDLE && accounting.period().use() == UsageCategory.USED)
            accounting = startNextPeriod(
                    accounting, sample, earlier(millis(observation.lastUse().plus(IDLE_AFTER)), until), use);
        else if (use != accounting.period().use()) accounting = startNextPeriod(accounting, sample, until, use);
        accounting = extend(accounting, sample, until);
        sample.entries().add(accounting.period());
        return new Update(accounting, sample.entries());
    }

    /// The working state while one observation is processed.
    /// @param until the end of the time that the observation covers
    /// @param entries the ledger entries collected so far
    private record Sample(Session session, SessionObservation observation, Instant until, List<UsagePeriod> entries) {}

    /// Returns the time at which billing for a session ends. A session can end unobserved, for example when its
    /// machine crashes. Billing then ends at the last observation, not when Carrel detects the end.
    private static Instant billedEndTime(AccountingState accounting, Instant at, Instant observingSince) {
        boolean unseen =
                !at.isBefore(observingSince) && accounting.period().until().isBefore(observingSince);
        return unseen ? accounting.period().until() : millis(at);
    }

    private AccountingState initialState(Session session, SessionObservation observation) {
        Instant since = millis(session.since());
        UsageCategory use = isLaunched(observation) && observation.launched().isEmpty()
                ? UsageCategory.BOOTING
                : UsageCategory.WAITING;
        return new AccountingState(period(session, observation, since, use), 0);
    }

    /// Starts a period of the given category at `moment`, if that time has been reached.
    private AccountingState switchAt(
            Optional<Instant> moment, AccountingState accounting, Sample sample, UsageCategory use) {
        Optional<Instant> boundary = moment.map(SessionPeriods::millis).filter(it -> !it.isAfter(sample.until()));
        return boundary.isPresent() ? startNextPeriod(accounting, sample, boundary.get(), use) : accounting;
    }

    /// Ends the current period at `boundary` and starts the next. A period of zero length is not recorded.
    private AccountingState startNextPeriod(
            AccountingState accounting, Sample sample, Instant boundary, UsageCategory use) {
        AccountingState over = extend(accounting, sample, boundary);
        boolean lasted = over.period().until().isAfter(over.period().from());
        if (lasted) sample.entries().add(over.period());
        return new AccountingState(
                period(sample.session(), sample.observation(), over.period().until(), use),
                lasted ? over.cpuMillis() : accounting.cpuMillis());
    }

    /// Extends the current period. The consumption since the last observation is spread evenly over time.
    private AccountingState extend(AccountingState accounting, Sample sample, Instant until) {
        UsagePeriod period = accounting.period();
        SessionObservation observation = sample.observation();
        long millis = Math.max(0, Duration.between(period.until(), until).toMillis());
        long whole = Math.max(
                millis, Duration.between(period.until(), sample.until()).toMillis());
        long taken = Math.max(0, observation.cpuMillis() - accounting.cpuMillis());
        long cpu = whole == 0 ? taken : Math.round((double) taken * millis / whole);
        long memory = Math.round(millis / 1000.0 * (observation.memoryBytes() / (double) (1 << 20)));
        ResourceConsumption drawn = period.drawn().plus(cpu, memory, prices);
        String launcher = observation.launcher().isEmpty() ? period.launcher() : observation.launcher();
        return new AccountingState(period.withLauncher(launcher).extend(until, drawn), accounting.cpuMillis() + cpu);
    }

    private static Instant earlier(Instant a, Instant b) {
        return a.isBefore(b) ? a : b;
    }

    private UsagePeriod period(Session session, SessionObservation observation, Instant from, UsageCategory use) {
        return new UsagePeriod(
                new UsagePeriod.Subject(session.id().value(), false),
                from,
                from,
                use,
                payer(session).ledgerOwner(),
                groups.apply(payer(session)),
                session.app(),
                session.node().value(),
                observation.launcher(),
                ResourceConsumption.NOTHING);
    }

    /// @return empty if the session keeps its previous category, for example because it has ended
    private static Optional<UsageCategory> use(Session session, SessionObservation observation, Instant now) {
        SessionState state = session.state();
        return switch (state) {
            case Reserved reserved -> Optional.of(UsageCategory.WAITING);
            case Starting starting ->
                Optional.of(isLaunched(observation) ? UsageCategory.BOOTING : UsageCategory.WAITING);
            case Ready ready -> Optional.of(useByRecentActivity(session, observation, now));
            case Draining draining when observation.ready().isEmpty() -> Optional.empty();
            case Draining draining -> Optional.of(useByRecentActivity(session, observation, now));
            case Ended ended -> Optional.empty();
        };
    }

    private static UsageCategory useByRecentActivity(Session session, SessionObservation observation, Instant now) {
        if (session.sleep().isPresent()) return UsageCategory.ASLEEP;
        UsageCategory use = initialUse(session);
        return use == UsageCategory.USED
                        && !observation.lastUse().plus(IDLE_AFTER).isAfter(now)
                ? UsageCategory.IDLE
                : use;
    }

    /// Returns the initial category of a ready session. Sessions of users, service replicas and shared sessions
    /// count as used. Sessions that are waiting for a user count as warm.
    private static UsageCategory initialUse(Session session) {
        return switch (session.purpose()) {
            case Purpose.Interactive _, Job _, Purpose.Shared _, Purpose.Replica _, Purpose.ApiProcess _ ->
                UsageCategory.USED;
            case Purpose.Early _, Purpose.Warm _, Purpose.ForkParent _ -> UsageCategory.WARM;
        };
    }

    /// A student did not ask for a session that a course started, so it is recorded as warm until it is opened.
    private static Owner payer(Session session) {
        return session.isUnopened() ? new OfApp(session.app().value(), Owner.Role.WARM) : session.owner();
    }

    private static boolean isLaunched(SessionObservation observation) {
        return observation.launched().isPresent() || !observation.launcher().isEmpty();
    }

    private static boolean isBeforeReady(UsageCategory use) {
        return use == UsageCategory.WAITING || use == UsageCategory.BOOTING;
    }

    private static Instant millis(Instant time) {
        return time.truncatedTo(ChronoUnit.MILLIS);
    }
}
