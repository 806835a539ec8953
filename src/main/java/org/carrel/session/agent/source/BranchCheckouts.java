package org.carrel.session.agent.source;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Source;
import org.carrel.domain.node.RestartBackoff;
import org.carrel.domain.text.Message;

/// This node's checkouts of one app's branch. The node prepares both the live commit and the branch's newest commit,
/// so it can switch at the moment when the cluster's record changes. It never offers another commit of the branch.
///
/// One thread at a time calls [#update]. The other methods never block.
final class BranchCheckouts {
    private static final Message NO_COMMIT =
            Message.of("source.no-commit", "waiting for a gateway to choose a commit of the app's branch");

    private final String key;
    private final Source source;
    private final SourceDirectory directory;
    private final Supplier<BranchCommits> commits;
    private final Map<String, Checkout> checkouts = new ConcurrentHashMap<>();
    /// The files from the app's earlier settings, which stay in service until the branch has a live commit here.
    private volatile Optional<Path> previous;

    /// Downloads a commit unless it is already on disk, and checks that the app can start from it.
    interface Preparation {
        /// @param keep the directories that must not be deleted
        /// @return the reason for the failure, or empty on success
        Optional<String> run(Source commit, Path target, Set<Path> keep, Consumer<Message> progress)
                throws InterruptedException;
    }

    private sealed interface Checkout {}

    private record Downloading(Message progress) implements Checkout {}

    private record Ready(Path files, long nextCheckNanos) implements Checkout {}

    private record Failed(String reason, long request, int count, long retryNanos) implements Checkout {}

    /// @param current the files that the app was last served from on this node
    BranchCheckouts(App app, SourceDirectory directory, Supplier<BranchCommits> commits, Optional<Path> current) {
        this.key = BranchCommits.key(app);
        this.source = app.program().source().orElseThrow();
        this.directory = directory;
        this.commits = commits;
        previous = current.filter(this::isOfOtherSettings);
    }

    private boolean isOfOtherSettings(Path files) {
        return !SourceDirectory.isCheckoutOf(source, files);
    }

    boolean isFor(App app) {
        return app.program().source().isPresent() && key.equals(BranchCommits.key(app));
    }

    /// Returns the directory that new sessions use.
    Optional<Path> files() {
        return commits.get().live().flatMap(this::readyFiles).or(() -> previous);
    }

    private Optional<Path> readyFiles(String commit) {
        return checkouts.get(commit) instanceof Ready ready ? Optional.of(ready.files()) : Optional.empty();
    }

    AppCatalog.Entry entry(App app) {
        return files().map(files -> new AppCatalog.Entry(app.withDirectory(files.toString()), Optional.empty()))
                .orElseGet(() -> new AppCatalog.Entry(app, Optional.of(problem())));
    }

    private Message problem() {
        return commits.get().needed().stream()
                .findFirst()
                .map(checkouts::get)
                .map(checkout -> switch (checkout) {
                    case Downloading downloading -> downloading.progress();
                    case Failed failed -> Message.plain(failed.reason());
                    case Ready _ -> NO_COMMIT;
                })
                .orElse(NO_COMMIT);
    }

    CheckoutStatus status() {
        BranchCommits wanted = commits.get();
        Set<String> prepared = new HashSet<>();
        Map<String, String> failures = new HashMap<>();
        for (String commit : wanted.needed()) {
            Checkout checkout = checkouts.get(commit);
            if (checkout instanceof Ready) prepared.add(commit);
            if (checkout instanceof Failed failed && failed.request() == wanted.request())
                failures.put(commit, failed.reason());
        }
        return new CheckoutStatus(files().isPresent(), wanted.live().filter(prepared::contains), prepared, failures);
    }

    /// Returns why a commit could not be prepared. While the app has no files, `entry` reports that instead.
    Optional<String> updateError() {
        CheckoutStatus status = status();
        return status.failures().values().stream().findFirst().filter(_ -> status.isServing());
    }

    /// Prepares the commits that the cluster needs.
    /// @param isConfigured whether the app still has these settings
    void update(Preparation preparation, BooleanSupplier isConfigured) throws InterruptedException {
        BranchCommits wanted = commits.get();
        checkouts.keySet().retainAll(wanted.needed());
        for (String commit : wanted.needed()) {
            try {
                if (isDue(commit, wanted)) prepare(commit, wanted, preparation, isConfigured);
            } catch (CancellationException _) {
                return;
            }
            if (wanted.live().flatMap(this::readyFiles).isPresent()) previous = Optional.empty();
        }
    }

    private boolean isDue(String commit, BranchCommits wanted) {
        Checkout known = checkouts.get(commit);
        if (known instanceof Ready ready) return System.nanoTime() - ready.nextCheckNanos() >= 0;
        if (known instanceof Failed failed)
            return failed.request() != wanted.request() || System.nanoTime() - failed.retryNanos() >= 0;
        return true;
    }

    private void prepare(String commit, BranchCommits wanted, Preparation preparation, BooleanSupplier isConfigured)
            throws InterruptedException {
        Path target = directory.checkout(source, commit);
        Set<Path> keep = Stream.concat(
                        previous.stream(), wanted.needed().stream().map(it -> directory.checkout(source, it)))
                .collect(Collectors.toSet());
        int failures = checkouts.get(commit) instanceof Failed failed ? failed.count() : 0;
        Optional<String> failure = preparation.run(source.at(commit), target, keep, progress -> {
            // A `prepare` command that hangs must not delay the change that fixes it.
            if (!commits.get().needed().contains(commit) || !isConfigured.getAsBoolean())
                throw new CancellationException();
            // A failure stays visible during the retry.
            if (failures == 0) checkouts.put(commit, new Downloading(progress));
        });
        long now = System.nanoTime();
        checkouts.put(
                commit,
                failure.isPresent()
                        ? new Failed(
                                failure.get(),
                                wanted.request(),
                                failures + 1,
                                now + RestartBackoff.delay(failures + 1).toNanos())
                        : new Ready(target, now + DownloadingAppCatalog.PROBLEM_CACHE_TIME.toNanos()));
    }
}
