package org.carrel.feature.publishing;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Set;
import org.carrel.auth.identity.Identities;
import org.carrel.base.AlertSource;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.cluster.content.ArchiveLimit;
import org.carrel.cluster.content.ContentArea;
import org.carrel.cluster.content.SharedContent;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.trust.Role;
import org.carrel.config.Settings;
import org.carrel.domain.content.RetryPace;
import org.carrel.feature.publishing.api.PackageBuilder;
import org.carrel.feature.publishing.build.LocalToolchain;
import org.carrel.feature.publishing.connect.ConnectApi;
import org.carrel.feature.publishing.connect.ContentUrlHandler;
import org.carrel.feature.publishing.content.ApiDirectory;
import org.carrel.feature.publishing.content.ApiLoads;
import org.carrel.feature.publishing.content.ApiProcesses;
import org.carrel.feature.publishing.content.ContentAccess;
import org.carrel.feature.publishing.content.DocumentDirectory;
import org.carrel.feature.publishing.content.DocumentFiles;
import org.carrel.feature.publishing.details.MemoryResources;
import org.carrel.feature.publishing.details.OptionResources;
import org.carrel.feature.publishing.details.UploadedFileResources;
import org.carrel.feature.publishing.keys.ContentEnvironment;
import org.carrel.feature.publishing.keys.ContentKeyIdentities;
import org.carrel.feature.publishing.keys.IssuedKey;
import org.carrel.feature.publishing.keys.IssuedKeys;
import org.carrel.feature.publishing.keys.PublishedVariablesStep;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.outputs.LocalRuns;
import org.carrel.feature.publishing.outputs.OutputFiles;
import org.carrel.feature.publishing.outputs.Reports;
import org.carrel.feature.publishing.outputs.ReportsStartup;
import org.carrel.feature.publishing.runs.RunExecutor;
import org.carrel.feature.publishing.runs.RunStore;
import org.carrel.feature.publishing.scaling.ApiProcessResources;
import org.carrel.feature.publishing.scaling.GatewayScaling;
import org.carrel.feature.publishing.scaling.ProcessRanges;
import org.carrel.feature.publishing.scaling.ScalingLoop;
import org.carrel.feature.publishing.scaling.ScalingPeer;
import org.carrel.feature.publishing.schedules.ScheduleStartup;
import org.carrel.feature.publishing.service.AppDetailsStore;
import org.carrel.feature.publishing.service.BuildNodes;
import org.carrel.feature.publishing.service.BuildRunner;
import org.carrel.feature.publishing.service.Deployments;
import org.carrel.feature.publishing.service.EnvironmentBuilder;
import org.carrel.feature.publishing.service.ItemOptions;
import org.carrel.feature.publishing.service.ItemRights;
import org.carrel.feature.publishing.service.LiveDeployments;
import org.carrel.feature.publishing.service.LocalPublishService;
import org.carrel.feature.publishing.service.ObsoleteAppSessions;
import org.carrel.feature.publishing.service.OptionEditor;
import org.carrel.feature.publishing.service.PinRetention;
import org.carrel.feature.publishing.service.Pins;
import org.carrel.feature.publishing.service.PublicApps;
import org.carrel.feature.publishing.service.PublishPeers;
import org.carrel.feature.publishing.service.PublishService;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.feature.publishing.service.PublishedApps;
import org.carrel.feature.publishing.service.PublishedCatalog;
import org.carrel.feature.publishing.service.PublishedReleases;
import org.carrel.feature.publishing.service.Publishing;
import org.carrel.feature.publishing.service.PublishingReader;
import org.carrel.feature.publishing.service.ReleaseCleanup;
import org.carrel.feature.publishing.service.ReleaseFiles;
import org.carrel.feature.publishing.service.ReleaseInstaller;
import org.carrel.feature.publishing.service.SynchronousAppStore;
import org.carrel.feature.publishing.service.TrialStart;
import org.carrel.feature.publishing.service.UploadOnlyPublishService;
import org.carrel.feature.publishing.service.UploadedFiles;
import org.carrel.feature.publishing.visits.CallCounter;
import org.carrel.feature.publishing.visits.DailyCalls;
import org.carrel.feature.publishing.visits.DocumentVisits;
import org.carrel.feature.publishing.visits.VisitCounter;
import org.carrel.feature.publishing.visits.VisitReport;
import org.carrel.feature.publishing.visits.VisitResources;
import org.carrel.feature.publishing.web.PublishedMapper;
import org.carrel.feature.publishing.web.PublishedPages;
import org.carrel.feature.publishing.web.PublishedResources;
import org.carrel.server.ClusterServices;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.SessionServices;
import org.carrel.server.WebServices;
import org.carrel.server.host.StateDirectory;
import org.carrel.session.access.Documents;
import org.carrel.session.access.PathModeRule;
import org.carrel.session.access.PredecessorConnections;
import org.carrel.session.access.PublishedApis;
import org.carrel.session.agent.Agent;
import org.carrel.session.agent.steps.StartupStep;
import org.carrel.web.page.Tab;
import org.carrel.web.rest.Publishers;

/// Sets up publishing on one node in three steps:
/// * The constructor creates the catalog of published apps, which the agent needs.
/// * `attach` sets up builds, which need the agent.
/// * `start` sets up deployments, which need the cluster.
final class PublishingStartup implements Feature.Startup {
    private static final Duration CHECK_INTERVAL = Duration.ofHours(1);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    private final NodeContext node;
    private final Settings settings;
    private final PublishingRules rules;
    private final InstantSource time;
    private final PublishPeers others;
    private final ApiLoads loads = new ApiLoads();
    private final PublishedAppStore store;
    private final ItemOptions options;
    private final RunStore runs;
    private final ScheduleStartup schedules;
    private final SharedContent archives;
    private final AppDetailsStore details;
    private final UploadedFiles uploads;
    private final CallCounter calls;
    private final VisitCounter visits;
    private final PublicApps publicApps;
    private final LiveDeployments liveDeployments;
    private final PinRetention pinRetention;
    private final Pins pins;
    private final ProcessRanges processRanges;
    private final ReleaseFiles files;
    private final LocalToolchain toolchain;
    private final OutputFiles outputs;
    private final DocumentFiles documents;
    private final ReportsStartup reports;
    private final ReleaseInstaller installer;
    private final PublishedReleases releases;
    private final PublishedCatalog catalog;
    private final EnvironmentBuilder environments;
    private final ItemRights items;
    private final ContentEnvironment contentEnvironment;

    PublishingStartup(NodeContext node, PublishedAppStore store) throws IOException {
        this.node = node;
        settings = node.settings;
        time = node.time;
        rules = settings.of(PublishingReader.SECTION);
        others = new PublishPeers(node.content::peers);
        Path unpacked = StateDirectory.PUBLISHED.in(settings);
        this.store = store;
        options = new ItemOptions(store, node.store.map(ItemOptions.TYPE));
        runs = new RunStore(node.store.map(RunStore.TYPE));
        schedules = new ScheduleStartup(node, store, runs);
        archives = node.content.of(ContentArea.ARCHIVES);
        publicApps = new PublicApps(store, node.store.map(PublicApps.TYPE), options, rules.visitors());
        node.apps.configured.onReload(
                () -> publicApps.setSuspended(!RevisedRules.of(node).stillAllowsVisitors()));
        liveDeployments = new LiveDeployments(store, node.store);
        pinRetention = new PinRetention(store, node.store, options, archives);
        pins = new Pins(store, node.store.map(Pins.TYPE), pinRetention, options);
        details = new AppDetailsStore(node.store.map(AppDetailsStore.TYPE), store, archives);
        uploads = new UploadedFiles(store, details, archives, others);
        calls = node.closer.add(new CallCounter(store.attach(node.store.map(DailyCalls.TYPE)), time));
        visits = node.closer.add(new VisitCounter(store.attach(node.store.map(DocumentVisits.TYPE)), time));
        processRanges = new ProcessRanges(
                store.attach(node.store.map(ProcessRanges.TYPE)), rules.apis().maxProcesses());
        toolchain = LocalToolchain.open(
                node.apps.processLauncher, StateDirectory.AGENT.in(settings).resolve("builds"), unpacked, rules, time);
        files = new ReleaseFiles(unpacked, archives, rules.sizeBytes(), time);
        installer = node.closer.add(new ReleaseInstaller(archives, files, toolchain));
        releases = new PublishedReleases(new PublishedReleases.Parts(store, files, installer, others, runsSessions()));
        catalog = new PublishedCatalog(new PublishedCatalog.Parts(
                node.apps.catalog(),
                store,
                details,
                files,
                installer,
                toolchain,
                rules,
                node.users.directory::groupsOf,
                isPathMode()));
        node.apps.extendCatalog(catalog);
        items = new ItemRights(
                store,
                options,
                node.users.statuses,
                () -> rules.contentKeys() && RevisedRules.of(node).stillAllowsContentKeys());
        contentEnvironment = openContentKeys();
        environments = new EnvironmentBuilder(
                new EnvironmentBuilder.Parts(runsSessions(), archives, files, installer, others, rules, time));
        node.extensions.provide(PackageBuilder.class, environments);
        node.extensions.provide(ArchiveLimit.class, new ArchiveLimit(rules.sizeBytes()));
        node.extensions.provide(PathModeRule.class, catalog);
        outputs = new OutputFiles(new OutputFiles.Parts(store, runs, archives, files, toolchain.renderer(), others));
        documents = new DocumentFiles(installer, outputs);
        catalog.serveOutputs(outputs::of);
        catalog.showFailedRuns(runs::failedAt);
        reports = new ReportsStartup(node, new Reports(store, runs, outputs, isPathMode()));
        node.extensions.provide(AlertSource.class, store::activeAlerts);
        node.extensions.provide(AlertSource.class, releases);
        node.extensions.provide(AlertSource.class, environments.retained());
    }

    private ContentEnvironment openContentKeys() throws IOException {
        ReplicatedMap<IssuedKey> records = node.store.map(IssuedKey.TYPE);
        IssuedKeys keys = new IssuedKeys(records, settings.node().name(), store::find, InstantSource.system());
        store.onChange(keys::requestReview);
        ContentEnvironment environment =
                new ContentEnvironment(store, catalog, items, keys, schedules::zoneOf, node.localUrl);
        node.extensions.provide(StartupStep.class, new PublishedVariablesStep(environment));
        node.extensions.provide(
                Identities.class,
                new ContentKeyIdentities(node.users.auth.identities(), records, store, items, InstantSource.system()));
        return environment;
    }

    @Override
    public void attach(SessionServices sessions) throws IOException {
        if (settings.node().engine().isPresent()) {
            node.extensions.provide(PublishService.class, new UploadOnlyPublishService());
            return;
        }
        Agent agent = sessions.agent;
        TrialStart trial = new TrialStart(catalog, agent::start, agent, time);
        trial.stopLeftoverTrials(agent.current());
        Path journal = StateDirectory.AGENT.in(settings).resolve("runs");
        node.extensions.provide(
                RunExecutor.class,
                node.closer.add(LocalRuns.open(new LocalRuns.Parts(
                        journal,
                        toolchain.renderer(),
                        contentEnvironment,
                        store,
                        archives,
                        files,
                        installer,
                        others,
                        time,
                        agent.background()))));
        BuildRunner builds = new BuildRunner(new BuildRunner.Parts(
                settings.node().name(),
                archives,
                files,
                toolchain,
                trial,
                contentEnvironment,
                others,
                rules,
                time,
                agent.background()));
        node.extensions.provide(PublishService.class, new LocalPublishService(installer, node.closer.add(builds)));
        node.closer.add(contentEnvironment.keys()).start(agent, agent);
    }

    @Override
    public void start(RunningNode running) {
        Publishing publishing = serve(running.sessions().agent, running.cluster());
        schedules.start(running, publishing, new BuildNodes(others, runsSessions()), archives);
        WebServices web = running.web();
        PublishedPages pages = new PublishedPages(web.responses, web.links, web.passwords, publishing);
        node.extensions.provide(Publishers.class, pages);
        web.addPages(pages.routes());
        reports.addTo(web);
        web.addTab(Tab.main("published", 40).onlyFor(pages::isRelevantTo));
        PublishedMapper mapper = new PublishedMapper(publishing, node.apps.catalog(), details, runs);
        web.addRoutes(new UploadedFileResources(publishing, mapper, details, uploads, node.audit).routes());
        web.addRoutes(new MemoryResources(publishing, details, rules, running.cluster().views).routes());
        web.addRoutes(new OptionResources(new OptionEditor(publishing, store, options)).routes());
        web.addRoutes(new VisitResources(publishing, new VisitReport(web.history, calls, visits, time)).routes());
        web.addRoutes(new PublishedResources(publishing, mapper, node.users::canSignIn, node.users::all).routes());
        serveContent(web, publishing, scaleApis(running, publishing));
        web.addCompatibilityApi(
                ConnectApi::handles,
                _ -> new ConnectApi(publishing, processRanges, node.users.auth.identities(), InstantSource.system()));
    }

    private ApiProcesses scaleApis(RunningNode running, Publishing publishing) {
        PredecessorConnections predecessors = session ->
                node.extensions.all(PredecessorConnections.class).stream().anyMatch(it -> it.isConnectedTo(session));
        GatewayScaling gateway = new GatewayScaling(loads, predecessors, time);
        running.web()
                .addRoutes(new ApiProcessResources(publishing, processRanges, gateway, catalog, running.cluster().views)
                        .routes());
        if (running.cluster().isGateway()) {
            ScalingLoop loop = node.closer.add(new ScalingLoop(
                    new ScalingLoop.Parts(
                            store, catalog, processRanges, gateway, rules.apis().idle(), time),
                    running));
            node.extensions.provide(ScalingPeer.class, loop);
            loop.start();
        }
        return gateway;
    }

    private void serveContent(WebServices web, Publishing publishing, ApiProcesses processes) {
        ContentAccess access = new ContentAccess(store, pins, node.users.statuses, app -> calls.count(app.guid()));
        DocumentDirectory directory = new DocumentDirectory(new DocumentDirectory.Parts(
                store, catalog, access, node.users.statuses, outputs::of, documents, visits, web.history.views()));
        node.extensions.provide(Documents.class, directory);
        node.extensions.provide(
                PublishedApis.class, new ApiDirectory(access, loads, processes, options, directory::itemOf));
        web.addCompatibilityApi(
                ContentUrlHandler::handles,
                _ -> new ContentUrlHandler(
                        publishing, node.users.auth.identities(), InstantSource.system(), access, documents));
    }

    private Publishing serve(Agent agent, ClusterServices cluster) {
        keepContent(agent);
        ObsoleteAppSessions obsolete = new ObsoleteAppSessions(catalog, agent, agent);
        Loop changes = node.closer.add(Loop.of("published-changes", RETRY_INTERVAL, () -> {
            obsolete.run();
            pinRetention.tidy();
            return Trigger.after(store.tidy(cluster.isGateway()) ? CHECK_INTERVAL : RETRY_INTERVAL);
        }));
        store.onChange(changes::request);
        changes.start();
        SynchronousAppStore shared = new SynchronousAppStore(store, others);
        Deployments deployments = node.closer.add(new Deployments(new Deployments.Parts(
                settings.node().name(), runsSessions(), shared, liveDeployments, pinRetention, archives, rules, time)));
        if (cluster.isGateway()) {
            publicApps.closeUnlessAllowed(node.audit);
            deployments.resume();
        }
        return new PublishedApps(
                shared,
                catalog,
                publicApps,
                pins,
                items,
                archives,
                toolchain,
                deployments,
                cluster.sessions,
                new PublishedApps.Policy(
                        rules, who -> RevisedRules.of(node).mayStillPublish(who), cluster::isGateway, isPathMode()),
                node.audit,
                time);
    }

    private void keepContent(Agent agent) {
        releases.addTo(archives);
        environments.retained().addTo(archives);
        uploads.start();
        outputs.start();
        archives.add(
                "unpacked-releases",
                RetryPace.STEADY,
                new ReleaseCleanup(
                        releases, environments.retained(), archives, files, installer, () -> directoriesInUse(agent)));
    }

    private Set<Path> directoriesInUse(Agent agent) {
        Set<Path> used = new HashSet<>(agent.appDirectoriesInUse());
        used.addAll(environments.directoriesUsedBy(agent.current().sessions().values()));
        return used;
    }

    private boolean runsSessions() {
        return settings.node().roles().contains(Role.AGENT);
    }

    private boolean isPathMode() {
        return settings.http().contentDomain().isEmpty();
    }
}
