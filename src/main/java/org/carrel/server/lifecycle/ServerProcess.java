package org.carrel.server.lifecycle;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.carrel.base.LoopFailures;
import org.carrel.base.ProgramVersion;
import org.carrel.base.Threads;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.config.Configuration;
import org.carrel.config.RevisionStartup;
import org.carrel.config.Settings;
import org.carrel.domain.session.End;
import org.carrel.domain.text.Message;
import org.carrel.gateway.exchange.GatewayHandoff;
import org.carrel.gateway.restart.ControlSocket;
import org.carrel.gateway.restart.HandedConnection;
import org.carrel.gateway.restart.HandoverMessage.Me;
import org.carrel.gateway.restart.ListeningSocket;
import org.carrel.gateway.restart.Successor;
import org.carrel.launch.Launcher;
import org.carrel.peer.legacy.LegacyBridge;
import org.carrel.server.ClusterServices;
import org.carrel.server.FeatureSet;
import org.carrel.server.KindRegistry;
import org.carrel.server.PrivilegedStartup;
import org.carrel.server.RootPreloader;
import org.carrel.server.Server;
import org.carrel.server.host.HeapTrimmer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a server from startup until a signal stops it or a new process takes over.
public final class ServerProcess {
    private static final Logger log = LoggerFactory.getLogger(ServerProcess.class);
    private static final int MAX_REOPEN_ATTEMPTS = 60;
    private static final Duration SESSION_STOP_TIMEOUT = Duration.ofSeconds(20);
    /// COMPAT(0.10.0): Versions before 0.17 give their successor 120 seconds for all of its preparation.
    private static final Duration WARM_UP_BUDGET = Duration.ofSeconds(45);

    /// Hooks that let a command customize the server's startup and shutdown.
    public interface Lifecycle {
        /// Called before the server opens and before root privileges are dropped. The privileged starter is
        /// still initializing at this time.
        default void opening() throws IOException, InterruptedException {}

        default Path uids(Settings settings) {
            return PrivilegedStartup.uids(settings);
        }

        void opened(Server server);

        void closing(Server server) throws InterruptedException;
    }

    public static final Lifecycle KEEPING_SESSIONS = new Lifecycle() {
        @Override
        public void opened(Server server) {
            System.out.println("Carrel is at " + server.publicAddress());
        }

        @Override
        public void closing(Server server) {
            // Sessions keep running, and the next start adopts them.
        }
    };

    /// Returns the hooks for an environment in which sessions cannot outlive this process, such as a container.
    ///
    /// At shutdown, the node refuses new sessions, waits for TCP clients to finish, and then stops all sessions
    /// gracefully. If no sessions remain, the node leaves its cluster.
    public static Lifecycle endingSessions() {
        return new Lifecycle() {
            @Override
            public void opened(Server server) {
                KEEPING_SESSIONS.opened(server);
            }

            @Override
            public void closing(Server server) throws InterruptedException {
                server.agent().stopAcceptingSessions();
                server.awaitIdleFronts(server.settings().operations().drain());
                int remaining = server.agent()
                        .stopAll(
                                new End.Stopped(Message.of("end.shutdown", "stopped by the end of this node")),
                                SESSION_STOP_TIMEOUT);
                if (remaining > 0)
                    log.warn(
                            "some sessions did not stop before the timeout still_running={} timeout_s={}",
                            remaining,
                            SESSION_STOP_TIMEOUT.toSeconds());
            }
        };
    }

    private final FeatureSet features;
    private final Optional<RootPreloader> preloader;
    /// The settings from the node's own file, which are the only ones that root may act on.
    private final Settings settings;
    private final RevisionStartup revisions;
    private final KindRegistry kinds;
    private final Lifecycle lifecycle;
    /// The requests to stop the server. An element holds the process that wants to take over. An empty element
    /// stands for a shutdown signal.
    private final BlockingQueue<Optional<Successor>> stopRequests = new LinkedBlockingQueue<>();

    private volatile @Nullable Server current;

    /// @param preloader the privileged setup that is already running; empty if this process is not running as root
    public ServerProcess(
            FeatureSet features,
            Optional<RootPreloader> preloader,
            Settings settings,
            Configuration configuration,
            KindRegistry kinds,
            Lifecycle lifecycle) {
        this.features = features;
        this.preloader = preloader;
        this.settings = settings;
        this.revisions = new RevisionStartup(configuration, settings);
        this.kinds = kinds;
        this.lifecycle = lifecycle;
    }

    /// Runs the server until this process receives SIGTERM or SIGINT, or until a new process takes over. In the
    /// second case, the remaining requests finish first.
    /// @param warmUpTask runs before this process takes over from an old process, so that clients do not wait for
    ///     the warm-up
    /// @return the exit status
    public int run(Me me, TakeOver from, Runnable warmUpTask) throws IOException, StartException, InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        Thread hook = new Thread(() -> {
            stopRequests.add(Optional.empty());
            Threads.runUntilInterrupted(done::await); // The JVM exits as soon as its shutdown hooks return.
        });
        List<ListeningSocket> listening = StartupChecks.bindPrivilegedPorts(settings, from.listeners());
        try (var _ = LoopFailures.openScope();
                PrivilegedStartup launchers = PrivilegedStartup.start(preloader, settings, lifecycle.uids(settings));
                HeapTrimmer _ = HeapTrimmer.start()) {
            lifecycle.opening();
            Optional<ClusterKey> clusterKey = ClusterServices.loadKey(settings);
            kinds.readAsRoot(settings.catalog().apps());
            launchers.dropRootPrivileges(settings, features);
            if (from.hasPredecessor()) {
                StartupChecks.checkUsersFile(settings.signIn().usersFile());
                warmUp(launchers, warmUpTask);
            }
            from.receive();
            Server server = open(launchers, clusterKey, listening);
            listening.forEach(ListeningSocket::close);
            current = server;
            Runtime.getRuntime().addShutdownHook(hook);
            if (from.hasPredecessor()) from.complete(server);
            else {
                server.accept();
                lifecycle.opened(server);
            }
            Optional<ControlSocket> control = openControlSocket(me);
            try {
                serve(server, launchers, clusterKey, control);
            } finally {
                control.ifPresent(ControlSocket::close);
            }
        } finally {
            done.countDown();
        }
        return 0;
    }

    /// Opens the server with the effective settings. Each attempt gets its own copies of the sockets.
    private Server open(PrivilegedStartup launchers, Optional<ClusterKey> clusterKey, List<ListeningSocket> sockets)
            throws IOException {
        return revisions.open((effective, source) -> {
            List<ListeningSocket> copies = new ArrayList<>();
            for (ListeningSocket socket : sockets) copies.add(socket.duplicate());
            return new Server(features, effective, source, kinds, launchers, clusterKey, copies);
        });
    }

    /// Runs the code that is slow on first use, before any client has to wait for it.
    private static void warmUp(PrivilegedStartup launchers, Runnable warmUpTask)
            throws IOException, InterruptedException {
        try (Launcher launcher = launchers.launcher()) {
            launcher.scan();
        }
        // A late warm-up finishes in the background. An interrupt could fail the initialization of a class for good.
        if (!Threads.startDaemon("warm-up", warmUpTask::run).join(WARM_UP_BUDGET))
            TakeOver.print("the warm-up is taking more than " + WARM_UP_BUDGET.toSeconds()
                    + " seconds; continuing without it");
    }

    private Optional<ControlSocket> openControlSocket(Me me) {
        try {
            return Optional.of(ControlSocket.open(
                    TakeOver.controlSocket(settings),
                    me,
                    this::listeners,
                    successor -> stopRequests.add(Optional.of(successor))));
        } catch (IOException | IllegalArgumentException failure) {
            log.warn(
                    "`carrel upgrade` will not work, because the control socket could not be opened cause=\"{}\"",
                    failure.toString());
            return Optional.empty();
        }
    }

    private List<ListeningSocket> listeners(boolean includePeerPort) throws IOException {
        Server now = current;
        if (now == null) throw new IOException("Carrel is still starting");
        List<ListeningSocket> all = new ArrayList<>(now.gateway().duplicateListeners());
        if (includePeerPort) all.addAll(now.peerListeners());
        return all;
    }

    private void serve(
            Server first, PrivilegedStartup launchers, Optional<ClusterKey> clusterKey, Optional<ControlSocket> control)
            throws IOException, InterruptedException {
        Server server = first;
        while (true) {
            Optional<Successor> next = stopRequests.take();
            if (next.isEmpty()) {
                try (Server last = server) {
                    lifecycle.closing(last);
                }
                return;
            }
            try (Successor successor = next.get()) {
                Optional<HotRestart> started = startHotRestart(server, successor);
                if (started.isEmpty()) continue;
                HotRestart hotRestart = started.get();
                Server oldServer = server;
                if (hotRestart.handOverTo(successor)) {
                    control.ifPresent(ControlSocket::close);
                    drainAfterHandoff(oldServer, hotRestart.departure(), successor);
                    return;
                }
                server = rollBack(oldServer, hotRestart, launchers, clusterKey);
            }
        }
    }

    private static Optional<HotRestart> startHotRestart(Server server, Successor successor)
            throws InterruptedException {
        // COMPAT(c597d6f5): A successor without the replicated store must not take over.
        if (LegacyBridge.predatesStore(successor.version())) {
            successor.refuse("version " + successor.version() + " cannot read the users, tokens and apps that version "
                    + ProgramVersion.current().number() + " has stored. Nothing was changed. To downgrade,"
                    + " restore a backup that was made before the upgrade");
            return Optional.empty();
        }
        try {
            return Optional.of(HotRestart.start(server, successor.takesPeerPort()));
        } catch (IOException impossible) {
            successor.refuse(String.valueOf(impossible.getMessage()));
            return Optional.empty();
        }
    }

    private void drainAfterHandoff(Server server, GatewayHandoff handoff, Successor successor)
            throws InterruptedException {
        int remaining = handoff.connections() + server.sessionStreams();
        System.out.println("carrel: process " + successor.pid() + " took over"
                + (remaining == 0 ? "" : "; this process will exit after finishing " + remaining + " requests"));
        new RetiredGateway(handoff, server::sessionStreams, RetiredGateway.Receiver.of(successor))
                .run(server.settings().operations().upgradeDrain(), this::isShutdownRequested);
        server.closeAfterHandoff();
    }

    private boolean isShutdownRequested() {
        return stopRequests.stream().anyMatch(Optional::isEmpty);
    }

    /// Reopens the server after a failed hot restart. If reopening fails, this method retries, because the cause
    /// may be transient and clients are still waiting.
    private Server reopen(HotRestart hotRestart, PrivilegedStartup launchers, Optional<ClusterKey> clusterKey)
            throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                return open(launchers, clusterKey, hotRestart.listeners());
            } catch (IOException failed) {
                if (tries == MAX_REOPEN_ATTEMPTS) throw failed;
                log.error(
                        "could not resume serving requests after a failed hot"
                                + " restart (Carrel will try again) attempts={} cause=\"{}\"",
                        tries,
                        failed.getMessage());
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }

    /// Rolls back a hot restart in which the new process failed during the handover.
    private Server rollBack(
            Server oldServer, HotRestart hotRestart, PrivilegedStartup launchers, Optional<ClusterKey> clusterKey)
            throws IOException, InterruptedException {
        Server server = reopen(hotRestart, launchers, clusterKey);
        current = server;
        hotRestart.listeners().forEach(ListeningSocket::close);
        server.accept();
        for (HandedConnection handedConnection : hotRestart.retainedConnections())
            server.gateway().adopt(handedConnection);
        RetiredGateway rest = new RetiredGateway(
                hotRestart.departure(),
                oldServer::sessionStreams,
                RetiredGateway.Receiver.of(server.gateway(), PredecessorSessionLeases.attachTo(server)));
        Thread.ofPlatform().daemon().name("lingering").start(() -> {
            try {
                Threads.runUntilInterrupted(
                        () -> rest.run(oldServer.settings().operations().upgradeDrain(), this::isShutdownRequested));
            } finally {
                oldServer.closeAfterHandoff();
            }
        });
        log.info(
                "the hot restart was rolled back connections={}",
                hotRestart.retainedConnections().size());
        return server;
    }
}
