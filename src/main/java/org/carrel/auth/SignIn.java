package org.carrel.auth;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.carrel.auth.Authenticator.Bar;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.Authenticator.Verdict;
import org.carrel.auth.Enrolments.Enrolled;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.RequestHead;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.What;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the ways to sign in, in their order, slowly enough for guessers. Blocks: virtual threads only.
public final class SignIn {
    private static final Logger LOG = LoggerFactory.getLogger(SignIn.class);
    private static final int MAX_NAME = 256;
    private static final int MAX_PASSWORD = 1024;
    private static final int MAX_WAITING = 64;
    /// of them, so that the users file lets people in while directories are slow
    static final int MAX_ELSEWHERE = MAX_WAITING / 2;

    private static final Duration WHEN_BUSY = Duration.ofSeconds(2);

    private final List<Authenticator> ways;
    private final LoginThrottle loginThrottle;
    private final Enrolments enrolments;
    private final UserDirectory userDirectory;
    private final Audit audit;
    private final Semaphore places = new Semaphore(MAX_WAITING);
    private final Semaphore placesElsewhere = new Semaphore(MAX_ELSEWHERE);

    /// @param enrolments    of those whom a directory knows
    /// @param userDirectory of all ways together
    SignIn(
            List<Authenticator> ways,
            Enrolments enrolments,
            LoginThrottle loginThrottle,
            UserDirectory userDirectory,
            Audit audit) {
        this.ways = List.copyOf(ways);
        this.enrolments = enrolments;
        this.loginThrottle = loginThrottle;
        this.userDirectory = userDirectory;
        this.audit = audit;
    }

    public sealed interface Outcome {
        /// for the audit log
        default String word() {
            return switch (this) {
                case Welcome welcome -> Entry.OK;
                case ConfirmsOnly _ -> "confirmation-only";
                case Wrong wrong -> "wrong";
                case Wait wait -> "throttled";
                case Busy busy -> "busy";
                case Barred barred -> "refused";
                case Refused refused -> "refused";
                case Unreachable unreachable -> "unreachable";
            };
        }

        record Welcome(Account account) implements Outcome {}

        /// The password is correct, but it only confirms the identity of a user who is already signed in.
        record ConfirmsOnly(Account account) implements Outcome {}

        /// unknown user and wrong password: the same answer
        record Wrong() implements Outcome {}

        /// too many attempts, right or wrong
        record Wait(Duration left) implements Outcome {}

        /// too many are signing in at this moment
        record Busy(Duration retryAfter) implements Outcome {}

        /// The password was right, and the directory lets nobody in by it for now.
        record Barred(Bar bar) implements Outcome {}

        /// The password was right, and still nobody may come in by it.
        /// @param word for pages, which have sentences of their own
        /// @param why  a sentence with the next step
        record Refused(String word, String why) implements Outcome {}

        /// nobody could be asked who may know this user
        record Unreachable() implements Outcome {}
    }

    /// @param typed    the name, with any case and blanks around it
    /// @param password as typed
    public Outcome attempt(String typed, String password, RequestHead asked) throws InterruptedException {
        String name = typed.strip();
        Outcome outcome = attempt(name, password, asked.remote());
        // a name nobody has may be a password in the wrong field
        String who = outcome instanceof Outcome.Welcome(var account)
                ? account.user().value()
                : Credentials.user(name)
                        .filter(it -> userDirectory.find(it).isPresent())
                        .map(UserId::value)
                        .orElse("");
        audit.note(Entry.of(What.SIGN_IN, who, outcome.word()).asked(asked));
        return outcome;
    }

    /// Somebody who proved elsewhere who they are.
    /// @param refreshToken sealed
    Enrolled vouched(Claims claims, Optional<String> refreshToken, RequestHead asked) throws InterruptedException {
        String by = claims.subject().provider().value();
        String from = asked.remote().getHostAddress();
        Enrolled enrolled = enrol(claims, refreshToken);
        switch (enrolled) {
            case Enrolled.As(var account) -> {
                LOG.info("signed in user={} from={} by={}", account.user(), from, by);
                audit.note(Entry.of(What.SIGN_IN, account.user(), Entry.OK).asked(asked));
            }
            case Enrolled.Refused(var word, var why) -> {
                LOG.warn("sign-in refused user={} from={} by={} cause={}", shown(claims.username()), from, by, why);
                note(new Outcome.Refused(word, why), asked);
            }
        }
        return enrolled;
    }

    /// Nobody was proved to be anybody.
    void failed(boolean unreachable, RequestHead asked) {
        note(unreachable ? new Outcome.Unreachable() : new Outcome.Wrong(), asked);
    }

    private void note(Outcome outcome, RequestHead asked) {
        audit.note(Entry.of(What.SIGN_IN, "", outcome.word()).asked(asked));
    }

    private Outcome attempt(String name, String password, InetAddress from) throws InterruptedException {
        if (name.isEmpty() || name.length() > MAX_NAME || password.isEmpty() || password.length() > MAX_PASSWORD)
            return new Outcome.Wrong();
        Optional<Duration> wait = loginThrottle.attempt(name, from);
        if (wait.isPresent()) {
            LOG.warn(
                    "sign-in throttled user={} from={} wait_ms={}",
                    shown(name),
                    from.getHostAddress(),
                    wait.get().toMillis());
            return new Outcome.Wait(wait.get());
        }
        if (!places.tryAcquire()) return new Outcome.Busy(WHEN_BUSY);
        try {
            return ask(new Credentials(name, password), from);
        } finally {
            places.release();
        }
    }

    private Outcome ask(Credentials credentials, InetAddress from) throws InterruptedException {
        boolean silent = false;
        for (Authenticator way : ways) {
            switch (verdict(way, credentials)) {
                case Verdict.Known(var account) -> {
                    return welcome(account, credentials, way, from);
                }
                case Verdict.ConfirmsOnly(var account) -> {
                    loginThrottle.succeeded(credentials.name(), from);
                    return new Outcome.ConfirmsOnly(account);
                }
                case Verdict.Vouched(var claims) -> {
                    return switch (enrol(claims, Optional.empty())) {
                        case Enrolled.As(var account) -> welcome(account, credentials, way, from);
                        case Enrolled.Refused(var word, var why) -> {
                            refused(credentials, way, from, why);
                            yield new Outcome.Refused(word, why);
                        }
                    };
                }
                case Verdict.Challenge(var reason) -> {
                    refused(credentials, way, from, reason);
                    return new Outcome.Wrong();
                }
                case Verdict.Barred(var bar, var reason) -> {
                    refused(credentials, way, from, reason);
                    return new Outcome.Barred(bar);
                }
                case Verdict.Unreachable(var reason) -> {
                    refused(credentials, way, from, reason);
                    silent = true;
                }
                case Verdict.NotMine() -> {}
            }
        }
        if (silent) return new Outcome.Unreachable();
        LOG.warn("sign-in refused user={} from={} cause=unknown", shown(credentials.name()), from.getHostAddress());
        return new Outcome.Wrong();
    }

    private Verdict verdict(Authenticator way, Credentials credentials) throws InterruptedException {
        if (!(way instanceof PasswordProvider)) return way.authenticate(credentials);
        if (!placesElsewhere.tryAcquire())
            return new Verdict.Unreachable(MAX_ELSEWHERE + " sign-ins are already waiting for identity providers");
        try {
            return way.authenticate(credentials);
        } finally {
            placesElsewhere.release();
        }
    }

    private Enrolled enrol(Claims claims, Optional<String> refreshToken) throws InterruptedException {
        try {
            return enrolments.enrol(claims, refreshToken);
        } catch (IOException disk) {
            LOG.error("could not save a new user's account user={}", shown(claims.username()), disk);
            return new Enrolled.Refused("Your account could not be saved. Contact an administrator.");
        }
    }

    private Outcome welcome(Account account, Credentials credentials, Authenticator way, InetAddress from) {
        loginThrottle.succeeded(credentials.name(), from);
        LOG.info("signed in user={} from={} by={}", account.user(), from.getHostAddress(), way.name());
        return new Outcome.Welcome(account);
    }

    private static void refused(Credentials credentials, Authenticator way, InetAddress from, String why) {
        LOG.warn(
                "sign-in refused user={} from={} by={} cause={}",
                shown(credentials.name()),
                from.getHostAddress(),
                way.name(),
                why);
    }

    /// what can be nobody's name may be a password in the wrong field
    private static String shown(String name) {
        return Credentials.user(name).map(UserId::value).orElse("?");
    }
}
