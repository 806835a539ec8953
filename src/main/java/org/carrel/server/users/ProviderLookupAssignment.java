package org.carrel.server.users;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.carrel.cluster.claim.ClusterTask;
import org.carrel.cluster.claim.Gateways;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;

/// Selects the users whose status this node checks with their identity providers.
///
/// A user needs checking if the user has a session, has a token, or may still be signed in. Each such user is assigned
/// to one reachable gateway. While two gateways have different views of the cluster, both may check the same user.
/// @param tokens supplies the users who have a token
public record ProviderLookupAssignment(
        NodeName me, BooleanSupplier isGateway, Views views, Supplier<Set<UserId>> tokens, InstantSource time)
        implements Supplier<Predicate<RegisteredUser>> {
    /// The maximum lifetime of a sign-in, plus one hour because sign-in times are rounded down to the hour.
    private static final Duration MAX_SIGN_IN_AGE = Duration.ofDays(7).plusHours(1);

    @Override
    public Predicate<RegisteredUser> get() {
        if (!isGateway.getAsBoolean()) return _ -> false;
        View view = views.current();
        List<NodeName> gateways = new Gateways(me, () -> true, views).reachable();
        Set<Owner> active = new HashSet<>(tokens.get());
        view.sessions().values().stream()
                .filter(session -> session.state().isLive())
                .forEach(session -> active.add(session.owner()));
        Instant signedIn = time.instant().minus(MAX_SIGN_IN_AGE);
        return user -> (user.seen().isAfter(signedIn) || active.contains(user.user()))
                && me.equals(assignedGateway(user.user(), gateways));
    }

    static NodeName assignedGateway(UserId user, List<NodeName> gateways) {
        return ClusterTask.of("lookup", user.value()).rank(gateways).getFirst();
    }
}
