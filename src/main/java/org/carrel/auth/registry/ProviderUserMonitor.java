package org.carrel.auth.registry;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.auth.SubjectLookup;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;

/// Periodically checks the status of users at their identity providers. Each provider has its own thread, so that a
/// slow provider does not delay the others.
public final class ProviderUserMonitor implements AlertSource, AutoCloseable {
    private static final AlertType PROVIDER_DOWN = AlertType.error(
                    "users.provider-down",
                    "the identity provider {provider} has not responded since {since}: {cause}",
                    "restore the connection to the identity provider. Until then, the provider's users cannot"
                            + " sign in. Users who are already signed in stay signed in for one day")
            .per("provider")
            .clusterWide();

    private static final Duration POLL_INTERVAL = Duration.ofMinutes(1);

    private final Map<ProviderId, ProviderUserChecks> checks;
    private final List<Loop> loops = new ArrayList<>();

    /// @param assignedUsers selects the users that this node currently has to check. Each user is assigned to one
    ///     gateway
    public ProviderUserMonitor(
            Map<ProviderId, SubjectLookup> lookups,
            UserRegistry registry,
            ProviderEnrolments enrolments,
            Supplier<Predicate<RegisteredUser>> assignedUsers,
            InstantSource clock) {
        checks = new TreeMap<>();
        lookups.forEach(
                (id, lookup) -> checks.put(id, new ProviderUserChecks(id, lookup, registry, enrolments, clock)));
        checks.forEach((id, each) ->
                loops.add(Loop.every("users of " + id, POLL_INTERVAL, () -> each.checkDueUsers(assignedUsers.get()))
                        .startAfter(Trigger.after(POLL_INTERVAL))));
    }

    /// Checks a user immediately, for callers that need a fresh response.
    /// @return empty if a check of this user is already in progress, or if the user has no configured provider
    public Optional<Status> checkNow(RegisteredUser user) throws IOException, InterruptedException {
        Optional<ProviderUserChecks> providerChecks =
                user.subject().flatMap(subject -> Optional.ofNullable(checks.get(subject.provider())));
        return providerChecks.isPresent() ? providerChecks.get().check(user.user()) : Optional.empty();
    }

    @Override
    public List<Alert> activeAlerts() {
        List<Alert> all = new ArrayList<>();
        checks.forEach((id, each) -> each.outage()
                .ifPresent(outage -> all.add(
                        PROVIDER_DOWN.with("provider", id, "since", outage.since(), "cause", outage.reason()))));
        return all;
    }

    @Override
    public void close() {
        loops.forEach(Loop::stop);
    }
}
