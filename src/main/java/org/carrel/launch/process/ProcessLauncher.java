package org.carrel.launch.process;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.Alert;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.MemoryCounters;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.UserId;
import org.carrel.launch.BackgroundWorkloads;
import org.carrel.launch.CgroupMemory;
import org.carrel.launch.CgroupWriter;
import org.carrel.launch.ContainerHost;
import org.carrel.launch.ForkingServers;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.LocalLauncher;
import org.carrel.launch.LocalProcesses;
import org.carrel.launch.MemoryAccounting;
import org.carrel.launch.MemoryControl;
import org.carrel.launch.OsMonitor;
import org.carrel.launch.PortRelay;
import org.carrel.launch.SharedTmp;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.inside.TerminalCommands;
import org.carrel.launch.protocol.HomeRequest;
import org.carrel.launch.protocol.ProcessControl;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmRunner;
import org.carrel.launch.root.LocalProcessControl;
import org.carrel.launch.root.accounts.PamSession;
import org.carrel.launch.root.accounts.SessionAccounts;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.files.RsyncReplicas;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.NativeCalls;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.UnixSockets;
import org.carrel.launch.root.network.PrivatePorts;
import org.carrel.launch.root.processes.SessionProcesses;
import org.carrel.launch.root.processes.SlurmProcess;
import org.carrel.launch.storage.FileWorkers;
import org.carrel.launch.storage.FolderCheck;
import org.carrel.launch.storage.FormerCopies;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs sessions as detached local processes. A session's first process is a wrapper (`Shim`) that records the exit
/// status. A `SessionLeader` identifies this wrapper, so that Carrel can find the session again.
///
/// Sessions keep running no matter how Carrel exits. They do not receive Ctrl-C from Carrel's terminal.
public final class ProcessLauncher
        implements LocalLauncher, LocalProcesses, ForkingServers, ContainerHost, MemoryAccounting {
    private static final Logger log = LoggerFactory.getLogger(ProcessLauncher.class);

    private final Directories directories;
    private final ProcessControl processControl;
    private final String boot;
    private final ExitWatch exits;
    private final SessionCgroups cgroups;
    private final CgroupMemory memory;
    private volatile Accounts accounts = Accounts.BY_NAME;

    private ProcessLauncher(Directories directories, ProcessControl processControl) throws IOException {
        this.directories = directories;
        this.processControl = processControl;
        this.boot = Proc.bootId();
        this.cgroups = new SessionCgroups(directories);
        this.memory = new CgroupMemory(
                processControl.cgroupWriter(),
                false,
                it -> SessionLeader.of(it).id(),
                it -> cgroups.find(SessionLeader.of(it)));
        this.exits = new ExitWatch(boot, NativeCalls::openPidfd);
    }

    /// Creates a launcher that runs all sessions with this process's uid.
    public static ProcessLauncher ofOneUid(Directories directories) throws IOException {
        return new ProcessLauncher(directories, LocalProcessControl.ofOneUid(directories, Cgroups.ofThisMachine()));
    }

    /// Works like `ofOneUid` for a node that starts no local sessions, and therefore needs no control groups.
    public static ProcessLauncher withoutLimits(Directories directories) throws IOException {
        return new ProcessLauncher(directories, LocalProcessControl.ofOneUid(directories, Cgroups.none()));
    }

    /// If the current system user cannot limit the memory of sessions, returns the reason and how to fix it.
    public static Optional<String> memoryLimitProblem() throws IOException {
        return Cgroups.problemOnThisMachine();
    }

    /// Returns the directory that contains the users' homes, which may be on its own file system.
    public Path homesDirectory() {
        return directories.homes();
    }

    /// If this machine does not keep users' loopback ports private, returns the reason. The caller must be root.
    public static Optional<String> privatePortsProblem(Directories directories) {
        return PrivatePorts.problem(directories);
    }

    /// If this machine cannot replicate home directories, returns the reason and how to fix it.
    public static Optional<String> replicationProblem() {
        return RsyncReplicas.installationProblem();
    }

    /// Checks whether the users in `accounts` can use their system accounts on this machine. Returns up to 10
    /// problems, each with advice.
    public static List<String> accountProblems(SystemAccountMapping accounts) {
        return SessionAccounts.problems(accounts);
    }

    /// If this machine cannot use the PAM service, returns the reason and how to fix it.
    public static Optional<String> pamProblem(String service) {
        return PamSession.problem(service);
    }

    /// Describes the system account that a new user would get. When run as root, also tests whether PAM opens a
    /// session.
    public static String describeAccount(Directories directories, UserId user) throws InterruptedException {
        return SessionAccounts.describe(directories, user);
    }

    /// Returns whether the handle names a local session that has no processes left, for example after a reboot.
    public static boolean hasExited(Handle handle) {
        try {
            return SessionProcesses.of(SessionLeader.of(handle), Proc.bootId()).isEmpty();
        } catch (IOException | IllegalArgumentException unknown) {
            return false;
        }
    }

    public static ProcessLauncher of(Directories directories, ProcessControl processControl) throws IOException {
        return new ProcessLauncher(directories, processControl);
    }

    /// Returns an `RSessionLauncher` for the machine's RStudio Server. The result shares this object's
    /// `ProcessControl`, and stops working when this object is closed.
    public RSessionLauncher rsessionLauncher() {
        return new RSessionLauncher(directories, processControl);
    }

    /// Returns a monitor for the machine's processes. The monitor shares this launcher's `ProcessControl` and its
    /// privileges, and stops working when this launcher is closed.
    public OsMonitor watch(InstantSource time) {
        return new ProcWatch(time, processControl);
    }

    /// Wakes the privileged starter in the background, because a session will probably start soon.
    public void expectStart() {
        processControl.expectStart();
    }

    /// Creates a group folder's directory if necessary, and returns its path. Call this before each launch with the
    /// folder.
    public Path prepareFolder(GroupFolder folder) throws IOException, InterruptedException {
        return processControl.prepareFolder(folder);
    }

    public FolderCheck.Result checkFolder(FolderCheck check) throws IOException, InterruptedException {
        return processControl.checkFolder(check);
    }

    public long measureFolder(GroupFolder folder) throws IOException, InterruptedException {
        return processControl.measureFolder(folder);
    }

    public long measureTemporaryFiles(SessionId id) throws IOException {
        return processControl.measureTemporaryFiles(id);
    }

    public Map<Integer, Long> measureFolderByUid(GroupFolder folder) throws IOException, InterruptedException {
        return processControl.measureFolderByUid(folder);
    }

    public Map<Integer, Long> measureTmpByUid(SharedTmp tmp) throws IOException, InterruptedException {
        return processControl.measureTmpByUid(tmp);
    }

    public Map<Integer, Long> measureDeletedFilesByUid(long device) throws IOException, InterruptedException {
        return processControl.measureDeletedFilesByUid(device);
    }

    public Map<Integer, Long> writtenBytesByUid() throws IOException {
        return processControl.writtenBytesByUid();
    }

    public boolean hasSeparateUids() {
        return processControl.hasSeparateUids();
    }

    public SlurmRunner slurm() {
        return new SlurmRunner() {
            @Override
            public Output run(SlurmCommand command) throws IOException, InterruptedException {
                return SlurmProcess.run(command);
            }

            @Override
            public Output runAs(UserId user, SlurmCommand command)
                    throws IOException, LaunchException, InterruptedException {
                return processControl.runSlurm(user, command);
            }
        };
    }

    /// Returns a value that changes whenever the machine starts. A container has its host's boot ID, so the
    /// value includes the start time of process 1.
    public String bootStamp() {
        return boot + "." + Proc.stat(1).map(init -> init.start()).orElse(0L);
    }

    public HomeFiles homes() {
        return processControl.userFiles();
    }

    public ReplicaFiles replicas() {
        return processControl.userFiles();
    }

    public FileWorkers fileWorkers() {
        return processControl.userFiles();
    }

    public StoredCopies copies() {
        return processControl.userFiles();
    }

    public FormerCopies formerCopies() {
        return processControl.userFiles();
    }

    /// Sets the registry that maps each user name to its current account. A session gets a home directory only if
    /// the directory belongs to that account. Call this method before the first session starts.
    public void identifyUsersWith(Accounts registry) {
        accounts = registry;
        processControl.findFormerAccountsWith(registry::formerAccountOf);
    }

    private Optional<AccountId> accountOf(Owner user) {
        return accounts.ofHome(user);
    }

    private HomeRequest homeOf(Owner user, boolean keepsFiles) {
        return new HomeRequest(user, accountOf(user), keepsFiles);
    }

    @Override
    public Path home(Owner user) {
        return directories.homes().resolve(user.value());
    }

    @Override
    public void awaitHome(Owner user) throws LaunchException, InterruptedException {
        processControl.userFiles().awaitHome(homeOf(user, true));
    }

    @Override
    public List<String> hungFiles() throws IOException {
        return processControl.userFiles().hungFiles();
    }

    @Override
    public Optional<Alert> storageProblem() throws IOException {
        return processControl.userFiles().storageProblem();
    }

    /// Lists the connections without the privileged starter, because any user can read this information.
    @Override
    public List<Connection> connections() throws IOException {
        List<Connection> connections = new ArrayList<>();
        for (UnixSockets.NamedSocket socket : UnixSockets.all()) {
            Path directory = Path.of(socket.path()).getParent();
            if (socket.listens() || directory == null || !directories.run().equals(directory.getParent())) continue;
            String id = directory.getFileName().toString();
            if (SessionId.isWellFormed(id))
                connections.add(new Connection(new SessionId(id), socket.inode(), socket.peer()));
        }
        return connections;
    }

    @Override
    public List<Child> children(Handle handle) throws IOException {
        return processControl.children(SessionLeader.of(handle));
    }

    @Override
    public void end(Handle handle, long connection) throws IOException {
        processControl.end(SessionLeader.of(handle), connection);
    }

    @Override
    public void sweep(Handle handle, String pathPrefix) throws IOException {
        processControl.sweep(SessionLeader.of(handle), pathPrefix);
    }

    @Override
    public String name() {
        return SessionLeader.LAUNCHER;
    }

    @Override
    public boolean supports(App app) {
        return app.attachment().isEmpty() && !app.runsInContainer();
    }

    @Override
    public Handle launch(LaunchSpec spec) throws LaunchException, InterruptedException {
        Path sockets = directories.socketDirectory(spec.id());
        if (spec.endpoint() instanceof Endpoint.Unix unix
                && !sockets.equals(Path.of(unix.path()).getParent()))
            throw new LaunchException("the session's socket " + unix.path() + " must be in the directory " + sockets);
        List<String> argv = new ArrayList<>();
        if (spec.options().port().isPresent()) {
            if (!(spec.endpoint() instanceof Endpoint.Unix(var socket)))
                throw new LaunchException("Carrel needs a Unix socket to relay connections to"
                        + " the app's port, but the session's address is " + spec.endpoint());
            argv.add("perl");
            argv.addAll(PortRelay.script(socket, spec.options().port().getAsInt()));
        }
        argv.addAll(spec.program().argv());
        long startNanos = System.nanoTime();
        SessionLeader identity;
        try {
            identity = processControl.start(new ProcessSpec(
                    spec.id(),
                    spec.user(),
                    argv,
                    spec.program().environment(),
                    spec.program().directory(),
                    spec.program().files(),
                    spec.limits(),
                    spec.options().port().isPresent(),
                    spec.storage().keepsFiles(),
                    accountOf(spec.user()),
                    spec.storage().folders()));
        } catch (IllegalArgumentException e) {
            throw new LaunchException("the app cannot be started: " + e.getMessage(), e);
        }
        (spec.program().files().containsKey(BackgroundWorkloads.QUIET_FILE) ? log.atDebug() : log.atInfo())
                .log(
                        "session process started session={} user={} pid={} uid={} took_ms={}",
                        spec.id(),
                        spec.user(),
                        identity.pid(),
                        identity.uid(),
                        (System.nanoTime() - startNanos) / 1_000_000);
        return identity.handle();
    }

    @Override
    public void replaceFile(SessionId id, String name, String text) throws IOException {
        processControl.replaceFile(id, name, text);
    }

    @Override
    public Path directory(SessionId id) {
        return SessionDirectory.of(directories, id).directory();
    }

    @Override
    public Path log(SessionId id) {
        return SessionDirectory.of(directories, id).log();
    }

    @Override
    public Optional<Path> writtenFiles(SessionId id) {
        return Optional.of(SessionDirectory.of(directories, id).written()).filter(Files::exists);
    }

    @Override
    public List<String> changedOriginals(Handle handle) throws IOException {
        return processControl.changedOriginals(SessionLeader.of(handle));
    }

    @Override
    public Path sockets(SessionId id) {
        return directories.socketDirectory(id);
    }

    @Override
    public RunAs createDirectories(SessionId id, Owner user, boolean keepsFiles, Map<String, String> files)
            throws LaunchException, InterruptedException {
        return processControl.createDirectories(id, homeOf(user, keepsFiles), files);
    }

    @Override
    public void deleteAllButLog(SessionId id) throws IOException {
        processControl.deleteAllButLog(id);
    }

    @Override
    public SocketChannel engine() throws IOException {
        return processControl.engine();
    }

    @Override
    public boolean runsTerminalCommand(List<Long> pids) {
        return TerminalCommands.anyRunning(
                pids.stream().flatMap(pid -> Proc.stat(pid).stream()).toList());
    }

    /// A pid alone is never trusted: the pid, the start time and the boot ID must all match. A zombie counts as dead.
    @Override
    public WorkloadStatus status(Handle handle) {
        SessionLeader identity = SessionLeader.of(handle);
        if (Proc.isAlive(identity, boot)) return new WorkloadStatus.Alive();
        var status = SessionDirectory.of(directories, identity.id()).exitStatus();
        // A shutdown stops Carrel first and then signals the sessions. A status from an earlier boot therefore only
        // shows
        // how the app reacted to that signal.
        if (status.isEmpty() || !identity.boot().equals(boot)) return new WorkloadStatus.Vanished();
        return new WorkloadStatus.Exited(status.getAsInt());
    }

    @Override
    public Collection<Handle> possiblyEnded(Set<Handle> running) {
        return exits.possiblyEnded(running);
    }

    @Override
    public void onReady(Handle handle) throws IOException {
        processControl.onReady(SessionLeader.of(handle));
    }

    @Override
    public List<Found> scan() throws IOException {
        return processControl.scan().stream()
                .map(identity -> new Found(identity.id(), identity.handle()))
                .toList();
    }

    @Override
    public void signal(Handle handle, Signal signal) throws IOException {
        processControl.signal(SessionLeader.of(handle), signal);
    }

    @Override
    public OptionalLong pid(Handle handle) {
        return OptionalLong.of(SessionLeader.of(handle).pid());
    }

    @Override
    public Usage usage(Handle handle) throws IOException {
        return processControl.usage(SessionLeader.of(handle));
    }

    @Override
    public MemoryCounters memoryCounters(Handle handle) {
        return cgroups.counters(SessionLeader.of(handle));
    }

    @Override
    public void enforceMemoryLimit(Handle handle) throws IOException {
        memory.enforceLimit(handle);
    }

    @Override
    public boolean hasPrivateTmp() {
        return directories.hasPrivateTmp();
    }

    @Override
    public CgroupWriter cgroupWriter() {
        return processControl.cgroupWriter();
    }

    @Override
    public <T> Optional<T> capability(Class<T> type) {
        return type == MemoryControl.class ? Optional.of(type.cast(memory)) : LocalLauncher.super.capability(type);
    }

    @Override
    public Listener listener(Handle handle, Endpoint.Tcp endpoint) throws IOException {
        return LoopbackPorts.listener(SessionLeader.of(handle), boot, endpoint.port());
    }

    @Override
    public void clean(SessionId id, Handle handle) throws IOException {
        SessionLeader identity = SessionLeader.of(handle);
        if (!identity.id().equals(id))
            throw new IOException(
                    "the stored process reference belongs to session " + identity.id() + ", not to session " + id);
        processControl.clean(identity);
    }

    @Override
    public void forget(SessionId id) throws IOException {
        processControl.forget(id);
        cgroups.forget(id);
    }

    /// Returns a sentence that describes how users' sessions are isolated from each other.
    public String isolation() {
        return processControl.hasSeparateUids()
                ? "each user's sessions run under a separate system user ID"
                : "all sessions run as the same system user, so users who start apps on"
                        + " this node must trust each other. Also, if an app listens on a TCP port"
                        + " ({port}), every user of this machine can connect to the app";
    }

    @Override
    public void close() {
        exits.close();
        processControl.close();
    }
}
