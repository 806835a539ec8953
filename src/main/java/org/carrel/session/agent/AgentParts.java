package org.carrel.session.agent;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Workload;
import org.carrel.base.file.FileTimeouts;
import org.carrel.base.http.Header;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.KindDriver.Proof;
import org.carrel.session.kind.KindDriver.Secret;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher;
import org.carrel.session.SessionExtras;
import org.carrel.auth.identity.UserStatuses;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the classes that carry out effects share. Everything in it may be used from any thread.
/// @param launchers by name; the first one that takes an app starts its sessions
/// @param appFiles  the way to apps' directories
record AgentParts(
        AgentSettings settings,
        InstantSource time,
        List<Launcher> launchers,
        Map<KindId, KindDriver> kinds,
        Journal journal,
        DiskSpace disk,
        FileTimeouts appFiles,
        ConcurrentHashMap<SessionId, SessionRuntime> runtimes,
        Reports reports,
        SessionExtras outfit,
        UserStatuses users,
        Failpoint failpoint) {
    private static final Logger log = LoggerFactory.getLogger(AgentParts.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int LAST_LINES = 20;
    private static final Duration FILES_TIMEOUT = Duration.ofSeconds(5);

    /// Where a task says what came of it.
    @FunctionalInterface
    interface Reports {
        void tell(NodeEvent event) throws InterruptedException;
    }

    /// Steps of a start at which a test lets the program die.
    @FunctionalInterface
    interface Failpoint {
        Failpoint NONE = step -> {};

        void at(String step);
    }

    Launcher launcher() {
        return launchers.getFirst();
    }

    /// for a new session of this app
    Launcher launcher(App app) throws LaunchException {
        return launchers.stream()
                .filter(launcher -> launcher.takes(app))
                .findFirst()
                .orElseThrow(() -> new LaunchException("this node has no launcher that can start the app " + app.id()));
    }

    /// What is set on every request to it, just now.
    /// @throws IOException when its proof can't be made, with the next step
    List<Header> inject(SessionRecord record) throws IOException {
        KindDriver driver = kinds.get(record.kind());
        if (driver == null) return record.inject();
        return driver.proof(record.served(), time.instant()).map(Proof::inject).orElse(record.inject());
    }

    /// What `AppFingerprint` says of an app's files.
    /// @return empty when their disk hangs
    Optional<List<String>> filesOf(App app) {
        if (app.directory().isEmpty()) return Optional.of(List.of());
        try {
            return Optional.of(
                    appFiles.run(Path.of(app.directory().get()), FILES_TIMEOUT, () -> AppFingerprint.files(app)));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (IOException hangs) {
            return Optional.empty();
        }
    }

    Optional<Launcher> launcher(Handle handle) {
        return launchers.stream()
                .filter(launcher -> launcher.name().equals(handle.launcher()))
                .findFirst();
    }

    /// As its session shows it, from the moment there is a handle.
    Workload workload(Handle handle, Endpoint endpoint) {
        OptionalLong pid =
                launcher(handle).map(launcher -> launcher.pid(handle)).orElseGet(OptionalLong::empty);
        return new Workload(handle, endpoint, pid);
    }

    Launcher.Life look(Handle handle) {
        return launcher(handle).map(launcher -> launcher.look(handle)).orElseGet(Launcher.Life.Vanished::new);
    }

    LogFile logOf(SessionId id) {
        Launcher launcher = Optional.ofNullable(runtimes.get(id))
                .flatMap(sessionRuntime -> sessionRuntime.record().handle())
                .flatMap(this::launcher)
                .orElse(launcher());
        return new LogFile(launcher.log(id), journal.directory(id), settings.logBytes(), settings.logCopies());
    }

    Path logPath(Handle handle, SessionId id) {
        return launcher(handle).orElse(launcher()).log(id);
    }

    /// The last lines of a session's log, for the answer to "why did it end?".
    List<String> lastLines(SessionId id) {
        try {
            return logOf(id).tail(LAST_LINES);
        } catch (IOException e) {
            log.warn("could not read session log session={} cause={}", id, e.toString());
            return List.of();
        }
    }

    /// A sentence on an end nobody asked for, before it was ready.
    End diedStarting(SessionId id, Launcher.Life life) {
        String how = switch (life) {
            case Launcher.Life.Exited(var status) -> End.Exited.how(status);
            case Launcher.Life.Vanished() -> "the process disappeared";
            case Launcher.Life.Alive(), Launcher.Life.Resting() -> "the process was stopped";
        };
        return new End.Failed(how + " before the app was ready", lastLines(id));
    }

    /// Makes a change of a session durable, or says in the log that it is not; the session goes on either way.
    void keep(SessionRuntime sessionRuntime, UnaryOperator<SessionRecord> change) {
        try {
            sessionRuntime.change(change, journal::write);
            disk.works();
        } catch (ClosedByInterruptException e) {
            // the agent closes; the next one finds out by itself
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            disk.failed(e);
            log.warn(
                    "could not write session record session={} cause={}",
                    sessionRuntime.record().id(),
                    e.toString());
        }
    }

    /// What a full disk didn't take of sessions, as soon as it takes something: a session that has ended meanwhile
    /// would be called lost by the next agent.
    void writeAgain() {
        List<SessionRuntime> unwritten =
                runtimes.values().stream().filter(SessionRuntime::isUnwritten).toList();
        if (unwritten.isEmpty() || disk.obstacle().isPresent()) return;
        for (SessionRuntime runtime : unwritten) keep(runtime, known -> known);
        log.info(
                "saved the session records that could not be written while the disk was full sessions={}",
                unwritten.size());
    }

    Path socketDirectory(SessionId id) {
        return settings.runDirectory().resolve(id.value());
    }

    static Secret newSecret() {
        return new Secret(HexFormat.of().formatHex(random(16)));
    }

    static SessionId newId() {
        return SessionId.of(random(10));
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return bytes;
    }
}
