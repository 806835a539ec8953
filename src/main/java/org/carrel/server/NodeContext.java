package org.carrel.server;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.carrel.base.AlertSource;
import org.carrel.base.Closer;
import org.carrel.base.archive.ArchiveStore;
import org.carrel.base.audit.AuditLog;
import org.carrel.base.mail.MailQueue;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.mail.Mailer;
import org.carrel.cluster.content.ContentArea;
import org.carrel.cluster.content.ContentSource;
import org.carrel.cluster.content.NodeContent;
import org.carrel.cluster.store.Conflicts;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.trust.NodeIdentity;
import org.carrel.cluster.trust.Role;
import org.carrel.config.Configuration;
import org.carrel.config.NodeRevisions;
import org.carrel.config.Settings;
import org.carrel.peer.legacy.LegacyBridge;
import org.carrel.server.host.StateDirectory;
import org.carrel.session.agent.state.SteadyClock;

/// The parts of the core that open first: storage, users and apps. A [Feature] receives them when it opens.
public final class NodeContext {
    public final Settings settings;
    public final Configuration configuration;
    /// The cluster key, which is empty if this node is not part of a cluster.
    public final Optional<ClusterKey> clusterKey;
    public final InstantSource time = SteadyClock.from(InstantSource.system());
    /// Closes everything that was added to it when the server closes.
    public final Closer closer;
    public final Extensions extensions = new Extensions();
    /// The URL of this node for published content on the same machine. It is known once the gateway listens.
    public final CompletableFuture<String> localUrl = new CompletableFuture<>();

    public final AuditLog audit;
    public final ReplicatedStore store;
    public final NodeContent content;
    public final LegacyBridge legacy;
    public final UserServices users;
    public final AppServices apps;
    public final NodeRevisions revisions;
    /// The node's identity in its cluster, which is empty without a cluster key.
    public final Optional<NodeIdentity> identity;
    /// The queue for all outgoing email, which is empty without a mail server.
    public final Optional<MailQueue> mail;

    NodeContext(
            Settings settings,
            Configuration configuration,
            KindRegistry kinds,
            PrivilegedStartup launchers,
            Optional<EngineProvider> engine,
            Optional<ClusterKey> clusterKey,
            Closer closer)
            throws IOException {
        this.settings = settings;
        this.configuration = configuration;
        this.clusterKey = clusterKey;
        this.closer = closer;
        audit = closer.add(AuditLog.open(StateDirectory.AUDIT.in(settings), time));
        extensions.provide(AlertSource.class, audit);
        store = closer.add(ReplicatedStore.open(StateDirectory.STORE.in(settings), time));
        extensions.provide(AlertSource.class, Conflicts.watch(store));
        content = new NodeContent(contentStores(settings), time);
        extensions.provide(ContentSource.class, content);
        legacy = closer.add(new LegacyBridge(settings.stateDirectory()));
        users = new UserServices(
                settings, store, legacy, launchers.passwordProviders(), clusterKey, audit, time, closer);
        apps = new AppServices(
                settings, configuration, kinds, closer.add(launchers.launcher()), engine, users, audit, time, closer);
        revisions = new NodeRevisions(configuration, settings, apps.configured);
        extensions.provide(AlertSource.class, revisions);
        if (settings.node().roles().contains(Role.AGENT))
            extensions.provide(AlertSource.class, new KindAlerts(kinds, apps.configured));
        apps.launcherCapability(AlertSource.class).ifPresent(alerts -> extensions.provide(AlertSource.class, alerts));
        identity = clusterKey.isPresent() ? Optional.of(ClusterServices.identity(settings)) : Optional.empty();
        Optional<MailSettings> server = settings.operations().mail();
        mail = server.isPresent()
                ? Optional.of(closer.add(
                        new MailQueue(Mailer.create(server.get()), server.get().perMinute(), time)))
                : Optional.empty();
        mail.ifPresent(queue -> extensions.provide(AlertSource.class, queue));
    }

    private static Map<ContentArea, ArchiveStore> contentStores(Settings settings) throws IOException {
        long reserve = settings.http().limits().diskReserveBytes();
        Path archives = StateDirectory.PUBLISHING.in(settings).resolve("archives");
        Path revisions = StateDirectory.REVISIONS.in(settings);
        return Map.of(
                ContentArea.ARCHIVES,
                new ArchiveStore(archives, 2 * reserve),
                ContentArea.REVISIONS,
                new ArchiveStore(revisions.resolve("shared"), reserve),
                ContentArea.GATEWAY_SETTINGS,
                new ArchiveStore(revisions.resolve("gateways"), reserve));
    }
}
