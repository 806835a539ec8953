package org.carrel.session.agent.source;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.ForwardingAppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Source;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.node.RestartBackoff;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner.Role;
import org.carrel.launch.LocalLauncher;
import org.carrel.launch.UserHomes;
import org.carrel.session.agent.background.BackgroundQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An app catalog that downloads the files of each app that has a `source` setting. The app's catalog entry then points
/// to the downloaded directory.
///
/// Downloads start automatically, and a few run at a time. Until an app has files, `Entry.problem` reports the
/// download's progress or failure. If `source` changes to a new revision, new sessions use the old revision until the
/// download is complete. [BranchCheckouts] keeps the state of an app that has a `branch` setting.
public final class DownloadingAppCatalog extends ForwardingAppCatalog implements AlertSource, AutoCloseable {
    private static final AlertType UPDATE_FAILED = AlertType.warning(
                    "source.update-failed",
                    "{app} is still using its previous files because the update failed: {cause}",
                    "correct the app's `source` or `prepare` setting, or roll back to the app's previous revision")
            .per("app")
            .clusterWide();

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    /// How long to cache the result of checking whether a downloaded app can start. The check can be slow.
    static final Duration PROBLEM_CACHE_TIME = Duration.ofSeconds(30);
    /// Several downloads run in parallel, so that a slow download does not delay the others.
    private static final int MAX_CONCURRENT_DOWNLOADS = 3;
    /// The number of old revisions to keep on disk for each app. The new revision, and any revision that a session
    /// uses, are kept regardless of this limit.
    private static final int RETAINED_REVISIONS = 2;

    private static final Message PENDING_MESSAGE =
            Message.of("download.pending", "the app's files are waiting to be downloaded");

    private static final Logger log = LoggerFactory.getLogger(DownloadingAppCatalog.class);

    private final LocalLauncher launcher;
    private final Function<App, Optional<String>> problemCheck;
    private final Map<String, String> labels;
    private final Optional<NodeName> sharingNode;
    private final SourceFetcher sourceFetcher;
    private final ServedRevisions served;
    private final Map<AppId, BranchCheckouts> branches = new ConcurrentHashMap<>();
    /// Empty until `enableBranches` has been called.
    private volatile Optional<Function<App, BranchCommits>> branchCommits = Optional.empty();

    private volatile Runnable branchListener = () -> {};

    private final Map<AppId, DownloadState> downloads = new ConcurrentHashMap<>();
    /// Supplies the directories that sessions are using. Empty until `enableCleanup` has been called.
    private volatile Optional<Supplier<Set<Path>>> directoriesInUse = Optional.empty();
    /// The apps that are currently being checked or downloaded.
    private final Set<AppId> busy = ConcurrentHashMap.newKeySet();

    private final Semaphore downloadPermits = new Semaphore(MAX_CONCURRENT_DOWNLOADS, true);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Loop checks = Loop.onDemand("app-sources", CHECK_INTERVAL, this::checkAll);

    /// The download state of one app on this machine.
    /// @param wanted the source that the settings specify
    /// @param files the directory with the app's files. Until the download is complete, this is a previous
    ///     revision's directory
    /// @param problem the reason why the app cannot be started
    /// @param failures the number of consecutive failed downloads
    /// @param nextCheckNanos the earliest time of the next check, as a `System.nanoTime` value
    private record DownloadState(
            Source wanted, Optional<Path> files, Optional<Message> problem, int failures, long nextCheckNanos) {}

    /// The download error of each app that is still served from a previous revision.
    private final Map<AppId, String> updateErrors = new ConcurrentHashMap<>();

    private DownloadingAppCatalog(
            AppCatalog appCatalog,
            LocalLauncher launcher,
            Function<App, Optional<String>> problemCheck,
            Map<String, String> labels,
            Optional<NodeName> sharingNode,
            SourceFetcher sourceFetcher,
            ServedRevisions served) {
        super(appCatalog);
        this.served = served;
        this.sharingNode = sharingNode;
        this.launcher = launcher;
        this.problemCheck = problemCheck;
        this.labels = Map.copyOf(labels);
        this.sourceFetcher = sourceFetcher;
    }

    /// Opens the catalog. Call this method before opening the agent, which would otherwise report downloads left by
    /// a previous Carrel process as unknown workloads.
    /// @param problemCheck returns the reason why a downloaded app cannot be started on this node; may block
    /// @param labels this node's labels; an app that requires other labels is not downloaded
    /// @param sharingNode this node's name, if it shares the home directories with other nodes
    /// @param state the directory below which running downloads and the revisions in service are recorded
    public static DownloadingAppCatalog open(
            AppCatalog appCatalog,
            LocalLauncher launcher,
            Function<App, Optional<String>> problemCheck,
            Map<String, String> labels,
            Optional<NodeName> sharingNode,
            Path state,
            BackgroundQueue queue)
            throws IOException {
        DownloadingAppCatalog appSources = new DownloadingAppCatalog(
                appCatalog,
                launcher,
                problemCheck,
                labels,
                sharingNode,
                SourceFetcher.open(launcher, state.resolve("fetches"), queue),
                new ServedRevisions(state.resolve("served")));
        appCatalog.onReload(appSources.checks::request);
        appSources.checks.request();
        return appSources;
    }

    /// Enables the deletion of old revisions. The supplied directories are never deleted.
    public void enableCleanup(Supplier<Set<Path>> directories) {
        directoriesInUse = Optional.of(directories);
    }

    /// Enables apps that have a `branch` setting.
    /// @param commits returns the cluster's choice, and must not block
    public void enableBranches(Function<App, BranchCommits> commits) {
        branchCommits = Optional.of(commits);
        threads.execute(this::checkAll);
    }

    /// Sets a listener that runs about once a second while any app has a branch.
    public void onBranchCheck(Runnable listener) {
        branchListener = listener;
    }

    /// Asks the app's repository for the newest commit of the app's branch.
    public String findCommit(App app) throws IOException, InterruptedException {
        Source source = app.program().source().orElseThrow();
        return sourceFetcher.findCommit(
                app, source.address(), source.branch().orElseThrow().name(), SourceFetcher.LOOKUP_TIMEOUT);
    }

    /// Returns the state of the files of an app with a branch, or empty if this node does not run the app.
    public Optional<CheckoutStatus> checkoutStatus(App app) {
        return directoryOf(app)
                .map(_ -> Optional.ofNullable(branches.get(app.id()))
                        .filter(it -> it.isFor(app))
                        .map(BranchCheckouts::status)
                        .orElseGet(() -> new CheckoutStatus(
                                currentFiles(app.id()).isPresent(), Optional.empty(), Set.of(), Map.of())));
    }

    @Override
    public List<Entry> entries() {
        return delegate.entries().stream().map(this::withLocalFiles).toList();
    }

    @Override
    public Optional<Entry> find(AppId id) {
        return delegate.find(id).map(this::withLocalFiles);
    }

    @Override
    public Optional<String> updateError(AppId id) {
        BranchCheckouts branch = branches.get(id);
        Optional<String> error = branch != null ? branch.updateError() : Optional.ofNullable(updateErrors.get(id));
        return error.filter(_ ->
                delegate.definition(id).flatMap(it -> it.program().source()).isPresent());
    }

    @Override
    public List<Alert> activeAlerts() {
        Set<AppId> offered = delegate.entries().stream()
                .map(Entry::app)
                .filter(app -> app.program().source().isPresent())
                .map(App::id)
                .collect(Collectors.toSet());
        updateErrors.keySet().retainAll(offered);
        return updateErrors.entrySet().stream()
                .limit(MAX_ALERTS)
                .map(it -> UPDATE_FAILED.with("app", it.getKey(), "cause", it.getValue()))
                .toList();
    }

    private Entry withLocalFiles(Entry entry) {
        App app = entry.app();
        if (app.program().source().isEmpty()) return entry;
        BranchCheckouts branch = branches.get(app.id());
        if (branch != null) return branch.entry(app);
        DownloadState known = downloads.get(app.id());
        if (known == null) return new Entry(app, Optional.of(PENDING_MESSAGE));
        return new Entry(
                known.files().map(it -> app.withDirectory(it.toString())).orElse(app), known.problem());
    }

    /// @return whether any app has a source
    private boolean checkAll() {
        List<App> apps = delegate.entries().stream()
                .map(Entry::app)
                .filter(app -> app.program().source().isPresent())
                .toList();
        try {
            for (App app : apps) startCheck(app, app.program().source().orElseThrow());
        } catch (RejectedExecutionException closing) {
            return false;
        }
        return !apps.isEmpty();
    }

    private void startCheck(App app, Source source) {
        if (source.branch().isPresent()) branchListener.run();
        if (!busy.add(app.id())) return;
        threads.execute(() -> {
            try {
                check(app, source);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException broken) {
                log.error("could not check the download source of an app app={}", app.id(), broken);
            } finally {
                busy.remove(app.id());
            }
        });
    }

    private void check(App app, Source source) throws InterruptedException {
        Optional<SourceDirectory> directory = directoryOf(app);
        if (directory.isEmpty()) {
            put(
                    app,
                    source,
                    Optional.empty(),
                    Optional.of(Message.plain("this node does not run the app")),
                    0,
                    Duration.ZERO);
        } else if (source.branch().isPresent()) checkBranch(app, directory.get());
        else checkRevision(app, source, directory.get());
    }

    private void recordServedFiles(AppId app) {
        currentFiles(app).ifPresent(files -> served.save(app, files));
    }

    private Optional<Path> lastServedFiles(AppId app, SourceDirectory directory) {
        return currentFiles(app).filter(SourceFetcher::isComplete).or(() -> served.find(app, directory));
    }

    private Optional<SourceDirectory> directoryOf(App app) {
        return launcher.capability(UserHomes.class)
                .filter(_ -> labels.entrySet().containsAll(app.needs().entrySet()))
                .map(homes -> new SourceDirectory(
                        homes.home(Role.ITSELF.of(app.id().value())).resolve("source"), sharingNode));
    }

    private Optional<Path> currentFiles(AppId app) {
        BranchCheckouts branch = branches.get(app);
        return branch != null
                ? branch.files()
                : Optional.ofNullable(downloads.get(app)).flatMap(DownloadState::files);
    }

    private void checkBranch(App app, SourceDirectory directory) throws InterruptedException {
        if (branchCommits.isEmpty()) return;
        Function<App, BranchCommits> commits = branchCommits.get();
        BranchCheckouts branch = Optional.ofNullable(branches.get(app.id()))
                .filter(it -> it.isFor(app))
                .orElseGet(() -> new BranchCheckouts(
                        app, directory, () -> commits.apply(app), lastServedFiles(app.id(), directory)));
        branches.put(app.id(), branch);
        downloads.remove(app.id());
        updateErrors.remove(app.id());
        branch.update(
                (commit, target, keep, progress) -> {
                    // The live commit may have just changed, and the download can take a long time.
                    recordServedFiles(app.id());
                    return download(app, commit, directory, target, keep, progress)
                            .or(() -> problemCheck.apply(app.withDirectory(target.toString())));
                },
                () -> delegate.definition(app.id()).filter(branch::isFor).isPresent());
        recordServedFiles(app.id());
    }

    private void checkRevision(App app, Source source, SourceDirectory all) throws InterruptedException {
        Optional<DownloadState> known = Optional.ofNullable(downloads.get(app.id()));
        boolean same = known.filter(it -> it.wanted().equals(source)).isPresent();
        if (same && System.nanoTime() - known.orElseThrow().nextCheckNanos() < 0) return;
        Path files = all.revision(source);
        if (!SourceFetcher.isComplete(files)) {
            // COMPAT(c597d6f5): Earlier versions did not record the revision in service.
            Optional<Path> previous = lastServedFiles(app.id(), all).or(all::newestFixedRevision);
            int failures = same ? known.orElseThrow().failures() : 0;
            Consumer<Message> progress =
                    how -> put(app, source, previous, problemUnlessUsable(previous, how), failures, CHECK_INTERVAL);
            Optional<String> failure =
                    download(app, source, all, files, previous.map(Set::of).orElse(Set.of()), progress);
            if (failure.isPresent()) {
                String reason = failure.get();
                if (previous.isPresent()) updateErrors.put(app.id(), reason);
                put(
                        app,
                        source,
                        previous,
                        problemUnlessUsable(previous, Message.plain(reason)),
                        failures + 1,
                        RestartBackoff.delay(failures + 1));
                return;
            }
        }
        updateErrors.remove(app.id());
        put(
                app,
                source,
                Optional.of(files),
                problemCheck.apply(app.withDirectory(files.toString())).map(Message::plain),
                0,
                PROBLEM_CACHE_TIME);
    }

    private List<Path> unusedRevisions(SourceDirectory all, Path target, Set<Path> keep) {
        if (directoriesInUse.isEmpty()) return List.of();
        Set<Path> needed = new HashSet<>(directoriesInUse.get().get());
        needed.addAll(keep);
        return all.replaceableBy(target).stream()
                .skip(RETAINED_REVISIONS)
                .filter(old -> !needed.contains(old))
                .toList();
    }

    /// Downloads a revision unless it is already complete, and returns the reason if that fails.
    private Optional<String> download(
            App app, Source source, SourceDirectory all, Path target, Set<Path> keep, Consumer<Message> progress)
            throws InterruptedException {
        if (SourceFetcher.isComplete(target)) return Optional.empty();
        progress.accept(PENDING_MESSAGE);
        downloadPermits.acquire();
        try {
            return sourceFetcher
                    .fetch(app, source, target, unusedRevisions(all, target, keep), progress)
                    .map(cause -> "could not download the app's files: " + cause);
        } finally {
            downloadPermits.release();
        }
    }

    /// Returns the problem to report, or empty if sessions can start from a previous revision.
    private static Optional<Message> problemUnlessUsable(Optional<Path> previous, Message reason) {
        return previous.isPresent() ? Optional.empty() : Optional.of(reason);
    }

    private void put(
            App app, Source source, Optional<Path> files, Optional<Message> problem, int failures, Duration pause) {
        // Record the files before offering them, so that a restart does not go back to an older revision.
        files.ifPresent(it -> served.save(app.id(), it));
        downloads.put(
                app.id(), new DownloadState(source, files, problem, failures, System.nanoTime() + pause.toNanos()));
        branches.remove(app.id());
    }

    @Override
    public void close() {
        checks.close();
        threads.shutdownNow();
        Threads.runUntilInterrupted(() -> threads.awaitTermination(5, TimeUnit.SECONDS));
    }
}
