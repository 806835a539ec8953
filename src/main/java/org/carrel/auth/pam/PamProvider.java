package org.carrel.auth.pam;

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
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;

/// People with an account of the machine, and whoever else its PAM lets in.
///
/// They are known by the account's name: PAM has nothing better, and uids of local accounts differ between machines.
public final class PamProvider implements PasswordProvider {
    /// Half of those who may be signing in at once: while PAM is slow, the users file still lets people in.
    private static final int AT_ONCE = 32;
    /// Name services that begin anew know nobody for a moment.
    private static final Duration GONE_AFTER = Duration.ofMinutes(10);

    private final ProviderId id;
    private final PamProcess process;
    private final InstantSource time;
    private final Semaphore places = new Semaphore(AT_ONCE);
    /// accounts of users here that aren't found, and since when
    private final Map<String, Instant> missing = new ConcurrentHashMap<>();

    /// @param process closed by whoever opened it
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
        if (credentials.password().isEmpty()) return new Verdict.Challenge("no password");
        if (!isName(credentials.name()) || credentials.password().indexOf('\0') >= 0) return new Verdict.NotMine();
        if (!places.tryAcquire()) return new Verdict.Unreachable(AT_ONCE + " sign-ins are already waiting for PAM");
        try {
            PamAnswer answer = ask(credentials.name(), Optional.of(credentials.password()));
            return switch (answer.outcome()) {
                case OPEN -> new Verdict.Vouched(claims(answer));
                case REFUSED -> answer.isKnown() ? new Verdict.Challenge(answer.why()) : new Verdict.NotMine();
                case PASSWORD_EXPIRED -> new Verdict.Barred(Bar.PASSWORD, answer.why());
                case CLOSED -> new Verdict.Barred(Bar.ACCOUNT, answer.why());
                case OF_THE_SYSTEM -> new Verdict.NotMine();
                case UNAVAILABLE -> new Verdict.Unreachable(answer.why());
            };
        } finally {
            places.release();
        }
    }

    /// A password that has expired since shuts nobody out who is in.
    @Override
    public Status find(Subject subject, Optional<String> refreshToken) throws InterruptedException {
        String name = URLDecoder.decode(subject.id(), StandardCharsets.UTF_8);
        PamAnswer answer = ask(name, Optional.empty());
        if (answer.outcome() == PamOutcome.UNAVAILABLE) return new Status.Unreachable(answer.why());
        boolean open = answer.outcome() == PamOutcome.OPEN || answer.outcome() == PamOutcome.PASSWORD_EXPIRED;
        // another spelling is another account
        if (!answer.name().equals(name) || (!open && !answer.isKnown())) return gone(name);
        missing.remove(name);
        return open ? new Status.Active(claims(answer), Optional.empty()) : new Status.Disabled(answer.why());
    }

    private Status gone(String name) {
        Instant since = missing.computeIfAbsent(name, _ -> time.instant());
        return since.plus(GONE_AFTER).isAfter(time.instant())
                ? new Status.Unreachable("the system account " + name + " cannot be found at the moment")
                : new Status.Disabled("the system account " + name + " no longer exists");
    }

    @Override
    public List<String> faults() throws InterruptedException {
        PamAnswer answer = ask("carrel-nobody", Optional.empty());
        return answer.outcome() == PamOutcome.UNAVAILABLE
                ? List.of(answer.why())
                : process.service().codes().stream().toList();
    }

    @Override
    public Told tell(String name) throws InterruptedException {
        if (!isName(name)) return new Told.Nobody();
        PamAnswer answer = ask(name, Optional.empty());
        return switch (answer.outcome()) {
            case OPEN -> new Told.Somebody(claims(answer), Optional.empty());
            case REFUSED, PASSWORD_EXPIRED, CLOSED ->
                answer.isKnown() ? new Told.Somebody(claims(answer), Optional.of(answer.why())) : new Told.Nobody();
            case OF_THE_SYSTEM, UNAVAILABLE -> new Told.Untold(answer.why());
        };
    }

    private PamAnswer ask(String name, Optional<String> password) throws InterruptedException {
        try {
            return process.ask(new PamQuestion(name, password));
        } catch (IOException silent) {
            return PamAnswer.unavailable(name, String.valueOf(silent.getMessage()));
        }
    }

    private Claims claims(PamAnswer answer) {
        return new Claims(new Subject(id, encoded(answer.name())), answer.name(), answer.groups());
    }

    /// Modules make paths and lines of names.
    private static boolean isName(String name) {
        return name.chars().noneMatch(c -> c <= ' ' || c == 0x7f || c == ':' || c == '/')
                && encoded(name).length() <= Subject.ID_MOST;
    }

    /// As it is, where it is of letters and digits.
    private static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }
}
