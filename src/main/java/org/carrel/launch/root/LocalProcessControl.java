package org.carrel.launch.root;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.Visitor;
import org.carrel.launch.ContainerHost;
import org.carrel.launch.ContainerSpec;
import org.carrel.launch.ForkingServers;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.LaunchException;
import org.carrel.launch.SharedTmp;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.WorkspaceScript;
import org.carrel.launch.protocol.HomeRequest;
import org.carrel.launch.protocol.ProcessControl;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.RSession;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.protocol.SlurmCommand;
import org.carrel.launch.protocol.SlurmRunner;
import org.carrel.launch.root.accounts.AccountGroups;
import org.carrel.launch.root.accounts.OtherUsers;
import org.carrel.launch.root.accounts.PamSession;
import org.carrel.launch.root.accounts.PasswdFiles;
import org.carrel.launch.root.accounts.PasswdOverlay;
import org.carrel.launch.root.accounts.Setpriv;
import org.carrel.launch.root.accounts.SlurmAccounts;
import org.carrel.launch.root.accounts.SystemAccounts;
import org.carrel.launch.root.accounts.SystemAccounts.Account;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.accounts.UserFileDeleter;
import org.carrel.launch.root.cgroups.Cgroups;
import org.carrel.launch.root.cgroups.LocalCgroupWriter;
import org.carrel.launch.root.files.ChangedOriginals;
import org.carrel.launch.root.files.DiskUseByUid;
import org.carrel.launch.root.files.LocalUserFiles;
import org.carrel.launch.root.files.StaleDirectoryCleaner;
import org.carrel.launch.root.files.WrittenFileCollector;
import org.carrel.launch.root.homes.FolderFiles;
import org.carrel.launch.root.homes.GroupDirectories;
import org.carrel.launch.root.host.Directories;
import org.carrel.launch.root.host.NativeCalls;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.ProcStat;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.root.host.SessionUids;
import org.carrel.launch.root.network.ContainerEngineProxy;
import org.carrel.launch.root.network.PrivatePorts;
import org.carrel.launch.root.processes.ConnectionProcesses;
import org.carrel.launch.root.processes.ProcessFinder;
import org.carrel.launch.root.processes.RSessions;
import org.carrel.launch.root.processes.SessionProcesses;
import org.carrel.launch.root.processes.SessionSignals;
import org.carrel.launch.root.processes.SessionUsage;
import org.carrel.launch.root.processes.SlurmProcess;
import org.carrel.launch.root.processes.Spawn;
import org.carrel.launch.root.processes.TmpfsMounts;
import org.carrel.launch.storage.FolderCheck;

/// Controls session processes directly from this JVM. If the JVM runs as an ordinary user, all sessions have its uid.
/// If it runs as root, each user's sessions have a separate uid. The methods are thread-safe, and block with a timeout
/// while a process starts or exits.
public final class LocalProcessControl implements ProcessControl {
    private static final int MAX_SCAN_RESULTS = 10_000;
    private static final Path ETC = Path.of("/etc");

    private final Directories directories;
    private final boolean apart;
    /// The system user that connects to the sessions' sockets and reads their logs.
    private final FileOwner gateway;
    private final FileOwner self;
    private final Cgroups cgroups;
    private final LocalCgroupWriter cgroupWriter;
    private final String boot;
    private final PasswdOverlay names;
    private final OtherUsers otherUsers;
    private final UserFileDeleter removal;
    private final LocalUserFiles userFiles;
    private final ProcessFinder finder;
    private final SessionSignals signals;
    private final SessionUsage usage;
    private final GroupDirectories groupDirectories;
    private final RSessions rsessions;
    private final ConnectionProcesses children;
    private final Optional<PrivatePorts> ports;
    /// Prevents `scan` from seeing a session whose process is still being started.
    private final ReadWriteLock startLock = new ReentrantReadWriteLock();

    private LocalProcessControl(
            Directories directories,
            Optional<Uids> uids,
            FileOwner gateway,
            FileOwner self,
            Cgroups cgroups,
            PasswdOverlay names)
            throws IOException {
        this.directories = directories;
        this.apart = uids.isPresent();
        this.gateway = gateway;
        this.self = self;
        this.cgroups = cgroups.ofNode(directories.sessions());
        this.cgroupWriter = new LocalCgroupWriter(directories, this.cgroups);
        this.boot = Proc.bootId();
        this.names = names;
        SessionUids sessionUids = new SessionUids(directories);
        this.otherUsers = new OtherUsers(directories, uids, sessionUids);
        this.ports = uids.map(all -> new PrivatePorts(directories, all, sessionUids));
        this.removal = new UserFileDeleter(apart);
        this.finder = new ProcessFinder(directories, sessionUids, boot);
        this.signals = new SessionSignals(boot, this.cgroups, finder);
        this.usage = new SessionUsage(boot, finder);
        this.rsessions = new RSessions(apart, self.uid(), boot);
        this.children = new ConnectionProcesses(directories, boot);
        Directories.create(directories.sessions(), apart);
        Directories.create(directories.run(), apart);
        this.userFiles = new LocalUserFiles(directories, uids, self, gateway.uid(), removal);
        this.groupDirectories = userFiles.groupDirectories();
        userFiles.openIfAvailable();
    }

    /// Creates an instance that runs all sessions with this process's uid.
    public static LocalProcessControl ofOneUid(Directories directories, Cgroups cgroups) throws IOException {
        FileOwner self = FileOwner.self();
        return new LocalProcessControl(directories, Optional.empty(), self, self, cgroups, new PasswdOverlay(ETC));
    }

    /// Creates an instance for a process that runs as root.
    /// @param gateway the uid and gid of the unprivileged part of Carrel, which connects to sockets and reads logs
    public static LocalProcessControl ofRoot(Directories directories, FileOwner gateway, Uids uids, Cgroups cgroups)
            throws IOException {
        return ofRoot(directories, gateway, uids, cgroups, new PasswdOverlay(ETC));
    }

    public static LocalProcessControl ofRoot(
            Directories directories, FileOwner gateway, Uids uids, Cgroups cgroups, PasswdOverlay names)
            throws IOException {
        return new LocalProcessControl(directories, Optional.of(uids), gateway, FileOwner.self(), cgroups, names);
    }

    @Override
    public boolean hasSeparateUids() {
        return apart;
    }

    @Override
    public LocalCgroupWriter cgroupWriter() {
        return cgroupWriter;
    }

    @Override
    public LocalUserFiles userFiles() {
        return userFiles;
    }

    @Override
    public SessionLeader start(ProcessSpec spec) throws LaunchException, InterruptedException {
        return start(spec, userFiles.home(spec));
    }

    /// @param home the result of `LocalUserFiles.home`. Call that method before taking any lock.
    SessionLeader start(ProcessSpec spec, Path home) throws LaunchException, InterruptedException {
        SessionDirectory sessionDirectory = SessionDirectory.of(directories, spec.id());
        startLock.readLock().lock();
        try {
            Account account = userFiles.account(spec.user());
            FileOwner owner = account.owner();
            sessionDirectory.initialize(owner, gateway, apart, spec.files());
            ports.ifPresent(PrivatePorts::update);
            Cgroups.Enrollment enrollment = cgroups.create(spec.id(), spec.limits(), home);
            try {
                List<String> mounts = apart ? mountPrefix(spec, sessionDirectory, account, home) : List.of();
                otherUsers.exchangeNames(sessionDirectory, account, spec.files());
                Optional<PamSession> pam = pamSession(account.withHome(home));
                SessionLeader leader = new Spawn(
                                spec,
                                sessionDirectory,
                                account.withHome(home),
                                apart,
                                mounts,
                                pam,
                                enrollment,
                                groupDirectories.gidsOf(spec.folders()))
                        .run(boot);
                if (apart) finder.recordCgroup(leader);
                return leader;
            } catch (LaunchException | IOException | InterruptedException e) {
                cgroups.remove(spec.id());
                sessionDirectory.deleteAllButLog(owner.uid(), removal::deleteContents);
                sessionDirectory.delete();
                ports.ifPresent(PrivatePorts::update);
                throw e;
            }
        } catch (FileAlreadyExistsException e) {
            throw new LaunchException(
                    "session " + spec.id() + " was already started: " + e.getFile() + " already exists");
        } catch (IOException e) {
            throw new LaunchException("could not start the session's process: " + e.getMessage(), e);
        } finally {
            startLock.readLock().unlock();
        }
    }

    @Override
    public Path prepareFolder(GroupFolder folder) throws IOException, InterruptedException {
        if (!apart) throw new IOException("Carrel was not started as root, so it cannot keep other users out");
        return groupDirectories.prepare(folder);
    }

    @Override
    public FolderCheck.Result checkFolder(FolderCheck check) throws IOException, InterruptedException {
        return apart ? groupDirectories.check(check) : FolderCheck.Result.ABSENT;
    }

    @Override
    public long measureFolder(GroupFolder folder) throws IOException, InterruptedException {
        return groupDirectories.measure(folder);
    }

    @Override
    public long measureTemporaryFiles(SessionId id) throws IOException {
        return FolderFiles.measure(SessionDirectory.of(directories, id).tmp());
    }

    @Override
    public Map<Integer, Long> measureFolderByUid(GroupFolder folder) throws IOException, InterruptedException {
        return DiskUseByUid.filesIn(groupDirectories.verifiedDirectory(folder));
    }

    @Override
    public Map<Integer, Long> measureTmpByUid(SharedTmp tmp) throws IOException, InterruptedException {
        return DiskUseByUid.filesIn(tmp.directory());
    }

    @Override
    public Map<Integer, Long> measureDeletedFilesByUid(long device) throws IOException, InterruptedException {
        return DiskUseByUid.deletedFilesOn(device);
    }

    @Override
    public Map<Integer, Long> writtenBytesByUid() throws IOException {
        return DiskUseByUid.writtenBytes();
    }

    private List<String> mountPrefix(ProcessSpec spec, SessionDirectory session, Account account, Path home)
            throws IOException, InterruptedException {
        TmpfsMounts mounts = new TmpfsMounts(spec, session, account.withHome(home), directories.hasPrivateTmp());
        if (!hasSystemEntry(account, home) || !otherUsers.entries(spec.files()).isEmpty())
            return mounts.inside(names.prepare(session, account.withHome(home)));
        return mounts.isNeeded() ? mounts.inside(names.namespace()) : List.of();
    }

    private Optional<PamSession> pamSession(Account account) throws LaunchException {
        if (!apart
                || Uids.isInCarrelRange(account.uid())
                || directories.pamService().isEmpty()) return Optional.empty();
        String service = directories.pamService().get();
        Optional<String> problem = PamSession.problem(service);
        if (problem.isPresent()) throw new LaunchException(problem.get());
        return Optional.of(new PamSession(service, account));
    }

    /// Returns whether the machine's user database already has this account with this home.
    private static boolean hasSystemEntry(Account account, Path home) {
        return !Uids.isInCarrelRange(account.uid()) && account.home().equals(home);
    }

    /// Updates each session's copies of `/etc/passwd` and `/etc/group` after the machine's originals have been
    /// replaced.
    public void refreshPasswdFiles() throws IOException, InterruptedException {
        for (SessionLeader leader : scan()) names.remount(leader.pid(), SessionDirectory.of(directories, leader.id()));
    }

    /// Returns whether there is no session, child process or unfinished file operation.
    boolean isIdle() throws IOException {
        return userFiles.isIdle()
                && ProcessHandle.current().children().findAny().isEmpty()
                && scan().isEmpty();
    }

    Path etc() {
        return names.etc();
    }

    @Override
    public ContainerHost.RunAs createDirectories(SessionId id, HomeRequest request, Map<String, String> files)
            throws LaunchException, InterruptedException {
        SessionDirectory sessionDirectory = SessionDirectory.of(directories, id);
        try {
            // Preparing the home may give the user a new uid.
            Path home = userFiles.home(request, sessionDirectory);
            Account account = userFiles.account(request.user());
            String others = String.join("", otherUsers.entries(files).values());
            Map<String, String> named = PasswdFiles.withUserEntries(files, account.withHome(home), others);
            sessionDirectory.initialize(account.owner(), gateway, apart, named);
            otherUsers.exchangeNames(sessionDirectory, account, files);
            boolean isPersonalAccount = apart && !Uids.isInCarrelRange(account.uid());
            return new ContainerHost.RunAs(
                    account.uid(),
                    account.gid(),
                    isPersonalAccount ? AccountGroups.of(account) : List.of(),
                    isPersonalAccount,
                    account.name(),
                    home.toString());
        } catch (FileAlreadyExistsException e) {
            throw new LaunchException("session " + id + " was already started: " + e.getFile() + " already exists");
        } catch (IOException e) {
            throw new LaunchException("could not create the session's directories: " + e.getMessage(), e);
        }
    }

    @Override
    public void replaceFile(SessionId id, String name, String text) throws IOException {
        ProcessSpec.validateFiles(Map.of(name, text));
        SessionDirectory.of(directories, id).replace(name, text);
    }

    @Override
    public void deleteAllButLog(SessionId id) throws IOException {
        cgroups.remove(id);
        SessionDirectory sessionDirectory = SessionDirectory.of(directories, id);
        sessionDirectory.deleteAllButLog(sessionDirectory.uid().orElse(self.uid()), removal::deleteContents);
        ports.ifPresent(PrivatePorts::update);
    }

    @Override
    public SocketChannel engine() throws IOException {
        return ContainerEngineProxy.open(directories.engine());
    }

    /// Returns whether the container runs as the personal system account that owns the session's directory. If the
    /// container has a group that the account lacks, returns false.
    boolean runsAsPersonalAccount(ContainerSpec spec) {
        ContainerSpec.User user = spec.user();
        if (!SystemAccounts.isInPersonalRange(user.uid())
                || !SessionDirectory.of(directories, spec.id()).uid().equals(OptionalInt.of(user.uid()))) return false;
        return SystemAccounts.of(user.uid())
                .filter(account ->
                        account.gid() == user.gid() && AccountGroups.of(account).containsAll(user.groups()))
                .isPresent();
    }

    @Override
    public SlurmRunner.Output runSlurm(UserId user, SlurmCommand command)
            throws IOException, LaunchException, InterruptedException {
        return SlurmProcess.runAs(new SlurmAccounts(directories, gateway).authorize(user, command), command);
    }

    Path engineSocket() {
        return directories.engine();
    }

    @Override
    public void signal(SessionLeader identity, Signal signal) throws IOException {
        requireSessionProcess(identity);
        signals.send(identity, signal);
    }

    @Override
    public List<RSession> rsessions() throws IOException {
        return rsessions.all();
    }

    @Override
    public List<RSession.Location> rsessionLocations() throws IOException {
        return rsessions.locations();
    }

    @Override
    public RSession.Use use(RSession session) throws IOException {
        return rsessions.use(session);
    }

    @Override
    public void signal(RSession session, Signal signal) throws IOException {
        rsessions.signal(session, signal);
    }

    @Override
    public String runWorkspaceScript(int uid, WorkspaceScript.Action action) throws IOException {
        return rsessions.runWorkspaceScript(uid, action);
    }

    @Override
    public List<ForkingServers.Child> children(SessionLeader identity) throws IOException {
        requireSessionProcess(identity);
        return children.all(identity);
    }

    @Override
    public void end(SessionLeader identity, long connection) throws IOException {
        requireSessionProcess(identity);
        children.end(identity, connection);
    }

    @Override
    public List<String> changedOriginals(SessionLeader identity) throws IOException {
        requireSessionProcess(identity);
        SessionDirectory session = SessionDirectory.of(directories, identity.id());
        if (!session.uid().equals(OptionalInt.of(identity.uid()))) return List.of();
        return ChangedOriginals.find(session.tmp(), apart ? OptionalInt.of(identity.uid()) : OptionalInt.empty());
    }

    @Override
    public void sweep(SessionLeader identity, String pathPrefix) throws IOException {
        requireSessionProcess(identity);
        SessionDirectory sessionDirectory = SessionDirectory.of(directories, identity.id());
        // Skip the cleanup if the session's directory now belongs to another user.
        if (sessionDirectory.uid().equals(OptionalInt.of(identity.uid())))
            StaleDirectoryCleaner.remove(
                    sessionDirectory.tmp(), pathPrefix, apart ? Setpriv.dropTo(identity.uid()) : List.of());
    }

    @Override
    public void onReady(SessionLeader identity) throws IOException {
        requireSessionProcess(identity);
        // A process that was forked from another session starts in that session's cgroup and must be moved.
        for (ProcStat member : finder.members(identity)) {
            if (SessionProcesses.isInLeaderGroup(member, identity, true)) continue;
            if (!cgroups.addProcess(identity, member.pid())) finder.forgetCgroup(identity.id());
        }
        if (apart && Proc.isAlive(identity, boot)) restorePriority(identity);
    }

    /// A program may have created more process groups while it started, as RStudio Server does for R. The leader's
    /// group comes first, so that a group that is created meanwhile inherits the restored priority.
    private void restorePriority(SessionLeader identity) throws IOException {
        int nice = ownNice();
        NativeCalls.renice(identity.pid(), nice);
        for (ProcStat member : finder.members(identity))
            if (member.session() == identity.pid() && member.nice() != nice) NativeCalls.renice(member.group(), nice);
    }

    /// Returns Carrel's own nice value, which sessions inherit. An administrator may have changed it from the
    /// default.
    private static int ownNice() {
        return Proc.stat(ProcessHandle.current().pid()).map(ProcStat::nice).orElse(0);
    }

    @Override
    public Usage usage(SessionLeader identity) throws IOException {
        requireSessionProcess(identity);
        ports.ifPresent(PrivatePorts::updateIfDue);
        return usage.of(identity);
    }

    @Override
    public List<SessionLeader> scan() throws IOException {
        startLock.writeLock().lock();
        try {
            Map<SessionId, SessionLeader> found = new ConcurrentHashMap<>();
            for (long pid : Proc.pids()) {
                if (found.size() >= MAX_SCAN_RESULTS) break;
                leader(pid)
                        .ifPresent(leader -> found.merge(
                                leader.id(), leader, (one, other) -> one.start() <= other.start() ? one : other));
            }
            return List.copyOf(found.values());
        } finally {
            startLock.writeLock().unlock();
        }
    }

    /// If the process is the live leader of a session, returns its identity. The session ID comes from an
    /// environment variable, which any process could set. The session's directory must therefore also exist and
    /// belong to the process's uid.
    private Optional<SessionLeader> leader(long pid) {
        if (pid <= 1) return Optional.empty();
        var stat = Proc.stat(pid);
        if (stat.isEmpty() || stat.get().session() != pid || stat.get().isDead()) return Optional.empty();
        var uid = Proc.uid(pid);
        if (uid.isEmpty() || !mayBeOfSession(uid.getAsInt())) return Optional.empty();
        return SessionProcesses.Labels.of(pid)
                .undisputedMarker()
                .filter(id -> SessionDirectory.of(directories, id).uid().equals(uid))
                .map(id -> new SessionLeader(id, pid, stat.get().start(), boot, uid.getAsInt()));
    }

    @Override
    public void clean(SessionLeader identity) throws IOException {
        requireSessionProcess(identity);
        signals.kill(identity);
        cgroups.remove(identity.id());
        usage.forget(identity.id());
        new WrittenFileCollector(apart, gateway)
                .collectAndEmpty(SessionDirectory.of(directories, identity.id()), identity.uid(), removal);
        ports.ifPresent(PrivatePorts::update);
    }

    @Override
    public void forget(SessionId id) throws IOException {
        SessionDirectory sessionDirectory = SessionDirectory.of(directories, id);
        if (!sessionDirectory.exists()) return;
        if (isRunning(id)) throw new IOException("session " + id + " is still running");
        cgroups.remove(id);
        sessionDirectory.deleteAllButLog(sessionDirectory.uid().orElse(self.uid()), removal::deleteContents);
        ports.ifPresent(PrivatePorts::update);
        // A visitor's uid must not be reused while anything of the session remains.
        userFiles.release(new Visitor(id.value()));
        sessionDirectory.delete();
    }

    /// A session's cgroup is recorded only after its start has finished, so reading the cgroup needs no lock.
    private boolean isRunning(SessionId id) throws IOException {
        if (finder.pidsInCgroup(id).filter(List::isEmpty).isPresent()) return false;
        return scan().stream().anyMatch(running -> running.id().equals(id));
    }

    /// Returns whether a session could run under this uid. Every personal system account qualifies, even if the
    /// settings map no user to it. The settings may have changed since the session started.
    private boolean mayBeOfSession(int uid) {
        return apart ? Uids.isInCarrelRange(uid) || SystemAccounts.isInPersonalRange(uid) : uid == self.uid();
    }

    /// Checks that a process belongs to a session, so that callers cannot act on other processes. For a personal
    /// system account, checking the uid is not enough, because the account also runs processes outside Carrel.
    private void requireSessionProcess(SessionLeader identity) throws IOException {
        if (!mayBeOfSession(identity.uid()) || apart && !Uids.isInCarrelRange(identity.uid()) && !isOfSession(identity))
            throw new IOException("uid " + identity.uid() + " does not belong to this session");
    }

    private boolean isOfSession(SessionLeader identity) {
        return SessionDirectory.of(directories, identity.id()).uid().equals(OptionalInt.of(identity.uid()))
                && (!Proc.isAlive(identity, boot)
                        || SessionProcesses.marker(identity.pid())
                                .filter(identity.id()::equals)
                                .isPresent());
    }

    @Override
    public void close() {}
}
