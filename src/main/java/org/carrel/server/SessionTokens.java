package org.carrel.server;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.auth.AccessToken;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Feed;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a fresh access token of their provider in users' sessions, on whatever machine they run
/// (docs/adr/0046). One gateway does it for each user: the one that asks the provider about them anyway.
final class SessionTokens implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionTokens.class);
    /// when nothing begins
    private static final Duration LOOK_EVERY = Duration.ofSeconds(5);
    /// views may change many times a second
    private static final Duration PAUSE = Duration.ofMillis(100);
    /// for who didn't answer
    private static final Duration AGAIN = Duration.ofSeconds(20);
    /// for a provider that answers, and whose tokens are too long
    private static final Duration WITHOUT = Duration.ofMinutes(15);
    /// providers and machines that are asked at once
    private static final int AT_ONCE = 16;

    private static final Kept NOTHING = new Kept(Optional.empty(), Instant.MIN, Optional.empty(), Map.of());

    /// Where tokens come from.
    interface Source {
        /// @return empty when somebody else asks there just now
        Optional<Status> ask(RegisteredUser user) throws IOException, InterruptedException;
    }

    private final TokenProviders providers;
    private final Supplier<Predicate<RegisteredUser>> duty;
    private final Source source;
    private final Views views;
    private final Nodes nodes;
    private final InstantSource time;
    private final Map<UserId, Kept> kept = new ConcurrentHashMap<>();
    private final Set<UserId> underWay = ConcurrentHashMap.newKeySet();
    private final Semaphore places = new Semaphore(AT_ONCE);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// What is known of one user.
    /// @param token   empty: the provider gives none
    /// @param due     when it is asked for another
    /// @param refused the refresh token for which it gave none: with another one it is asked at once
    /// @param given   until when nothing need be told to a session
    private record Kept(
            Optional<AccessToken> token, Instant due, Optional<String> refused, Map<SessionId, Instant> given) {}

    /// @param duty whom this gateway asks the providers about, as it is now
    SessionTokens(
            TokenProviders providers,
            Supplier<Predicate<RegisteredUser>> duty,
            Source source,
            Views views,
            Nodes nodes,
            InstantSource time) {
        this.providers = providers;
        this.duty = duty;
        this.source = source;
        this.views = views;
        this.nodes = nodes;
        this.time = time;
    }

    void open() {
        threads.execute(this::run);
    }

    private void run() {
        try (Feed<View> changes = views.follow()) {
            while (!changes.ended()) {
                changes.next(LOOK_EVERY);
                try {
                    look();
                } catch (RejectedExecutionException closed) {
                    return;
                } catch (RuntimeException broken) {
                    LOG.error("could not refresh the access tokens of sessions", broken);
                }
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException _) {
            // closed
        }
    }

    private void look() {
        Predicate<RegisteredUser> mine = duty.get();
        Map<UserId, Holder> all = new HashMap<>();
        for (Session session :
                views.current().withinReach().filter(SessionTokens::runs).toList()) {
            Optional<RegisteredUser> user = providers.holder(session.owner()).filter(mine);
            if (user.isPresent())
                all.computeIfAbsent(user.get().user(), _ -> new Holder(user.get(), new ArrayList<>()))
                        .sessions()
                        .add(session);
        }
        kept.keySet().retainAll(all.keySet());
        for (Holder each : all.values())
            if (isDue(known(each.user()), each.sessions())
                    && underWay.add(each.user().user())) threads.execute(() -> serve(each.user(), each.sessions()));
    }

    private record Holder(RegisteredUser user, List<Session> sessions) {}

    private static boolean runs(Session session) {
        return session.state() instanceof SessionState.Ready
                || session.state() instanceof SessionState.Starting starting
                        && starting.workload().isPresent();
    }

    private Kept known(RegisteredUser user) {
        Kept known = kept.getOrDefault(user.user(), NOTHING);
        boolean signedInAnew =
                known.refused().filter(it -> !it.equals(refreshToken(user))).isPresent();
        return signedInAnew ? NOTHING : known;
    }

    private static String refreshToken(RegisteredUser user) {
        return user.provided().refreshToken().orElse("");
    }

    private boolean isDue(Kept known, List<Session> sessions) {
        Instant now = time.instant();
        return !now.isBefore(known.due())
                || sessions.stream()
                        .anyMatch(session -> !now.isBefore(known.given().getOrDefault(session.id(), Instant.MIN)));
    }

    private void serve(RegisteredUser user, List<Session> sessions) {
        try {
            places.acquire();
            try {
                kept.put(user.user(), given(renewed(user), sessions));
            } finally {
                places.release();
            }
        } catch (InterruptedException _) {
            // closed
        } catch (IOException | RuntimeException failed) {
            LOG.error("could not get an access token for a user's sessions user={}", user.user(), failed);
        } finally {
            underWay.remove(user.user());
        }
    }

    private Kept renewed(RegisteredUser user) throws IOException, InterruptedException {
        Kept known = known(user);
        Instant now = time.instant();
        if (now.isBefore(known.due())) return known;
        Optional<Status> status = source.ask(user);
        if (status.isEmpty()) return new Kept(known.token(), now, known.refused(), known.given());
        return switch (status.get()) {
            case Status.Active(var _, var _, var token) ->
                new Kept(token, now.plus(token.map(AccessToken::renewal).orElse(WITHOUT)), Optional.empty(), Map.of());
            // the one before may hold still
            case Status.Unreachable _, Status.Refused _ ->
                new Kept(known.token(), now.plus(AGAIN), known.refused(), known.given());
            case Status.Disabled _, Status.SignInRequired _, Status.Unknown _ ->
                new Kept(Optional.empty(), Instant.MAX, Optional.of(refreshToken(user)), Map.of());
        };
    }

    private Kept given(Kept now, List<Session> sessions) throws InterruptedException {
        Map<SessionId, Instant> given = new HashMap<>();
        String text = now.token().map(AccessToken::text).orElse("");
        for (Session session : sessions) {
            Instant until = now.given().getOrDefault(session.id(), Instant.MIN);
            given.put(session.id(), time.instant().isBefore(until) ? until : give(session, text));
        }
        return new Kept(now.token(), now.due(), now.refused(), given);
    }

    /// @return until when it has what it needs
    private Instant give(Session session, String text) throws InterruptedException {
        try {
            nodes.at(session.node()).accessToken(session.id(), text);
            return Instant.MAX;
        } catch (IOException silent) {
            // or of a version that knows no such call
            return time.instant().plus(AGAIN);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
