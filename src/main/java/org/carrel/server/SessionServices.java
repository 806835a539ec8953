package org.carrel.server;

import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import org.carrel.base.Closer;
import org.carrel.cluster.AllowedOptions;
import org.carrel.launch.engine.EngineChoices;
import org.carrel.launch.engine.OptionSearch;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.metrics.Metrics;
import org.carrel.server.metrics.SessionMetricsRecorder;
import org.carrel.session.Authors;
import org.carrel.session.Homes;
import org.carrel.session.SessionExtras;
import org.carrel.session.agent.Agent;
import org.carrel.session.agent.PageErrorMonitor;
import org.carrel.session.agent.steps.LaunchExtensions;
import org.carrel.session.agent.steps.NamedUsers;
import org.carrel.session.agent.steps.StartupStep;
import org.carrel.session.agent.steps.UserNamesStep;
import org.carrel.session.agent.stop.SessionLogArchive;
import org.carrel.session.history.SessionAuditor;
import org.carrel.session.history.SessionHistory;
import org.carrel.session.placement.GrantStore;
import org.carrel.session.placement.PlacementCallHandler;

/// Opens the agent and the components that observe this node's sessions. When the agent opens, it adopts the sessions
/// that are already running.
public final class SessionServices {
    /// The time just before the agent opened.
    public final Instant openedAt;
    public final Agent agent;
    public final Metrics metrics;
    public final Homes homes;
    final PageErrorStore pageErrors;
    final SessionLogArchive endedLogs;
    final SessionHistory history;
    public final PlacementCallHandler placementHandler;
    final GrantStore grants;

    SessionServices(NodeContext node) throws IOException {
        InstantSource time = node.time;
        Closer closer = node.closer;
        SettingsMapping settingsMapping = new SettingsMapping(node.settings);
        SessionExtras withProxy = SessionProxy.of(node.settings.sessions().httpProxy(), System.getenv())
                .addTo(node.extensions.find(SessionExtras.class).orElse(SessionExtras.NONE));
        SessionExtras extras = new EditorVariables(node.settings.sessions(), node.apps.kinds).addTo(withProxy);
        // The lookup needs the cluster, which opens after the agent.
        Authors authors =
                user -> node.extensions.find(Authors.class).orElse(Authors.NONE).of(user);
        node.extensions.provide(StartupStep.class, new UserNamesStep(node.extensions.all(NamedUsers.class)));
        openedAt = time.instant();
        agent = closer.add(Agent.open(
                settingsMapping.agent(node.apps.processLauncher),
                node.apps.nodeCatalog(),
                node.apps.launchers,
                node.apps.kinds.kinds(),
                time,
                new LaunchExtensions(
                        node.users.tokenProviders.addTo(extras), authors, node.extensions.all(StartupStep.class)),
                node.users.statuses,
                node.apps.background));
        node.apps.sources.enableCleanup(agent::appDirectoriesInUse);
        pageErrors = new PageErrorStore(node.store);
        closer.add(new PageErrorMonitor(agent, pageErrors::report, time));
        metrics = closer.add(new Metrics(agent));
        closer.add(new SessionMetricsRecorder(agent, metrics, time));
        closer.add(new SessionAuditor(agent, node.audit, agent.startedAt()));
        endedLogs = closer.add(new SessionLogArchive(
                agent, agent::log, agent.writtenFiles()::deleteBefore, settingsMapping.endedLogs(), time));
        history = closer.add(
                new SessionHistory(agent, StateDirectory.historyFile(node.settings), node.users.statuses, time));
        if (!agent.adoptedJobs().isEmpty()) history.addEnded(agent.adoptedJobs());
        metrics.counter(
                "carrel.audit.entries", "Number of entries written to the audit log", Map.of(), node.audit::written);
        metrics.counter(
                "carrel.audit.lost",
                "Number of audit entries that went to Carrel's main"
                        + " log because the audit log could not be written",
                Map.of(),
                node.audit::lost);

        if (node.settings.node().engine().isPresent())
            node.extensions.provide(
                    AllowedOptions.class,
                    new OptionSearch(node.apps.catalog(), node.apps.launcherCapability(EngineChoices.class)));
        homes = node.extensions.find(Homes.class).orElse(Homes.SHARED);
        placementHandler = new PlacementCallHandler(node.settings.node().name(), agent, homes, time);
        placementHandler.findPastJobsWith(history::findJob);
        grants = new GrantStore(node.store.map(GrantStore.TYPE), node.users.registry);
    }
}
