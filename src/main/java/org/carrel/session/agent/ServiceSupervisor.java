package org.carrel.session.agent;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.carrel.base.Cadence;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.cluster.ServiceStatus;
import org.carrel.cluster.ServiceStatus.State;
import org.carrel.cluster.view.View;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Service;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.node.ServiceMetadata;
import org.carrel.domain.session.End;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.session.StartResult;
import org.carrel.session.agent.state.AgentContext;
import org.carrel.session.agent.storage.MetadataFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps this node's service replicas running, and stops the replicas that are no longer wanted. Each replica is an
/// ordinary session.
///
/// A service is wanted if the node's metadata lists the service, or if the service's settings specify a number of
/// replicas per node. Both sources are on disk, so they still apply after a crash.
final class ServiceSupervisor implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServiceSupervisor.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    /// The interval between checks while this node has no services. Adding a service to the node's metadata
    /// triggers an earlier check.
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);

    private final Agent agent;
    private final MetadataFile metadata;
    private final AppCatalog appCatalog;
    private final Map<String, String> labels;
    private final Path logs;
    private final Map<SessionKey, ServiceReplicaRunner> replicas = new ConcurrentHashMap<>();
    private final Feed<View> updates;
    private final Loop loop = Loop.of("agent services", CHECK_INTERVAL, this::runRound);
    private final Cadence cadence = new Cadence();

    /// @param labels this node's labels
    /// @param logs the directory for the output of install commands
    ServiceSupervisor(
            Agent agent, MetadataFile metadata, AppCatalog appCatalog, Map<String, String> labels, Path logs) {
        this.agent = agent;
        this.metadata = metadata;
        this.appCatalog = appCatalog;
        this.labels = Map.copyOf(labels);
        this.logs = logs;
        this.updates = agent.followSessions();
    }

    void open() {
        if (metadata.wasLost()) restoreFromRunningServices();
        loop.start();
    }

    /// Records in the node's metadata that the currently running services should keep running. Called after the
    /// metadata has been lost.
    private void restoreFromRunningServices() {
        Set<AppId> running = new HashSet<>();
        for (SessionKey key : live(agent.current()).keySet()) if (!runsOnEveryNode(key.app())) running.add(key.app());
        if (running.isEmpty()) return;
        try {
            agent.change(ServiceMetadata.enable(running));
            log.warn(
                    "this node's list of services was lost; Carrel rebuilt"
                            + " the list from the running services apps={}",
                    running);
        } catch (IOException e) {
            log.error("could not save the list of services apps={} cause=\"{}\"", running, e.toString());
        }
    }

    private Trigger runRound() throws InterruptedException {
        check();
        return updates.trigger(replicas.isEmpty() ? cadence.pause(IDLE_INTERVAL) : CHECK_INTERVAL);
    }

    private void check() throws InterruptedException {
        View view = agent.current();
        Set<SessionKey> wanted = wanted();
        for (Session session : live(view).values())
            if (!wanted.contains(session.key()) && !(session.state() instanceof SessionState.Draining))
                agent.stop(session.id(), new End.Stopped("an administrator who removed this service replica"));
        forgetUnwanted();
        Map<SessionKey, Session> newest = newest(view);
        for (SessionKey key : wanted) {
            Optional<Session> session = Optional.ofNullable(newest.get(key));
            replicas.computeIfAbsent(key, it -> new ServiceReplicaRunner(it, session, new LocalReplicaNode()))
                    .step(session, appCatalog.find(key.app()));
        }
    }

    private Set<SessionKey> wanted() {
        Metadata nodeMetadata = metadata.current();
        Set<SessionKey> wanted = new LinkedHashSet<>();
        for (AppId app : ServiceMetadata.enabledApps(nodeMetadata)) wanted.add(ServiceKeys.of(app, agent.name()));
        for (AppCatalog.Entry entry : appCatalog.entries())
            for (int number = 1; number <= perNode(entry.app(), nodeMetadata); number++)
                wanted.add(ServiceKeys.of(entry.app().id(), agent.name(), number));
        return wanted;
    }

    private int perNode(App app, Metadata nodeMetadata) {
        if (ServiceMetadata.isOff(nodeMetadata, app.id())) return 0;
        boolean hasLabels = labels.entrySet().containsAll(app.needs().entrySet());
        return hasLabels ? app.service().map(Service::perNode).orElse(0) : 0;
    }

    private boolean runsOnEveryNode(AppId app) {
        return appCatalog
                .find(app)
                .flatMap(entry -> entry.app().service())
                .filter(service -> service.perNode() > 0)
                .isPresent();
    }

    /// Discards the state of replicas that are no longer wanted. Call this method after every metadata change, so
    /// that a service that is enabled again starts with fresh state.
    void forgetUnwanted() {
        Set<SessionKey> gone = new HashSet<>(replicas.keySet());
        gone.removeAll(wanted());
        for (SessionKey key : gone) Optional.ofNullable(replicas.remove(key)).ifPresent(ServiceReplicaRunner::close);
    }

    private static Map<SessionKey, Session> live(View view) {
        return view.table()
                .services()
                .filter(session ->
                        ServiceKeys.isReplica(session.key()) && session.state().isLive())
                .collect(Collectors.toMap(Session::key, Function.identity(), (one, other) -> one));
    }

    /// Returns each replica's live session or, if there is none, its most recently started session.
    private static Map<SessionKey, Session> newest(View view) {
        Map<SessionKey, Session> newest = new HashMap<>();
        view.table()
                .services()
                .filter(session -> ServiceKeys.isReplica(session.key()))
                .sorted(Comparator.comparing(
                                (Session session) -> session.state().isLive())
                        .thenComparing(Session::since))
                .forEach(session -> newest.put(session.key(), session));
        return newest;
    }

    /// Returns the status of a service on this node. See `Node.service`.
    ServiceStatus check(AppId app, long from) {
        SessionKey first = ServiceKeys.of(app, agent.name());
        ServiceReplicaRunner replica = replicas.get(first);
        if (replica != null) return replica.status(from);
        // The service is not wanted or has not been checked yet.
        boolean wanted = wanted().contains(first);
        Optional<Session> left = Optional.ofNullable(live(agent.current()).get(first));
        return new ServiceStatus(state(wanted, left), "", left.map(Session::id), List.of(), from);
    }

    private static State state(boolean wanted, Optional<Session> live) {
        if (!wanted) return live.isPresent() ? State.STOPPING : State.OFF;
        return live.filter(session -> session.state() instanceof SessionState.Ready)
                        .isPresent()
                ? State.READY
                : State.STARTING;
    }

    @Override
    public void close() {
        loop.stop();
        replicas.values().forEach(ServiceReplicaRunner::close);
        loop.close();
        updates.close();
    }

    private final class LocalReplicaNode implements ServiceReplicaRunner.Node {
        @Override
        public StartResult start(SessionKey key) throws InterruptedException {
            return agent.start(key, new RequestId("service-" + AgentContext.newId()));
        }

        @Override
        public boolean isInstalled(App app) {
            String digest =
                    ServiceInstallation.digest(app.service().orElseThrow().install());
            return ServiceMetadata.installed(metadata.current(), app.id())
                    .filter(digest::equals)
                    .isPresent();
        }

        @Override
        public void markInstalled(App app, String digest) throws IOException {
            agent.change(ServiceMetadata.installed(app.id(), digest));
        }

        @Override
        public ServiceInstallation install(App app) {
            return ServiceInstallation.start(app, app.service().orElseThrow().install(), logs, agent.background());
        }
    }
}
