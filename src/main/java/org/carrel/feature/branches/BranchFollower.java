package org.carrel.feature.branches;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.carrel.base.Threads;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.node.RestartBackoff;
import org.carrel.session.agent.source.BranchCommits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks up the newest commit of each branch, and makes that commit live once the nodes have prepared it. Every gateway
/// runs a follower, but only one of them acts for each branch.
final class BranchFollower implements AutoCloseable {
    private static final int MAX_CONCURRENT_LOOKUPS = 8;
    private static final Logger log = LoggerFactory.getLogger(BranchFollower.class);

    private final LocalBranches local;
    private final ClusterReport.Query reports;
    private final Audit audit;
    private final InstantSource clock;
    private final Set<AppId> lookingUp = ConcurrentHashMap.newKeySet();
    private final Map<AppId, Backoff> backoffs = new ConcurrentHashMap<>();
    private final ExecutorService lookups = Executors.newFixedThreadPool(
            MAX_CONCURRENT_LOOKUPS, Thread.ofVirtual().name("branch-lookup").factory());

    /// Delays the next poll for a commit that cannot become live. A new commit or a request to update ends the delay.
    private record Backoff(BranchCommits commits, int polls, Instant since) {
        boolean isOver(Instant now) {
            return Duration.between(since, now).abs().compareTo(RestartBackoff.delay(polls)) >= 0;
        }
    }

    BranchFollower(LocalBranches local, ClusterReport.Query reports, Audit audit, InstantSource clock) {
        this.local = local;
        this.reports = reports;
        this.audit = audit;
        this.clock = clock;
    }

    /// Takes the next step for each branch. Other nodes are called only while a lookup or an update is pending.
    void advance() throws IOException, InterruptedException {
        List<App> pending = local.apps().stream()
                .filter(app -> isLookupDue(app) || isPollDue(app))
                .toList();
        if (pending.isEmpty()) return;
        ClusterReport cluster = reports.get();
        for (App app : pending) advance(app, cluster);
    }

    private void advance(App app, ClusterReport cluster) throws IOException {
        String key = BranchCommits.key(app);
        BranchRecord record = local.store().get(app);
        updateBackoff(app, record, cluster);
        if (!cluster.follower(key, record).equals(Optional.of(local.name()))) return;
        Optional<String> candidate = record.candidate();
        if (candidate.isPresent() && cluster.isPrepared(key, candidate.get())) deploy(app, candidate.get());
        // If pushes came faster than the nodes can prepare them, no commit would ever become live.
        boolean mustWait =
                candidate.filter(it -> cluster.isPreparing(key, it)).isPresent() && !record.isLookupRequested();
        if (!mustWait && isLookupDue(app) && lookingUp.add(app.id()))
            lookups.execute(Threads.untilInterrupted(() -> {
                try {
                    lookUp(app);
                } catch (WriteRefused refused) {
                    log.warn("could not record a branch's commit app={} cause=\"{}\"", app.id(), refused.getMessage());
                } finally {
                    lookingUp.remove(app.id());
                }
            }));
    }

    private boolean isPollDue(App app) {
        BranchRecord record = local.store().get(app);
        return record.candidate().isPresent()
                && backoff(app, record).map(it -> it.isOver(clock.instant())).orElse(true);
    }

    private Optional<Backoff> backoff(App app, BranchRecord record) {
        return Optional.ofNullable(backoffs.get(app.id()))
                .filter(it -> it.commits().equals(record.commits()));
    }

    private void updateBackoff(App app, BranchRecord record, ClusterReport cluster) {
        String key = BranchCommits.key(app);
        boolean isBlocked = record.candidate()
                .filter(it -> !cluster.isPrepared(key, it) && !cluster.isPreparing(key, it))
                .isPresent();
        int polls = backoff(app, record).map(Backoff::polls).orElse(0);
        if (isBlocked) backoffs.put(app.id(), new Backoff(record.commits(), polls + 1, clock.instant()));
        else backoffs.remove(app.id());
    }

    private boolean isLookupDue(App app) {
        return !lookingUp.contains(app.id())
                && local.store().get(app).isLookupDue(LocalBranches.branchOf(app), clock.instant());
    }

    private void deploy(App app, String commit) throws IOException {
        local.store()
                .change(app, record -> record.withLive(commit, local.store().writer()));
        log.info("commit deployed app={} commit={}", app.id(), commit);
        audit.note(Audit.Entry.of(Audit.EventType.BRANCH_DEPLOYED, "carrel", Audit.Entry.OK)
                .with("app", app.id())
                .with("commit", commit));
    }

    private void lookUp(App app) throws WriteRefused, InterruptedException {
        BranchRecord before = local.store().get(app);
        Optional<String> commit = Optional.empty();
        Optional<String> error = Optional.empty();
        try {
            commit = Optional.of(local.sources().findCommit(app));
        } catch (IOException failed) {
            if (lookups.isShutdown()) return;
            error = Optional.of(String.valueOf(failed.getMessage()));
            // The text can differ for each attempt and each gateway. The alert shows the latest text.
            if (before.lookupError().isEmpty())
                log.warn("could not look up a branch app={} cause=\"{}\"", app.id(), error.get());
        }
        save(app, new BranchRecord.Lookup(local.name().value(), clock.instant(), before.requests(), error), commit);
    }

    private void save(App app, BranchRecord.Lookup lookup, Optional<String> commit) throws WriteRefused {
        local.store()
                .change(
                        app,
                        record ->
                                record.withLookup(lookup, commit, local.store().writer()));
    }

    @Override
    public void close() {
        lookups.shutdownNow();
        Threads.runUntilInterrupted(() -> lookups.awaitTermination(5, TimeUnit.SECONDS));
    }
}
