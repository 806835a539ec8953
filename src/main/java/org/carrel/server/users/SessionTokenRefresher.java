package org.carrel.server.users;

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
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.auth.AccessToken;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.base.Cadence;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.http.Feed;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches fresh access tokens from users' identity providers, and sends them to the users' sessions on all nodes
/// (docs/adr/0046). One gateway handles each user. The same gateway also checks that user's status with the identity
/// provider.
public final class SessionTokenRefresher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionTokenRefresher.class);
    /// How often to look for tokens that need refreshing while the cluster view is unchanged.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    /// The minimum delay between two searches for tokens that need refreshing. Each change of the cluster view
    /// triggers a search, and the view may change many times per second.
    private static final Duration MIN_CHECK_DELAY = Duration.ofMillis(100);
    /// The retry delay for a provider or node that did not respond.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(20);
    /// The retry delay after an identity provider has returned an access token that is too large to use.
    private static final Duration NO_TOKEN_RETRY_DELAY = Duration.ofMinutes(15);
    /// The maximum number of concurrent calls to providers and nodes.
    private static final int MAX_CONCURRENT_REFRESHES = 16;

    private static final TokenState NOTHING = new TokenState(Optional.empty(), Instant.MIN, Optional.empty(), Map.of());

    /// Fetches a user's status and access token from the provider.
    public interface Source {
        /// @return empty if another request to the provider is already in progress
        Optional<Status> fetch(RegisteredUser user) throws IOException, InterruptedException;
    }

    private final TokenProviders providers;
    private final Supplier<Predicate<RegisteredUser>> assignment;
    private final Source source;
    private final Views views;
    private final Nodes nodes;
    private final InstantSource time;
    private final Map<UserId, TokenState> states = new ConcurrentHashMap<>();
    private final Set<UserId> inProgress = ConcurrentHashMap.newKeySet();
    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_REFRESHES);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Loop loop = Loop.of("session-tokens", CHECK_INTERVAL, this::check);
    private final Cadence cadence = new Cadence();
    private final Feed<View> changes;

    /// The token state of one user.
    /// @param token the current access token; empty if the identity provider issues none
    /// @param due when to request the next access token
    /// @param refused the refresh token that the provider rejected. If the user gets a new refresh token, it is
    ///     tried immediately
    /// @param given for each session, when the access token must next be sent to that session
    private record TokenState(
            Optional<AccessToken> token, Instant due, Optional<String> refused, Map<SessionId, Instant> given) {}

    /// @param assignment supplies a predicate that matches the users whom this gateway currently handles
    public SessionTokenRefresher(
            TokenProviders providers,
            Supplier<Predicate<RegisteredUser>> assignment,
            Source source,
            Views views,
            Nodes nodes,
            InstantSource time) {
        this.providers = providers;
        this.assignment = assignment;
        this.source = source;
        this.views = views;
        this.nodes = nodes;
        this.time = time;
        this.changes = views.followSessions();
    }

    public void open() {
        loop.start();
    }

    private Trigger check() throws InterruptedException {
        if (changes.ended()) return Trigger.END;
        boolean hasChanged = changes.next(cadence.pause(CHECK_INTERVAL)).isPresent();
        refreshDueUsers();
        return hasChanged ? Trigger.pause(MIN_CHECK_DELAY) : Trigger.NOW;
    }

    private void refreshDueUsers() {
        Predicate<RegisteredUser> mine = assignment.get();
        Map<UserId, UserSessions> all = new HashMap<>();
        for (Session session : views.current()
                .reachableSessions()
                .filter(SessionTokenRefresher::isRunning)
                .toList()) {
            Optional<RegisteredUser> user =
                    providers.eligibleUser(session.owner()).filter(mine);
            if (user.isPresent())
                all.computeIfAbsent(user.get().user(), _ -> new UserSessions(user.get(), new ArrayList<>()))
                        .sessions()
                        .add(session);
        }
        states.keySet().retainAll(all.keySet());
        for (UserSessions each : all.values())
            if (isDue(stateOf(each.user()), each.sessions())
                    && inProgress.add(each.user().user())) threads.execute(() -> refresh(each.user(), each.sessions()));
    }

    private record UserSessions(RegisteredUser user, List<Session> sessions) {}

    private static boolean isRunning(Session session) {
        return session.state() instanceof SessionState.Ready
                || session.state() instanceof SessionState.Starting starting
                        && starting.workload().isPresent();
    }

    private TokenState stateOf(RegisteredUser user) {
        TokenState known = states.getOrDefault(user.user(), NOTHING);
        boolean signedInAgain =
                known.refused().filter(it -> !it.equals(refreshToken(user))).isPresent();
        return signedInAgain ? NOTHING : known;
    }

    private static String refreshToken(RegisteredUser user) {
        return user.provided().refreshToken().orElse("");
    }

    private boolean isDue(TokenState known, List<Session> sessions) {
        Instant now = time.instant();
        return !now.isBefore(known.due())
                || sessions.stream()
                        .anyMatch(session -> !now.isBefore(known.given().getOrDefault(session.id(), Instant.MIN)));
    }

    private void refresh(RegisteredUser user, List<Session> sessions) {
        try {
            permits.acquire();
            try {
                states.put(user.user(), given(renewIfDue(user), sessions));
            } finally {
                permits.release();
            }
        } catch (InterruptedException _) {
            // The refresher was closed.
        } catch (IOException | RuntimeException failed) {
            LOG.error("could not get an access token for a user's sessions user={}", user.user(), failed);
        } finally {
            inProgress.remove(user.user());
        }
    }

    private TokenState renewIfDue(RegisteredUser user) throws IOException, InterruptedException {
        TokenState known = stateOf(user);
        Instant now = time.instant();
        if (now.isBefore(known.due())) return known;
        Optional<Status> status = source.fetch(user);
        if (status.isEmpty()) return new TokenState(known.token(), now, known.refused(), known.given());
        return switch (status.get()) {
            case Status.Active(var _, var _, var token) ->
                new TokenState(
                        token,
                        now.plus(token.map(AccessToken::renewAfter).orElse(NO_TOKEN_RETRY_DELAY)),
                        Optional.empty(),
                        Map.of());
            // Keep the previous token, which may still be valid.
            case Status.Unreachable _, Status.Refused _ ->
                new TokenState(known.token(), now.plus(RETRY_DELAY), known.refused(), known.given());
            case Status.Disabled _, Status.SignInRequired _, Status.Unknown _ ->
                new TokenState(Optional.empty(), Instant.MAX, Optional.of(refreshToken(user)), Map.of());
        };
    }

    private TokenState given(TokenState now, List<Session> sessions) throws InterruptedException {
        Map<SessionId, Instant> given = new HashMap<>();
        String text = now.token().map(AccessToken::text).orElse("");
        for (Session session : sessions) {
            Instant until = now.given().getOrDefault(session.id(), Instant.MIN);
            given.put(session.id(), time.instant().isBefore(until) ? until : sendToken(session, text));
        }
        return new TokenState(now.token(), now.due(), now.refused(), given);
    }

    /// Sends the token to the session's node.
    /// @return when to send it again, or `Instant.MAX` after a success
    private Instant sendToken(Session session, String text) throws InterruptedException {
        try {
            nodes.at(session.node()).accessToken(session.id(), text);
            return Instant.MAX;
        } catch (IOException failure) {
            // The node is unreachable, or runs a version without this call.
            return time.instant().plus(RETRY_DELAY);
        }
    }

    @Override
    public void close() {
        loop.stop();
        changes.close();
        threads.shutdownNow();
    }
}
