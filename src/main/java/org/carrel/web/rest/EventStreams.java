package org.carrel.web.rest;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.carrel.base.json.Json;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.Proof;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.Identities.Identity;

/// Open event streams: at most so many for one user, and each asks again who is there, so that a sign-out or a
/// revoked token ends it.
public final class EventStreams {
    static final int MOST_PER_USER = 64;
    static final Duration RECHECK = Duration.ofSeconds(60);

    private final Identities identities;
    private final LongSupplier nanos;
    private final Map<Owner, Integer> open = new ConcurrentHashMap<>();

    public EventStreams(Identities identities) {
        this(identities, System::nanoTime);
    }

    /// @param nanos a clock that only rises
    public EventStreams(Identities identities, LongSupplier nanos) {
        this.identities = identities;
        this.nanos = nanos;
    }

    /// @throws Refusal with 429 when this user has too many open already
    public Answer open(ApiCall apiCall, Function<Principal, Feed<Event>> feed) {
        Owner user = apiCall.asker().user();
        if (open.merge(user, 1, Integer::sum) > MOST_PER_USER) {
            release(user);
            throw apiCall.refuse(
                    429,
                    "you have reached the limit of " + MOST_PER_USER
                            + " open event streams; close a stream and try again");
        }
        try {
            return new Answer.Events(new Watched(feed.apply(apiCall.asker()), apiCall.request(), apiCall.asker()));
        } catch (RuntimeException failed) {
            release(user);
            throw failed;
        }
    }

    int openFor(Owner user) {
        return open.getOrDefault(user, 0);
    }

    private void release(Owner user) {
        open.computeIfPresent(user, (_, count) -> count > 1 ? count - 1 : null);
    }

    private boolean stillThere(Request request, Principal principal) {
        if (request.proof() == Proof.LOCAL) return true;
        return identities.identify(request.head(), Origin.PORTAL) instanceof Identity.Known known
                && known.principal().equals(principal);
    }

    private final class Watched implements Feed<Event> {
        private final Feed<Event> feed;
        private final Request request;
        private final Principal principal;
        private final AtomicBoolean closed = new AtomicBoolean();
        private long checkAt = nanos.getAsLong() + RECHECK.toNanos();
        private boolean dismissed;

        Watched(Feed<Event> feed, Request request, Principal principal) {
            this.feed = feed;
            this.request = request;
            this.principal = principal;
        }

        @Override
        public Optional<Event> next(Duration patience) throws InterruptedException {
            if (nanos.getAsLong() - checkAt >= 0) {
                dismissed = !stillThere(request, principal);
                checkAt = nanos.getAsLong() + RECHECK.toNanos();
            }
            return dismissed ? Optional.empty() : feed.next(patience);
        }

        @Override
        public boolean ended() {
            return dismissed || feed.ended();
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) release(principal.user());
            feed.close();
        }
    }

    static Event event(String name, Object data) {
        return new Event(name, Json.text(data));
    }
}
