package org.carrel.launch.process;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.AccountRule;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.Boxes;
import org.carrel.launch.Forks;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.launch.PortRelay;
import org.carrel.auth.identity.Accounts;
import org.carrel.launch.storage.HomeFiles;
import org.carrel.launch.OsWatch;
import org.carrel.launch.storage.ReplicaFiles;
import org.carrel.launch.storage.StoredCopies;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sessions as processes of this machine: detached, led by a shim that records their end, found again by their
/// identity. They outlive this program, whatever ends it, and never hear the Ctrl-C of its terminal.
public final class ProcessLauncher implements Launcher, Forks, Boxes {
    private static final Logger log = LoggerFactory.getLogger(ProcessLauncher.class);

    /// a shell's status of who ended by a signal is this and its number
    private static final int BY_SIGNAL = 128;

    private final Directories directories;
    private final ProcessControl processControl;
    private final String boot;
    private volatile Accounts accounts = Accounts.BY_NAME;

    private ProcessLauncher(Directories directories, ProcessControl processControl) throws IOException {
        this.directories = directories;
        this.processControl = processControl;
        this.boot = Proc.bootId();
    }

    /// Sessions with this program's own uid.
    public static ProcessLauncher ofOneUid(Directories directories) throws IOException {
        return new ProcessLauncher(directories, LocalProcessControl.ofOneUid(directories, Cgroups.ofThisMachine()));
    }

    /// Why sessions that whoever asks begins here could take all of this machine's memory, with the next step.
    public static Optional<String> unlimited() throws IOException {
        return Cgroups.obstacleOnThisMachine();
    }

    /// Why replicas of homes can't be made on this machine, with the next step.
    public static Optional<String> noReplicas() {
        return RsyncReplicas.missing();
    }

    /// Why users that this rule names can't work with their accounts here, with the next step; at most 10.
    public static List<String> withoutAccounts(AccountRule accounts) {
        return SessionAccounts.obstacles(accounts);
    }

    /// Why nobody who works with an account can begin a session here by this service of PAM, with the next step.
    public static Optional<String> withoutPam(String service) {
        return PamSession.obstacle(service);
    }

    /// The account of this machine with which a new user would work, for people. As root it tries whether PAM opens a
    /// session.
    public static String account(Directories directories, UserId user) throws InterruptedException {
        return SessionAccounts.told(directories, user);
    }

    static ProcessLauncher of(Directories directories, ProcessControl processControl) throws IOException {
        return new ProcessLauncher(directories, processControl);
    }

    /// Beside it, with the same hands: sessions in the machine's RStudio Server. Ends with this one.
    public RSessionLauncher attaching() {
        return new RSessionLauncher(directories, processControl);
    }

    /// For all who look at the machine's processes, with the same hands, which see more than this program. Ends with
    /// this one.
    public OsWatch watch(InstantSource time) {
        return new ProcWatch(time, processControl);
    }

    /// The homes of its sessions' users.
    @Override
    public Optional<HomeFiles> homes() {
        return Optional.of(processControl.userFiles());
    }

    @Override
    public Optional<ReplicaFiles> replicas() {
        return Optional.of(processControl.userFiles());
    }

    public StoredCopies copies() {
        return processControl.userFiles();
    }

    /// A session gets a home only if the home belongs to the account that has the user's name. Call this method before
    /// the first session starts.
    public void identifyUsersWith(Accounts registry) {
        accounts = registry;
    }

    private Optional<AccountId> accountOf(Owner user) {
        return accounts.ofHome(user);
    }

    private HomeRequest homeOf(Owner user, boolean keepsFiles) {
        return new HomeRequest(user, accountOf(user), keepsFiles);
    }

    @Override
    public Optional<Path> home(Owner user) {
        return Optional.of(directories.homes().resolve(user.value()));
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
    public Optional<Forks> forks() {
        return Optional.of(this);
    }

    /// Asked for here, not by the starter: it needs no rights.
    @Override
    public List<Connection> connections() throws IOException {
        List<Connection> connections = new ArrayList<>();
        for (UnixSockets.Named socket : UnixSockets.all()) {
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
        return processControl.children(Identity.of(handle));
    }

    @Override
    public void end(Handle handle, long connection) throws IOException {
        processControl.end(Identity.of(handle), connection);
    }

    @Override
    public void sweep(Handle handle, String left) throws IOException {
        processControl.sweep(Identity.of(handle), left);
    }

    @Override
    public String name() {
        return Identity.LAUNCHER;
    }

    @Override
    public Handle launch(LaunchSpec spec) throws LaunchException, InterruptedException {
        Path sockets = directories.socketDirectory(spec.id());
        if (spec.endpoint() instanceof Endpoint.Unix unix
                && !sockets.equals(Path.of(unix.path()).getParent()))
            throw new LaunchException("the session's socket " + unix.path() + " must be in the directory " + sockets);
        List<String> argv = new ArrayList<>();
        if (spec.port().isPresent()) {
            if (!(spec.endpoint() instanceof Endpoint.Unix(var socket)))
                throw new LaunchException("Carrel needs a Unix socket to relay connections to"
                        + " the app's port, but the session's address is " + spec.endpoint());
            argv.add("perl");
            argv.addAll(PortRelay.script(socket, spec.port().getAsInt()));
        }
        argv.addAll(spec.argv());
        long began = System.nanoTime();
        Identity identity;
        try {
            identity = processControl.start(new Job(
                    spec.id(),
                    spec.user(),
                    argv,
                    spec.environment(),
                    spec.directory(),
                    spec.files(),
                    spec.limits(),
                    spec.port().isPresent(),
                    spec.keepsFiles(),
                    accountOf(spec.user())));
        } catch (IllegalArgumentException e) {
            throw new LaunchException("the app cannot be started: " + e.getMessage(), e);
        }
        log.info(
                "session process started session={} user={} pid={} uid={} took_ms={}",
                spec.id(),
                spec.user(),
                identity.pid(),
                identity.uid(),
                (System.nanoTime() - began) / 1_000_000);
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
    public Path sockets(SessionId id) {
        return directories.socketDirectory(id);
    }

    @Override
    public Box make(SessionId id, Owner user, boolean keepsFiles, Map<String, String> files)
            throws LaunchException, InterruptedException {
        return processControl.furnish(id, homeOf(user, keepsFiles), files);
    }

    @Override
    public void empty(SessionId id) throws IOException {
        processControl.empty(id);
    }

    @Override
    public SocketChannel engine() throws IOException {
        return processControl.engine();
    }

    @Override
    public Life look(Handle handle) {
        Identity identity = Identity.of(handle);
        if (identity.isAlive(boot)) return new Life.Alive();
        var status = SessionDirectory.of(directories, identity.id()).exitStatus();
        if (status.isEmpty() || wentWithTheMachine(identity, status.getAsInt())) return new Life.Vanished();
        return new Life.Exited(status.getAsInt());
    }

    /// A machine that is shut down ends Carrel first, and then sends signals to what runs.
    private boolean wentWithTheMachine(Identity identity, int status) {
        return !identity.boot().equals(boot) && status > BY_SIGNAL;
    }

    @Override
    public void settled(Handle handle) throws IOException {
        processControl.settle(Identity.of(handle));
    }

    @Override
    public List<Found> scan() throws IOException {
        return processControl.scan().stream()
                .map(identity -> new Found(identity.id(), identity.handle()))
                .toList();
    }

    @Override
    public void signal(Handle handle, Signal signal) throws IOException {
        processControl.signal(Identity.of(handle), signal);
    }

    @Override
    public OptionalLong pid(Handle handle) {
        return OptionalLong.of(Identity.of(handle).pid());
    }

    @Override
    public Usage usage(Handle handle) throws IOException {
        return processControl.usage(Identity.of(handle));
    }

    @Override
    public Listener listener(Handle handle, Endpoint.Tcp endpoint) throws IOException {
        return LoopbackPorts.listener(Identity.of(handle), boot, endpoint.port());
    }

    @Override
    public void clean(SessionId id, Handle handle) throws IOException {
        Identity identity = Identity.of(handle);
        if (!identity.id().equals(id))
            throw new IOException(
                    "the stored process reference belongs to session " + identity.id() + ", not to session " + id);
        processControl.clean(identity);
    }

    @Override
    public void forget(SessionId id) throws IOException {
        processControl.forget(id);
    }

    @Override
    public String isolation() {
        return processControl.apart()
                ? "each user's sessions run under a separate system user ID"
                : "all sessions run as the same system user, so users who start apps on"
                        + " this node must trust each other. Also, if an app listens on a TCP port"
                        + " ({port}), every user of this machine can connect to the app";
    }

    @Override
    public void close() {
        processControl.close();
    }
}
