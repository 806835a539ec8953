package org.carrel.session.agent.state;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.carrel.base.RandomBytes;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.http.Header;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.LogExcerpt;
import org.carrel.domain.session.MemoryKill;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Workload;
import org.carrel.launch.AttachedServer;
import org.carrel.launch.EngineWorkloads;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher;
import org.carrel.launch.LocalProcesses;
import org.carrel.launch.MemoryControl;
import org.carrel.session.agent.source.AppFileListings;
import org.carrel.session.agent.source.AppFingerprint;
import org.carrel.session.agent.storage.RotatingLog;
import org.carrel.session.agent.storage.SessionJournal;
import org.carrel.session.agent.storage.SessionRecord;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Secret;
import org.carrel.session.kind.KindDriver.SessionCredential;
import org.carrel.session.kind.StateFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The dependencies that the agent's components share. All dependencies are thread-safe.
/// @param launchers the launchers, each identified by its name. Each app uses the first launcher that supports it
/// @param appFiles runs operations on app directories with a timeout
public record AgentContext(
        AgentSettings settings,
        InstantSource time,
        List<Launcher> launchers,
        Map<KindId, KindDriver> kinds,
        SessionJournal journal,
        DiskSpaceCheck disk,
        FileTimeouts appFiles,
        ConcurrentHashMap<SessionId, SessionRuntime> runtimes,
        ConcurrentHashMap<SessionId, End> stopReasons,
        ConcurrentHashMap<MemoryKill.Limit, MemoryKill> lastMemoryKills,
        EventSink events) {
    private static final Logger log = LoggerFactory.getLogger(AgentContext.class);
    private static final int LAST_LINES = 20;
    private static final Duration FILES_TIMEOUT = Duration.ofSeconds(5);

    /// Receives the events with which background tasks report their results.
    @FunctionalInterface
    public interface EventSink {
        void send(NodeEvent event) throws InterruptedException;
    }

    /// Lets a test simulate a crash at a named step of a session start.
    @FunctionalInterface
    public interface Failpoint {
        Failpoint NONE = step -> {};

        void at(String step);
    }

    /// Returns the launcher for a new session of the app.
    public Launcher launcher(App app) throws LaunchException {
        return launchers.stream()
                .filter(launcher -> launcher.supports(app))
                .findFirst()
                .orElseThrow(() -> new LaunchException("this node has no launcher that can start the app " + app.id()));
    }

    /// Returns whether the app's new sessions run under this node's memory cap. Only such sessions are charged by
    /// their use.
    public boolean isCapped(App app) {
        return settings.capacity().overcommits()
                && launchers.stream()
                        .filter(launcher -> launcher.supports(app))
                        .findFirst()
                        .flatMap(launcher -> launcher.capability(MemoryControl.class))
                        .filter(MemoryControl::canCap)
                        .isPresent();
    }

    /// Returns the app with the demand and the guarantees that this node gives to its sessions.
    public App withLocalGuarantees(App app) {
        App fitted = app.withDemand(settings.capacity().fitted(app.demand(), app.guarantees()));
        return isCapped(app) ? fitted : fitted.withLaunching(app.launching().with(Guarantees.ALL));
    }

    /// Returns the headers that must currently be added to every request to the session.
    /// @throws IOException if the session's credential cannot be created; the message says what to do
    public List<Header> injectedHeaders(SessionRecord record) throws IOException {
        KindDriver driver = kinds.get(record.kind());
        if (driver == null) return record.connection().injectedHeaders();
        return driver.credential(record.served(), time.instant())
                .map(SessionCredential::inject)
                .orElse(record.connection().injectedHeaders());
    }

    /// Creates a cache for a caller that would otherwise call `filesOf` repeatedly.
    public AppFileListings newFileListings() {
        return new AppFileListings(appFiles, FILES_TIMEOUT);
    }

    /// Lists an app's files for `AppFingerprint`.
    /// @return empty if the file system is not responding
    public Optional<List<String>> filesOf(App app) {
        if (app.localDirectory().isEmpty()) return Optional.of(List.of());
        try {
            return Optional.of(appFiles.run(
                    Path.of(app.localDirectory().get()), FILES_TIMEOUT, () -> AppFingerprint.listFiles(app)));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (IOException unresponsive) {
            return Optional.empty();
        }
    }

    public Optional<Launcher> launcher(Handle handle) {
        return launchers.stream()
                .filter(launcher -> launcher.name().equals(handle.launcher()))
                .findFirst();
    }

    /// Describes a launched process or container, for use in the session's state.
    public Workload workload(SessionId id, Handle handle, Endpoint endpoint) {
        return new Workload(handle, endpoint, pid(handle), journal().hasSecrets(id));
    }

    public OptionalLong pid(Handle handle) {
        return capability(handle, LocalProcesses.class)
                .map(it -> it.pid(handle))
                .orElseGet(OptionalLong::empty);
    }

    public Optional<LocalProcesses.Activity> activity(Handle handle) throws IOException {
        Optional<LocalProcesses> processes = capability(handle, LocalProcesses.class);
        return processes.isPresent() ? processes.get().activity(handle) : Optional.empty();
    }

    public StateFiles stateFiles(SessionRecord record) {
        return record.handle()
                .flatMap(handle -> capability(handle, EngineWorkloads.class))
                .<StateFiles>map(engine -> pattern -> engine.readStateFiles(record.id(), pattern))
                .orElseGet(() -> StateFiles.local(record.served()));
    }

    public boolean isAttached(Handle handle) {
        return capability(handle, AttachedServer.class).isPresent();
    }

    /// Returns a capability of the launcher that started the workload.
    public <T> Optional<T> capability(Handle handle, Class<T> type) {
        return launcher(handle).flatMap(launcher -> launcher.capability(type));
    }

    /// Returns a capability of all launchers that offer it.
    public <T> List<T> capabilities(Class<T> type) {
        return launchers.stream()
                .flatMap(launcher -> launcher.capability(type).stream())
                .distinct()
                .toList();
    }

    public Optional<Handle> handleOf(SessionId id) {
        return recordOf(id).flatMap(SessionRecord::handle);
    }

    public Optional<SessionRuntime> runtimeOf(SessionId id) {
        return Optional.ofNullable(runtimes.get(id));
    }

    public SessionRuntime runtime(SessionId id) {
        return runtimeOf(id).orElseThrow(() -> new IllegalStateException("no record found for session " + id));
    }

    public Optional<SessionRecord> recordOf(SessionId id) {
        return runtimeOf(id).map(SessionRuntime::record);
    }

    public Instant now() {
        return time.instant();
    }

    public void send(NodeEvent event) throws InterruptedException {
        events.send(event);
    }

    /// Returns the launcher of a session, or the first launcher if the session has no workload yet.
    public Launcher launcherOf(SessionId id) {
        return handleOf(id).flatMap(this::launcher).orElse(launchers.getFirst());
    }

    public Launcher.WorkloadStatus inspect(Handle handle) {
        return launcher(handle)
                .map(launcher -> launcher.status(handle))
                .orElseGet(Launcher.WorkloadStatus.Vanished::new);
    }

    public RotatingLog logOf(SessionId id) {
        return new RotatingLog(
                launcherOf(id).output(id), journal.directory(id), settings.logBytes(), settings.logCopies());
    }

    /// Returns the last lines of a session's log, which help to explain why the session ended.
    /// `LogExcerpt` describes the note about secrets.
    public List<String> lastLines(SessionId id) {
        try {
            return new LogExcerpt(logOf(id).tail(LAST_LINES), journal.hasSecrets(id)).toStoredLines();
        } catch (IOException e) {
            log.warn("could not read session log session={} cause={}", id, e.toString());
            return List.of();
        }
    }

    public Suspensions suspensions() {
        return new Suspensions(this);
    }

    public QueuedJobs queuedJobs() {
        return new QueuedJobs(this);
    }

    public WorkloadEnds ends() {
        return new WorkloadEnds(this);
    }

    public boolean runsOnEngine(SessionId id) {
        return handleOf(id)
                .flatMap(handle -> capability(handle, EngineWorkloads.class))
                .isPresent();
    }

    /// Applies a change to a session's record and writes the record to disk. A write failure is logged and does not
    /// stop the session.
    public void updateRecord(SessionRuntime sessionRuntime, UnaryOperator<SessionRecord> change) {
        try {
            sessionRuntime.change(change, journal::write);
            disk.recordSuccess();
        } catch (ClosedByInterruptException e) {
            // The agent is shutting down. The next agent recovers the session's state during adoption.
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            disk.recordFailure(e);
            log.warn(
                    "could not write session record session={} cause={}",
                    sessionRuntime.record().id(),
                    e.toString());
        }
    }

    /// Saves the reason why a session is being stopped, so that the stop resumes after a restart.
    public void recordStop(SessionId id, End reason) {
        stopReasons.putIfAbsent(id, reason);
        saveStopReason(id);
    }

    /// A session can be stopped before it has a record. The launch therefore calls this method as well.
    public void saveStopReason(SessionId id) {
        End reason = stopReasons.get(id);
        if (reason != null)
            runtimeOf(id)
                    .filter(runtime -> !runtime.hasSavedEnd())
                    .ifPresent(runtime -> updateRecord(runtime, known -> known.stopping(reason)));
    }

    /// If the disk has space again, saves the session records that could not be written while it was full.
    ///
    /// A session may have ended while the disk was full. Without its updated record, Carrel would report that
    /// session as lost after the next restart.
    public void retryFailedWrites() {
        List<SessionRuntime> unwritten =
                runtimes.values().stream().filter(SessionRuntime::isUnwritten).toList();
        if (unwritten.isEmpty() || disk.findProblem().isPresent()) return;
        for (SessionRuntime runtime : unwritten) updateRecord(runtime, known -> known);
        log.info(
                "saved the session records that could not be written while the disk was full sessions={}",
                unwritten.size());
    }

    public static Secret newSecret() {
        return new Secret(RandomBytes.hex(16));
    }

    public static SessionId newId() {
        return SessionId.of(RandomBytes.next(10));
    }
}
