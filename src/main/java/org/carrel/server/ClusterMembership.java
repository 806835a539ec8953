package org.carrel.server;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.carrel.cluster.Members;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.cluster.trust.MutualTls;
import org.carrel.cluster.trust.RevokedNodeList;
import org.carrel.cluster.trust.Role;
import org.carrel.cluster.view.OtherNode;
import org.carrel.config.ClusterSettings;
import org.carrel.config.Settings;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.peer.legacy.LegacyHomeDigest;
import org.carrel.peer.membership.ClusterViews;
import org.carrel.peer.membership.MdnsNames;
import org.carrel.peer.membership.Membership;
import org.carrel.peer.membership.TlsEngines;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.metrics.Metrics;

/// Maintains this node's cluster membership. The server opens this component last and closes it first. No other
/// component waits for it.
final class ClusterMembership implements Members, AutoCloseable {
    private final Membership membership;
    private final Runnable stopWatching;

    static ClusterMembership open(ClusterServices.Peering peering, NodeContext context, SessionServices sessions)
            throws IOException {
        Settings settings = context.settings;
        AppCatalog appCatalog = context.apps.nodeCatalog();
        LegacyHomeDigest homeDigest =
                context.extensions.find(LegacyHomeDigest.class).orElse(() -> "");
        ClusterTrust trust = peering.trust();
        ClusterSettings cluster =
                settings.cluster().withName(trust.cluster().value()).withAdditionalPeers(peering.issuers());
        Membership membership = Membership.open(new Membership.Parts(
                new Membership.Self(trust.node(), settings.node().name(), cluster.peerPort()),
                cluster,
                new Membership.Network(
                        new MdnsNames(trust.derive("callsigns")),
                        peering.probes(),
                        Optional.of(engines(trust.mutual(Role.ALL)))),
                StateDirectory.MEMBERSHIP.in(settings),
                sessions.agent,
                peering.clusterViews(),
                () -> new Membership.Advertisement(
                        settings.node().labels(),
                        startableApps(appCatalog),
                        roleNames(trust.roles()),
                        homeDigest.current(),
                        trust.roles().contains(Role.AGENT)
                                ? context.apps.readiness.refresh(appCatalog.entries())
                                : Set.of()),
                context.time));
        peering.server().setProbeHandler(membership);
        registerMetrics(sessions.metrics, membership, peering.clusterViews());
        return new ClusterMembership(membership, trust.revokedNodes());
    }

    private ClusterMembership(Membership membership, RevokedNodeList revokedNodes) {
        this.membership = membership;
        stopWatching = revokedNodes.watch(() -> membership.expel(revokedNodes::isRevoked));
    }

    private static void registerMetrics(Metrics metrics, Membership membership, ClusterViews clusterViews) {
        for (OtherNode.State state : OtherNode.State.values())
            metrics.gauge(
                    "carrel_cluster_nodes",
                    "Number of other nodes in each state, as seen by this node",
                    Map.of("state", state.word()),
                    () -> clusterViews.current().others().values().stream()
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
                membership::ignoredCount);
    }

    static Set<String> roleNames(Set<Role> roles) {
        return roles.stream().map(Role::word).collect(Collectors.toSet());
    }

    static Set<AppId> startableApps(AppCatalog appCatalog) {
        return appCatalog.entries().stream()
                .filter(entry -> entry.problem().isEmpty())
                .map(entry -> entry.app().id())
                .collect(Collectors.toSet());
    }

    private static TlsEngines.Source engines(MutualTls mutual) {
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
    public ForgetResult forget(NodeName name) {
        return membership.forget(name);
    }

    boolean isMember() {
        return membership.isMember();
    }

    /// Gives up the membership without waiting, so that another process on this node can take over.
    void abandon() {
        stopWatching.run();
        membership.abandon();
    }

    @Override
    public void close() {
        stopWatching.run();
        membership.close();
    }
}
