package org.carrel.session;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;

/// Reports the session time of many users at once, for the list of quotas. See [UsedTime] for enforcement.
@FunctionalInterface
public interface QuotaUsage {
    QuotaUsage NONE = (_, _, _, _) -> new Totals(Map.of(), Set.of());

    /// @param user the only user to count, or empty for all users
    /// @param app the only app to count, or empty for all apps
    Totals timeByUser(Instant from, Instant until, Optional<Owner> user, Optional<AppId> app)
            throws IOException, InterruptedException;

    /// @param unreachable the nodes that did not respond, whose usage is missing
    record Totals(Map<String, Duration> byUser, Set<NodeName> unreachable) {}
}
