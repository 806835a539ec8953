package org.carrel.web.rest;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.carrel.auth.identity.Identities;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Answer.Event;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Request;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.json.Json;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;

/// Opens event streams and limits their number per user. Each stream periodically re-authenticates its client, so that
/// signing out or revoking a token ends the stream.
public final class EventStreams {
    static final int MAX_STREAMS_PER_USER = 64;
    static final Duration RECHECK_INTERVAL = Duration.ofSeconds(60);

    private final Identities identities;
    private final LongSupplier nanos;
    private final Map<Owner, Integer> open = new ConcurrentHashMap<>();

    public EventStreams(Identities identities) {
        this(identities, System::nanoTime);
    }

    /// @param nanos a monotonic clock, in nanoseconds
    public EventStreams(Identities identities, LongSupplier nanos) {
        this.identities = identities;
        this.nanos = nanos;
    }

    /// @throws ApiRefusal with status 429 if the user already has too many open streams
    public Answer open(ApiCall apiCall, Function<Principal, Feed<Event>> feed) {
        Owner user = apiCall.caller().user();
        if (open.merge(user, 1, Integer::sum) > MAX_STREAMS_PER_USER) {
            release(user);
            throw apiCall.refuse(
                    429,
                    "you have reached the limit of " + MAX_STREAMS_PER_USER
                            + " open event streams; close a stream and try again");
        }
        try {
            return new Answer.Events(new AuthenticatedFeed(feed.apply(apiCall.caller()), apiCall));
        } catch (RuntimeException failed) {
            release(user);
            throw failed;
        }
    }

    int countOpen(Owner user) {
        return open.getOrDefault(user, 0);
    }

    private void release(Owner user) {
        open.computeIfPresent(user, (_, count) -> count > 1 ? count - 1 : null);
    }

    private boolean isStillAuthenticated(Request request, Principal principal) {
        if (request.authMethod() == AuthMethod.LOCAL) return true;
        return identities.identify(request.head(), Origin.PORTAL) instanceof Identity.Known known
                && known.principal().equals(principal);
    }

    private final class AuthenticatedFeed implements Feed<Event> {
        private final Feed<Event> feed;
        private final Request request;
        private final Principal principal;
        private final Supplier<Optional<Principal>> current;
        private final AtomicBoolean closed = new AtomicBoolean();
        private long checkAt = nanos.getAsLong() + RECHECK_INTERVAL.toNanos();

        private boolean revoked;

        AuthenticatedFeed(Feed<Event> feed, ApiCall call) {
            this.feed = feed;
            this.request = call.request();
            this.principal = call.caller();
            this.current = call.users().follow(principal);
        }

        @Override
        public Optional<Event> next(Duration timeout) throws InterruptedException {
            if (nanos.getAsLong() - checkAt >= 0) {
                revoked = !isStillAuthenticated(request, principal);
                checkAt = nanos.getAsLong() + RECHECK_INTERVAL.toNanos();
            }
            Optional<Event> event = revoked ? Optional.empty() : feed.next(timeout);
            revoked = revoked || hasLostRights();
            return event.filter(_ -> !revoked);
        }

        /// The feed selects its events for the groups that the user had when it was opened.
        private boolean hasLostRights() {

            return current.get()
                    .filter(it -> it.groups().containsAll(principal.groups()))
                    .isEmpty();
        }

        @Override
        public boolean ended() {
            return revoked || feed.ended();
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
