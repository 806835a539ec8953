package org.carrel.session.agent;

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
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.StopStep;
import org.carrel.launch.Launcher;
import org.carrel.launch.Launcher.Activity;
import org.carrel.launch.Launcher.Life;
import org.carrel.launch.Launcher.Signal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings one session to its end and removes what it left behind. Blocks; each call on a virtual thread of its own.
final class SessionStop {
    private static final Logger log = LoggerFactory.getLogger(SessionStop.class);
    private static final Duration LOOK_FIRST = Duration.ofMillis(5);
    private static final Duration LOOK_EVERY = Duration.ofMillis(50);
    private static final Duration KILL_PATIENCE = Duration.ofSeconds(10);
    private static final Duration STEP_MOST = Duration.ofSeconds(30);
    /// of what writes down what it holds: with many gigabytes that takes minutes
    private static final Duration SAVING_MOST = Duration.ofMinutes(10);

    /// After the last way to a server has closed. Longer than a launcher's look is old, and than a server takes to
    /// begin what a request asked for.
    private static final Duration QUIET = Duration.ofMillis(1500);
    /// Gateways cut what lasts longer.
    private static final Duration WAYS_MOST = Duration.ofSeconds(35);

    private static final int ROUNDS_MOST = 3;
    /// tries, in about an hour
    private static final int FORGET_MOST = 60;

    private final AgentParts agentParts;

    SessionStop(AgentParts agentParts) {
        this.agentParts = agentParts;
    }

    /// The steps of its kind, mildest first, then KILL. Without a sign of its end nothing is reported: the node asks
    /// again later, harder, which is left alone while somebody still waits for what was asked politely.
    void stop(Session session, Workload workload, boolean hard) throws InterruptedException {
        Optional<SessionRuntime> sessionRuntime =
                Optional.ofNullable(agentParts.runtimes().get(session.id()));
        if (hard && sessionRuntime.filter(SessionRuntime::isEnding).isPresent()) return;
        if (sessionRuntime.isPresent() && session.state() instanceof Draining draining)
            agentParts.keep(sessionRuntime.get(), known -> known.stopping(draining.because()));
        boolean attached = agentParts
                .launcher(workload.handle())
                .filter(Launcher::attaches)
                .isPresent();
        boolean ended = attached && sessionRuntime.isPresent()
                ? rests(session.id(), workload, sessionRuntime.get())
                : ends(session.id(), workload, sessionRuntime, hard);
        if (ended) agentParts.reports().tell(new NodeEvent.Gone(session.id(), new End.Stopped("carrel")));
    }

    private boolean ends(SessionId id, Workload workload, Optional<SessionRuntime> sessionRuntime, boolean hard)
            throws InterruptedException {
        if (!hard && sessionRuntime.isPresent()) {
            for (StopStep step : steps(sessionRuntime.get().record())) {
                OptionalLong asked = pid(workload.handle());
                take(step, workload, sessionRuntime.get().record());
                if (endsPolitely(step.patience(), workload.handle(), asked, sessionRuntime.get())) return true;
            }
        }
        if (isAlive(workload.handle())) {
            signal(workload.handle(), Signal.KILL);
            if (!endsWithin(KILL_PATIENCE, workload.handle())) {
                log.error("could not kill session session={} handle={}", id, workload.handle());
                return false;
            }
        }
        return true;
    }

    /// Its server runs on, and begins a new workload for a request that was on its way when the last one ended. So
    /// it is stopped again until nothing can wake it.
    private boolean rests(SessionId id, Workload workload, SessionRuntime sessionRuntime) throws InterruptedException {
        for (int round = 1; round <= ROUNDS_MOST; round++) {
            if (!ends(id, workload, Optional.of(sessionRuntime), false)) return false;
            if (!isWoken(workload.handle(), sessionRuntime)) return true;
            log.info("a session resumed while Carrel was stopping it session={} attempt={}", id, round);
        }
        log.warn("gave up stopping a session, because something outside Carrel keeps resuming it session={}", id);
        return true;
    }

    /// What saves itself is given the time for it.
    ///
    /// @param asked the process that is to end: another in its place was begun for a request, and heard nothing yet
    private boolean endsPolitely(Duration patience, Handle handle, OptionalLong asked, SessionRuntime sessionRuntime)
            throws InterruptedException {
        long began = System.nanoTime();
        long least = (patience.compareTo(STEP_MOST) < 0 ? patience : STEP_MOST).toNanos();
        while (isAlive(handle) && pid(handle).equals(asked)) {
            sessionRuntime.awaitsEnd();
            long waited = System.nanoTime() - began;
            if (waited > SAVING_MOST.toNanos() || waited > least && !isSaving(handle, sessionRuntime.record()))
                return false;
            pause(waited);
        }
        return true;
    }

    private boolean isSaving(Handle handle, SessionRecord record) {
        try {
            KindDriver driver = agentParts.kinds().get(record.kind());
            if (driver != null && driver.isSaving(record.served())) return true;
            Optional<Launcher> launcher = agentParts.launcher(handle);
            return launcher.isPresent()
                    && launcher.get().activity(handle).filter(Activity::saving).isPresent();
        } catch (IOException unknown) {
            return false;
        }
    }

    private boolean isWoken(Handle handle, SessionRuntime sessionRuntime) throws InterruptedException {
        long began = System.nanoTime();
        // The quiet time starts when the last request is seen to have ended. It must not run out while this thread
        // is not scheduled and a request is still open.
        OptionalLong quietSince = OptionalLong.empty();
        while (true) {
            long now = System.nanoTime();
            if (sessionRuntime.ways() > 0 && now - began < WAYS_MOST.toNanos()) quietSince = OptionalLong.empty();
            else if (quietSince.isEmpty()) quietSince = OptionalLong.of(now);
            else if (now - quietSince.getAsLong() >= QUIET.toNanos()) break;
            if (isAlive(handle)) return true;
            Thread.sleep(LOOK_EVERY);
        }
        return isAlive(handle);
    }

    /// Removes sockets, temporary files and stray processes, and makes the end durable.
    void clean(Session session) {
        SessionId id = session.id();
        Optional<SessionRuntime> sessionRuntime =
                Optional.ofNullable(agentParts.runtimes().get(id));
        Optional<SessionRecord> record = sessionRuntime.map(SessionRuntime::record);
        record.flatMap(SessionRecord::handle).ifPresent(handle -> clean(id, handle));
        if (session.state() instanceof Ended(var _, var at))
            record.flatMap(SessionRecord::handle)
                    .flatMap(agentParts::launcher)
                    .flatMap(launcher -> launcher.writtenFiles(id))
                    .ifPresent(collected -> keepWrittenFiles(session, at, collected));
        removeSocket(id);
        // after a restart ended ones are cleaned once more
        boolean isNews = record.flatMap(SessionRecord::endedAt).isEmpty();
        if (isNews && session.state() instanceof Ended(var end, var at)) {
            sessionRuntime.ifPresent(known -> agentParts.keep(known, before -> before.ended(end, at)));
            log.info(
                    "session ended session={} app={} owner={} why={}",
                    id,
                    session.app(),
                    session.owner(),
                    end.sentence());
        }
    }

    private void keepWrittenFiles(Session session, Instant endedAt, Path collected) {
        try {
            WrittenFileStore.of(agentParts.settings()).keep(session, endedAt, collected);
        } catch (IOException failed) {
            log.warn(
                    "could not save the files that a session wrote session={} cause={}",
                    session.id(),
                    failed.toString());
        }
    }

    /// A launch that came too late.
    void discard(SessionId id, Workload workload) throws InterruptedException {
        log.warn(
                "killing a session's process or container, because it started after the launch was abandoned"
                        + " session={}",
                id);
        signal(workload.handle(), Signal.KILL);
        endsWithin(KILL_PATIENCE, workload.handle());
        clean(id, workload.handle());
        removeSocket(id);
    }

    /// Tries again when something still holds on to it: until it is gone, a visitor's uid is taken. The next agent does
    /// what this one gave up.
    void forget(SessionId id) throws InterruptedException {
        Optional<SessionRuntime> sessionRuntime =
                Optional.ofNullable(agentParts.runtimes().remove(id));
        Launcher launcher = sessionRuntime
                .flatMap(known -> known.record().handle())
                .flatMap(agentParts::launcher)
                .orElse(agentParts.launcher());
        for (int failures = 1; ; failures++) {
            try {
                launcher.forget(id);
                agentParts.journal().forget(id);
                return;
            } catch (IOException e) {
                boolean last = failures == FORGET_MOST;
                if (last || failures == 1)
                    log.warn(
                            "could not delete the files of an ended session session={} will_retry={} cause={}",
                            id,
                            !last,
                            e.toString());
                if (last) return;
            }
            Thread.sleep(RestartBackoff.pause(failures));
        }
    }

    private List<StopStep> steps(SessionRecord record) {
        return Optional.ofNullable(agentParts.kinds().get(record.kind()))
                .map(driver -> driver.stopSteps(record.served()))
                .orElse(List.of(new StopStep.Send(Signal.TERM, Duration.ofSeconds(5))));
    }

    private void take(StopStep step, Workload workload, SessionRecord record) throws InterruptedException {
        switch (step) {
            case StopStep.Send(var signal, var patience) -> signal(workload.handle(), signal);
            case StopStep.Post(var path, var patience) -> post(path, record, patience);
        }
    }

    private void post(String path, SessionRecord record, Duration patience) throws InterruptedException {
        Thread asking = Thread.ofVirtual().name("stop " + record.id()).start(() -> {
            try {
                ReadinessProbe.ask("POST", record.endpoint(), path, agentParts.inject(record));
            } catch (IOException e) {
                log.info(
                        "could not ask a session to shut down gracefully session={} cause={}",
                        record.id(),
                        e.toString());
            }
        });
        if (!asking.join(patience.compareTo(STEP_MOST) < 0 ? patience : STEP_MOST)) asking.interrupt();
    }

    private void signal(Handle handle, Signal signal) {
        try {
            Optional<Launcher> launcher = agentParts.launcher(handle);
            if (launcher.isPresent()) launcher.get().signal(handle, signal);
        } catch (IOException e) {
            log.warn("could not send signal signal={} handle={} cause={}", signal, handle, e.toString());
        }
    }

    private boolean endsWithin(Duration patience, Handle handle) throws InterruptedException {
        long began = System.nanoTime();
        long most = (patience.compareTo(STEP_MOST) < 0 ? patience : STEP_MOST).toNanos();
        while (isAlive(handle)) {
            long waited = System.nanoTime() - began;
            if (waited > most) return false;
            pause(waited);
        }
        return true;
    }

    /// Most end within milliseconds: then their user needn't wait, and the ledger has the right time.
    private static void pause(long waited) throws InterruptedException {
        Thread.sleep(Duration.ofNanos(Math.clamp(waited / 8, LOOK_FIRST.toNanos(), LOOK_EVERY.toNanos())));
    }

    private boolean isAlive(Handle handle) {
        return agentParts.look(handle) instanceof Life.Alive;
    }

    /// Empty where a workload is one process all its life; only a server's may be followed by another.
    private OptionalLong pid(Handle handle) {
        return agentParts
                .launcher(handle)
                .filter(Launcher::attaches)
                .map(launcher -> launcher.pid(handle))
                .orElse(OptionalLong.empty());
    }

    private void clean(SessionId id, Handle handle) {
        try {
            Optional<Launcher> launcher = agentParts.launcher(handle);
            if (launcher.isPresent()) launcher.get().clean(id, handle);
        } catch (IOException e) {
            log.warn("could not clean up session session={} cause={}", id, e.toString());
        }
    }

    /// What the launcher may have left of a socket, or a launch that failed half-way.
    private void removeSocket(SessionId id) {
        Path directory = agentParts.socketDirectory(id);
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
