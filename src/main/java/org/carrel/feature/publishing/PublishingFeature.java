package org.carrel.feature.publishing;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.identity.Possessions;
import org.carrel.auth.identity.RightsByName;
import org.carrel.base.AlertSource;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.config.SettingsSection;
import org.carrel.config.catalog.FrameworkLauncher;
import org.carrel.feature.publishing.build.DirectoryLauncher;
import org.carrel.feature.publishing.cli.PublishCommand;
import org.carrel.feature.publishing.cli.PublishedCommand;
import org.carrel.feature.publishing.legacy.LegacyApps;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.scaling.RemoteScalingPeer;
import org.carrel.feature.publishing.schedules.RemoteRunExecutor;
import org.carrel.feature.publishing.schedules.ScheduleLimits;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.PublishedPossessions;
import org.carrel.feature.publishing.service.PublishingCalls;
import org.carrel.feature.publishing.service.PublishingReader;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;

/// Lets users upload their own apps, with `carrel publish` or Posit Connect's clients. Carrel builds each version and
/// distributes it to all nodes.
public final class PublishingFeature implements Feature {
    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(PublishingReader.SECTION, ScheduleLimits.SECTION);
    }

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(
                new Subcommand("publish", CommandGroup.PUBLISHERS, 10, PublishCommand::new),
                new Subcommand("published", CommandGroup.PUBLISHERS, 20, PublishedCommand::new));
    }

    @Override
    public Optional<FrameworkLauncher> frameworkLauncher() {
        return Optional.of(new DirectoryLauncher());
    }

    @Override
    public void addCalls(NodeProtocol protocol) {
        PublishingCalls.addTo(protocol);
        RemoteRunExecutor.addTo(protocol);
        RemoteScalingPeer.addTo(protocol);
        protocol.add(LegacyApps.CHANGES_CALL, LegacyApps.LEARN_CALL);
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        ReplicatedMap<AppRecord> records = node.store.map(PublishedAppStore.TYPE);
        LegacyApps legacyApps = new LegacyApps(node.store, records, node.users.registry);
        node.legacy.add(legacyApps);
        legacyApps.eraseRetiredFilesOfDeletedApps(node.settings.stateDirectory());
        node.extensions.provide(
                RightsByName.class, node.settings.of(PublishingReader.SECTION).publishers()::lists);
        PublishedAppStore store = new PublishedAppStore(records, node.users.registry);
        node.extensions.provide(RightsByName.class, store::isSharedWith);
        PublishedPossessions possessions = new PublishedPossessions(store, node.users.registry);
        node.extensions.provide(Possessions.class, possessions);
        node.extensions.provide(AlertSource.class, possessions);
        return new PublishingStartup(node, store);
    }
}
