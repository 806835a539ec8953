package org.carrel.auth.registry;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.carrel.auth.SubjectLookup.Status;
import org.carrel.domain.user.UserId;

/// Counts an identity provider's ambiguous refusals of user lookups. The counts show whether the problem lies with one
/// user's account or with the provider as a whole.
final class RefusalCounts {
    /// After this many refusals in a row, the user must sign in again.
    static final int MAX_REFUSALS = 3;

    private final Map<UserId, Integer> counts = new HashMap<>();
    /// The users whom the identity provider has begun to refuse since its last successful lookup of anyone.
    private final Set<UserId> sinceLastSuccess = new HashSet<>();

    /// Counts a refusal, and returns the status to act on. The status stays `Refused` while there are too few
    /// refusals to decide.
    synchronized Status interpret(UserId user, Status status) {
        if (status instanceof Status.Active) {
            counts.remove(user);
            sinceLastSuccess.clear();
        }
        if (!(status instanceof Status.Refused(var reason))) return status;
        int count = counts.merge(user, 1, Integer::sum);
        if (count == 1) sinceLastSuccess.add(user);
        if (sinceLastSuccess.size() > 1) return new Status.Unreachable(reason);
        return count < MAX_REFUSALS ? status : new Status.SignInRequired(reason);
    }

    synchronized void retain(Set<UserId> users) {
        counts.keySet().retainAll(users);
        sinceLastSuccess.retainAll(users);
    }
}
