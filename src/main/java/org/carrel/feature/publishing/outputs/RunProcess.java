package org.carrel.feature.publishing.outputs;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.carrel.base.RandomBytes;
import org.carrel.domain.Digest;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.metadata.ReportMetadata;
import org.carrel.feature.publishing.model.InstalledPackage;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.outputs.RunJournal.Launch;
import org.carrel.feature.publishing.outputs.RunJournal.Pending;
import org.carrel.feature.publishing.runs.RunExecutor;
import org.carrel.feature.publishing.runs.RunParameters;
import org.carrel.feature.publishing.runs.RunResult;
import org.carrel.feature.publishing.service.BuildContext;
import org.carrel.feature.publishing.service.BuildLog;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.ReleaseDistribution;
import org.carrel.feature.publishing.service.ReleaseFiles;
import org.carrel.feature.publishing.service.Renderer;
import org.carrel.session.agent.background.BackgroundQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The steps of one run on this node. One thread calls them in order.
final class RunProcess {
    private static final Logger log = LoggerFactory.getLogger(RunProcess.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final LocalRuns.Parts parts;
    private final RunJournal journal;
    private final BackgroundQueue.Turn turn;
    private final String executionId;
    private final Instant acceptedAt;
    private volatile BuildContext context;
    private volatile RunExecutor.Phase phase;
    private volatile Pending pending;
    private volatile boolean isCanceled;
    private boolean hasWaitedForMemory;

    RunProcess(LocalRuns.Parts parts, String executionId, Instant acceptedAt, Pending pending) {
        this.parts = parts;
        this.journal = new RunJournal(parts.journal());
        this.executionId = executionId;
        this.acceptedAt = acceptedAt;
        this.pending = pending;
        this.turn = parts.background().newTurnForRun();
        this.context = contextOf(pending, parts.files(), turn);
        this.phase = pending.launch().isPresent() ? RunExecutor.Phase.RUNNING : RunExecutor.Phase.QUEUED;
        if (pending.launch().isPresent()) {
            parts.environment().resume(executionId);
            turn.resume();
        }
    }

    private static BuildContext contextOf(Pending pending, ReleaseFiles files, BackgroundQueue.Turn turn) {
        Map<String, SecretValue> secrets = pending.variables().values();
        // The time limit is enforced by `requireWanted`.
        return new BuildContext(
                pending.version().bundle(), secrets, Instant.MAX, files, new BuildLog(secrets.values()), turn);
    }

    UserId publisher() {
        return pending.publisher();
    }

    RunExecutor.Phase phase() {
        return phase;
    }

    String executionId() {
        return executionId;
    }

    List<String> lines() {
        return context.log().all();
    }

    boolean isLaunched() {
        return pending.launch().isPresent();
    }

    void cancel() {
        isCanceled = true;
    }

    void save() throws IOException {
        journal.write(new RunJournal.Saved(executionId, acceptedAt, Optional.of(pending), Optional.empty()));
    }

    /// The time limit applies separately to the wait and to the process.
    /// @throws PublishRefusal if the run was canceled or has timed out
    void requireWanted() throws PublishRefusal {
        if (isCanceled) throw PublishRefusal.conflict(RunResult.CANCELED);
        Instant since = pending.launch().map(Launch::at).orElse(acceptedAt);
        if (parts.time().instant().isAfter(since.plusSeconds(pending.timeoutSeconds())))
            throw new PublishRefusal(
                    503,
                    isLaunched()
                            ? "the run exceeded its time limit of " + pending.timeoutSeconds() + " s"
                            : "the run timed out while waiting for other runs, for free memory or for its files;"
                                    + " run it again when the server is less busy");
    }

    /// Downloads and unpacks the inputs, so that starting the process is quick.
    void prepare() throws PublishRefusal, IOException, InterruptedException {
        Release release = pending.version().release().orElseThrow();
        parts.archives().fetch(context.bundle());
        while (!parts.installer().awaitDownload(release, CHECK_INTERVAL)) requireWanted();
        parts.files().tree(context.bundle());
        for (InstalledPackage one : parts.files().packages(release))
            if (one.archive().isPresent()) parts.files().tree(one.archive().get());
        requireWanted();
    }

    void awaitMemory() throws PublishRefusal, InterruptedException {
        hasWaitedForMemory = !turn.await(Duration.ZERO);
        if (hasWaitedForMemory) note(BackgroundQueue.waitingLine());
        while (!turn.await(CHECK_INTERVAL)) requireWanted();
        requireWanted();
    }

    void releaseMemory() {
        turn.close();
    }

    void note(String line) {
        context.log().info(line);
    }

    /// Starts the process unless an earlier Carrel process did, and returns the stored output.
    /// @throws InterruptedException if Carrel is closing, in which case the process keeps running
    Digest execute(Renderer.StopCheck closing) throws PublishRefusal, IOException, InterruptedException {
        if (!isLaunched()) launch();
        Launch launch = pending.launch().orElseThrow();
        Handle handle =
                launch.handle().orElseThrow(() -> new PublishRefusal(503, "Carrel stopped while the run was starting"));
        parts.renderer().await(launch.id(), handle, context, () -> {
            requireWanted();
            closing.run();
        });
        // Store the output only when none of the run's processes can modify it.
        parts.renderer().remove(launch.id(), launch.handle());
        pending = pending.withoutLaunch();
        Digest output = storeOutput(launch);
        Path directory = parts.files().tree(output);
        ReportMetadata.read(directory, parts.renderer().startPage(directory))
                .notes()
                .forEach(context.log()::info);
        return output;
    }

    private Digest storeOutput(Launch launch) throws PublishRefusal, IOException {
        try {
            return parts.files().storeOutput(parts.files().runOutputFile(launch.outputName()));
        } catch (PublishRefusal refused) {
            // The original messages are about an uploaded bundle.
            throw new PublishRefusal(
                    refused.status(),
                    switch (refused.status()) {
                        case 413 ->
                            "the run's output is too large or has too many files; reduce the output, or ask an"
                                    + " administrator to raise publishing.size";
                        case 507 -> "the server has no disk space for the run's output; contact an administrator";
                        default ->
                            refused.reason()
                                    .replace("the uploaded bundle", "the run's output")
                                    .replace("; publish again", "");
                    });
        }
    }

    /// The variables may have changed while the run was queued. They are merged because this node's record can also be
    /// older than the gateway's.
    private void refreshVariables() throws PublishRefusal {
        Optional<PublishedApp> app = parts.apps().findIncludingDeleted(pending.guid());
        if (app.isEmpty()) return;
        if (app.get().deleted()) throw PublishRefusal.conflict(RunResult.CANCELED);
        pending = pending.with(pending.variables().merged(app.get().variables()));
        context = contextOf(pending, parts.files(), turn);
        if (hasWaitedForMemory) note("The run starts late because it had to wait for free memory.");
    }

    private void launch() throws PublishRefusal, IOException, InterruptedException {
        refreshVariables();
        Optional<String> parameters = pending.environment().map(it -> it.get(RunParameters.VARIABLE));
        context = parts.environment().start(executionId, pending.guid(), pending.version(), parameters, context);
        phase = RunExecutor.Phase.RUNNING;
        Launch launch = new Launch(
                SessionId.of(RandomBytes.next(10)),
                UUID.randomUUID().toString(),
                parts.time().instant(),
                Optional.empty());
        pending = pending.with(launch);
        save();
        Path outputFile = parts.files().createRunOutputFile(launch.outputName());
        Handle handle = parts.renderer().start(launch.id(), pending.version(), environment(), context, outputFile);
        pending = pending.with(launch.with(handle));
        save();
    }

    /// The owner's variables take precedence over the links, but not over the parameters.
    private Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>(pending.environment().orElse(Map.of()));
        environment
                .keySet()
                .removeIf(name -> context.secrets().containsKey(name) && !name.equals(RunParameters.VARIABLE));
        return environment;
    }

    RunResult succeed(Digest output) {
        phase = RunExecutor.Phase.COPYING;
        return finish(Optional.empty(), Optional.of(output));
    }

    RunResult fail(String error) {
        pending.launch().ifPresent(this::remove);
        return finish(Optional.of(context.log().redact(error.replace('\n', ' '))), Optional.empty());
    }

    private void remove(Launch launch) {
        try {
            parts.renderer().remove(launch.id(), launch.handle());
            parts.files().discardOutput(parts.files().runOutputFile(launch.outputName()));
        } catch (IOException left) {
            log.warn("could not clean up after a run job={} cause=\"{}\"", executionId, left.toString());
        }
    }

    private RunResult finish(Optional<String> error, Optional<Digest> output) {
        parts.environment().end(executionId);
        RunResult result = new RunResult(
                parts.time().instant(), error, output, context.log().storeIn(parts.archives()));
        try {
            journal.write(new RunJournal.Saved(executionId, acceptedAt, Optional.empty(), Optional.of(result)));
        } catch (IOException full) {
            log.warn("could not save the result of a run job={} cause=\"{}\"", executionId, full.toString());
        }
        return result;
    }

    /// Copies the output to the other nodes, so that it survives the loss of this one.
    void distribute(Digest output) throws InterruptedException {
        Release release = pending.version().release().orElseThrow().withFiles(output);
        new ReleaseDistribution(parts.others(), parts.time()).run(release, new BuildLog(List.of()));
    }
}
