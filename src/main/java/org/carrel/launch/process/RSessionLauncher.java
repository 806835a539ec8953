package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.Workspace;
import org.carrel.launch.AttachedServer;
import org.carrel.launch.GuestSessions;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.LocalProcesses;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.WorkloadLog;
import org.carrel.launch.WorkspaceScript;
import org.carrel.launch.protocol.ProcessControl;
import org.carrel.launch.protocol.RSession;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.network.RserverSocketRelay;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Attaches Carrel sessions to an RStudio Server (`rserver`) that is already running on this machine.
///
/// Each system account has one session, which corresponds to the account's `rsession` process. RStudio Server starts
/// that process whenever a request needs it. While no `rsession` runs, the session counts as suspended. This launcher
/// starts no processes, so its handles identify an account instead of a process.
public final class RSessionLauncher implements Launcher, AttachedServer, GuestSessions, LocalProcesses {
    private static final Logger log = LoggerFactory.getLogger(RSessionLauncher.class);

    public static final String NAME = "rsession";
    private static final int VERSION = 1;
    /// How long information about `rsession` processes is cached.
    private static final Duration CACHE_TTL = Duration.ofMillis(500);

    private final Directories directories;
    private final ProcessControl processControl;
    private final Map<Integer, SessionId> sessionsByUid = new ConcurrentHashMap<>();
    private final Map<SessionId, UsageTracker> trackers = new ConcurrentHashMap<>();
    private List<RSession> cached = List.of();
    private long cachedAt = System.nanoTime() - CACHE_TTL.toNanos() - 1;

    RSessionLauncher(Directories directories, ProcessControl processControl) {
        this.directories = directories;
        this.processControl = processControl;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean supports(App app) {
        return app.attachment().isPresent() && !app.runsInContainer();
    }

    @Override
    public Location locate(SessionId id, App app, EndpointType type) {
        Endpoint server = resolveEndpoint(app.attachment().orElseThrow().server());
        return new Location(SessionDirectory.of(directories, id).directory().toString(), server, server);
    }

    @Override
    public Handle launch(LaunchSpec spec) throws LaunchException {
        String name = spec.options()
                .account()
                .orElseThrow(() -> new LaunchException(
                        "the user needs a system account to start a session in the system's RStudio Server"));
        Account account = SystemAccounts.named(name)
                .orElseThrow(() -> new LaunchException("the system account " + name
                        + " does not exist on this node; create the account, or correct the app's `accounts` setting"));
        if (!account.isPersonal())
            throw new LaunchException("the account " + name + " (uid " + account.uid()
                    + ") is reserved for the operating system and cannot be used for sessions");
        SessionId holder = sessionsByUid.putIfAbsent(account.uid(), spec.id());
        if (holder != null && !holder.equals(spec.id()))
            throw new LaunchException("the account " + name + " already has a session on this node");
        if (spec.program().environment().containsKey(WorkspaceScript.FRESH_VARIABLE))
            discardWorkspace(spec.id(), account.uid());
        else protectWorkspace(spec.id(), account.uid());
        log.info("session attached to RStudio Server session={} user={} account={}", spec.id(), spec.user(), name);
        return new Handle(
                NAME,
                VERSION,
                Map.of("session", spec.id().value(), "account", name, "uid", Integer.toString(account.uid())));
    }

    private void protectWorkspace(SessionId id, int uid) {
        try {
            processControl.runWorkspaceScript(uid, WorkspaceScript.Action.PROTECT);
        } catch (IOException e) {
            log.warn("could not protect the saved workspace from a failed save session={} cause={}", id, e.toString());
        }
    }

    private void discardWorkspace(SessionId id, int uid) throws LaunchException {
        try {
            if (rescan().stream().anyMatch(session -> session.uid() == uid))
                throw new IOException("R is still running; quit R first");
            processControl.runWorkspaceScript(uid, WorkspaceScript.Action.DISCARD);
        } catch (IOException e) {
            sessionsByUid.remove(uid, id);
            throw new LaunchException("could not delete the saved workspace: " + e.getMessage(), e);
        }
    }

    @Override
    public Optional<Workspace> savedWorkspace(Handle handle) throws IOException {
        return WorkspaceScript.parseReport(List.of(
                processControl.runWorkspaceScript(ParsedHandle.from(handle).uid(), WorkspaceScript.Action.REPORT)));
    }

    private record ParsedHandle(SessionId id, int uid) {
        static ParsedHandle from(Handle handle) {
            String id = handle.fields().get("session");
            String uid = handle.fields().get("uid");
            if (!handle.launcher().equals(NAME) || handle.version() != VERSION || id == null || uid == null)
                throw new IllegalArgumentException("this session belongs to the wrong launcher: expected " + NAME
                        + ", but got " + handle.launcher());
            return new ParsedHandle(new SessionId(id), Integer.parseInt(uid));
        }
    }

    @Override
    public WorkloadStatus status(Handle handle) {
        ParsedHandle parsed = ParsedHandle.from(handle);
        sessionsByUid.putIfAbsent(parsed.uid(), parsed.id());
        try {
            return rsessions(parsed.uid()).isEmpty() ? new WorkloadStatus.Suspended() : new WorkloadStatus.Alive();
        } catch (IOException e) {
            // The status is unknown, so assume that the session is still running.
            log.warn("could not list rsession processes session={} cause={}", parsed.id(), e.toString());
            return new WorkloadStatus.Alive();
        }
    }

    private List<RSession> rsessions(int uid) throws IOException {
        return cachedProcesses().stream()
                .filter(session -> session.uid() == uid)
                .toList();
    }

    /// Returns the cached `rsession` processes, and scans again if the cache has expired. Callers that wait during
    /// a scan share its result.
    private List<RSession> cachedProcesses() throws IOException {
        long asked = System.nanoTime();
        synchronized (this) {
            return asked - cachedAt > CACHE_TTL.toNanos() ? rescan() : cached;
        }
    }

    private synchronized List<RSession> rescan() throws IOException {
        // Use the scan's start time, because a scan can take seconds on a busy machine and miss processes that start
        // meanwhile.
        long startNanos = System.nanoTime();
        cached = processControl.rsessions();
        cachedAt = startNanos;
        return cached;
    }

    /// Returns an empty list, because an `rsession` process carries no Carrel session ID. Only the agent's journal
    /// records these sessions.
    @Override
    public List<Found> scan() {
        return List.of();
    }

    @Override
    public void signal(Handle handle, Signal signal) throws IOException {
        int uid = ParsedHandle.from(handle).uid();
        // Bypass the cache, because a newly started process that is missed here would never be signaled.
        for (RSession session : rescan()) {
            if (session.uid() != uid) continue;
            log.info(
                    "signal sent to rsession session={} pid={} signal={}",
                    ParsedHandle.from(handle).id(),
                    session.pid(),
                    signal);
            processControl.signal(session, signal);
        }
    }

    @Override
    public OptionalLong pid(Handle handle) {
        try {
            return rsessions(ParsedHandle.from(handle).uid()).stream()
                    .mapToLong(RSession::pid)
                    .findFirst();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    @Override
    public Usage usage(Handle handle) throws IOException {
        return measure(handle).usage();
    }

    @Override
    public Optional<Activity> activity(Handle handle) throws IOException {
        return measure(handle).activity();
    }

    @Override
    public List<Guest> guests() throws IOException {
        List<Guest> guests = new ArrayList<>();
        for (RSession session : cachedProcesses()) {
            if (guests.size() == MAX_GUESTS) break;
            if (!sessionsByUid.containsKey(session.uid())) guest(session).ifPresent(guests::add);
        }
        return guests;
    }

    /// Describes an `rsession` that a user started without Carrel. If the process has already exited, returns
    /// empty.
    private Optional<Guest> guest(RSession session) {
        try {
            RSession.Use use = processControl.use(session);
            Instant since = Proc.startedAt(session.start());
            return SystemAccounts.of(session.uid())
                    .map(account -> new Guest(
                            session.pid() + "." + session.start(), account.name(), since, use.usage(), use.activity()));
        } catch (IOException gone) {
            return Optional.empty();
        }
    }

    private RSession.Use measure(Handle handle) throws IOException {
        ParsedHandle parsed = ParsedHandle.from(handle);
        UsageTracker tracker = trackers.computeIfAbsent(parsed.id(), id -> new UsageTracker());
        return tracker.use(rsessions(parsed.uid()), processControl);
    }

    /// Adds up the CPU time of a session's past and present R processes, so that the total never decreases. If an R
    /// process survives a restart of RStudio Server, an account can have several R processes at once. Concurrent
    /// callers share one measurement.
    private static final class UsageTracker {
        private final Map<RSession, Long> spent = new HashMap<>();
        private long exitedCpuNanos;
        private RSession.Use known = new RSession.Use(new Usage(0, 0, 0), Optional.empty());
        private long knownAt = System.nanoTime() - CACHE_TTL.toNanos() - 1;

        synchronized RSession.Use use(List<RSession> sessions, ProcessControl processControl) throws IOException {
            if (spent.keySet().equals(Set.copyOf(sessions)) && System.nanoTime() - knownAt < CACHE_TTL.toNanos())
                return known;
            long memory = 0;
            int processes = 0;
            boolean runsTerminalCommand = false;
            Optional<Activity> activity = Optional.empty();
            for (RSession session : sessions) {
                RSession.Use use = processControl.use(session);
                spent.merge(session, use.usage().cpuNanos(), Math::max);
                memory += use.usage().pssBytes();
                processes += use.usage().processes();
                runsTerminalCommand |= use.usage().runsTerminalCommand();
                activity = activity.or(use::activity);
            }
            spent.entrySet().removeIf(one -> {
                if (sessions.contains(one.getKey())) return false;
                exitedCpuNanos += one.getValue();
                return true;
            });
            long cpu = exitedCpuNanos;
            for (long one : spent.values()) cpu += one;
            known = new RSession.Use(new Usage(cpu, memory, processes, runsTerminalCommand), activity);
            knownAt = System.nanoTime();
            return known;
        }
    }

    /// If root owns RStudio Server's socket, returns the privileged starter's relay socket. Otherwise returns
    /// `server` unchanged.
    @Override
    public Endpoint resolveEndpoint(Endpoint server) {
        if (!processControl.hasSeparateUids() || !(server instanceof Endpoint.Unix(var path)) || !isOwnedByRoot(path))
            return server;
        return new Endpoint.Unix(
                RserverSocketRelay.socketPath(directories.run(), path).toString());
    }

    /// Returns true if root owns the file, and also if the file is missing or inaccessible.
    private static boolean isOwnedByRoot(String path) {
        try {
            return (int) Files.getAttribute(Path.of(path), "unix:uid", LinkOption.NOFOLLOW_LINKS) == 0;
        } catch (IOException unseen) {
            return true;
        }
    }

    @Override
    public Optional<String> problem(App app) {
        boolean unknown = processControl.hasSeparateUids()
                && app.attachment().isPresent()
                && app.attachment().get().server() instanceof Endpoint.Unix(var path)
                && isOwnedByRoot(path)
                && !directories.rservers().contains(path);
        return unknown
                ? Optional.of("the app's `rserver` setting has changed, but Carrel can gain access to the socket"
                        + " of RStudio Server only at startup. Run `carrel upgrade`, or restart Carrel")
                : Optional.empty();
    }

    /// Accepts only a system service, such as `rserver`, as the listener. Requests to the port contain the user's
    /// credentials.
    @Override
    public Listener listener(Handle handle, Endpoint.Tcp endpoint) throws IOException {
        return LoopbackPorts.ofSystem(
                processControl.hasSeparateUids()
                        ? 0
                        : SessionDirectory.FileOwner.self().uid(),
                endpoint.port());
    }

    /// The log is empty, because `rserver` keeps its own log.
    @Override
    public WorkloadLog output(SessionId id) {
        return WorkloadLog.EMPTY;
    }

    @Override
    public void clean(SessionId id, Handle handle) {
        sessionsByUid.remove(ParsedHandle.from(handle).uid(), id);
        trackers.remove(id);
    }

    @Override
    public void forget(SessionId id) {}
}
