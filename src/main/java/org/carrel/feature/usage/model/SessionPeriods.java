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
import org.carrel.feature.usage.api.Drawn;

/// A session's time as periods that follow each other without a gap, from its reservation to its end: whatever is
/// missed in between (a restart, a look that came late) can shift the border of two, never the sum.
///
/// What it is at is looked at again and again; the ledger is told of each period that began, ended or grew. Who
/// begins anew goes on from the last period that was written down (`Line.goingOn`).
public final class SessionPeriods {
    /// Without a sign of its user or of work for so long, a session counts as idle.
    public static final Duration USED_FOR = Duration.ofMinutes(5);

    private final Prices prices;
    private final Function<Owner, Set<String>> groups;

    /// @param groups of a user at this moment
    public SessionPeriods(Prices prices, Function<Owner, Set<String>> groups) {
        this.prices = prices;
        this.groups = groups;
    }

    /// Where the account of one session stands.
    /// @param period     the present one
    /// @param cpuMillis on the session's clock (`SessionObservation`), up to where they are in this and earlier
    /// periods
    public record Line(UsagePeriod period, long cpuMillis) {
        /// @param written  its latest period
        /// @param cpuMillis of all its periods
        public static Line goingOn(UsagePeriod written, long cpuMillis) {
            return new Line(written, cpuMillis);
        }

        /// After a restart the clock may begin lower: it no longer has what processes used that have ended. What it
        /// shows first is in the periods then. 0 is no measurement yet.
        private Line by(SessionObservation seen) {
            boolean beganLower = seen.cpuMillis() > 0 && seen.cpuMillis() < cpuMillis;
            return beganLower ? new Line(period, seen.cpuMillis()) : this;
        }
    }

    /// @param entries for the ledger, in their order; the last one is that of `line`
    public record Step(Line line, List<UsagePeriod> entries) {
        public Step {
            entries = List.copyOf(entries);
        }
    }

    /// @param before empty for a session of which nothing is written
    /// @param opened since when this program looks: who was found to have ended then, ended when it was last seen
    public Step look(Optional<Line> before, Session session, SessionObservation seen, Instant opened, Instant time) {
        Instant now = millis(time);
        Line line = before.orElseGet(() -> first(session, seen)).by(seen);
        Instant until = session.state() instanceof Ended(var end, var at) ? ended(line, at, opened) : now;
        Look look = new Look(session, seen, until, new ArrayList<>());
        if (line.period().use() == Use.WAITING) line = since(seen.launched(), line, look, Use.BOOTING);
        if (isBeforeReady(line.period().use())) line = since(seen.ready(), line, look, used(session));
        // a warm one that was just claimed is asked once more whether it answers
        boolean isClaimed = session.state() instanceof Starting
                && !isBeforeReady(line.period().use());
        Use use = (isClaimed ? Optional.of(lately(session, seen, now)) : use(session, seen, now))
                .orElse(line.period().use());
        if (!line.period().owner().equals(session.owner().remembered())) line = next(line, look, until, use);
        else if (use == Use.IDLE && line.period().use() == Use.USED)
            line = next(line, look, least(millis(seen.lastUse().plus(USED_FOR)), until), use);
        else if (use != line.period().use()) line = next(line, look, until, use);
        line = grown(line, look, until);
        look.entries().add(line.period());
        return new Step(line, look.entries());
    }

    /// @param until   as far as it tells
    /// @param entries for the ledger so far
    private record Look(Session session, SessionObservation seen, Instant until, List<UsagePeriod> entries) {}

    /// A machine that died, or a program that ended while nobody looked: nobody pays for the time until it was noticed.
    private static Instant ended(Line line, Instant at, Instant opened) {
        boolean unseen = !at.isBefore(opened) && line.period().until().isBefore(opened);
        return unseen ? line.period().until() : millis(at);
    }

    private Line first(Session session, SessionObservation seen) {
        Instant since = millis(session.since());
        Use use = isLaunched(seen) && seen.launched().isEmpty() ? Use.BOOTING : Use.WAITING;
        return new Line(period(session, seen, since, use), 0);
    }

    /// Of another use since that moment, when it has come.
    private Line since(Optional<Instant> moment, Line line, Look look, Use use) {
        Optional<Instant> border = moment.map(SessionPeriods::millis).filter(it -> !it.isAfter(look.until()));
        return border.isPresent() ? next(line, look, border.get(), use) : line;
    }

    /// Ends the present period there and begins another. One that took no time leaves no trace.
    private Line next(Line line, Look look, Instant border, Use use) {
        Line over = grown(line, look, border);
        boolean lasted = over.period().until().isAfter(over.period().from());
        if (lasted) look.entries().add(over.period());
        return new Line(
                period(look.session(), look.seen(), over.period().until(), use),
                lasted ? over.cpuMillis() : line.cpuMillis());
    }

    /// What it took since the last look is shared out evenly.
    private Line grown(Line line, Look look, Instant until) {
        UsagePeriod period = line.period();
        SessionObservation seen = look.seen();
        long millis = Math.max(0, Duration.between(period.until(), until).toMillis());
        long whole =
                Math.max(millis, Duration.between(period.until(), look.until()).toMillis());
        long taken = Math.max(0, seen.cpuMillis() - line.cpuMillis());
        long cpu = whole == 0 ? taken : Math.round((double) taken * millis / whole);
        long memory = Math.round(millis / 1000.0 * (seen.memoryBytes() / (double) (1 << 20)));
        Drawn drawn = prices.more(period.drawn(), cpu, memory);
        String launcher = seen.launcher().isEmpty() ? period.launcher() : seen.launcher();
        return new Line(period.by(launcher).grown(until, drawn), line.cpuMillis() + cpu);
    }

    private static Instant least(Instant a, Instant b) {
        return a.isBefore(b) ? a : b;
    }

    private UsagePeriod period(Session session, SessionObservation seen, Instant from, Use use) {
        return new UsagePeriod(
                new UsagePeriod.Subject(session.id().value(), false),
                from,
                from,
                use,
                session.owner().remembered(),
                groups.apply(session.owner()),
                session.app(),
                session.node().value(),
                seen.launcher(),
                Drawn.NOTHING);
    }

    /// @return empty for one that has ended: it stays what it was
    private static Optional<Use> use(Session session, SessionObservation seen, Instant now) {
        SessionState state = session.state();
        return switch (state) {
            case Reserved reserved -> Optional.of(Use.WAITING);
            case Starting starting -> Optional.of(isLaunched(seen) ? Use.BOOTING : Use.WAITING);
            case Ready ready -> Optional.of(lately(session, seen, now));
            case Draining draining when seen.ready().isEmpty() -> Optional.empty();
            case Draining draining -> Optional.of(lately(session, seen, now));
            case Ended ended -> Optional.empty();
        };
    }

    private static Use lately(Session session, SessionObservation seen, Instant now) {
        Use use = used(session);
        return use == Use.USED && !seen.lastUse().plus(USED_FOR).isAfter(now) ? Use.IDLE : use;
    }

    /// What is ready for somebody is used at first. A service's copies are for everybody; whatever else no person
    /// owns waits for one.
    private static Use used(Session session) {
        if (!(session.owner() instanceof OfApp(var app, var role))) return Use.USED;
        return switch (role) {
            case SERVICE, SHARED, STORAGE -> Use.USED;
            case ITSELF, WARM -> Use.WARM;
        };
    }

    private static boolean isLaunched(SessionObservation seen) {
        return seen.launched().isPresent() || !seen.launcher().isEmpty();
    }

    private static boolean isBeforeReady(Use use) {
        return use == Use.WAITING || use == Use.BOOTING;
    }

    private static Instant millis(Instant time) {
        return time.truncatedTo(ChronoUnit.MILLIS);
    }
}
