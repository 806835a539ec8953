package org.carrel.server;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.carrel.base.Closer;
import org.carrel.base.audit.Audit;
import org.carrel.config.Configuration;
import org.carrel.config.LiveAppCatalog;
import org.carrel.config.Settings;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.NodeAppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.ContentHost;
import org.carrel.launch.Launcher;
import org.carrel.launch.process.ProcessLauncher;
import org.carrel.server.host.StateDirectory;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.session.agent.source.DownloadingAppCatalog;

/// Opens the launchers and the catalog of apps.
public final class AppServices {
    public final KindRegistry kinds;
    public final ProcessLauncher processLauncher;
    /// The apps in the settings file and in the apps directory.
    public final LiveAppCatalog configured;
    final List<Launcher> launchers;
    public final DownloadingAppCatalog sources;
    final BackgroundQueue background = new BackgroundQueue();
    final LocalAppReadiness readiness;
    private final Addresses fixedAddresses;
    private final Optional<ContentHost> contentHost;
    private volatile BooleanSupplier hasOlderGateway = () -> false;
    private final Optional<String> engineName;
    private AppCatalog catalog;

    AppServices(
            Settings settings,
            Configuration configuration,
            KindRegistry kinds,
            ProcessLauncher processLauncher,
            Optional<EngineProvider> engine,
            UserServices users,
            Audit audit,
            InstantSource time,
            Closer closer)
            throws IOException {
        this.kinds = kinds;
        readiness = new LocalAppReadiness(app -> !kinds.missingPackages(app).isEmpty(), time);
        engineName = settings.node().engine();
        this.processLauncher = processLauncher;
        SettingsMapping mapping = new SettingsMapping(settings);
        fixedAddresses = mapping.addresses();
        contentHost =
                settings.http().contentHost().map(name -> new ContentHost(name, mapping.portalHost(), kinds.editors()));
        processLauncher.identifyUsersWith(users.registry);
        launchers = LauncherRegistry.open(processLauncher, engine, settings, time, closer);
        configured = closer.add(LiveAppCatalog.open(
                configuration, settings, this::findProblem, users.directory::groupsOf, time, audit));
        // A node with an engine downloads no sources, because `prepare` would run an app's code beside Carrel.
        sources = closer.add(DownloadingAppCatalog.open(
                engineName.isPresent() ? List::of : configured,
                processLauncher,
                this::findProblem,
                settings.node().labels(),
                settings.storage().sharedHomes().map(_ -> settings.node().name()),
                StateDirectory.AGENT.in(settings),
                background));
        catalog = engineName.isPresent() ? configured : sources;
    }

    /// Skips an app with another engine than this node's, because only other nodes run that app.
    private Optional<String> findProblem(App app) {
        return app.engine().equals(engineName) ? kinds.findProblem(app, launchers) : Optional.empty();
    }

    /// Returns the part of [#catalog()] that this node runs itself.
    AppCatalog nodeCatalog() {
        return new NodeAppCatalog(catalog, engineName);
    }

    /// Returns whether this node or any app has an engine.
    boolean hasEngines() {
        return engineName.isPresent() || configured.hasEngineApps();
    }

    /// Returns a capability of the first launcher that offers it.
    <T> Optional<T> launcherCapability(Class<T> type) {
        return launchers.stream().flatMap(it -> it.capability(type).stream()).findFirst();
    }

    /// Returns the catalog of all apps. A feature can extend the catalog when it opens, so the result reflects only
    /// the features that have already opened.
    public AppCatalog catalog() {
        return catalog;
    }

    /// Replaces [#catalog()] with a catalog that wraps it. Call this only from `Feature.open`.
    public void extendCatalog(AppCatalog wrapper) {
        catalog = wrapper;
    }

    /// Returns the web addresses that Carrel currently serves. They change when services are added or removed.
    public Addresses addresses() {
        Addresses addresses = fixedAddresses.with(configured.services());
        if (contentHost.isEmpty()) return addresses;
        ContentHost host = contentHost.get();
        // COMPAT(0.17.0): An older gateway rejects the name. This gateway still accepts it, so that a certificate can
        // be validated.
        return addresses.with(
                hasOlderGateway.getAsBoolean() ? new ContentHost(host.name(), host.portal(), Set.of()) : host);
    }

    /// Keeps editors in path mode while the condition is true.
    void suspendContentHostWhile(BooleanSupplier hasOlderGateway) {
        this.hasOlderGateway = hasOlderGateway;
    }
}
