package org.carrel.server.command;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Closer;
import org.carrel.base.DelayedExit;
import org.carrel.base.ProgramVersion;
import org.carrel.base.http.Feed;
import org.carrel.base.http.RequestId;
import org.carrel.config.Settings;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.Excerpts;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.app.Selection;
import org.carrel.domain.app.StartMode;
import org.carrel.domain.session.End;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;
import org.carrel.launch.Launcher;
import org.carrel.launch.admin.TrialHost;
import org.carrel.launch.docker.DockerLauncher;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.server.KindRegistry;
import org.carrel.session.Progress;
import org.carrel.session.StartResult;
import org.carrel.session.agent.Agent;
import org.carrel.session.agent.state.AgentSettings;

/// Implements `carrel check --start`. A temporary agent plans, launches, probes and stops the session, exactly as the
/// server's agent would.
record AppTrial(Settings settings, KindRegistry kinds, TrialHost host, DelayedExit exit) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    /// How long the app may take to stop gracefully before it is killed.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private static final int MAX_LINE_LENGTH = 1000;

    /// Returns why only a server can start the app, if so.
    static Optional<String> obstacle(App app) {
        if (app.runsOnEngine()) return Optional.of("it runs on an engine");
        if (app.attachment().isPresent()) return Optional.of("its RStudio Server needs a real user's account");
        if (app.program().source().isPresent()) return Optional.of("only the server downloads its `source`");
        if (app.service().filter(it -> !it.install().isEmpty()).isPresent())
            return Optional.of("only the server runs its `install` command");
        if (app.withSelection(Selection.NONE).demand().gpus() > 0)
            return Optional.of("only the server knows which GPU is free");
        if (app.launching().container().stream()
                .flatMap(it -> it.volumes().stream())
                .anyMatch(Container.Volume::isPersonal)) return Optional.of("it mounts a real user's volume");
        return Optional.empty();
    }

    /// @return the reason why the app did not become ready, with the end of its log
    Optional<String> run(App app) throws IOException, InterruptedException {
        exit.throwIfRequested();
        try (Closer closer = new Closer()) {
            Agent agent = openAgent(app, closer);
            SessionKey key = new SessionKey(TrialHost.USER, app.id(), SessionKey.DEFAULT_NAME);
            return switch (agent.start(key, new RequestId("check"))) {
                case StartResult.Granted(var session) -> {
                    closer.add(() -> stop(agent, session.id()));
                    yield awaitReady(closer.add(agent.watch(session.id())));
                }
                case StartResult.Impossible(var reason) -> Optional.of(reason.text());
                case StartResult.Full(var shortage, var _) -> Optional.of(shortage.text());
                case StartResult.Existing _, StartResult.Waiting _, StartResult.Limited _, StartResult.Draining _ ->
                    throw new IllegalStateException("a new agent has no sessions, queue or quotas");
            };
        }
    }

    private Agent openAgent(App app, Closer closer) throws IOException {
        ProcessLauncher processes = closer.add(ProcessLauncher.of(host.directories(), host.openControl()));
        Launcher launcher = app.runsInContainer()
                ? closer.add(
                        new DockerLauncher(processes, settings.node().docker().login()))
                : processes;
        closer.add(() -> {
            for (Launcher.Found left : launcher.scan()) launcher.clean(left.id(), left.handle());
        });
        var entry = new AppCatalog.Entry(
                asSingleSession(app), kinds.findProblem(app, List.of(launcher)).map(Message::plain));
        AgentSettings own = AgentSettings.of(
                settings.node().name(),
                ProgramVersion.current().toString(),
                host.directory().resolve("agent"),
                host.directories().run(),
                // The cap of an overcommitted node is a cgroup that would outlive the trial.
                settings.node().capacity().withOvercommit(false),
                processes.isolation());
        return closer.add(
                Agent.open(own, () -> List.of(entry), List.of(launcher), kinds.kinds(), InstantSource.system()));
    }

    /// Replicas, fork parents and shared processes would be additional sessions.
    private static App asSingleSession(App app) {
        Hosting hosting = app.launching().hosting();
        boolean hasWorkingCopy = hosting.workingCopy() && app.service().isEmpty();
        return app.withoutService()
                .withAudience(Audience.EVERYBODY)
                .withLaunching(app.launching()
                        .withStartMode(StartMode.ORDINARY)
                        .withSeats(1)
                        .with(new Hosting(hosting.storage(), hasWorkingCopy, hosting.wholeQuery())));
    }

    /// The agent enforces the app's `start-timeout`.
    private Optional<String> awaitReady(Feed<Progress> feed) throws InterruptedException {
        while (!feed.ended()) {
            exit.throwIfRequested();
            Optional<Progress> progress = feed.next(POLL_INTERVAL);
            if (progress.filter(it -> it.stage() == Progress.Stage.READY).isPresent()) return Optional.empty();
            Optional<End> end = progress.flatMap(Progress::end);
            if (end.isPresent()) return end.map(AppTrial::describe);
        }
        return Optional.of("no reason was reported");
    }

    private static String describe(End end) {
        List<String> log = switch (end) {
            case End.Failed failed -> failed.lastLines();
            case End.Exited exited -> exited.lastLines();
            case End.Stopped _, End.Idle _, End.Lost _ -> List.of();
        };
        return Stream.concat(Stream.of(end.sentence()), log.stream())
                .map(line -> Excerpts.printable(line, MAX_LINE_LENGTH))
                .collect(Collectors.joining("\n    "));
    }

    private static void stop(Agent agent, SessionId id) throws InterruptedException {
        agent.stop(id, new End.Stopped(TrialHost.USER.value()));
        long startNanos = System.nanoTime();
        while (agent.current().session(id).filter(it -> it.state().isLive()).isPresent()
                && System.nanoTime() - startNanos < STOP_TIMEOUT.toNanos()) Thread.sleep(POLL_INTERVAL);
    }
}
