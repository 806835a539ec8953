package org.carrel.server.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.auth.AccessToken;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.Node;
import org.carrel.domain.app.AppId;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.RegisteredUser.Provided;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.session.StartResult;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionTokenRefresherTest {
    private static final ProviderId UNI = new ProviderId("uni");
    private static final Subject SUBJECT = new Subject(UNI, "1");
    private static final Duration LIFE = Duration.ofMinutes(5);

    private final TestClock clock = new TestClock();
    private final FakeAgent agent = FakeAgent.withApps();
    private final Map<SessionId, String> delivered = new ConcurrentHashMap<>();
    private final AtomicInteger providerCalls = new AtomicInteger();
    private volatile String refreshToken = "r1";
    private volatile boolean signedOut;
    private volatile boolean unreachable;
    private SessionTokenRefresher tokens;

    @BeforeEach
    void open() {
        TokenProviders providers = new TokenProviders(Set.of(UNI), this::user);
        tokens = new SessionTokenRefresher(providers, () -> _ -> true, this::answer, agent, _ -> node(), clock);
        tokens.open();
    }

    @AfterEach
    void close() {
        tokens.close();
    }

    /// Returns the user's record. Only `ada` signed in through the provider, and all other users have a local
    /// password.
    private Optional<RegisteredUser> user(UserId name) {
        return Optional.of(RegisteredUser.of(
                        AccountId.derived(name, 0),
                        0,
                        FakeAgent.NOW,
                        Optional.of(SUBJECT).filter(_ -> name.value().equals("ada")))
                .with(Provided.NOTHING.confirmed(Set.of(), Optional.of(refreshToken), "test")));
    }

    private Optional<Status> answer(RegisteredUser user) {
        String text = "t" + providerCalls.incrementAndGet();
        if (signedOut) return Optional.of(new Status.Unknown());
        return Optional.of(new Status.Active(
                new Claims(SUBJECT, "ada", Optional.empty()),
                Optional.of(refreshToken),
                Optional.of(new AccessToken(text, LIFE))));
    }

    private Node node() {
        return new FakeNode() {
            @Override
            public void accessToken(SessionId id, String token) throws IOException {
                if (unreachable) throw new IOException("silent");
                delivered.put(id, token);
            }
        };
    }

    private SessionId startSession(String user) {
        SessionKey key = new SessionKey(
                new UserId(user), new AppId("faithful"), "s" + agent.current().version());
        Session session = ((StartResult.Granted) agent.startSession(key, new RequestId("r"))).session();
        agent.ready(session.id());
        return session.id();
    }

    /// Advances the clock and publishes a new view, which wakes the token refresher.
    private void advance(Duration time) {
        clock.advance(time);
        agent.setMetadata(Metadata.NONE);
    }

    @Test
    void each_session_gets_a_token_that_is_refreshed_before_it_expires() throws Exception {
        SessionId first = startSession("ada");
        Await.until("the first token", () -> "t1".equals(delivered.get(first)));
        SessionId second = startSession("ada");
        Await.until("the same for another session", () -> "t1".equals(delivered.get(second)));
        advance(LIFE.dividedBy(2));
        Await.until("the next token", () -> List.of("t2", "t2").equals(List.copyOf(delivered.values())));
    }

    @Test
    void a_user_with_a_local_password_gets_no_token() throws Exception {
        SessionId ben = startSession("ben");
        SessionId ada = startSession("ada");
        Await.until("a token", () -> delivered.containsKey(ada));
        assertThat(delivered).doesNotContainKey(ben);
    }

    @Test
    void a_user_who_signed_out_at_the_provider_gets_no_token_until_the_next_sign_in() throws Exception {
        SessionId session = startSession("ada");
        Await.until("a token", () -> "t1".equals(delivered.get(session)));
        signedOut = true;
        advance(LIFE.dividedBy(2));
        Await.until("none", () -> "".equals(delivered.get(session)));
        signedOut = false;
        advance(LIFE);
        SessionId another = startSession("ada");
        Await.until("the new one has been told, too", () -> "".equals(delivered.get(another)));
        assertThat(providerCalls).hasValue(2);
        refreshToken = "r2";
        advance(Duration.ZERO);
        Await.until("a token again", () -> "t3".equals(delivered.get(session)));
    }

    @Test
    void an_unreachable_node_receives_the_token_later() throws Exception {
        unreachable = true;
        SessionId session = startSession("ada");
        Await.until("it is asked for", () -> providerCalls.get() == 1);
        unreachable = false;
        Await.until("a token", () -> {
            advance(Duration.ofSeconds(20));
            return delivered.containsKey(session);
        });
    }
}
