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
import org.carrel.domain.user.Owner.Role;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.session.Begun;
import org.carrel.base.Cadence;
import org.carrel.session.ServiceStatus;
import org.carrel.session.ServiceStatus.State;
import org.carrel.cluster.view.View;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps those services running that this node's metadata names and those of which its settings say how many each node
/// has, and ends all others. There is nothing else to be told: what was written down before a crash is carried out
/// after it. A copy is a session like any other.
final class ServiceKeeper implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServiceKeeper.class);
    private static final Duration LOOK_EVERY = Duration.ofMillis(250);
    /// while this node has none; the metadata that names the first one is shown by a view
    private static final Duration REST = Duration.ofSeconds(5);

    private final Agent agent;
    private final MetadataFile metadata;
    private final AppCatalog appCatalog;
    private final Map<String, String> labels;
    private final Path logs;
    private final Map<SessionKey, ServiceCopy> copies = new ConcurrentHashMap<>();
    private final Thread thread;

    /// @param labels of this node
    /// @param logs   where the output of installations is kept
    ServiceKeeper(Agent agent, MetadataFile metadata, AppCatalog appCatalog, Map<String, String> labels, Path logs) {
        this.agent = agent;
        this.metadata = metadata;
        this.appCatalog = appCatalog;
        this.labels = Map.copyOf(labels);
        this.logs = logs;
        this.thread = Thread.ofVirtual().name("agent services").unstarted(this::run);
    }

    void open() {
        if (metadata.wasLost()) wantWhatRuns();
        thread.start();
    }

    /// What was written down is lost: then what runs is what is wanted.
    private void wantWhatRuns() {
        Set<AppId> running = new HashSet<>();
        for (SessionKey key : live(agent.current()).keySet()) if (!isOfEachNode(key.app())) running.add(key.app());
        if (running.isEmpty()) return;
        try {
            agent.change(ServiceMetadata.want(running));
            log.warn(
                    "this node's list of services was lost; Carrel rebuilt"
                            + " the list from the running services apps={}",
                    running);
        } catch (IOException e) {
            log.error("could not save the list of services apps={} cause=\"{}\"", running, e.toString());
        }
    }

    private void run() {
        Cadence cadence = new Cadence();
        try (Feed<View> views = agent.follow()) {
            while (!views.ended()) {
                try {
                    look();
                } catch (RuntimeException broken) {
                    log.error("could not check services", broken);
                }
                views.next(copies.isEmpty() ? cadence.pause(REST) : LOOK_EVERY);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void look() throws InterruptedException {
        View view = agent.current();
        Set<SessionKey> wanted = wanted();
        for (Session session : live(view).values())
            if (!wanted.contains(session.key()) && !(session.state() instanceof SessionState.Draining))
                agent.stop(session.id(), new End.Stopped("an administrator who removed this service replica"));
        forgetUnwanted();
        Map<SessionKey, Session> newest = newest(view);
        for (SessionKey key : wanted) {
            Optional<Session> session = Optional.ofNullable(newest.get(key));
            copies.computeIfAbsent(key, it -> new ServiceCopy(it, session, new OnThisNode()))
                    .step(session, appCatalog.find(key.app()));
        }
    }

    private Set<SessionKey> wanted() {
        Metadata notes = metadata.present();
        Set<SessionKey> wanted = new LinkedHashSet<>();
        for (AppId app : ServiceMetadata.wanted(notes)) wanted.add(ServiceKeys.of(app, agent.name()));
        for (AppCatalog.Entry entry : appCatalog.entries())
            for (int number = 1; number <= perNode(entry.app(), notes); number++)
                wanted.add(ServiceKeys.of(entry.app().id(), agent.name(), number));
        return wanted;
    }

    private int perNode(App app, Metadata notes) {
        if (ServiceMetadata.isOff(notes, app.id())) return 0;
        boolean hasLabels = labels.entrySet().containsAll(app.needs().entrySet());
        return hasLabels ? app.service().map(Service::perNode).orElse(0) : 0;
    }

    private boolean isOfEachNode(AppId app) {
        return appCatalog
                .find(app)
                .flatMap(entry -> entry.app().service())
                .filter(service -> service.perNode() > 0)
                .isPresent();
    }

    /// To be called whenever the metadata has changed, so that what is wanted again begins anew.
    void forgetUnwanted() {
        Set<SessionKey> gone = new HashSet<>(copies.keySet());
        gone.removeAll(wanted());
        for (SessionKey key : gone) Optional.ofNullable(copies.remove(key)).ifPresent(ServiceCopy::close);
    }

    private static Map<SessionKey, Session> live(View view) {
        return view.sessions().values().stream()
                .filter(session ->
                        session.owner().is(Role.SERVICE) && session.state().isLive())
                .collect(Collectors.toMap(Session::key, Function.identity(), (one, other) -> one));
    }

    /// The live session of each copy, else the one begun last.
    private static Map<SessionKey, Session> newest(View view) {
        Map<SessionKey, Session> newest = new HashMap<>();
        view.sessions().values().stream()
                .filter(session -> session.owner().is(Role.SERVICE))
                .sorted(Comparator.comparing(
                                (Session session) -> session.state().isLive())
                        .thenComparing(Session::since))
                .forEach(session -> newest.put(session.key(), session));
        return newest;
    }

    /// See `Node.service`.
    ServiceStatus look(AppId app, long from) {
        SessionKey first = ServiceKeys.of(app, agent.name());
        ServiceCopy copy = copies.get(first);
        if (copy != null) return copy.look(from);
        // not looked at yet, or not wanted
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
        thread.interrupt();
        copies.values().forEach(ServiceCopy::close);
        try {
            thread.join(Duration.ofSeconds(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class OnThisNode implements ServiceCopy.Node {
        @Override
        public Begun begin(SessionKey key) throws InterruptedException {
            return agent.begin(key, new RequestId("service-" + AgentParts.newId()));
        }

        @Override
        public boolean isInstalled(App app) {
            String digest = Installation.digest(app.service().orElseThrow().install());
            return ServiceMetadata.installed(metadata.present(), app.id())
                    .filter(digest::equals)
                    .isPresent();
        }

        @Override
        public void installed(App app, String digest) throws IOException {
            agent.change(ServiceMetadata.installed(app.id(), digest));
        }

        @Override
        public Installation install(App app) {
            return Installation.begin(app, app.service().orElseThrow().install(), logs);
        }
    }
}
