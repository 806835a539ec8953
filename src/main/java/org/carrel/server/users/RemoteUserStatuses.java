package org.carrel.server.users;

import java.time.Instant;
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
    private final Map<UserId, Finding> findings = new ConcurrentHashMap<>();
    private final Map<UserId, Correction> corrections = new ConcurrentHashMap<>();
    private final AtomicLong version = new AtomicLong();

    /// @param knownAt the gateways at which the user can sign in
    /// @param since when the user was first found to be missing
    private record Finding(UserStatus status, Set<NodeName> knownAt, Instant since) {}

    /// An outdated line in this node's users file. It is remembered between sessions, because each new session would
    /// otherwise get the folders of the old groups, and be stopped as soon as the gateways respond.
    private record Correction(UserStatus local, UserStatus confirmed) {}

    /// Returns what the gateways have responded, or else what this node knows itself. Never blocks.
    public UserStatus of(UserId user, UserStatus local) {
        Finding found = findings.get(user);
        if (found == null) {
            Correction last = corrections.get(user);
            return last != null && last.local().equals(local) ? last.confirmed() : local;
        }
        if (local instanceof UserStatus.Active(var listed) && found.status() instanceof UserStatus.Active(var groups)) {
            Set<String> confirmed = new HashSet<>(listed);
            if (confirmed.retainAll(groups))
                corrections.put(user, new Correction(local, new UserStatus.Active(confirmed)));
            else corrections.remove(user);
        }
        return found.status();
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
        else if (before != null && before.knownAt().isEmpty()) next = stillMissing(before, now);
        // The outage of the only gateways that know a user is no deletion.
        else if (before != null && Collections.disjoint(before.knownAt(), responses.keySet()))
            next = new Finding(new UserStatus.Missing(), before.knownAt(), now);
        else next = new Finding(new UserStatus.Missing(), Set.of(), now);
        findings.put(user, next);
        if (before == null || !before.status().equals(next.status())) version.incrementAndGet();
    }

    /// Several gateways confirm nothing, because they may share one file or one generator.
    private static Finding stillMissing(Finding before, Instant now) {
        Instant deadline = before.since().plus(Rewrites.TIMEOUT);
        return now.isBefore(deadline) ? before : new Finding(new UserStatus.Disabled(), Set.of(), before.since());
    }

    void keepOnly(Set<UserId> users) {
        if (findings.keySet().retainAll(users)) version.incrementAndGet();
    }
}
