package org.carrel.auth.registry;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.UserId;
import org.carrel.base.Troubles;

/// People who signed in by a provider that keeps their groups to itself, as Entra ID does when there are over 200.
final class UntoldGroups implements Troubles {
    private static final Duration RECENT = Duration.ofDays(1);

    private final InstantSource clock;
    private final Map<ProviderId, Untold> last = new ConcurrentHashMap<>();

    private record Untold(UserId user, Instant when) {}

    UntoldGroups(InstantSource clock) {
        this.clock = clock;
    }

    void signedIn(UserId user, Claims claims) {
        if (claims.groups().isEmpty()) last.put(claims.subject().provider(), new Untold(user, clock.instant()));
        else last.values().removeIf(it -> it.user.equals(user));
    }

    @Override
    public List<Trouble> present() {
        last.values().removeIf(it -> it.when.isBefore(clock.instant().minus(RECENT)));
        return last.entrySet().stream()
                .map(it -> new Trouble(
                        "users",
                        "the identity provider " + it.getKey() + " did not send the groups of user "
                                + it.getValue().user + "; Carrel is using the user's last known groups",
                        "configure the identity provider to send groups. For Entra ID, configure"
                                + " it to send only the groups that are assigned to the application"))
                .toList();
    }
}
