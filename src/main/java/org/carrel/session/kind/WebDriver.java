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
import org.carrel.config.catalog.FrameworkLauncher;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.machine.Endpoint;
import org.carrel.launch.Launcher.EndpointType;
import org.carrel.launch.PortRelay;
import org.carrel.launch.Signal;

/// Runs any command that serves HTTP. The command can contain these placeholders:
///
/// - `{socket}`: the path of a Unix socket
/// - `{port}`: a loopback port
/// - `{prefix}`: `/s/<id>`, for programs that generate absolute links
///
/// Only the session and the gateway can reach the socket, but every local user could reach a port. If Carrel isolates
/// users, a program that needs a port therefore runs in a private network. The launcher then relays a Unix socket to
/// that port (docs/adr/0006). Container apps use the same relay. On an engine, `carrel inside` is the relay.
///
/// If a container app has no command, it runs the image's default command. If a local app has no command,
/// `FrameworkLauncher` derives one from the app's files.
public final class WebDriver implements KindDriver {
    public static final KindId ID = new KindId("web");

    static final String SOCKET = "{socket}";
    static final String PORT = "{port}";
    static final String PREFIX = "{prefix}";

    private final InstalledPrograms installedPrograms;
    private final FrameworkLauncher frameworks;
    private final boolean isolatesUsers;

    /// @param isolatesUsers whether each user's sessions run under a separate user ID
    public WebDriver(FrameworkLauncher frameworks, boolean isolatesUsers) {
        this(InstalledPrograms.ofThisMachine(), frameworks, isolatesUsers);
    }

    WebDriver(InstalledPrograms installedPrograms, FrameworkLauncher frameworks, boolean isolatesUsers) {
        this.frameworks = frameworks;
        this.installedPrograms = installedPrograms;
        this.isolatesUsers = isolatesUsers;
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
    public EndpointType endpointType(App app) {
        return isDetected(app) || uses(app, SOCKET) || isolatesUsers || !AppLocation.usesLocalPrograms(app)
                ? EndpointType.SOCKET
                : EndpointType.PORT;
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
        return app.command().isEmpty()
                && AppLocation.usesLocalPrograms(app)
                && app.directory().isPresent();
    }

    private Plan plan(App app, Site site, Map<String, String> files) {
        OptionalInt own = privatePort(app);
        UnaryOperator<String> fill =
                text -> substitute(own.isPresent() ? text.replace(PORT, Integer.toString(own.getAsInt())) : text, site);
        Map<String, String> environment = new HashMap<>(app.environment());
        environment.replaceAll((_, value) -> fill.apply(value));
        return new Plan(
                app.command().stream().map(fill).toList(),
                environment,
                AppLocation.directory(app),
                files,
                List.of(),
                // A 4xx status also shows that the app is ready, but a 5xx status does not.
                new Probe.Get("/", 200, 499),
                own);
    }

    /// Returns the app's port in its private network, or empty if the app has no private network.
    private OptionalInt privatePort(App app) {
        if (uses(app, SOCKET)) return OptionalInt.empty();
        return app.launching()
                .container()
                .map(container -> OptionalInt.of(container.port()))
                .orElse(isolatesUsers || app.runsOnEngine() ? OptionalInt.of(PortRelay.PORT) : OptionalInt.empty());
    }

    private static String substitute(String word, Site site) {
        String where = switch (site.endpoint()) {
            case Endpoint.Unix unix -> word.replace(SOCKET, unix.path());
            case Endpoint.Tcp tcp -> word.replace(PORT, Integer.toString(tcp.port()));
        };
        return where.replace(PREFIX, site.prefix());
    }

    @Override
    public boolean runsSourceCode(App app) {
        return isDetected(app);
    }

    @Override
    public Optional<String> startProblem(App app) {
        if (isDetected(app))
            return switch (frameworks.prepare(app, Path.of(app.directory().orElseThrow()), Path.of(""))) {
                case FrameworkLauncher.Ready _ -> Optional.empty();
                case FrameworkLauncher.Unavailable(var reason) -> Optional.of(reason);
            };
        if (app.command().isEmpty() && !app.runsInContainer())
            return Optional.of("the setting `command` is missing; set it to the program that starts the app"
                    + (app.runsOnEngine() ? "" : ", or set `path` to the app's directory"));
        if (!uses(app, SOCKET) && !uses(app, PORT) && !app.runsInContainer())
            return Optional.of("the setting `command` or `env` must contain {socket} or {port},"
                    + " so that Carrel can tell the app where to listen");
        if (uses(app, SOCKET) && uses(app, PORT))
            return Optional.of("the setting `command` contains both {socket} and {port}; use only one of them");
        if (app.runsOnEngine()) return Optional.empty();
        if (privatePort(app).isPresent() && !installedPrograms.has("perl"))
            return Optional.of("Perl is not installed. Carrel needs Perl to block other users from the"
                    + " app's port; install perl, or make the app listen on {socket}");
        Optional<String> missing = AppLocation.missingDirectory(app);
        if (missing.isPresent() || app.runsInContainer()) return missing;
        String program = app.command().getFirst();
        boolean exists = program.contains("/") ? Files.isExecutable(Path.of(program)) : installedPrograms.has(program);
        return exists
                ? Optional.empty()
                : Optional.of("the program " + program + " was not found or is not executable");
    }

    /// Returns whether the app uses the placeholder. If the app's command contains `{socket}` or `{port}`, only the
    /// command is searched. Otherwise, the app's environment variables are searched.
    private static boolean uses(App app, String placeholder) {
        boolean isInCommand = app.command().stream().anyMatch(word -> word.contains(SOCKET) || word.contains(PORT));
        return (isInCommand ? app.command() : app.environment().values())
                .stream().anyMatch(word -> word.contains(placeholder));
    }

    @Override
    public List<StopStep> stopSteps(RunningSession served) {
        return List.of(new StopStep.Send(Signal.TERM, Duration.ofSeconds(10)));
    }
}
