package org.carrel.feature.revisions;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.carrel.base.Loop;
import org.carrel.config.OutdatedSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Marks the settings that are outdated while this node does not use the current revision (docs/adr/0094). This task
/// has its own thread, because `RevisionFollower` may be waiting for a download.
final class LagMonitor implements Loop.Backlog {
    private static final Logger log = LoggerFactory.getLogger(LagMonitor.class);

    /// An ordinary switch must not disconnect anybody.
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(8);

    private final Lag lag;
    private final InstantSource time;
    private final Instant startedAt;
    private Optional<Instant> laggingSince = Optional.empty();
    private String comparedId = "";
    private OutdatedSettings outdated = OutdatedSettings.ALL;

    /// How far a node is behind the cluster.
    interface Lag {
        /// Returns the current revision, unless the node uses it.
        Optional<SignedManifest> missedRevision();

        /// Returns whether the node has tried that revision and reported a problem.
        boolean hasFailed();

        OutdatedSettings compare(RevisionManifest target) throws IOException, InterruptedException;

        void mark(OutdatedSettings outdated) throws IOException, InterruptedException;
    }

    LagMonitor(Lag lag, InstantSource time) {
        this.lag = lag;
        this.time = time;
        this.startedAt = time.instant();
    }

    @Override
    public boolean run() throws IOException, InterruptedException {
        Optional<SignedManifest> missed = lag.missedRevision();
        if (missed.isEmpty()) {
            laggingSince = Optional.empty();
            comparedId = "";
            lag.mark(OutdatedSettings.NONE);
            return false;
        }
        SignedManifest target = missed.get();
        Instant now = time.instant();
        if (laggingSince.isEmpty()) laggingSince = Optional.of(now);
        boolean isLate = lag.hasFailed()
                || target.manifest().appliedAt().isBefore(startedAt)
                || now.isAfter(laggingSince.get().plus(GRACE_PERIOD));
        if (!isLate) return true;
        if (!target.id().equals(comparedId)) outdated = compare(target);
        if (lag.missedRevision().isPresent()) lag.mark(outdated);
        return true;
    }

    private OutdatedSettings compare(SignedManifest target) throws InterruptedException {
        try {
            OutdatedSettings changed = lag.compare(target.manifest());
            comparedId = target.id();
            return changed;
        } catch (IOException | IllegalArgumentException failed) {
            log.debug("could not compare the revision with this node's settings revision={}", target.number(), failed);
            return OutdatedSettings.ALL;
        }
    }
}
