package org.carrel.launch.process;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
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
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import jdk.net.ExtendedSocketOptions;
import org.carrel.domain.Require;
import org.carrel.launch.EngineGate;
import org.carrel.launch.LaunchException;
import org.carrel.launch.process.SessionDirectory.FileOwner;
import org.carrel.launch.process.StarterWords.Ask;
import org.carrel.launch.process.StarterWords.Told;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The privileged part: listens on a socket that only the unprivileged part of Carrel can open, and does what
/// `ProcessControl` can do, no more. It believes nothing it is sent: users get their uid from its own file, paths
/// are made here from ids, and a process is touched only if its uid is one that sessions run with and its identity
/// agrees, or if it is a genuine `rsession` of a person's account (`RSessions`).
///
/// One thread for each connection, at most `MOST_CONNECTIONS`; each has `PATIENCE`. Platform threads: what one of them
/// does may hang in the kernel, and the others go on.
final class Starter implements AutoCloseable {
    static final int MOST_CONNECTIONS = 128;
    static final Duration PATIENCE = Duration.ofSeconds(150);
    /// Who finds all connections taken waits here; the kernel keeps `net.core.somaxconn` at most.
    private static final int BACKLOG = 4096;

    private static final Logger log = LoggerFactory.getLogger(Starter.class);

    private final LocalProcessControl hands;
    private final StartsLock lock;
    private final ServerSocketChannel listener;
    private final Path socket;
    private final UserPrincipal allowed;
    private final Semaphore room = new Semaphore(MOST_CONNECTIONS);
    private final ScheduledExecutorService watch = Executors.newSingleThreadScheduledExecutor(
            task -> Thread.ofPlatform().daemon().name("starter-watch").unstarted(task));

    private Starter(
            LocalProcessControl hands,
            StartsLock lock,
            ServerSocketChannel listener,
            Path socket,
            UserPrincipal allowed) {
        this.hands = hands;
        this.lock = lock;
        this.listener = listener;
        this.socket = socket;
        this.allowed = allowed;
    }

    /// @param socket  in a directory where only root can write
    /// @param lock    one file for all starters of these directories
    /// @param gateway who may connect, and nobody else
    static Starter listen(LocalProcessControl hands, Path lock, Path socket, FileOwner gateway) throws IOException {
        // takes the place of a killed starter's: whoever waits there sees no moment without a socket
        Path fresh = socket.resolveSibling(socket.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        listener.bind(UnixDomainSocketAddress.of(fresh), BACKLOG);
        Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-------"));
        gateway.take(fresh);
        Files.move(fresh, socket, StandardCopyOption.ATOMIC_MOVE);
        Starter starter = new Starter(
                hands, StartsLock.open(lock), listener, socket, Files.getOwner(socket, LinkOption.NOFOLLOW_LINKS));
        Thread.ofPlatform().daemon().name("starter-accept").start(starter::accept);
        return starter;
    }

    private void accept() {
        while (listener.isOpen()) {
            try {
                room.acquireUninterruptibly();
                SocketChannel channel = listener.accept();
                Thread.ofPlatform().daemon().name("starter-ask").start(() -> {
                    try {
                        serve(channel);
                    } finally {
                        room.release();
                    }
                });
            } catch (ClosedChannelException e) {
                return;
            } catch (IOException e) {
                log.error("privileged starter could not accept a connection because={}", e.toString());
                return;
            }
        }
    }

    private void serve(SocketChannel channel) {
        try (channel;
                Patience patience = new Patience(watch, PATIENCE, () -> close(channel))) {
            UserPrincipal peer =
                    channel.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
            if (!peer.equals(allowed)) {
                log.warn("privileged starter refused a connection from an unauthorized user peer={}", peer.getName());
                return;
            }
            boolean first = true;
            while (serveQuestion(channel, patience, first)) {
                first = false;
                patience.heard();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            log.warn("privileged starter lost a connection because={}", e.toString());
        }
    }

    /// @return whether another may follow: behind a measurement, see `SharedLine`
    private boolean serveQuestion(SocketChannel channel, Patience patience, boolean first)
            throws IOException, InterruptedException {
        Told told;
        try {
            Ask ask = StarterWire.asked(channel);
            if (ask instanceof Ask.Engine) {
                EngineGate.pass(channel, hands.engineSocket(), Uids::isOurs, hands::isPersons, patience::heard);
                return false;
            }
            told = answer(ask, channel, patience);
        } catch (LaunchException e) {
            told = new Told.Refused(String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            if (!first && e instanceof EOFException) return false;
            log.warn("privileged starter could not handle a request because={}", e.toString());
            told = new Told.Failed(String.valueOf(e.getMessage()));
        }
        StarterWire.tell(channel, told);
        return told instanceof Told.Used;
    }

    private Told answer(Ask ask, SocketChannel asker, Patience patience)
            throws IOException, LaunchException, InterruptedException {
        return switch (ask) {
            case Ask.Start(var job) -> {
                // before the lock: files that hang hold up no other start
                Path home = hands.userFiles().home(job);
                yield new Told.Began(lock.starting(() -> start(job, home, asker)));
            }
            case Ask.Send(var signal, var to) -> {
                hands.signal(to, signal);
                yield new Told.Done();
            }
            case Ask.Settle(var identity) -> {
                hands.settle(identity);
                yield new Told.Done();
            }
            case Ask.Measure(var identity) -> new Told.Used(hands.usage(identity));
            case Ask.Scan() -> new Told.Found(lock.<List<Identity>, IOException>looking(hands::scan));
            case Ask.Clean(var identity) -> {
                hands.clean(identity);
                yield new Told.Done();
            }
            case Ask.Forget(var id) -> {
                hands.forget(id);
                yield new Told.Done();
            }
            case Ask.Homes() -> new Told.FoundHomes(hands.userFiles().present());
            case Ask.Pack(var user, var inUse) ->
                talk(asker, patience, (from, to) -> {
                    if (inUse) return new Told.Packed(hands.userFiles().packInUse(user, to));
                    hands.userFiles().pack(user, to);
                    return new Told.Done();
                });
            case Ask.Unpack(var user) -> {
                StarterWire.tell(asker, new Told.Done());
                hands.userFiles().unpack(user, ChunkedBytes.input(asker, patience));
                yield new Told.Done();
            }
            case Ask.SetAside(var user) -> {
                hands.userFiles().setAside(user);
                yield new Told.Done();
            }
            case Ask.ServeCopy(var copy, var user) ->
                talk(asker, patience, (from, to) -> {
                    hands.userFiles().serve(copy, user, from, to);
                    return new Told.Done();
                });
            case Ask.ReceiveReplica(var user, var label, var bytesPerSecond) ->
                talk(asker, patience, (from, to) -> {
                    hands.userFiles().receive(user, label, bytesPerSecond, from, to);
                    return new Told.Done();
                });
            case Ask.ReceiveBeside(var user, var folder, var bytesPerSecond) ->
                talk(
                        asker,
                        patience,
                        (from, to) -> new Told.Folder(
                                hands.userFiles().receiveBeside(user, folder, bytesPerSecond, from, to)));
            case Ask.RestoreReplica(var user) -> {
                hands.userFiles().restore(user);
                yield new Told.Done();
            }
            case Ask.PruneReplica(var user, var isObsolete, var now) -> {
                hands.userFiles().prune(user, isObsolete, now);
                yield new Told.Done();
            }
            case Ask.Copies() -> new Told.FoundCopies(hands.userFiles().all());
            case Ask.FindCopy(var user, var kind) ->
                new Told.FoundCopies(List.of(hands.userFiles().find(user, kind)));
            case Ask.Relabel(var copy, var label) ->
                new Told.Changed(hands.userFiles().relabel(copy, label));
            case Ask.Hold(var copy, var isAccountGone) ->
                new Told.Changed(hands.userFiles().hold(copy, isAccountGone));
            case Ask.BringBack(var held, var user, var account, var folder) ->
                new Told.Folder(hands.userFiles().bringBack(held, user, account, folder));
            case Ask.RSessions() -> new Told.FoundR(hands.rsessions());
            case Ask.Whereabouts() -> new Told.FoundAt(hands.whereabouts());
            case Ask.MeasureR(var session) -> new Told.UsedR(hands.use(session));
            case Ask.SendR(var signal, var to) -> {
                hands.signal(to, signal);
                yield new Told.Done();
            }
            case Ask.Children(var identity) -> new Told.FoundChildren(hands.children(identity));
            case Ask.EndChild(var identity, var connection) -> {
                hands.end(identity, connection);
                yield new Told.Done();
            }
            case Ask.Sweep(var identity, var directories) -> {
                hands.sweep(identity, directories);
                yield new Told.Done();
            }
            case Ask.Furnish(var id, var home, var files) -> new Told.Furnished(hands.furnish(id, home, files));
            case Ask.ReplaceFile(var id, var name, var text) -> {
                hands.replaceFile(id, name, text);
                yield new Told.Done();
            }
            case Ask.Empty(var id) -> {
                hands.empty(id);
                yield new Told.Done();
            }
            case Ask.AwaitHome(var home) -> {
                hands.userFiles().awaitHome(home);
                yield new Told.Done();
            }
            case Ask.HungFiles() -> new Told.HungFiles(hands.userFiles().hungFiles());
            case Ask.Engine() ->
                throw new IllegalStateException("internal error: a request for the container engine"
                        + " reached the wrong handler in the privileged starter");
        };
    }

    private interface Talk {
        Told over(InputStream from, OutputStream to) throws IOException, InterruptedException;
    }

    /// The frames are ended in any case: what went wrong is said behind them.
    private static Told talk(SocketChannel asker, Patience patience, Talk talk)
            throws IOException, InterruptedException {
        try {
            Told told = talk.over(ChunkedBytes.input(asker, patience), ChunkedBytes.output(asker, patience));
            ChunkedBytes.end(asker);
            return told;
        } catch (IOException failed) {
            ChunkedBytes.end(asker);
            throw failed;
        }
    }

    /// Nothing for an asker who has died meanwhile: its successor has looked what runs, and would never find it.
    private Identity start(Job job, Path home, SocketChannel asker)
            throws IOException, LaunchException, InterruptedException {
        asker.configureBlocking(false);
        int heard = asker.read(ByteBuffer.allocate(1));
        asker.configureBlocking(true);
        if (heard != 0) throw new LaunchException("the Carrel process that requested this session has disconnected");
        return hands.start(job, home);
    }

    private static void close(SocketChannel channel) {
        try {
            channel.close();
        } catch (IOException e) {
            log.warn("could not close a connection because={}", e.toString());
        }
    }

    /// A link put anywhere above by somebody else would be followed with root's rights.
    /// @throws IllegalArgumentException naming the directory that others may change
    static void requireOnlyRootWrites(Path directory) throws IOException {
        Path path = directory.toRealPath();
        while (path != null) {
            int owner = (int) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
            int mode = (int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS);
            boolean sticky = (mode & 01000) != 0;
            Require.require(
                    owner == 0 && ((mode & 022) == 0 || sticky),
                    path + " must be owned by root and writable only by root, because"
                            + " the privileged starter keeps files in this directory; run `"
                            + (owner == 0 ? "chmod 755 " : "chown root ") + path + "`, or use another directory");
            path = path.getParent();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        watch.shutdownNow();
        Files.deleteIfExists(socket);
        lock.close();
        hands.close();
    }
}
