package org.carrel.auth.registry;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.UserId;

/// Raises an alert when an identity provider withholds a user's groups at sign-in. Entra ID does this for users in more
/// than 200 groups.
final class MissingGroupsAlerts implements AlertSource {
    private static final AlertType NO_GROUPS = AlertType.warning(
                    "users.groups-missing",
                    "the identity provider {provider} did not send the groups of user"
                            + " {user}; Carrel is using the user's last known groups",
                    "configure the identity provider to send groups. For Entra ID, configure it to"
                            + " send only the groups that are assigned to the application")
            .per("provider")
            .clusterWide();

    private static final Duration ALERT_DURATION = Duration.ofDays(1);

    private final InstantSource clock;
    private final Map<ProviderId, Occurrence> last = new ConcurrentHashMap<>();

    private record Occurrence(UserId user, Instant when) {}

    MissingGroupsAlerts(InstantSource clock) {
        this.clock = clock;
    }

    void recordSignIn(UserId user, Claims claims) {
        if (claims.groups().isEmpty()) last.put(claims.subject().provider(), new Occurrence(user, clock.instant()));
        else last.values().removeIf(it -> it.user.equals(user));
    }

    @Override
    public List<Alert> activeAlerts() {
        last.values().removeIf(it -> it.when.isBefore(clock.instant().minus(ALERT_DURATION)));
        return last.entrySet().stream()
                .map(it -> NO_GROUPS.with("provider", it.getKey(), "user", it.getValue().user))
                .toList();
    }
}
