package org.carrel.server.users;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.base.file.Rewrites;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.UserId;

/// Derives the status of users from the gateways' responses, because users files are not replicated. A user whom no
/// gateway knows is refused at once, and counts as disabled when the files can no longer be incomplete.
public final class RemoteUserStatuses {
    /// The shorter wait applies if several gateways lack the user and none of their files looks cut short.
    static final Duration CONFIRMED_TIMEOUT = Duration.ofSeconds(12);

    private final Map<UserId, Finding> findings = new ConcurrentHashMap<>();
    private final AtomicLong version = new AtomicLong();

    /// @param knownAt the gateways at which the user can sign in
    /// @param since when the user was first found to be missing
    private record Finding(UserStatus status, Set<NodeName> knownAt, Instant since) {}

    /// Combines the gateways' responses with what this node knows itself. Never blocks.
    public UserStatus of(UserId user, UserStatus local) {
        Finding found = findings.get(user);
        return found == null || local instanceof UserStatus.Active && found.status() instanceof UserStatus.Active
                ? local
                : found.status();
    }

    public long version() {
        return version.get();
    }

    /// @param responses the responses of all reachable gateways
    void update(UserId user, Map<NodeName, GatewayUsers.KnownUsers> responses, Instant now) {
        Finding before = findings.get(user);
        Set<NodeName> knownAt = new HashSet<>();
        Set<String> groups = new HashSet<>();
        responses.forEach((node, response) -> {
            Set<String> listed = response.groups().get(user.value());
            if (listed == null) return;
            knownAt.add(node);
            groups.addAll(listed);
        });
        Finding next;
        if (!knownAt.isEmpty()) next = new Finding(new UserStatus.Active(groups), knownAt, now);
        else if (before != null && before.knownAt().isEmpty()) next = stillMissing(before, responses.values(), now);
        // The outage of the only gateways that know a user is no deletion.
        else if (before != null && Collections.disjoint(before.knownAt(), responses.keySet()))
            next = new Finding(new UserStatus.Missing(), before.knownAt(), now);
        else next = new Finding(new UserStatus.Missing(), Set.of(), now);
        findings.put(user, next);
        if (before == null || !before.status().equals(next.status())) version.incrementAndGet();
    }

    private static Finding stillMissing(Finding before, Collection<GatewayUsers.KnownUsers> responses, Instant now) {
        boolean isConfirmed =
                responses.size() > 1 && responses.stream().noneMatch(GatewayUsers.KnownUsers::looksCutShort);
        Instant deadline = before.since().plus(isConfirmed ? CONFIRMED_TIMEOUT : Rewrites.TIMEOUT);
        return now.isBefore(deadline) ? before : new Finding(new UserStatus.Disabled(), Set.of(), before.since());
    }

    void keepOnly(Set<UserId> users) {
        if (findings.keySet().retainAll(users)) version.incrementAndGet();
    }
}
