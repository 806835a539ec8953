package org.carrel.server;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.carrel.cluster.Members;
import org.carrel.cluster.legacy.LegacyHomeDigest;
import org.carrel.cluster.membership.ClusterViews;
import org.carrel.cluster.membership.MdnsNames;
import org.carrel.cluster.membership.Membership;
import org.carrel.cluster.membership.TlsEngines;
import org.carrel.cluster.trust.Mutual;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.trust.ShutOutList;
import org.carrel.cluster.trust.Trust;
import org.carrel.cluster.view.OtherNode;
import org.carrel.config.ClusterSettings;
import org.carrel.config.Settings;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.homes.HomesFeature;
import org.carrel.server.metrics.Metrics;
import org.carrel.session.agent.Agent;

/// This node's membership: opened last, closed first. Nothing else waits for it.
final class ClusterMembership implements Members, AutoCloseable {
    private final Membership membership;
    private final Runnable watch;

    static ClusterMembership open(
            ClusterServices.Peering side,
            NodeContext context, SessionServices sessions) throws IOException {
Settings settings = context.settings;
AppCatalog appCatalog = context.apps.catalog();
LegacyHomeDigest homeDigest = context.extensions.find(LegacyHomeDigest.class).orElse(() -> "");
Trust trust = side.trust();
        ClusterSettings cluster =
                settings.cluster().named(trust.cluster().value()).asking(side.issuers());
        Membership membership = Membership.open(new Membership.Parts(
                new Membership.Self(trust.node(), settings.node().name(), cluster.door()),
                cluster,
                new MdnsNames(trust.derive("callsigns")),
                Launchers.membershipDirectory(settings),
                sessions.agent,
                side.wide(),
                () -> new Membership.Offer(
                        settings.node().labels(), startable(appCatalog), words(trust.roles()), homeDigest.current()),
                side.probes(),
                Optional.of(engines(trust.mutual(Role.ALL))),
                context.time));
        side.server().claimsBy(membership);
        measure(sessions.metrics, membership, side.wide());
        return new ClusterMembership(membership, trust.shutOut());
    }

    private ClusterMembership(Membership membership, ShutOutList shutOut) {
        this.membership = membership;
        watch = shutOut.watch(() -> membership.expel(shutOut::isOut));
    }

    private static void measure(Metrics metrics, Membership membership, ClusterViews wide) {
        for (OtherNode.State state : OtherNode.State.values())
            metrics.gauge(
                    "carrel_cluster_nodes",
                    "Number of other nodes in each state, as seen by this node",
                    Map.of("state", state.word()),
                    () -> wide.current().others().values().stream()
                            .filter(node -> node.state() == state)
                            .count());
        metrics.gauge(
                "carrel_cluster_member",
                "1 if this node is a cluster member, otherwise 0",
                Map.of(),
                () -> membership.isMember() ? 1 : 0);
        metrics.counter(
                "carrel_cluster_candidates_passed_over",
                "Number of discovered nodes that were ignored because the discovery limit was reached",
                Map.of(),
                membership::passedOver);
    }

    static Set<String> words(Set<Role> roles) {
        return roles.stream().map(Role::word).collect(Collectors.toSet());
    }

    static Set<AppId> startable(AppCatalog appCatalog) {
        return appCatalog.entries().stream()
                .filter(entry -> entry.obstacle().isEmpty())
                .map(entry -> entry.app().id())
                .collect(Collectors.toSet());
    }

    private static TlsEngines.Source engines(Mutual mutual) {
        return new TlsEngines.Source() {
            @Override
            public SSLEngine engine(boolean client, String host, int port, BooleanSupplier isStale) {
                return mutual.engine(client, host, port, isStale);
            }

            @Override
            public boolean isTrusted(SSLSession session) {
                return mutual.peer(session).isPresent();
            }
        };
    }

    @Override
    public Forgot forget(NodeName name) {
        return membership.forget(name);
    }

    boolean isMember() {
        return membership.isMember();
    }

    /// Gives its place to another program of this node, without waiting.
    void abandon() {
        watch.run();
        membership.abandon();
    }

    @Override
    public void close() {
        watch.run();
        membership.close();
    }
}
