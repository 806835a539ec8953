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

/// Checks the users of one identity provider, one at a time. Users who are disabled at the provider are suspended in
/// Carrel, and group changes are applied. An unreachable provider does not affect its users until the outage has lasted
/// a day.
final class ProviderUserChecks {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderUserChecks.class);
    static final Duration CHECK_INTERVAL = Duration.ofMinutes(15);
    static final Duration MAX_OUTAGE = Duration.ofDays(1);
    /// A round stops after this many failed lookups in a row, because the remaining lookups would probably time out
    /// too.
    static final int MAX_CONSECUTIVE_FAILURES = 3;

    private final ProviderId provider;
    private final SubjectLookup lookup;
    private final UserRegistry registry;
    private final ProviderEnrolments enrolments;
    private final InstantSource clock;
    private final Map<UserId, Instant> lastSuccess = new ConcurrentHashMap<>();
    private final Map<UserId, Instant> lastFailure = new HashMap<>();
    private final Set<UserId> inProgress = ConcurrentHashMap.newKeySet();
    private final RefusalCounts refusals = new RefusalCounts();
    private volatile Optional<Outage> outage = Optional.empty();

    record Outage(Instant since, String reason) {}

    ProviderUserChecks(
            ProviderId provider,
            SubjectLookup lookup,
            UserRegistry registry,
            ProviderEnrolments enrolments,
            InstantSource clock) {
        this.provider = provider;
        this.lookup = lookup;
        this.registry = registry;
        this.enrolments = enrolments;
        this.clock = clock;
    }

    /// Returns the current outage, or empty if the provider is responding.
    Optional<Outage> outage() {
        return outage;
    }

    /// Checks the users whose last successful check was at least 15 minutes ago.
    /// @param assignedUsers selects the users that this node has to check
    void checkDueUsers(Predicate<RegisteredUser> assignedUsers) throws IOException, InterruptedException {
        Map<UserId, RegisteredUser> all = registry.list().stream()
                .filter(user -> user.subject().map(Subject::provider).equals(Optional.of(provider)))
                .filter(assignedUsers)
                .collect(Collectors.toMap(RegisteredUser::user, user -> user));
        lastSuccess.keySet().retainAll(all.keySet());
        lastFailure.keySet().retainAll(all.keySet());
        refusals.retain(all.keySet());
        Instant due = clock.instant().minus(CHECK_INTERVAL);
        List<RegisteredUser> dueUsers = new ArrayList<>(all.values());
        dueUsers.removeIf(
                user -> lastSuccess.getOrDefault(user.user(), Instant.MIN).isAfter(due));
        // Users whose lookup failed go last, so that a lookup that always fails does not block the others.
        dueUsers.sort(Comparator.comparing(user -> lastFailure.getOrDefault(user.user(), Instant.MIN)));
        boolean responded = false;
        int failures = 0;
        String reason = "";
        for (RegisteredUser user : dueUsers) {
            Optional<Status> status = check(user.user());
            if (status.isEmpty()) continue;
            if (status.get() instanceof Status.Unreachable unreachable) {
                reason = unreachable.reason();
                lastFailure.put(user.user(), clock.instant());
                if (++failures == MAX_CONSECUTIVE_FAILURES) break;
                continue;
            }
            responded = true;
            failures = 0;
        }
        if (responded) outage = Optional.empty();
        else if (failures > 0) recordOutage(reason, dueUsers);
    }

    /// Checks one user's status at the identity provider. Checks of the same user never overlap, because both would
    /// send the same refresh token. Many providers sign the user out if a refresh token is used twice.
    /// @return empty if a check is already in progress, or if the user no longer belongs to this provider
    Optional<Status> check(UserId name) throws IOException, InterruptedException {
        if (!inProgress.add(name)) return Optional.empty();
        try {
            // Read the user again, because the previous check may have replaced the refresh token.
            Optional<RegisteredUser> user = registry.user(name).filter(it -> !it.isRemoved());
            Optional<Subject> subject = user.flatMap(RegisteredUser::subject)
                    .filter(it -> it.provider().equals(provider));
            if (subject.isEmpty()) return Optional.empty();
            Status status = refusals.interpret(
                    name, lookup.find(subject.get(), user.get().provided().refreshToken()));
            if (applyStatus(user.get(), status)) lastSuccess.put(name, clock.instant());
            return Optional.of(status);
        } finally {
            inProgress.remove(name);
        }
    }

    /// Applies the status to the user.
    /// @return false if the lookup failed, or if the user changed during the lookup and the status may be stale
    private boolean applyStatus(RegisteredUser user, Status status) throws IOException, InterruptedException {
        return switch (status) {
            case Status.Active(var claims, var refreshToken, var _) -> renew(user, claims, refreshToken);
            case Status.Disabled(var reason) -> suspend(user, reason);
            case Status.SignInRequired(var reason) -> suspend(user, Provided.SIGN_IN_REQUIRED + reason);
            case Status.Unknown() -> true;
            case Status.Unreachable _, Status.Refused _ -> false;
        };
    }

    /// Stores the user's new claims and refresh token.
    ///
    /// If an administrator changes the user concurrently, the update is retried, because only the new refresh token
    /// may still work. If a concurrent sign-in has stored newer data, the update is dropped.
    private boolean renew(RegisteredUser original, Claims claims, Optional<String> refreshToken)
            throws IOException, InterruptedException {
        Optional<RegisteredUser> user = Optional.of(original);
        while (user.isPresent() && user.get().provided().equals(original.provided())) {
            if (change(user.get(), enrolments.provided(user.get(), claims, refreshToken))) {
                registry.profiles().recordProvided(original.id(), claims.author());
                return true;
            }
            user = registry.user(original.user()).filter(it -> !it.isRemoved());
        }
        return false;
    }

    private void recordOutage(String reason, List<RegisteredUser> dueUsers) throws IOException, InterruptedException {
        Instant since = outage.map(Outage::since).orElseGet(clock::instant);
        if (outage.isEmpty()) LOG.warn("identity provider not responding provider={} cause=\"{}\"", provider, reason);
        outage = Optional.of(new Outage(since, reason));
        if (clock.instant().isBefore(since.plus(MAX_OUTAGE))) return;
        for (RegisteredUser user : dueUsers) suspend(user, provider + " has not responded for a day");
    }

    private boolean suspend(RegisteredUser user, String reason) throws IOException, InterruptedException {
        if (user.provided().suspensionReason().isPresent()) return true;
        LOG.info(
                "suspended a user because the identity provider did not"
                        + " confirm the account user={} provider={} cause=\"{}\"",
                user.user(),
                provider,
                reason);
        return change(user, user.provided().suspended(reason, registry.writer()));
    }

    private boolean change(RegisteredUser user, Provided now) throws IOException, InterruptedException {
        return now.equals(user.provided()) || registry.replace(Optional.of(user), user.with(now));
    }
}
