package org.carrel.launch.process;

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
import org.carrel.domain.user.Visitor;
import org.carrel.launch.Boxes;
import org.carrel.launch.Contained;
import org.carrel.launch.EngineGate;
import org.carrel.launch.Forks;
import org.carrel.launch.LaunchException;
import org.carrel.launch.Launcher.Signal;
import org.carrel.launch.Launcher.Usage;
import org.carrel.launch.process.SessionDirectory.FileOwner;
import org.carrel.launch.process.SystemAccounts.Account;

/// Hands in this very program. As an ordinary user every session has this program's uid; as root every user's sessions
/// have a uid of their own. Methods may be called from any thread and block for as long as a process takes to start or
/// end, with deadlines.
final class LocalProcessControl implements ProcessControl {
    private static final int MOST_FOUND = 10_000;
    private static final Path ETC = Path.of("/etc");

    private final Directories directories;
    private final boolean apart;
    /// who connects to sockets and reads logs
    private final FileOwner gateway;
    private final FileOwner self;
    private final Cgroups cgroups;
    private final String boot;
    private final SessionNames names;
    private final UserRemoval removal;
    private final LocalUserFiles userFiles;
    private final SessionSignals signals;
    private final SessionUsage usage;
    private final RSessions rsessions;
    private final Children children;
    /// a scan sees no start half done
    private final ReadWriteLock starting = new ReentrantReadWriteLock();

    private LocalProcessControl(
            Directories directories,
            Optional<Uids> uids,
            FileOwner gateway,
            FileOwner self,
            Cgroups cgroups,
            SessionNames names)
            throws IOException {
        this.directories = directories;
        this.apart = uids.isPresent();
        this.gateway = gateway;
        this.self = self;
        this.cgroups = cgroups;
        this.boot = Proc.bootId();
        this.names = names;
        this.removal = new UserRemoval(apart);
        this.signals = new SessionSignals(boot, cgroups);
        this.usage = new SessionUsage(boot);
        this.rsessions = new RSessions(apart, self.uid(), boot);
        this.children = new Children(directories, boot);
        Directories.make(directories.boxes(), apart);
        Directories.make(directories.run(), apart);
        this.userFiles = new LocalUserFiles(directories, uids, self, removal);
        userFiles.openIfThere();
    }

    /// With this program's own uid for everything.
    static LocalProcessControl ofOneUid(Directories directories, Cgroups cgroups) throws IOException {
        FileOwner self = FileOwner.self();
        return new LocalProcessControl(directories, Optional.empty(), self, self, cgroups, new SessionNames(ETC));
    }

    /// As root.
    /// @param gateway uid and gid of the unprivileged part of Carrel, which connects to sockets and reads logs
    static LocalProcessControl ofRoot(Directories directories, FileOwner gateway, Uids uids, Cgroups cgroups)
            throws IOException {
        return ofRoot(directories, gateway, uids, cgroups, new SessionNames(ETC));
    }

    static LocalProcessControl ofRoot(
            Directories directories, FileOwner gateway, Uids uids, Cgroups cgroups, SessionNames names)
            throws IOException {
        return new LocalProcessControl(directories, Optional.of(uids), gateway, FileOwner.self(), cgroups, names);
    }

    @Override
    public boolean apart() {
        return apart;
    }

    @Override
    public LocalUserFiles userFiles() {
        return userFiles;
    }

    @Override
    public Identity start(Job job) throws LaunchException, InterruptedException {
        return start(job, userFiles.home(job));
    }

    /// @param home as `LocalUserFiles.home` gave it, before any lock was taken
    Identity start(Job job, Path home) throws LaunchException, InterruptedException {
        SessionDirectory sessionDirectory = SessionDirectory.of(directories, job.id());
        starting.readLock().lock();
        try {
            Account account = userFiles.account(job.user());
            FileOwner owner = account.owner();
            sessionDirectory.make(owner, gateway, apart, job.files());
            Cgroups.Way way = cgroups.make(job.id(), job.limits());
            try {
                List<String> named =
                        apart && !isNamed(account, home) ? names.before(sessionDirectory, account.at(home)) : List.of();
                Optional<PamSession> pam = pamSession(account.at(home));
                return new Spawn(job, sessionDirectory, account.at(home), apart, named, pam, way).run(boot);
            } catch (LaunchException | IOException | InterruptedException e) {
                cgroups.remove(job.id());
                sessionDirectory.empty(owner.uid(), removal);
                sessionDirectory.delete();
                throw e;
            }
        } catch (FileAlreadyExistsException e) {
            throw new LaunchException(
                    "session " + job.id() + " was already started: " + e.getFile() + " already exists");
        } catch (IOException e) {
            throw new LaunchException("could not start the session's process: " + e.getMessage(), e);
        } finally {
            starting.readLock().unlock();
        }
    }

    private Optional<PamSession> pamSession(Account account) throws LaunchException {
        if (!apart || Uids.isOurs(account.uid()) || directories.pamService().isEmpty()) return Optional.empty();
        String service = directories.pamService().get();
        Optional<String> obstacle = PamSession.obstacle(service);
        if (obstacle.isPresent()) throw new LaunchException(obstacle.get());
        return Optional.of(new PamSession(service, account));
    }

    /// The machine itself says so.
    private static boolean isNamed(Account account, Path home) {
        return !Uids.isOurs(account.uid()) && account.home().equals(home);
    }

    /// After the machine's files of users have been replaced.
    void renewNames() throws IOException, InterruptedException {
        for (Identity leader : scan()) names.renew(leader.pid(), SessionDirectory.of(directories, leader.id()));
    }

    Path etc() {
        return names.etc();
    }

    @Override
    public Boxes.Box furnish(SessionId id, HomeRequest request, Map<String, String> files)
            throws LaunchException, InterruptedException {
        SessionDirectory sessionDirectory = SessionDirectory.of(directories, id);
        try {
            Account account = userFiles.account(request.user());
            Path home = userFiles.home(request, sessionDirectory);
            sessionDirectory.make(account.owner(), gateway, apart, NameFiles.among(files, account.at(home)));
            boolean persons = apart && !Uids.isOurs(account.uid());
            return new Boxes.Box(
                    account.uid(),
                    account.gid(),
                    persons ? AccountGroups.of(account) : List.of(),
                    persons,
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
        Job.checked(Map.of(name, text));
        SessionDirectory.of(directories, id).replace(name, text);
    }

    @Override
    public void empty(SessionId id) throws IOException {
        SessionDirectory sessionDirectory = SessionDirectory.of(directories, id);
        sessionDirectory.empty(sessionDirectory.uid().orElse(self.uid()), removal);
    }

    @Override
    public SocketChannel engine() throws IOException {
        return EngineGate.open(directories.engine());
    }

    /// A container's user is the account that its session was furnished for, with no group but its own.
    boolean isPersons(Contained contained) {
        if (!SystemAccounts.mayBePersons(contained.uid())
                || !SessionDirectory.of(directories, contained.id()).uid().equals(OptionalInt.of(contained.uid())))
            return false;
        return SystemAccounts.of(contained.uid())
                .filter(account -> account.gid() == contained.gid()
                        && AccountGroups.of(account).containsAll(contained.groups()))
                .isPresent();
    }

    Path engineSocket() {
        return directories.engine();
    }

    @Override
    public void signal(Identity identity, Signal signal) throws IOException {
        require(identity);
        signals.send(identity, signal);
    }

    @Override
    public List<RSession> rsessions() throws IOException {
        return rsessions.all();
    }

    @Override
    public List<RSession.At> whereabouts() throws IOException {
        return rsessions.whereabouts();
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
    public List<Forks.Child> children(Identity identity) throws IOException {
        require(identity);
        return children.all(identity);
    }

    @Override
    public void end(Identity identity, long connection) throws IOException {
        require(identity);
        children.end(identity, connection);
    }

    @Override
    public void sweep(Identity identity, String left) throws IOException {
        require(identity);
        SessionDirectory sessionDirectory = SessionDirectory.of(directories, identity.id());
        // none of a session whose directory another user has got meanwhile
        if (sessionDirectory.uid().equals(OptionalInt.of(identity.uid())))
            Leftovers.remove(sessionDirectory.tmp(), left, apart ? Spawn.dropTo(identity.uid()) : List.of());
    }

    @Override
    public void settle(Identity identity) throws IOException {
        require(identity);
        // what was forked from another session's process has begun in that one's group
        for (ProcStat member : SessionProcesses.of(identity, boot))
            if (!SessionProcesses.follows(member, identity, true)) cgroups.take(identity, member.pid());
        if (apart && identity.isAlive(boot)) NativeCalls.renice(identity.pid(), ownNice());
    }

    /// An administrator may have given Carrel, and so all that it starts, another priority than usual.
    private static int ownNice() {
        return Proc.stat(ProcessHandle.current().pid()).map(ProcStat::nice).orElse(0);
    }

    @Override
    public Usage usage(Identity identity) throws IOException {
        require(identity);
        return usage.of(identity);
    }

    @Override
    public List<Identity> scan() throws IOException {
        starting.writeLock().lock();
        try {
            Map<SessionId, Identity> found = new ConcurrentHashMap<>();
            for (long pid : Proc.pids()) {
                if (found.size() >= MOST_FOUND) break;
                leader(pid)
                        .ifPresent(leader -> found.merge(
                                leader.id(), leader, (one, other) -> one.start() <= other.start() ? one : other));
            }
            return List.copyOf(found.values());
        } finally {
            starting.writeLock().unlock();
        }
    }

    /// A live leader of a session whose box is here and belongs to the same uid; the marker alone proves nothing.
    private Optional<Identity> leader(long pid) {
        if (pid <= 1) return Optional.empty();
        var stat = Proc.stat(pid);
        if (stat.isEmpty() || stat.get().session() != pid || stat.get().isDead()) return Optional.empty();
        var uid = Proc.uid(pid);
        if (uid.isEmpty() || !mayBeOfSession(uid.getAsInt())) return Optional.empty();
        return SessionProcesses.marker(pid)
                .filter(id -> SessionDirectory.of(directories, id).uid().equals(uid))
                .map(id -> new Identity(id, pid, stat.get().start(), boot, uid.getAsInt()));
    }

    @Override
    public void clean(Identity identity) throws IOException {
        require(identity);
        signals.kill(identity);
        cgroups.remove(identity.id());
        usage.forget(identity.id());
        new WrittenFileCollector(apart, gateway)
                .collectAndEmpty(SessionDirectory.of(directories, identity.id()), identity.uid(), removal);
    }

    @Override
    public void forget(SessionId id) throws IOException {
        SessionDirectory sessionDirectory = SessionDirectory.of(directories, id);
        if (!sessionDirectory.exists()) return;
        for (Identity running : scan())
            if (running.id().equals(id)) throw new IOException("session " + id + " is still running");
        cgroups.remove(id);
        sessionDirectory.empty(sessionDirectory.uid().orElse(self.uid()), removal);
        // while anything is left of it, its uid is nobody else's
        userFiles.release(new Visitor(id.value()));
        sessionDirectory.delete();
    }

    /// As a person sessions run whose rule in the settings may be gone by now.
    private boolean mayBeOfSession(int uid) {
        return apart ? Uids.isOurs(uid) || SystemAccounts.mayBePersons(uid) : uid == self.uid();
    }

    /// Nobody makes these hands touch a process that can't be a session's. Persons have others beside.
    private void require(Identity identity) throws IOException {
        if (!mayBeOfSession(identity.uid()) || apart && !Uids.isOurs(identity.uid()) && !isOfSession(identity))
            throw new IOException("uid " + identity.uid() + " does not belong to this session");
    }

    private boolean isOfSession(Identity identity) {
        return SessionDirectory.of(directories, identity.id()).uid().equals(OptionalInt.of(identity.uid()))
                && (!identity.isAlive(boot)
                        || SessionProcesses.marker(identity.pid())
                                .filter(identity.id()::equals)
                                .isPresent());
    }

    @Override
    public void close() {}
}
