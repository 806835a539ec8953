package org.carrel.server;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.StableHash;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.cluster.trust.Role;

/// Whom this node asks the providers about: whoever may be signed in, has a session or a token. Of all gateways within
/// reach one asks for each user; while two of them see different ones, both may.
/// @param tokens users who have one
record LookupDuty(NodeName me, BooleanSupplier isGateway, Views views, Supplier<Set<UserId>> tokens, InstantSource time)
        implements Supplier<Predicate<RegisteredUser>> {
    /// as long as a sign-in may last, and the hour to which it is known
    private static final Duration SIGNED_IN = Duration.ofDays(7).plusHours(1);

    @Override
    public Predicate<RegisteredUser> get() {
        if (!isGateway.getAsBoolean()) return _ -> false;
        View view = views.current();
        List<NodeName> gateways = Stream.concat(
                        Stream.of(me),
                        view.others().values().stream().filter(LookupDuty::asks).map(OtherNode::name))
                .toList();
        Set<Owner> busy = new HashSet<>(tokens.get());
        view.sessions().values().stream()
                .filter(session -> session.state().isLive())
                .forEach(session -> busy.add(session.owner()));
        Instant signedIn = time.instant().minus(SIGNED_IN);
        return user -> (user.seen().isAfter(signedIn) || busy.contains(user.user()))
                && me.equals(first(user.user(), gateways));
    }

    private static boolean asks(OtherNode node) {
        return node.state() != OtherNode.State.UNREACHABLE
                && node.hint()
                        .filter(hint -> hint.roles().contains(Role.GATEWAY.word()))
                        .isPresent();
    }

    static NodeName first(UserId user, List<NodeName> gateways) {
        return gateways.stream()
                .min(Comparator.comparingLong(
                        gateway -> StableHash.of(List.of("lookup", user.value(), gateway.value()))))
                .orElseThrow();
    }
}
