package org.carrel.auth.pam.client;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.carrel.auth.PasswordProvider;
import org.carrel.auth.pam.PamOutcome;
import org.carrel.auth.pam.PamRequest;
import org.carrel.auth.pam.PamResponse;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;

/// Authenticates the machine's local accounts, and any other users whom PAM accepts.
///
/// Users are identified by account name, because PAM has no better identifier and local UIDs differ between machines.
public final class PamProvider implements PasswordProvider {
    /// PAM may use only half of Carrel's capacity for concurrent sign-ins. If PAM is slow, the other half stays
    /// free for the users in the users file.
    private static final int MAX_CONCURRENT_SIGN_INS = 32;
    /// How long a system account must be missing before it counts as deleted. A name service that is restarting
    /// briefly reports all accounts as missing.
    private static final Duration MISSING_GRACE_PERIOD = Duration.ofMinutes(10);

    private final ProviderId id;
    private final PamProcess process;
    private final InstantSource time;
    private final Semaphore permits = new Semaphore(MAX_CONCURRENT_SIGN_INS);
    /// For each user whose account cannot be found, the time of the first failed lookup.
    private final Map<String, Instant> missingSince = new ConcurrentHashMap<>();

    /// @param process the helper process, which the caller must close
    public PamProvider(ProviderId id, PamProcess process, InstantSource time) {
        this.id = id;
        this.process = process;
        this.time = time;
    }

    @Override
    public ProviderId id() {
        return id;
    }

    @Override
    public Verdict authenticate(Credentials credentials) throws InterruptedException {
        if (credentials.password().isEmpty()) return new Verdict.Rejected("no password");
        if (!isSafeName(credentials.name()) || credentials.password().indexOf('\0') >= 0)
            return new Verdict.UnknownUser();
        if (!permits.tryAcquire())
            return new Verdict.Unreachable(MAX_CONCURRENT_SIGN_INS + " sign-ins are already waiting for PAM");
        try {
            PamResponse response = callPam(credentials.name(), Optional.of(credentials.password()));
            return switch (response.outcome()) {
                case OPEN -> new Verdict.ExternallyAuthenticated(claims(response));
                case REFUSED ->
                    response.isKnown() ? new Verdict.Rejected(response.reason()) : new Verdict.UnknownUser();
                case PASSWORD_EXPIRED -> new Verdict.Blocked(Restriction.PASSWORD, response.reason());
                case CLOSED -> new Verdict.Blocked(Restriction.ACCOUNT, response.reason());
                case OF_THE_SYSTEM -> new Verdict.UnknownUser();
                // One module may have rejected the password before the next module failed.
                case UNAVAILABLE -> new Verdict.Unreachable(response.reason(), true);
            };
        } finally {
            permits.release();
        }
    }

    /// An expired password does not disable a user who is already signed in.
    @Override
    public Status find(Subject subject, Optional<String> refreshToken) throws InterruptedException {
        String name = URLDecoder.decode(subject.id(), StandardCharsets.UTF_8);
        PamResponse response = callPam(name, Optional.empty());
        if (response.outcome() == PamOutcome.UNAVAILABLE) return new Status.Unreachable(response.reason());
        boolean active = response.outcome() == PamOutcome.OPEN || response.outcome() == PamOutcome.PASSWORD_EXPIRED;
        // A name with a different spelling belongs to a different account.
        if (!response.name().equals(name) || (!active && !response.isKnown())) return missingAccountStatus(name);
        missingSince.remove(name);
        return active ? new Status.Active(claims(response), Optional.empty()) : new Status.Disabled(response.reason());
    }

    private Status missingAccountStatus(String name) {
        Instant since = missingSince.computeIfAbsent(name, _ -> time.instant());
        return since.plus(MISSING_GRACE_PERIOD).isAfter(time.instant())
                ? new Status.Unreachable("the system account " + name + " cannot be found at the moment")
                : new Status.Disabled("the system account " + name + " no longer exists");
    }

    @Override
    public List<String> findProblems() throws InterruptedException {
        PamResponse response = callPam("carrel-nobody", Optional.empty());
        return response.outcome() == PamOutcome.UNAVAILABLE
                ? List.of(response.reason())
                : PamOtpModules.problem(process.service()).stream().toList();
    }

    @Override
    public UserLookup lookUpUser(String name) throws InterruptedException {
        if (!isSafeName(name)) return new UserLookup.NotFound();
        PamResponse response = callPam(name, Optional.empty());
        return switch (response.outcome()) {
            case OPEN -> new UserLookup.Found(claims(response), Optional.empty());
            case REFUSED, PASSWORD_EXPIRED, CLOSED ->
                response.isKnown()
                        ? new UserLookup.Found(claims(response), Optional.of(response.reason()))
                        : new UserLookup.NotFound();
            case OF_THE_SYSTEM, UNAVAILABLE -> new UserLookup.Unavailable(response.reason());
        };
    }

    private PamResponse callPam(String name, Optional<String> password) throws InterruptedException {
        try {
            return process.call(new PamRequest(name, password));
        } catch (IOException failure) {
            return PamResponse.unavailable(name, String.valueOf(failure.getMessage()));
        }
    }

    private Claims claims(PamResponse response) {
        return new Claims(new Subject(id, encoded(response.name())), response.name(), response.groups());
    }

    /// Returns whether the name is safe to pass to PAM modules, which use names in file paths and in lines of text.
    private static boolean isSafeName(String name) {
        return name.chars().noneMatch(c -> c <= ' ' || c == 0x7f || c == ':' || c == '/')
                && encoded(name).length() <= Subject.MAX_ID_LENGTH;
    }

    /// URL-encodes the name, which leaves ASCII letters and digits unchanged.
    private static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }
}
