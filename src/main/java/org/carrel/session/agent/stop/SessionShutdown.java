package org.carrel.session.agent.stop;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.node.RestartBackoff;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionState.Draining;
import org.carrel.domain.session.SessionState.Ended;
import org.carrel.domain.session.Workload;
import org.carrel.domain.text.Message;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.WorkloadStatus;
import org.carrel.launch.LocalLauncher;
import org.carrel.launch.LocalProcesses.Activity;
import org.carrel.launch.Signal;
import org.carrel.session.agent.start.ReadinessProbe;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.state.SessionRuntime;
import org.carrel.session.agent.storage.SessionRecord;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.StopStep;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops a session and cleans up after it. The methods block, and each call runs on its own virtual thread.
public record SessionShutdown(AgentContext agentContext) {
    private static final Logger log = LoggerFactory.getLogger(SessionShutdown.class);
    private static final Duration MIN_POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MAX_STEP_TIMEOUT = Duration.ofSeconds(30);
    /// How long a session that suspends may take to start saving. R reacts only when a call into native code returns.
    /// The user cannot start the next session in the meantime, so a hung R must not be awaited for long.
    private static final Duration INTERRUPT_TIMEOUT = Duration.ofMinutes(2);
    /// The maximum time for a session to save its state. Saving many gigabytes takes minutes.
    private static final Duration SAVE_TIMEOUT = Duration.ofMinutes(10);

    /// How long to watch whether an attached server, such as RStudio Server, restarts a session that Carrel has
    /// stopped. The period begins when the session's last lease closes.
    ///
    /// The period is longer than the server needs to start a process. It is also longer than a launcher caches a
    /// process's status.
    private static final Duration QUIET_PERIOD = Duration.ofMillis(1500);
    /// The maximum time to wait for a stopped session's leases to close. Gateways close any connection that stays
    /// open longer.
    private static final Duration LEASE_CLOSE_TIMEOUT = Duration.ofSeconds(35);

    private static final long SLOW_SWAP_BYTES_PER_SECOND = 10L << 20;

    private static final int MAX_STOP_ATTEMPTS = 3;
    /// The maximum number of attempts to delete a session's files. The attempts span about an hour.
    private static final int MAX_DELETE_ATTEMPTS = 60;

    /// Stops a session. Runs the app kind's stop steps, gentlest first, and then sends SIGKILL.
    ///
    /// This method reports that the session has ended only if it sees the process exit. Without that report, the
    /// agent later calls this method again with `force`. While a graceful stop is still in progress, a forced call
    /// does nothing.
    public void stop(Session session, Workload workload, boolean force) throws InterruptedException {
        Optional<SessionRuntime> sessionRuntime = agentContext.runtimeOf(session.id());
        if (force && sessionRuntime.filter(SessionRuntime::isAwaitingStop).isPresent()) return;
        if (session.state() instanceof Draining draining) agentContext.recordStop(session.id(), draining.because());
        Exit exit = agentContext.isAttached(workload.handle()) && sessionRuntime.isPresent()
                ? stopAttached(session.id(), workload, sessionRuntime.get())
                : stopWorkload(session.id(), workload, sessionRuntime, force);
        if (exit == Exit.STILL_RUNNING) return;
        End end = session.state() instanceof Draining draining && sessionRuntime.isPresent()
                ? agentContext
                        .suspensions()
                        .withResult(draining.because(), sessionRuntime.get().record(), exit == Exit.KILLED)
                : new End.Stopped(Message.of("end.by-carrel", "stopped by carrel"));
        agentContext.send(new NodeEvent.Gone(session.id(), end));
    }

    private enum Exit {
        GRACEFUL,
        KILLED,
        STILL_RUNNING
    }

    private Exit stopWorkload(SessionId id, Workload workload, Optional<SessionRuntime> sessionRuntime, boolean force)
            throws InterruptedException {
        if (!force
                && sessionRuntime.isPresent()
                && !isQueued(workload.handle(), sessionRuntime.get().record())) {
            SessionRecord record = sessionRuntime.get().record();
            List<StopStep> steps = steps(record);
            for (StopStep step : steps) {
                OptionalLong targetPid = pid(workload.handle());
                runStep(step, workload, record);
                Duration timeout = step.equals(steps.getLast())
                                && agentContext.suspensions().savesOnStop(record)
                        ? INTERRUPT_TIMEOUT
                        : limited(step.timeout());
                if (awaitGracefulExit(
                        timeout.plus(pageInTime(sessionRuntime.get())),
                        workload.handle(),
                        targetPid,
                        sessionRuntime.get())) return Exit.GRACEFUL;
            }
        }
        if (!isAlive(workload.handle())) return Exit.GRACEFUL;
        signal(workload.handle(), Signal.KILL);
        if (awaitExit(KILL_TIMEOUT, workload.handle())) return Exit.KILLED;
        log.error("could not kill session session={} handle={}", id, workload.handle());
        return Exit.STILL_RUNNING;
    }

    /// Returns the extra time for a session that has slept, which must read its memory back before it can exit.
    private static Duration pageInTime(SessionRuntime runtime) {
        return Duration.ofSeconds(runtime.pagedMemory().swapBytes() / SLOW_SWAP_BYTES_PER_SECOND);
    }

    private static Duration limited(Duration timeout) {
        return timeout.compareTo(MAX_STEP_TIMEOUT) < 0 ? timeout : MAX_STEP_TIMEOUT;
    }

    /// Stops a session inside an attached server, such as RStudio Server. The server keeps running, and a request
    /// that is still in flight makes it restart the session. This method therefore stops the session repeatedly, up
    /// to `MAX_STOP_ATTEMPTS` times after Carrel's own requests have ended. Such a request restarts the session
    /// again and again if each signal arrives before the new process has answered.
    private Exit stopAttached(SessionId id, Workload workload, SessionRuntime sessionRuntime)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        int attemptsLeft = MAX_STOP_ATTEMPTS;
        for (int round = 1; attemptsLeft > 0; round++) {
            if (!awaitsRequest(sessionRuntime, startNanos)) attemptsLeft--;
            Exit exit = stopWorkload(id, workload, Optional.of(sessionRuntime), false);
            if (exit == Exit.STILL_RUNNING || !resumesAfterStop(workload.handle(), sessionRuntime)) return exit;
            log.info("a session resumed while Carrel was stopping it session={} attempt={}", id, round);
        }
        log.warn("gave up stopping a session, because something outside Carrel keeps resuming it session={}", id);
        return Exit.GRACEFUL;
    }

    /// Waits for the session's process to exit gracefully. While the process is saving its state, the wait extends
    /// beyond the timeout.
    /// @param targetPid the PID of the process that was asked to stop. If the session's PID changes, the wait ends:
    ///     an incoming request has started a new process, which has not been asked to stop
    private boolean awaitGracefulExit(
            Duration timeout, Handle handle, OptionalLong targetPid, SessionRuntime sessionRuntime)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        long minWaitNanos = timeout.toNanos();
        while (isAlive(handle) && pid(handle).equals(targetPid)) {
            sessionRuntime.markAwaitingStop();
            long waited = System.nanoTime() - startNanos;
            if (waited > SAVE_TIMEOUT.toNanos() || waited > minWaitNanos && !isSaving(handle, sessionRuntime.record()))
                return false;
            pause(waited);
        }
        return true;
    }

    private boolean isSaving(Handle handle, SessionRecord record) {
        try {
            KindDriver driver = agentContext.kinds().get(record.kind());
            if (driver != null && driver.isSaving(record.served(), agentContext.stateFiles(record))) return true;
            return agentContext.activity(handle).filter(Activity::saving).isPresent();
        } catch (IOException unknown) {
            return false;
        }
    }

    private static boolean awaitsRequest(SessionRuntime sessionRuntime, long sinceNanos) {
        return sessionRuntime.openLeases() > 0 && System.nanoTime() - sinceNanos < LEASE_CLOSE_TIMEOUT.toNanos();
    }

    private boolean resumesAfterStop(Handle handle, SessionRuntime sessionRuntime) throws InterruptedException {
        long startNanos = System.nanoTime();
        // The quiet time starts when the last request is seen to have ended. It must not run out while this thread
        // is not scheduled and a request is still open.
        OptionalLong quietSince = OptionalLong.empty();
        while (true) {
            long now = System.nanoTime();
            if (awaitsRequest(sessionRuntime, startNanos)) quietSince = OptionalLong.empty();
            else if (quietSince.isEmpty()) quietSince = OptionalLong.of(now);
            else if (now - quietSince.getAsLong() >= QUIET_PERIOD.toNanos()) break;
            if (isAlive(handle)) return true;
            Thread.sleep(MAX_POLL_INTERVAL);
        }
        return isAlive(handle);
    }

    /// Removes the session's sockets, temporary files and stray processes, and records its end on disk.
    public void clean(Session session) {
        if (session.purpose().runsAtMostOnce()) agentContext.queuedJobs().cancel(session);
        SessionId id = session.id();
        Optional<SessionRuntime> sessionRuntime = agentContext.runtimeOf(id);
        Optional<SessionRecord> record = sessionRuntime.map(SessionRuntime::record);
        record.flatMap(SessionRecord::handle).ifPresent(handle -> clean(id, handle));
        if (session.state() instanceof Ended(var _, var at))
            record.flatMap(SessionRecord::handle)
                    .flatMap(handle -> agentContext.capability(handle, LocalLauncher.class))
                    .flatMap(launcher -> launcher.writtenFiles(id))
                    .ifPresent(collected -> keepWrittenFiles(session, at, collected));
        removeSocket(id);
        // Ended sessions are cleaned up again after a restart, but their end is recorded only once.
        boolean isNewlyEnded = record.flatMap(it -> it.progress().endedAt()).isEmpty();
        if (isNewlyEnded && session.state() instanceof Ended(var end, var at)) {
            sessionRuntime.ifPresent(known -> agentContext.updateRecord(known, before -> before.ended(end, at)));
            log.info(
                    "session ended session={} app={} owner={} reason={}",
                    id,
                    session.app(),
                    session.owner(),
                    end.sentence());
        }
    }

    private void keepWrittenFiles(Session session, Instant endedAt, Path collected) {
        try {
            WrittenFileStore.of(agentContext.settings()).save(session, endedAt, collected);
        } catch (IOException failed) {
            log.warn(
                    "could not save the files that a session wrote session={} cause={}",
                    session.id(),
                    failed.toString());
        }
    }

    /// Kills and cleans up a workload that started after its launch was abandoned.
    public void discard(SessionId id, Workload workload) throws InterruptedException {
        log.warn(
                "killing a session's process or container, because it started after the launch was abandoned"
                        + " session={}",
                id);
        signal(workload.handle(), Signal.KILL);
        awaitExit(KILL_TIMEOUT, workload.handle());
        clean(id, workload.handle());
        removeSocket(id);
    }

    /// Deletes the files and the record of an ended session.
    ///
    /// If the files are still in use, this method retries. The retries matter because an anonymous visitor's UID
    /// stays allocated until the files are gone. If all attempts fail, Carrel tries again after its next restart.
    public void forget(SessionId id) throws InterruptedException {
        Launcher launcher = agentContext.launcherOf(id);
        agentContext.runtimes().remove(id);
        agentContext.stopReasons().remove(id);
        for (int failures = 1; ; failures++) {
            try {
                launcher.forget(id);
                agentContext.journal().delete(id);
                return;
            } catch (IOException e) {
                boolean last = failures == MAX_DELETE_ATTEMPTS;
                if (last || failures == 1)
                    log.warn(
                            "could not delete the files of an ended session session={} will_retry={} cause={}",
                            id,
                            !last,
                            e.toString());
                if (last) return;
            }
            Thread.sleep(RestartBackoff.delay(failures));
        }
    }

    private List<StopStep> steps(SessionRecord record) {
        return Optional.ofNullable(agentContext.kinds().get(record.kind()))
                .map(driver -> driver.stopSteps(record.served()))
                .orElse(List.of(new StopStep.Send(Signal.TERM, Duration.ofSeconds(5))));
    }

    private void runStep(StopStep step, Workload workload, SessionRecord record) throws InterruptedException {
        switch (step) {
            case StopStep.Send(var signal, var timeout) -> signal(workload.handle(), signal);
            case StopStep.Post(var path, var timeout) -> post(path, record, timeout);
        }
    }

    private void post(String path, SessionRecord record, Duration timeout) throws InterruptedException {
        Thread asking = Thread.ofVirtual().name("stop " + record.id()).start(() -> {
            try {
                ReadinessProbe.requestStatus(
                        "POST", record.connection().endpoint(), path, agentContext.injectedHeaders(record));
            } catch (IOException e) {
                log.info(
                        "could not ask a session to shut down gracefully session={} cause={}",
                        record.id(),
                        e.toString());
            }
        });
        if (!asking.join(limited(timeout))) asking.interrupt();
    }

    private void signal(Handle handle, Signal signal) {
        try {
            Optional<Launcher> launcher = agentContext.launcher(handle);
            if (launcher.isPresent()) launcher.get().signal(handle, signal);
        } catch (IOException e) {
            log.warn("could not send signal signal={} handle={} cause={}", signal, handle, e.toString());
        }
    }

    private boolean awaitExit(Duration timeout, Handle handle) throws InterruptedException {
        long startNanos = System.nanoTime();
        long maxWaitNanos = timeout.toNanos();
        while (isAlive(handle)) {
            long waited = System.nanoTime() - startNanos;
            if (waited > maxWaitNanos) return false;
            pause(waited);
        }
        return true;
    }

    /// Sleeps between two checks for a process's exit. The pause grows with the time already waited.
    ///
    /// Most processes exit within milliseconds. Short initial pauses detect that promptly, which saves the user a
    /// delay and keeps the end time in the usage ledger accurate.
    private static void pause(long waited) throws InterruptedException {
        Thread.sleep(
                Duration.ofNanos(Math.clamp(waited / 8, MIN_POLL_INTERVAL.toNanos(), MAX_POLL_INTERVAL.toNanos())));
    }

    private boolean isAlive(Handle handle) {
        WorkloadStatus status = agentContext.inspect(handle);
        return status instanceof WorkloadStatus.Alive || status instanceof WorkloadStatus.Waiting;
    }

    /// Returns whether an engine has yet to start the app, so that nothing could react to a stop step.
    private boolean isQueued(Handle handle, SessionRecord record) {
        return record.progress().readyAt().isEmpty() && agentContext.inspect(handle) instanceof WorkloadStatus.Waiting;
    }

    /// Returns the current PID of a session inside an attached server, because such a server can replace the
    /// session's process. For all other sessions, the process never changes and the result is empty.
    private OptionalLong pid(Handle handle) {
        return agentContext.isAttached(handle) ? agentContext.pid(handle) : OptionalLong.empty();
    }

    private void clean(SessionId id, Handle handle) {
        try {
            Optional<Launcher> launcher = agentContext.launcher(handle);
            if (launcher.isPresent()) launcher.get().clean(id, handle);
        } catch (IOException e) {
            log.warn("could not clean up session session={} cause={}", id, e.toString());
        }
    }

    /// Removes any socket directory that the launcher or a failed launch left behind.
    private void removeSocket(SessionId id) {
        Path directory = agentContext.settings().runDirectory().resolve(id.value());
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) return;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) Files.deleteIfExists(file);
            Files.deleteIfExists(directory);
        } catch (NotDirectoryException e) {
            log.warn("found a file where a session's socket directory should be session={} path={}", id, directory);
        } catch (IOException e) {
            log.warn("could not remove socket session={} cause={}", id, e.toString());
        }
    }
}
