package org.carrel.feature.fronts.service;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.identity.ClientLogins;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.app.Service;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState.Ready;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.launch.root.host.Directories;
import org.carrel.peer.transport.ConnectionLimiters;
import org.carrel.session.agent.Agent;
import org.carrel.session.agent.state.AgentSettings;
import org.carrel.session.agent.state.SteadyClock;
import org.carrel.session.kind.RserveDriver;
import org.carrel.support.Await;
import org.carrel.support.FreePort;

/// A minimal node that runs real Rserve servers behind a TCP front.
final class RserveFrontFixture implements AutoCloseable {
    static final AppId ENGINE = new AppId("engine");

    /// A user who may connect from any address with a valid credential.
    static final UserId ADA = new UserId("ada");

    final Agent agent;
    final Fronts fronts;
    final ChildProcessSupervisor children;
    final AppCatalog appCatalog;
    private final ConnectionLimiters connectionLimiters = new ConnectionLimiters();
    private final List<Fronts> others = new ArrayList<>();
    private final RserveDriver kind = new RserveDriver();
    private final Path run;
    private final ProcessLauncher launcher;
    private volatile App app;

    /// Starts the node.
    /// @param perNode the number of Rserve replicas
    RserveFrontFixture(Path state, int perNode, FrontRules rules) throws Exception {
        this(
                state,
                perNode,
                rules,
                new Fronts.ClientAuthentication(new NoLogins(), UserStatuses.NONE, Optional.empty()));
    }

    private static final class NoLogins implements ClientLogins {
        @Override
        public Optional<Login> byToken(String token) {
            return Optional.empty();
        }

        @Override
        public Optional<Login> byCertificate(UserId named, Instant issued) {
            return Optional.empty();
        }
    }

    RserveFrontFixture(Path state, int perNode, FrontRules rules, Fronts.ClientAuthentication locks) throws Exception {
        run = Files.createTempDirectory(Path.of("/tmp"), "cr");
        launcher = ProcessLauncher.ofOneUid(Directories.below(state, run));
        app = app(kind, perNode, rules);
        appCatalog =
                () -> List.of(new AppCatalog.Entry(app, kind.startProblem(app).map(Message::plain)));
        AgentSettings settings = AgentSettings.of(
                new NodeName("n1"),
                "test",
                state.resolve("agent"),
                run,
                new Capacity(new Resources(4000, 8L << 30), 10, 2),
                launcher.isolation());
        agent = Agent.open(
                settings, appCatalog, List.of(launcher), List.of(kind), SteadyClock.from(InstantSource.system()));
        children = new ChildProcessSupervisor(agent, appCatalog, connectionLimiters.clients()::bySocketInode);
        fronts = new Fronts(
                appCatalog, _ -> true, agent, agent, connectionLimiters, Optional.empty(), locks, (id, counts) -> {});
        fronts.open();
        Await.until("all Rserves are ready", Duration.ofSeconds(60), () -> ready().size() == perNode);
    }

    /// Opens the front of another simulated gateway for the same replicas.
    /// @return the address of the new front
    InetSocketAddress openAnotherFront(FrontRules like) throws IOException {
        FrontRules rules = new FrontRules(
                FreePort.next(),
                like.allow(),
                like.connections(),
                like.perClient(),
                like.waiting(),
                like.queueTimeout(),
                like.idle(),
                like.maxLife(),
                like.stall(),
                like.grace(),
                Optional.empty(),
                Optional.empty());
        App same = app(kind, 1, rules);
        Fronts other = new Fronts(
                () -> List.of(new AppCatalog.Entry(same, kind.startProblem(same).map(Message::plain))),
                _ -> true,
                agent,
                agent,
                connectionLimiters,
                Optional.empty(),
                new Fronts.ClientAuthentication(new NoLogins(), UserStatuses.NONE, Optional.empty()),
                (id, counts) -> {});
        other.open();
        others.add(other);
        return other.address(ENGINE).orElseThrow();
    }

    private static App app(RserveDriver kind, int perNode, FrontRules rules) {
        return new App(
                        ENGINE,
                        kind.id(),
                        "Engine",
                        "",
                        Optional.empty(),
                        List.of(),
                        Map.of(),
                        new Resources(100, 2L << 30),
                        new Audience(Set.of(ADA), Set.of("analysts")),
                        IdlePolicy.NEVER,
                        Duration.ofSeconds(60))
                .asService(new Service(List.of(), false, List.of(), false, perNode, Optional.of(rules)));
    }

    static FrontRules rules() throws IOException {
        return new FrontRules(
                FreePort.next(),
                List.of(),
                FrontRules.DEFAULT_CONNECTIONS,
                FrontRules.DEFAULT_WAITING,
                FrontRules.DEFAULT_QUEUE_TIMEOUT,
                FrontRules.DEFAULT_IDLE,
                FrontRules.DEFAULT_MAX_LIFE);
    }

    /// Counts the per-connection working directories of all replicas.
    long workDirectories() throws IOException {
        long many = 0;
        for (Session session : ready()) {
            Path work = launcher.directory(session.id()).resolve("tmp/rserve");
            if (!Files.isDirectory(work)) continue;
            try (var all = Files.list(work)) {
                many += all.count();
            }
        }
        return many;
    }

    InetSocketAddress address() {
        return fronts.address(ENGINE).orElseThrow();
    }

    FrontCounts counts() {
        return fronts.counts(ENGINE);
    }

    List<Session> ready() {
        return agent.current().sessions().values().stream()
                .filter(session -> session.state() instanceof Ready)
                .toList();
    }

    @Override
    public void close() throws IOException {
        others.forEach(Fronts::close);
        fronts.close();
        children.close();
        agent.close();
        for (var found : launcher.scan()) launcher.clean(found.id(), found.handle());
        launcher.close();
        try (var left = Files.walk(run)) {
            for (Path path : left.sorted(Comparator.reverseOrder()).toList()) Files.deleteIfExists(path);
        }
    }
}
