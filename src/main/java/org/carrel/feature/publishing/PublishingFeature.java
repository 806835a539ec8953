package org.carrel.feature.publishing;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.carrel.auth.identity.RightsByName;
import org.carrel.base.Closer;
import org.carrel.base.Troubles;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.trust.Role;
import org.carrel.config.Settings;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.user.Owner;
import org.carrel.feature.publishing.build.LocalToolchain;
import org.carrel.feature.publishing.legacy.LegacyApps;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.service.ArchiveStore;
import org.carrel.feature.publishing.service.Builds;
import org.carrel.feature.publishing.service.Deployments;
import org.carrel.feature.publishing.service.ObsoleteAppSessions;
import org.carrel.feature.publishing.service.OtherDesks;
import org.carrel.feature.publishing.service.OwnPublishDesk;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.PublishedApps;
import org.carrel.feature.publishing.service.PublishedCatalog;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.feature.publishing.service.PublishingCalls;
import org.carrel.feature.publishing.service.ReleaseFiles;
import org.carrel.feature.publishing.service.ReleaseKeeper;
import org.carrel.feature.publishing.service.ReleaseSweep;
import org.carrel.feature.publishing.service.SharedBook;
import org.carrel.feature.publishing.service.Toolchain;
import org.carrel.feature.publishing.service.TrialStart;
import org.carrel.launch.Launcher;
import org.carrel.server.ClusterServices;
import org.carrel.server.Feature;
import org.carrel.server.Launchers;
import org.carrel.server.NodeContext;
import org.carrel.session.agent.Agent;

/// Lets users upload their own apps, with `carrel publish` or Posit Connect's clients. Carrel builds each version and
/// distributes it to all nodes.
public final class PublishingFeature implements Feature {
@Override public void addCalls(NodeProtocol protocol) { PublishingCalls.addTo(protocol); protocol.add(LegacyApps.CHANGES_CALL, LegacyApps.LEARN_CALL); }

@Override public Startup open(NodeContext node) throws IOException {
ReplicatedMap<AppRecord> records = node.store.map(PublishedAppStore.TYPE);
LegacyApps legacyApps = new LegacyApps(node.store, records, node.users.registry);
node.legacy.add(legacyApps);
legacyApps.eraseRetiredFilesOfDeletedApps(node.settings.stateDirectory());
node.extensions.provide(RightsByName.class, node.settings.publishing().publishers()::lists);
return new PublishingStartup(node, new PublishedAppStore(records, node.users.registry));
}

}
