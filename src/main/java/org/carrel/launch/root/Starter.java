package org.carrel.launch.root;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import jdk.net.ExtendedSocketOptions;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.carrel.launch.Cgroup;
import org.carrel.launch.CgroupWriter;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.ChunkedBytes;
import org.carrel.launch.protocol.InactivityWatchdog;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.protocol.StarterMessages.Request;
import org.carrel.launch.protocol.StarterMessages.Response;
import org.carrel.launch.protocol.StarterWire;
import org.carrel.launch.root.accounts.Uids;
import org.carrel.launch.root.files.LocalUserFiles;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;
import org.carrel.launch.root.network.ContainerEngineProxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server inside the privileged starter, which is the Carrel process that keeps root privileges. The server offers
/// only the operations of `ProcessControl`. Only the unprivileged part of Carrel can open its socket.
///
/// The server does not trust requests. It takes uids from its own file, and builds paths from IDs. It acts only on
/// processes that it has verified as part of a session or as a user's `rsession` (`RSessions`).
///
/// Each connection has its own platform thread, so that a call that hangs in the kernel does not block other
/// connections. `MAX_CONNECTIONS` and `IDLE_TIMEOUT` limit the connections.
public final class Starter implements AutoCloseable {
    static final int MAX_CONNECTIONS = 128;
    public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(150);
    /// The listen backlog, in which clients wait while all connections are in use. The kernel limits it to
    /// `net.core.somaxconn`.
    private static final int BACKLOG = 4096;

    /// How long a request to sleep waits for answered connections to close.
    private static final long CLOSE_WAIT_MILLIS = 100;

    private static final Logger log = LoggerFactory.getLogger(Starter.class);

    private final LocalProcessControl processControl;
    private final StartsLock lock;
    private final ServerSocketChannel listener;
    private final Path socket;
    private final UserPrincipal allowed;
    private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);
    private final Loop acceptor =
            Loop.continuous("starter-accept", this::accept).onPlatformThread();

    private volatile BooleanSupplier canWake = () -> false;

    private Starter(
            LocalProcessControl processControl,
            StartsLock lock,
            ServerSocketChannel listener,
            Path socket,
            UserPrincipal allowed) {
        this.processControl = processControl;
        this.lock = lock;
        this.listener = listener;
        this.socket = socket;
        this.allowed = allowed;
    }

    /// @param socket the socket path, in a directory that only root can write to
    /// @param lock the file for `StartsLock`. All starters that manage the same sessions share this file.
    /// @param gateway the only user that may connect
    static Starter listen(LocalProcessControl processControl, Path lock, Path socket, FileOwner gateway)
            throws IOException {
        // Replace a killed starter's socket atomically, so that waiting clients never find the path missing.
        Path fresh = socket.resolveSibling(socket.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(fresh), BACKLOG);
        Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-------"));
        gateway.chown(fresh);
        Files.move(fresh, socket, StandardCopyOption.ATOMIC_MOVE);
        Starter starter = new Starter(
                processControl,
                StartsLock.open(lock),
                listener,
                socket,
                Files.getOwner(socket, LinkOption.NOFOLLOW_LINKS));
        starter.acceptor.start();
        return starter;
    }

    /// Lets the client end this process while it is idle.
    /// @param canWake prepares the next start of this process, and returns whether that start is possible
    void allowSleepIf(BooleanSupplier canWake) {
        this.canWake = canWake;
    }

    private void accept() throws IOException {
        SocketChannel channel = listener.accept();
        permits.acquireUninterruptibly();
        try {
            Threads.startDaemon("starter-ask", () -> {
                try {
                    serve(channel);
                } finally {
                    permits.release();
                }
            });
        } catch (OutOfMemoryError noThread) {
            permits.release();
            close(channel);
            throw noThread;
        }
    }

    private void serve(SocketChannel channel) {
        try (channel;
                InactivityWatchdog watchdog = new InactivityWatchdog(IDLE_TIMEOUT, () -> close(channel))) {
            UserPrincipal peer =
                    channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
            if (!peer.equals(allowed)) {
                log.warn("privileged starter refused a connection from an unauthorized user peer={}", peer.getName());
                return;
            }
            while (serveRequest(channel, watchdog)) watchdog.recordActivity();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            log.warn("privileged starter lost a connection reason={}", e.toString());
        }
    }

    /// Handles one request, and returns whether the connection stays open. It stays open only after a successful
    /// `Measure` request (see `SharedStarterConnection`) or `ReusedName` request.
    private boolean serveRequest(SocketChannel channel, InactivityWatchdog watchdog)
            throws IOException, InterruptedException {
        Response response;
        boolean hasRequest = false;
        boolean staysOpen = false;
        try {
            Request request = StarterWire.readRequest(channel);
            hasRequest = true;
            if (request instanceof Request.Engine) {
                ContainerEngineProxy.forward(
                        channel,
                        processControl.engineSocket(),
                        Uids::isInCarrelRange,
                        processControl::runsAsPersonalAccount,
                        processControl.cgroupWriter().containerParent(),
                        watchdog::recordActivity);
                return false;
            }
            response = handle(request, channel, watchdog);
            staysOpen = response instanceof Response.Measured || request instanceof Request.ReusedName;
        } catch (LaunchException e) {
            response = new Response.Refused(e.message());
        } catch (IOException | RuntimeException e) {
            // A client that leaves without reading the last response resets the connection.
            if (!hasRequest && (e instanceof EOFException || e instanceof SocketException)) return false;
            log.warn("privileged starter could not handle a request reason={}", e.toString());
            response = new Response.Failed(String.valueOf(e.getMessage()));
        }
        try {
            StarterWire.writeResponse(channel, response);
        } catch (IOException e) {
            if (!hasDisconnected(channel)) throw e;
            log.debug("privileged starter dropped a response because the client has disconnected");
            return false;
        }
        return staysOpen;
    }

    private Response handle(Request request, SocketChannel client, InactivityWatchdog watchdog)
            throws IOException, LaunchException, InterruptedException {
        LocalUserFiles userFiles = processControl.userFiles();
        CgroupWriter cgroups = processControl.cgroupWriter();
        return switch (request) {
            case Request.Start(var spec) -> {
                // Access the home before taking the lock, so that an unresponsive file system does not block other
                // starts.
                Path home = userFiles.home(spec);
                yield new Response.Started(lock.runStart(() -> start(spec, home, client)));
            }
            case Request.SendSignal(var signal, var to) -> done(() -> processControl.signal(to, signal));
            case Request.MarkReady(var identity) -> done(() -> processControl.onReady(identity));
            case Request.Measure(var identity) -> measure(identity, client);
            case Request.FindCap(var isForContainers) ->
                new Response.FoundCap(cgroups.capGroup(isForContainers)
                        .map(it -> it.directory().toString())
                        .orElse(""));
            case Request.PrepareCap(var id, var capBytes) -> done(() -> cgroups.prepareCap(id, capBytes));
            case Request.ChangeCgroup(var step, var id, var cgroup) ->
                new Response.ChangedCgroup(cgroups.run(step, id, new Cgroup(Path.of(cgroup))));
            case Request.Scan() ->
                new Response.Found(lock.<List<SessionLeader>, IOException>runScan(processControl::scan));
            case Request.Clean(var identity) -> done(() -> processControl.clean(identity));
            case Request.Forget(var id) -> done(() -> processControl.forget(id));
            case Request.PrepareFolder(var folder) ->
                new Response.PreparedFolder(processControl.prepareFolder(folder).toString());
            case Request.CheckFolder(var check) -> new Response.CheckedFolder(processControl.checkFolder(check));
            case Request.MeasureFolder(var folder) -> new Response.MeasuredFolder(processControl.measureFolder(folder));
            case Request.MeasureTemporaryFiles(var id) ->
                new Response.MeasuredFolder(processControl.measureTemporaryFiles(id));
            case Request.MeasureFolderByUid(var folder) ->
                new Response.BytesByUid(processControl.measureFolderByUid(folder));
            case Request.MeasureTmpByUid(var tmp) -> new Response.BytesByUid(processControl.measureTmpByUid(tmp));
            case Request.MeasureDeletedFiles(var device) ->
                new Response.BytesByUid(processControl.measureDeletedFilesByUid(device));
            case Request.CountWrittenBytes() -> new Response.BytesByUid(processControl.writtenBytesByUid());
            case Request.Homes() -> new Response.FoundHomes(userFiles.present());
            case Request.Pack(var user, var inUse) ->
                stream(client, watchdog, (from, to) -> {
                    if (inUse) return new Response.Packed(userFiles.packInUse(user, to));
                    userFiles.pack(user, to);
                    return new Response.Done();
                });
            case Request.Unpack(var user) -> {
                StarterWire.writeResponse(client, new Response.Done());
                userFiles.unpack(user, ChunkedBytes.input(client, watchdog));
                yield new Response.Done();
            }
            case Request.ReusedName(var name, var former) -> done(() -> userFiles.noteReusedName(name, former));
            case Request.SetAside(var user, var isRedundant) -> done(() -> userFiles.setAside(user, isRedundant));
            case Request.ServeCopy(var copy, var user) ->
                stream(client, watchdog, (from, to) -> {
                    userFiles.serve(copy, user, from, to);
                    return new Response.Done();
                });
            case Request.ReceiveReplica(var user, var label, var bytesPerSecond) ->
                stream(client, watchdog, (from, to) -> {
                    userFiles.receive(user, label, bytesPerSecond, from, to);
                    return new Response.Done();
                });
            case Request.ReceiveBeside(var user, var folder, var isHandOver, var bytesPerSecond) ->
                stream(
                        client,
                        watchdog,
                        (from, to) -> new Response.Folder(
                                userFiles.receiveIntoFolder(user, folder, isHandOver, bytesPerSecond, from, to)));
            case Request.RunWorker(var spec) ->
                stream(client, watchdog, (from, to) -> new Response.Changed(userFiles.runWorker(spec, from, to)));
            case Request.FlushHome(var user) -> done(() -> userFiles.flush(user));
            case Request.FingerprintHome(var user, var minAge) ->
                new Response.Fingerprint(userFiles.fingerprint(user, minAge));
            case Request.InspectHome(var user) -> new Response.Inspected(userFiles.inspect(user));
            case Request.ReceiveHome(var user, var label) ->
                stream(client, watchdog, (from, to) -> {
                    userFiles.receiveWhole(user, label, from, to);
                    return new Response.Done();
                });
            case Request.DemoteHome(var user, var label) -> done(() -> userFiles.demote(user, label));
            case Request.RestoreReplica(var user) -> done(() -> userFiles.restore(user));
            case Request.PruneReplica(var user, var isObsolete, var now) ->
                done(() -> userFiles.prune(user, isObsolete, now));
            case Request.LimitSnapshots(var user, var maxBytes, var now) ->
                done(() -> userFiles.limitSnapshots(user, maxBytes, now));
            case Request.UnshareSnapshots(var user) -> new Response.Changed(userFiles.unshareSnapshots(user));
            case Request.FormerCopies() -> new Response.FoundCopies(userFiles.formerCopies());
            case Request.Erase(var former) -> done(() -> userFiles.erase(former));
            case Request.Copies() -> new Response.FoundCopies(userFiles.all());
            case Request.FindCopy(var user, var kind) -> new Response.FoundCopies(List.of(userFiles.find(user, kind)));
            case Request.Relabel(var copy, var label) -> new Response.Changed(userFiles.relabel(copy, label));
            case Request.Hold(var copy, var isAccountGone) -> new Response.Changed(userFiles.hold(copy, isAccountGone));
            case Request.BringBack(var held, var user, var account, var folder) ->
                new Response.Folder(userFiles.returnToUser(held, user, account, folder));
            case Request.RSessions() -> new Response.FoundRSessions(processControl.rsessions());
            case Request.LocateRSessions() -> new Response.FoundLocations(processControl.rsessionLocations());
            case Request.MeasureRSession(var session) -> new Response.MeasuredRSession(processControl.use(session));
            case Request.SignalRSession(var signal, var to) -> done(() -> processControl.signal(to, signal));
            case Request.RunWorkspaceScript(var uid, var action) ->
                new Response.WorkspaceReport(processControl.runWorkspaceScript(uid, action));
            case Request.Children(var identity) -> new Response.FoundChildren(processControl.children(identity));
            case Request.EndChild(var identity, var connection) -> done(() -> processControl.end(identity, connection));
            case Request.CompareCopy(var identity) ->
                new Response.FoundChanges(processControl.changedOriginals(identity));
            case Request.Sweep(var identity, var directories) ->
                done(() -> processControl.sweep(identity, directories));
            case Request.CreateDirectories(var id, var home, var files) ->
                new Response.DirectoriesCreated(processControl.createDirectories(id, home, files));
            case Request.ReplaceFile(var id, var name, var text) ->
                done(() -> processControl.replaceFile(id, name, text));
            case Request.DeleteAllButLog(var id) -> done(() -> processControl.deleteAllButLog(id));
            case Request.AwaitHome(var home) -> done(() -> userFiles.awaitHome(home));
            case Request.Slurm(var user, var command) -> new Response.Slurm(processControl.runSlurm(user, command));
            case Request.StorageProblem() -> new Response.StorageProblem(userFiles.storageProblem());
            case Request.HungFiles() -> new Response.HungFiles(userFiles.hungFiles());
            case Request.PrepareSleep() -> done(this::prepareSleep);
            case Request.Sleep() -> done(() -> sleep(client));
            case Request.Engine() ->
                throw new IllegalStateException("internal error: a request for the container engine"
                        + " reached the wrong handler in the privileged starter");
        };
    }

    private void prepareSleep() throws IOException, LaunchException, InterruptedException {
        boolean isOnlyConnection = permits.tryAcquire(MAX_CONNECTIONS - 1, CLOSE_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        if (isOnlyConnection) permits.release(MAX_CONNECTIONS - 1);
        if (!isOnlyConnection || !processControl.isIdle() || !canWake.getAsBoolean())
            throw new LaunchException("the privileged starter must keep running");
    }

    private void sleep(SocketChannel client) throws IOException, LaunchException, InterruptedException {
        prepareSleep();
        StarterWire.writeResponse(client, new Response.Done());
        Runtime.getRuntime().halt(StarterCommand.SLEEP_STATUS);
    }

    private interface Action {
        void run() throws IOException, LaunchException, InterruptedException;
    }

    /// Runs an action that has no result, and reports its success.
    private static Response done(Action action) throws IOException, LaunchException, InterruptedException {
        action.run();
        return new Response.Done();
    }

    private interface StreamHandler {
        Response run(InputStream from, OutputStream to) throws IOException, InterruptedException;
    }

    /// Runs an operation that streams data to the client. The end-of-stream frame is sent even if the operation
    /// fails, because the client reads the error response only after that frame.
    private static Response stream(SocketChannel client, InactivityWatchdog watchdog, StreamHandler handler)
            throws IOException, InterruptedException {
        try {
            Response response =
                    handler.run(ChunkedBytes.input(client, watchdog), ChunkedBytes.output(client, watchdog));
            ChunkedBytes.end(client);
            return response;
        } catch (IOException failed) {
            ChunkedBytes.end(client);
            throw failed;
        }
    }

    /// Starts a session's process, unless the Carrel process that requested it has exited. A new Carrel process may
    /// already have scanned for running sessions, and would never find a session that starts after the scan.
    private SessionLeader start(ProcessSpec spec, Path home, SocketChannel client)
            throws IOException, LaunchException, InterruptedException {
        if (hasDisconnected(client))
            throw new LaunchException("the Carrel process that requested this session has disconnected");
        return processControl.start(spec, home);
    }

    /// On an overloaded machine, the client gives up on many measurements, and asks again in its next round.
    private Response measure(SessionLeader identity, SocketChannel client) throws IOException, LaunchException {
        if (hasDisconnected(client))
            throw new LaunchException("the Carrel process that requested this measurement has disconnected");
        return new Response.Measured(processControl.usage(identity));
    }

    /// A client sends nothing while it waits for a response.
    private static boolean hasDisconnected(SocketChannel client) throws IOException {
        client.configureBlocking(false);
        try {
            return client.read(ByteBuffer.allocate(1)) != 0;
        } catch (SocketException reset) {
            return true;
        } finally {
            client.configureBlocking(true);
        }
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            log.warn("could not close a connection reason={}", e.toString());
        }
    }

    @Override
    public void close() throws IOException {
        acceptor.stop();
        listener.close();
        Files.deleteIfExists(socket);
        lock.close();
        processControl.close();
    }
}
