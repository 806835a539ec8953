package org.carrel.server;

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
import org.carrel.base.ProgramVersion;
import org.carrel.config.Configuration;
import org.carrel.config.Settings;
import org.carrel.domain.session.End;
import org.carrel.gateway.Departure;
import org.carrel.gateway.restart.ControlSocket;
import org.carrel.gateway.restart.HandedConnection;
import org.carrel.gateway.restart.Listening;
import org.carrel.gateway.restart.Message.Me;
import org.carrel.gateway.restart.Successor;
import org.carrel.launch.Launcher;
import org.carrel.cluster.legacy.LegacyBridge;
import org.carrel.cluster.trust.ClusterKey;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A server from its opening to the signal that ends it, or to the successor that takes its place.
public final class ServerProcess {
    private static final Logger log = LoggerFactory.getLogger(ServerProcess.class);
    private static final int BACK_TRIES = 60;
    private static final Duration FAREWELL = Duration.ofSeconds(20);

    /// What a kind of run does before it is open, says when it is, and does before it closes.
    public interface Manner {
        /// With the rights this program was started with; the starter comes up meanwhile.
        default void opening() throws IOException, InterruptedException {}

        default Path uids(Settings settings) {
            return Launchers.uids(settings);
        }

        void opened(Server server);

        void closing(Server server) throws InterruptedException;
    }

    public static final Manner LEAVING_SESSIONS = new Manner() {
        @Override
        public void opened(Server server) {
            System.out.println("Carrel is at " + server.publicAddress());
        }

        @Override
        public void closing(Server server) {
            // sessions go on; the next start adopts them
        }
    };

    /// Where nothing outlives this program: nobody new comes, who is served may finish, and then the sessions end here
    /// rather than by a kill. A node without sessions takes leave of its cluster.
    public static Manner endingSessions(Duration drain) {
        return new Manner() {
            @Override
            public void opened(Server server) {
                LEAVING_SESSIONS.opened(server);
            }

            @Override
            public void closing(Server server) throws InterruptedException {
                server.agent().takeNoMore();
                server.awaitQuietFronts(drain);
                int left = server.agent().stopAll(new End.Stopped("the end of this node"), FAREWELL);
                if (left > 0)
                    log.warn(
                            "some sessions did not stop before the timeout still_running={} timeout_s={}",
                            left,
                            FAREWELL.toSeconds());
            }
        };
    }

    private final Optional<RootAhead> ahead;
    private final Settings settings;
    private final Configuration configuration;
    private final KindRegistry plugIns;
    private final Manner manner;
    /// a successor, or nobody: the signal to end
    private final BlockingQueue<Optional<Successor>> asked = new LinkedBlockingQueue<>();

    private volatile @Nullable Server present;

    /// @param ahead begun by this program; empty without root
    public ServerProcess(
            Optional<RootAhead> ahead,
            Settings settings,
            Configuration configuration,
            KindRegistry plugIns,
            Manner manner) {
        this.ahead = ahead;
        this.settings = settings;
        this.configuration = configuration;
        this.plugIns = plugIns;
        this.manner = manner;
    }

    /// Blocks until TERM or INT, or until a successor has taken over and everything here has ended.
    /// @param rehearsal of one that takes over, before anybody waits for it
    /// @return exit status
    public int until(Me me, TakeOver from, Runnable rehearsal)
            throws IOException, StartException, InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        Thread hook = new Thread(() -> {
            asked.add(Optional.empty());
            try {
                done.await(); // the JVM ends when its hooks have ended
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        List<Listening> listening = StartupChecks.forRoot(settings, from.listeners());
        try (Launchers launchers = Launchers.begin(ahead, settings, manner.uids(settings));
                SpareMemory _ = SpareMemory.begin()) {
            manner.opening();
            Optional<ClusterKey> clusterKey = ClusterServices.key(settings);
            plugIns.readAsRoot(settings.apps());
            launchers.giveUpRoot(settings);
            if (from.isReal()) {
                StartupChecks.users(settings.usersFile());
                rehearse(launchers, rehearsal);
            }
            from.receive();
            Server server = Server.open(settings, configuration, plugIns, launchers, clusterKey, listening);
            present = server;
            Runtime.getRuntime().addShutdownHook(hook);
            if (from.isReal()) from.begin(server);
            else {
                server.accept();
                manner.opened(server);
            }
            Optional<ControlSocket> control = control(me);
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

    /// What is slow the first time is done once before anybody waits for it.
    private static void rehearse(Launchers launchers, Runnable rehearsal) throws IOException {
        try (Launcher launcher = launchers.launcher()) {
            launcher.scan();
        }
        rehearsal.run();
    }

    private Optional<ControlSocket> control(Me me) {
        try {
            return Optional.of(ControlSocket.open(
                    TakeOver.controlSocket(settings),
                    me,
                    this::listeners,
                    successor -> asked.add(Optional.of(successor))));
        } catch (IOException | IllegalArgumentException without) {
            log.warn(
                    "`carrel upgrade` will not work, because the control socket could not be opened cause=\"{}\"",
                    without.toString());
            return Optional.empty();
        }
    }

    private List<Listening> listeners(boolean door) throws IOException {
        Server now = present;
        if (now == null) throw new IOException("Carrel is still starting");
        List<Listening> all = new ArrayList<>(now.gateway().duplicates());
        if (door) all.addAll(now.doorListening());
        return all;
    }

    private void serve(
            Server first, Launchers launchers, Optional<ClusterKey> clusterKey, Optional<ControlSocket> control)
            throws IOException, InterruptedException {
        Server server = first;
        while (true) {
            Optional<Successor> next = asked.take();
            if (next.isEmpty()) {
                try (Server last = server) {
                    manner.closing(last);
                }
                return;
            }
            try (Successor successor = next.get()) {
                Optional<HotRestart> begun = begin(server, successor);
                if (begun.isEmpty()) continue;
                HotRestart hotRestart = begun.get();
                Server left = server;
                if (hotRestart.to(successor)) {
                    control.ifPresent(ControlSocket::close);
                    leave(left, hotRestart.departure(), successor);
                    return;
                }
                server = again(left, hotRestart, launchers, clusterKey);
            }
        }
    }

    private static Optional<HotRestart> begin(Server server, Successor successor) throws InterruptedException {
        if (LegacyBridge.predatesStore(successor.version())) {
            successor.refuse("version " + successor.version() + " cannot read the users, tokens and apps that version "
                    + ProgramVersion.current().number() + " has stored. Nothing was changed. To downgrade,"
                    + " restore a backup that was made before the upgrade");
            return Optional.empty();
        }
        try {
            return Optional.of(HotRestart.begin(server, successor.takesDoor()));
        } catch (IOException impossible) {
            successor.refuse(String.valueOf(impossible.getMessage()));
            return Optional.empty();
        }
    }

    private void leave(Server server, Departure departure, Successor successor) throws InterruptedException {
        int left = departure.connections() + server.sessionStreams();
        System.out.println("carrel: process " + successor.pid() + " took over"
                + (left == 0 ? "" : "; this process will exit after finishing " + left + " requests"));
        new RetiredGateway(departure, server::sessionStreams, RetiredGateway.Heir.of(successor))
                .run(settings.upgradeDrain(), this::isToEnd);
        server.closeRest();
    }

    private boolean isToEnd() {
        return asked.stream().anyMatch(Optional::isEmpty);
    }

    /// Whoever is connected waits meanwhile, so what stands in the way for a moment is waited for.
    private Server open(HotRestart hotRestart, Launchers launchers, Optional<ClusterKey> clusterKey)
            throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            List<Listening> listening = new ArrayList<>();
            for (Listening kept : hotRestart.listeners()) listening.add(kept.duplicate());
            try {
                return Server.open(settings, configuration, plugIns, launchers, clusterKey, listening);
            } catch (IOException failed) {
                if (tries == BACK_TRIES) throw failed;
                log.error(
                        "could not resume serving requests after a failed hot"
                                + " restart (Carrel will try again) attempts={} cause=\"{}\"",
                        tries,
                        failed.getMessage());
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }

    /// The successor failed with the place half given: it is taken back.
    private Server again(Server left, HotRestart hotRestart, Launchers launchers, Optional<ClusterKey> clusterKey)
            throws IOException, InterruptedException {
        Server server = open(hotRestart, launchers, clusterKey);
        present = server;
        hotRestart.listeners().forEach(Listening::close);
        server.accept();
        for (HandedConnection handedConnection : hotRestart.parcels())
            server.gateway().adopt(handedConnection);
        RetiredGateway rest = new RetiredGateway(
                hotRestart.departure(),
                left::sessionStreams,
                RetiredGateway.Heir.of(server.gateway(), new RetiredSessions(server.agent())));
        Thread.ofPlatform().daemon().name("lingering").start(() -> {
            try {
                rest.run(settings.upgradeDrain(), this::isToEnd);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            left.closeRest();
        });
        log.info(
                "the hot restart was rolled back connections={}",
                hotRestart.parcels().size());
        return server;
    }
}
