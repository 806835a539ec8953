package org.carrel.server;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.config.catalog.FrameworkLauncher;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.Service;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.launch.AppImages;
import org.carrel.launch.AttachedServer;
import org.carrel.launch.Launcher;
import org.carrel.session.kind.JobPlan;
import org.carrel.session.kind.JupyterDriver;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.RStudioCookieKeys;
import org.carrel.session.kind.RStudioDriver;
import org.carrel.session.kind.RserveDriver;
import org.carrel.session.kind.SessionPackages;
import org.carrel.session.kind.ShinyDriver;
import org.carrel.session.kind.VsCodeDriver;
import org.carrel.session.kind.WebDriver;

/// Holds the drivers of all supported app kinds. The drivers are listed explicitly and are not discovered at runtime.
public final class KindRegistry {
    private final Map<KindId, KindDriver> kinds = new LinkedHashMap<>();

    private final AppKinds traits;
    private final FrameworkLauncher frameworks;
    private final boolean isolatesUsers;
    private final RStudioCookieKeys keys = new RStudioCookieKeys();

    /// @param isolatesUsers whether each user's sessions run under a separate uid, which is the case if Carrel was
    ///     started as root
    KindRegistry(FrameworkLauncher frameworks, boolean isolatesUsers) {
        this.frameworks = frameworks;
        this.isolatesUsers = isolatesUsers;
        for (KindDriver kind : List.of(
                new ShinyDriver(isolatesUsers),
                new JupyterDriver(),
                new RStudioDriver(keys, isolatesUsers),
                new RserveDriver(),
                new VsCodeDriver(),
                new WebDriver(frameworks, isolatesUsers))) kinds.put(kind.id(), kind);
        traits = new AppKinds(kinds.values().stream().collect(Collectors.toMap(KindDriver::id, KindDriver::traits)));
    }

    boolean isolatesUsers() {
        return isolatesUsers;
    }

    /// Reads the root-owned files that the drivers need. This method must be called before root privileges are
    /// dropped.
    public void readAsRoot(Collection<App> apps) {
        for (App app : apps) app.attachment().ifPresent(attachment -> keys.preload(attachment.key()));
    }

    public List<KindDriver> kinds() {
        return List.copyOf(kinds.values());
    }

    /// Returns the traits of the app kinds, which are needed to read the settings.
    public AppKinds traits() {
        return traits;
    }

    /// Returns a message that says why the app cannot run on this machine and what to do, or empty if the app can
    /// run.
    public Optional<String> findProblem(App app) {
        KindDriver kind = kinds.get(app.kind());
        if (kind == null) return Optional.of("this version of Carrel does not support the app kind " + app.kind());
        if (app.service().flatMap(Service::front).isPresent() && !hasFront(app))
            return Optional.of("`port` is only for app kinds that do not use HTTP (" + kindsWithFronts()
                    + "). Clients reach a service of kind " + app.kind() + " by its host name");
        if (app.runsInContainer() && !traits.has(app.kind(), KindTrait.FITS_IN_CONTAINERS))
            return Optional.of(
                    "apps of kind " + app.kind() + " cannot run in containers. To use a container, set `kind: "
                            + traits.namesWith(KindTrait.RUNS_ANY_IMAGE)
                            + "` and specify a command that serves HTTP on `{port}`");
        return kind.startProblem(app);
    }

    /// Checks both the app and the launcher that would start it.
    /// @return the reason why the app cannot run on this machine, or empty if the app can run
    public Optional<String> findProblem(App app, List<Launcher> launchers) {
        Optional<Launcher> appLauncher =
                launchers.stream().filter(launcher -> launcher.supports(app)).findFirst();
        Optional<AttachedServer> server = appLauncher.flatMap(it -> it.capability(AttachedServer.class));
        if (server.isPresent()) {
            var attachment = app.attachment().orElseThrow();
            App reached = app.attachedTo(attachment.at(server.get().resolveEndpoint(attachment.server())));
            return server.get().problem(app).or(() -> findProblem(reached));
        }
        Optional<AppImages> images = appLauncher.flatMap(it -> it.capability(AppImages.class));
        return findProblem(app).or(() -> images.flatMap(it -> it.problem(app)));
    }

    /// Describes the fields of other programs' files that have no effect on the app.
    public List<String> ignoredFields(App app) {
        KindDriver kind = kinds.get(app.kind());
        if (kind == null) return List.of();
        List<String> warnings = new ArrayList<>(kind.ignoredOptions());
        if (kind.runsSourceCode(app) && app.launching().published().isEmpty())
            app.localDirectory().ifPresent(it -> warnings.addAll(frameworks.ignoredRestrictions(app, Path.of(it))));
        return warnings;
    }

    List<Alert> alerts(App app) {
        KindDriver kind = kinds.get(app.kind());
        return kind == null ? List.of() : kind.alerts(app);
    }

    /// Guesses which packages this machine lacks for the app. Unlike a problem, the guess never prevents a start.
    public List<FrameworkLauncher.MissingPackages> missingPackages(App app) {
        KindDriver kind = kinds.get(app.kind());
        // Packages can also come from a home directory, from a build, or from a service's install command.
        if (kind == null
                || !kind.runsSourceCode(app)
                || keepsFiles(app)
                || app.launching().published().isPresent()
                || !SessionPackages.environments(app).isEmpty()
                || app.service().filter(service -> !service.install().isEmpty()).isPresent()) return List.of();
        return app.localDirectory()
                .map(directory -> frameworks.missingPackages(app, Path.of(directory)))
                .orElse(List.of());
    }

    /// Performs the checks of `findProblem`, followed by a trial run that may take several seconds.
    public Optional<String> runTrial(App app) {
        return findProblem(app)
                .or(() -> Optional.ofNullable(kinds.get(app.kind())).flatMap(kind -> kind.trial(app)));
    }

    /// Returns the kinds in which users edit and run their own files.
    Set<KindId> editors() {
        return kinds.keySet().stream()
                .filter(kind -> traits.has(kind, KindTrait.KEEPS_FILES))
                .collect(Collectors.toSet());
    }

    /// Returns whether clients reach apps of this kind through a dedicated TCP port.
    public boolean hasFront(App app) {
        KindDriver kind = kinds.get(app.kind());
        return kind != null && kind.greeting().isPresent();
    }

    private String kindsWithFronts() {
        return kinds.values().stream()
                .filter(kind -> kind.greeting().isPresent())
                .map(kind -> kind.id().value())
                .collect(Collectors.joining(", "));
    }

    /// Returns whether the app's sessions need a home directory, which is either the user's home or the app's
    /// storage.
    public boolean keepsFiles(App app) {
        return app.storage().isPresent() || app.where().files().orElse(traits.has(app.kind(), KindTrait.KEEPS_FILES));
    }

    /// Returns whether the app's sessions can be started before their users are known.
    public boolean supportsWarmSessions(App app) {
        return traits().has(app.kind(), KindTrait.STARTS_FOR_ANYBODY)
                && !keepsFiles(app)
                && app.launching().published().filter(Published::isDocument).isEmpty()
                && app.launching().container().stream()
                        .flatMap(box -> box.volumes().stream())
                        .noneMatch(Container.Volume::isPersonal);
    }

    /// Returns whether a course may start the app for a student. The app must not need the student's choices, run a
    /// publisher's code, or take a GPU or an engine's allocation.
    public boolean supportsEarlyStart(App app) {
        return keepsFiles(app)
                && app.storage().isEmpty()
                && app.service().isEmpty()
                && app.attachment().isEmpty()
                && app.launching().published().isEmpty()
                && app.choices().offered().isEmpty()
                && app.demand().gpus() == 0
                && !app.runsOnEngine();
    }

    public boolean runsJobs(App app) {
        KindDriver kind = kinds.get(app.kind());
        return kind != null && JobPlan.isAllowed(kind, app);
    }

    public ProxyRules rules(KindId id) {
        KindDriver kind = kinds.get(id);
        return kind == null ? ProxyRules.PLAIN : kind.rules();
    }
}
