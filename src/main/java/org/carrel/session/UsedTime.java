package org.carrel.session;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.quota.CalendarWeek;
import org.carrel.domain.user.Owner;

/// Reports users' session time across the cluster, for enforcing quotas and showing the remaining time.
@FunctionalInterface
public interface UsedTime {
    /// Returns the total time that the user's sessions have spent in the ready state since Monday. The times of
    /// concurrent sessions add up. Time spent waiting or starting does not count.
    ///
    /// The call usually takes milliseconds, and blocks for at most 2 seconds.
    Used thisWeek(Owner who) throws InterruptedException;

    /// One user's session time in the current week.
    /// @param byApp a lower bound of the time used, by app name
    /// @param week the current week in this node's time zone. Unused quota expires when the week ends
    /// @param unreachable the nodes that did not respond in time. Usage on these nodes is missing, so it does not
    ///     count against the quota
    record Used(Map<String, Duration> byApp, CalendarWeek week, Set<NodeName> unreachable) {
        public Used {
            byApp = Map.copyOf(byApp);
            unreachable = Set.copyOf(unreachable);
        }

        /// @param app the app to count, or empty for all apps
        public Duration time(Optional<AppId> app) {
            return app.isPresent()
                    ? byApp.getOrDefault(app.get().value(), Duration.ZERO)
                    : byApp.values().stream().reduce(Duration.ZERO, Duration::plus);
        }
    }
}
