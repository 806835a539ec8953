package org.carrel.feature.usage;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.feature.usage.model.SessionPeriods;
import org.carrel.feature.usage.model.SessionPeriods.Step;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.model.UsagePeriod;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.base.http.Feed;
import org.carrel.session.SessionUse;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps account of this node's sessions, by watching the view on a thread of its own: the agent needn't know.
/// What begins or ends is written at once, what only goes on every `WRITE_EVERY`. After a crash it goes on from
/// what was written and what the agent's journal says; so nothing is lost, and nothing is there twice.
public final class SessionLedger implements NodeLedger, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SessionLedger.class);
    static final Duration WRITE_EVERY = Duration.ofSeconds(30);
    private static final Duration LOOK_EVERY = Duration.ofSeconds(10);
    /// between those, a session's change costs a look at that session only
    private static final Duration ALL_AT_MOST_EVERY = Duration.ofSeconds(1);

    private static final Duration FAREWELL = Duration.ofSeconds(10);

    private final LocalBooks books;
    private final SessionUse use;
    private final SessionPeriods spells;
    private final InstantSource time;
    private final Instant opened;
    /// the account of each session that lives; and of those in the view those that are settled
    private final Map<SessionId, SessionPeriods.Line> lines = new HashMap<>();
    private final Set<SessionId> settled = new HashSet<>();
    /// whose account broke, so that it is told of once
    private final Set<SessionId> odd = new HashSet<>();
    private Instant written = Instant.MIN;
    private Instant lookedAtAll = Instant.MIN;
    private View seen = View.EMPTY;
    /// the periods of sessions that live: they go on while nobody looks
    private volatile List<UsagePeriod> present = List.of();
    private Optional<Following> following = Optional.empty();

    private record Following(Feed<View> views, Thread thread) {}

    SessionLedger(LocalBooks books, SessionUse use, SessionPeriods spells, Instant opened, InstantSource time) {
        this.books = books;
        this.use = use;
        this.spells = spells;
        this.time = time;
        this.opened = opened;
    }

    /// @param books  stay the caller's, who closes them after this
    /// @param opened before the agent was: whom it found ended, had ended before
    public static SessionLedger open(
            LocalBooks books, Views views, SessionUse use, SessionPeriods spells, Instant opened, InstantSource time) {
        SessionLedger ledger = new SessionLedger(books, use, spells, opened, time);
        Feed<View> feed = views.follow();
        // not a virtual one: the database's library would hold on to its carrier
        Thread thread = Thread.ofPlatform().daemon().name("session-ledger").start(() -> ledger.follow(feed));
        ledger.following = Optional.of(new Following(feed, thread));
        return ledger;
    }

    /// See `Node.usage`.
    @Override public List<Tally.Line> tally(UsageQuery usageQuery) throws IOException {
        Instant now = time.instant();
        Tally tally = new Tally(usageQuery);
        Map<LocalBooks.Key, UsagePeriod> newest = books.unwritten();
        for (UsagePeriod spell : present) newest.put(LocalBooks.Key.of(spell), spell.until(now));
        books.read(usageQuery, spell -> {
            if (!newest.containsKey(LocalBooks.Key.of(spell))) tally.add(spell);
        });
        newest.values().forEach(tally::add);
        return tally.lines();
    }

    /// See `Node.rentedMachines`.
    @Override public MachineFacts machines(Instant from, Instant until, List<Ran> told) throws IOException {
        books.enter(told);
        return books.machines(from, until);
    }

    @Override
    public void close() {
        if (following.isEmpty()) return;
        following.get().views().close();
        try {
            following.get().thread().join(FAREWELL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void follow(Feed<View> views) {
        try {
            View last = View.EMPTY;
            while (!views.ended()) {
                last = views.next(LOOK_EVERY).orElse(last);
                look(last);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } finally {
            books.put(present);
            books.write();
        }
    }

    void look(View view) {
        Instant now = time.instant();
        boolean all = isDue(lookedAtAll, ALL_AT_MOST_EVERY, now);
        if (all) lookedAtAll = now;
        boolean news = false;
        for (Session session : view.sessions().values())
            try {
                boolean changed = !session.equals(seen.sessions().get(session.id()));
                if ((all || changed) && !settled.contains(session.id())) news |= look(session);
            } catch (RuntimeException broken) {
                // the others' time still counts, for their limits too
                if (odd.add(session.id())) log.error("could not record session usage session={}", session.id(), broken);
            }
        seen = view;
        settled.retainAll(view.sessions().keySet());
        odd.retainAll(view.sessions().keySet());
        lines.keySet().retainAll(view.sessions().keySet());
        present = lines.values().stream().map(SessionPeriods.Line::period).toList();
        boolean due = isDue(written, WRITE_EVERY, now);
        if (due) {
            books.put(present);
            written = now;
        }
        if (news || due) books.write();
    }

    /// Also when the clock was set back.
    private static boolean isDue(Instant last, Duration every, Instant now) {
        return now.isBefore(last) || !now.isBefore(last.plus(every));
    }

    /// @return whether it began something new, or ended
    private boolean look(Session session) {
        Optional<SessionPeriods.Line> before = Optional.ofNullable(lines.get(session.id()));
        try {
            if (before.isEmpty()) before = books.line(session.id().value());
        } catch (IOException later) {
            return false; // nothing is lost: what it has been at meanwhile is asked when its account can be read
        }
        Step step = spells.look(before, session, use.observed(session.id()), opened, time.instant());
        boolean live = session.state().isLive();
        if (live) lines.put(session.id(), step.line());
        else {
            lines.remove(session.id());
            settled.add(session.id());
        }
        boolean news = !live || step.entries().size() > 1 || before.isEmpty();
        if (news) books.put(step.entries());
        return news;
    }
}
