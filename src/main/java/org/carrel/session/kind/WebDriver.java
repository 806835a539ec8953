package org.carrel.session.kind;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.machine.Endpoint;
import org.carrel.launch.Launcher.Signal;
import org.carrel.launch.PortRelay;
import org.carrel.config.catalog.FrameworkLauncher;

/// Any command that serves HTTP where it is told to: `{socket}`, the path of a unix socket, or `{port}`, a port of
/// loopback; `{prefix}` becomes `/s/<id>`, for programs that make absolute links. A socket is reached by nobody but
/// its session and the gateway. A port is reached by every user of the machine: so where users are kept apart, a
/// program that wants a port gets a network of its own, and the launcher carries a socket to it; see
/// `docs/adr/0006`. The same for what comes in a container, where no command means the image's own.
///
/// For any other app without a command, `FrameworkLauncher` derives the command from the app's files.
public final class WebDriver implements KindDriver {
    public static final KindId ID = new KindId("web");

    static final String SOCKET = "{socket}";
    static final String PORT = "{port}";
    static final String PREFIX = "{prefix}";

    private final InstalledPrograms installedPrograms;
    private final FrameworkLauncher frameworks;
    private final boolean apart;

    /// @param apart every user's sessions have a uid of their own
    public WebDriver(FrameworkLauncher frameworks, boolean apart) {
        this(InstalledPrograms.ofThisMachine(), frameworks, apart);
    }

    WebDriver(InstalledPrograms installedPrograms, FrameworkLauncher frameworks, boolean apart) {
        this.frameworks = frameworks;
        this.installedPrograms = installedPrograms;
        this.apart = apart;
    }

    @Override
    public KindId id() {
        return ID;
    }

    @Override
    public Set<KindTrait> traits() {
        return Set.of(
                KindTrait.STARTS_FOR_ANYBODY,
                KindTrait.FITS_IN_CONTAINERS,
                KindTrait.RUNS_IN_WORKING_COPY,
                KindTrait.RUNS_ANY_IMAGE,
                KindTrait.DETECTS_FRAMEWORKS);
    }

    @Override
    public ProxyRules rules() {
        return ProxyRules.PLAIN;
    }

    @Override
    public Listening listening(App app) {
        return isDetected(app) || uses(app, SOCKET) || apart || app.isContained() ? Listening.SOCKET : Listening.PORT;
    }

    @Override
    public Plan plan(App app, Site site) {
        if (!isDetected(app)) return plan(app, site, Map.of());
        return switch (frameworks.prepare(app, Path.of(app.directory().orElseThrow()), Path.of(site.baseDirectory()))) {
            case FrameworkLauncher.Ready(var command, var environment, var scripts) ->
                plan(app.withCommand(command).with(environment), site, scripts);
            case FrameworkLauncher.Unavailable(var reason) -> throw new IllegalArgumentException(reason);
        };
    }

    private static boolean isDetected(App app) {
        return app.command().isEmpty() && !app.isContained() && app.directory().isPresent();
    }

    private Plan plan(App app, Site site, Map<String, String> files) {
        OptionalInt own = ownPort(app);
        UnaryOperator<String> fill =
                text -> filled(own.isPresent() ? text.replace(PORT, Integer.toString(own.getAsInt())) : text, site);
        Map<String, String> environment = new HashMap<>(app.environment());
        environment.replaceAll((_, value) -> fill.apply(value));
        return new Plan(
                app.command().stream().map(fill).toList(),
                environment,
                app.directory().orElse(""),
                files,
                List.of(),
                // a page that asks for something more, or isn't there, is an answer too; a server's own failure isn't
                new Probe.Get("/", 200, 499),
                own);
    }

    /// In a network of its own, where it is in one.
    private OptionalInt ownPort(App app) {
        if (uses(app, SOCKET)) return OptionalInt.empty();
        return app.launching()
                .container()
                .map(container -> OptionalInt.of(container.port()))
                .orElse(apart ? OptionalInt.of(PortRelay.PORT) : OptionalInt.empty());
    }

    private static String filled(String word, Site site) {
        String where = switch (site.endpoint()) {
            case Endpoint.Unix unix -> word.replace(SOCKET, unix.path());
            case Endpoint.Tcp tcp -> word.replace(PORT, Integer.toString(tcp.port()));
        };
        return where.replace(PREFIX, site.prefix());
    }

    @Override
    public Optional<String> obstacle(App app) {
        if (isDetected(app))
            return switch (frameworks.prepare(app, Path.of(app.directory().orElseThrow()), Path.of(""))) {
                case FrameworkLauncher.Ready _ -> Optional.empty();
                case FrameworkLauncher.Unavailable(var reason) -> Optional.of(reason);
            };
        if (app.command().isEmpty() && !app.isContained())
            return Optional.of("the setting `command` is missing; set it to the program that starts the app,"
                    + " or set `path` to the app's directory");
        if (!uses(app, SOCKET) && !uses(app, PORT) && !app.isContained())
            return Optional.of("the setting `command` or `env` must contain {socket} or {port},"
                    + " so that Carrel can tell the app where to listen");
        if (uses(app, SOCKET) && uses(app, PORT))
            return Optional.of("the setting `command` contains both {socket} and {port}; use only one of them");
        if (ownPort(app).isPresent() && !installedPrograms.has("perl"))
            return Optional.of("Perl is not installed. Carrel needs Perl to block other users from the"
                    + " app's port; install perl, or make the app listen on {socket}");
        if (app.directory().isPresent()
                && !Files.isDirectory(Path.of(app.directory().get())))
            return Optional.of("directory not found: " + app.directory().get());
        if (app.isContained()) return Optional.empty();
        String program = app.command().getFirst();
        boolean there = program.contains("/") ? Files.isExecutable(Path.of(program)) : installedPrograms.has(program);
        return there ? Optional.empty() : Optional.of("the program " + program + " was not found or is not executable");
    }

    /// The environment decides only if the command does not say where to listen.
    private static boolean uses(App app, String place) {
        boolean isInCommand = app.command().stream().anyMatch(word -> word.contains(SOCKET) || word.contains(PORT));
        return (isInCommand ? app.command() : app.environment().values())
                .stream().anyMatch(word -> word.contains(place));
    }

    @Override
    public boolean isWorking(Served served) {
        return false;
    }

    @Override
    public List<StopStep> stopSteps(Served served) {
        return List.of(new StopStep.Send(Signal.TERM, Duration.ofSeconds(10)));
    }
}
