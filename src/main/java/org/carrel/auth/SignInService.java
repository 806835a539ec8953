package org.carrel.auth;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.Authenticator.Restriction;
import org.carrel.auth.Authenticator.Verdict;
import org.carrel.auth.Enrolments.Enrolled;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Signs users in by trying each authenticator in order, and throttles password guessing. The methods block, so call
/// them only on virtual threads.
public final class SignInService {
    private static final Logger LOG = LoggerFactory.getLogger(SignInService.class);
    private static final int MAX_NAME_LENGTH = 256;
    private static final int MAX_PASSWORD_LENGTH = 1024;
    private static final int MAX_WAITING = 64;
    /// The maximum number of sign-ins that may wait for identity providers. The other half of `MAX_WAITING` stays
    /// free, so that a slow provider cannot block the users in the users file.
    static final int MAX_WAITING_FOR_PROVIDERS = MAX_WAITING / 2;

    private static final Duration BUSY_RETRY_DELAY = Duration.ofSeconds(2);

    private final List<Authenticator> authenticators;
    private final LoginThrottle loginThrottle;
    private final Enrolments enrolments;
    private final UserDirectory userDirectory;
    private final Consumer<UserId> onSignIn;
    private final Audit audit;
    private final Semaphore permits = new Semaphore(MAX_WAITING);
    private final Semaphore providerPermits = new Semaphore(MAX_WAITING_FOR_PROVIDERS);

    /// @param enrolments registers the users whom an identity provider has authenticated
    /// @param userDirectory contains the users of all authenticators
    SignInService(
            List<Authenticator> authenticators,
            Enrolments enrolments,
            LoginThrottle loginThrottle,
            UserDirectory userDirectory,
            Consumer<UserId> onSignIn,
            Audit audit) {
        this.authenticators = List.copyOf(authenticators);
        this.enrolments = enrolments;
        this.loginThrottle = loginThrottle;
        this.userDirectory = userDirectory;
        this.onSignIn = onSignIn;
        this.audit = audit;
    }

    public sealed interface Outcome {
        /// Returns the name of this outcome in the audit log.
        default String word() {
            return switch (this) {
                case Success welcome -> Entry.OK;
                case ConfirmsOnly _ -> "confirmation-only";
                case InvalidCredentials wrong -> "wrong";
                case Throttled wait -> "throttled";
                case Busy busy -> "busy";
                case Blocked barred -> "refused";
                case Refused refused -> "refused";
                case Unreachable unreachable -> "unreachable";
            };
        }

        record Success(Account account) implements Outcome {}

        /// The password is correct, but it only confirms the identity of a user who is already signed in.
        record ConfirmsOnly(Account account) implements Outcome {}

        /// The user is unknown or the password is wrong. The two cases are deliberately indistinguishable.
        record InvalidCredentials() implements Outcome {}

        /// There have been too many attempts, so the password was not checked.
        record Throttled(Duration remaining) implements Outcome {}

        /// Too many sign-ins are in progress.
        record Busy(Duration retryAfter) implements Outcome {}

        /// The password is correct, but the identity provider currently blocks the account or the password.
        record Blocked(Restriction bar) implements Outcome {}

        /// The password is correct, but Carrel does not admit the user.
        /// @param word identifies the reason, so that a page can show its own message
        /// @param reason a message that tells the user what to do next
        record Refused(String word, String reason) implements Outcome {}

        /// An identity provider that may know this user could not be reached.
        record Unreachable() implements Outcome {}
    }

    /// Checks a user name and password, and records the attempt in the audit log.
    /// @param enteredName the user name as entered, in any case and possibly with surrounding whitespace
    public Outcome attempt(String enteredName, String password, RequestHead request) throws InterruptedException {
        String name = enteredName.strip();
        Outcome outcome = attempt(name, password, request.remote());
        // An unknown name is not recorded, because it may be a password that was typed into the wrong field.
        String who = outcome instanceof Outcome.Success(var account)
                ? account.user().value()
                : Credentials.user(name)
                        .filter(it -> userDirectory.find(it).isPresent())
                        .map(UserId::value)
                        .orElse("");
        audit.note(Entry.of(EventType.SIGN_IN, who, outcome.word()).withRequest(request));
        return outcome;
    }

    /// Signs in a user whom an identity provider has already authenticated.
    /// @param refreshToken the encrypted refresh token
    Enrolled acceptClaims(Claims claims, Optional<String> refreshToken, RequestHead request)
            throws InterruptedException {
        String by = claims.subject().provider().value();
        String from = request.remote().getHostAddress();
        Enrolled enrolled = enrol(claims, refreshToken);
        switch (enrolled) {
            case Enrolled.Accepted(var account) -> {
                LOG.info("signed in user={} from={} by={}", account.user(), from, by);
                audit.note(Entry.of(EventType.SIGN_IN, account.user(), Entry.OK).withRequest(request));
            }
            case Enrolled.Refused(var word, var reason) -> {
                logRefusal(claims.username(), by, request.remote(), reason);
                auditOutcome(new Outcome.Refused(word, reason), request);
            }
        }
        return enrolled;
    }

    /// Records a sign-in that failed before any user was identified.
    void auditFailure(boolean unreachable, RequestHead request) {
        auditOutcome(unreachable ? new Outcome.Unreachable() : new Outcome.InvalidCredentials(), request);
    }

    private void auditOutcome(Outcome outcome, RequestHead request) {
        audit.note(Entry.of(EventType.SIGN_IN, "", outcome.word()).withRequest(request));
    }

    private Outcome attempt(String name, String password, InetAddress from) throws InterruptedException {
        if (name.isEmpty()
                || name.length() > MAX_NAME_LENGTH
                || password.isEmpty()
                || password.length() > MAX_PASSWORD_LENGTH) return new Outcome.InvalidCredentials();
        Optional<Duration> wait = loginThrottle.attempt(name, from);
        if (wait.isPresent()) {
            LOG.warn(
                    "sign-in throttled user={} from={} wait_ms={}",
                    nameForLog(name),
                    from.getHostAddress(),
                    wait.get().toMillis());
            return new Outcome.Throttled(wait.get());
        }
        if (!permits.tryAcquire()) return new Outcome.Busy(BUSY_RETRY_DELAY);
        try {
            return authenticate(new Credentials(name, password), from);
        } finally {
            permits.release();
        }
    }

    private Outcome authenticate(Credentials credentials, InetAddress from) throws InterruptedException {
        boolean anyUnreachable = false;
        for (Authenticator authenticator : authenticators) {
            switch (authenticateWith(authenticator, credentials)) {
                case Verdict.Authenticated(var account) -> {
                    refundAttempt(account, credentials, from);
                    return completeSignIn(account, authenticator, from);
                }
                case Verdict.ConfirmsOnly(var account) -> {
                    refundAttempt(account, credentials, from);
                    return new Outcome.ConfirmsOnly(account);
                }
                case Verdict.ExternallyAuthenticated(var claims) -> {
                    return switch (enrol(claims, Optional.empty())) {
                        case Enrolled.Accepted(var account) -> {
                            loginThrottle.succeeded(credentials.name(), from);
                            yield completeSignIn(account, authenticator, from);
                        }
                        case Enrolled.Refused(var word, var reason) -> {
                            logRefusal(credentials.name(), authenticator.name(), from, reason);
                            yield new Outcome.Refused(word, reason);
                        }
                    };
                }
                case Verdict.Rejected(var reason) -> {
                    logRefusal(credentials.name(), authenticator.name(), from, reason);
                    return new Outcome.InvalidCredentials();
                }
                case Verdict.Blocked(var bar, var reason) -> {
                    logRefusal(credentials.name(), authenticator.name(), from, reason);
                    return new Outcome.Blocked(bar);
                }
                case Verdict.Unreachable(var reason) -> {
                    logRefusal(credentials.name(), authenticator.name(), from, reason);
                    anyUnreachable = true;
                }
                case Verdict.UnknownUser() -> {}
            }
        }
        if (anyUnreachable) return new Outcome.Unreachable();
        LOG.warn(
                "sign-in refused user={} from={} cause=unknown", nameForLog(credentials.name()), from.getHostAddress());
        return new Outcome.InvalidCredentials();
    }

    private Verdict authenticateWith(Authenticator authenticator, Credentials credentials) throws InterruptedException {
        if (!(authenticator instanceof PasswordProvider)) return authenticator.authenticate(credentials);
        if (!providerPermits.tryAcquire())
            return new Verdict.Unreachable(
                    MAX_WAITING_FOR_PROVIDERS + " sign-ins are already waiting for identity providers");
        try {
            return authenticator.authenticate(credentials);
        } finally {
            providerPermits.release();
        }
    }

    private Enrolled enrol(Claims claims, Optional<String> refreshToken) throws InterruptedException {
        try {
            return enrolments.enrol(claims, refreshToken);
        } catch (IOException disk) {
            LOG.error("could not save a new user's account user={}", nameForLog(claims.username()), disk);
            return new Enrolled.Refused("Your account could not be saved. Contact an administrator.");
        }
    }

    private void refundAttempt(Account local, Credentials credentials, InetAddress from) {
        if (credentials.user().equals(Optional.of(local.user()))) loginThrottle.succeeded(credentials.name(), from);
        else loginThrottle.succeededWithAlias(credentials.name(), from);
    }

    private Outcome completeSignIn(Account account, Authenticator authenticator, InetAddress from) {
        LOG.info("signed in user={} from={} by={}", account.user(), from.getHostAddress(), authenticator.name());
        onSignIn.accept(account.user());
        return new Outcome.Success(account);
    }

    private static void logRefusal(String name, String by, InetAddress from, String reason) {
        LOG.warn("sign-in refused user={} from={} by={} cause={}", nameForLog(name), from.getHostAddress(), by, reason);
    }

    /// Returns the name for logging. An invalid user name is hidden, because it may be a password that was typed
    /// into the wrong field.
    private static String nameForLog(String name) {
        return Credentials.user(name).map(UserId::value).orElse("?");
    }
}
