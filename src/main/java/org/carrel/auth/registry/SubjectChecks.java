package org.carrel.auth.registry;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.carrel.auth.SubjectLookup;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.RegisteredUser.Provided;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks one provider, a user after the other, what became of them: whoever is disabled there is out here, and new
/// groups count. From its silence nothing is concluded for a day.
final class SubjectChecks {
    private static final Logger LOG = LoggerFactory.getLogger(SubjectChecks.class);
    static final Duration EVERY = Duration.ofMinutes(15);
    static final Duration PATIENCE = Duration.ofDays(1);
    /// so many in a row of whom it tells nothing: the others would wait as long for nothing
    static final int MISSES_MOST = 3;

    private final ProviderId provider;
    private final SubjectLookup lookup;
    private final UserRegister register;
    private final ProviderEnrolments enrolments;
    private final InstantSource clock;
    private final Map<UserId, Instant> answered = new ConcurrentHashMap<>();
    private final Map<UserId, Instant> missed = new HashMap<>();
    private final Set<UserId> underWay = ConcurrentHashMap.newKeySet();
    private final RefusalCounts refusals = new RefusalCounts();
    private volatile Optional<Silence> silence = Optional.empty();

    record Silence(Instant since, String why) {}

    SubjectChecks(
            ProviderId provider,
            SubjectLookup lookup,
            UserRegister register,
            ProviderEnrolments enrolments,
            InstantSource clock) {
        this.provider = provider;
        this.lookup = lookup;
        this.register = register;
        this.enrolments = enrolments;
        this.clock = clock;
    }

    /// Since when it doesn't answer.
    Optional<Silence> silence() {
        return silence;
    }

    /// Asks about those it hasn't told of for a quarter of an hour.
    /// @param concerned whom this node asks about
    void round(Predicate<RegisteredUser> concerned) throws IOException, InterruptedException {
        Map<UserId, RegisteredUser> all = register.list().stream()
                .filter(user -> user.subject()
                        .filter(subject -> subject.provider().equals(provider))
                        .isPresent())
                .filter(concerned)
                .collect(Collectors.toMap(RegisteredUser::user, user -> user));
        answered.keySet().retainAll(all.keySet());
        missed.keySet().retainAll(all.keySet());
        refusals.retain(all.keySet());
        Instant due = clock.instant().minus(EVERY);
        List<RegisteredUser> asked = new ArrayList<>(all.values());
        asked.removeIf(user -> answered.getOrDefault(user.user(), Instant.MIN).isAfter(due));
        // one of whom it can never tell holds up nobody else
        asked.sort(Comparator.comparing(user -> missed.getOrDefault(user.user(), Instant.MIN)));
        boolean heard = false;
        int misses = 0;
        String why = "";
        for (RegisteredUser user : asked) {
            Optional<Status> status = ask(user.user());
            if (status.isEmpty()) continue;
            if (status.get() instanceof Status.Unreachable unreachable) {
                why = unreachable.why();
                missed.put(user.user(), clock.instant());
                if (++misses == MISSES_MOST) break;
                continue;
            }
            heard = true;
            misses = 0;
        }
        if (heard) silence = Optional.empty();
        else if (misses > 0) silent(why, asked);
    }

    /// Asks about one user. Never twice at once: many a provider ends a sign-in there when a refresh token is used
    /// twice.
    /// @return empty when somebody else is doing it, or the user isn't this provider's any more
    Optional<Status> ask(UserId name) throws IOException, InterruptedException {
        if (!underWay.add(name)) return Optional.empty();
        try {
            // as it is now: the last question may have brought another refresh token
            Optional<RegisteredUser> user = register.user(name).filter(it -> !it.isRemoved());
            Optional<Subject> subject = user.flatMap(RegisteredUser::subject)
                    .filter(it -> it.provider().equals(provider));
            if (subject.isEmpty()) return Optional.empty();
            Status status = refusals.interpret(
                    name, lookup.find(subject.get(), user.get().provided().refreshToken()));
            if (take(user.get(), status)) answered.put(name, clock.instant());
            return Optional.of(status);
        } finally {
            underWay.remove(name);
        }
    }

    /// @return false when the user has changed meanwhile: what was told may be older
    private boolean take(RegisteredUser user, Status status) throws IOException, InterruptedException {
        return switch (status) {
            case Status.Active(var claims, var refreshToken, var _) -> renew(user, claims, refreshToken);
            case Status.Disabled(var why) -> out(user, why);
            case Status.SignInRequired(var why) -> out(user, Provided.SIGN_IN_REQUIRED + why);
            case Status.Unknown() -> true;
            case Status.Unreachable _, Status.Refused _ -> false;
        };
    }

    /// An administrator may change the user meanwhile, and the refresh token that was used may be over. What another
    /// sign-in has brought meanwhile is newer than this.
    private boolean renew(RegisteredUser asked, Claims claims, Optional<String> refreshToken)
            throws IOException, InterruptedException {
        Optional<RegisteredUser> user = Optional.of(asked);
        while (user.isPresent() && user.get().provided().equals(asked.provided())) {
            if (change(user.get(), enrolments.provided(user.get(), claims, refreshToken))) return true;
            user = register.user(asked.user()).filter(it -> !it.isRemoved());
        }
        return false;
    }

    private void silent(String why, List<RegisteredUser> asked) throws IOException, InterruptedException {
        Instant since = silence.map(Silence::since).orElseGet(clock::instant);
        if (silence.isEmpty()) LOG.warn("identity provider not responding provider={} cause=\"{}\"", provider, why);
        silence = Optional.of(new Silence(since, why));
        if (clock.instant().isBefore(since.plus(PATIENCE))) return;
        for (RegisteredUser user : asked) out(user, provider + " has not responded for a day");
    }

    private boolean out(RegisteredUser user, String why) throws IOException, InterruptedException {
        if (user.provided().out().isPresent()) return true;
        LOG.info(
                "suspended a user because the identity provider did not"
                        + " confirm the account user={} provider={} cause=\"{}\"",
                user.user(),
                provider,
                why);
        return change(user, user.provided().suspended(why, register.writer()));
    }

    private boolean change(RegisteredUser user, Provided now) throws IOException, InterruptedException {
        return now.equals(user.provided()) || register.replace(Optional.of(user), user.with(now));
    }
}
