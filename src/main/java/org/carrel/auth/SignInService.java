package org.carrel.auth;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.Authenticator.Restriction;
import org.carrel.auth.Authenticator.Verdict;
import org.carrel.auth.Enrolments.Enrolled;
import org.carrel.base.audit.Audit;
import org.carrel.base.audit.Audit.Entry;
import org.carrel.base.audit.Audit.EventType;
import org.carrel.base.http.Request;
import org.carrel.base.http.RequestHead;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Signs users in by trying each authenticator in order, and throttles password guessing. The methods block, so call
/// them only on virtual threads. A password can wait for minutes in the [SignInQueue].
public final class SignInService {
    private static final Logger LOG = LoggerFactory.getLogger(SignInService.class);
    private static final int MAX_NAME_LENGTH = 256;
    private static final int MAX_PASSWORD_LENGTH = 1024;
    /// The maximum number of checks that may wait for identity providers. The other half of the running checks
    /// stays free, so that a slow provider cannot block the users in the users file.
    static final int MAX_WAITING_FOR_PROVIDERS = SignInQueue.MAX_RUNNING / 2;
    /// How long a further check waits for one of those checks to end. A provider that works responds in this time.
    private static final Duration PROVIDER_PERMIT_TIMEOUT = Duration.ofSeconds(2);

    private final List<Authenticator> authenticators;
    private final LoginThrottle loginThrottle;
    private final Enrolments enrolments;
    private final UserDirectory userDirectory;
    private final Consumer<UserId> onSignIn;
    private final Audit audit;
    private final SignInQueue queue;
    private final Semaphore providerPermits = new Semaphore(MAX_WAITING_FOR_PROVIDERS, true);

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
        queue = new SignInQueue(loginThrottle, SignInQueue.MAX_WAITING, SignInQueue.TIMEOUT);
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

        /// There have been too many wrong passwords, so the password was not checked.
        record Throttled(Duration remaining) implements Outcome {}

        /// The password was not checked, because the queue was full, the wait was too long or the client left.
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
    public Outcome attempt(String enteredName, String password, Request request) throws InterruptedException {
        String name = enteredName.strip();
        Outcome outcome = check(name, password, request);
        // An unknown name is not recorded, because it may be a password that was typed into the wrong field.
        String who = outcome instanceof Outcome.Success(var account)
                ? account.user().value()
                : Credentials.user(name)
                        .filter(it -> userDirectory.find(it).isPresent())
                        .map(UserId::value)
                        .orElse("");
        audit.note(Entry.of(EventType.SIGN_IN, who, outcome.word()).withRequest(request.head()));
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

    private Outcome check(String name, String password, Request request) throws InterruptedException {
        if (name.isEmpty()
                || name.length() > MAX_NAME_LENGTH
                || password.isEmpty()
                || password.length() > MAX_PASSWORD_LENGTH) return new Outcome.InvalidCredentials();
        InetAddress from = request.head().remote();
        Outcome outcome =
                queue.run(name, from, request::isAbandoned, () -> authenticate(new Credentials(name, password), from));
        if (outcome instanceof Outcome.Throttled(var wait))
            LOG.warn(
                    "sign-in throttled user={} from={} wait_ms={}",
                    nameForLog(name),
                    from.getHostAddress(),
                    wait.toMillis());
        return outcome;
    }

    private Outcome authenticate(Credentials credentials, InetAddress from) throws InterruptedException {
        boolean anyUnreachable = false;
        boolean isWrongForAlias = false;
        boolean mayBeWrong = false;
        for (Authenticator authenticator : authenticators) {
            Duration permitTimeout = anyUnreachable ? Duration.ZERO : PROVIDER_PERMIT_TIMEOUT;
            switch (authenticateWith(authenticator, credentials, permitTimeout)) {
                case Verdict.Authenticated(var account) -> {
                    forgiveFailures(account, credentials, from);
                    return completeSignIn(account, authenticator, from);
                }
                case Verdict.ConfirmsOnly(var account) -> {
                    forgiveFailures(account, credentials, from);
                    return new Outcome.ConfirmsOnly(account);
                }
                case Verdict.ExternallyAuthenticated(var claims) -> {
                    return switch (enrol(claims, Optional.empty())) {
                        case Enrolled.Accepted(var account) -> {
                            loginThrottle.resetUser(credentials.name());
                            if (!isWrongForAlias) loginThrottle.forgive(credentials.name(), from);
                            yield completeSignIn(account, authenticator, from);
                        }
                        case Enrolled.Refused(var word, var reason) -> {
                            logRefusal(credentials.name(), authenticator.name(), from, reason);
                            yield new Outcome.Refused(word, reason);
                        }
                    };
                }
                case Verdict.Rejected(var reason) -> {
                    loginThrottle.failed(credentials.name(), from);
                    logRefusal(credentials.name(), authenticator.name(), from, reason);
                    return new Outcome.InvalidCredentials();
                }
                case Verdict.Blocked(var bar, var reason) -> {
                    logRefusal(credentials.name(), authenticator.name(), from, reason);
                    return new Outcome.Blocked(bar);
                }
                case Verdict.Unreachable(var reason, var mayHaveChecked) -> {
                    logRefusal(credentials.name(), authenticator.name(), from, reason);
                    anyUnreachable = true;
                    if (mayHaveChecked) mayBeWrong = true;
                }
                case Verdict.WrongForAlias() -> isWrongForAlias = true;
                case Verdict.UnknownUser() -> {}
            }
        }
        // An attempt during an outage is free only if nobody has checked the password.
        if (isWrongForAlias || mayBeWrong || !anyUnreachable) loginThrottle.failed(credentials.name(), from);
        if (anyUnreachable) return new Outcome.Unreachable();
        LOG.warn(
                "sign-in refused user={} from={} cause=unknown", nameForLog(credentials.name()), from.getHostAddress());
        return new Outcome.InvalidCredentials();
    }

    private Verdict authenticateWith(Authenticator authenticator, Credentials credentials, Duration permitTimeout)
            throws InterruptedException {
        if (!(authenticator instanceof PasswordProvider)) return authenticator.authenticate(credentials);
        if (!providerPermits.tryAcquire(permitTimeout.toNanos(), TimeUnit.NANOSECONDS))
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

    /// An alias is an email address from a class list. Another person may use the same address as a name at an
    /// identity provider, so the earlier wrong passwords may have been guesses at that person's password.
    private void forgiveFailures(Account local, Credentials credentials, InetAddress from) {
        boolean isAlias = !credentials.user().equals(Optional.of(local.user()));
        if (!isAlias) loginThrottle.resetUser(credentials.name());
        if (!isAlias || authenticators.stream().noneMatch(PasswordProvider.class::isInstance))
            loginThrottle.forgive(credentials.name(), from);
    }

    private Outcome completeSignIn(Account account, Authenticator authenticator, InetAddress from) {
        LOG.info("signed in user={} from={} by={}", account.user(), from.getHostAddress(), authenticator.name());
        loginThrottle.signedIn(from);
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
