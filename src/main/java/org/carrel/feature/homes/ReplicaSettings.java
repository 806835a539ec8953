package org.carrel.feature.homes;

import static org.carrel.base.yaml.ValueType.durationOrNever;
import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.number;
import static org.carrel.base.yaml.ValueType.section;
import static org.carrel.base.yaml.ValueType.size;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.CoreKeys;
import org.carrel.config.Settings;
import org.carrel.config.SettingsCheck;
import org.carrel.config.SettingsSection;
import org.carrel.domain.Defaults;
import org.carrel.feature.homes.model.ReplicaLimits;

/// Reads the section `homes.replicas`.
public final class ReplicaSettings {

    private static final Setting<Void> REPLICAS = Setting.of("replicas", section())
            .scope(SettingScope.LOCAL)
            .help("Replicas and earlier versions of home directories.");
    private static final Setting<Optional<Duration>> EVERY = REPLICAS.declare("every", durationOrNever())
            .byDefault(Optional.of(ReplicaLimits.DEFAULT.interval()))
            .help("How often Carrel [replicates a home directory](home-replicas.md) to a second node"
                    + " while the user is working with files. A single machine saves [earlier"
                    + " versions](home-replicas.md#get-back-an-earlier-version-of-a-file) on its own disk at this"
                    + " interval. If the value is `never`, this node neither sends nor stores replicas or earlier"
                    + " versions.");
    private static final Setting<Long> BANDWIDTH = REPLICAS.declare("bandwidth", size(64 << 10, 1L << 40))
            .byDefault(ReplicaLimits.DEFAULT.bytesPerSecond())
            .help("The bandwidth limit for copying a home directory to this node, in bytes per second. The"
                    + " limit applies to each transfer separately.");
    private static final Setting<Integer> FREE_PERCENT = REPLICAS.declare("free-percent", number(0, 100))
            .byDefault(ReplicaLimits.DEFAULT.freePercent())
            .help("The minimum free disk space, as a percentage from {range}. If less space is free, this node"
                    + " does not accept replicas of home directories or save earlier versions.");
    private static final Setting<Boolean> LIMIT_SNAPSHOTS = REPLICAS.declare("limit-snapshots", flag())
            .byDefault(false)
            .changedIn(Defaults.V0_18, true)
            .help("Whether this node keeps [fewer snapshots](home-replicas.md#disk-space-for-snapshots) of a large"
                    + " home directory that changes often.");

    /// The demo waits for a replica before it stops a node, and must also work on a laptop with a nearly full disk.
    private static final ReplicaLimits DEMO_CLUSTER =
            new ReplicaLimits(Duration.ofSeconds(4), ReplicaLimits.DEFAULT.bytesPerSecond(), 1);

    /// The value is empty if this node neither sends nor stores replicas.
    public static final SettingsSection<Optional<ReplicaLimits>> SECTION =
            new SettingsSection<>(CoreKeys.HOMES.withOnly(REPLICAS)) {

                @Override
                protected Optional<ReplicaLimits> read(SectionReader top, Path base, Settings core) {
                    SectionReader replicas = top.sectionOrEmpty(CoreKeys.HOMES).sectionOrEmpty(REPLICAS);

                    Optional<Duration> every = replicas.get(EVERY);
                    long bytesPerSecond = replicas.get(BANDWIDTH);
                    int freePercent = replicas.get(FREE_PERCENT);
                    boolean limitsSnapshots =
                            replicas.find(LIMIT_SNAPSHOTS).orElse(LIMIT_SNAPSHOTS.defaultIn(core.defaults()));
                    replicas.rejectUnknownKeys();
                    return every.map(it -> new ReplicaLimits(it, bytesPerSecond, freePercent, limitsSnapshots));
                }

                @Override
                public Settings addToDemo(Settings demo, boolean isFirstNode) {
                    return demo.cluster().peers().isEmpty()
                            ? super.addToDemo(demo, isFirstNode)
                            : demo.with(this, Optional.of(DEMO_CLUSTER));
                }

                @Override
                protected List<String> warnings(Settings settings, SettingsCheck.MachineChecks checks) {
                    if (settings.storage().sharedHomes().isPresent()
                            || settings.node().engine().isPresent()
                            || settings.of(this).isEmpty()
                            || !Files.exists(settings.cluster().key())) return List.of();
                    return checks.replicationProblem().stream()
                            .map(reason -> "home directories are not replicated to a second node: " + reason)
                            .toList();
                }
            };

    private ReplicaSettings() {}
}
