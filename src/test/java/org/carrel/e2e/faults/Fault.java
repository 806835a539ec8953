package org.carrel.e2e.faults;

import java.time.Duration;
import java.util.List;
import java.util.Random;

/// The faults that can affect one node, the victim, during a round.
enum Fault {
    NONE,
    PARTITION,
    /// Carrel is killed, and the sessions keep running.
    KILL,
    /// All processes end, and the data that has not reached the disk is discarded.
    POWER_CUT,
    /// The power fails just after files that are still in memory have reached their replica.
    POWER_CUT_AFTER_TRANSFER,
    SKEWED_CLOCK,
    FULL_DISK,
    REPLACED_DISK,
    /// The disk is replaced, and the node is restored from a backup of an earlier round.
    OLDER_BACKUP;

    private static final List<Duration> CLOCK_OFFSETS =
            List.of(Duration.ofMinutes(-10), Duration.ofMinutes(10), Duration.ofHours(-2), Duration.ofHours(2));

    /// @return one gateway for each part of the cluster that users can work with during the fault. In a
    ///     partition, the victim is the first
    List<Gateway> inject(Cluster cluster, Gateway victim, Random random) throws Exception {
        Gateway survivor = cluster.allBut(victim).get(random.nextInt(2));
        Gateway either = random.nextBoolean() ? victim : survivor;
        return switch (this) {
            case NONE -> List.of(either);
            case PARTITION -> {
                cluster.isolate(victim);
                yield List.of(victim, survivor);
            }
            case KILL -> {
                victim.node().kill9();
                cluster.awaitMissed(victim);
                yield List.of(survivor);
            }
            case POWER_CUT, POWER_CUT_AFTER_TRANSFER, REPLACED_DISK, OLDER_BACKUP -> {
                cluster.cutPower(victim);
                cluster.awaitMissed(victim);
                if (destroysDisk()) cluster.replaceDisk(victim);
                yield List.of(survivor);
            }
            case SKEWED_CLOCK -> {
                Duration offset = CLOCK_OFFSETS.get(random.nextInt(CLOCK_OFFSETS.size()));
                Log.line("the clock of %s is off by %d minutes", victim, offset.toMinutes());
                cluster.setClock(victim, offset);
                yield List.of(either);
            }
            case FULL_DISK -> {
                cluster.diskOf(victim).fill();
                yield List.of(either);
            }
        };
    }

    void repair(Cluster cluster, Gateway victim) throws Exception {
        switch (this) {
            case NONE -> {}
            case PARTITION -> cluster.reconnect();
            case KILL, POWER_CUT, POWER_CUT_AFTER_TRANSFER, REPLACED_DISK -> cluster.powerOn(victim);
            case SKEWED_CLOCK -> cluster.setClock(victim, Duration.ZERO);
            case FULL_DISK -> cluster.diskOf(victim).free();
            case OLDER_BACKUP -> {
                cluster.restore(victim);
                cluster.powerOn(victim);
            }
        }
        cluster.awaitAllUp();
    }

    boolean destroysDisk() {
        return this == REPLACED_DISK || this == OLDER_BACKUP;
    }

    /// Whether the victim's sessions must keep running.
    boolean sparesSessions() {
        return this == NONE || this == PARTITION || this == KILL || this == FULL_DISK;
    }
}
