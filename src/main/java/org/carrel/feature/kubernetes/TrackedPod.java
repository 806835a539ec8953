package org.carrel.feature.kubernetes;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.base.Trigger;
import org.carrel.domain.session.QueueStatus;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Termination.Cause;
import org.carrel.domain.text.Message;
import org.carrel.feature.kubernetes.client.KubernetesRefusal;
import org.carrel.feature.kubernetes.client.NamespaceApi;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Follows one session's pod until it ends. The watch supplies the pod's states, and a virtual thread makes the
/// requests that they call for. That thread sleeps while the pod runs.
final class TrackedPod {
    private static final Logger log = LoggerFactory.getLogger(TrackedPod.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);
    /// An API server that has just restarted refuses requests until it has loaded the Roles.
    private static final int MAX_REFUSALS = 3;
    /// The attempts span about five minutes. The log of a pod on a failed machine never becomes readable.
    private static final int MAX_LOG_RETRIES = 27;

    private final NamespaceApi api;
    private final String name;
    private final PollIntervals intervals;
    private final PodOutput output;
    private final Semaphore changes = new Semaphore(0);
    /// The first end wins, because later states only show the cleanup.
    private final AtomicReference<@Nullable WorkloadStatus> end = new AtomicReference<>();
    private final AtomicReference<@Nullable PodState> state = new AtomicReference<>();
    private volatile boolean needsLookup;
    private volatile boolean isOutputSaved;
    private volatile boolean isOutputFinal;
    private final Loop loop = Loop.of("kubernetes-pod", RETRY_DELAY, this::follow);
    private Optional<PodCreation> unfinished = Optional.empty();
    private int polls;

    TrackedPod(NamespaceApi api, SessionId id, PollIntervals intervals) {
        this.api = api;
        this.intervals = intervals;
        name = PodNames.of(id);
        output = new PodOutput(api, name);
    }

    /// @param unfinished the creation, if it has to be repeated
    void start(Optional<PodCreation> unfinished) {
        this.unfinished = unfinished;
        loop.start();
    }

    void onState(PodState pod) {
        Optional<WorkloadStatus> ended = PodEnds.of(pod);
        if (ended.isPresent()) end.compareAndSet(null, ended.get());
        else state.set(pod);
        changes.release();
    }

    /// Asks for the pod by name. A list cannot prove that a pod is missing, because it may be older than the pod.
    void requestLookup() {
        needsLookup = true;
        changes.release();
    }

    /// An end is reported only after the output is saved, because Carrel then deletes the pod.
    Optional<WorkloadStatus> status() {
        return isOutputSaved ? Optional.ofNullable(end.get()) : statusBeforeEnd();
    }

    /// A job's log is part of its result, so its end also waits while a failed read is repeated.
    Optional<WorkloadStatus> jobStatus() {
        return isOutputFinal ? status() : statusBeforeEnd();
    }

    private Optional<WorkloadStatus> statusBeforeEnd() {
        return Optional.ofNullable(state.get())
                .map(pod -> pod.isRunning()
                        ? new WorkloadStatus.Alive()
                        : new WorkloadStatus.Waiting(QueueStatus.of(PodWaitReasons.of(pod, output.events()))));
    }

    Optional<Instant> timeLimit() {
        return Optional.ofNullable(state.get()).flatMap(PodState::timeLimit);
    }

    List<String> output(int lines) {
        if (!isOutputSaved) Threads.runUntilInterrupted(() -> output.refresh(lines));
        return output.lastLines(lines);
    }

    List<String> jobOutput(int lines) {
        // After the end, this read may replace the final one, so it must be as long.
        if (!isOutputFinal)
            Threads.runUntilInterrupted(() -> output.refresh(end.get() == null ? lines : PodOutput.FINAL_LINES));
        return output.lastAppLines(lines);
    }

    void stop() {
        loop.close();
    }

    private void finish(PodCreation creation) throws InterruptedException {
        int refusals = 0;
        for (int attempt = 0; end.get() == null; attempt++) {
            try {
                creation.advance();
                return;
            } catch (LaunchException e) {
                failStart(e.message());
            } catch (IOException e) {
                if (e instanceof KubernetesRefusal refusal && !refusal.isTemporary() && ++refusals == MAX_REFUSALS)
                    failStart(PodCreation.explain(refusal));
                else Thread.sleep(intervals.backoff(attempt));
            }
        }
    }

    private Trigger follow() throws InterruptedException {
        if (unfinished.isPresent()) finish(unfinished.get());
        unfinished = Optional.empty();
        if (needsLookup) lookUp();
        if (end.get() == null) return Trigger.event(this::awaitChange);
        boolean isRead = output.refresh(PodOutput.FINAL_LINES);
        isOutputSaved = true;
        for (int attempt = 0; !isRead && attempt < MAX_LOG_RETRIES; attempt++) {
            Thread.sleep(intervals.backoff(attempt));
            isRead = output.refresh(PodOutput.FINAL_LINES);
        }
        if (!isRead) log.warn("could not read the last lines of a pod's log pod={}", name);
        isOutputFinal = true;
        return Trigger.END;
    }

    private void awaitChange() throws InterruptedException {
        if (!needsLookup && !needsEvents()) {
            changes.acquire();
            polls = 0;
        } else if (!changes.tryAcquire(intervals.backoff(polls++).toMillis(), TimeUnit.MILLISECONDS) && needsEvents())
            output.refreshEvents();
        changes.drainPermits();
    }

    private boolean needsEvents() {
        return Optional.ofNullable(state.get())
                .filter(pod -> pod.hasCondition("PodScheduled") && !pod.isRunning())
                .isPresent();
    }

    private void lookUp() throws InterruptedException {
        needsLookup = false;
        try {
            Optional<PodState> pod = api.find("pods/" + name).map(it -> PodState.of(it, false));
            if (pod.isEmpty()) end.compareAndSet(null, new WorkloadStatus.Vanished());
            // Lookups follow the creation, so only an earlier Carrel process can have left the gate.
            else if (pod.get().isGated())
                failStart(Message.of("kubernetes.interrupted", "Carrel stopped while it was creating the pod"));
            // The watch may have delivered a newer state in the meantime.
            else
                PodEnds.of(pod.get())
                        .ifPresentOrElse(it -> end.compareAndSet(null, it), () -> state.compareAndSet(null, pod.get()));
        } catch (IOException e) {
            log.debug("could not read a pod pod={} cause={}", name, e.getMessage());
            needsLookup = true;
        }
    }

    private void failStart(Message detail) {
        end.compareAndSet(null, PodEnds.terminated(Cause.CANNOT_START, detail));
    }
}
