package org.carrel.server;

import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Container;
import org.carrel.domain.app.Service;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.session.kind.CookieKeys;
import org.carrel.session.kind.JupyterDriver;
import org.carrel.session.kind.KindDriver;
import org.carrel.session.kind.RStudioDriver;
import org.carrel.session.kind.RserveDriver;
import org.carrel.session.kind.ShinyDriver;
import org.carrel.session.kind.WebDriver;
import org.carrel.launch.Launcher;
import org.carrel.feature.publishing.build.DirectoryLauncher;

/// The plug-ins of this program, named one by one: what isn't in this list isn't in the program.
public final class KindRegistry {
    private final Map<KindId, KindDriver> kinds = new LinkedHashMap<>();

    private final AppKinds traits;
    private final CookieKeys keys = new CookieKeys();

    /// @param apart every user's sessions have a uid of their own, as when this program was started by root
    public KindRegistry(boolean apart) {
        for (KindDriver kind : List.of(
                new ShinyDriver(apart),
                new JupyterDriver(),
                new RStudioDriver(keys, apart),
                new RserveDriver(),
                new WebDriver(new DirectoryLauncher(), apart))) kinds.put(kind.id(), kind);
        traits = new AppKinds(kinds.values().stream().collect(Collectors.toMap(KindDriver::id, KindDriver::traits)));
    }

    /// To be asked while root, if at all: afterwards nobody knows.
    public static KindRegistry ofThisMachine() throws IOException {
        return new KindRegistry(Privileges.isRoot());
    }

    /// While this program is root: what kinds need of root's own files.
    void readAsRoot(Collection<App> apps) {
        for (App app : apps) app.attachment().ifPresent(attachment -> keys.look(attachment.key()));
    }

    List<KindDriver> kinds() {
        return List.copyOf(kinds.values());
    }

    /// What settings must know of them.
    public AppKinds traits() {
        return traits;
    }

    /// Why an app can't run on this machine, with the next step; empty when it can.
    public Optional<String> obstacle(App app) {
        KindDriver kind = kinds.get(app.kind());
        if (kind == null) return Optional.of("this version of Carrel does not support the app kind " + app.kind());
        if (app.service().flatMap(Service::front).isPresent() && !hasFront(app))
            return Optional.of("`port` is only for app kinds that do not use HTTP (" + withFronts()
                    + "). Clients reach a service of kind " + app.kind() + " by its host name");
        if (app.isContained() && !traits.has(app.kind(), KindTrait.FITS_IN_CONTAINERS))
            return Optional.of(
                    "apps of kind " + app.kind() + " cannot run in containers. To use a container, set `kind: "
                            + traits.namesWith(KindTrait.RUNS_ANY_IMAGE)
                            + "` and specify a command that serves HTTP on `{port}`");
        return kind.obstacle(app);
    }

    /// The same, with what would start it here.
    public Optional<String> obstacle(App app, List<Launcher> launchers) {
        Optional<Launcher> its =
                launchers.stream().filter(launcher -> launcher.takes(app)).findFirst();
        App reached = its.isPresent() && app.attachment().isPresent()
                ? app.attachedTo(app.attachment()
                        .get()
                        .at(its.get().reach(app.attachment().get().server())))
                : app;
        Optional<String> noWay = its.filter(Launcher::attaches).flatMap(launcher -> launcher.obstacle(app));
        return noWay.or(() -> obstacle(reached)).or(() -> its.flatMap(launcher -> launcher.obstacle(app)));
    }

    /// The same as `obstacle`, after a trial that may take some seconds.
    public Optional<String> trial(App app) {
        return obstacle(app).or(() -> Optional.ofNullable(kinds.get(app.kind())).flatMap(kind -> kind.trial(app)));
    }

    /// Whether its kind is reached through a port of its own.
    public boolean hasFront(App app) {
        KindDriver kind = kinds.get(app.kind());
        return kind != null && kind.greeting().isPresent();
    }

    private String withFronts() {
        return kinds.values().stream()
                .filter(kind -> kind.greeting().isPresent())
                .map(kind -> kind.id().value())
                .collect(Collectors.joining(", "));
    }

    /// Whether its sessions need a home: their user's, or the app's storage.
    public boolean keepsFiles(App app) {
        return app.storage().isPresent() || app.where().files().orElse(traits.has(app.kind(), KindTrait.KEEPS_FILES));
    }

    /// How sessions of a kind are addressed. An adopted session's kind may be gone from the program: it is carried
    /// plainly.
    /// Whether its sessions can be started before their users are known.
    public boolean warms(App app) {
        return traits().has(app.kind(), KindTrait.STARTS_FOR_ANYBODY)
                && !keepsFiles(app)
                && app.launching().container().stream()
                        .flatMap(box -> box.volumes().stream())
                        .noneMatch(Container.Volume::isPersonal);
    }

    public ProxyRules rules(KindId id) {
        KindDriver kind = kinds.get(id);
        return kind == null ? ProxyRules.PLAIN : kind.rules();
    }
}
