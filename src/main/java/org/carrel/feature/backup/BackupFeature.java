package org.carrel.feature.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.AlertSource;
import org.carrel.base.file.FreeSpace;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.feature.backup.age.AgeRecipient;
import org.carrel.feature.backup.cli.BackupCommand;
import org.carrel.feature.backup.cli.RestoreCommand;
import org.carrel.feature.backup.service.BackupCalls;
import org.carrel.feature.backup.service.BackupSchedule;
import org.carrel.feature.backup.service.BackupScheduler;
import org.carrel.feature.backup.service.BackupService;
import org.carrel.feature.backup.service.BackupSettings;
import org.carrel.feature.backup.service.ClusterBackup;
import org.carrel.feature.backup.service.KeyPart;
import org.carrel.feature.backup.service.NodeBackup;
import org.carrel.feature.backup.service.NodeBackupSource;
import org.carrel.feature.backup.service.ReserveKeepingWriter;
import org.carrel.feature.backup.web.BackupResources;
import org.carrel.feature.homes.api.AttachedHomes;
import org.carrel.feature.homes.api.HomeGuard;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.feature.usage.api.LedgerSnapshots;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.host.ServiceAccount;

/// Backs up a whole cluster into one encrypted archive, on request or on a schedule, and restores such an archive.
public final class BackupFeature implements Feature {
    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(BackupSettings.SECTION);
    }

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(
                new Subcommand("backup", CommandGroup.SERVER, 60, BackupCommand::new),
                new Subcommand("restore", CommandGroup.SERVER, 70, () -> new RestoreCommand(features)));
    }

    @Override
    public void prepareAsRoot(Settings settings, ServiceAccount account) throws IOException {
        // An existing backup directory keeps its owner, because it may belong to another user.
        Optional<Path> missing =
                settings.of(BackupSettings.SECTION).map(BackupSettings::to).filter(Files::notExists);
        if (missing.isPresent()) account.chownRecursively(missing.get());
    }

    @Override
    public void addCalls(NodeProtocol protocol) {
        BackupCalls.addTo(protocol);
    }

    @Override
    public Startup open(NodeContext node) {
        return running -> start(node, running);
    }

    private static void start(NodeContext node, RunningNode running) throws IOException {
        NodeBackupSource source = new NodeBackupSource(
                node.settings,
                node.configuration.path(),
                node.apps.configured,
                node.apps.processLauncher.homes(),
                node.extensions.require(HomeGuard.class),
                node.apps.processLauncher.copies(),
                node.extensions.require(LedgerSnapshots.class),
                node.extensions.all(AttachedHomes.class));
        node.extensions.provide(BackupService.class, node.closer.add(new NodeBackup(source)));

        Optional<KeyPart> key = node.clusterKey.isPresent()
                ? Optional.of(new KeyPart(node.clusterKey.get().files()))
                : Optional.empty();
        HomeLocator homes = node.extensions.require(HomeLocator.class);
        ClusterBackup cluster =
                new ClusterBackup(running.cluster().views, running.cluster().nodes, homes::locations, key, node.time);
        // The REST API offers the archive of all nodes as a backup with a single part.
        NodeBackup archive = node.closer.add(new NodeBackup(
                NodeBackup.singlePartSource(output -> cluster.write(output).missing())));
        running.web().addRoutes(new BackupResources(archive, node.audit).routes());

        node.settings.of(BackupSettings.SECTION).ifPresent(settings -> {
            BackupScheduler.Writer writer = new ReserveKeepingWriter(cluster, () -> isLow(node, settings.to()));
            BackupScheduler schedule = node.closer.add(BackupScheduler.open(plan(settings), writer, node.time));
            node.extensions.provide(AlertSource.class, schedule);
            running.sessions()
                    .metrics
                    .gauge(
                            "carrel.backup.age.seconds",
                            "Time since the last complete scheduled backup started",
                            Map.of(),
                            schedule::ageSeconds);
        });
    }

    /// A disk that only stores backups has no reserve.
    private static boolean isLow(NodeContext node, Path directory) {
        long startBytes = node.settings.http().limits().diskReserveBytes();
        try {
            return FreeSpace.of(directory, startBytes).isLow()
                    && (FreeSpace.isSameDisk(directory, node.settings.stateDirectory())
                            || FreeSpace.isSameDisk(directory, node.apps.processLauncher.homesDirectory()));
        } catch (IOException noHomes) {
            return false;
        }
    }

    private static BackupScheduler.Plan plan(BackupSettings settings) {
        BackupSchedule times = new BackupSchedule(settings.at(), settings.every(), ZoneId.systemDefault());
        return new BackupScheduler.Plan(times, settings.to(), AgeRecipient.of(settings.recipient()), settings.keep());
    }
}
