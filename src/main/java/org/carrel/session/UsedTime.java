package org.carrel.session;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.quota.CalendarWeek;
import org.carrel.domain.user.Owner;

/// How long users have had apps, in the whole cluster: for quotas, and to show what remains.
@FunctionalInterface
public interface UsedTime {
    /// @return the time in which sessions were ready for this user since Monday, until now; of two at once both
    /// count. Waiting and starting don't. Blocks for 2 s at most, and for milliseconds as a rule.
    Used thisWeek(Owner who) throws InterruptedException;

    /// @param byApp  at least so much, by the names of apps
    /// @param week   by the time zone of this machine; what remains is for use until its end
    /// @param silent machines that didn't tell in time: what was used there is missing. Nobody is refused for what
    ///               isn't known
    record Used(Map<String, Duration> byApp, CalendarWeek week, Set<NodeName> silent) {
        public Used {
            byApp = Map.copyOf(byApp);
            silent = Set.copyOf(silent);
        }

        /// @param app this one alone; empty: all together
        public Duration time(Optional<AppId> app) {
            return app.isPresent()
                    ? byApp.getOrDefault(app.get().value(), Duration.ZERO)
                    : byApp.values().stream().reduce(Duration.ZERO, Duration::plus);
        }
    }
}
