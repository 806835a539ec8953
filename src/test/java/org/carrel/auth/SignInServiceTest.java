package org.carrel.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.carrel.auth.SignInService.Outcome;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.audit.Audit;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.support.Await;
import org.carrel.support.Stores;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests signing in with several authenticators configured.
class SignInServiceTest {
    private static final Account ADMIN = new Account(new UserId("admin"), Set.of("admin"), "1");
    private static final String ALIAS = "ben@lab.example";

    @TempDir
    Path directory;

    private final CountDownLatch answers = new CountDownLatch(1);
    private volatile boolean receivesPasswords;

    private static final class UsersFile implements Authenticator {
        @Override
        public String name() {
            return "file";
        }

        @Override
        public Verdict authenticate(Credentials credentials) {
            boolean isAlias =
                    credentials.name().equals(ALIAS) && credentials.password().equals("right");
            if (!isAlias && credentials.name().equals(ALIAS)) return new Verdict.WrongForAlias();
            return isAlias || credentials.name().equals("admin")
                    ? new Verdict.Authenticated(ADMIN)
                    : new Verdict.UnknownUser();
        }
    }

    private final class SlowDirectory implements PasswordProvider {
        private final ProviderId id;

        SlowDirectory(String id) {
            this.id = new ProviderId(id);
        }

        @Override
        public ProviderId id() {
            return id;
        }

        @Override
        public Verdict authenticate(Credentials credentials) throws InterruptedException {
            answers.await();
            return new Verdict.Unreachable("it took too long", receivesPasswords);
        }

        @Override
        public Status find(Subject subject, Optional<String> refreshToken) {
            return new Status.Unknown();
        }

        @Override
        public List<String> findProblems() {
            return List.of();
        }

        @Override
        public UserLookup lookUpUser(String name) {
            return new UserLookup.NotFound();
        }
    }

    private Auth open(List<Authenticator> ways, InstantSource clock) throws Exception {
        return new Auth(
                directory,
                Stores.inMemory(clock),
                Accounts.BY_NAME,
                Optional.empty(),
                _ -> Optional.empty(),
                new Auth.SignInMethods(ways, Enrolments.NONE, ProxyClaims.NONE),
                clock,
                Audit.NONE);
    }

    @Test
    void a_sign_in_with_a_listed_address_does_not_erase_failed_attempts_for_that_name() throws Exception {
        SignInService service = open(List.of(new UsersFile()), InstantSource.fixed(Instant.EPOCH))
                .signIn();
        TestRequest request = TestRequest.post("/sign-in");
        for (int n = 0; n < LoginThrottle.FREE_PER_USER; n++) {
            assertThat(service.attempt(ALIAS, "right", request)).isInstanceOf(Outcome.Success.class);
            service.attempt(ALIAS, "wrong", request);
        }
        assertThat(service.attempt(ALIAS, "wrong", request)).isInstanceOf(Outcome.Throttled.class);
    }

    @Test
    void a_class_at_one_address_is_not_throttled_for_typing_errors_that_it_corrects() throws Exception {
        Authenticator everybody = new Authenticator() {
            @Override
            public String name() {
                return "file";
            }

            @Override
            public Verdict authenticate(Credentials credentials) {
                return credentials.password().equals("right")
                        ? new Verdict.Authenticated(new Account(new UserId(credentials.name()), Set.of(), "1"))
                        : new Verdict.Rejected("wrong password");
            }
        };
        SignInService service =
                open(List.of(everybody), InstantSource.fixed(Instant.EPOCH)).signIn();
        TestRequest request = TestRequest.post("/sign-in");
        for (int n = 0; n < 2 * LoginThrottle.FREE_PER_ADDRESS; n++) {
            assertThat(service.attempt("user" + n, "rigth", request)).isInstanceOf(Outcome.InvalidCredentials.class);
            assertThat(service.attempt("user" + n, "right", request)).isInstanceOf(Outcome.Success.class);
        }
    }

    @Test
    void an_unreachable_directory_does_not_count_as_a_wrong_password() throws Exception {
        SignInService service = withUnreachableDirectory();
        for (int n = 0; n <= LoginThrottle.FREE_PER_ADDRESS; n++)
            assertThat(service.attempt("ada", "any", TestRequest.post("/sign-in")))
                    .isInstanceOf(Outcome.Unreachable.class);
    }

    @Test
    void guesses_for_a_listed_address_count_while_a_directory_is_unreachable() throws Exception {
        SignInService service = withUnreachableDirectory();
        TestRequest request = TestRequest.post("/sign-in");
        for (int n = 0; n < LoginThrottle.FREE_PER_USER; n++) service.attempt(ALIAS, "wrong", request);
        assertThat(service.attempt(ALIAS, "wrong", request)).isInstanceOf(Outcome.Throttled.class);
    }

    @Test
    void a_password_that_a_directory_received_and_did_not_answer_counts_as_a_guess() throws Exception {
        receivesPasswords = true;
        SignInService service = withUnreachableDirectory();
        TestRequest request = TestRequest.post("/sign-in");
        for (int n = 0; n < LoginThrottle.FREE_PER_USER; n++)
            assertThat(service.attempt("ada", "any", request)).isInstanceOf(Outcome.Unreachable.class);
        assertThat(service.attempt("ada", "any", request)).isInstanceOf(Outcome.Throttled.class);
    }

    private SignInService withUnreachableDirectory() throws Exception {
        answers.countDown();
        return open(List.of(new UsersFile(), new SlowDirectory("lab")), InstantSource.fixed(Instant.EPOCH))
                .signIn();
    }

    @Test
    void slow_directories_do_not_block_sign_ins_from_the_users_file() throws Exception {
        List<Authenticator> ways = List.of(new UsersFile(), new SlowDirectory("lab"), new SlowDirectory("library"));
        Auth auth = open(ways, InstantSource.system());
        Queue<Outcome> turnedAway = new ConcurrentLinkedQueue<>();
        List<Thread> people = new ArrayList<>();
        for (int n = 0; n < 2 * SignInService.MAX_WAITING_FOR_PROVIDERS; n++) {
            String name = "user" + n;
            TestRequest from = TestRequest.post("/sign-in").from(InetAddress.ofLiteral("127.0.1." + n));
            people.add(Thread.ofVirtual().start(() -> turnedAway.add(signIn(auth, name, from))));
        }
        Await.until("the others have been refused", () -> turnedAway.size() == SignInService.MAX_WAITING_FOR_PROVIDERS);
        assertThat(signIn(auth, "admin", TestRequest.post("/sign-in"))).isEqualTo(new Outcome.Success(ADMIN));
        answers.countDown();
        for (Thread each : people) each.join();
        assertThat(turnedAway).hasSize(people.size()).containsOnly(new Outcome.Unreachable());
    }

    private static Outcome signIn(Auth auth, String name, TestRequest from) {
        try {
            return auth.signIn().attempt(name, "any", from);
        } catch (InterruptedException stopped) {
            throw new IllegalStateException(stopped);
        }
    }
}
