package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Digests;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.ForwardingAppCatalog;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.app.Hosting;
import org.carrel.domain.app.Launching;
import org.carrel.domain.app.Listing;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.ServiceKeys;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.TrialSessionKeys;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Deployment;
import org.carrel.feature.publishing.model.Output;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.model.SessionMemory;
import org.carrel.session.access.PathModeRule;

/// An app catalog that combines the apps from the settings file with the published apps. If two apps have the same
/// name, the app from the settings file wins.
///
/// The session name selects the version of a published app:
/// * A name such as `version-3` selects an owner's preview.
/// * A name from `TrialSessionKeys` selects a release that a build is testing.
/// * A name from `Output.sessionName` selects one output of a scheduled run.
/// * Any other name selects the live version.
///
/// If this node cannot run a published app, another node may still be able to. The catalog therefore reports such a
/// problem only for sessions that would start on this node.
public final class PublishedCatalog extends ForwardingAppCatalog implements PathModeRule {
    public static final Message OWNERS_ONLY = Message.of(
            "preview.owners-only", "only the app's owners can choose a version; open the app from the portal");
    public static final Message NO_VERSION = Message.of(
            "preview.not-found",
            "this version does not exist or was not built; see the app's page for the available versions");
    public static final Message NO_OUTPUT =
            Message.plain("this output is no longer available; open the report from the portal");
    public static final Pattern PREVIEW = Pattern.compile(AppVersion.PREVIEW_PREFIX + "[0-9]+");

    /// Names the directory that `pages.pl` serves if it exists.
    private static final String OUTPUT_VARIABLE = "CARREL_OUTPUT";
    private static final int FINGERPRINT_BYTES = 6;

    private final Parts parts;
    private final Map<SessionKey, Trial> trials = new ConcurrentHashMap<>();
    private volatile Function<PublishedApp, List<Output>> outputs = _ -> List.of();
    private volatile Function<PublishedApp, Optional<Instant>> failedRuns = _ -> Optional.empty();
    private volatile Index index = new Index(PublishedAppStore.Snapshot.NONE, Map.of(), Map.of());
    private volatile Names names = new Names(Set.of(), index, Set.of());

    /// @param groups returns a user's current groups without blocking
    /// @param pathMode whether all sessions share the portal's web origin
    public record Parts(
            AppCatalog ofSettings,
            PublishedAppStore store,
            AppDetailsStore details,
            ReleaseFiles files,
            ReleaseInstaller installer,
            Toolchain toolchain,
            PublishingRules rules,
            Function<Owner, Set<String>> groups,
            boolean pathMode) {}

    /// The catalog entries of the published apps, which are rebuilt when an app or an account changes.
    /// @param claims the app at each address, or the last deleted app if the address is unused
    private record Index(
            PublishedAppStore.Snapshot source, Map<AppId, PublishedApp> claims, Map<AppId, Entry> entries) {}

    /// The cached set of all app IDs, which is rebuilt when the settings or the published apps change.
    private record Names(Set<AppId> ofSettings, Index index, Set<AppId> all) {}

    private record Trial(PublishedApp app, int version, Release release) {}

    public PublishedCatalog(Parts parts) {
        super(parts.ofSettings());
        this.parts = parts;
    }

    /// @param source returns an app's outputs without blocking
    public void serveOutputs(Function<PublishedApp, List<Output>> source) {
        outputs = source;
    }

    public void showFailedRuns(Function<PublishedApp, Optional<Instant>> source) {
        failedRuns = source;
    }

    @Override
    public Optional<Listing> listing(AppId id) {
        return claim(id).flatMap(app -> app.defaultVersion().map(version -> listing(app, version)));
    }

    private Listing listing(PublishedApp app, AppVersion version) {
        Instant updated = outputs.apply(app).stream()
                .filter(it -> it.isOfLiveVersion(app))
                .map(Output::at)
                .max(Instant::compareTo)
                .orElse(version.at());
        return new Listing(
                version.type(),
                app.owners().stream().map(UserId::value).sorted().toList(),
                updated);
    }

    @Override
    public Optional<Instant> runFailedAt(AppId id) {
        return claim(id).flatMap(failedRuns);
    }

    private Index index() {
        PublishedAppStore.Snapshot source = parts.store().snapshot();
        Index last = index;
        if (last.source() == source) return last;
        Map<AppId, PublishedApp> claims = new LinkedHashMap<>();
        for (PublishedApp app : source.byGuid().values())
            claims.merge(app.app(), app, (older, newer) -> older.deleted() ? newer : older);
        Map<AppId, Entry> entries = new LinkedHashMap<>();
        claims.forEach((id, app) -> defaultRelease(app)
                .ifPresent(release -> entries.put(id, new Entry(app(app, release), Optional.empty()))));
        Index made = new Index(source, claims, entries);
        index = made;
        return made;
    }

    private static Optional<Release> defaultRelease(PublishedApp app) {
        return app.defaultVersion().flatMap(AppVersion::release);
    }

    /// Returns the app definition for a release. Whether the sessions use the app's storage depends on
    /// `defaultRelease`, even for a preview of another release. The reason is that the scheduler knows only the
    /// default release when it selects a node.
    private App app(PublishedApp app, Release release) {
        Hosting hosting = Hosting.of(defaultRelease(app).orElse(release).runtime());
        return app(app, release, hosting.storage());
    }

    private App app(PublishedApp app, Release release, boolean hasStorage) {
        Hosting wanted = Hosting.of(release.runtime());
        Path directory = parts.files().app(release);
        Toolchain.Command command =
                parts.toolchain().command(release, directory, parts.files().library(release));
        Resources defaultDemand = parts.rules().sessions().demand();
        SessionMemory allowed = SessionMemory.of(parts.rules(), parts.details().memoryLimit(app.guid()));
        long memory = Math.min(allowed.reservedBytes(), command.memoryBytes().orElse(Long.MAX_VALUE));
        boolean runsCode = command.memoryBytes().isEmpty();
        boolean guaranteesMemory = parts.rules().sessions().guaranteesMemory() || memory > defaultDemand.memoryBytes();
        Launching launching = Launching.ORDINARY
                .with(new Guarantees(false, guaranteesMemory))
                .with(new Hosting(hasStorage, wanted.workingCopy() && runsCode, wanted.wholeQuery()))
                .withMemoryLimit(allowed.limitBytes())
                .withPublished(new Published(
                        app.guid(), release.name(), app.variables().values(), release.isStatic()));
        return new App(
                        app.app(),
                        command.kind(),
                        app.names().displayName(),
                        app.description(),
                        Optional.of(directory.toString()),
                        command.arguments(),
                        environment(app, release, command),
                        new Resources(defaultDemand.cpuMillis(), memory),
                        app.audience(parts.pathMode()),
                        app.isPublic() ? IdlePolicy.WITH_VISITORS : IdlePolicy.DEFAULT,
                        parts.rules().sessions().startTimeout())
                .withLaunching(launching)
                .with(wanted.storage() && !hasStorage ? Map.of(Hosting.DATA_DIRECTORY, ".") : Map.of());
    }

    /// COMPAT(0.10.0): A document has sessions only during an upgrade from 0.10.0 (docs/adr/0110). They follow a link,
    /// so that they show a new output without a restart.
    private Map<String, String> environment(PublishedApp app, Release release, Toolchain.Command command) {
        Map<String, String> environment = new HashMap<>(command.environment());
        Stream.concat(app.history().live().stream(), app.history().built())
                .filter(it -> it.release().equals(Optional.of(release))
                        && it.requirements().canRunAgain())
                .findFirst()
                .ifPresent(it -> environment.put(
                        OUTPUT_VARIABLE,
                        parts.files().outputLink(app.guid(), it).toString()));
        return environment;
    }

    private Set<AppId> ofSettings() {
        return Stream.concat(delegate.ids().stream(), machines().stream().map(MachineApp::id))
                .collect(Collectors.toSet());
    }

    private boolean isOfSettings(AppId id) {
        return delegate.ids().contains(id)
                || machines().stream().anyMatch(it -> it.id().equals(id));
    }

    /// Returns the addresses that the given app cannot use. The addresses of other users' deleted apps stay taken,
    /// so that old links never lead to a different app.
    Set<AppId> takenNames(String guid, UserId publisher) {
        Set<AppId> taken = new HashSet<>(ofSettings());
        index().claims().forEach((id, app) -> {
            if (!app.guid().equals(guid) && !(app.deleted() && app.owners().contains(publisher))) taken.add(id);
        });
        return taken;
    }

    /// Returns whether the app's address currently resolves to this app.
    public boolean ownsAddress(PublishedApp app) {
        return claim(app.app()).filter(it -> it.guid().equals(app.guid())).isPresent();
    }

    /// Returns the app that a session runs, even if the app was deleted or has moved. COMPAT(c597d6f5): If an earlier
    /// Carrel version started the session, the session has no app GUID, and the app is found by its address.
    Optional<PublishedApp> appOf(Session session) {
        if (session.publishedApp().isPresent())
            return parts.store().findIncludingDeleted(session.publishedApp().get());
        return claim(session.app()).filter(app -> !app.created().isAfter(session.since()));
    }

    /// Returns the published app at an address, which may be a deleted app.
    public Optional<PublishedApp> claim(AppId id) {
        return Optional.ofNullable(index().claims().get(id)).filter(_ -> !isOfSettings(id));
    }

    @Override
    public List<Entry> entries() {
        Map<AppId, Entry> published = index().entries();
        if (published.isEmpty()) return delegate.entries();
        Set<AppId> taken = ofSettings();
        return Stream.concat(
                        delegate.entries().stream(),
                        published.values().stream()
                                .filter(it -> !taken.contains(it.app().id())))
                .toList();
    }

    @Override
    public Set<AppId> ids() {
        Set<AppId> ofSettings = delegate.ids();
        Index published = index();
        Names known = names;
        if (known.index() == published && known.ofSettings().equals(ofSettings)) return known.all();
        Set<AppId> all = new HashSet<>(ofSettings);
        all.addAll(published.entries().keySet());
        Names made = new Names(ofSettings, published, Collections.unmodifiableSet(all));
        names = made;
        return made.all();
    }

    @Override
    public Optional<Logo> logo(AppId id) {
        return claim(id).flatMap(app -> parts.details().logo(app.guid())).or(() -> delegate.logo(id));
    }

    @Override
    public Optional<App> definition(AppId id) {
        return delegate.definition(id).or(() -> find(id).map(Entry::app));
    }

    @Override
    public Optional<Entry> find(AppId id) {
        return delegate.find(id).or(() -> claim(id).map(_ -> index().entries().get(id)));
    }

    @Override
    public Optional<Entry> find(SessionKey key) {
        Trial trial = trials.get(key);
        if (trial != null) return Optional.of(new Entry(app(trial.app(), trial.release(), false), Optional.empty()));
        Optional<PublishedApp> published = claim(key.app());
        if (published.isEmpty()) return delegate.find(key);
        PublishedApp app = published.get();
        if (Output.SESSION_NAME.matcher(key.name()).matches()) return outputEntry(app, key);
        if (ServiceKeys.isApiProcess(key)
                && apiFingerprint(app)
                        .filter(it -> ServiceKeys.hasFingerprint(key, it))
                        .isEmpty())
            return withProblem(key, Message.plain("the nodes do not have the same version of the API yet"));
        if (!PREVIEW.matcher(key.name()).matches()) return defaultRelease(app).map(release -> localEntry(app, release));
        if (!app.owners().contains(key.owner())
                && !parts.groups().apply(key.owner()).contains(Audience.ADMINISTRATORS))
            return withProblem(key, OWNERS_ONLY);
        return app.history()
                .built()
                .filter(it -> it.previewName().equals(key.name()))
                .findFirst()
                .flatMap(AppVersion::release)
                .map(release -> localEntry(app, release))
                .or(() -> withProblem(key, NO_VERSION));
    }

    private Optional<Entry> outputEntry(PublishedApp app, SessionKey key) {
        return visibleOutput(app, key)
                .map(it -> new Entry(app(app, it.release()).with(Map.of(OUTPUT_VARIABLE, ".")), Optional.empty()))
                .or(() -> withProblem(key, NO_OUTPUT));
    }

    /// Returns whether a session shows an output that its user may no longer open, or follows the output link of a
    /// version that was replaced. Previews, and the sessions of documents that have no outputs, are never obsolete.
    boolean showsObsoleteOutput(PublishedApp app, Session session) {
        if (Output.SESSION_NAME.matcher(session.key().name()).matches())
            return visibleOutput(app, session.key()).isEmpty();
        boolean followsLink = app.history()
                .built()
                .anyMatch(it -> it.requirements().canRunAgain()
                        && it.release().map(Release::name).equals(session.spec().release()));
        return followsLink
                && !outputs.apply(app).isEmpty()
                && versionOf(session)
                        .filter(it -> it.status() != SessionVersion.Status.CURRENT)
                        .isPresent();
    }

    private Optional<Output> visibleOutput(PublishedApp app, SessionKey key) {
        return outputOf(app, key)
                .filter(it -> AccessPolicy.maySeeOutput(key.owner(), app.owners(), it.isOfLiveVersion(app)));
    }

    private Optional<Output> outputOf(PublishedApp app, SessionKey key) {
        if (!Output.SESSION_NAME.matcher(key.name()).matches()) return Optional.empty();
        return outputs.apply(app).stream()
                .filter(it -> it.sessionName().equals(key.name()))
                .findFirst();
    }

    private Stream<Release> releasesOf(PublishedApp app) {
        return Stream.concat(
                app.history().built().flatMap(version -> version.release().stream()),
                outputs.apply(app).stream().map(Output::release));
    }

    /// Returns a value that changes whenever the processes of an API must be replaced. The value appears in session
    /// names, so it depends on the revisions of the variables, and not on their values.
    /// @return empty if the app is not a live API
    public Optional<String> apiFingerprint(PublishedApp app) {
        return app.history()
                .live()
                .flatMap(AppVersion::release)
                .filter(release -> release.isApi() && ownsAddress(app))
                .map(release -> {
                    List<Object> inputs = List.of(
                            app.guid(),
                            release.name(),
                            new TreeMap<>(release.runtime()),
                            app.variables().revisions(),
                            parts.details().memoryLimit(app.guid()));
                    return HexFormat.of().formatHex(Digests.sha256(inputs.toString()), 0, FINGERPRINT_BYTES);
                });
    }

    private Entry localEntry(PublishedApp app, Release release) {
        return new Entry(app(app, release), parts.installer().problem(release).map(Message::plain));
    }

    private Optional<Entry> withProblem(SessionKey key, Message reason) {
        return find(key.app()).map(entry -> new Entry(entry.app(), Optional.of(reason)));
    }

    /// Registers a new release for a test start, before the app's record lists the release. Returns the key of the
    /// test session. The key is valid until `unregisterTrial` is called.
    SessionKey registerTrial(PublishedApp app, Deployment deployment, Release release) {
        SessionKey key = TrialSessionKeys.of(deployment.by(), app.app(), deployment.id());
        trials.put(key, new Trial(app, deployment.version(), release));
        return key;
    }

    /// Returns empty for the test session of a new release. That session must run on the build node, but the app's
    /// storage may be on another node.
    @Override
    public Optional<Owner> storageOf(SessionKey key) {
        return trials.containsKey(key) ? Optional.empty() : super.storageOf(key);
    }

    /// Returns the version with which a session starts, unless the session only serves files.
    public Optional<AppVersion> versionThatRunsCode(SessionKey key, Published published) {
        Trial trial = trials.get(key);
        if (trial != null)
            return trial.app()
                    .history()
                    .version(trial.version())
                    .filter(_ -> !trial.release().isStatic());
        return parts.store().find(published.guid()).stream()
                .flatMap(app -> Stream.concat(
                        app.history().live().stream(), app.history().built()))
                .filter(version -> version.release()
                        .filter(it -> !it.isStatic() && it.name().equals(published.release()))
                        .isPresent())
                .findFirst();
    }

    void unregisterTrial(SessionKey key) {
        trials.remove(key);
    }

    @Override
    public boolean awaitFiles(Published published, Duration wait) throws IOException, InterruptedException {
        Release release = Stream.concat(
                        trials.values().stream().map(Trial::release),
                        parts.store().find(published.guid()).stream().flatMap(this::releasesOf))
                .filter(it -> it.name().equals(published.release()))
                .findFirst()
                .orElseThrow(() -> new IOException("this version of the app was deleted"));
        return parts.installer().awaitRunnable(release, wait);
    }

    @Override
    public Optional<SessionVersion> versionOf(Session session) {
        return session.spec()
                .release()
                .filter(_ -> !TrialSessionKeys.isTrial(session.key()))
                .flatMap(release -> appOf(session)
                        .map(app -> outputOf(app, session.key())
                                .map(it -> app.history()
                                        .comparedToLive(Optional.of(it.version().number())))
                                .orElseGet(() -> app.history()
                                        .versionOf(release, session.key().name()))));
    }

    @Override
    public Optional<String> apiPathOf(Session session) {
        return appOf(session).filter(PublishedApp::isApi).map(app -> "/content/" + app.contentName() + "/");
    }

    @Override
    public Optional<LogReaders> logReaders(Session session) {
        if (session.publishedApp().isPresent())
            return Optional.of(appOf(session).map(PublishedApp::logReaders).orElse(LogReaders.NO_OWNERS));
        // Only the GUID shows whose session it is, because an address can pass to an app in the settings and back.
        // The Carrel versions that recorded no GUID recorded no account either.
        boolean isOfEarlierVersion =
                session.owner() instanceof UserId && session.account().isEmpty();
        boolean isRestricted = isOfEarlierVersion
                ? index().claims().containsKey(session.app())
                : claim(session.app()).isPresent();
        return isRestricted ? Optional.of(LogReaders.NO_OWNERS) : Optional.empty();
    }

    @Override
    public boolean allows(AppId app, Owner user) {
        PublishedApp published = index().claims().get(app);
        return published == null || published.mayShareOriginFor(user) || isOfSettings(app);
    }
}
