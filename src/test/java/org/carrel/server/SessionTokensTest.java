package org.carrel.server;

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
import org.carrel.base.http.RequestId;
import org.carrel.session.Begun;
import org.carrel.cluster.Node;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.support.FakeNode;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionTokensTest {
    private static final ProviderId UNI = new ProviderId("uni");
    private static final Subject SUBJECT = new Subject(UNI, "1");
    private static final Duration LIFE = Duration.ofMinutes(5);

    private final TestClock clock = new TestClock();
    private final FakeAgent agent = FakeAgent.withApps();
    private final Map<SessionId, String> given = new ConcurrentHashMap<>();
    private final AtomicInteger asked = new AtomicInteger();
    private volatile String refreshToken = "r1";
    private volatile boolean signedOut;
    private volatile boolean silent;
    private SessionTokens tokens;

    @BeforeEach
    void open() {
        TokenProviders providers = new TokenProviders(Set.of(UNI), this::user);
        tokens = new SessionTokens(providers, () -> _ -> true, this::answer, agent, _ -> node(), clock);
        tokens.open();
    }

    @AfterEach
    void close() {
        tokens.close();
    }

    /// `ada` signed in by the provider, everybody else by a password of Carrel's own
    private Optional<RegisteredUser> user(UserId name) {
        return Optional.of(RegisteredUser.of(
                        AccountId.derived(name, 0),
                        0,
                        FakeAgent.NOW,
                        Optional.of(SUBJECT).filter(_ -> name.value().equals("ada")))
                .with(Provided.NOTHING.confirmed(Set.of(), Optional.of(refreshToken), "test")));
    }

    private Optional<Status> answer(RegisteredUser user) {
        String text = "t" + asked.incrementAndGet();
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
                if (silent) throw new IOException("silent");
                given.put(id, token);
            }
        };
    }

    private SessionId begin(String user) {
        SessionKey key = new SessionKey(
                new UserId(user), new AppId("faithful"), "s" + agent.current().version());
        Session session = ((Begun.Granted) agent.begin(key, new RequestId("r"))).session();
        agent.ready(session.id());
        return session.id();
    }

    /// A new view wakes it.
    private void after(Duration time) {
        clock.advance(time);
        agent.remembers(Metadata.NONE);
    }

    @Test
    void each_session_has_a_token_and_the_next_one_before_that_ends() throws Exception {
        SessionId first = begin("ada");
        Await.until("the first token", () -> "t1".equals(given.get(first)));
        SessionId second = begin("ada");
        Await.until("the same for another session", () -> "t1".equals(given.get(second)));
        after(LIFE.dividedBy(2));
        Await.until("the next token", () -> List.of("t2", "t2").equals(List.copyOf(given.values())));
    }

    @Test
    void who_signs_in_here_has_none() throws Exception {
        SessionId ben = begin("ben");
        SessionId ada = begin("ada");
        Await.until("a token", () -> given.containsKey(ada));
        assertThat(given).doesNotContainKey(ben);
    }

    @Test
    void who_signed_out_there_has_none_until_they_sign_in_again() throws Exception {
        SessionId session = begin("ada");
        Await.until("a token", () -> "t1".equals(given.get(session)));
        signedOut = true;
        after(LIFE.dividedBy(2));
        Await.until("none", () -> "".equals(given.get(session)));
        signedOut = false;
        after(LIFE);
        SessionId another = begin("ada");
        Await.until("the new one has been told, too", () -> "".equals(given.get(another)));
        assertThat(asked).hasValue(2);
        refreshToken = "r2";
        after(Duration.ZERO);
        Await.until("a token again", () -> "t3".equals(given.get(session)));
    }

    @Test
    void a_machine_that_was_silent_hears_it_later() throws Exception {
        silent = true;
        SessionId session = begin("ada");
        Await.until("it is asked for", () -> asked.get() == 1);
        silent = false;
        Await.until("a token", () -> {
            after(Duration.ofSeconds(20));
            return given.containsKey(session);
        });
    }
}
